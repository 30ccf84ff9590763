// A syncer with a disk: what it promises holds at whatever moment its process ends, and whatever
// backup of its disk is put back.
#include <map>

#include "sim/offline.hpp"

namespace syncline::sim {
namespace {

/// What was promised about the marks that a client makes, over all its lives.
struct Promises {
  int made = 0;
  std::set<int> saved;
  std::set<int> acknowledged;
};

// ---- beginning without a hub --------------------------------------------------------------------

TEST_F(OfflineTest, AnObjectBeginsAndLivesWithoutAHubAndGoesUpOnce) {
  Machine& alice = machine(kAlice);
  alice->create({{"title", "Plan"}, {"list", Value::array()}});
  ASSERT_TRUE(until([&] { return alice->board.has_value(); }));
  EXPECT_EQ(alice->board->owner(), kAlice);
  (*alice->board)["title"] = "Plan B";
  (*alice->board)["list"].push_back(1);
  save(alice);
  crash(alice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return alice->board.has_value(); }));
  EXPECT_FALSE(alice->syncer->connected());
  (*alice->board)["list"].push_back(2);
  save(alice);
  crash(alice);
  start_hub();
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice) && at_hub().has_value(); }));
  const Value all = {{"title", "Plan B"}, {"list", Value::array({1, 2})}};
  EXPECT_EQ(alice->board->get(), all);
  world_.run_for(seconds(1));
  EXPECT_EQ(at_hub(), all);
  // Everything that was kept has gone up: another start sends nothing.
  crash(alice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  EXPECT_EQ(at_hub(), all);
}

TEST_F(OfflineTest, AHubInReachAnswersForItself) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create({{"title", "theirs"}});
  ASSERT_TRUE(until([&] { return bob->board.has_value(); }));
  Machine& alice = machine(kAlice);
  alice->create({{"title", "mine"}});
  ASSERT_TRUE(until([&] { return alice->failed.has_value(); }));
  EXPECT_EQ(alice->failed->reason(), "exists");
  EXPECT_TRUE(alice->syncer->rejected_work().list().empty());
}

TEST_F(OfflineTest, WhatWasSeenIsReadableWithoutAHub) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create({{"title", "theirs"}});
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = machine(kAlice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  (*bob->board)["more"] = 1;
  ASSERT_TRUE(until([&] { return (*alice->board)["more"].exists(); }));
  save(alice);
  hub_.crash();
  crash(alice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return alice->board.has_value(); }));
  EXPECT_EQ(alice->board->get(), bob->board->get());
  EXPECT_EQ(alice->board->owner(), kBob);
}

TEST_F(OfflineTest, AHubWithAnOldBackupHearsAgainWhatWasDeleted) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create({{"a", 1}, {"b", 2}});
  ASSERT_TRUE(until([&] { return settled(bob); }));
  const storage::Contents backup = hub_disk_.durable();
  (*bob->board)["a"].remove();
  ASSERT_TRUE(until([&] { return settled(bob); }));
  hub_.crash();
  hub_disk_.restore(backup);
  hub_.restart();
  EXPECT_TRUE(until([&] { return at_hub() == Value::object({{"b", 2}}); }));
}

TEST_F(OfflineTest, AHubThatWentOnFromAnOldBackupGetsADeletionBackToo) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create({{"a", 1}, {"b", 2}}, "open");
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = machine(kAlice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  const storage::Contents backup = hub_disk_.durable();
  (*bob->board)["a"].remove();
  ASSERT_TRUE(until([&] { return settled(bob) && !(*alice->board)["a"].exists(); }));
  hub_.crash();
  hub_disk_.restore(backup);
  network_.part({bob.node, alice.node}, simulation::Partition::kBreak);
  hub_.restart();
  // Others make as many changes as were lost: the numbers alone do not tell.
  Machine& carol = machine("hyperty://sim/carol");
  carol->subscribe();
  ASSERT_TRUE(until([&] { return settled(carol); }));
  (*carol->board)["b"].remove();
  ASSERT_TRUE(until([&] { return settled(carol); }));
  network_.heal();
  EXPECT_TRUE(until([&] {
    return at_hub() == Value::object() && bob->board->get() == Value::object() &&
           carol->board->get() == Value::object();
  }));
}

