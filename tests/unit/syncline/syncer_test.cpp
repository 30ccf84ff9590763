// The public API, over real sockets on this machine. What can be told on virtual time is tested in
// unit/sync; here the threads, waiting and ending are.
#include "syncline/syncer.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "people.hpp"
#include "support/temporary_directory.hpp"

namespace syncline {
namespace {

using namespace std::chrono_literals;

/// Waits for what another thread does, a turn of the syncer's executor at a time.
bool wait_for(Syncer& syncer, const std::function<bool()>& done) {
  const auto end = std::chrono::steady_clock::now() + 60s;
  while (!done()) {
    if (std::chrono::steady_clock::now() > end) return false;
    syncer.flush().get();
    std::this_thread::yield();
  }
  return true;
}

TEST(FacadeSyncer, ASubscriptionSelectsPaths) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  Syncer bob(through(hub, kBob));
  const Value all = Value::object({{"a", 1}, {"b", 2}, {"c", 3}});
  alice.create(kBoard, all).get();
  const DataObject copy = bob.subscribe(kBoard, {.only = {"/a", "/b"}}).get();
  EXPECT_EQ(copy.get(), Value::object({{"a", 1}, {"b", 2}}));
  bob.subscribe(kBoard, {.only = std::vector<std::string>()}).get();
  EXPECT_EQ(copy.get(), Value::object());
  bob.subscribe(kBoard, {}).get();
  EXPECT_EQ(copy.get(), all);
}

TEST(FacadeSyncer, TwoHypertiesShareAnObjectThroughAHub) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  Syncer bob(through(hub, kBob));
  const DataObject board =
      alice.create(kBoard, Value::object({{"title", "Plan"}}), {.access = "open"}).get();
  const DataObject copy = bob.subscribe(kBoard).get();
  EXPECT_EQ(copy.get(), board.get());
  std::atomic<int> heard = 0;
  const Handle watching =
      copy.observe([&](const Changes& changes) { heard += static_cast<int>(changes.size()); });
  board["title"] = "Plan B";
  EXPECT_TRUE(wait_for(alice, [&] { return copy["title"].as<std::string>() == "Plan B"; }));
  EXPECT_EQ(heard, 1);
  copy.transact([&] {
    copy["steps"].push_back("buy timber");
    copy["notes"].text().insert(0, "urgent: ");
  });
  EXPECT_TRUE(wait_for(bob, [&] { return board.get() == copy.get(); }));
  alice.flush().get();
  bob.flush().get();
  EXPECT_EQ(board.unacknowledged() + copy.unacknowledged(), 0u);
}

TEST(FacadeSyncer, TwoHypertiesShareAnObjectWithoutAHub) {
  Syncer alice({.identity = kAlice, .listen = "127.0.0.1:0"});
  Syncer bob({.identity = kBob, .hub = alice.address()});
  const DataObject board = alice.create(kBoard, Value::object({{"n", 1}})).get();
  const DataObject copy = bob.subscribe(kBoard).get();
  EXPECT_EQ(copy["n"].as<int>(), 1);
  EXPECT_EQ(copy.owner(), kAlice);
  board["n"] = 2;
  EXPECT_TRUE(wait_for(alice, [&] { return copy["n"].as<int>() == 2; }));
  EXPECT_FALSE(copy.may_write());
  EXPECT_EQ(reason([&] { copy["n"] = 3; }), "denied");
}

TEST(FacadeSyncer, ObjectsInAFileSurviveTheSyncer) {
  const test::TemporaryDirectory directory;
  const SyncerOptions options{.identity = kAlice, .data = directory.file("alice.db")};
  {
    Syncer alice(options);
    const DataObject board = alice.create(kBoard, Value::object({{"n", 1}})).get();
    board["n"] = 2;  // Destroying the syncer waits for its acknowledgement.
  }
  Syncer alice(options);
  EXPECT_EQ(alice.subscribe(kBoard).get()["n"].as<int>(), 2);
}

TEST(FacadeSyncer, OneProcessAtATimeHoldsADataFile) {
  const test::TemporaryDirectory directory;
  const SyncerOptions options{.identity = kAlice, .data = directory.file("alice.db")};
  const Syncer first(options);
  EXPECT_EQ(reason([&] { const Syncer second(options); }), "in_use");
}

TEST(FacadeSyncer, RunsOnTheCallersThreadInPollMode) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  SyncerOptions options = through(hub, kBob);
  options.poll = true;
  Syncer bob(options);
  const DataObject board =
      alice.create(kBoard, Value::object({{"n", 1}}), {.access = "open"}).get();
  const DataObject copy = bob.subscribe(kBoard).get();  // Pumps.
  std::thread::id heard_on;
  const Handle watching = copy.observe([&](const Changes&) {
    heard_on = std::this_thread::get_id();
    bob.poll();  // A dialog's event loop would.
  });
  board["n"] = 2;
  alice.flush().get();
  EXPECT_EQ(copy["n"].as<int>(), 1) << "nothing runs outside poll()";
  const auto end = std::chrono::steady_clock::now() + 60s;
  while (copy["n"].as<int>() != 2 && std::chrono::steady_clock::now() < end) bob.poll();
  EXPECT_EQ(copy["n"].as<int>(), 2);
  EXPECT_EQ(heard_on, std::this_thread::get_id());
}

