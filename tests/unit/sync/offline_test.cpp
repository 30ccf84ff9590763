// Syncers with a data file, and one host. What crashes and networks do to them is tested in
// tests/sim.
#include <gtest/gtest.h>

#include "host/tuning.hpp"
#include "hyperties.hpp"
#include "slow_reads.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

class OfflineTest : public HypertiesTest {
 protected:
  static std::vector<std::string> reasons(const Hyperty& who) {
    std::vector<std::string> reasons;
    for (const RejectedEdit& parked : who.syncer->rejected_work().list())
      reasons.emplace_back(parked.why.reason());
    return reasons;
  }

  /// Puts a hub in place that has nothing yet: somebody else's, or one that lost its disk.
  void lead_to_an_empty_hub() { line_.lead_to(another_.connector); }

  SlowReads alices_{executor_};
  storage::MemoryStorage bobs_{executor_};

 private:
  struct Another {
    Another(test::TestExecutor& executor, test::CountingRandom& random)
        : storage(executor), host(executor, executor, random, storage), connector(executor, host) {}
    storage::MemoryStorage storage;
    host::Host host;
    host::LoopbackConnector connector;
  };
  Another another_{executor_, random_};
};

/// Bob has what alice wrote into her list since the host's backup was made; then that is put back.
class OldBackupTest : public OfflineTest {
 protected:
  void SetUp() override {
    alice_ = hyperty(kAlice, {.storage = &alices_});
    bob_ = hyperty(kBob, {.storage = &bobs_});
    const DataObject board = create(*alice_, {{"list", Value::array()}});
    storage_.load(kBoard, [this](Result<std::optional<storage::Stored>> stored) {
      std::vector<storage::Record> records = (*stored)->tail;
      records.push_back({.object = kBoard,
                         .seq = records.back().seq,
                         .kind = storage::RecordKind::kHead,
                         .bytes = (*stored)->head});
      backup_.append(std::move(records), [](const Result<storage::Ticket>&) {});
    });
    settle();
    copy_.emplace(subscribe(*bob_));
    board["list"].push_back("alice's");
    settle();
    ASSERT_EQ(copy_->get(), whole_);
    alice_.reset();
    line_.lead_to(old_connector_);
    host_.shutdown([] {});
    executor_.advance(std::chrono::minutes(1));
    ASSERT_EQ(copy_->get(), Value::object({{"list", Value::array()}}));
  }
  /// Alice is back, and lets everybody write.
  void open() {
    alice_ = hyperty(kAlice, {.storage = &alices_});
    ASSERT_TRUE(
        done([&](auto d) { alice_->syncer->calls().set_access(kBoard, "open", 0, d); }).ok());
    executor_.advance(std::chrono::seconds(1));
  }
  void resume() {
    const RejectedEdit parked = bob_->syncer->rejected_work().list().at(0);
    EXPECT_TRUE(
        done([&](auto d) { bob_->syncer->rejected_work().resume(kBoard, parked.id, d); }).ok());
    executor_.advance(std::chrono::seconds(1));
    EXPECT_TRUE(bob_->syncer->rejected_work().list().empty());
  }

  const Value whole_ = Value::object({{"list", Value::array({"alice's"})}});
  storage::MemoryStorage backup_{executor_};
  host::Host old_{executor_, executor_, random_, backup_};
  host::LoopbackConnector old_connector_{executor_, old_};
  std::unique_ptr<Hyperty> alice_;
  std::unique_ptr<Hyperty> bob_;
  std::optional<DataObject> copy_;
};

TEST_F(OldBackupTest, WhatOthersWroteIsParkedAsNobodysAndNotMadeAnewOnceItIsBack) {
  const std::vector<RejectedEdit> parked = bob_->syncer->rejected_work().list();
  ASSERT_EQ(parked.size(), 1u);
  EXPECT_EQ(parked[0].why.reason(), "lost");
  ASSERT_EQ(parked[0].changes.size(), 1u);
  EXPECT_EQ(parked[0].changes[0].inserted, Value::array({"alice's"}));
  EXPECT_FALSE(parked[0].changes[0].by);
  open();
  ASSERT_EQ(copy_->get(), whole_) << "alice brings it back";
  resume();
  EXPECT_EQ(copy_->get(), whole_);
}

TEST_F(OldBackupTest, WhatNobodyBringsBackIsMadeAnewWhereSomebodySaysSo) {
  // Her data file is lost, too; so is the process that parked it.
  const auto another = std::make_unique<storage::MemoryStorage>(executor_);
  bob_.reset();
  alice_ = hyperty(kAlice, {.storage = another.get()});
  ASSERT_TRUE(done([&](auto d) { alice_->syncer->calls().set_access(kBoard, "open", 0, d); }).ok());
  bob_ = hyperty(kBob, {.storage = &bobs_});
  copy_.emplace(subscribe(*bob_));
  executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(reasons(*bob_), std::vector<std::string>{"lost"});
  resume();
  EXPECT_EQ(copy_->get(), whole_);
  EXPECT_EQ(subscribe(*alice_).get(), whole_);
  alice_.reset();
}