/// The connection breaks when so many messages have passed since the hub is back.
class OldRightsTest : public OfflineTest, public ::testing::WithParamInterface<std::uint64_t> {};

TEST_P(OldRightsTest, WhatAHubWithAnOldBackupDoesNotTakeBackIsParked) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create(Value::object(), "owner");
  Machine& alice = machine(kAlice);
  ASSERT_TRUE(until([&] { return settled(bob); }));
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  const storage::Contents backup = hub_disk_.durable();
  const DataObject& board = *alice->board;
  bool open = false;
  bob->syncer->calls().set_access(kBoard, "open", 0,
                                  [&](const Result<void>& set) { open = set.ok(); });
  ASSERT_TRUE(until([&] { return open; }));
  world_.run_for(seconds(1));
  board["a"] = 1;
  ASSERT_TRUE(until([&] { return settled(alice); }));
  // Only the owner could bring it back.
  network_.part({bob.node}, simulation::Partition::kBreak);
  hub_.crash();
  hub_disk_.restore(backup);
  hub_.restart();
  const std::uint64_t before = network_.messages_delivered();
  ASSERT_TRUE(until([&] { return network_.messages_delivered() >= before + GetParam(); }));
  network_.break_connections(hub_, *alice.node);
  ASSERT_TRUE(
      until([&] { return !alice->syncer->rejected_work().list().empty() && settled(alice); }));
  EXPECT_EQ(rejected_paths(alice), std::set<Path>{{"a"}});
  EXPECT_EQ(board.get(), Value::object());
}
INSTANTIATE_TEST_SUITE_P(AfterMessages, OldRightsTest, ::testing::Range<std::uint64_t>(0, 16));

class StolenIdTest : public OfflineTest {
 protected:
  /// Cuts `from` off, and has somebody use its client id before it does.
  void take_client_id(Machine& thief, Machine& from) {
    crdt::Doc forged({.client = from->board->live()->doc().client()});
    crdt::Map(**forged.root("data", crdt::TypeKind::kMap)).set("bob", Value(1));
    network_.part(hub_, *from.node, simulation::Partition::kBreak);
    ASSERT_TRUE(thief->syncer->copies().import(kBoard, forged.encode_state_as_update_v1()).ok());
    ASSERT_TRUE(until([&] { return settled(thief); }));
  }
};

TEST_F(StolenIdTest, WhatIsWrittenUnderItIsMadeAnew) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create(Value::object(), "open");
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = machine(kAlice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  take_client_id(bob, alice);
  (*alice->board)["first"] = 1;
  (*alice->board)["second"] = 2;
  network_.heal();
  const Value all = Value::object({{"bob", 1}, {"first", 1}, {"second", 2}});
  EXPECT_TRUE(until([&] { return settled(alice) && at_hub() == all; }));
  EXPECT_EQ(alice->board->get(), all);
  EXPECT_TRUE(alice->syncer->rejected_work().list().empty());
}

TEST_F(StolenIdTest, UnsubscribingWaitsForWhatIsMadeAnewToo) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create(Value::object(), "open");
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = machine(kAlice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  take_client_id(bob, alice);
  (*alice->board)["a"] = 1;
  network_.heal();
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(100);
  network_.set_link(hub_, *alice.node, slow);
  ASSERT_TRUE(until([&] { return alice->syncer->connected(); }));
  bool done = false;
  alice->syncer->copies().unsubscribe(kBoard,
                                      [&](const Result<void>& result) { done = result.ok(); });
  ASSERT_TRUE(until([&] { return done; }));
  world_.run_for(seconds(1));
  EXPECT_EQ(at_hub(), Value::object({{"bob", 1}, {"a", 1}}));
  EXPECT_TRUE(alice->syncer->rejected_work().list().empty());
}

