// Delivery across crashes and disk failures.
#include <array>
#include <set>

#include "stored/object_state.hpp"
#include "support/seeds.hpp"
#include "unit/webhook/rig.hpp"
#include "webhook/request.hpp"

namespace syncline::webhook {
namespace {

TEST(WebhookRecovery, DeliversAnAcknowledgedChangeAfterACrashWithoutLoadingTheObject) {
  Rig rig;
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  rig.world.run_for(1s);
  ASSERT_TRUE(rig.await(rig.change(kBoard, kBob)));
  rig.world.run_for(500ms);
  const stored::OutboxEvent last{.id = "0", .time_ms = rig.node.wall_ms()};
  ASSERT_TRUE(rig.await(rig.change(kBoard, kBob)));
  rig.crash_and_restart();
  rig.world.run_for(1s);
  ASSERT_EQ(rig.types(), "created changed");
  EXPECT_EQ(rig.attempts[1].data("authors"), Value::array({kBob}));
  const SharedBytes body = make_request({}, kBoard, last, 0, nullptr).body;
  EXPECT_EQ(*rig.attempts[1].body.find("timestamp"),
            *encoding::parse_json(text_of(*body))->find("timestamp"));
  EXPECT_EQ(rig.host->rooms().loaded(), 0U);

  rig.crash_and_restart();
  rig.world.run_for(1min);
  EXPECT_EQ(rig.attempts.size(), 2U);
}

TEST(WebhookRecovery, SendsNothingForAChangeThatCouldNotBeStored) {
  Rig rig;
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  rig.world.run_for(1s);
  rig.disk.set_full(true);
  EXPECT_FALSE(rig.await(rig.change(kBoard)));
  EXPECT_FALSE(rig.await(rig.remove(kBoard)));
  EXPECT_FALSE(rig.await(rig.create(kBoard + "2")));
  rig.world.run_for(1min);
  rig.disk.set_full(false);
  rig.world.run_for(5min);
  EXPECT_EQ(rig.types(), "created");
  EXPECT_EQ(rig.counters().backlog, 0U);
}

TEST(WebhookRecovery, ReportsTheDeletionOfADamagedObject) {
  Rig rig;
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  rig.world.run_for(1s);
  rig.node.crash();
  storage::Contents damaged = rig.disk.durable();
  damaged.append(
      std::array{storage::Record{.object = kBoard, .seq = 1, .author = {}, .bytes = {255}}});
  rig.disk.restore(std::move(damaged));
  rig.node.restart();
  ASSERT_FALSE(rig.await(rig.change(kBoard)));
  ASSERT_TRUE(rig.await(rig.remove(kBoard)));
  rig.world.run_for(1s);
  EXPECT_EQ(rig.types(), "created deleted");
}

/// Checks each attempt against the disk, and remembers the state that a receiver would have read.
class Backend {
 public:
  explicit Backend(Rig& rig) : rig_(rig) {}

  int respond(const Attempt& attempt, bool accepts) {
    const stored::Head head = rig_.stored_head(attempt.object());
    EXPECT_EQ(
        std::ranges::count(head.outbox.events(), attempt.id.substr(4), &stored::OutboxEvent::id), 1)
        << "the event is not durable";
    EXPECT_EQ(bodies_.try_emplace(attempt.id, attempt.body).first->second, attempt.body);
    if (accepts && handled_.insert(attempt.id).second)
      seen[attempt.receiver + attempt.object()] = state_of(attempt.object());
    return accepts ? 204 : 500;
  }

  std::string state_of(const std::string& url) const {
    const std::optional<storage::Stored> stored = rig_.disk.durable().load(url);
    if (!stored) return "";
    const stored::Head head = rig_.stored_head(url);
    return head.deleted_ms ? "deleted"
                           : head.incarnation + std::to_string(stored::last_seq(*stored));
  }

  std::map<std::string, std::string> seen;

 private:
  Rig& rig_;
  std::map<std::string, Value> bodies_;
  std::set<std::string> handled_;
};

TEST(WebhookRecovery, ReceiversThatIgnoreRepeatedIdsEndWithTheStoredState) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    Rig rig(seed);
    Backend backend(rig);
    simulation::SeededRandom& random = rig.world.random();
    rig.configure({receiver_at("main"), receiver_at("other")});
    rig.respond = [&](const Attempt& attempt) {
      return backend.respond(attempt, random.chance(0.7));
    };
    for (int step = 0; step < 60; ++step) {
      const std::string url = kBoard + std::to_string(random.below(3));
      const std::uint64_t action = random.below(20);
      if (action < 4) rig.create(url);
      if (action == 4) rig.remove(url);
      if (action == 5) rig.crash_and_restart();
      if (action > 5) rig.change(url, action % 2 == 0 ? kAlice : kBob);
      rig.disk.set_full(random.chance(0.05));
      const std::array<Duration, 4> pauses = {5ms, 20ms, 2s, 40s};
      rig.world.run_for(random.between(0s, pauses[random.below(4)]));
    }
    rig.disk.set_full(false);
    rig.world.run_for(10min);
    for (const char* const number : {"0", "1", "2"})
      for (const std::string receiver : {"main", "other"})
        EXPECT_EQ(backend.seen[receiver + kBoard + number], backend.state_of(kBoard + number));
    EXPECT_EQ(rig.counters(0).backlog + rig.counters(1).backlog, 0U);
  });
}

}  // namespace
}  // namespace syncline::webhook
