// The fixture of the SQLite adapter's tests.
#pragma once

#include <gtest/gtest.h>
#include <sqlite3.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "adapters/sqlite/sqlite_storage.hpp"
#include "support/temporary_directory.hpp"
#include "support/test_executor.hpp"

namespace syncline::adapters {

/// A record of `size` bytes that differ with `seq`.
inline storage::Record record_of(const std::string& object, std::uint64_t seq,
                                 storage::RecordKind kind, std::size_t size) {
  return {.object = object,
          .seq = seq,
          .kind = kind,
          .author = "hyperty://example.org/alice",
          .time_ms = 1,
          .bytes = Bytes(size, static_cast<std::uint8_t>('a' + seq))};
}

/// Calls that wait for their answer, on files of a directory of their own.
class SqliteStorageTest : public ::testing::Test {
 protected:
  using Opened = Result<std::unique_ptr<SqliteStorage>>;

  Opened open(const SqliteStorage::Options& options = {}) {
    return SqliteStorage::open_directory(directory_.path(), executor_, options);
  }
  std::unique_ptr<SqliteStorage> must_open(const SqliteStorage::Options& options = {}) {
    Opened opened = open(options);
    if (!opened.ok()) ADD_FAILURE() << opened.error().message();
    return opened.ok() ? *std::move(opened) : nullptr;
  }
  Result<storage::Ticket> append(storage::Storage& store,
                                 const std::vector<storage::Record>& records) {
    std::optional<Result<storage::Ticket>> outcome;
    store.append(records,
                 [&](Result<storage::Ticket> result) { outcome.emplace(std::move(result)); });
    EXPECT_TRUE(executor_.run_until([&] { return outcome.has_value(); }));
    return *outcome;
  }
  Result<std::optional<storage::Stored>> load(storage::Storage& store, const std::string& object) {
    std::optional<Result<std::optional<storage::Stored>>> answer;
    store.load(object,
               [&](Result<std::optional<storage::Stored>> result) { answer.emplace(result); });
    EXPECT_TRUE(executor_.run_until([&] { return answer.has_value(); }));
    return *answer;
  }
  Result<void> fold(storage::Storage& store, const std::string& object, std::uint64_t upto,
                    const std::string& snapshot = "state") {
    std::optional<Result<void>> answer;
    store.fold(object, upto, Bytes(snapshot.begin(), snapshot.end()), upto,
               [&](Result<void> result) { answer.emplace(result); });
    EXPECT_TRUE(executor_.run_until([&] { return answer.has_value(); }));
    return *answer;
  }
  std::string database() const { return directory_.file("syncline.db"); }

  /// Changes a closed database behind the storage's back.
  void tamper(const std::string& sql) {
    sqlite3* connection = nullptr;
    ASSERT_EQ(sqlite3_open(database().c_str(), &connection), SQLITE_OK);
    EXPECT_EQ(sqlite3_exec(connection, sql.c_str(), nullptr, nullptr, nullptr), SQLITE_OK)
        << sqlite3_errmsg(connection);
    sqlite3_close(connection);
  }

  test::TemporaryDirectory directory_;
  test::TestExecutor executor_;
};

}  // namespace syncline::adapters
