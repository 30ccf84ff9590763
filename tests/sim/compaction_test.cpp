// Compaction while clients are online, offline or crashing, and writers that must stay flat.
#include "bus/incarnation.hpp"
#include "sim/offline.hpp"
#include "stored/tuning.hpp"
#include "support/seeds.hpp"

namespace syncline::sim {
namespace {

class CompactionSim : public OfflineTest {
 protected:
  explicit CompactionSim(std::uint64_t seed = 1) : OfflineTest(seed) { start_hub(); }

  /// Bob creates the board.
  Machine& owner(const Value& initial, const Value& access = "open", const Value& schema = {}) {
    Machine& bob = machine(kBob);
    bob->create(initial, access, schema);
    EXPECT_TRUE(until([&] { return settled(bob); }));
    return bob;
  }
  void compact(Machine& admin) {
    ASSERT_TRUE(until([&] { return settled(admin); }));
    std::optional<Result<Value>> result;
    admin->syncer->calls().compact(kBoard,
                                   [&](Result<Value> sizes) { result.emplace(std::move(sizes)); });
    ASSERT_TRUE(until([&] { return result.has_value(); }));
    ASSERT_TRUE(result->ok()) << result->error().message();
    world_.run_for(seconds(1));
  }
  void restart(Machine& machine) {
    crash(machine);
    machine->subscribe();
    ASSERT_TRUE(until([&] { return machine->board.has_value(); }));
  }
  /// Heals the network, and expects `content` at the hub and on every machine.
  void expect_everywhere(const Value& content) {
    network_.heal();
    world_.run_for(seconds(60));
    EXPECT_EQ(at_hub(), content);
    for (const Machine& machine : machines_) {
      EXPECT_TRUE(settled(machine)) << machine.identity;
      EXPECT_EQ(machine->board->get(), content) << machine.identity;
    }
  }
  static std::size_t stored_bytes(const simulation::Disk& disk) {
    const storage::Stored stored = *disk.durable().load(kBoard);
    std::size_t bytes = stored.snapshot.size();
    for (const storage::Record& record : stored.tail) bytes += record.bytes.size();
    return bytes;
  }
};

TEST_F(CompactionSim, AnIdleCopyReportsNoChangeAndStaysWritable) {
  Machine& bob = owner(Value::parse(R"({"list": [{"a": 1}]})"));
  std::size_t changes = 0;
  const Handle observing = bob->board->observe([&](const Changes& all) { changes += all.size(); });
  const auto element = (*bob->board)["list"][0];
  compact(bob);
  EXPECT_EQ(changes, 0U);
  element["a"] = 2;
  expect_everywhere(Value::parse(R"({"list": [{"a": 2}]})"));
}

TEST_F(CompactionSim, OfflineEditsMergeWithOthersAcrossCompactionsAndACrash) {
  Machine& bob = owner(Value::parse(R"({"list": ["a", "b", "c"], "old": 1, "x": 0, "y": 0})"));
  Machine& alice = cut_off(kAlice);
  (*alice->board)["list"].insert(2, Value::object({{"tags", Value::array({"one"})}}));
  (*alice->board)["list"][2]["tags"].push_back("two");
  (*alice->board)["old"].remove();
  for (int n = 1; n <= 20; ++n)
    for (const char* key : {"x", "y"}) (*alice->board)[key] = n;
  save(alice);
  restart(alice);
  (*bob->board)["list"][1].remove();
  for (int round = 0; round < 2; ++round) {
    (*bob->board)["list"].push_back(round);
    compact(bob);
  }
  expect_everywhere(
      Value::parse(R"({"list": ["a", {"tags": ["one", "two"]}, "c", 0, 1], "x": 20, "y": 20})"));
  EXPECT_TRUE(alice->syncer->rejected_work().list().empty());
}

TEST_F(CompactionSim, AWriteIntoADeletedValueIsParkedAndTheOthersStay) {
  Machine& bob = owner(Value::parse(R"({"gone": {}})"));
  Machine& alice = cut_off(kAlice);
  (*alice->board)["gone"]["note"] = "keep me";
  (*alice->board)["later"] = 1;
  (*bob->board)["gone"].remove();
  compact(bob);
  expect_everywhere(Value::object({{"later", 1}}));
  EXPECT_EQ(rejected_paths(alice), (std::set<Path>{{"gone", "note"}}));
  EXPECT_EQ(alice->refused, std::vector<std::string>{"compacted"});
}

TEST_F(CompactionSim, AReappliedEditThatTheHubRejectsIsParked) {
  Machine& bob = owner({{"a", 1}});
  Machine& alice = cut_off(kAlice);
  (*alice->board)["a"] = 2;
  bob->syncer->calls().set_access(kBoard, "owner", 0, [](const Result<void>&) {});
  compact(bob);
  expect_everywhere(Value::object({{"a", 1}}));
  EXPECT_EQ(rejected_paths(alice), (std::set<Path>{{"a"}}));
}

TEST_F(CompactionSim, EditsAreParkedIfTheHubHasDroppedTheirIdMap) {
  Machine& bob = owner({{"a", 1}});
  Machine& alice = cut_off(kAlice);
  (*alice->board)["offline"] = true;
  for (std::size_t i = 0; i <= stored::kIdMaps; ++i)
    bob->syncer->calls().compact(kBoard, [](const Result<Value>&) {});
  world_.run_for(seconds(30));
  expect_everywhere(Value::object({{"a", 1}}));
  EXPECT_EQ(rejected_paths(alice), (std::set<Path>{{"offline"}}));
}

TEST_F(CompactionSim, TheConflictHookIsStillAsked) {
  Machine& bob = owner({{"title", "Plan"}});
  Machine& alice = machine(kAlice, [](const Conflict& conflict) {
    return Resolution::use(conflict.local->string() + " and " + conflict.remote->string());
  });
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  network_.part({alice.node}, simulation::Partition::kBreak);
  (*alice->board)["title"] = "hers";
  (*bob->board)["title"] = "his";
  compact(bob);
  expect_everywhere(Value::object({{"title", "hers and his"}}));
}

TEST_F(CompactionSim, ARestoredDataFileDoesNotRepeatAnEdit) {
  Machine& bob = owner({{"list", Value::array()}});
  Machine& alice = cut_off(kAlice);
  (*alice->board)["list"].push_back("once");
  save(alice);
  const storage::Contents backup = alice.disk->durable();
  compact(bob);
  const Value content = Value::object({{"list", Value::array({"once"})}});
  for (int round = 0; round < 3; ++round) {
    expect_everywhere(content);
    alice.node->crash();
    alice.disk->restore(backup);
    alice.node->restart();
    alice->subscribe();
    expect_everywhere(content);
    compact(bob);
  }
  EXPECT_TRUE(alice->syncer->rejected_work().list().empty());
}

TEST_F(CompactionSim, ContentIsParkedIfTheHubIsRestoredToBeforeItsCompaction) {
  Machine& bob = owner({{"kept", 1}});
  const storage::Contents backup = hub_disk_.durable();
  (*bob->board)["lost"] = 2;
  compact(bob);
  hub_.crash();
  hub_disk_.restore(backup);
  hub_.restart();
  expect_everywhere(Value::object({{"kept", 1}}));
  EXPECT_EQ(rejected_paths(bob), (std::set<Path>{{"lost"}}));
}

TEST_F(CompactionSim, ADataFileStaysFlatOnlineAndOffline) {
  Machine& bob = owner(Value::object());
  int frame = 0;
  const auto peak_of = [&](int frames) {
    std::size_t peak = 0;
    while (frames-- > 0) {
      const std::string value = std::string(4000, 'x') + std::to_string(++frame);
      bob->board->transact([&] {
        for (const char* key : {"a", "b", "c", "d"}) (*bob->board)[key] = value;
      });
      world_.run_for(milliseconds(50));
      peak = std::max(peak, stored_bytes(*bob.disk));
    }
    return peak;
  };
  EXPECT_LT(peak_of(200), 200'000U) << "3.2 MB were written";
  network_.part({bob.node}, simulation::Partition::kBreak);
  EXPECT_LT(peak_of(400), 1'000'000U) << "6.4 MB were written";
  const Value content = bob->board->get();
  restart(bob);
  expect_everywhere(content);
}

/// Clients append numbered entries while the network, the hub and they themselves fail.
class CompactionStorm : public CompactionSim {
 public:
  explicit CompactionStorm(std::uint64_t seed) : CompactionSim(seed) {}

  void TestBody() override {
    Machine& bob = owner({{"log", Value::array()}});
    for (const char* identity : {kAlice, "hyperty://sim/carol"}) {
      Machine& writer = machine(identity);
      writer->subscribe();
      ASSERT_TRUE(until([&] { return settled(writer); }));
      save(writer);
    }
    for (int step = 0; step < 80; ++step) act(bob);
    network_.heal();
    world_.run_for(seconds(60));
    const Value content = *at_hub();
    expect_everywhere(content);
    std::vector<int> next(machines_.size());
    for (const Value& entry : content.find("log")->items()) {
      const auto writer = entry.items()[0].as<std::size_t>();
      EXPECT_EQ(entry.items()[1].as<int>(), next[writer]++) << "writer " << writer;
    }
    EXPECT_EQ(next, written_);
    for (const Machine& machine : machines_)
      for (const Path& path : rejected_paths(machine))
        EXPECT_NE(path.front(), Step("log")) << machine.identity;
  }

 private:
  void act(Machine& admin) {
    simulation::SeededRandom& random = world_.random();
    const std::size_t index = random.below(machines_.size());
    Machine& writer = machines_[index];
    switch (random.below(12)) {
      case 0:
      case 1:
        admin->syncer->calls().compact(kBoard, [](const Result<Value>&) {});
        break;
      case 2:
        if (&writer != &admin) network_.part({writer.node}, simulation::Partition::kBreak);
        break;
      case 3:
        network_.heal();
        world_.run_for(seconds(2));
        break;
      case 4:
        hub_.crash();
        hub_.restart();
        break;
      case 5:
        save(writer);
        world_.run_for(milliseconds(random.below(20)));
        restart(writer);
        break;
      default:
        writer->board->transact([&] {
          const int number = written_[index]++;
          (*writer->board)["log"].push_back(Value::array({index, number}));
          for (const char* key : {"x", "y"}) (*writer->board)[key + std::to_string(index)] = number;
        });
    }
    world_.run_for(std::chrono::microseconds(random.below(random.below(4) == 0 ? 400'000 : 8'000)));
  }

  std::vector<int> written_ = std::vector<int>(3);
};

TEST(CompactionSimulation, NoEditIsLostOrRepeatedThroughPartitionsAndCrashes) {
  test::for_each_sim_seed({.seconds = 8, .cost = 3},
                          [](std::uint64_t seed) { CompactionStorm(seed).TestBody(); });
}

}  // namespace
}  // namespace syncline::sim
