// The rows that SqliteStorage keeps for queries.
#include "sqlite_fixture.hpp"

namespace syncline::adapters {
namespace {

class SqliteRows : public SqliteStorageTest {
 protected:
  static constexpr const char* kUrl = "comm://example.org/issue";

  SqliteRows() { write(storage::RecordKind::kHead); }

  void write(storage::RecordKind kind = storage::RecordKind::kUpdate, std::size_t size = 10) {
    seq_ += kind == storage::RecordKind::kUpdate ? 1 : 0;
    ASSERT_TRUE(append(*store_, {record_of(kUrl, seq_, kind, size)}).ok());
  }
  storage::SmallPage read() {
    std::optional<storage::SmallPage> page;
    store_->row_store()->read_small({kUrl}, [&page](Result<storage::SmallPage> result) {
      page = std::move(result).take_or_throw();
    });
    EXPECT_TRUE(executor_.run_until([&page] { return page.has_value(); }));
    return page.value_or(storage::SmallPage());
  }
  /// Returns whether the object has the row afterwards.
  bool store_row(storage::SmallPage page) {
    page.objects.at(0).row = {1, 2, 3};
    store_->row_store()->store_rows(std::move(page));
    return has_row();
  }
  /// Closing completes the writer's work.
  bool has_row() {
    store_.reset();
    store_ = must_open();
    std::vector<Bytes> rows;
    store_->row_store()->read_rows(
        {"comm://a", kUrl, "comm://z"},
        [&rows](Result<std::vector<Bytes>> result) { rows = std::move(result).take_or_throw(); });
    EXPECT_TRUE(executor_.run_until([&rows] { return !rows.empty(); }));
    EXPECT_TRUE(rows.at(0).empty() && rows.at(2).empty());
    return !rows.at(1).empty();
  }

  std::unique_ptr<SqliteStorage> store_ = must_open();
  std::uint64_t seq_ = 0;
};

TEST_F(SqliteRows, EachKindOfWriteDeletesTheRow) {
  for (const auto kind : {storage::RecordKind::kUpdate, storage::RecordKind::kHead}) {
    ASSERT_TRUE(store_row(read()));
    write(kind);
    EXPECT_FALSE(has_row());
  }
  ASSERT_TRUE(store_row(read()));
  ASSERT_TRUE(fold(*store_, kUrl, seq_).ok());
  EXPECT_FALSE(has_row());
  ASSERT_TRUE(store_row(read()));
  write(storage::RecordKind::kReset);
  EXPECT_FALSE(has_row());
}

TEST_F(SqliteRows, ARowThatWasReadBeforeAWriteIsNotStored) {
  const storage::SmallPage before = read();
  write();
  EXPECT_FALSE(store_row(before));
}

TEST_F(SqliteRows, ADamagedRowIsIgnored) {
  ASSERT_TRUE(store_row(read()));
  store_.reset();
  tamper("UPDATE query_row SET bytes = x'010204'");
  EXPECT_FALSE(has_row());
}

TEST_F(SqliteRows, ALargeObjectIsLeftOut) {
  write(storage::RecordKind::kUpdate, 2 * storage::kSmallStoredBytes);
  EXPECT_TRUE(read().objects.empty());
}

}  // namespace
}  // namespace syncline::adapters
