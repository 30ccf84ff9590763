// The memory budget, and the shares that objects have of it.
#include "stored/tombstone.hpp"
#include "stored/tuning.hpp"
#include "support.hpp"

namespace syncline::room::testing {
namespace {

class MemoryTest : public RoomTest {
 protected:
  static constexpr std::uint64_t kMib = 1 << 20;
  using Use = MemoryBudget::Use;

  /// An object with many small structs in its snapshot by client 7, and an update by client 8.
  storage::Stored store_records() {
    Head head;
    head.url = kBoard;
    const ObjectState state = make_state(head, random_);
    state.doc->set_client(7);
    for (int i = 0; i < 30'000; ++i)
      crdt::Map(*state.doc->root("data", crdt::TypeKind::kMap).value())
          .set(std::to_string(i), crdt::shared(Value::object({{"a", 1}})));
    crdt::Doc other({.client = 8});
    crdt::Map(*other.root("data", crdt::TypeKind::kMap).value()).set("late", Value(1));
    return {.head = head.encode(),
            .snapshot = encode_snapshot(state),
            .upto = 1,
            .tail = {{.object = kBoard, .seq = 2, .bytes = other.encode_state_as_update_v1()}}};
  }

  std::uint64_t limit_ = 1024 * kMib;
  MemoryBudget budget_{[this] { return limit_; }, [] { return Handle(); }};
};

TEST_F(MemoryTest, GrowthStopsBeforeLoadsAndSmallObjects) {
  MemoryBudget::Claim first;
  MemoryBudget::Claim second;
  ASSERT_TRUE(budget_.try_change(first, {256 * kMib, 512 * kMib}, Use::kGrowth));
  EXPECT_FALSE(budget_.try_change(second, {192 * kMib, 384 * kMib}, Use::kGrowth));
  EXPECT_TRUE(budget_.try_change(second, {192 * kMib, 384 * kMib}, Use::kLoad));
  const crdt::Doc empty({.client = 1});
  EXPECT_TRUE(MemoryShare(&budget_).grow(empty, kMib / 2));
  EXPECT_FALSE(MemoryShare(&budget_).grow(empty, 2 * kMib));
  budget_.change(first, {});
  EXPECT_TRUE(MemoryShare(&budget_).grow(empty, 2 * kMib));
}

TEST_F(MemoryTest, TheLargestObjectFitsIntoOneAndAHalfGibibytes) {
  limit_ = 1536 * kMib;
  EXPECT_TRUE(MemoryShare(&budget_).grow(crdt::Doc({.client = 1}), kObjectBytesMost));
  EXPECT_EQ(object_limit(kObjectBytesMost, &budget_), kObjectBytesMost);
}

TEST_F(MemoryTest, OtherObjectsNeedNotLeaveRoomForTheOwnWorkOfAGrowingOne) {
  MemoryBudget::Claim table;
  MemoryBudget::Claim other;
  ASSERT_TRUE(budget_.try_change(table, {200 * kMib, 300 * kMib}, Use::kGrowth, 600 * kMib));
  EXPECT_TRUE(budget_.try_change(other, {300 * kMib, 100 * kMib}, Use::kGrowth, 200 * kMib));
  EXPECT_FALSE(budget_.try_change(table, {201 * kMib, 300 * kMib}, Use::kGrowth, 600 * kMib));

  ASSERT_TRUE(budget_.begin_work(table.work));
  EXPECT_EQ(budget_.extend_work(600 * kMib, table.work).error().reason(), "memory");
  budget_.change(other, {});
  const Result<Handle> rest = budget_.extend_work(600 * kMib, table.work);
  EXPECT_TRUE(rest.ok());
  EXPECT_FALSE(budget_.begin_work(200 * kMib));
}

TEST_F(MemoryTest, WorkWaitsOnlyForOtherWork) {
  ASSERT_TRUE(budget_.begin_work(600 * kMib));
  EXPECT_FALSE(budget_.begin_work(600 * kMib));
  budget_.end_work(600 * kMib);
  EXPECT_TRUE(budget_.begin_work(2 * limit_));
}

TEST_F(MemoryTest, ALoadCountsTheStructsOfASmallSnapshot) {
  const storage::Stored stored = store_records();
  ASSERT_TRUE(load_state(stored, random_, &budget_).ok());
  MemoryBudget small([] { return 8 * kMib; }, [] { return Handle(); });
  EXPECT_EQ(load_state(stored, random_, &small).error().reason(), "memory");
}

TEST_F(MemoryTest, ADeletionWithoutALoadRemembersTheWriters) {
  const Head head = tombstone_of({}, writers_of(store_records(), {}, random_, &budget_), {});
  EXPECT_EQ(head.buried.get(7), 60'000U);
  EXPECT_EQ(head.buried.get(8), 1U);
}

/// The parameter says whether the object is durable.
class RewrittenValueTest : public RoomTest, public ::testing::WithParamInterface<bool> {};
INSTANTIATE_TEST_SUITE_P(Durable, RewrittenValueTest, ::testing::Bool());

TEST_P(RewrittenValueTest, LeavesALogThatIsNoLargerThanTheObject) {
  create("open", GetParam());
  for (char letter = 'a'; letter <= 'z'; ++letter) {
    alice_.set("report", std::string(100'000, letter));
    run();
  }
  const bus::Position before = alice_.position;
  alice_.set("report", "short");
  run();
  EXPECT_LT(size_of(storage_.stored(kBoard).value_or(storage::Stored{})),
            kFoldBytes + kTailBytesMin);

  const auto resumes_from = [&](std::uint64_t seq) {
    const bus::Position since{before.incarnation, seq};
    bob_.send(kBoard, bus::Subscribe{.request = 1, .url = kBoard, .since = since});
    run();
    return bob_.take_one<bus::Subscribed>().complete;
  };
  EXPECT_FALSE(resumes_from(before.seq - 3));
  EXPECT_EQ(bob_.json(), R"({"report":"short"})");
  EXPECT_TRUE(resumes_from(before.seq));
}

}  // namespace
}  // namespace syncline::room::testing