TEST_F(OfflineTest, AsksForNoMoreThanTheHostTakesAtATime) {
  const auto alice = hyperty(kAlice);
  constexpr std::size_t kMany = 3 * host::tuning::kRequestsMax;
  std::size_t made = 0;
  for (std::size_t i = 0; i < kMany; ++i)
    alice->syncer->copies().create(std::string(kBoard) + std::to_string(i), Value::object(), {},
                                   [&](const Result<Object>& object) {
                                     if (object.ok()) ++made;
                                   });
  executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(made, kMany);
}

/// Two devices make an object at one URL, one of them without a line: the first is shared.
class TwoDraftsTest : public OfflineTest {
 protected:
  void meet(Options options = {}, const char* access = "private") {
    phone_ = hyperty(kAlice);
    create(*phone_, real_, {.access = access});
    line_.down = true;
    options.storage = &alices_;
    laptop_ = hyperty(laptop_is_, std::move(options));
    draft_.emplace(create(*laptop_, {{"notes", "a draft"}}));
    line_.down = false;
    executor_.advance(std::chrono::minutes(1));
    EXPECT_EQ(reasons(*laptop_), std::vector<std::string>{"exists"});
  }

  const Value real_ = Value::object({{"notes", "the real ones"}});
  const char* laptop_is_ = kAlice;
  std::unique_ptr<Hyperty> phone_;
  std::unique_ptr<Hyperty> laptop_;
  std::optional<DataObject> draft_;
};

// They went to the object that the hub has there: it was deleted, and opened to everybody.
TEST_F(TwoDraftsTest, WhatIsAskedOfADraftDoesNotConcernTheOther) {
  meet();
  Syncer& laptop = *laptop_->syncer;
  const Result<void> opened =
      done([&](auto d) { laptop.calls().set_access(kBoard, "open", 0, d); });
  EXPECT_EQ(opened.error().reason(), "exists");
  EXPECT_FALSE(done([&](auto d) { laptop.calls().invite(kBoard, kBob, d); }).ok());
  EXPECT_TRUE(done([&](auto d) { laptop.copies().remove(kBoard, d); }).ok());
  EXPECT_TRUE(laptop.copies().urls().empty());
  EXPECT_EQ(subscribe(*laptop_).get(), real_);
  const auto bob = hyperty(kBob);
  EXPECT_FALSE(try_subscribe(*bob).ok());
}

TEST_F(TwoDraftsTest, AValueThatTheOtherDoesNotTakeLeavesTheDraft) {
  laptop_is_ = kBob;
  meet({.on_conflict = [](const Conflict&) { return Resolution::use(Value::object({{"x", 1}})); }});
  EXPECT_EQ(draft_->get(), Value::object({{"notes", "a draft"}}));
}

// The value of somebody else that a refused write had taken the place of was parked as lost, and
// whoever resumed that deleted it.
TEST_F(OfflineTest, ARefusedValueIsAllThatIsParked) {
  const auto alice = hyperty(kAlice);
  const DataObject board = create(*alice, {{"n", 0}}, {.access = "open"});
  const auto set_access = [&](const char* access) {
    ASSERT_TRUE(
        done([&](auto d) { alice->syncer->calls().set_access(kBoard, access, 0, d); }).ok());
  };
  // Whose value stands where both meet depends on the client ids. Nothing is lost of one that does
  // not.
  std::size_t stood = 0;
  for (int round = 1; round <= 10; ++round) {
    storage::MemoryStorage storage(executor_);
    auto bob = hyperty(kBob, {.storage = &storage});
    const DataObject copy = subscribe(*bob);
    line_.down = true;
    bob.reset();
    bob = hyperty(kBob, {.storage = &storage});
    const DataObject offline = subscribe(*bob);
    offline["n"] = -round;
    set_access("owner");
    board["n"] = round;
    line_.down = false;
    executor_.advance(std::chrono::minutes(1));
    const std::vector<std::string> parked = reasons(*bob);
    for (const std::string& reason : parked) ASSERT_EQ(reason, "denied") << "round " << round;
    stood += parked.size();
    EXPECT_EQ(offline["n"].as<int>(), round);
    set_access("open");
  }
  EXPECT_GT(stood, 0U);
}

TEST_F(OfflineTest, WhatAHubLostAndSomebodyMadeAnewIsParked) {
  auto alice = hyperty(kAlice, {.storage = &alices_});
  const Value work = Value::object({{"title", "a year of work"}});
  create(*alice, work);
  alice.reset();
  lead_to_an_empty_hub();
  alice = hyperty(kAlice, {.storage = &alices_});
  executor_.advance(std::chrono::minutes(1));
  EXPECT_EQ(subscribe(*alice).get(), work);
  alice.reset();
  const auto bob = hyperty(kBob);
  create(*bob, {{"title", "new"}});
  alice = hyperty(kAlice, {.storage = &alices_});
  executor_.advance(std::chrono::minutes(1));
  EXPECT_EQ(subscribe(*alice).get(), Value::object({{"title", "new"}}));
  const std::vector<RejectedEdit> parked = alice->syncer->rejected_work().list();
  ASSERT_EQ(parked.size(), 1U);
  EXPECT_EQ(parked[0].why.reason(), "lost");
  ASSERT_EQ(parked[0].changes.size(), 1U);
  EXPECT_EQ(parked[0].changes[0].new_value, Value("a year of work"));
}

