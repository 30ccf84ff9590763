// The journal between a replica and a storage that may fail.
#include "sync/queue/journal.hpp"

#include <gtest/gtest.h>

#include "names.hpp"
#include "slow_reads.hpp"
#include "sync/replica_store.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

constexpr const char* kUrl = "comm://example.org/o";

SharedBytes some_update() {
  crdt::Doc doc({.client = 7});
  crdt::Map(**doc.root("data", crdt::TypeKind::kMap)).set("a", Value(1));
  return share(doc.encode_state_as_update_v1());
}

/// Returns a state of about that size, which compresses to almost nothing.
SharedBytes state_of_size(std::size_t bytes) {
  crdt::Doc doc({.client = 8});
  crdt::Map(**doc.root("data", crdt::TypeKind::kMap)).set("b", Value(std::string(bytes, 'b')));
  return share(doc.encode_state_as_update_v1());
}

class JournalTest : public ::testing::Test {
 protected:
  std::shared_ptr<Journal> journal() { return std::make_shared<Journal>(ports_, kUrl); }
  static Made made(std::uint64_t number) {
    return {.number = number, .relayed = false, .update = some_update()};
  }
  Kept stored() {
    Result<Kept> kept = Error(Code::kInternal, "not asked");
    storage_.load(kUrl, [&](Result<std::optional<storage::Stored>> found) {
      if (found.ok() && *found) kept = read_kept(**found);
    });
    executor_.run();
    EXPECT_TRUE(kept.ok()) << kept.error().message();
    return kept.ok() ? *std::move(kept) : Kept();
  }
  storage::Stored rows() {
    storage::Stored all;
    storage_.load(kUrl, [&](Result<std::optional<storage::Stored>> found) { all = **found; });
    executor_.run();
    return all;
  }
  /// Returns whether the entry has caused a snapshot.
  bool folds(Journal& journal, const JournalEntry& entry) {
    journal.write({entry});
    executor_.run();
    return rows().tail.empty();
  }
  Result<void> open(const std::string& identity, std::vector<std::string>* urls = nullptr) {
    ReplicaStore store(ports_);
    Result<void> result = Error(Code::kInternal, "no answer");
    const auto visit = [urls](const std::string& url, const Kept&) {
      if (urls != nullptr) urls->push_back(url);
    };
    store.open(identity, visit, [&](const Result<void>& opened) { result = opened; });
    executor_.run();
    return result;
  }

  test::TestExecutor executor_;
  storage::MemoryStorage storage_{executor_};
  JournalPorts ports_{.executor = executor_, .clock = executor_, .storage = storage_};
};

TEST_F(JournalTest, WhatABatchGathersIsAppendedAtOnce) {
  const auto one = journal();
  {
    const Journal::Batch outer(one);
    const Journal::Batch inner(one);
    one->write({made(1)});
    one->write({made(2)});
  }
  executor_.run();
  // Tickets count the appends.
  const storage::Record other{.object = "other", .seq = 0, .kind = storage::RecordKind::kHead};
  EXPECT_EQ(storage_.append({other}, [](const Result<storage::Ticket>&) {}), 2u);
  EXPECT_EQ(stored().queue.size(), 2u);
}

TEST_F(JournalTest, AFailingStorageIsTriedAgainAndNothingIsMissing) {
  const auto one = journal();
  one->write({made(1)}, {.owner = kAlice});
  executor_.run();
  storage_.fail_appends(storage::storage_error("full"));
  one->write({made(2)});
  one->write({made(3)});
  std::optional<Result<void>> saved;
  one->saved([&](Result<void> result) { saved = result; });
  executor_.run();
  ASSERT_TRUE(saved);
  EXPECT_EQ(saved->error().reason(), "storage");
  one->write({made(4)});
  executor_.advance(tuning::kRetryMost);
  // What is read back has it all, stored or not.
  std::optional<Kept> recalled;
  one->recall([&](Result<Kept> kept) { recalled = *std::move(kept); });
  executor_.run();
  ASSERT_TRUE(recalled);
  EXPECT_EQ(recalled->queue.size(), 4u);
  storage_.fail_appends(std::nullopt);
  saved.reset();
  one->saved([&](Result<void> result) { saved = result; });
  executor_.advance(2 * tuning::kRetryMost);
  ASSERT_TRUE(saved && saved->ok());
  const Kept kept = stored();
  ASSERT_EQ(kept.queue.size(), 4u);
  EXPECT_EQ(kept.queue.back().number, 4u);
  EXPECT_EQ(kept.facts.owner, kAlice);
}

// A data file lost hundreds of writes that save() had confirmed, each time its journal was folded.
TEST_F(JournalTest, WhatBecomesDurableWhileItIsReadBackIsNotMissing) {
  SlowReads storage(executor_);
  const auto one = std::make_shared<Journal>(
      JournalPorts{.executor = executor_, .clock = executor_, .storage = storage}, kUrl);
  one->write({made(1)}, {.owner = kAlice});
  executor_.run();
  std::optional<Result<Kept>> recalled;
  one->recall([&](Result<Kept> kept) { recalled.emplace(std::move(kept)); });
  one->write({made(2)});
  executor_.run();
  EXPECT_FALSE(recalled);
  one->write({made(3)});
  executor_.advance(std::chrono::milliseconds(1));
  ASSERT_TRUE(recalled);
  ASSERT_TRUE(recalled->ok()) << recalled->error().message();
  EXPECT_EQ((*recalled)->queue.size(), 3u);
  EXPECT_EQ((*recalled)->facts.owner, kAlice);
}

