// Damaged SQLite files: automatic repair, check, backup and restore.
#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>
#include <set>

#include "adapters/sqlite/maintenance.hpp"
#include "base/log.hpp"
#include "storage/contents.hpp"
#include "support/seeds.hpp"
#include "unit/adapters/sqlite_fixture.hpp"

namespace syncline::adapters {
namespace {

namespace fs = std::filesystem;
using storage::Record;
using storage::RecordKind;
using storage::Stored;

constexpr std::size_t kPageBytes = 4096;
constexpr std::size_t kStoredObjects = 12;

std::string url_of(std::size_t number) { return "comm://a/" + std::to_string(100 + number); }

std::string read_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

void write_file(const std::string& path, const std::string& bytes) {
  std::ofstream(path, std::ios::binary) << bytes;
}

Result<void> accept_any(const std::string& /*url*/, const Stored& /*stored*/) { return {}; }

class SqliteDamageTest : public SqliteStorageTest {
 protected:
  /// Each object has a head, a snapshot of one or several pages, and two later updates.
  void SetUp() override {
    log::install([](log::Level, std::string_view, std::string_view) {});
    const auto store = must_open();
    for (std::uint64_t seq = 1; seq <= 3; ++seq) {
      std::vector<Record> records;
      for (std::size_t i = 0; i < kStoredObjects; ++i) {
        records.push_back(record_of(url_of(i), seq, RecordKind::kUpdate, 300));
        if (seq == 1) records.push_back(record_of(url_of(i), seq, RecordKind::kHead, 500));
      }
      model_.append(records);
      ASSERT_TRUE(append(*store, records).ok());
    }
    for (std::size_t i = 0; i < kStoredObjects; ++i) {
      const std::string snapshot(i % 6 == 0 ? 3 * kPageBytes : 1000, static_cast<char>('A' + i));
      ASSERT_TRUE(model_.fold(url_of(i), 1, {snapshot.begin(), snapshot.end()}, 1).ok());
      ASSERT_TRUE(fold(*store, url_of(i), 1, snapshot).ok());
    }
  }
  void TearDown() override { log::install({}); }

  /// Replaces the whole data directory.
  void install(const std::string& bytes) {
    for (const auto& file : fs::directory_iterator(directory_.path())) fs::remove_all(file);
    write_file(database(), bytes);
  }
  /// Zeroes the page that holds the snapshot of object 1.
  void damage_a_snapshot_page(const std::string& file) {
    std::string bytes = read_file(file);
    const std::size_t page = bytes.find(std::string(1000, 'B')) / kPageBytes;
    write_file(file, bytes.replace(page * kPageBytes, kPageBytes, kPageBytes, '\0'));
  }
  Findings check(const std::string& file) {
    return check_database(file, accept_any).take_or_throw();
  }
  void expect_model() {
    const auto store = must_open();
    for (std::size_t i = 0; i < kStoredObjects; ++i)
      EXPECT_EQ(load(*store, url_of(i)).value(), model_.load(url_of(i)));
  }

  /// Objects that check names fail to load and can be reset. The others are intact, or lack updates
  /// where check warned of that. All of them accept writes.
  void expect_damage_is_contained() {
    const Findings findings = check(database());
    std::set<std::string> named;
    for (const DamagedObject& object : findings.damaged) named.insert(object.url);
    bool warned = false;
    for (const std::string& problem : findings.problems)
      warned = warned || problem.starts_with("recent updates");
    auto store = must_open({.repairs = true});
    ASSERT_NE(store, nullptr);
    std::vector<Record> writes;
    for (std::size_t i = 0; i < kStoredObjects; ++i) {
      const std::string url = url_of(i);
      const auto found = load(*store, url);
      ASSERT_EQ(!found.ok(), named.contains(url)) << url;
      if (found.ok()) {
        Stored expected = model_.load(url).value_or(Stored{});
        const Stored actual = found->value_or(Stored{});
        if (warned) expected.tail.resize(std::min(expected.tail.size(), actual.tail.size()));
        EXPECT_TRUE(actual == expected) << url;
      } else {
        EXPECT_EQ(found.error().reason(), "damaged");
        writes.push_back(record_of(url, 0, RecordKind::kReset, 10));
      }
      writes.push_back(record_of(url, 4, RecordKind::kUpdate, 10));
    }
    ASSERT_TRUE(append(*store, writes).ok());
    for (std::size_t i = 0; i < kStoredObjects; ++i) ASSERT_TRUE(fold(*store, url_of(i), 4).ok());
    EXPECT_TRUE(store->writable().ok());
    store.reset();
    EXPECT_TRUE(check(database()).damaged.empty());
  }

  void damage_every_page(const std::string& intact, const std::function<char()>& filler) {
    // Page 1 holds the header and the schema; without it the file is refused.
    for (std::size_t page = 1; page < intact.size() / kPageBytes; ++page) {
      SCOPED_TRACE("page " + std::to_string(page + 1));
      std::string bytes = intact;
      for (std::size_t at = 0; at < kPageBytes; ++at) bytes[(page * kPageBytes) + at] = filler();
      install(bytes);
      expect_damage_is_contained();
    }
  }