TEST_F(StolenIdTest, WhatIsMadeAnewGoesUpOnceAlsoWhereTheDiskIsFull) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create({{"list", Value::array()}}, "open");
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = machine(kAlice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  take_client_id(bob, alice);
  (*alice->board)["list"].push_back("once");
  save(alice);
  // What she makes anew under another client id is not in her file when she crashes.
  alice.disk->set_full(true);
  network_.heal();
  world_.run_for(seconds(20));
  crash(alice);
  alice.disk->set_full(false);
  alice->subscribe();
  const Value all = Value::object({{"list", Value::array({"once"})}, {"bob", 1}});
  EXPECT_TRUE(until([&] { return settled(alice) && at_hub() == all; }));
  world_.run_for(seconds(5));
  EXPECT_EQ(at_hub(), all);
}

TEST_F(OfflineTest, WhileTheDiskIsFullEditsGoUpAllTheSame) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create(Value::object(), "open");
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = machine(kAlice);
  ASSERT_TRUE(until([&] { return alice->syncer->connected(); }));
  alice.disk->set_full(true);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return alice->board.has_value(); }));
  (*alice->board)["n"] = 1;
  EXPECT_TRUE(until([&] { return at_hub() == Value::object({{"n", 1}}); }));
}

TEST_F(OfflineTest, AnObjectThatCannotBeStoredDoesNotBegin) {
  Machine& alice = machine(kAlice);
  save(alice);  // Her file is hers.
  alice.disk->set_full(true);
  alice->create({{"title", "Plan"}});
  ASSERT_TRUE(until([&] { return alice->failed.has_value(); }));
  EXPECT_TRUE(alice->syncer->copies().urls().empty());
  alice.disk->set_full(false);
  alice->create({{"title", "Plan B"}});
  ASSERT_TRUE(until([&] { return alice->board.has_value(); }));
  start_hub();
  EXPECT_TRUE(until([&] { return at_hub() == Value::object({{"title", "Plan B"}}); }));
}

TEST_F(OfflineTest, UnsubscribingWithoutAHubParksWhatItLacksAtOnce) {
  start_hub();
  Machine& alice = machine(kAlice);
  alice->create({{"a", 1}});
  ASSERT_TRUE(until([&] { return settled(alice); }));
  hub_.crash();
  ASSERT_TRUE(until([&] { return !alice->syncer->connected(); }));
  (*alice->board)["b"] = 2;
  bool done = false;
  alice->syncer->copies().unsubscribe(kBoard,
                                      [&](const Result<void>& result) { done = result.ok(); });
  EXPECT_TRUE(until([&] { return done; }, seconds(1)));  // Once it is stored.
  EXPECT_TRUE(alice->syncer->copies().urls().empty());
  EXPECT_TRUE(until([&] { return rejected_paths(alice) == std::set<Path>{{"b"}}; }));
}

/// Something is written so many hundredths of a second after unsubscribing began.
class LeavingTest : public OfflineTest, public ::testing::WithParamInterface<std::uint64_t> {};

TEST_P(LeavingTest, WhatIsWrittenMeanwhileGoesUpAndIsNotParkedToo) {
  start_hub();
  Machine& alice = machine(kAlice);
  alice->create(Value::object());
  ASSERT_TRUE(until([&] { return settled(alice); }));
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(100);
  network_.set_link(hub_, *alice.node, slow);
  (*alice->board)["a"] = 1;
  bool done = false;
  alice->syncer->copies().unsubscribe(kBoard,
                                      [&](const Result<void>& result) { done = result.ok(); });
  world_.run_for(milliseconds(10 * GetParam()));
  (*alice->board)["b"] = 2;
  ASSERT_TRUE(until([&] { return done; }));
  world_.run_for(seconds(1));
  EXPECT_EQ(at_hub(), Value::object({{"a", 1}, {"b", 2}}));
  EXPECT_TRUE(alice->syncer->rejected_work().list().empty());
}

