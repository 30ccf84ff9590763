// States loaded into an empty document (src/crdt/loader.cpp) beside the same states integrated
// struct by struct, which is what a decoded update goes through: nothing may differ.
#include <gtest/gtest.h>

#include <memory>

#include "crdt/event.hpp"
#include "random_replica.hpp"
#include "support/document_check.hpp"
#include "support/seeds.hpp"

namespace syncline::crdt {
namespace {

/// A document that takes in states, and what it told of that.
struct Loaded {
  Loaded(bool gc, bool observed) : doc({.client = 99, .gc = gc}) {
    if (!observed) return;
    for (const auto& [name, kind] : {std::pair{"t", TypeKind::kText}, {"l", TypeKind::kArray}}) {
      handles.push_back(
          open(doc, name, kind)
              .observe_deep([this](std::span<const Event> events, Transaction& transaction) {
                for (const Event& event : events) {
                  told += "path " + std::to_string(event.path.size());
                  for (const auto& [key, change] : event.keys) told += " key " + key;
                  for (const IdRange& range : event.inserted)
                    told +=
                        " in " + std::to_string(range.clock) + "+" + std::to_string(range.length);
                  for (const DeltaOp& op : event.delta) {
                    told += " op " + std::to_string(op.index());
                    if (const auto* insert = std::get_if<Insert>(&op)) told += insert->text;
                    if (const auto* erase = std::get_if<Delete>(&op)) told += erase->removed_text;
                  }
                }
                for (const auto& [client, clock] : transaction.after().clocks()) {
                  told += " after " + std::to_string(client) + ":" + std::to_string(clock);
                }
              }));
    }
    handles.push_back(doc.on_update([this](const Bytes& update, Transaction&) {
      told += " update " + std::to_string(update.size());
      updates.push_back(update);
    }));
  }

  Doc doc;
  std::string told;
  std::vector<Bytes> updates;
  std::vector<Handle> handles;
};

class Comparison {
 public:
  Comparison(bool gc, bool observed) : at_once_(gc, observed), by_struct_(gc, observed) {}

  void take(const Bytes& bytes, UpdateFormat format) {
    const bool v1 = format == UpdateFormat::kV1;
    const auto loaded = v1 ? at_once_.doc.apply_update_v1(bytes, {}, Relay::kYes)
                           : at_once_.doc.apply_update_v2(bytes, {}, Relay::kYes);
    auto decoded = v1 ? decode_update_v1(bytes) : decode_update_v2(bytes);
    ASSERT_EQ(loaded.ok(), decoded.ok());
    if (!decoded.ok()) {
      EXPECT_EQ(loaded.error().message(), decoded.error().message());
    } else {
      const Applied applied = by_struct_.doc.apply(std::move(decoded).value(), {}, Relay::kYes);
      EXPECT_EQ(loaded->update, applied.update);
      EXPECT_EQ(loaded->pending, applied.pending);
      EXPECT_EQ(loaded->client_changed, applied.client_changed);
    }
    compare();
  }

 private:
  void compare() {
    Doc& a = at_once_.doc;
    Doc& b = by_struct_.doc;
    EXPECT_EQ(test::DocumentCheck::of(a), "");
    EXPECT_EQ(a.encode_state_as_update_v1(), b.encode_state_as_update_v1());
    EXPECT_EQ(a.encode_state_as_update_v2(), b.encode_state_as_update_v2());
    EXPECT_EQ(a.state_vector(), b.state_vector());
    EXPECT_EQ(a.roots(), b.roots());
    for (const auto& [name, kind] : a.roots()) {
      EXPECT_EQ(a.find_root(name)->to_json(), b.find_root(name)->to_json());
    }
    EXPECT_EQ(at_once_.told, by_struct_.told);
    EXPECT_EQ(at_once_.updates, by_struct_.updates);
  }

