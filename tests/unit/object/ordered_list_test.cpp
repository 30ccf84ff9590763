#include "syncline/ordered_list.hpp"

#include <random>

#include <random>

#include "object/positions.hpp"
#include "object_support.hpp"
#include "support/seeds.hpp"
#include "syncline/live_text.hpp"
#include "syncline/tree.hpp"

namespace syncline::test {
namespace {

class OrderedPair : public ::testing::Test {
 protected:
  OrderedPair() {
    for (const char* card : {"a", "b", "c", "d"}) ours_.push_back({{"title", card}});
    ship(alice_, bob_);
  }
  /// Exchanges all changes and returns the titles, which must agree.
  std::string merged() {
    ship(alice_, bob_);
    ship(bob_, alice_);
    EXPECT_EQ(ours_.ids(), theirs_.ids());
    std::string titles;
    for (const Value& card : theirs_.values()) titles += card["title"].string();
    return titles;
  }

  Replica alice_{"alice", 1};
  Replica bob_{"bob", 2};
  const OrderedList ours_{alice_.object["cards"]};
  const OrderedList theirs_{bob_.object["cards"]};
};

TEST_F(OrderedPair, ConcurrentMovesLeaveOneCopy) {
  ours_.move(1, 0);
  theirs_.move(1, 3);
  const std::string titles = merged();
  EXPECT_TRUE(titles == "bacd" || titles == "acdb") << titles;
}

TEST_F(OrderedPair, AnEditSurvivesAMoveAndARemovalWins) {
  ours_.move(0, 3);
  theirs_.at(0)["title"] = "A";
  ours_.erase(0);
  theirs_.move(1, 2);
  EXPECT_EQ(merged(), "cdA");
}

TEST_F(OrderedPair, ThereIsRoomBetweenConcurrentInsertions) {
  ours_.push_back({{"title", "x"}});
  theirs_.push_back({{"title", "x"}});
  EXPECT_EQ(merged(), "abcdxx");
  ours_.insert(5, {{"title", "-"}});
  EXPECT_EQ(merged(), "abcdx-x");
}

TEST_F(OrderedPair, RejectsUnknownElementsAndOtherValues) {
  EXPECT_EQ(code_of([&] { ours_.move(0, 4); }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { ours_.move("none", 0); }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { ours_.insert(5, 1); }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { ours_.at(4); }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { OrderedList(ours_.at(0)["title"]).size(); }), Code::kSchema);
  EXPECT_TRUE(alice_.take().empty());
}

TEST_F(OrderedPair, StaysUsableWhateverAnotherClientStores) {
  const Node stored = bob_.object["cards"];
  stored["junk"] = 5;
  stored["empty"] = Value::object();
  stored[theirs_.ids()[2]]["position"] = false;
  EXPECT_EQ(merged(), "cabd");
  ours_.insert(1, {{"title", "x"}});
  ours_.move(0, 3);
  EXPECT_EQ(merged(), "xabcd");
}

TEST(OrderedList, BehavesLikeAVector) {
  const std::uint64_t seed = unit_seed();
  SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
  std::mt19937_64 random(seed);
  const OrderedList list(DataObject::local().root("cards"));
  std::vector<Value> expected;
  const auto at = [&](std::size_t i) { return expected.begin() + static_cast<std::ptrdiff_t>(i); };
  for (int step = 0; step < 150; ++step) {
    if (expected.empty() || random() % 3 == 0) {
      const std::size_t index = random() % (expected.size() + 1);
      EXPECT_EQ(list.index_of(list.insert(index, step)), index);
      expected.insert(at(index), step);
    } else {
      const std::size_t from = random() % expected.size();
      const std::size_t to = random() % expected.size();
      const Value moved = expected[from];
      list.move(from, to);
      expected.erase(at(from));
      expected.insert(at(to), moved);
    }
    ASSERT_EQ(list.values(), expected);
  }
}

TEST(OrderedList, PositionsStayShortAtBothEnds) {
  std::string first = object::position_between("", "", 0);
  std::string last = first;
  for (std::uint64_t i = 0; i < 10'000; ++i) {
    const std::string before = object::position_between("", first, i * 7919);
    const std::string after = object::position_between(last, "", i * 7919);
    ASSERT_TRUE(before < first && last < after && object::is_position(before));
    first = before;
    last = after;
  }
  EXPECT_LE(std::max(first.size(), last.size()), 8u);
}

TEST(PositionRuns, KeepTheirOrderAndDoNotInterleave) {
  std::mt19937_64 random(1);
  object::PositionRuns writers[2];
  std::vector<std::string> all;
  for (int round = 0; round < 40; ++round) {
    const std::size_t gap = random() % (all.size() + 1);
    const std::string low = gap > 0 ? all[gap - 1] : "";
    const std::string high = gap < all.size() ? all[gap] : "";
    std::vector<std::string> runs[2];
    for (const int who : {0, 1}) {
      const bool appends = random() % 2 == 0;
      std::string from = low;
      std::string to = high;
      for (int line = 0; line < 6; ++line) {
        const std::string made = writers[who].between(from, to, random());
        ASSERT_TRUE(object::is_position(made) && from < made && (to.empty() || made < to)) << made;
        runs[who].push_back((appends ? from : to) = made);
        all.push_back(made);
      }
      std::ranges::sort(runs[who]);
    }
    ASSERT_TRUE(runs[0].back() < runs[1].front() || runs[1].back() < runs[0].front()) << round;
    std::ranges::sort(all);
  }
}

TEST(PositionedCopies, KeepTheirFormatsAndTakeAnId) {
  const DataObject board = DataObject::local();
  const OrderedList cards(board["cards"]);
  const Tree tree(board["nodes"]);
  const Node card = cards.at(cards.insert(0, Value::object({{"notes", "Call Bob"}}), "first"));
  card["notes"].text().format(0, 4, Value::object({{"bold", true}}));
  for (const Node& copy :
       {cards.at(cards.push_back(card)), tree.at(tree.insert(std::nullopt, 0, card, "own"))})
    EXPECT_EQ(copy["notes"].text().delta(), card["notes"].text().delta());
  EXPECT_EQ(cards.insert(2, card, "first"), "first");
  EXPECT_EQ(cards.size(), 2U);
  EXPECT_TRUE(tree.contains("own"));
}

}  // namespace
}  // namespace syncline::test