TEST_P(LeavingTest, EndsThoughNothingIsAcknowledged) {
  start_hub();
  Machine& alice = machine(kAlice);
  alice->create(Value::object());
  ASSERT_TRUE(until([&] { return settled(alice); }));
  simulation::Link deaf;
  deaf.loss = 1;
  deaf.spared = [](ByteView message) { return message[0] != 38; };  // ack
  network_.set_link(hub_, *alice.node, deaf);
  (*alice->board)["a"] = 1;
  world_.run_for(milliseconds(100 * GetParam()));
  bool done = false;
  alice->syncer->copies().unsubscribe(kBoard,
                                      [&](const Result<void>& result) { done = result.ok(); });
  EXPECT_TRUE(until([&] { return done; }, seconds(100)));
}
INSTANTIATE_TEST_SUITE_P(Times, LeavingTest, ::testing::Range<std::uint64_t>(0, 20, 3));

/// An object that takes several messages, on a line that carries so many bytes in a second.
class LargeObjectTest : public OfflineTest, public ::testing::WithParamInterface<std::uint64_t> {
 protected:
  void begin() {
    start_hub();
    alice_ = &machine(kAlice);
    ASSERT_TRUE(until([&] { return (*alice_)->syncer->connected(); }));
    simulation::Link slow;
    slow.bytes_per_second = GetParam();
    network_.set_link(hub_, *alice_->node, slow);
    Value all = Value::object();
    for (int i = 0; i < 30; ++i) all.set(std::to_string(i), std::string(1 << 20, 'x'));
    (*alice_)->create(all);
    ASSERT_TRUE(until([&] { return (*alice_)->board.has_value(); }));
  }
  sync::Done<void> take() {
    return [this](const Result<void>& result) { done_ = result.ok(); };
  }
  Machine* alice_ = nullptr;
  bool done_ = false;
};

TEST_P(LargeObjectTest, IsThereWholeOnceItIsFlushed) {
  begin();
  (*alice_)->syncer->flush(take());
  ASSERT_TRUE(until([&] { return done_; }));
  EXPECT_EQ(at_hub()->members().size(), 30u);
}

TEST_P(LargeObjectTest, IsThereWholeOnceItIsUnsubscribed) {
  begin();
  (*alice_)->syncer->copies().unsubscribe(kBoard, take());
  ASSERT_TRUE(until([&] { return done_; }));
  EXPECT_EQ(at_hub()->members().size(), 30u);
}

TEST_P(LargeObjectTest, WhatTheHubLacksIsParkedWhereTheNextProcessLeavesWithoutAHub) {
  begin();
  save(*alice_);
  hub_.crash();
  crash(*alice_);
  (*alice_)->subscribe();
  ASSERT_TRUE(until([&] { return (*alice_)->board.has_value(); }));
  (*alice_)->syncer->copies().unsubscribe(kBoard, take());
  ASSERT_TRUE(until([&] { return done_ && !(*alice_)->syncer->rejected_work().list().empty(); }));
  const std::set<Path> parked = rejected_paths(*alice_);
  const Value there = at_hub().value_or(Value::object());
  EXPECT_GE(parked.size() + there.members().size(), 30u);
  for (int i = 0; i < 30; ++i)
    EXPECT_TRUE(there.find(std::to_string(i)) || parked.contains(Path{std::to_string(i)})) << i;
}
INSTANTIATE_TEST_SUITE_P(Speeds, LargeObjectTest, ::testing::Values(10'000'000, 1'000'000));

TEST_F(OfflineTest, WhoDeletedAnObjectCreatesAnotherAtOnce) {
  start_hub();
  Machine& alice = machine(kAlice);
  alice->create({{"title", "Plan"}});
  ASSERT_TRUE(until([&] { return settled(alice); }));
  alice->board.reset();
  alice->syncer->copies().remove(kBoard, [&](const Result<void>& removed) {
    ASSERT_TRUE(removed.ok());
    alice->create({{"title", "Plan B"}});
  });
  ASSERT_TRUE(until([&] { return alice->board || alice->failed; }));
  ASSERT_FALSE(alice->failed) << alice->failed->message();
  EXPECT_TRUE(until([&] { return at_hub() == Value::object({{"title", "Plan B"}}); }));
}

