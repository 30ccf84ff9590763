// What waits is bounded: for those who read slowly, and for those who write without a hub.
#include <gtest/gtest.h>

#include "host/tuning.hpp"
#include "sim/offline.hpp"
#include "stored/tuning.hpp"
#include "sync/tuning.hpp"

namespace syncline::sim {
namespace {

constexpr std::size_t kBytes = 200'000;

class QueuesTest : public ::testing::Test {
 protected:
  QueuesTest() {
    hub_.start([this](Node& node) { return std::make_shared<HubProcess>(node, disk_, network_); });
    alice_.create(Value::object());
    EXPECT_TRUE(world_.run_until([&] { return alice_.board.has_value(); }, seconds(5)));
    bob_.subscribe();
    EXPECT_TRUE(world_.run_until([&] { return bob_.board.has_value(); }, seconds(5)));
  }
  ~QueuesTest() override { hub_.crash(); }

  simulation::World world_{1};
  simulation::Network& network_ = world_.add<simulation::Network>(world_);
  Node& hub_ = world_.add_node("hub");
  simulation::Disk& disk_ = world_.add<simulation::Disk>(hub_);
  ClientProcess alice_{world_.add_node("alice"), network_, kAlice, nullptr};
  ClientProcess bob_{world_.add_node("bob"), network_, kBob, nullptr};
};

TEST_F(QueuesTest, ASlowReaderIsSentNoMoreThanItTakes) {
  // 30 s of 2 MB/s for somebody who takes 100 kB/s.
  network_.set_link(hub_, bob_.node, {.bytes_per_second = 100'000});
  for (int i = 0; i < 300; ++i) {
    (*alice_.board)["text"] = std::string(kBytes, static_cast<char>('a' + i % 26));
    (*alice_.board)["count"] = i;
    world_.run_for(milliseconds(100));
  }
  // One merged tail comes on top of what makes a session congested.
  EXPECT_LE(network_.most_queued_bytes(),
            host::tuning::kCongestedBytes + stored::kTailBytes + 2 * kBytes);
  network_.set_link(hub_, bob_.node, {});
  EXPECT_TRUE(world_.run_until([&] { return bob_.board->get() == alice_.board->get(); },
                               std::chrono::minutes(3)));
}

TEST_F(QueuesTest, WhoWritesWithoutAHubIsStoppedAtTheLimit) {
  hub_.crash();
  world_.run_for(seconds(1));
  std::size_t written = 0;
  try {
    for (; written < 2 * sync::tuning::kOutboxBytesMax; written += kBytes)
      (*alice_.board)["log"].push_back(std::string(kBytes, 'a'));
    ADD_FAILURE() << "nothing stops it";
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), Code::kTooLarge);
  }
  EXPECT_LE(written, sync::tuning::kOutboxBytesMax + kBytes);
}

}  // namespace
}  // namespace syncline::sim
