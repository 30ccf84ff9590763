// Which events a receiver gets, and when.
#include <set>

#include "stored/tuning.hpp"
#include "unit/webhook/rig.hpp"
#include "webhook/retry_after.hpp"

namespace syncline::webhook {
namespace {

TEST(WebhookDelivery, ReportsCreationChangeAndDeletionInOrder) {
  Rig rig;
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  ASSERT_TRUE(rig.await(rig.change(kBoard, kBob)));
  ASSERT_TRUE(rig.await(rig.remove(kBoard)));
  // The deletion ends the debouncing.
  rig.world.run_for(kDebounce / 2);
  ASSERT_EQ(rig.types(), "created changed deleted");
  EXPECT_EQ(rig.attempts[1].object(), kBoard);
  EXPECT_EQ(rig.attempts[1].data("authors"), Value::array({kBob}));
  EXPECT_EQ(rig.attempts[2].data("authors"), Value::array({kAlice}));
  EXPECT_EQ(rig.counters().deliveries, 3U);
  EXPECT_EQ(rig.counters().backlog, 0U);
  EXPECT_TRUE(rig.stored_head(kBoard).outbox.empty());
}

TEST(WebhookDelivery, MergesABurstIntoOneEventWithAllAuthors) {
  Rig rig;
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  Duration last{0};
  for (int i = 0; i < 20; ++i) {
    rig.world.run_for(200ms);
    last = rig.world.now();
    rig.change(kBoard, i == 7 ? kBob : kAlice);
  }
  rig.world.run_for(60s);
  ASSERT_EQ(rig.types(), "created changed");
  EXPECT_EQ(rig.attempts[1].data("authors"), Value::array({kAlice, kBob}));
  EXPECT_GE(rig.attempts[1].at, last + kDebounce);
  EXPECT_LT(rig.attempts[1].at, last + kDebounce + 100ms);
}

TEST(WebhookDelivery, NotifiesDuringConstantTyping) {
  Rig rig;
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  for (int i = 0; i < 175; ++i) {
    rig.change(kBoard, i < 25 ? kBob : kAlice);
    rig.world.run_for(200ms);
  }
  ASSERT_EQ(rig.types(), "created changed changed changed");
  EXPECT_EQ(rig.attempts[2].data("authors"), Value::array({kAlice}));
  EXPECT_NE(rig.attempts[1].id, rig.attempts[2].id);
}

TEST(WebhookDelivery, RetriesTheSameEventWithGrowingRandomWaits) {
  Rig rig;
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  rig.world.run_for(1s);
  rig.attempts.clear();
  rig.respond = [](const Attempt&) { return 500; };
  ASSERT_TRUE(rig.await(rig.change(kBoard)));
  rig.world.run_for(5s);
  ASSERT_TRUE(rig.await(rig.change(kBoard, kBob)));
  rig.world.run_for(10min);
  std::set<std::int64_t> longest_waits;
  for (std::size_t i = 1; i < rig.attempts.size(); ++i) {
    EXPECT_EQ(rig.attempts[i].id, rig.attempts[0].id);
    EXPECT_EQ(rig.attempts[i].body, rig.attempts[0].body);
    const Duration most = std::min<Duration>(kRetryFirst * (1 << (i - 1)), kRetryMost);
    const Duration wait = rig.attempts[i].at - rig.attempts[i - 1].at;
    EXPECT_GE(wait, most / 2);
    EXPECT_LE(wait, most + 100ms);
    if (most == kRetryMost) longest_waits.insert(wait / 1s);
  }
  EXPECT_GT(longest_waits.size(), 3U);
  EXPECT_EQ(rig.counters().failures, rig.attempts.size());

  // A receiver that ignores repeated ids must still learn of the second change.
  rig.respond = [](const Attempt&) { return 204; };
  rig.world.run_for(2 * kRetryMost);
  ASSERT_EQ(rig.types(), "changed changed");
  EXPECT_NE(rig.attempts.back().id, rig.attempts[0].id);
  EXPECT_EQ(rig.attempts.back().data("authors"), Value::array({kBob}));
}

TEST(WebhookDelivery, ObeysRetryAfter) {
  Rig rig;
  rig.respond = [&](const Attempt&) { return rig.attempts.empty() ? 429 : 204; };
  rig.response_headers.add("Retry-After", "120");
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  rig.world.run_for(119s);
  EXPECT_EQ(rig.attempts.size(), 1U);
  rig.world.run_for(2s);
  EXPECT_EQ(rig.types(), "created");
}

TEST(RetryAfter, ReadsSeconds) {
  const auto wait = [](const char* value) { return retry_after({{"Retry-After", value}}); };
  EXPECT_EQ(wait("90"), 90s);
  EXPECT_EQ(wait("99999999999999999999999"), kRetryAfterMost);
  for (const char* value : {"", "-1", "soon", "Sun, 32 Mar 2026 09:31:30 GMT"})
    EXPECT_EQ(wait(value), std::nullopt) << value;
}

TEST(WebhookDelivery, ManyFailingOrHangingObjectsDelayNoHealthyOne) {
  for (const int failure : {500, Rig::kHangs}) {
    Rig rig;
    rig.respond = [=](const Attempt& attempt) {
      return attempt.object().ends_with("bad") ? failure : 204;
    };
    for (int i = 0; i < 100; ++i) rig.create(kBoard + std::to_string(i) + "bad");
    rig.world.run_for(3min);
    for (std::size_t i = 1; i <= 20; ++i) {
      rig.create(kBoard + std::to_string(i));
      rig.world.run_for(100ms);
      EXPECT_EQ(rig.accepted().size(), i);
      rig.world.run_for(3s);
    }
  }
}

TEST(WebhookDelivery, AnEventThatIsAlwaysRejectedDelaysNoOther) {
  Rig rig;
  rig.respond = [](const Attempt& attempt) { return attempt.object() == kBoard ? 400 : 204; };
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  for (std::size_t i = 1; i <= 10; ++i) {
    rig.world.run_for(7min);
    rig.create(kBoard + std::to_string(i));
    rig.world.run_for(100ms);
    EXPECT_EQ(rig.accepted().size(), i);
  }
}

TEST(WebhookDelivery, ADeadReceiverHasOneEntryForEachOfTenThousandObjects) {
  constexpr std::size_t kObjects = 10'000;
  Rig rig;
  Receiver healthy = receiver_at("healthy");
  healthy.objects = {kBoard + "*00"};
  rig.configure({receiver_at("main"), healthy});
  rig.respond = [](const Attempt& attempt) {
    return attempt.receiver == "main" ? Rig::kHangs : 204;
  };
  for (std::size_t i = 0; i < kObjects; ++i) rig.create(kBoard + std::to_string(i));
  ASSERT_TRUE(rig.world.run_until([&] { return rig.answers.size() == kObjects; }, 5min));
  rig.world.run_for(1s);
  for (int round = 0; round < 10; ++round) {
    for (std::size_t i = 0; i < kObjects; i += 100) rig.change(kBoard + std::to_string(i));
    rig.world.run_for(2s);
    EXPECT_EQ(rig.counters(0).backlog, kObjects);
    EXPECT_EQ(rig.counters(1).backlog, 0U);
  }
  EXPECT_EQ(rig.counters(1).deliveries, 99U * 11);
  EXPECT_EQ(rig.stored_head(kBoard + "100").outbox.events().size(), 2U);

  rig.crash_and_restart();
  rig.world.run_for(1h);
  EXPECT_EQ(rig.counters(0).backlog, kObjects);
  // Each object gets a first attempt, as fast as the timeouts free the connections.
  EXPECT_LE(rig.counters(0).failures, kDeliveriesPerHub * (1h / kAttemptTimeout));
  rig.respond = [](const Attempt&) { return 204; };
  ASSERT_TRUE(rig.world.run_until([&] { return rig.counters(0).backlog == 0; }, 5min));
  EXPECT_EQ(rig.counters(0).deliveries, kObjects + 100);
  EXPECT_EQ(rig.counters(1).deliveries, 0U);
  EXPECT_EQ(rig.host->rooms().loaded(), 0U);
}

TEST(WebhookDelivery, KeepsOnlyTheNewestEventsOfAnObjectThatIsRecreatedOften) {
  Rig rig;
  rig.respond = [](const Attempt&) { return Rig::kRefuses; };
  for (int i = 0; i < 30; ++i) {
    ASSERT_TRUE(rig.await(rig.create(kBoard)));
    ASSERT_TRUE(rig.await(rig.remove(kBoard)));
  }
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  rig.respond = [](const Attempt&) { return 204; };
  rig.world.run_for(2 * kRetryMost);
  EXPECT_EQ(rig.accepted().size(), stored::kEventsPerReceiver);
  EXPECT_TRUE(rig.types().ends_with("created deleted created"));
}

TEST(WebhookDelivery, StoresNothingForObjectsAndEventsThatNoReceiverWants) {
  Rig rig;
  Receiver picky = receiver_at("main");
  picky.objects = {kBoard + "/*"};
  picky.events = {stored::EventKind::kDeleted};
  rig.configure({picky});
  rig.disk.watch([](std::span<const storage::Record> records) {
    for (const storage::Record& record : records)
      EXPECT_FALSE(record.object == kBoard && record.kind == storage::RecordKind::kHead &&
                   stored::Head::may_have_events(record.bytes));
  });
  for (const std::string& url : {kBoard, kBoard + "/1", kBoard + "/volatile"}) {
    ASSERT_TRUE(rig.await(rig.create(url, !url.ends_with("volatile"))));
    ASSERT_TRUE(rig.await(rig.change(url)));
    ASSERT_TRUE(rig.await(rig.remove(url)));
  }
  rig.world.run_for(1min);
  ASSERT_EQ(rig.types(), "deleted");
  EXPECT_EQ(rig.attempts[0].object(), kBoard + "/1");
}

TEST(WebhookDelivery, AReloadKeepsTheBacklogOfANamedReceiverAndRetriesAtOnce) {
  Rig rig;
  rig.respond = [](const Attempt& attempt) { return attempt.receiver == "main" ? 404 : 204; };
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  rig.world.run_for(1h);
  Receiver moved = receiver_at("main");
  moved.url = "moved";
  rig.configure({moved});
  rig.world.run_for(100ms);
  EXPECT_EQ(rig.types("moved"), "created");
}

TEST(WebhookDelivery, AReceiverThatIsRemovedDuringADeliveryGetsTheEventWhenItReturns) {
  Rig rig;
  rig.respond = [](const Attempt&) { return Rig::kHangs; };
  ASSERT_TRUE(rig.await(rig.create(kBoard)));
  rig.world.run_for(1s);
  rig.configure({});
  rig.world.run_for(1h);
  EXPECT_EQ(rig.attempts.size(), 1U);
  rig.respond = [](const Attempt&) { return 204; };
  rig.configure({receiver_at("main")});
  rig.world.run_for(1s);
  EXPECT_EQ(rig.types(), "created");
}

}  // namespace
}  // namespace syncline::webhook
