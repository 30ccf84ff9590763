// A syncer whose line to its host is slow, silent or not there at all.
#include "storage/memory.hpp"
#include "syncer_fixture.hpp"
#include "transport/tuning.hpp"

namespace syncline::sync {
namespace {

using LineTest = SyncerTest;

TEST_F(LineTest, EveryRequestGetsATypedTimeout) {
  host_.welcome();
  std::optional<Code> code;
  syncer_->copies().subscribe(kBoard, [&](Result<Object> object) { code = object.error().code(); });
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  executor_.advance(tuning::kQuiet);
  host_.answer_pings();
  executor_.advance(tuning::kRequestTimeout - tuning::kQuiet);
  EXPECT_EQ(code, Code::kTimeout);
  // The answer comes late: nobody wants the channel it opens.
  host_.heard.clear();
  host_.say(subscribed(*subscribe, 1));
  const auto unsubscribe = host_.take<bus::Unsubscribe>();
  ASSERT_TRUE(unsubscribe);
  EXPECT_EQ(unsubscribe->channel, 1u);
}

TEST_F(LineTest, ARequestWithoutAConnectionSaysWhy) {
  host_.refusal = Error(Code::kUnavailable, "connection refused");
  host_.hang_up();
  std::optional<Error> error;
  syncer_->calls().describe(kBoard, [&](Result<Value> value) { error.emplace(value.error()); });
  executor_.advance(tuning::kRequestTimeout);
  ASSERT_TRUE(error);
  EXPECT_EQ(error->code(), Code::kUnavailable);
  EXPECT_NE(error->message().find("connection refused"), std::string::npos);
}

TEST_F(LineTest, ACommandFailsWithTheFirstAttemptToConnect) {
  syncer_.reset();
  host_.refusal = Error(Code::kUnavailable, "connection refused");
  options_.wait_for_host = false;
  syncer_ = std::make_unique<Syncer>(executor_, executor_, random_, host_, options_);
  std::optional<Error> error;
  syncer_->calls().describe(kBoard, [&](Result<Value> value) { error.emplace(value.error()); });
  executor_.advance(Duration{0});
  ASSERT_TRUE(error);
  EXPECT_EQ(error->message(), "connection refused");
}

TEST_F(LineTest, DoesNotAskAgainWhereItIsNotWanted) {
  const auto hello = host_.take<bus::Hello>();
  ASSERT_TRUE(hello);
  host_.say(bus::Refused{
      .request = hello->request, .code = Code::kUnauthenticated, .reason = "unauthenticated"});
  executor_.advance(std::chrono::hours(1));
  EXPECT_EQ(host_.attempts, 1);
  std::optional<Code> code;
  syncer_->calls().describe(kBoard, [&](Result<Value> value) { code = value.error().code(); });
  executor_.run();
  EXPECT_EQ(code, Code::kUnauthenticated);
}

// A captive portal answered 403 where the hub was to answer, and nobody asked again.
TEST_F(LineTest, AsksAgainAfterWhateverIsSaidBeforeTheHostSpeaks) {
  for (const Code code : {Code::kMalformed, Code::kUnauthenticated, Code::kDenied}) {
    host_.refusal = Error(code, "not the host");
    start();
    executor_.advance(std::chrono::minutes(1));
    host_.refusal.reset();
    executor_.advance(tuning::kReconnectMost);
    EXPECT_TRUE(host_.connected()) << static_cast<int>(code);
    syncer_.reset();
  }
}

TEST_F(LineTest, WaitsForNoHostThatDoesNotWantIt) {
  storage::MemoryStorage disk(executor_);
  options_.storage = &disk;
  start();
  syncer_->copies().create(kBoard, Value::object(), {},
                           [](const auto& begun) { EXPECT_TRUE(begun.ok()); });
  const auto hello = host_.take<bus::Hello>();
  ASSERT_TRUE(hello);
  host_.say(bus::Refused{
      .request = hello->request, .code = Code::kUnauthenticated, .reason = "unauthenticated"});
  executor_.run();
  std::optional<Result<void>> flushed;
  syncer_->flush([&](const Result<void>& result) { flushed = result; });
  executor_.run();
  ASSERT_TRUE(flushed && !flushed->ok());
  EXPECT_EQ(flushed->error().code(), Code::kUnauthenticated);
  syncer_.reset();
}

TEST_F(LineTest, NoticesAHostThatFellSilent) {
  create();
  executor_.advance(tuning::kQuiet);
  EXPECT_TRUE(host_.take<bus::Ping>());
  executor_.advance(tuning::kPingsMax * tuning::kQuiet);
  executor_.advance(tuning::kReconnectFirst);
  EXPECT_EQ(host_.attempts, 2);
}

TEST_F(LineTest, TakesASlowLineForNoDeadOne) {
  host_.welcome();
  syncer_->copies().subscribe(kBoard, [&](Result<Object> object) {
    ASSERT_TRUE(object.ok()) << object.error().message();
    board_.emplace(*object);
  });
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  const Bytes frame = bus::encode(subscribed(*subscribe, 1));
  for (std::size_t i = 0; i < frame.size(); ++i) {
    host_.say(bus::Piece{.last = i + 1 == frame.size(), .bytes = {frame[i]}});
    if (i < 10) executor_.advance(tuning::kRequestTimeout);
  }
  ASSERT_TRUE(board_);
  // What goes out slowly may be answered late, too.
  (*board_)["notes"] =
      std::string(static_cast<std::size_t>(100 * transport::tuning::kSlowestBytes), 'n');
  ASSERT_TRUE(accept_update());
  executor_.advance(std::chrono::seconds(90));
  host_.say(bus::Ack{.channel = 1, .upto = last_sequence_, .seq = 2});
  EXPECT_EQ(board_->unacknowledged(), 0u);
  EXPECT_EQ(host_.attempts, 1);
  executor_.advance(std::chrono::seconds(100));
  EXPECT_GT(host_.attempts, 1) << "nothing was answered for longer than all of it takes";
}

// A conflict hook that took its time was asked again at once, on the next connection, without end.
TEST_F(LineTest, ASilenceOfItsOwnMakingIsNotTheHosts) {
  create();
  executor_.advance(tuning::kQuiet);
  EXPECT_TRUE(host_.take<bus::Ping>());
  executor_.hold_up(10 * tuning::kQuiet);
  executor_.advance(Duration{0});
  host_.say(bus::Pong{});  // It was there all the time, unread.
  executor_.advance(tuning::kQuiet);
  EXPECT_EQ(host_.attempts, 1);
}

TEST_F(LineTest, GivesUpAConnectionThatAnswersButDoesNotAcknowledge) {
  create();
  (*board_)["a"] = 1;
  for (Duration passed{0}; passed < tuning::kAckTimeout; passed += tuning::kQuiet) {
    EXPECT_EQ(host_.attempts, 1);
    host_.answer_pings();
    executor_.advance(tuning::kQuiet);
  }
  executor_.advance(tuning::kReconnectFirst);
  EXPECT_EQ(host_.attempts, 2);
}

TEST_F(LineTest, KeepsAConnectionForAsLongAsItAcknowledges) {
  create();
  int number = 0;
  const auto write = [&] {
    (*board_)["a"] = ++number;
    ASSERT_TRUE(accept_update());
    host_.answer_pings();
    executor_.advance(tuning::kQuiet);
  };
  write();
  for (Duration passed{0}; passed < 3 * tuning::kAckTimeout; passed += tuning::kQuiet) {
    const std::uint64_t acknowledged = last_sequence_;
    write();
    host_.say(bus::Ack{.channel = 1, .upto = acknowledged, .seq = 1});
  }
  EXPECT_EQ(host_.attempts, 1);
  for (Duration passed{0}; passed < 2 * tuning::kAckTimeout; passed += tuning::kQuiet) {
    host_.answer_pings();
    executor_.advance(tuning::kQuiet);
  }
  EXPECT_GT(host_.attempts, 1);
}

}  // namespace
}  // namespace syncline::sync