  Loaded at_once_;
  Loaded by_struct_;
};

void damage(Bytes& bytes, Chance& chance) {
  switch (chance.pick(3)) {
    case 0:
      bytes.resize(chance.pick(bytes.size()));
      return;
    case 1:
      bytes[chance.pick(bytes.size())] = static_cast<std::uint8_t>(chance.pick(256));
      return;
    default:
      bytes[chance.pick(bytes.size())] ^= static_cast<std::uint8_t>(1u << chance.pick(8));
  }
}

TEST(Loader, DoesWhatIntegratingStructByStructDoes) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
    Chance chance(seed);
    const bool gc = !chance.one_in(4);
    std::vector<std::unique_ptr<Replica>> replicas;
    for (std::size_t i = 0, count = 1 + chance.pick(4); i < count; ++i) {
      replicas.push_back(std::make_unique<Replica>(1 + chance.pick(3) * 1000 + i, gc));
    }
    // States of several moments: later ones meet documents that are not empty any more.
    std::vector<std::pair<Bytes, UpdateFormat>> states;
    for (std::size_t steps = chance.pick(60); steps > 0; --steps) {
      Replica& replica = *replicas[chance.pick(replicas.size())];
      const StateVector before = replica.doc.state_vector();
      replica.edit(chance);
      Replica& other = *replicas[chance.pick(replicas.size())];
      if (chance.one_in(3)) {
        ASSERT_TRUE(
            other.doc
                .apply_update_v1(replica.doc.encode_state_as_update_v1(other.doc.state_vector()))
                .ok());
      }
      if (!chance.one_in(10)) continue;
      const StateVector since = chance.one_in(4) ? before : StateVector();
      const bool v1 = chance.one_in(2);
      states.emplace_back(v1 ? other.doc.encode_state_as_update_v1(since)
                             : other.doc.encode_state_as_update_v2(since),
                          v1 ? UpdateFormat::kV1 : UpdateFormat::kV2);
    }
    Comparison comparison(chance.one_in(4) ? !gc : gc, chance.one_in(2));
    for (auto& [state, format] : states) {
      if (chance.one_in(6)) damage(state, chance);
      comparison.take(state, format);
      Comparison(gc, chance.one_in(2)).take(state, format);
    }
  });
}

TEST(Loader, LeavesNothingOfAStateThatEndsTooEarly) {
  Doc from({.client = 5});
  Map(open(from, "m", TypeKind::kMap)).set("k", NewType{.kind = TypeKind::kText, .text = "text"});
  Bytes state = from.encode_state_as_update_v1();
  state.pop_back();
  Doc doc({.client = 6});
  EXPECT_FALSE(doc.apply_update_v1(state).ok());
  EXPECT_TRUE(doc.state_vector().empty());
  EXPECT_TRUE(doc.roots().empty());
  Text(open(doc, "t", TypeKind::kText)).insert(0, "on");
  EXPECT_EQ(doc.state_vector().get(6), 2u);
  EXPECT_EQ(test::DocumentCheck::of(doc), "");
}

TEST(Loader, StructsThatWaitForEachOtherWait) {
  const auto add = [](Update& update, ID id, std::optional<ID> origin) {
    Struct& item = update.structs[id.client].emplace_back();
    item.id = id;
    item.kind = StructKind::kString;
    item.length = 1;
    item.origin = origin;
    if (!origin) item.set_root("t");
    item.set_text("x");
  };
  Update two;
  add(two, {7, 0}, ID{8, 0});
  add(two, {8, 0}, ID{7, 0});
  // The second of a client is needed for its first.
  Update three = two;
  three.structs[8][0].origin = ID{7, 1};
  add(three, {7, 1}, std::nullopt);
  for (const Update& update : {two, three}) {
    Doc doc({.client = 6});
    const auto applied = doc.apply_update_v1(encode_update_v1(update));
    ASSERT_TRUE(applied.ok());
    EXPECT_TRUE(applied->pending);
    EXPECT_TRUE(doc.state_vector().empty());
    EXPECT_EQ(test::DocumentCheck::of(doc), "");
  }
}

}  // namespace
}  // namespace syncline::crdt
