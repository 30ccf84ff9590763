// Requests without blocking, wake-ups, open(), and learning that something has ended.
#include <gtest/gtest.h>
#include <poll.h>

#include <atomic>
#include <future>
#include <semaphore>
#include <thread>

#include "people.hpp"
#include "support/temporary_directory.hpp"
#include "syncline/syncline.hpp"

namespace syncline {
namespace {

using namespace std::chrono_literals;

/// A value that a callback sets once.
template <typename T>
class Outcome {
 public:
  void set(T value) { promise_.set_value(std::move(value)); }
  T get() {
    if (future_.wait_for(30s) != std::future_status::ready) throw std::runtime_error("no callback");
    return future_.get();
  }

 private:
  std::promise<T> promise_;
  std::shared_future<T> future_ = promise_.get_future();
};

class Async : public ::testing::Test {
 protected:
  SyncerOptions polling(const char* identity) const {
    // A host name, so that the resolver's thread is involved.
    const std::string address = hub_.address();
    return {.identity = identity,
            .hub = "ws://localhost" + address.substr(address.find(':')),
            .poll = true};
  }

  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
  const SyncerOptions unreachable_{.identity = kAlice, .hub = "ws://127.0.0.1:1"};
};

TEST_F(Async, CallbacksMayMakeFurtherRequests) {
  Outcome<std::string> outcome;
  Syncer alice(through(hub_, kAlice));
  alice.create(kBoard).then([&, token = std::make_unique<int>(1)](const DataObject& board) {
    board["n"] = *token;
    alice.flush().then([&] {
      alice.create(kBoard).then([] {},
                                [&](const Error& e) { outcome.set(std::string(e.reason())); });
    });
  });
  EXPECT_EQ(outcome.get(), "exists");
}

TEST_F(Async, AReadyResultCanBeTakenInsideACallback) {
  Syncer alice(polling(kAlice));
  Pending<DataObject> pending = alice.create(kBoard, {{"n", 1}});
  EXPECT_FALSE(pending.ready());
  const DataObject board = pending.get();
  EXPECT_TRUE(pending.ready());
  int seen = 0;
  pending.then([&] { seen = pending.get()["n"].as<int>(); });
  EXPECT_EQ(seen, 0);
  alice.poll();
  EXPECT_EQ(seen, 1);
}

TEST_F(Async, AFutureHoldsTheValueOrTheError) {
  Syncer alice(through(hub_, kAlice));
  EXPECT_EQ(reason([&] { alice.subscribe(kBoard).future().get(); }), "not_found");
  EXPECT_EQ(alice.create(kBoard).future().get().url(), kBoard);
}

Detached open_and_count(Syncer& syncer, Outcome<std::string>& outcome) {
  try {
    const DataObject board = co_await syncer.open(kBoard);
    board["n"] = 1;
    co_await syncer.flush();
    co_await syncer.subscribe("comm://example.org/none");
  } catch (const Error& error) {
    outcome.set(std::string(error.reason()));
  }
}

TEST_F(Async, ACoroutineAwaitsValuesAndErrors) {
  Outcome<std::string> outcome;
  Syncer alice(through(hub_, kAlice));
  open_and_count(alice, outcome);
  EXPECT_EQ(outcome.get(), "not_found");
  EXPECT_EQ(alice.subscribe(kBoard).get()["n"], 1);
}

TEST_F(Async, DestroyingTheSyncerCompletesEverything) {
  Outcome<std::string> coroutine;
  std::string inside;
  std::optional<Pending<DataObject>> pending;
  {
    Syncer alice(unreachable_);
    open_and_count(alice, coroutine);
    pending = alice.subscribe(kBoard);
    pending->then([] {}, [&](const Error&) { inside = reason([&] { alice.connected(); }); });
  }
  EXPECT_EQ(coroutine.get(), "unavailable");
  EXPECT_EQ(inside, "unavailable");
  EXPECT_TRUE(pending->ready());
  EXPECT_EQ(reason([&] { pending->future().get(); }), "unavailable");
}

TEST_F(Async, TheDescriptorDrivesAPollingSyncerAndRestsWhenIdle) {
  Syncer alice(through(hub_, kAlice));
  const DataObject board = alice.create(kBoard, {{"n", 0}}, {.access = "open"}).get();
  Syncer bob(polling(kBob));
  pollfd readable{.fd = bob.descriptor(), .events = POLLIN, .revents = 0};
  const auto run_until = [&](const std::function<bool()>& done) {
    while (!done() && ::poll(&readable, 1, 30'000) == 1) bob.poll();
    return done();
  };
  DataObject copy;
  std::thread::id thread;
  bob.subscribe(kBoard).then([&](const DataObject& opened) {
    copy = opened;
    thread = std::this_thread::get_id();
  });
  ASSERT_TRUE(run_until([&] { return static_cast<bool>(copy); }));
  EXPECT_EQ(thread, std::this_thread::get_id());
  board["n"] = 1;
  EXPECT_TRUE(run_until([&] { return copy["n"] == 1; }));
  copy["n"] = 2;
  EXPECT_TRUE(run_until([&] { return copy.unacknowledged() == 0; }));
  bob.catch_up(kBoard).get();
  // Reading after each wake-up must not cause another.
  int wakeups = 0;
  for (; wakeups < 100 && ::poll(&readable, 1, 20) == 1; ++wakeups) {
    bob.poll();
    EXPECT_EQ(copy["n"], 2);
  }
  EXPECT_LT(wakeups, 100);
  EXPECT_EQ(reason([&] { alice.descriptor(); }), "malformed");
}

TEST_F(Async, TheWakeUpCallbackDrivesAHostingSyncer) {
  std::counting_semaphore<> wakeups(0);
  Syncer host({.identity = kAlice, .listen = "127.0.0.1:0", .poll = true});
  host.create(kBoard, {{"n", 1}}).get();
  host.on_wakeup([&] { wakeups.release(); }).release();
  SyncerOptions options{.identity = kBob, .hub = host.address()};
  std::future<int> read = std::async(std::launch::async, [&] {
    const int n = Syncer(options).subscribe(kBoard).get()["n"].as<int>();
    return n;
  });
  while (read.wait_for(0s) != std::future_status::ready)
    if (wakeups.try_acquire_for(20ms)) host.poll();
  EXPECT_EQ(read.get(), 1);
}

TEST_F(Async, AMovedSyncerKeepsItsObjects) {
  std::vector<Syncer> syncers;
  syncers.emplace_back(through(hub_, kAlice));
  const DataObject board = syncers[0].create(kBoard).get();
  Syncer moved = std::move(syncers[0]);
  board["n"] = 1;
  moved.flush().get();
  EXPECT_EQ(reason([&] { syncers[0].identity(); }), "unavailable");
  moved = Syncer(through(hub_, kBob));
  EXPECT_EQ(board.ended()->code(), Code::kUnavailable);
  EXPECT_EQ(moved.subscribe(kBoard).get()["n"], 1);
}

TEST_F(Async, OpenCreatesOnceHoweverManyRace) {
  Syncer alice(through(hub_, kAlice));
  Syncer bob(through(hub_, kBob));
  const Value initial = {{"list", Value::array({1})}};
  std::vector<Pending<DataObject>> racing;
  for (Syncer* syncer : {&alice, &bob, &alice})
    racing.push_back(syncer->open(kBoard, initial, {.access = "open"}));
  for (auto& pending : racing) EXPECT_EQ(pending.get().get(), initial);
  (racing[0].get().owner() == kAlice ? alice : bob).remove(kBoard).get();
  Syncer later(through(hub_, kBob));
  EXPECT_EQ(later.open(kBoard, {{"new", true}}, {.access = "private"}).get()["new"], true);
  EXPECT_EQ(reason([&] { Syncer(through(hub_, kAlice)).open(kBoard).get(); }), "denied");
  EXPECT_EQ(reason([&] { alice.open("no url").get(); }), "malformed");
}

TEST_F(Async, OpenOfflineMergesOnlyWithTheSameBeginning) {
  constexpr const char* kOther = "comm://example.org/other";
  constexpr const char* kUnedited = "comm://example.org/unedited";
  const test::TemporaryDirectory directory;
  const Value initial = {{"list", Value::array({"first"})}};
  SyncerOptions options = unreachable_;
  options.data = directory.file("alice.db");
  {
    Syncer away(options);
    for (const char* url : {kBoard, kOther})
      away.open(url, initial).get()["list"].push_back("ours");
    away.open(kUnedited, initial).get();
  }
  Syncer bob(through(hub_, kBob));
  const DataObject board = bob.open(kBoard, initial, {.access = "open"}).get();
  const DataObject other = bob.create(kOther, {{"list", "theirs"}}, {.access = "open"}).get();
  bob.create(kUnedited, {{"n", 1}}).get();
  options.hub = through(hub_, kAlice).hub;
  Syncer back(options);
  back.catch_up(kBoard).get();
  back.catch_up(kUnedited).get();
  EXPECT_EQ(reason([&] { back.catch_up(kOther).get(); }), "exists");
  bob.catch_up(kBoard).get();
  EXPECT_EQ(board["list"], Value::array({"first", "ours"}));
  EXPECT_EQ(other["list"], "theirs");
  EXPECT_EQ(back.open(kUnedited, initial).get().get(), Value::object({{"n", 1}}));
}

TEST_F(Async, AnObjectReportsItsDeletion) {
  Outcome<Code> outcome;
  Syncer alice(through(hub_, kAlice));
  Syncer bob(through(hub_, kBob));
  alice.create(kBoard, {{"n", 1}}).get();
  const DataObject copy = bob.subscribe(kBoard).get();
  copy.on_end([&](const Error& why) { outcome.set(why.code()); }).release();
  copy.on_end([](const Error&) { ADD_FAILURE() << "its handle is gone"; }).reset();
  EXPECT_FALSE(copy.ended());
  alice.remove(kBoard).get();
  EXPECT_EQ(outcome.get(), Code::kGone);
  EXPECT_EQ(copy.ended()->code(), Code::kGone);
  EXPECT_EQ(copy["n"], 1);
  bool late = false;
  const Handle after = copy.on_end([&](const Error&) { late = true; });
  EXPECT_TRUE(late);
}

TEST_F(Async, AKickEndsTheCopyAndFailsCatchUp) {
  const test::TemporaryDirectory directory;
  Syncer alice(through(hub_, kAlice));
  alice.create(kBoard).get();
  for (const std::string& data : {std::string(), directory.file("bob.db")}) {
    Outcome<std::string> outcome;
    SyncerOptions options = through(hub_, kBob);
    options.data = data;
    Syncer bob(options);
    alice.invite(kBoard, kBob).get();
    const Handle ending = bob.subscribe(kBoard).get().on_end(
        [&](const Error& why) { outcome.set(std::string(why.reason())); });
    alice.kick(kBoard, kBob, "enough").get();
    EXPECT_EQ(reason([&] { bob.catch_up(kBoard).get(); }), "kicked");
    EXPECT_EQ(outcome.get(), "kicked");
    EXPECT_EQ(reason([&] { bob.catch_up(kBoard).get(); }), "kicked");
  }
}

TEST_F(Async, TheConnectionStatusIsReportedAtFirstAndOnChanges) {
  std::optional<Syncer> host(std::in_place,
                             SyncerOptions{.identity = kAlice, .listen = "127.0.0.1:0"});
  Outcome<bool> first;
  Outcome<Code> lost;
  Syncer bob({.identity = kBob, .hub = host->address()});
  bob.create(kBoard).get();
  bob.on_connection([&, calls = 0](const ConnectionStatus& status) mutable {
       if (++calls == 1) first.set(status.connected);
       if (calls == 2) lost.set(status.error->code());
     })
      .release();
  EXPECT_TRUE(first.get());
  host.reset();
  EXPECT_EQ(lost.get(), Code::kUnavailable);
}

TEST_F(Async, ReleasedHandlesKeepEventsAndMethods) {
  Outcome<std::string> event;
  Syncer alice(through(hub_, kAlice));
  Syncer bob(through(hub_, kBob));
  alice.create(kBoard, {}, {.access = "open"}).get();
  bob.subscribe(kBoard).get();
  alice.on_execute(kBoard, "one", [](const Question& call) { call.answer(1); }).release();
  alice.on_event(kBoard, [&](const EventNotice& notice) { event.set(notice.name); }).release();
  alice.catch_up(kBoard).get();
  EXPECT_EQ(bob.execute(kBoard, "one").get(), 1);
  bob.send_event(kBoard, "ping").get();
  EXPECT_EQ(event.get(), "ping");
}

TEST_F(Async, AnUnhandledErrorReachesTheLogSink) {
  Outcome<std::string> line;
  set_log_sink([&](const LogRecord& record) {
    if (record.level == LogRecord::Level::kError) line.set(std::string(record.message));
  });
  Syncer alice(through(hub_, kAlice));
  alice.subscribe(kBoard).then([] {});
  EXPECT_TRUE(line.get().starts_with("unhandled error: "));
  set_log_sink({});
}

}  // namespace
}  // namespace syncline
