// Clients with a disk, and a hub: what the tests of offline work and of refusals share.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <deque>
#include <iostream>
#include <set>
#include <string>
#include <vector>

#include "sim/hub_process.hpp"
#include "stored/object_state.hpp"
#include "sync/syncer.hpp"
#include "syncline/data_object.hpp"

namespace syncline::sim {

using simulation::Node;
using std::chrono::milliseconds;
using std::chrono::seconds;

inline constexpr const char* kBoard = "comm://sim/board";
inline constexpr const char* kOther = "comm://sim/other";
inline constexpr const char* kAlice = "hyperty://sim/alice";
inline constexpr const char* kBob = "hyperty://sim/bob";

/// One process of a client with a disk.
struct ClientProcess {
  ClientProcess(Node& on, simulation::Network& network, const std::string& identity,
                std::unique_ptr<storage::Storage> disk, ConflictHook hook = nullptr)
      : node(on), storage(std::move(disk)), connector(network.connector(on)) {
    sync::Options options{
        .link = {.url = std::string("ws://") + kHub + "/sync", .identity = identity, .token = {}}};
    options.strict_lists = false;
    options.storage = storage.get();
    options.on_conflict = std::move(hook);
    options.hooks.on_rejected = [this](const std::string&, const Error& error) {
      refused.push_back(std::string(error.reason()));
      messages += error.message() + "\n";
    };
    options.hooks.on_connection = [this](const Error* lost) { times_lost += lost != nullptr; };
    syncer = std::make_unique<sync::Syncer>(on, on, on.random(), *connector, std::move(options));
  }

  void create(const Value& initial, const Value& access = "open", const Value& schema = Value()) {
    syncer->copies().create(kBoard, initial, {.access = access, .schema = schema},
                            [this](auto result) { take(result); });
  }
  void subscribe(const std::string& url = kBoard) {
    syncer->copies().subscribe(url, [this](auto result) { take(result); });
  }
  void take(const Result<sync::Object>& result) {
    if (result.ok()) {
      board.emplace(*result);
    } else {
      failed.emplace(result.error());
    }
  }
  /// Why it cannot be written so; empty where it can.
  std::string reason_of(const std::function<void(const DataObject&)>& write) const {
    try {
      write(*board);
    } catch (const Error& error) {
      return std::string(error.reason());
    }
    return {};
  }

  Node& node;
  std::unique_ptr<storage::Storage> storage;
  std::unique_ptr<transport::Connector> connector;
  std::vector<std::string> refused;
  std::string messages;
  std::optional<DataObject> board;
  std::optional<Error> failed;
  int times_lost = 0;  ///< the connection
  Handle tick;
  std::unique_ptr<sync::Syncer> syncer;
};

class OfflineTest : public ::testing::Test {
 protected:
  explicit OfflineTest(std::uint64_t seed = 1)
      : world_(seed, {.trace = std::getenv("SYNCLINE_SIM_SEED") != nullptr ? &std::cout : nullptr}),
        network_(world_.add<simulation::Network>(world_)),
        hub_(world_.add_node("hub")),
        hub_disk_(world_.add<simulation::Disk>(hub_)) {}
  ~OfflineTest() override {
    for (const auto& node : world_.nodes()) node->crash();
  }

  struct Machine {
    Node* node;
    simulation::Disk* disk;
    std::string identity;
    std::weak_ptr<ClientProcess> process;
    /// The process that runs now.
    ClientProcess* operator->() const { return process.lock().get(); }
  };

  Machine& machine(const std::string& identity, ConflictHook hook = nullptr, bool has_file = true) {
    Node& node = world_.add_node(identity.substr(identity.rfind('/') + 1));
    Machine& made = machines_.emplace_back(
        Machine{&node, has_file ? &world_.add<simulation::Disk>(node) : nullptr, identity, {}});
    start(made, std::move(hook));
    return made;
  }
  void start(Machine& machine, ConflictHook hook = nullptr) {
    machine.node->start([this, &machine, hook](Node& node) {
      const auto process = std::make_shared<ClientProcess>(
          node, network_, machine.identity, machine.disk ? machine.disk->open() : nullptr, hook);
      machine.process = process;
      return process;
    });
  }
  /// Somebody who has the board, and has lost the hub since.
  Machine& cut_off(const std::string& identity) {
    Machine& made = machine(identity);
    made->subscribe();
    EXPECT_TRUE(until([&] { return settled(made); }));
    network_.part({made.node}, simulation::Partition::kBreak);
    EXPECT_TRUE(until([&] { return !made->syncer->connected(); }));
    return made;
  }
  /// Ends the process as kill -9 does, and starts it again.
  void crash(Machine& machine) {
    machine.node->crash();
    machine.node->restart();
  }
  void start_hub() {
    hub_.start(
        [this](Node& node) { return std::make_shared<HubProcess>(node, hub_disk_, network_); });
  }
  bool until(const std::function<bool()>& done, Duration timeout = std::chrono::minutes(2)) {
    return world_.run_until(done, timeout);
  }
  /// A copy that has been opened, and the hub has everything of it.
  bool settled(const Machine& machine) {
    return machine->board && machine->syncer->connected() && machine->board->unacknowledged() == 0;
  }
  void save(Machine& machine) {
    bool saved = false;
    machine->syncer->copies().save([&](const Result<void>& result) { saved = result.ok(); });
    ASSERT_TRUE(until([&] { return saved; }));
  }
  static std::set<Path> rejected_paths(const Machine& machine) {
    std::set<Path> paths;
    for (const RejectedEdit& parked : machine->syncer->rejected_work().list())
      for (const Change& change : parked.changes) paths.insert(change.path);
    return paths;
  }
  std::optional<Value> at_hub(const std::string& url = kBoard) {
    const auto stored = hub_disk_.durable().load(url);
    if (!stored) return std::nullopt;
    simulation::SeededRandom random(1);
    Result<stored::ObjectState> state = stored::load_state(*stored, random);
    if (!state.ok() || state->head.deleted_ms) return std::nullopt;
    return (*state->doc->root("data", crdt::TypeKind::kMap))->to_json();
  }

  simulation::World world_;
  simulation::Network& network_;
  Node& hub_;
  simulation::Disk& hub_disk_;
  std::deque<Machine> machines_;
};

}  // namespace syncline::sim
