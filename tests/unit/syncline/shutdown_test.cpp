// Destroys syncers in any order, on any thread. `make soak` also runs this under ThreadSanitizer.
#include <fcntl.h>
#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <mutex>
#include <random>
#include <set>
#include <thread>

#include "people.hpp"
#include "support/seeds.hpp"
#include "support/temporary_directory.hpp"
#include "syncline/late_shutdown.hpp"
#include "syncline/syncline.hpp"

namespace syncline {
namespace {

class Shutdown : public testing::TestWithParam<bool> {
 protected:
  ~Shutdown() override { wait_for_late_shutdowns(); }

  SyncerOptions options(const char* identity) const {
    SyncerOptions made = through(hub_, identity);
    made.poll = GetParam();
    return made;
  }
  /// Polls `syncer` until a callback has destroyed it and kept the promise.
  static void wait_for(std::promise<void>& promise, const std::unique_ptr<Syncer>& syncer) {
    const std::future<void> future = promise.get_future();
    while (GetParam() && syncer) syncer->poll();
    future.wait();
  }
  Value stored() const { return Syncer(through(hub_, kBob)).subscribe(kBoard).get().get(); }

  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
};
INSTANTIATE_TEST_SUITE_P(, Shutdown, testing::Bool(),
                         [](const auto& mode) { return mode.param ? "Polled" : "Threaded"; });

TEST_P(Shutdown, InACallbackEndsAllAtOnceAndStillSendsTheLastWrite) {
  auto alice = std::make_unique<Syncer>(options(kAlice));
  const DataObject board = alice->create(kBoard, {}, {.access = "open"}).get();
  std::vector<std::string> order;
  std::promise<void> done;
  board.on_end([&](const Error&) { order.emplace_back("ended"); }).release();
  alice->flush().then([&] {
    board["last"] = 1;
    board.observe([&](const Changes&) { order.emplace_back("observed"); }).release();
    alice->flush().then([] {}, [&](const Error&) { order.emplace_back("failed"); });
    alice.reset();
    order.emplace_back(reason([&] { board["late"] = 1; }));
    done.set_value();
  });
  wait_for(done, alice);
  wait_for_late_shutdowns();
  EXPECT_EQ(order, (std::vector<std::string>{"ended", "failed", "unavailable"}));
  EXPECT_EQ(stored(), (Value{{"last", 1}}));
}

TEST_P(Shutdown, InATransactionSendsItAndFreesTheDataFile) {
  const test::TemporaryDirectory directory;
  SyncerOptions with_file = options(kAlice);
  with_file.data = directory.path() + "/data";
  auto alice = std::make_unique<Syncer>(with_file);
  const DataObject board = alice->create(kBoard, {}, {.access = "open"}).get();
  board.transact([&] {
    board["last"] = 1;
    alice.reset();
  });
  Syncer again(with_file);
  again.flush().get();
  EXPECT_EQ(stored(), (Value{{"last", 1}}));
}

Detached upload(SyncerOptions options, std::promise<void>& done) {
  {
    Syncer syncer(std::move(options));
    const DataObject board = co_await syncer.open(kBoard);
    board["uploaded"] = true;
  }
  done.set_value();
}

TEST(ShutdownOfACoroutine, SendsItsLastWrite) {
  const HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  std::promise<void> done;
  upload(through(hub, kAlice), done);
  done.get_future().wait();
  wait_for_late_shutdowns();
  EXPECT_EQ(Syncer(through(hub, kAlice)).subscribe(kBoard).get()["uploaded"], true);
}

/// Uses an object and drops what it holds of it, step by step.
void use_and_drop(const DataObject& board, std::uint64_t seed,
                  const std::function<void()>& destroy) {
  std::mt19937_64 random(seed);
  std::vector<Handle> handles;
  std::optional<UndoHistory> history;
  std::optional<LiveText> text;
  const std::vector<std::function<void()>> steps{
      [&] { (void)board.get(); },
      [&] { board["cards"].insert(0, {{"notes", ""}}); },
      [&] { text = board["cards"][0]["notes"].text(); },
      [&] { text ? text->insert(0, "x") : void(); },
      [&] { handles.push_back(board["cards"][0].pin().observe([](const Changes&) {})); },
      [&] { handles.push_back(board.on_end([board](const Error&) { (void)board.keys(); })); },
      [&] { handles.push_back(history.emplace(board).on_change([] {})); },
      [&] { history ? void(history->undo()) : void(); },
      [&] { history.reset(); },
      [&] { handles.clear(); },
      [&] { random() % 20 == 0 ? destroy() : void(); },
      [&] { random() % 20 == 0 ? board.read(destroy) : void(); }};
  for (int i = 0; i < 150; ++i) {
    try {
      steps[random() % steps.size()]();
    } catch (const Error& error) {
      EXPECT_TRUE(error.code() == Code::kUnavailable || error.code() == Code::kNotFound)
          << error.message();
    }
  }
}

TEST_P(Shutdown, InRandomOrdersOnSeveralThreads) {
  Syncer bob(through(hub_, kBob));
  test::for_each_seed(2, [&](std::uint64_t seed) {
    const std::string url = kBoard + std::to_string(seed);
    const DataObject theirs = bob.create(url, {{"n", 0}}, {.access = "open"}).get();
    auto made = std::make_unique<Syncer>(options(kAlice));
    DataObject board = made->subscribe(url).get();
    const Pending<Unit> flushed = made->flush();
    std::atomic<int> endings = 0;
    board.on_end([&](const Error&) { ++endings; }).release();
    std::atomic<Syncer*> alice = made.release();
    const auto destroy = [&] { delete alice.exchange(nullptr); };
    if (seed % 3 == 0) board["n"].observe([&](const Changes&) { destroy(); }).release();
    {
      std::vector<std::jthread> threads;
      for (std::uint64_t i = 0; i < 3; ++i)
        threads.emplace_back(
            [board, &destroy, its = 3 * seed + i] { use_and_drop(board, its, destroy); });
      threads.emplace_back([flushed] { (void)flushed.on_done([] {}, [](const Error&) {}); });
      board = {};
      for (int n = 1; n < 20; ++n) theirs["n"] = n;
    }
    destroy();
    // A destructor on the syncer's own thread holds its lock, which this takes.
    EXPECT_TRUE(flushed.ready());
    wait_for_late_shutdowns();
    EXPECT_EQ(endings, 1);
    bob.unsubscribe(url).get();
  });
}

TEST_P(Shutdown, WhileALargeObjectLoads) {
  Value::Array records;
  for (int i = 0; i < 5000; ++i) records.push_back({{"title", "record " + std::to_string(i)}});
  const Value content = Value::object({{"records", records}});
  Syncer(through(hub_, kAlice)).create(kBoard, content).get();
  const test::TemporaryDirectory directory;
  SyncerOptions with_file = options(kAlice);
  with_file.data = directory.path() + "/data";
  for (int delay_ms = 0; delay_ms < 40; delay_ms += 8) {
    Syncer alice(options(kAlice));
    Pending<DataObject> loading = alice.subscribe(kBoard);
    reason([&] { loading.get(std::chrono::milliseconds(delay_ms)); });
  }
  EXPECT_EQ(Syncer(with_file).subscribe(kBoard).get().get(), content);
  with_file.hub = "ws://127.0.0.1:1";
  EXPECT_EQ(Syncer(with_file).subscribe(kBoard).get().get(), content);
}

TEST_P(Shutdown, SendsEachWriteOfAnotherThreadThatHasReturned) {
  std::optional<Syncer> alice(options(kAlice));
  const DataObject board =
      alice->create(kBoard, {{"n", 0}}, {.access = "open"}).get(std::chrono::milliseconds::max());
  std::atomic<int> written = 0;
  std::jthread writer([&] {
    while (reason([&] { board["n"] = written + 1; }) == "none") {
      ++written;
      written.notify_one();
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  });
  written.wait(0);
  alice.reset();
  writer.join();
  EXPECT_EQ(stored()["n"], written.load());
}

void drop_two_writes() {
  std::optional<HubProcess> hub(HubProcessOptions{.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(*hub, kAlice));
  const DataObject board = alice.create(kBoard).get();
  hub.reset();
  board["a"] = 1;
  board["b"] = 2;
}

[[noreturn]] void drop_two_writes_and_exit() {
  drop_two_writes();
  std::_Exit(0);
}

TEST(ShutdownOffline, PrintsTheWritesThatItDropsWithoutALogSink) {
  // This style starts a new process, in which no other test has installed a sink.
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(drop_two_writes_and_exit(), testing::ExitedWithCode(0),
              "syncline: .*has ended before the hub acknowledged 2 local changes");
}

TEST(ShutdownOffline, LogsTheWritesThatItDrops) {
  std::mutex mutex;
  std::string logged;
  set_log_sink([&](const LogRecord& record) {
    const std::lock_guard lock(mutex);
    logged += record.message;
  });
  drop_two_writes();
  set_log_sink({});
  EXPECT_NE(logged.find(std::string(kBoard) + ": the syncer has ended before the hub "
                                              "acknowledged 2 local changes"),
            std::string::npos)
      << logged;
}

std::set<int> inherited_descriptors() {
  std::set<int> found;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd")) {
    const int descriptor = std::stoi(entry.path().filename());
    if (::fcntl(descriptor, F_GETFD) == 0) found.insert(descriptor);
  }
  return found;
}

TEST(Descriptors, NoneReachesAChildProcess) {
  const std::set<int> before = inherited_descriptors();
  const test::TemporaryDirectory directory;
  Syncer host({.identity = kAlice, .data = directory.path() + "/host", .listen = "127.0.0.1:0"});
  Syncer guest(
      {.identity = kBob, .hub = host.address(), .data = directory.path() + "/guest", .poll = true});
  const Syncer peer(
      {.data = directory.path() + "/peer", .peer = PeerOptions{.gossip = "127.0.0.1:0"}});
  host.create(kBoard).get();
  (void)guest.descriptor();
  guest.subscribe(kBoard).get();
  EXPECT_EQ(inherited_descriptors(), before);
}

}  // namespace
}  // namespace syncline