  storage::Contents model_;
  test::TemporaryDirectory elsewhere_;
  std::string backup_ = elsewhere_.file("backup.db");
};

TEST_F(SqliteDamageTest, AnyZeroedPageAffectsOnlyTheObjectsThatCheckNames) {
  damage_every_page(read_file(database()), [] { return '\0'; });
}

TEST_F(SqliteDamageTest, AnyRandomPageOfAnIndexedFileAffectsOnlyTheObjectsThatCheckNames) {
  const std::uint64_t seed = test::unit_seed();
  SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
  std::mt19937 random(static_cast<unsigned>(seed));
  ASSERT_TRUE(back_up_database(database(), backup_).ok());
  damage_every_page(read_file(backup_), [&] { return static_cast<char>(random()); });
}

TEST_F(SqliteDamageTest, ATruncatedFileLosesOnlyTheObjectsAtItsEnd) {
  const std::string intact = read_file(database());
  install(intact.substr(0, intact.size() - (2 * kPageBytes) - 100));
  const std::size_t damaged = check(database()).damaged.size();
  EXPECT_GT(damaged, 0U);
  EXPECT_LT(damaged, kStoredObjects);
  expect_damage_is_contained();
}

TEST_F(SqliteDamageTest, LostUrlsNeedARepairByTheOperator) {
  const std::string bytes = read_file(database()).substr(0, 2 * kPageBytes);
  install(bytes);
  const Opened opened = open({.repairs = true});
  ASSERT_FALSE(opened.ok());
  EXPECT_NE(opened.error().message().find("check --repair"), std::string::npos)
      << opened.error().message();
  EXPECT_EQ(read_file(database()), bytes);
  EXPECT_TRUE(repair_database(database()).value().findings.urls_lost);
  EXPECT_TRUE(open().ok());
}

TEST_F(SqliteDamageTest, AWriteThatMeetsADamagedPageSucceedsAfterTheRepair) {
  damage_a_snapshot_page(database());
  const std::string damaged = read_file(database());
  const auto store = must_open({.repairs = true});
  EXPECT_TRUE(append(*store, {record_of(url_of(1), 0, RecordKind::kReset, 10)}).ok());
  EXPECT_TRUE(load(*store, url_of(1)).ok());
  EXPECT_TRUE(read_file(database() + ".damaged").substr(kPageBytes) == damaged.substr(kPageBytes));
}

TEST_F(SqliteDamageTest, WithoutRepairADamagedPageMakesTheStoreUnwritable) {
  damage_a_snapshot_page(database());
  const auto store = must_open();
  EXPECT_EQ(load(*store, url_of(1)).error().reason(), "storage");
  EXPECT_TRUE(store->writable().ok());
  EXPECT_EQ(fold(*store, url_of(1), 3).error().reason(), "storage");
  EXPECT_FALSE(store->writable().ok());
}

TEST_F(SqliteDamageTest, ABackupOfAnOpenDatabaseIsRestored) {
  {
    const auto store = must_open();
    const std::vector records{record_of(url_of(0), 4, RecordKind::kUpdate, 10)};
    model_.append(records);
    ASSERT_TRUE(append(*store, records).ok());
    EXPECT_EQ(back_up_database(database(), backup_).value().objects, kStoredObjects);
    ASSERT_TRUE(append(*store, {record_of(url_of(0), 5, RecordKind::kUpdate, 10)}).ok());
    EXPECT_EQ(restore_database(backup_, directory_.path(), accept_any).error().reason(), "in_use");
    fs::copy(directory_.path(), elsewhere_.file("crashed"));
  }
  // The write-ahead log of a crashed process stays with the file that it belongs to.
  fs::remove_all(directory_.path());
  fs::rename(elsewhere_.file("crashed"), directory_.path());
  const Replacement restored = restore_database(backup_, directory_.path(), accept_any).value();
  expect_model();
  const auto previous = SqliteStorage::open_file(restored.previous, executor_, {}).take_or_throw();
  EXPECT_EQ(load(*previous, url_of(0)).value().value_or(Stored{}).tail.size(), 4U);
}

TEST_F(SqliteDamageTest, ADamagedBackupIsNotRestored) {
  ASSERT_TRUE(back_up_database(database(), backup_).ok());
  const std::string intact = read_file(backup_);
  std::string flipped = intact;
  flipped[flipped.find(std::string(1000, 'B'))] = 'b';
  const std::string before = read_file(database());
  for (const std::string& bytes :
       {flipped, intact.substr(0, intact.size() / 2), std::string(), std::string("text")}) {
    write_file(backup_, bytes);
    EXPECT_FALSE(restore_database(backup_, directory_.path(), accept_any).ok());
    EXPECT_TRUE(read_file(database()) == before);
    EXPECT_EQ(std::distance(fs::directory_iterator(directory_.path()), {}), 1);
  }
}

TEST_F(SqliteDamageTest, ABackupReplacesOnlyAnEarlierBackupAndOnlyWithIntactData) {
  write_file(backup_, "notes");
  EXPECT_EQ(back_up_database(database(), backup_).error().reason(), "exists");
  EXPECT_EQ(back_up_database(database(), database()).error().reason(), "exists");
  fs::remove(backup_);
  ASSERT_TRUE(back_up_database(database(), backup_).ok());
  EXPECT_TRUE(back_up_database(database(), backup_).ok());

  damage_a_snapshot_page(database());
  EXPECT_EQ(back_up_database(database(), backup_).error().reason(), "exists");
  EXPECT_TRUE(check(backup_).clean());
  const std::string partial = elsewhere_.file("partial.db");
  const std::size_t damaged = back_up_database(database(), partial).value().damaged.size();
  EXPECT_GT(damaged, 0U);
  EXPECT_EQ(
      restore_database(partial, directory_.path(), accept_any).value().findings.damaged.size(),
      damaged);
  expect_damage_is_contained();
}

}  // namespace
}  // namespace syncline::adapters
