// Costs that must stay in proportion: folding a growing object, and rejecting a large update.
#include "crdt/inspect.hpp"
#include "room/tuning.hpp"
#include "stored/object_state.hpp"
#include "stored/tuning.hpp"
#include "support.hpp"

namespace syncline::room::testing {
namespace {

/// Returns the bytes of all snapshots that are written while small updates add to an object.
std::size_t snapshot_bytes_written(std::size_t updates) {
  constexpr std::size_t kUpdateBytes = 40;
  simulation::SeededRandom random(1);
  ObjectState state = make_state({}, random);
  std::size_t written = 0;
  for (std::size_t done = 1; done <= updates; ++done) {
    ++state.unfolded_updates;
    state.unfolded_bytes += kUpdateBytes;
    if (!state.fold_due()) continue;
    state.snapshot_bytes = done * kUpdateBytes;
    state.unfolded_updates = state.unfolded_bytes = 0;
    written += state.snapshot_bytes;
  }
  return written;
}

TEST(FoldPolicy, TenTimesTheUpdatesWriteAtMostTwelveTimesTheSnapshots) {
  EXPECT_LE(snapshot_bytes_written(1'000'000), 12 * snapshot_bytes_written(100'000));
}

TEST(FoldPolicy, CountsStructsThatCompressToNothing) {
  simulation::SeededRandom random(1);
  ObjectState state = make_state({}, random);
  crdt::Map data(**state.doc->root("data", crdt::TypeKind::kMap));
  for (int i = 0; i < 30'000; ++i) data.set("k" + std::to_string(i % 4), Value(1));
  state.snapshot_bytes = encode_snapshot(state).size();
  ASSERT_LT(state.snapshot_bytes, 1000U);

  state.unfolded_updates = kFoldUpdates;
  state.unfolded_bytes = 30 * kFoldUpdates;
  EXPECT_FALSE(state.fold_due());
  state.unfolded_bytes = kFoldBytesPerStruct * crdt::items_in(*state.doc);
  EXPECT_TRUE(state.fold_due());
}

using LargeUpdateTest = RoomTest;

TEST_F(LargeUpdateTest, AReaderIsDeniedUnlessItBringsNothingNew) {
  create();
  subscribe(bob_);
  const Bytes large = alice_.edit("text", std::string(kOutlineBytes, 'x'));
  alice_.update(large);
  run();
  ASSERT_FALSE(alice_.has<bus::UpdateRefused>());

  bob_.update(large, true);
  run();
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  bob_.set("text", std::string(kOutlineBytes, 'y'));
  run();
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().code, Code::kDenied);
}

TEST_F(LargeUpdateTest, MoreThanAnObjectHoldsIsRejected) {
  object_bytes_ = kOutlineBytes;
  restart();
  create();
  alice_.set("text", std::string(2 * kOutlineBytes, 'x'));
  run();
  EXPECT_EQ(alice_.take_one<bus::UpdateRefused>().reason, "object_full");
  EXPECT_EQ(read(bob_), Value::object());
}

}  // namespace
}  // namespace syncline::room::testing
