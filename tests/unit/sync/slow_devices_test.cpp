// Slow links, slow token functions and delayed saving, on virtual time.
#include "storage/memory.hpp"
#include "sync/queue/delayed_storage.hpp"
#include "syncer_fixture.hpp"
#include "unit/storage/storage_suite.hpp"

namespace syncline::sync {
namespace {

class SlowLink : public SyncerTest {
 protected:
  /// Leaves one update unacknowledged for a second, and then writes 100 poses.
  void fall_behind(bool merges) {
    options_.merge_when_slow = merges;
    start();
    create();
    (*board_)["pose"] = "first";
    ASSERT_TRUE(accept_update());
    executor_.advance(tuning::kSlowAck);
    for (int i = 1; i < 100; ++i) (*board_)["pose"] = "between " + std::to_string(i);
    (*board_)["pose"] = "last";
    executor_.run();
  }
  void acknowledge() { host_.say(bus::Ack{.channel = 1, .upto = last_sequence_}); }
};

TEST_F(SlowLink, SendsEveryValueWithoutTheOption) {
  fall_behind(false);
  while (accept_update()) continue;
  EXPECT_EQ(last_sequence_, 101U);
}

TEST_F(SlowLink, SendsOneSmallBatchAfterTheAcknowledgement) {
  fall_behind(true);
  EXPECT_TRUE(host_.heard.empty());
  acknowledge();
  ASSERT_EQ(host_.heard.size(), 1U);
  EXPECT_LT(std::get<bus::Update>(host_.heard.front()).update->size(), 150U);
  ASSERT_TRUE(accept_update());
  EXPECT_EQ(room_value(), board_->get());
  acknowledge();
  EXPECT_EQ(board_->unacknowledged(), 0U);
}

TEST(SquashingOutbox, KeepsOverwrittenValuesForARejectionUpToALimit) {
  crdt::Doc doc({.client = 1});
  crdt::Map map(*doc.root("data", crdt::TypeKind::kMap).value());
  Outbox outbox;
  outbox.always_squash();
  const auto write = [&](int count) {
    for (int i = 0; i < count; ++i) {
      const crdt::StateVector before = doc.state_vector();
      map.set("pose", Value(std::string(100, 'x')));
      outbox.push(share(doc.encode_state_as_update_v1(before)), 1, {});
    }
  };
  write(1000);
  EXPECT_EQ(outbox.edits().size(), 1000U);
  write(20'000);
  EXPECT_LT(outbox.edits().size(), 5000U);
  const Outbox::Entry* const batch = outbox.send_next(1);
  EXPECT_EQ(batch->changes, 21'000U);
  EXPECT_LT(batch->update->size(), 300U);
}

TEST_F(SlowLink, AnEventDoesNotOvertakeTheBatch) {
  fall_behind(true);
  syncer_->calls().send_event(kBoard, "arrived", {}, [](const Result<void>&) {});
  ASSERT_TRUE(accept_update());
  EXPECT_EQ(room_value(), board_->get());
  EXPECT_TRUE(host_.take<bus::Event>());
}

TEST_F(SlowLink, OnlyTheFirstTokenForTheCurrentConnectionCounts) {
  std::vector<TokenAnswer> answers;
  options_.link.new_token = [&](TokenAnswer answer) { answers.push_back(std::move(answer)); };
  start();
  executor_.advance(tuning::kTokenTimeout + tuning::kReconnectMost);
  ASSERT_EQ(answers.size(), 2U);
  answers[0](std::string("late"));
  answers[1](std::string("current"));
  answers[1](std::string("again"));
  EXPECT_EQ(host_.take<bus::Hello>().value().token, "current");
  EXPECT_FALSE(host_.take<bus::Hello>());
}

}  // namespace
}  // namespace syncline::sync

namespace syncline::storage {
namespace {

class CountingStorage final : public MemoryStorage {
 public:
  using MemoryStorage::MemoryStorage;
  Ticket append(std::vector<Record> records, std::function<void(Result<Ticket>)> done) override {
    ++commits;
    return MemoryStorage::append(std::move(records), std::move(done));
  }
  int commits = 0;
};

struct DelayedBackend final : Backend {
  static constexpr Duration kInterval = std::chrono::seconds(1);

  std::unique_ptr<Storage> open() override {
    auto inner = std::make_unique<CountingStorage>(executor);
    disk = inner.get();
    return std::make_unique<sync::DelayedStorage>(std::move(inner), executor, kInterval);
  }
  bool run_until(const std::function<bool()>& done) override {
    for (int i = 0; i < 100 && !done(); ++i) settle();
    return done();
  }
  void settle() override { executor.advance(kInterval); }
  bool measures() const override { return false; }
  void fail_appends(bool failing) override {
    disk->fail_appends(failing ? std::optional(storage_error("no space left")) : std::nullopt);
  }

  test::TestExecutor executor;
  CountingStorage* disk = nullptr;
};

INSTANTIATE_TEST_SUITE_P(Delayed, StorageSuite,
                         ::testing::Values(BackendCase{
                             "DelayedStorage", [] { return std::make_unique<DelayedBackend>(); }}));

TEST(DelayedStorage, CommitsOnceAnIntervalForAllObjects) {
  DelayedBackend backend;
  const auto delayed = backend.open();
  for (std::uint64_t tick = 1; tick <= 30; ++tick) {
    for (const char* object : {"a", "b"})
      delayed->append({update(object, tick)}, [](const auto&) {});
    backend.executor.advance(DelayedBackend::kInterval / 10);
  }
  EXPECT_EQ(backend.disk->commits, 3);
}

TEST(DelayedStorage, AFailureTakesTheWaitingAppendsWithIt) {
  DelayedBackend backend;
  const auto delayed = backend.open();
  int failures = 0;
  const auto count = [&](const Result<Ticket>& result) { failures += result.ok() ? 0 : 1; };
  backend.fail_appends(true);
  delayed->append({update("a", 1)}, count);
  delayed->load("a", [](const auto&) {});
  backend.fail_appends(false);
  delayed->append({update("a", 2)}, count);
  backend.settle();
  EXPECT_EQ(failures, 2);
  EXPECT_EQ(backend.disk->commits, 1);
}

}  // namespace
}  // namespace syncline::storage
