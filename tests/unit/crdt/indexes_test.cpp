// What the engine looks up in an index or a counter must be what a walk finds.
#include <gtest/gtest.h>

#include <array>
#include <random>

#include "crdt/doc.hpp"
#include "crdt/event.hpp"
#include "support/seeds.hpp"

namespace syncline::crdt {
namespace {

/// The attributes of each unit of an ASCII text, as JSON, which also shows their order.
std::vector<std::string> walked_attributes(const Text& text) {
  std::vector<std::string> all;
  for (const TextPart& part : text.delta())
    all.insert(all.end(), std::get<Value>(part.content).string().size(), part.attributes.to_json());
  return all;
}

void exchange_updates(Doc& from, Doc& to) {
  to.apply_update_v1(from.encode_state_as_update_v1(to.state_vector())).value();
}

TEST(Indexes, GiveTheAttributesOfALongText) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    Doc ann({.client = 1});
    Doc bob({.client = 2});
    const auto text_of = [](Doc& doc) { return Text(*doc.root("t", TypeKind::kText).value()); };
    std::optional<std::pair<std::size_t, std::string>> typed;
    const Handle watching = text_of(ann).type().observe([&](const Event& event, Transaction&) {
      const auto* const retain =
          event.delta.size() == 2 ? std::get_if<Retain>(&event.delta[0]) : nullptr;
      const auto* const insert = retain != nullptr ? std::get_if<Insert>(&event.delta[1]) : nullptr;
      if (insert != nullptr) typed.emplace(retain->length, insert->attributes.to_json());
    });
    text_of(bob);
    for (int step = 0; step < 300; ++step) {
      Text text = text_of(random() % 3 == 0 ? bob : ann);
      const std::size_t at = random() % (text.size() + 1);
      const std::size_t length = std::min<std::size_t>(random() % 30, text.size() - at);
      const std::array<Value, 3> values{nullptr, true, "red"};
      const Value format =
          Value::object({{std::string(1, "bic"[random() % 3]), values[random() % 3]}});
      typed.reset();
      switch (random() % 6) {
        case 0:
          text.remove(at, length / 8);
          break;
        case 1:
          text.format(at, length, format).or_throw();
          break;
        case 2:
          text.apply_delta({TextOp::retained(at), TextOp::inserted("delta", format)}).or_throw();
          ASSERT_EQ(text.slice(at, 5), "delta");
          break;
        default:
          text.insert(at, "abc");
      }
      if (typed) {
        ASSERT_EQ(Value::parse(typed->second),
                  Value::parse(walked_attributes(text_of(ann))[typed->first]));
      }
      if (step % 20 != 19) continue;
      exchange_updates(ann, bob);
      exchange_updates(bob, ann);
      const std::vector<std::string> walked = walked_attributes(text);
      for (std::size_t i = 0; i < walked.size(); ++i)
        ASSERT_EQ(text.attributes_at(i).to_json(), walked[i]) << "at " << i;
    }
  });
}

TEST(Indexes, CountTheMembersOfAMap) {
  test::for_each_seed(1, [](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    Doc ann({.client = 1});
    Doc bob({.client = 2, .gc = false});
    const auto map_of = [](Doc& doc) { return Map(*doc.root("m", TypeKind::kMap).value()); };
    for (int step = 0; step < 200; ++step) {
      Map map = map_of(random() % 2 == 0 ? ann : bob);
      const std::string key = std::to_string(random() % 6);
      const std::uint64_t choice = random() % 8;
      if (choice < 4) map.set(key, Value(step));
      if (choice == 4) map.set(key, NewType());
      if (choice == 5) map.remove(key);
      if (choice == 6) exchange_updates(ann, bob);
      if (choice == 7) exchange_updates(bob, ann);
      Doc loaded({.client = 3});
      exchange_updates(map.type().doc(), loaded);
      for (Doc* doc : {&ann, &bob, &loaded})
        ASSERT_EQ(map_of(*doc).size(), map_of(*doc).keys().size());
    }
  });
}

}  // namespace
}  // namespace syncline::crdt
