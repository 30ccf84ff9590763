// What only long texts have: an index of several levels, lists of many blocks, arenas that are
// rewritten, loading that fetches ahead. Beside a plain string.
#include <gtest/gtest.h>

#include <random>
#include <string>

#include "../../support/document_check.hpp"
#include "../../support/seeds.hpp"
#include "crdt/doc.hpp"
#include "crdt/last_that.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {
namespace {

TEST(LastThat, FindsEveryPlaceOfEveryCountAndLooksAtNoOther) {
  for (std::uint32_t count = 1; count < 300; ++count) {
    for (std::uint32_t holding = 0; holding <= count; ++holding) {
      const auto holds = [&](std::uint32_t at) {
        EXPECT_LT(at, count);
        return at < holding;
      };
      ASSERT_EQ(last_that(count, holds), std::max(holding, 1U) - 1);
    }
  }
}

/// What Yjs makes of a character that is cut in two.
void cut_at(std::u16string& text, std::size_t at) {
  if (at > 0 && encoding::is_high_surrogate(text[at - 1])) text[at - 1] = text[at] = u'\ufffd';
}

TEST(LongText, IsWhatAStringWouldBeThroughPastesAndCuts) {
  test::for_each_seed(3, [](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    Doc in_place({.client = 1});
    Doc by_struct({.client = 1});
    Text texts[] = {Text(*in_place.root("t", TypeKind::kText).value()),
                    Text(*by_struct.root("t", TypeKind::kText).value())};
    const Handle observing = texts[1].type().observe([](const Event&, Transaction&) {});
    std::u16string model;
    for (int step = 0; step < 1000; ++step) {
      const std::size_t at = random() % (model.size() + 1);
      const std::size_t size = 1 + random() % (random() % 60 == 0 ? 20'000 : 4);
      cut_at(model, at);
      if (random() % 2 == 0) {
        cut_at(model, std::min(at + 3 * size, model.size()));
        model.erase(at, 3 * size);
        for (Text& text : texts) text.remove(at, 3 * size);
        continue;
      }
      std::string typed;
      while (typed.size() < size)
        typed += seed % 2 == 0 && random() % 16 == 0 ? "😀" : std::to_string(random() % 1000);
      model.insert(at, encoding::to_utf16(typed));
      for (Text& text : texts) text.insert(at, typed);
    }
    EXPECT_TRUE(texts[0].string() == encoding::from_utf16(model));
    EXPECT_EQ(in_place.encode_state_as_update_v1(), by_struct.encode_state_as_update_v1());
    EXPECT_EQ(test::DocumentCheck::of(in_place), "");
  });
}

TEST(LongText, IsOneTombstoneAgainWhenAllItsPiecesAreErased) {
  Doc doc({.client = 1});
  Text text(*doc.root("t", TypeKind::kText).value());
  text.insert(0, std::string(6000, 'a'));
  for (std::size_t at = 0; at < 3000; ++at) text.remove(at, 1);
  while (text.size() > 0) {
    text.remove(text.size() / 3, 500);
    ASSERT_EQ(test::DocumentCheck::of(doc), "");
  }
  EXPECT_EQ(state_of(text.type()).items, 1U);
}

TEST(LongText, OfVeryManyStructsIsLoadedAsItWas) {
  std::mt19937_64 random(1);
  Doc doc({.client = 1});
  Text text(*doc.root("t", TypeKind::kText).value());
  while (state_of(text.type()).items < tuning::kFetchAheadFrom) {
    if (random() % 10'000 == 0) doc.set_client(doc.client() + 1);
    text.insert(random() % (text.size() + 1), "abc");
  }
  const Bytes state = doc.encode_state_as_update_v1();
  Doc loaded({.client = 1000});
  ASSERT_TRUE(loaded.apply_update_v1(state).ok());
  EXPECT_TRUE(Text(*loaded.root("t", TypeKind::kText).value()).string() == text.string());
  EXPECT_EQ(loaded.encode_state_as_update_v1(), state);
}

}  // namespace
}  // namespace syncline::crdt
