// Whatever the network and the machines do: copies become equal, nothing acknowledged or seen is
// lost, and nobody sees what somebody was not allowed to write.
#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>

#include "sim/scenario.hpp"
#include "support/seeds.hpp"

namespace syncline::sim {
namespace {

/// Of real time, where the environment does not say.
constexpr double kSeconds = 10;

/// `cost` is that of test::SimBudget.
void play_many(ScenarioOptions options, std::uint64_t cost) {
  if (std::getenv("SYNCLINE_SIM_SEED") != nullptr) options.trace = &std::cout;
  std::uint64_t messages = 0;
  std::uint64_t crashes = 0;
  std::uint64_t refusals = 0;
  std::uint64_t promises = 0;
  test::for_each_sim_seed({.seconds = kSeconds, .cost = cost}, [&](std::uint64_t seed) {
    Scenario scenario(seed, options);
    scenario.run();
    messages += scenario.messages();
    crashes += scenario.crashes();
    refusals += scenario.refusals();
    promises += scenario.promises();
  });
  std::cout << messages << " messages, " << crashes << " crashes, " << refusals << " refusals, "
            << promises << " promises kept\n";
}

TEST(Simulation, CopiesConvergeAndPromisesAreKept) { play_many({}, 5); }

TEST(Simulation, AlsoWhereLinksRepeatAndReorderMessages) { play_many({.disorderly = true}, 6); }

TEST(Simulation, ObjectsAndPeopleComeAndGo) { play_many({.lives = true}, 6); }

TEST(Simulation, TheyDoSoWhereLinksRepeatAndReorderMessages) {
  play_many({.disorderly = true, .lives = true}, 10);
}

TEST(Simulation, ProcessesThatLastHoldNoMoreInTheEnd) {
  play_many({.lives = true, .lasting = true}, 30);
}

// A mark was neither at the hub nor parked: an old backup had lost it, and a queued update that
// left out its ids counted as having it. Found by this seed.
TEST(Simulation, WhatAQueuedUpdateLeavesOutIsParkedWhereAnOldBackupLostIt) {
  Scenario(280087103, {}).run();
}

// A restored hub rejects a client's removals along with content whose author has lost it too.
TEST(Simulation, RemovalsThatARestoredHubDoesNotTakeBackAreReported) {
  Scenario(1062574479, {}).run();
}

// Another writer takes the ID at which a rebuilt copy has a collected unit.
TEST(Simulation, ACollectedUnitHidesNoItemOfAnotherWriter) {
  Scenario(103844884, {.disorderly = true}).run();
}

// A room was never unloaded: a session that had ended was refused a subscription, and kept the one
// from before. Found by this seed.
TEST(Simulation, ASessionThatEndedLeavesARoomThatRefusesItsLastRequest) {
  Scenario(2002570, {.disorderly = true, .lives = true}).run();
}

}  // namespace
}  // namespace syncline::sim