TEST(FacadeSyncer, InvitesAndTells) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  Syncer bob(through(hub, kBob));
  std::atomic<bool> invited = false;
  const Handle listening = bob.on_invitation([&](const InvitationNotice& notice) {
    invited = notice.url == kBoard && notice.from == kAlice;
  });
  alice.create(kBoard, Value::object(), {.access = "private"}).get();
  EXPECT_THROW(bob.subscribe(kBoard).get(), Error);
  alice.invite(kBoard, kBob).get();
  EXPECT_TRUE(wait_for(bob, [&] { return invited.load(); }));
  EXPECT_NO_THROW(bob.subscribe(kBoard).get());
}

TEST(FacadeSyncer, HandlesOutliveTheirSyncerAndStayReadable) {
  std::optional<DataObject> board;
  {
    Syncer alice({.identity = kAlice});
    board.emplace(alice.create(kBoard, Value::object({{"n", 1}})).get());
  }
  EXPECT_EQ((*board)["n"].as<int>(), 1);
  try {
    (*board)["n"] = 2;
    FAIL() << "written without a syncer";
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), Code::kUnavailable);
  }
}

TEST(FacadeSyncer, WhoeverWaitsForItsAnswersHearsThatItEnded) {
  const auto runtime = std::make_shared<Runtime>(false);
  std::atomic<bool> waiting = false;
  std::string heard;
  std::thread waiter([&] {
    heard = reason([&] { (void)runtime->wait([&] { return !(waiting = true); }, 60s); });
  });
  while (!waiting) std::this_thread::yield();
  runtime->stop();
  waiter.join();
  EXPECT_EQ(heard, "unavailable");
}

TEST(FacadeSyncer, WaitingInsideATransactionIsRefused) {
  Syncer alice({.identity = kAlice});
  const DataObject board = alice.create(kBoard).get();
  EXPECT_EQ(reason([&] { board.transact([&] { alice.flush().get(); }); }), "inside");
  EXPECT_EQ(reason([&] { alice.flush().get(); }), "none");
}

TEST(FacadeSyncer, GoesOnAfterTheHubStartedAnew) {
  const test::TemporaryDirectory directory;
  auto hub = std::make_unique<HubProcess>(
      HubProcessOptions{.hub = {.listen = "127.0.0.1:0"}, .data = directory.file("hub")});
  const std::string address = hub->address();
  Syncer alice(through(*hub, kAlice));
  const DataObject board = alice.create(kBoard, Value::object({{"n", 1}})).get();
  hub = nullptr;
  board["n"] = 2;  // Offline.
  EXPECT_EQ(board.unacknowledged(), 1u);
  hub = std::make_unique<HubProcess>(
      HubProcessOptions{.hub = {.listen = address}, .data = directory.file("hub")});
  alice.flush().get();
  EXPECT_EQ(board.unacknowledged(), 0u);
  Syncer bob(through(*hub, kBob));
  EXPECT_EQ(bob.subscribe(kBoard).get()["n"].as<int>(), 2);
}

TEST(FacadeSyncer, IsWhomItsTokenIsFor) {
  const auto keys =
      adapters::KeySet::parse(Value::object({{"kty", "oct"}, {"k", std::string(43, 'A')}}))
          .take_or_throw();
  const auto token = [&keys](const char* identity) {
    const Value grant = Value::object({{"object", "**"}, {"role", "writer"}});
    return keys
        .sign(Value::object({{"sub", identity},
                             {"exp", 4e9},
                             {"syncline", Value::object({{"grants", Value::array({grant})}})}}))
        .take_or_throw();
  };
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}, .settings = {.keys = keys}});
  const std::string url = "ws://" + hub.address();
  int asked = 0;
  Syncer alice({.hub = url, .new_token = [&] { return ++asked, token(kAlice); }});
  EXPECT_EQ(alice.identity(), kAlice);
  EXPECT_EQ(alice.create(kBoard, Value::object({{"n", 1}}), {.access = "owner"}).get().owner(),
            kAlice);
  EXPECT_EQ(asked, 2) << "for the name, and for the connection";
  Syncer bob({.hub = url, .token = token(kBob)});
  EXPECT_FALSE(bob.subscribe(kBoard).get().may_write());

  const auto code = [&](SyncerOptions options) {
    try {
      Syncer(std::move(options)).subscribe(kBoard).get();
      return Code{};
    } catch (const Error& error) {
      return error.code();
    }
  };
  EXPECT_EQ(code({.identity = kAlice, .hub = url}), Code::kUnauthenticated);
  EXPECT_EQ(code({.identity = kAlice, .hub = url, .token = token(kBob)}), Code::kUnauthenticated);
  EXPECT_EQ(code({.hub = url, .token = "no token"}), Code::kMalformed) << "nobody";
}

TEST(FacadeSyncer, SaysWhatIsWrongWithItsOptions) {
  const auto code = [](SyncerOptions options) {
    try {
      const Syncer syncer(std::move(options));
      return Code{};
    } catch (const Error& error) {
      return error.code();
    }
  };
  EXPECT_EQ(code({.identity = "alice"}), Code::kMalformed);
  EXPECT_EQ(code({.identity = kAlice, .hub = "http://127.0.0.1:1"}), Code::kMalformed);
  EXPECT_EQ(code({.identity = kAlice,
                  .on_conflict = [](const Conflict&) { return Resolution::merge(); }}),
            Code::kMalformed);
  EXPECT_EQ(code({.identity = kAlice, .hub = "ws://127.0.0.1:1", .listen = "127.0.0.1:0"}),
            Code::kMalformed);
  EXPECT_EQ(code({.identity = kAlice, .listen = "0.0.0.0:0"}), Code::kDenied);
}

}  // namespace
}  // namespace syncline