TEST_F(OfflineTest, TheUsersDeletionTakesHerLastEditAlongAndSparesTheNextObject) {
  start_hub();
  Machine& alice = machine(kAlice);
  alice->create({{"title", "Plan"}});
  ASSERT_TRUE(until([&] { return settled(alice); }));
  alice->syncer->copies().remove(kBoard, [&](const Result<void>& removed) {
    ASSERT_TRUE(removed.ok());
    alice->board.reset();
    alice->create({{"title", "Plan B"}});
  });
  (*alice->board)["late"] = 1;
  ASSERT_TRUE(until([&] { return alice->board && alice->board->get().find("late") == nullptr; }));
  EXPECT_TRUE(until([&] { return at_hub() == Value::object({{"title", "Plan B"}}); }));
  world_.run_for(seconds(1));
  EXPECT_EQ(rejected_paths(alice), std::set<Path>());
}

TEST_F(OfflineTest, WhatWasParkedAndIsMadeAgainIsMadeOnceAlsoWhereTheDiskIsFull) {
  start_hub();
  Machine& alice = machine(kAlice);
  alice->create({{"list", Value::array()}});
  ASSERT_TRUE(until([&] { return settled(alice); }));
  hub_.crash();
  ASSERT_TRUE(until([&] { return !alice->syncer->connected(); }));
  (*alice->board)["list"].push_back("once");
  alice->syncer->copies().unsubscribe(kBoard, [](const Result<void>&) {});
  ASSERT_TRUE(until([&] { return alice->syncer->rejected_work().list().size() == 1; }));
  alice->board.reset();
  hub_.restart();
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  save(alice);
  // That it is parked no more is not in her file when she crashes.
  alice.disk->set_full(true);
  alice->syncer->rejected_work().resume(kBoard, alice->syncer->rejected_work().list()[0].id,
                                        [](const Result<void>&) {});
  world_.run_for(seconds(3));
  crash(alice);
  alice.disk->set_full(false);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  EXPECT_EQ(at_hub(), Value::object({{"list", Value::array()}}));
  EXPECT_EQ(alice->syncer->rejected_work().list().size(), 1u);
}

// ---- every moment to end at ---------------------------------------------------------------------

/// Makes marks all the time, offline and online, and notes what it was promised.
class Writer {
 public:
  Writer(ClientProcess& process, Promises& promises) : process_(process), promises_(promises) {
    process_.subscribe();
    next();
  }

 private:
  void next() {
    process_.tick = process_.node.after(milliseconds(3), [this] {
      if (process_.board) write();
      next();
    });
  }
  void write() {
    if (promises_.made >= 12) return;
    const int mark = ++promises_.made;
    (*process_.board)["list"].push_back(mark);
    process_.syncer->copies().save([this, mark](const Result<void>& saved) {
      if (saved.ok()) promises_.saved.insert(mark);
    });
    process_.syncer->flush([this, mark](const Result<void>& flushed) {
      if (flushed.ok()) promises_.acknowledged.insert(mark);
    });
  }
  ClientProcess& process_;
  Promises& promises_;
};

