// Objects whose stored bytes are invalid: they are reported, and can be deleted or replaced.
#include <gtest/gtest.h>

#include "support.hpp"

namespace syncline::room::testing {
namespace {

class DamagedObjectTest : public RoomTest {
 protected:
  /// Stores an open board with one update, and unloads it.
  void SetUp() override {
    create("open");
    alice_.set("a", 1);
    run();
    restart();
    alice_.inbox.clear();
  }
  void store(storage::RecordKind kind, std::uint64_t seq, Bytes bytes) {
    storage_.append({{.object = kBoard, .seq = seq, .kind = kind, .bytes = std::move(bytes)}},
                    [](const Result<storage::Ticket>&) {});
    run();
  }
  void damage_content() { store(storage::RecordKind::kUpdate, 2, {9, 9, 9}); }
  storage::Stored stored() const { return storage_.stored(kBoard).value_or(storage::Stored{}); }
  void ask(Session& session, bus::Body request) {
    session.send(kBoard, std::move(request));
    run();
  }
  void expect_damaged() {
    bob_.subscribe();
    run();
    const auto refused = bob_.take_one<bus::Refused>();
    EXPECT_EQ(refused.code, Code::kInternal);
    EXPECT_EQ(refused.reason, "storage");
    EXPECT_NE(refused.message.find("is damaged"), std::string::npos) << refused.message;
  }
};

TEST_F(DamagedObjectTest, OnlyTheOwnerDeletesIt) {
  damage_content();
  ask(bob_, bus::Delete{.request = 1, .url = kBoard});
  EXPECT_EQ(bob_.take_one<bus::Refused>().code, Code::kDenied);
  expect_damaged();

  ask(alice_, bus::Delete{.request = 2, .url = kBoard});
  EXPECT_EQ(alice_.take_one<bus::Done>().request, 2U);
  EXPECT_TRUE(stored().tail.empty());
  bob_.subscribe();
  run();
  EXPECT_EQ(bob_.take_one<bus::Refused>().code, Code::kGone);
}

TEST_F(DamagedObjectTest, RejectedDeletionsThatWaitTogetherShareOneLoad) {
  damage_content();
  storage_.loads = 0;
  for (bus::RequestId id = 1; id <= 50; ++id)
    bob_.send(kBoard, bus::Delete{.request = id, .url = kBoard});
  run();
  EXPECT_EQ(bob_.take_all<bus::Refused>().size(), 50U);
  EXPECT_EQ(storage_.loads, 1);
}

TEST_F(DamagedObjectTest, ASubdocumentOfAnUnreadableParentCountsAsUnowned) {
  const char* const page = "yjs://local/page";
  subscribe(alice_);
  alice_.update(alice_.make([](crdt::Map data) { data.set("p", crdt::Subdoc{.guid = "page"}); }));
  run();
  restart();
  storage_.append({{.object = page, .seq = 1, .bytes = {9, 9, 9}}}, [](const auto&) {});
  store(storage::RecordKind::kHead, 1, {7, 200});
  bob_.send(page, bus::Delete{.request = 1, .url = page});
  run();
  EXPECT_TRUE(bob_.has<bus::Done>()) << bob_.names();
}

TEST_F(DamagedObjectTest, OnlyTheOwnerReplacesIt) {
  damage_content();
  const Bytes state = bob_.edit("b", 2);
  ask(bob_, bus::Create{.request = 1, .url = kBoard, .nonce = "other", .state = state});
  EXPECT_EQ(bob_.take_one<bus::Refused>().reason, "storage");

  ask(alice_, bus::Create{.request = 2, .url = kBoard, .nonce = "new", .state = state});
  EXPECT_TRUE(alice_.has<bus::Created>()) << alice_.names();
  restart();
  EXPECT_EQ(read(alice_), Value::object({{"b", 2}}));
}

TEST_F(DamagedObjectTest, ARetriedOrInvalidCreateDiscardsNothing) {
  damage_content();
  const storage::Stored before = stored();
  ask(alice_, bus::Create{.request = 1, .url = kBoard, .nonce = "n1"});
  EXPECT_EQ(alice_.take_one<bus::Refused>().reason, "storage");
  ask(alice_, bus::Create{.request = 2, .url = kBoard, .nonce = "new", .access = "no such preset"});
  EXPECT_EQ(alice_.take_one<bus::Refused>().code, Code::kMalformed);
  EXPECT_EQ(stored(), before);
}

TEST_F(DamagedObjectTest, WithUnreadableMetadataItCountsAsUnowned) {
  store(storage::RecordKind::kHead, 1, {7, 200});
  expect_damaged();
  ask(bob_, bus::Delete{.request = 1, .url = kBoard});
  EXPECT_TRUE(bob_.has<bus::Done>()) << bob_.names();
  create();
  EXPECT_EQ(read(alice_), Value::object());
}

TEST_F(DamagedObjectTest, AnObjectOfANewerVersionIsNeverDiscarded) {
  store(storage::RecordKind::kHead, 1, {99});
  const storage::Stored before = stored();
  ask(alice_, bus::Delete{.request = 1, .url = kBoard});
  EXPECT_EQ(alice_.take_one<bus::Refused>().reason, "storage");
  EXPECT_EQ(stored(), before);
}

TEST_F(DamagedObjectTest, AFailedWriteIsReportedToTheCaller) {
  damage_content();
  storage_.hold();
  ask(alice_, bus::Delete{.request = 1, .url = kBoard});
  storage_.fail();
  run();
  EXPECT_EQ(alice_.take_one<bus::Refused>().reason, "storage");
  expect_damaged();
}

TEST_F(DamagedObjectTest, UpdatesOutOfOrderAreDamage) {
  store(storage::RecordKind::kUpdate, 1, stored().tail.at(0).bytes);
  expect_damaged();
}

TEST_F(DamagedObjectTest, MetadataOfAnotherObjectIsDamage) {
  Head head = Head::decode(stored().head).value();
  head.url = "comm://example.org/other";
  store(storage::RecordKind::kHead, 1, head.encode());
  expect_damaged();
}

TEST_F(DamagedObjectTest, ALogEntryThatTheDocumentLacksIsPassedOnUnchanged) {
  const crdt::Doc empty({});
  for (const SharedBytes& update : {share(Bytes{9, 9, 9}), share(bob_.edit("b", 2))})
    EXPECT_EQ(without_deleted(update, empty), update);
}

}  // namespace
}  // namespace syncline::room::testing
