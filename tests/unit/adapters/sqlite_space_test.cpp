// Disk space of SqliteStorage: returning it, running out of it, and SQLite's limit for one value.
#include <chrono>
#include <filesystem>
#include <thread>

#include "adapters/sqlite/maintenance.hpp"
#include "unit/adapters/faulty_vfs.hpp"
#include "unit/adapters/sqlite_fixture.hpp"

namespace syncline::adapters {
namespace {

using storage::RecordKind;
using storage::Stored;

constexpr std::size_t kLargeBytes = std::size_t{4} << 20;
constexpr std::size_t kSmallBytes = std::size_t{256} << 10;

/// Waits for the writer thread, whose timers run on real time.
bool eventually(const std::function<bool()>& condition) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (!condition() && std::chrono::steady_clock::now() < end)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  return condition();
}

class SqliteSpaceTest : public SqliteStorageTest {
 protected:
  std::uintmax_t log_bytes() const {
    return std::filesystem::exists(database() + "-wal")
               ? std::filesystem::file_size(database() + "-wal")
               : 0;
  }
  std::uintmax_t bytes() const { return std::filesystem::file_size(database()) + log_bytes(); }

  void store_large_and_small() {
    const auto store = must_open();
    ASSERT_TRUE(
        append(*store, {record_of("comm://a/large", 1, RecordKind::kUpdate, kLargeBytes), small_})
            .ok());
  }
  /// Syncline 0.1.0 created its files without auto-vacuum.
  void make_file_of_first_release() { tamper("PRAGMA auto_vacuum=NONE; VACUUM"); }
  void expect_small_is_intact(storage::Storage& store) {
    EXPECT_EQ(load(store, small_.object).value().value_or(Stored{}).tail, std::vector{small_});
  }