/// One run: an object that begins offline, a hub that comes and goes, and a crash of the client
/// after `events` events. Returns how many events there were before its end.
std::uint64_t run_with_crash(std::uint64_t seed, std::uint64_t events, bool backup) {
  simulation::World world(seed);
  auto& network = world.add<simulation::Network>(world);
  Node& hub = world.add_node("hub");
  auto& hub_disk = world.add<simulation::Disk>(hub);
  Node& client = world.add_node("client");
  auto& disk = world.add<simulation::Disk>(client);
  Promises promises;
  std::weak_ptr<ClientProcess> running;
  storage::Contents old_disk;
  std::set<int> saved_then;

  struct Life {
    ClientProcess process;
    Writer writer;
    Life(Node& node, simulation::Network& on, std::unique_ptr<storage::Storage> from,
         Promises& promised)
        : process(node, on, kAlice, std::move(from)), writer(process, promised) {}
  };
  client.start([&](Node& node) {
    const auto life = std::make_shared<Life>(node, network, disk.open(), promises);
    running = std::shared_ptr<ClientProcess>(life, &life->process);
    return life;
  });
  running.lock()->create({{"list", Value::array()}});
  world.after(milliseconds(20), [&] {
    hub.start([&](Node& node) { return std::make_shared<HubProcess>(node, hub_disk, network); });
  });
  world.after(milliseconds(8), [&] {
    old_disk = disk.durable();
    saved_then = promises.saved;
  });
  std::uint64_t done = 0;
  for (; world.now() < seconds(3) && world.step(); ++done) {
    if (done != events) continue;
    client.crash();
    if (backup) {
      disk.restore(old_disk);
      // What a backup does not hold was never promised by it; what the hub acknowledged it holds.
      promises.saved = saved_then;
    }
    client.restart();
    const bool known = disk.durable().load(kBoard).has_value();
    if (!known) running.lock()->create({{"list", Value::array()}});
  }
  const auto settled = [&] {
    const auto process = running.lock();
    return process && process->board && process->syncer->connected() &&
           process->board->unacknowledged() == 0;
  };
  EXPECT_TRUE(world.run_until(settled, std::chrono::minutes(2))) << "crash after event " << events;
  if (const auto process = running.lock(); process && process->board) {
    std::map<int, int> times;
    const Value marks = (*process->board)["list"].get();
    for (const Value& mark : marks.items()) ++times[mark.as<int>()];
    for (const auto& [mark, count] : times)
      EXPECT_EQ(count, 1) << mark << " was applied twice, crash after event " << events;
    for (const int mark : promises.saved)
      EXPECT_TRUE(times.contains(mark)) << mark << " was saved and is lost, event " << events;
    for (const int mark : promises.acknowledged)
      EXPECT_TRUE(times.contains(mark)) << mark << " was acknowledged and is lost, " << events;
    hub.stop();
    simulation::SeededRandom random(1);
    const auto stored = hub_disk.durable().load(kBoard);
    EXPECT_TRUE(stored);
    if (stored) {
      Result<stored::ObjectState> state = stored::load_state(*stored, random);
      EXPECT_TRUE(state.ok());
      if (state.ok()) {
        EXPECT_EQ((*state->doc->root("data", crdt::TypeKind::kMap))->to_json(),
                  process->board->get());
      }
    }
  }
  for (const auto& node : world.nodes()) node->crash();
  return done;
}

TEST(OfflineCrashMatrix, NothingSavedIsLostOrAppliedTwiceWhereverTheProcessEnds) {
  const std::uint64_t all = run_with_crash(1, UINT64_MAX, false);
  ASSERT_GT(all, 50u);
  for (std::uint64_t event = 0; event < all && !::testing::Test::HasFailure(); ++event)
    run_with_crash(1, event, false);
}

TEST(OfflineCrashMatrix, ABackupPutBackLosesNothingThatWasAcknowledged) {
  const std::uint64_t all = run_with_crash(2, UINT64_MAX, false);
  for (std::uint64_t event = 20; event < all && !::testing::Test::HasFailure(); event += 3)
    run_with_crash(2, event, true);
}

// ---- refusals -----------------------------------------------------------------------------------

TEST_F(OfflineTest, EditsOfAnObjectThatWasDeletedAreParkedAndOutliveTheProcess) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create({{"a", 1}});
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = cut_off(kAlice);
  (*alice->board)["b"] = 2;
  bool deleted = false;
  bob->syncer->copies().remove(kBoard, [&](const Result<void>& result) { deleted = result.ok(); });
  ASSERT_TRUE(until([&] { return deleted; }));
  network_.heal();
  ASSERT_TRUE(until([&] { return alice->syncer->rejected_work().list().size() == 1; }));
  save(alice);
  crash(alice);
  ASSERT_TRUE(until([&] { return alice->syncer->rejected_work().list().size() == 1; }));
  const RejectedEdit parked = alice->syncer->rejected_work().list()[0];
  EXPECT_EQ(parked.why.code(), Code::kGone);
  ASSERT_EQ(parked.changes.size(), 1u);
  EXPECT_EQ(parked.changes[0].path, Path{"b"});
  EXPECT_TRUE(alice->syncer->copies().urls().empty());
  // On an object that is made anew it can be made again.
  bob->board.reset();
  bob->create({{"a", 9}});
  ASSERT_TRUE(until([&] { return settled(bob); }));
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  std::optional<Result<void>> resumed;
  alice->syncer->rejected_work().resume(kBoard, parked.id,
                                        [&](Result<void> result) { resumed = result; });
  ASSERT_TRUE(until([&] { return resumed && settled(alice); }));
  EXPECT_TRUE(resumed->ok());
  EXPECT_EQ(alice->board->get(), Value::object({{"a", 9}, {"b", 2}}));
  EXPECT_TRUE(alice->syncer->rejected_work().list().empty());
  save(alice);
  crash(alice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  EXPECT_TRUE(alice->syncer->rejected_work().list().empty());
}