TEST_F(JournalTest, AFieldsChangeWritesNoMoreThanItself) {
  const auto one = journal();
  crdt::Doc large({.client = 9});
  crdt::Map map(**large.root("data", crdt::TypeKind::kMap));
  for (int i = 0; i < 3000; ++i) map.set("key " + std::to_string(i), "some value");
  one->write({Reset{.position = 1, .state = share(large.encode_state_as_update_v1())}});
  executor_.run();
  one->write({made(1)});
  storage_.load(kUrl, [&](const Result<std::optional<storage::Stored>>& found) {
    ASSERT_FALSE((*found)->tail.empty());
    EXPECT_LT((*found)->tail.back().bytes.size(), 64u);
  });
  executor_.run();
  EXPECT_EQ(stored().queue.size(), 1u);
}

TEST_F(JournalTest, ALongJournalIsFolded) {
  const auto one = journal();
  crdt::Doc doc({.client = 7});
  crdt::Map map(**doc.root("data", crdt::TypeKind::kMap));
  for (std::uint64_t i = 1; i <= 4000; ++i) {
    const crdt::StateVector before = doc.state_vector();
    map.set("a", Value(i));
    one->write(
        {Came{.position = i, .by = "", .update = share(doc.encode_state_as_update_v1(before))}});
    executor_.run();
  }
  std::size_t rows = 0;
  storage_.load(kUrl, [&](const Result<std::optional<storage::Stored>>& found) {
    rows = (*found)->tail.size();
    EXPECT_FALSE((*found)->snapshot.empty());
  });
  executor_.run();
  EXPECT_LT(rows, 4000u);
  const Kept kept = stored();
  EXPECT_EQ(kept.position, 4000u);
  EXPECT_EQ(crdt::Map(**base_document(kept, 0)->root("data", crdt::TypeKind::kMap)).size(), 1u);
}

TEST_F(JournalTest, SnapshotsAreAsRareAsTheUncompressedObjectIsLarge) {
  const auto one = journal();
  ASSERT_TRUE(folds(*one, Reset{.position = 1, .state = state_of_size(1'000'000)}));
  const Came update{.position = 2, .by = "", .update = state_of_size(100'000)};
  for (int n = 1; n <= 30; ++n) EXPECT_EQ(folds(*one, update), n % 10 == 0) << n;
}

TEST_F(JournalTest, RebuildsShareASnapshotUnlessTheObjectShrinks) {
  const auto one = journal();
  const Reset rebuild{.position = 1, .state = state_of_size(1'000'000)};
  for (int n = 0; n < 8; ++n) EXPECT_EQ(folds(*one, rebuild), n % 3 == 0) << n;
  EXPECT_TRUE(folds(*one, Reset{.position = 2, .state = some_update()}));
}

TEST_F(JournalTest, TheEntriesOfManyShortRunsAreFolded) {
  const Came update{
      .position = 1, .by = "", .update = state_of_size(tuning::kJournalFoldBytes / 8)};
  ASSERT_FALSE(folds(*journal(), update));
  for (int run = 2; run <= 24; ++run)
    EXPECT_EQ(folds(*std::make_shared<Journal>(ports_, kUrl, stored(), rows()), update),
              run % 8 == 0)
        << run;
}

TEST_F(JournalTest, AnObjectThatIsLeftTakesNoRoom) {
  crdt::Doc doc({.client = 7});
  crdt::Map(**doc.root("data", crdt::TypeKind::kMap)).set("a", Value(std::string(100'000, 'a')));
  const auto one = journal();
  one->write({Came{.position = 1, .by = "", .update = share(doc.encode_state_as_update_v1())}});
  executor_.run();
  one->write({Reset{.position = 0, .state = share({})}});
  executor_.run();
  std::size_t bytes = 0;
  storage_.load(kUrl, [&](const Result<std::optional<storage::Stored>>& found) {
    bytes = (*found)->snapshot.size();
    for (const storage::Record& record : (*found)->tail) bytes += record.bytes.size();
  });
  executor_.run();
  EXPECT_LT(bytes, 100u);
}

TEST_F(JournalTest, ADamagedObjectDoesNotTakeTheOthersWithIt) {
  ASSERT_TRUE(open(kAlice).ok());
  const auto one = journal();
  one->write({made(1)});
  const std::string other = "comm://example.org/damaged";
  storage_.append({{.object = other, .kind = storage::RecordKind::kHead, .bytes = {0xff}}},
                  [](const Result<storage::Ticket>&) {});
  executor_.run();
  ReplicaStore store(ports_);
  std::size_t objects = 0;
  store.open(
      kAlice, [&](const std::string&, const Kept&) { ++objects; },
      [](const Result<void>& opened) { EXPECT_TRUE(opened.ok()); });
  executor_.run();
  EXPECT_EQ(objects, 1u);
  EXPECT_EQ(store.damaged(kUrl), nullptr);
  ASSERT_NE(store.damaged(other), nullptr);
  EXPECT_NE(store.damaged(other)->message().find(other), std::string::npos);
}

TEST_F(JournalTest, ADataFileBelongsToOneIdentity) {
  ASSERT_TRUE(open(kAlice).ok());
  const auto one = journal();
  one->write({made(1)});
  executor_.run();
  std::vector<std::string> objects;
  ASSERT_TRUE(open(kAlice, &objects).ok());
  ASSERT_EQ(objects.size(), 1u);
  EXPECT_EQ(objects[0], kUrl);
  EXPECT_EQ(open("hyperty://example.org/bob").error().reason(), "other_identity");
}

TEST_F(JournalTest, AHostsStoreIsNoDataFile) {
  const storage::Record head{.object = kUrl, .kind = storage::RecordKind::kHead, .bytes = {1}};
  storage_.append({head}, [](const Result<storage::Ticket>&) {});
  EXPECT_EQ(open(kAlice).error().reason(), "other_use");
}

}  // namespace
}  // namespace syncline::sync
