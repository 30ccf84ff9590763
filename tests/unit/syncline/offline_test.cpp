// A syncer with a data file in the real world: files, threads, kill -9. What can be told on virtual
// time is tested in tests/sim.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <future>
#include <map>
#include <set>
#include <thread>

#include "people.hpp"
#include "support/temporary_directory.hpp"
#include "syncline/syncline.hpp"

namespace syncline {
namespace {

using namespace std::chrono_literals;

/// Nobody listens there.
constexpr const char* kNoHub = "ws://127.0.0.1:1";

class OfflineFile : public ::testing::Test {
 protected:
  SyncerOptions options(const std::string& hub = kNoHub) const {
    return {.identity = kAlice, .hub = hub, .data = file_};
  }
  /// The reason of the error that opening the file throws.
  static std::string refused(const SyncerOptions& options) {
    return reason([&] { const Syncer syncer(options); });
  }

  const test::TemporaryDirectory directory_;
  const std::string file_ = directory_.file("alice.db");
};

TEST_F(OfflineFile, KeepsObjectsAndIdentityAcrossRestarts) {
  {
    Syncer alice(options());
    const DataObject board = alice.create(kBoard, Value::object({{"title", "Plan"}})).get();
    board["title"] = "Plan B";
    EXPECT_EQ(board.unacknowledged(), 1u);
  }
  Syncer again({.hub = kNoHub, .data = file_});
  EXPECT_EQ(again.identity(), kAlice);
  EXPECT_EQ(again.objects().get(), std::vector<std::string>{kBoard});
  const DataObject board = again.subscribe(kBoard).get();
  EXPECT_EQ(board["title"].as<std::string>(), "Plan B");
  EXPECT_EQ(board.owner(), kAlice);
}

TEST_F(OfflineFile, AHostNamesWhatItHostsAfterARestartToo) {
  {
    Syncer host({.identity = kAlice, .data = file_});
    host.create(kBoard).get();
    EXPECT_EQ(host.objects().get(), std::vector<std::string>{kBoard});
  }
  Syncer again({.identity = kAlice, .data = file_});
  EXPECT_EQ(again.objects().get(), std::vector<std::string>{kBoard});
}

TEST_F(OfflineFile, ResumesTypingInTheStringOfAnObjectThatWasCreatedAgain) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  const Value initial = Value::object({{"text", "hello"}});
  {
    Syncer alice(options("ws://" + hub.address()));
    alice.create(kBoard, initial).get()["text"].text().insert(5, ".");
    alice.flush().get();
  }
  {
    Syncer alice(options());
    alice.subscribe(kBoard).get()["text"].text().insert(6, "!");
  }
  Syncer elsewhere(through(hub, kAlice));
  elsewhere.remove(kBoard).get();
  elsewhere.create(kBoard, initial).get();
  Syncer alice(options("ws://" + hub.address()));
  alice.flush().get();
  const DataObject board = alice.subscribe(kBoard).get();
  alice.resume(alice.rejected().at(0)).get();
  EXPECT_EQ(board["text"], "hello!");
}

// Folding the journal while writes went on lost hundreds of them, saved or not.
TEST_F(OfflineFile, HasEveryWriteOfMany) {
  constexpr int kWrites = 2000;
  {
    Syncer alice(options());
    const DataObject board =
        alice.create(kBoard, Value::object({{"n", 0}, {"all", Value::array()}})).get();
    for (int i = 1; i <= kWrites; ++i) {
      board["n"] = i;
      board["all"].push_back(i);
      if (i % 20 == 0) alice.save().get();
    }
  }
  Syncer again(options());
  const DataObject board = again.subscribe(kBoard).get();
  EXPECT_EQ(board["n"].as<int>(), kWrites);
  EXPECT_EQ(board["all"].size(), static_cast<std::size_t>(kWrites));
}

TEST_F(OfflineFile, IsOneProcessesOneIdentitysAndOneUses) {
  {
    const Syncer alice(options());
    std::string message;
    try {
      const Syncer second(options());
    } catch (const Error& error) {
      EXPECT_EQ(error.reason(), "in_use");
      message = error.message();
    }
    EXPECT_NE(message.find("in use by PID " + std::to_string(::getpid())), std::string::npos)
        << message;
  }
  SyncerOptions other = options();
  other.identity = kBob;
  EXPECT_EQ(refused(other), "other_identity");
  EXPECT_EQ(refused({.identity = kAlice, .data = file_}), "other_use");
  const std::string hosted = directory_.file("hosted.db");
  {
    Syncer host({.identity = kAlice, .data = hosted});
    host.create(kBoard).get();
  }
  EXPECT_EQ(refused({.identity = kAlice, .hub = kNoHub, .data = hosted}), "other_use");
}

TEST_F(OfflineFile, WipeEndsTheSyncerAndDeletesOnlyItsOwnFiles) {
  for (const char* name :
       {"alice.db.damaged", "alice.db.damaged-2-wal", "alice.db2", "alice.db.bak"})
    std::ofstream(directory_.file(name)) << "content";
  Syncer alice(options());
  const DataObject board = alice.create(kBoard, Value::object({{"title", "Plan"}})).get();
  board.transact([&] { EXPECT_EQ(reason([&] { alice.wipe(); }), "inside"); });
  alice.wipe();

  std::set<std::string> left;
  for (const auto& entry :
       std::filesystem::directory_iterator(std::filesystem::path(file_).parent_path()))
    left.insert(entry.path().filename().string());
  EXPECT_EQ(left, (std::set<std::string>{"alice.db.bak", "alice.db2"}));
  EXPECT_EQ(board["title"].as<std::string>(), "Plan");
  EXPECT_EQ(reason([&] { board["title"] = "Plan B"; }), "unavailable");
  EXPECT_EQ(reason([&] { alice.objects().get(); }), "unavailable");
  EXPECT_EQ(reason([&] { alice.wipe(); }), "unavailable");
  EXPECT_EQ(refused({.identity = kBob, .hub = kNoHub, .data = file_}), "none");
}

TEST_F(OfflineFile, WipeEndsTheCallsOfOtherThreads) {
  Syncer alice(options());
  std::atomic<bool> is_calling = false;
  std::thread caller([&] {
    while (reason([&] { alice.objects().get(); }) == "none") is_calling = true;
  });
  while (!is_calling) std::this_thread::yield();
  alice.wipe();
  caller.join();
  EXPECT_FALSE(std::filesystem::exists(file_));
}

TEST_F(OfflineFile, AHostIsNotWiped) {
  Syncer host({.identity = kAlice, .data = file_});
  host.create(kBoard).get();
  EXPECT_EQ(reason([&] { host.wipe(); }), "malformed");
  EXPECT_EQ(host.objects().get(), std::vector<std::string>{kBoard});
}

TEST_F(OfflineFile, SigningOutKeepsACreatedObjectButNotTheInitialValueOfOpen) {
  Syncer alice(options());
  alice.open("comm://example.org/opened", Value::object({{"title", "Plan"}})).get();
  const DataObject board = alice.create(kBoard).get();
  EXPECT_EQ(reason([&] { alice.sign_out(0ms); }), "unsent_edits");
  board["title"] = "Plan B";
  alice.remove(kBoard).get();
  alice.sign_out();
  EXPECT_FALSE(std::filesystem::exists(file_));
  EXPECT_EQ(reason([&] { alice.sign_out(); }), "unavailable");
}

TEST_F(OfflineFile, OpensWhileTheTokenFunctionWaitsForTheUser) {
  Syncer(options()).create(kBoard).get();
  std::promise<std::string> token;
  const std::shared_future<std::string> signed_in = token.get_future();
  Syncer alice(
      {.hub = kNoHub, .data = file_, .new_token = [signed_in] { return signed_in.get(); }});
  EXPECT_EQ(alice.subscribe(kBoard).get().url(), kBoard);
  token.set_value("");
}

TEST_F(OfflineFile, OpensOfflineAfterAnOutageButNotAfterASignOut) {
  EXPECT_EQ(refused(options()), "none");
  const auto identity_with = [&](std::function<std::string()> new_token) {
    return Syncer({.hub = kNoHub, .data = file_, .new_token = std::move(new_token)}).identity();
  };
  EXPECT_EQ(identity_with([]() -> std::string { throw std::runtime_error("no network"); }), kAlice);
  EXPECT_THROW(identity_with([] { return std::string(); }), Error);
}

TEST_F(OfflineFile, WhatWasWrittenOfflineGoesUpWhenAHubIsThere) {
  {
    Syncer alice(options());
    const DataObject board =
        alice.create(kBoard, Value::object({{"list", Value::array()}}), {.access = "open"}).get();
    board["list"].push_back(1);
  }
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  const std::string url = "ws://" + hub.address();
  Syncer alice(options(url));
  const DataObject board = alice.subscribe(kBoard).get();
  board["list"].push_back(2);
  alice.flush().get();
  Syncer bob({.identity = kBob, .hub = url});
  const DataObject copy = bob.subscribe(kBoard).get();
  EXPECT_EQ(copy["list"].get(), Value::array({1, 2}));
}

TEST_F(OfflineFile, AThousandCallsAtOnceAllSucceed) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(options("ws://" + hub.address()));
  const DataObject board =
      alice.create(kBoard, Value::object({{"votes", Value::object()}, {"list", Value::array()}}))
          .get();
  std::vector<std::thread> threads;
  std::atomic<int> failed = 0;
  for (int thread = 0; thread < 10; ++thread) {
    threads.emplace_back([&, thread] {
      for (int i = 0; i < 100; ++i) {
        try {
          if (i % 3 == 0) {
            Counter(board["votes"]).add();
          } else if (i % 3 == 1) {
            board["list"].push_back(thread);
          } else {
            board["key " + std::to_string(thread)] = i;
          }
        } catch (const Error&) {
          ++failed;
        }
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(failed, 0);
  alice.flush().get();
  EXPECT_EQ(Counter(board["votes"]).value(), 340);
  EXPECT_EQ(board["list"].size(), 330u);
}

/// Appends numbers to a list, offline, and tells on `report` which are saved. Never returns.
[[noreturn]] void write_until_killed(const SyncerOptions& options, int from, int report) {
  Syncer alice(options);
  const DataObject board =
      alice.objects().get().empty()
          ? alice.create(kBoard, Value::object({{"list", Value::array()}})).get()
          : alice.subscribe(kBoard).get();
  for (int number = from;; ++number) {
    board.transact([&] {
      board["list"].push_back(number);
      board["text"].text().insert(0, "x");
    });
    if (number % 3 != 0) continue;
    alice.save().get();
    if (::write(report, &number, sizeof number) != sizeof number) ::_exit(1);
  }
}

TEST_F(OfflineFile, SurvivesKill9InTheMiddleOfOfflineEdits) {
  int next = 1;
  for (int round = 0; round < 4; ++round) {
    int ends[2];
    ASSERT_EQ(::pipe(ends), 0);
    const pid_t child = ::fork();
    ASSERT_GE(child, 0);
    if (child == 0) {
      ::close(ends[0]);
      write_until_killed(options(), next, ends[1]);
    }
    ::close(ends[1]);
    const int enough = next + 60 + 7 * round;
    int saved = 0;
    int number = 0;
    while (saved < enough && ::read(ends[0], &number, sizeof number) == sizeof number)
      saved = number;
    EXPECT_GE(saved, enough) << "the writer ended by itself";
    ::kill(child, SIGKILL);
    int status = 0;
    ::waitpid(child, &status, 0);
    while (::read(ends[0], &number, sizeof number) == sizeof number) saved = number;
    ::close(ends[0]);

    Syncer alice(options());
    const DataObject board = alice.subscribe(kBoard).get();
    std::map<int, int> times;
    const Value list = board["list"].get();
    for (const Value& one : list.items()) ++times[one.as<int>()];
    for (const auto& [one, count] : times) EXPECT_EQ(count, 1) << one;
    for (int one = 1; one <= saved; ++one) EXPECT_TRUE(times.contains(one)) << one << " is lost";
    EXPECT_EQ(board["list"].size(), board["text"].size()) << "a transaction was torn apart";
    next = static_cast<int>(times.size()) + 1;
  }
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(options("ws://" + hub.address()));
  alice.subscribe(kBoard).get();
  alice.flush().get();
  Syncer bob({.identity = kBob, .hub = "ws://" + hub.address()});
  const DataObject copy = bob.subscribe(kBoard).get();
  EXPECT_EQ(copy.get(), alice.subscribe(kBoard).get().get());
  EXPECT_EQ(copy["list"].size(), static_cast<std::size_t>(next - 1));
}

}  // namespace
}  // namespace syncline
