#include "row_storage.hpp"

#include <gtest/gtest.h>

#include <map>

#include "support/test_executor.hpp"
#include "unit/storage/storage_suite.hpp"

namespace syncline::storage {
namespace {

using browser::Rows;
using browser::RowStorage;

class MapRows final : public Rows {
 public:
  explicit MapRows(Executor& executor) : executor_(executor) {}

  void read(const std::vector<Range>& ranges,
            std::function<void(Result<std::vector<Row>>)> done) override {
    std::vector<Row> found;
    for (const Range& range : ranges) {
      EXPECT_LT(range.first, range.end);
      std::size_t count = 0;
      for (auto row = all.lower_bound(range.first); row != all.lower_bound(range.end); ++row)
        if (range.limit == 0 || count++ < range.limit) found.push_back({row->first, row->second});
    }
    rows_read += found.size();
    executor_.post([done, found] { done(found); });
  }

  void write(const std::vector<Change>& changes, std::function<void(Result<void>)> done) override {
    ++commits;
    if (is_full) return executor_.post([done] { done(storage_error("the storage is full")); });
    for (const Change& change : changes) {
      if (change.end)
        all.erase(all.lower_bound(change.key), all.lower_bound(*change.end));
      else
        all[change.key] = change.value;
    }
    executor_.post([done] { done({}); });
  }

  std::map<std::string, Bytes> all;
  bool is_full = false;
  std::size_t rows_read = 0;
  int commits = 0;

 private:
  Executor& executor_;
};

class RowBackend final : public Backend {
 public:
  std::unique_ptr<Storage> open() override {
    return std::make_unique<RowStorage>(executor, rows, ++runs_);
  }
  bool run_until(const std::function<bool()>& done) override {
    return executor.run_until(done, Duration(0));
  }
  void settle() override { executor.run(); }
  void fail_appends(bool failing) override { rows.is_full = failing; }
  bool measures() const override { return false; }

  test::TestExecutor executor;
  MapRows rows{executor};

 private:
  std::uint32_t runs_ = 0;
};

class RowStorageTest : public StorageSuite {
 protected:
  RowBackend& backend() { return static_cast<RowBackend&>(*backend_); }
};

const BackendCase kRows{"RowStorage", [] { return std::make_unique<RowBackend>(); }};
INSTANTIATE_TEST_SUITE_P(Rows, StorageSuite, ::testing::Values(kRows));
INSTANTIATE_TEST_SUITE_P(Rows, RowStorageTest, ::testing::Values(kRows));

TEST_P(RowStorageTest, UpdatesWithOneSeqKeepTheirOrderAcrossRuns) {
  const std::vector records{update("comm://a/x", 1, "c"), update("comm://a/x", 1, "b"),
                            update("comm://a/x", 1, "a")};
  ASSERT_TRUE(append({records[0], records[1]}).ok());
  storage_ = backend_->open();
  ASSERT_TRUE(append({records[2]}).ok());
  EXPECT_EQ(stored("comm://a/x").tail, records);
}

TEST_P(RowStorageTest, AListOfManyPagesHasEachObjectOnceWithItsHeadAndReadsNoContent) {
  // The first object has one row, so a page ends between the two rows of another.
  std::vector<ListEntry> expected{{"comm://a/0", {}}};
  start({update("comm://a/0", 1)});
  for (int number = 1000; number < 3000; ++number) {
    const std::string url = "comm://a/" + std::to_string(number);
    start({update(url, 1), update(url, 2), head(url, 2, url)});
    expected.push_back({url, bytes_of(url)});
  }
  std::vector<ListEntry> listed;
  storage_->list("comm://a/*", "", 5000, [&](const auto& entries) { listed = entries.value(); });
  backend_->settle();
  EXPECT_EQ(listed, expected);
  EXPECT_LE(backend().rows.rows_read, 2 * expected.size());
  EXPECT_EQ(backend().rows.commits, 1);
}

TEST_P(RowStorageTest, AFailureTakesAFoldBehindAReadWithItAndIsRememberedForAWhile) {
  ASSERT_TRUE(append({update("comm://a/x", 1)}).ok());
  backend_->fail_appends(true);
  storage_->append({update("comm://a/x", 2)}, [&](const auto&) { backend_->fail_appends(false); });
  storage_->load("comm://a/x", [](const auto& loaded) { EXPECT_TRUE(loaded.ok()); });
  EXPECT_FALSE(fold("comm://a/x", 2, "state at 2", 2).ok());
  EXPECT_EQ(stored("comm://a/x"), (Stored{.tail = {update("comm://a/x", 1)}}));
  EXPECT_FALSE(storage_->writable().ok());
  backend().executor.advance(std::chrono::seconds(5));
  EXPECT_TRUE(storage_->writable().ok());
}

TEST_P(RowStorageTest, ATruncatedRowIsDamage) {
  ASSERT_TRUE(append({update("comm://a/x", 1, "content")}).ok());
  backend().rows.all.begin()->second.pop_back();
  EXPECT_EQ(load("comm://a/x").error().reason(), kDamaged);
}

}  // namespace
}  // namespace syncline::storage
