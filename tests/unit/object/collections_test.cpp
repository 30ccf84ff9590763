// Counters and sets that several copies change at once.
#include <gtest/gtest.h>

#include <cmath>

#include "object/resume/remake.hpp"
#include "object_support.hpp"
#include "syncline/counter.hpp"
#include "syncline/set.hpp"

namespace syncline {
namespace {

using test::code_of;
using test::message_of;
using test::Replica;
using test::ship;

/// Two copies of an object that has an empty map for each.
class CollectionsTest : public ::testing::Test {
 protected:
  CollectionsTest() {
    a_.object["votes"] = Value::object();
    a_.object["tags"] = Value::object();
    ship(a_, b_);
  }
  /// Each brings what it made to the other.
  void exchange() {
    const auto from_a = a_.take();
    const auto from_b = b_.take();
    for (const SharedBytes& update : from_a) bring(b_, {{a_.identity, update}});
    for (const SharedBytes& update : from_b) bring(a_, {{b_.identity, update}});
    EXPECT_EQ(a_.object.get(), b_.object.get());
  }

  Replica a_{"hyperty://example.org/a", 1};
  Replica b_{"hyperty://example.org/b", 2};
};

TEST_F(CollectionsTest, ACounterKeepsWhatEverybodyAdds) {
  const Counter mine(a_.object["votes"]);
  const Counter theirs(b_.object["votes"]);
  for (int i = 0; i < 10; ++i) mine.add();
  theirs.add(5);
  theirs.add(-2);
  EXPECT_EQ(mine.value(), 10);
  exchange();
  EXPECT_EQ(mine.value(), 13);
  EXPECT_EQ(theirs.value(), 13);
  mine.add(-13);
  exchange();
  EXPECT_EQ(theirs.value(), 0);
}

TEST_F(CollectionsTest, ACounterIsNotAddedToPastWhatNumbersHold) {
  const Counter votes(a_.object["votes"]);
  votes.add(std::int64_t{1} << 53);
  for (const std::int64_t much : {std::int64_t{1}, INT64_MAX, INT64_MIN})
    EXPECT_THROW(votes.add(much), Error);
  votes.add(-1);
  EXPECT_EQ(votes.value(), (std::int64_t{1} << 53) - 1);
}

TEST_F(CollectionsTest, ACounterThatIsNotThereIsZeroAndMadeByTheFirstAddition) {
  const Counter fresh(a_.object["other"]);
  EXPECT_EQ(fresh.value(), 0);
  fresh.add(3);
  EXPECT_EQ(fresh.value(), 3);
  EXPECT_EQ(test::code_of([&] { Counter(a_.object["other"]["1"]).value(); }), Code::kSchema);
}

TEST_F(CollectionsTest, ARefusedAdditionMadeAnewCountsBesideLaterOnes) {
  const Counter votes(a_.object["votes"]);
  votes.add(1);
  const Bytes accepted = a_.live->doc().encode_state_as_update_v1();
  test::Transcript heard(a_.object);
  votes.add(5);
  const Changes refused = heard.last;
  auto without_it = Replica::make_doc(a_.live->doc().client());
  ASSERT_TRUE(without_it->apply_update_v1(accepted).ok());
  a_.live->replace(std::move(without_it), "refused");
  EXPECT_EQ(votes.value(), 1);
  votes.add(10);
  votes.add(10);
  for (const Change& change : refused)
    a_.live->write(
        [&](content::Tree& tree) { return object::remake(object::Write(change), tree); });
  EXPECT_EQ(votes.value(), 26);
  EXPECT_EQ(a_.object["votes"].size(), 2u);
}

TEST(Collections, AreMadeWhereBracesMeanNull) {
  const DataObject board = DataObject::local({{"votes", {}}, {"tags", {}}});
  const Counter votes(board["votes"]);
  const Set tags(board["tags"]);
  EXPECT_EQ(votes.value(), 0);
  EXPECT_EQ(tags.size(), 0U);
  EXPECT_TRUE(tags.values().empty());
  tags.remove("red");
  votes.add(2);
  tags.add("red");
  EXPECT_EQ(votes.value(), 2);
  EXPECT_TRUE(tags.contains("red"));
}

TEST(Collections, AnAssignedOneLooksAtTheOtherPlace) {
  const DataObject board = DataObject::local();
  Counter current(board["a"]);
  const Counter other(board["b"]);
  current.add(10);
  other.add(1);
  const Value before = board.get();
  current = other;
  EXPECT_EQ(board.get(), before);
  EXPECT_EQ(current.value(), 1);
  Set tags(board["c"]);
  tags = Set(board["d"]);
  tags.add("red");
  EXPECT_FALSE(board["c"].exists());
  EXPECT_TRUE(Set(board["d"]).contains("red"));
}

TEST(Collections, SayWhereThePlaceIsSomethingElse) {
  const DataObject board = DataObject::local({{"list", {10, 20, 30}}, {"number", 5}});
  const Value before = board.get();
  const Set set(board["list"]);
  constexpr const char* kNoSet = "/list is a list, not a set";
  EXPECT_EQ(message_of([&] { (void)set.contains(1); }), kNoSet);
  EXPECT_EQ(message_of([&] { set.remove(1); }), kNoSet);
  EXPECT_EQ(message_of([&] { set.add(1); }), kNoSet);
  EXPECT_EQ(message_of([&] { (void)set.size(); }), kNoSet);
  EXPECT_EQ(message_of([&] { Counter(board["number"]).add(); }),
            "/number is a number, not a counter");
  EXPECT_EQ(board.get(), before);
}

TEST(Collections, ASetTakesNoElementThatJsonCannotSay) {
  const Set set(DataObject::local()["set"]);
  set.add(nullptr);
  EXPECT_EQ(code_of([&] { set.add(std::nan("")); }), Code::kSchema);
  EXPECT_EQ(code_of([&] { set.add(Value::array({HUGE_VAL})); }), Code::kSchema);
  EXPECT_EQ(set.size(), 1U);
}

TEST_F(CollectionsTest, AnAdditionIsPartOfTheTransactionAroundIt) {
  a_.take();
  a_.object.transact([&] {
    Counter(a_.object["votes"]).add();
    Set(a_.object["tags"]).add("x");
  });
  EXPECT_EQ(a_.take().size(), 1u);
}

TEST_F(CollectionsTest, ASetHoldsEachElementOnce) {
  const Set mine(a_.object["tags"]);
  const Set theirs(b_.object["tags"]);
  mine.add("x");
  mine.add(1);
  mine.add("1");
  theirs.add("x");
  theirs.add(Value::object({{"b", 2}, {"a", 1}}));
  exchange();
  EXPECT_EQ(mine.size(), 4u);
  EXPECT_TRUE(mine.contains(Value::object({{"a", 1}, {"b", 2}})));
  EXPECT_FALSE(mine.contains("y"));
  EXPECT_EQ(mine.values(), theirs.values());
}

TEST_F(CollectionsTest, OfAnAdditionAndARemovalAtOnceTheAdditionWins) {
  const Set mine(a_.object["tags"]);
  const Set theirs(b_.object["tags"]);
  mine.add("x");
  exchange();
  mine.remove("x");
  mine.add("x");
  theirs.remove("x");
  exchange();
  EXPECT_TRUE(mine.contains("x"));
  theirs.remove("x");
  exchange();
  EXPECT_FALSE(mine.contains("x"));
  EXPECT_EQ(mine.size(), 0u);
}

TEST_F(CollectionsTest, ARemovedKeyCanBeMadeAgain) {
  a_.object["key"] = 1;
  exchange();
  a_.object["key"].remove();
  exchange();
  b_.object["key"] = 2;
  exchange();
  EXPECT_EQ(a_.object["key"].as<int>(), 2);
}

TEST_F(CollectionsTest, OfAnUpdateAndADeletionOfOneKeyAtOnceTheUpdateStands) {
  a_.object["key"] = 1;
  exchange();
  a_.object["key"].remove();
  b_.object["key"] = 2;
  exchange();
  EXPECT_EQ(a_.object["key"].as<int>(), 2);
}

}  // namespace
}  // namespace syncline