TEST_F(OfflineTest, EditsOfAnObjectThatWasMadeAnewMeanwhileAreParkedAsTheyWereMade) {
  const Value first = {{"secret", 1}, {"steps", Value::array({"buy", "saw"})}};
  start_hub();
  Machine& bob = machine(kBob);
  bob->create(first);
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = cut_off(kAlice);
  (*alice->board)["secret"].remove();
  (*alice->board)["steps"].push_back("paint");
  bool deleted = false;
  bob->syncer->copies().remove(kBoard, [&](const Result<void>& result) { deleted = result.ok(); });
  ASSERT_TRUE(until([&] { return deleted; }));
  bob->board.reset();
  bob->create(first);
  ASSERT_TRUE(until([&] { return settled(bob); }));
  network_.heal();
  ASSERT_TRUE(
      until([&] { return settled(alice) && !alice->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ(alice->board->get(), first);
  for (const RejectedEdit& parked : alice->syncer->rejected_work().list())
    alice->syncer->rejected_work().resume(kBoard, parked.id,
                                          [](const Result<void>& done) { EXPECT_TRUE(done.ok()); });
  ASSERT_TRUE(
      until([&] { return settled(alice) && alice->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ(alice->board->get(), Value::object({{"steps", Value::array({"buy", "saw", "paint"})}}));
}

TEST_F(OfflineTest, LeavingEndsWithTheConnection) {
  start_hub();
  Machine& alice = machine(kAlice);
  alice->create(Value::object());
  ASSERT_TRUE(until([&] { return settled(alice); }));
  network_.part({alice.node}, simulation::Partition::kStall);
  (*alice->board)["a"] = 1;
  bool done = false;
  alice->syncer->copies().unsubscribe(kBoard,
                                      [&](const Result<void>& result) { done = result.ok(); });
  world_.run_for(milliseconds(100));
  EXPECT_FALSE(done);  // It may be acknowledged yet.
  hub_.crash();
  network_.heal();
  ASSERT_TRUE(until([&] { return !alice->syncer->connected(); }));
  EXPECT_TRUE(until([&] { return done; }, seconds(1)));
  EXPECT_EQ(rejected_paths(alice), std::set<Path>{{"a"}});
}

TEST_F(OfflineTest, ACreateThatIsRepeatedDoesNotReviveWhatWasDeleted) {
  Machine& alice = machine(kAlice);
  alice->create({{"a", 1}});
  ASSERT_TRUE(until([&] { return alice->board.has_value(); }));
  save(alice);
  const storage::Contents backup = alice.disk->durable();
  start_hub();
  ASSERT_TRUE(until([&] { return at_hub().has_value(); }));
  bool deleted = false;
  alice->syncer->copies().remove(kBoard,
                                 [&](const Result<void>& result) { deleted = result.ok(); });
  ASSERT_TRUE(until([&] { return deleted; }));
  alice.node->crash();
  alice.disk->restore(backup);
  alice.node->restart();
  ASSERT_TRUE(until([&] { return !alice->syncer->rejected_work().list().empty(); }));
  world_.run_for(seconds(5));
  EXPECT_FALSE(at_hub().has_value());
}

}  // namespace
}  // namespace syncline::sim
