// Snapshots: their bytes, and shared types read at them.
#include "crdt/snapshot.hpp"

#include <gtest/gtest.h>

#include "crdt/doc.hpp"

namespace syncline::crdt {
namespace {

class Snapshots : public testing::Test {
 protected:
  Doc doc{{.client = 7, .gc = false}};
  Array list{*doc.root("a", TypeKind::kArray).value()};
  Map map{*doc.root("m", TypeKind::kMap).value()};
  Text text{*doc.root("t", TypeKind::kText).value()};
};

TEST_F(Snapshots, AreDeletionsThenClocks) {
  text.insert(0, "abc");
  text.remove(1, 1);
  const Snapshot now = doc.snapshot();
  // As Y.encodeSnapshot and Y.encodeSnapshotV2 write it.
  EXPECT_EQ(encode_snapshot_v1(now), (Bytes{1, 7, 1, 1, 1, 1, 7, 3}));
  EXPECT_EQ(encode_snapshot_v2(now), (Bytes{1, 7, 1, 1, 0, 1, 7, 3}));
  EXPECT_EQ(decode_snapshot_v1(encode_snapshot_v1(now)).value(), now);
  EXPECT_EQ(decode_snapshot_v2(encode_snapshot_v2(now)).value(), now);
  EXPECT_FALSE(decode_snapshot_v1(Bytes{1, 7, 1, 1, 1, 1, 7}).ok());
  EXPECT_FALSE(decode_snapshot_v2(Bytes{1, 7, 2, 1, 0, 1, 7, 3}).ok());
}

TEST_F(Snapshots, ThatEndWithinWhatOthersCollectedTakeAllOfIt) {
  Doc other({.client = 1});
  Map shared(*other.root("m", TypeKind::kMap).value());
  Text inner(*shared.set("k", NewType{.kind = TypeKind::kText}));
  inner.insert(0, "abc");
  Snapshot then;
  then.state = other.state_vector();
  inner.insert(3, "def");
  shared.remove("k");
  ASSERT_TRUE(doc.apply_update_v1(other.encode_state_as_update_v1()).ok());
  Doc at({.client = 9});
  ASSERT_TRUE(create_doc_from_snapshot(doc, then, at).ok());
  // As in Yjs, which does not cut a GC.
  EXPECT_EQ(at.state_vector(), other.state_vector());
}

}  // namespace
}  // namespace syncline::crdt
