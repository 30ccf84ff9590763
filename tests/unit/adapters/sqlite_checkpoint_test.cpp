// Checkpoints beside another program that commits, as Litestream does.
#include <gtest/gtest.h>
#include <sqlite3.h>

#include <functional>
#include <string>

#include "adapters/sqlite/database.hpp"
#include "support/temporary_directory.hpp"

namespace syncline::adapters {
namespace {

/// A VFS that calls `on_start` in the checkpoints of the first file that it opens. SQLite calls
/// xUnfetch between reading a changed header of the log and deciding what to copy.
class CheckpointHook {
 public:
  static constexpr const char* kName = "checkpoint-hook";
  static inline std::function<void()> on_start;

  CheckpointHook() : vfs_(*sqlite3_vfs_find(nullptr)) {
    methods_ = {};
    vfs_.zName = kName;
    vfs_.xOpen = [](sqlite3_vfs*, const char* path, sqlite3_file* file, int flags, int* used) {
      sqlite3_vfs* const system = sqlite3_vfs_find(nullptr);
      const int code = system->xOpen(system, path, file, flags, used);
      if (code != SQLITE_OK || methods_.iVersion != 0) return code;
      methods_ = *file->pMethods;
      methods_.xUnfetch = [](sqlite3_file*, sqlite3_int64, void*) {
        if (on_start) on_start();
        return SQLITE_OK;
      };
      file->pMethods = &methods_;
      return code;
    };
    sqlite3_vfs_register(&vfs_, 0);
  }
  ~CheckpointHook() {
    on_start = nullptr;
    sqlite3_vfs_unregister(&vfs_);
  }
  CheckpointHook(const CheckpointHook&) = delete;
  CheckpointHook& operator=(const CheckpointHook&) = delete;

 private:
  static inline sqlite3_io_methods methods_;
  sqlite3_vfs vfs_;
};

/// Runs `checkpoint` on a log that is fully copied. Another connection commits at the start of the
/// `nth` checkpoint in it, which resets the log. Expects that no commit is lost.
void race_with_reset(int nth, const std::function<void(Database&)>& checkpoint) {
  const test::TemporaryDirectory directory;
  const std::string path = directory.path() + "/race.db";
  const CheckpointHook hook;
  Database hub =
      Database::open(path, Database::Mode::kReadWriteCreate, CheckpointHook::kName).take_or_throw();
  hub.execute("PRAGMA journal_mode=WAL; CREATE TABLE bulk(x)").or_throw();
  Database other = Database::open(path, Database::Mode::kReadWrite, {}).take_or_throw();
  other.execute("INSERT INTO bulk VALUES(randomblob(100000))").or_throw();
  other.checkpoint().or_throw();

  // With the write lock taken, SQLite makes any checkpoint a passive one.
  other.execute("BEGIN IMMEDIATE").or_throw();
  CheckpointHook::on_start = [&] {
    if (--nth == 0) other.execute("INSERT INTO bulk VALUES(1); COMMIT").or_throw();
  };
  checkpoint(hub);
  CheckpointHook::on_start = nullptr;
  if (nth > 0) GTEST_SKIP() << "this build of SQLite does not call xUnfetch";

  other.execute("INSERT INTO bulk VALUES(randomblob(200000))").or_throw();
  EXPECT_TRUE(hub.truncate_log().take_or_throw());
  Database later = Database::open(path, Database::Mode::kReadOnly, {}).take_or_throw();
  EXPECT_EQ(later.query_integer("SELECT count(*) FROM bulk").take_or_throw(), 3);
  EXPECT_EQ(later.query_text("PRAGMA integrity_check").take_or_throw(), "ok");
}

TEST(SqliteCheckpoint, LosesNoCommitIfAnotherProgramResetsTheLog) {
  race_with_reset(1, [](Database& hub) { hub.checkpoint().or_throw(); });
}

TEST(SqliteCheckpoint, TruncatingLosesNoCommitIfAnotherProgramResetsTheLog) {
  for (const int nth : {1, 2})
    race_with_reset(nth, [](Database& hub) { static_cast<void>(hub.truncate_log().value()); });
}

}  // namespace
}  // namespace syncline::adapters
