// Scenario: one run. A hub on a disk, participants, a network, faults; then peace, and the checks.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <ostream>
#include <vector>

#include "sim/hub_process.hpp"
#include "sim/oracle.hpp"
#include "sim/participant.hpp"
#include "sim/plan.hpp"
#include "sim/recording.hpp"
#include "simulation/disk.hpp"
#include "simulation/network.hpp"
#include "simulation/world.hpp"

namespace syncline::sim {

struct ScenarioOptions {
  /// Links also repeat and reorder messages, as no WebSocket does; but for answers to updates.
  bool disorderly = false;
  /// Beside the planned objects others come and go (visitor.hpp). In the end everybody leaves, and
  /// hub and syncers are weighed.
  bool lives = false;
  /// No planned objects, and no process ends, for many times as long: what leaks adds up.
  bool lasting = false;
  std::ostream* trace = nullptr;
};

class Scenario {
 public:
  Scenario(std::uint64_t seed, ScenarioOptions options);
  /// Ends the processes before what they refer to.
  ~Scenario();

  /// Faults and writes, then peace, then the checks.
  void run();

  // What happened, for the summary.
  std::uint64_t messages() const { return network_.messages_delivered(); }
  std::uint64_t refusals() const { return shared_.refusals; }
  std::uint64_t crashes() const { return crashes_; }
  std::size_t promises() const { return oracle_.promises(); }

 private:
  static Plan draw_plan(simulation::SeededRandom& random);

  void begin_chronicles();
  void start_hub();
  void start_participant(std::size_t index);
  void one_fault();
  void change_clock(simulation::Node& node);
  void crash(simulation::Node& node);
  void change_links();
  void make_peace();
  /// Why the copies are not all the same yet; empty when they are.
  std::string differences() const;
  void check_silence();
  void check_disk();
  void check_rest();
  void put_back_a_backup(std::size_t index);
  void put_back_the_hubs_backup();
  static void check_nothing_is_twice(const Value& tree);

  const ScenarioOptions options_;
  simulation::World world_;
  Plan plan_;
  Oracle oracle_;
  simulation::Network& network_;
  simulation::Node& hub_;
  simulation::Disk& disk_;
  Recording recording_;
  Shared shared_;
  std::vector<simulation::Node*> nodes_;
  /// By index; null for those that keep nothing.
  std::vector<simulation::Disk*> disks_;
  std::map<std::size_t, storage::Contents> backups_;
  struct HubBackup {
    storage::Contents contents;
    Oracle::Promises promised;
  };
  std::optional<HubBackup> hub_backup_;
  /// What a process held when the hub's backup was put back.
  struct Held {
    std::size_t participant = 0;
    std::uint64_t incarnation = 0;
    std::string url;
    std::set<std::string> marks;
  };
  void check_brought_back(const Held& held, const Oracle::Marks& there) const;
  std::vector<Held> held_;
  /// The processes that run now, by index; they are owned by their nodes.
  std::vector<std::weak_ptr<Participant>> participants_;
  std::weak_ptr<HubProcess> hub_process_;
  simulation::Node* attacker_ = nullptr;
  std::uint64_t crashes_ = 0;
};

}  // namespace syncline::sim
