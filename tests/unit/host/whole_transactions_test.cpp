// Large states and transactions, on their way to a client and from one: no copy ever holds a part.
#include <gtest/gtest.h>

#include "host/tuning.hpp"
#include "unit/sync/raw_client.hpp"
#include "unit/sync/y_client.hpp"

namespace syncline::host {

using namespace sync;  // the fixtures

namespace {

class LargeStateTest : public YSessionTest {
 protected:
  LargeStateTest() {
    crdt::Text(**written_.root("text", crdt::TypeKind::kText))
        .insert(0, std::string(2 * tuning::kYWholeBytes, 'n'));
    writer_->sync();
    writer_->update(written_.encode_state_as_update_v1());
  }

  /// A reader whose probe is under way. The JavaScript providers show presence.
  std::unique_ptr<YClient> join_slowly(bool shows_presence = true) {
    auto reader = client();
    reader->link->slow = true;
    reader->step1();
    if (shows_presence) reader->send(awareness(99, 1, "{}"));
    return reader;
  }

  /// Applies all that `reader` got. Returns the number of messages up to step 2, which must be the
  /// first to change the copy.
  std::size_t receive(YClient& reader) {
    executor_.run();
    std::size_t messages = 0;
    bool synced = false;
    for (const Bytes& frame : reader.heard) {
      const y::Frame decoded = y::decode(frame).value();
      const auto* sync = std::get_if<y::SyncFrame>(&decoded);
      if (sync == nullptr || sync->step == y::Sync::kStep1) continue;
      if (!synced) ++messages;
      EXPECT_TRUE(copy_.apply_update_v1(sync->payload).ok());
      synced = synced || sync->step == y::Sync::kStep2;
      EXPECT_EQ(copy_.state_vector().get(1), synced ? written_.state_vector().get(1) : 0);
      EXPECT_TRUE(synced || copy_.state_vector().empty());
    }
    EXPECT_TRUE(synced);
    return messages;
  }

  crdt::Doc written_{{.client = 1}};
  crdt::Doc copy_{{.client = 99}};
  std::unique_ptr<YClient> writer_ = client();
};

TEST_F(LargeStateTest, AFastLinkGetsOneMessage) {
  const auto reader = client();
  reader->step1();
  EXPECT_EQ(receive(*reader), 1U);
}

TEST_F(LargeStateTest, ASlowLinkGetsPendingPiecesAndThenTheUpdatesOfTheMeantime) {
  const auto reader = join_slowly();
  writer_->update(entry(2, "meanwhile"));
  executor_.advance(std::chrono::seconds(2));
  EXPECT_GE(reader->link->confirm_all(), 5U) << "the probe, and each piece but the last";
  EXPECT_GE(receive(*reader), 4U) << "32 s in all, 8 s a piece";
  EXPECT_EQ(copy_.state_vector().get(2), 1U);
}

TEST_F(LargeStateTest, AClientThatDoesNotConfirmTheProbeGetsPieces) {
  const auto reader = join_slowly();
  executor_.advance(tuning::kYProbeTimeout);
  reader->link->confirm_all();  // too late to matter
  EXPECT_GE(receive(*reader), 7U);
}

TEST_F(LargeStateTest, AClientWithoutPresenceGetsOneMessageInFragments) {
  const auto reader = join_slowly(false);
  executor_.advance(std::chrono::seconds(2));
  reader->link->confirm_all(2);
  writer_->update(entry(2, "meanwhile"));
  writer_->send(awareness(2, 1, "{}"));
  executor_.advance(tuning::kYKeepAlive);
  EXPECT_GE(reader->link->confirm_all(), 3U);
  EXPECT_EQ(receive(*reader), 1U);
  EXPECT_EQ(copy_.state_vector().get(2), 1U);
}

TEST_F(LargeStateTest, AClientThatStopsConfirmingGetsTheRestAtOnce) {
  const auto reader = join_slowly();
  executor_.advance(std::chrono::seconds(2));
  reader->link->confirm_all(2);
  executor_.advance(tuning::kYPartTimeout);
  EXPECT_GE(receive(*reader), 4U);
}

TEST_F(LargeStateTest, AClientWithASecondSourceGetsOneMessage) {
  const auto reader = join_slowly();
  reader->update(entry(5, "from its cache"));
  executor_.advance(tuning::kYProbeTimeout);
  EXPECT_EQ(receive(*reader), 1U);
}

using UploadTest = HypertiesTest;

TEST_F(UploadTest, TheRoomSeesAnUploadOnlyOnceItIsWhole) {
  const auto alice = hyperty(kAlice);
  const DataObject board = create(*alice, Value::object(), {.access = "open"});
  test::RawClient bob(executor_, connector_, kBob);
  bob.say(bus::Subscribe{.request = 2, .url = kBoard});
  const auto subscribed = bob.take<bus::Subscribed>();
  ASSERT_TRUE(subscribed);
  crdt::Doc doc({.client = 7});
  crdt::Map data(**doc.root("data", crdt::TypeKind::kMap));
  for (const char* key : {"a", "b", "c"}) data.set(key, Value(1));
  const bus::Update update{.channel = subscribed->channel,
                           .sequence = 1,
                           .update = share(doc.encode_state_as_update_v1())};
  for (const SharedBytes& piece : bus::cut_frame(share(bus::encode(update)), 5)) {
    EXPECT_EQ(board.get(), Value::object());
    bob.send_bytes(*piece);
    settle();
  }
  EXPECT_EQ(board.get().members().size(), 3U);
  EXPECT_TRUE(bob.take<bus::Ack>());
}

TEST_F(UploadTest, ATransactionLargerThanAMessageReachesObserversAsOne) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  const DataObject board = create(*alice, Value::object());
  const DataObject copy = subscribe(*bob);
  const std::uint64_t updates = host_.counters().updates;
  const Value half = std::string(std::size_t{9} << 20, 'x');
  board.transact([&] {
    board["one"] = half;
    board["two"] = half;
  });
  settle();
  EXPECT_EQ(host_.counters().updates, updates + 1);
  EXPECT_EQ(copy.get().members().size(), 2U);
}

TEST(Upload, IsLimitedPerFrameAndGivesItsBudgetBack) {
  UploadBudget budget{.frame_bytes_max = 10};
  {
    Upload upload(budget);
    EXPECT_FALSE(upload.add({.bytes = Bytes(6)}).value());
    EXPECT_EQ(upload.add({.bytes = Bytes(6)}).error().code(), Code::kTooLarge);
    EXPECT_FALSE(upload.add({.bytes = Bytes(6)}).value());
    EXPECT_EQ(budget.used, 6U);
  }
  EXPECT_EQ(budget.used, 0U);
}

TEST_F(UploadTest, AnAbandonedUploadEndsItsSession) {
  test::RawClient bob(executor_, connector_, kBob);
  bob.say(bus::Piece{.bytes = {5}});
  executor_.advance(tuning::kUploadPause + std::chrono::seconds(1));
  EXPECT_EQ(host_.sessions(), 0U);
}

}  // namespace
}  // namespace syncline::host