  storage::Record small_ = record_of("comm://a/small", 1, RecordKind::kUpdate, 10'000);
};

TEST_F(SqliteSpaceTest, DroppedContentIsReturnedWhileOpen) {
  for (const bool first_release : {false, true}) {
    std::filesystem::remove(database());
    store_large_and_small();
    if (first_release) make_file_of_first_release();
    const auto store = must_open();
    ASSERT_GT(bytes(), kLargeBytes);
    ASSERT_TRUE(fold(*store, "comm://a/large", 1).ok());
    EXPECT_TRUE(eventually([&] { return bytes() < kSmallBytes; })) << bytes();
    expect_small_is_intact(*store);
    EXPECT_TRUE(append(*store, {record_of("comm://a/large", 2, RecordKind::kUpdate, 50'000)}).ok());
    const auto accept = [](const std::string&, const Stored&) { return Result<void>(); };
    EXPECT_TRUE(check_database(database(), accept).value().clean());
  }
}

TEST_F(SqliteSpaceTest, DroppedContentIsReturnedOnClosing) {
  store_large_and_small();
  ASSERT_TRUE(fold(*must_open(), "comm://a/large", 1).ok());
  EXPECT_LT(bytes(), kSmallBytes);
}

TEST_F(SqliteSpaceTest, FreePagesOfTheFirstReleaseAreReturnedOnOpening) {
  store_large_and_small();
  make_file_of_first_release();
  tamper("DELETE FROM log WHERE id = 1");
  ASSERT_GT(bytes(), kLargeBytes);
  const auto store = must_open();
  EXPECT_LT(bytes(), kSmallBytes);
  expect_small_is_intact(*store);
}

TEST_F(SqliteSpaceTest, TheWriteAheadLogShrinksAfterALargeWrite) {
  const auto store = must_open();
  ASSERT_TRUE(append(*store, {record_of("comm://a/x", 1, RecordKind::kUpdate, kLargeBytes)}).ok());
  EXPECT_TRUE(eventually([&] { return log_bytes() == 0; })) << log_bytes();
}

TEST_F(SqliteSpaceTest, StoragesThatShareAFileEachGetTheirOwnOutcomes) {
  test::FaultyVfs vfs;
  auto first = must_open({.vfs = vfs.name()});
  const auto second = first->share_with(executor_);
  std::vector<int> stored(2);
  int outcomes = 0;
  const auto append_to_both = [&](std::uint64_t seq) {
    for (const std::size_t i : {0U, 1U}) {
      (i == 0 ? first : second)
          ->append({record_of("comm://a/" + std::to_string(i), seq, RecordKind::kUpdate, 10)},
                   [&, i](const Result<storage::Ticket>& result) {
                     ++outcomes;
                     stored[i] += result.ok() ? 1 : 0;
                   });
    }
  };
  vfs.full = true;
  for (std::uint64_t seq = 1; seq <= 20; ++seq) append_to_both(seq);
  ASSERT_TRUE(executor_.run_until([&] { return outcomes == 40; }));
  EXPECT_EQ(stored, (std::vector{0, 0}));
  // Waits until the writer has skipped the failed appends.
  ASSERT_TRUE(load(*second, "comm://a/0").ok());

  vfs.full = false;
  for (std::uint64_t seq = 21; seq <= 40; ++seq) append_to_both(seq);
  EXPECT_EQ(load(*second, "comm://a/0").value().value().tail.size(), 20U);
  EXPECT_EQ(stored, (std::vector{20, 20}));

  first.reset();
  EXPECT_TRUE(append(*second, {small_}).ok());
}

TEST_F(SqliteSpaceTest, AFullDiskIsReportedUntilThereIsSpaceAgain) {
  test::FaultyVfs vfs;
  const auto store = must_open({.vfs = vfs.name()});
  EXPECT_TRUE(store->writable().ok());
  vfs.full = true;
  ASSERT_FALSE(append(*store, {small_}).ok());
  EXPECT_FALSE(store->writable().ok());
  vfs.full = false;
  EXPECT_TRUE(eventually([&] { return store->writable().ok(); })) << "without any further write";
}

TEST_F(SqliteSpaceTest, ASmallWriteDoesNotHideAFullDisk) {
  const auto store = must_open({.pages_max = 100});
  ASSERT_FALSE(append(*store, {record_of("comm://a/x", 1, RecordKind::kUpdate, kLargeBytes)}).ok());
  ASSERT_TRUE(append(*store, {small_}).ok());
  EXPECT_FALSE(store->writable().ok());
}

TEST_F(SqliteSpaceTest, ASnapshotMayExceedTheLimitForOneValue) {
  constexpr int kLimit = 20'000;
  const auto store = must_open({.value_bytes_max = kLimit});
  std::uint64_t seq = 0;
  for (const int size : {5 * kLimit, kLimit - 64, kLimit, 2 * (kLimit - 64), 10}) {
    ++seq;
    std::string snapshot;
    for (int at = 0; at < size; ++at) snapshot += static_cast<char>(at % 251);
    for (const char* url : {"comm://a/x", "comm://a/y"}) {
      ASSERT_TRUE(append(*store, {record_of(url, seq, RecordKind::kUpdate, 10)}).ok());
      ASSERT_TRUE(fold(*store, url, seq, url + snapshot.substr(10)).ok()) << size;
    }
    for (const char* url : {"comm://a/x", "comm://a/y"})
      EXPECT_TRUE(text_of(load(*store, url).value().value_or(Stored{}).snapshot) ==
                  url + snapshot.substr(10))
          << size;
  }
}

TEST_F(SqliteSpaceTest, ALargeSnapshotIsReadBackAndReplacedWhole) {
  constexpr const char* kUrl = "comm://a/x";
  const auto store = must_open({});
  std::uint64_t seq = 0;
  for (const std::size_t size : {5 * kLargeBytes, 4 * kLargeBytes + 1, 4 * kLargeBytes}) {
    ASSERT_TRUE(append(*store, {record_of(kUrl, ++seq, RecordKind::kUpdate, 10)}).ok());
    std::string snapshot(size, '\0');
    for (std::size_t at = 0; at < size; ++at) snapshot[at] = static_cast<char>((at + seq) % 251);
    ASSERT_TRUE(fold(*store, kUrl, seq, snapshot).ok()) << size;
    EXPECT_TRUE(text_of(load(*store, kUrl).value().value_or(Stored{}).snapshot) == snapshot)
        << size;
  }
}

}  // namespace
}  // namespace syncline::adapters
