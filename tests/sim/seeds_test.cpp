// Which seeds a simulation runs, and which it reports.
#include "support/seeds.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <vector>

namespace syncline::test {
namespace {

using Seeds = std::vector<std::uint64_t>;

/// These tests have a binary of their own, because they change its environment.
class SimulationSeeds : public ::testing::Test {
 protected:
  SimulationSeeds() {
    setenv("SYNCLINE_FIRST_SEED", "101", 1);
    setenv("SYNCLINE_SEEDS", "7", 1);
    unsetenv("SYNCLINE_SIM_SEED");
    unsetenv("SYNCLINE_SIM_SECONDS");
  }

  Seeds seeds_of(SimBudget budget) {
    Seeds seeds;
    ::testing::internal::CaptureStdout();
    for_each_sim_seed(budget, [&](std::uint64_t seed) { seeds.push_back(seed); });
    report_ = ::testing::internal::GetCapturedStdout();
    return seeds;
  }

  std::string report_;
};

TEST_F(SimulationSeeds, TheirNumberDependsOnTheCostAndNotOnTheTime) {
  EXPECT_EQ(seeds_of({.seconds = 0, .cost = 2}), (Seeds{101, 102, 103}));
  EXPECT_EQ(report_, "3 seeds from 101\n");
}

TEST_F(SimulationSeeds, ACostlySimulationStillRunsOne) {
  EXPECT_EQ(seeds_of({.seconds = 1, .cost = 30}), (Seeds{101}));
}

TEST_F(SimulationSeeds, WithoutANumberTheTimeDecides) {
  unsetenv("SYNCLINE_SEEDS");
  EXPECT_EQ(seeds_of({.seconds = 0, .cost = 2}), (Seeds{101}));
}

TEST_F(SimulationSeeds, ANamedSeedRunsAlone) {
  setenv("SYNCLINE_SIM_SEED", "5", 1);
  EXPECT_EQ(seeds_of({.seconds = 1, .cost = 2}), (Seeds{5}));
}

}  // namespace
}  // namespace syncline::test