TEST_F(OfflineTest, FlushSaysThatAHubDoesNotKnowAnObjectAndHowToShareItAnew) {
  auto alice = hyperty(kAlice, {.storage = &alices_});
  create(*alice, {{"a", 1}});
  alice.reset();
  lead_to_an_empty_hub();
  alice = hyperty(kAlice, {.storage = &alices_});
  const DataObject board = subscribe(*alice);
  board["b"] = 2;
  const auto flush = [&] { return done([&](auto d) { alice->syncer->flush(d); }); };
  const Result<void> flushed = flush();
  ASSERT_FALSE(flushed.ok());
  EXPECT_EQ(flushed.error().code(), Code::kNotFound);
  EXPECT_TRUE(flushed.error().message().starts_with(kBoard)) << flushed.error().message();
  const Value all = Value::object({{"a", 1}, {"b", 2}});
  EXPECT_EQ(board.get(), all);
  ASSERT_TRUE(done([&](auto d) { alice->syncer->copies().unsubscribe(kBoard, d); }).ok());
  EXPECT_EQ(create(*alice, board.get()).get(), all);
  EXPECT_TRUE(flush().ok());
  const Result<Value> there =
      ask<Value>([&](auto d) { alice->syncer->calls().read(kBoard, {}, d); });
  EXPECT_EQ(there.ok() ? *there : Value(), all);
}

/// Whether somebody waits for the answer to unsubscribe, or for save().
class LeavingOfflineTest : public OfflineTest, public ::testing::WithParamInterface<bool> {};

TEST_P(LeavingOfflineTest, TheNextRunKnowsOfIt) {
  auto alice = hyperty(kAlice, {.storage = &alices_});
  create(*alice, {{"a", 1}});
  alice.reset();
  line_.down = true;
  alice = hyperty(kAlice, {.storage = &alices_});
  subscribe(*alice)["b"] = 2;
  settle();
  bool left = false;
  bool saved = false;
  alice->syncer->copies().unsubscribe(kBoard,
                                      [&](const Result<void>& result) { left = result.ok(); });
  executor_.run();
  alice->syncer->copies().save([&](const Result<void>& result) { saved = result.ok(); });
  const bool& answered = GetParam() ? left : saved;
  for (int i = 0; i < 100 && !answered; ++i) executor_.advance(std::chrono::microseconds(100));
  ASSERT_TRUE(answered);
  alice.reset();
  line_.down = false;
  alice = hyperty(kAlice, {.storage = &alices_});
  ASSERT_TRUE(done([&](auto d) { alice->syncer->copies().when_ready(d); }).ok());
  EXPECT_TRUE(alice->syncer->copies().urls().empty());
  EXPECT_EQ(reasons(*alice), std::vector<std::string>{"unsubscribed"});
}
INSTANTIATE_TEST_SUITE_P(Waiting, LeavingOfflineTest, ::testing::Bool());

/// The rules of the object that has the URL already.
class RefusedMergeTest : public OfflineTest, public ::testing::WithParamInterface<const char*> {};

TEST_P(RefusedMergeTest, WhatWasMadeHereWaitsForADecisionAgain) {
  const auto bob = hyperty(kBob);
  line_.down = true;
  const Value mine = {{"mine", 1}, {"later", 2}};
  const auto alice = [&](const Resolution& decision) {
    return hyperty(kAlice, {.storage = &alices_,
                            .on_conflict = [decision](const Conflict&) { return decision; }});
  };
  auto merging = alice(Resolution::merge());
  create(*merging, {{"mine", 1}})["later"] = 2;
  create(*bob, {{"theirs", 1}}, {.access = GetParam()});
  line_.down = false;
  executor_.advance(std::chrono::minutes(1));
  EXPECT_EQ(reasons(*merging), std::vector<std::string>{"exists"});
  EXPECT_EQ(subscribe(*merging).get(), mine);
  ASSERT_TRUE(done([&](auto d) { merging->syncer->copies().save(d); }).ok());
  merging.reset();
  const auto renaming = alice(Resolution::rename("comm://example.org/other"));
  executor_.advance(std::chrono::seconds(1));
  EXPECT_TRUE(renaming->syncer->rejected_work().list().empty());
  const Result<Value> there = ask<Value>(
      [&](auto d) { renaming->syncer->calls().read("comm://example.org/other", {}, d); });
  EXPECT_EQ(there.ok() ? *there : Value(), mine);
}
INSTANTIATE_TEST_SUITE_P(Rules, RefusedMergeTest, ::testing::Values("owner", "private"));

}  // namespace
}  // namespace syncline::sync
