// Work on large documents runs on workers, and only that object waits.
#include <map>

#include "support.hpp"

namespace syncline::room::testing {
namespace {

constexpr const char* kOtherBoard = "comm://example.org/other";

/// Runs a job only when the test says so.
class ManualWorkers final : public Workers {
 public:
  Handle run(Executor& /*executor*/, std::function<void()> job,
             std::function<void()> done) override {
    jobs_.emplace(++started, [job = std::move(job), done = std::move(done)] {
      job();

      if (done) done();
    });
    return Handle([this, id = started] { jobs_.erase(id); });
  }
  bool run_one() {
    if (jobs_.empty()) return false;
    jobs_.extract(jobs_.begin()).mapped()();
    return true;
  }
  std::size_t waiting() const { return jobs_.size(); }

  int started = 0;

 private:
  std::map<int, std::function<void()>> jobs_;
};

class RoomJobs : public RoomTest {
 protected:
  RoomJobs() {
    workers_ = &manual_;
    restart();
    create("open");
    subscribe(bob_);
  }
  ~RoomJobs() override { table_.reset(); }

  void finish_jobs() {
    for (run(); manual_.run_one();) run();
  }
  /// A value that makes an update, and the document, large.
  static std::string large_text() { return std::string(kOffloadBytes, 'x'); }
  void make_large() {
    alice_.set("large", large_text());
    finish_jobs();
    alice_.inbox.clear();
    bob_.inbox.clear();
  }

  ManualWorkers manual_;
  Session carol_{bus_, "session:3", kCarol, 3};
};

TEST_F(RoomJobs, SmallWorkNeedsNoWorker) {
  alice_.set("a", 1);
  subscribe(carol_);
  EXPECT_EQ(read(bob_, "/a"), Value(1));
  EXPECT_EQ(manual_.started, 0);
}

TEST_F(RoomJobs, OtherObjectsAreServedWhileALargeUpdateIsApplied) {
  alice_.set("large", large_text());
  run();
  ASSERT_EQ(manual_.waiting(), 1U);
  EXPECT_FALSE(alice_.has<bus::Ack>());

  carol_.send(kOtherBoard, bus::Create{.request = 1, .url = kOtherBoard});
  carol_.set("a", 1, kOtherBoard);
  run();
  EXPECT_TRUE(carol_.has<bus::Created>()) << carol_.names();

  finish_jobs();
  EXPECT_EQ(alice_.take_one<bus::Ack>().upto, 1U);
  EXPECT_EQ(bob_.json(), alice_.json());
}

TEST_F(RoomJobs, MessagesThatArriveDuringAJobKeepTheirOrder) {
  alice_.set("value", large_text());
  alice_.set("value", "small");
  alice_.send(kBoard, bus::Read{.request = 5, .url = kBoard, .pointer = "/value"});
  alice_.set("value", "last");
  finish_jobs();
  EXPECT_EQ(alice_.take_one<bus::ValueReply>().value, Value("small"));
  EXPECT_EQ(alice_.take_all<bus::Ack>().back().upto, 3U);
  EXPECT_EQ(bob_.json(), R"({"value":"last"})");
}

TEST_F(RoomJobs, AMessageThatWaitedIsJudgedByTheRulesThatCameBeforeIt) {
  alice_.set("large", large_text());
  alice_.send(kBoard, bus::Kick{.request = 5, .url = kBoard, .identity = kCarol});
  carol_.send(kBoard, bus::Read{.request = 1, .url = kBoard});
  finish_jobs();
  EXPECT_EQ(carol_.take_one<bus::Refused>().reason, "kicked");
}

TEST_F(RoomJobs, ReadsEditsJoinsAndSnapshotsOfALargeObjectAreJobs) {
  make_large();
  const auto expect_job = [&](const char* what) {
    run();
    EXPECT_EQ(manual_.waiting(), 1U) << what;
    finish_jobs();
  };
  bob_.send(kBoard, bus::Read{.request = 5, .url = kBoard});
  expect_job("read");
  EXPECT_TRUE(bob_.has<bus::ValueReply>());
  bob_.send(kBoard, bus::Edit{.request = 6, .url = kBoard, .ops = {{"set", "/a", 1}}});
  expect_job("edit");
  EXPECT_TRUE(bob_.has<bus::Done>());
  carol_.subscribe();
  expect_job("join");
  EXPECT_EQ(carol_.json(), alice_.json());
  const int folds = storage_.folds;
  table_->close([] {});
  expect_job("snapshot");
  EXPECT_EQ(storage_.folds, folds + 1);
}

TEST_F(RoomJobs, AFailedAppendAlsoRejectsTheUpdateOfTheRunningJob) {
  storage_.hold();
  alice_.set("a", 1);
  alice_.set("large", large_text());
  alice_.set("b", 2);
  storage_.fail();
  run();
  storage_.release();
  finish_jobs();
  EXPECT_EQ(alice_.take_all<bus::UpdateRefused>().size(), 3U);
  EXPECT_FALSE(alice_.has<bus::Ack>());
  EXPECT_TRUE(storage_.stored(kBoard)->tail.empty()) << "the log must not have a hole";
}

TEST_F(RoomJobs, JoinersShareOneEncodedState) {
  make_large();
  carol_.subscribe();
  finish_jobs();
  const int jobs = manual_.started;
  Session dave(bus_, "session:4", kCarol, 4);
  dave.subscribe();
  run();
  EXPECT_EQ(dave.take_one<bus::Subscribed>().missing.at(0).update,
            carol_.take_one<bus::Subscribed>().missing.at(0).update);
  EXPECT_EQ(manual_.started, jobs);
}

}  // namespace
}  // namespace syncline::room::testing
