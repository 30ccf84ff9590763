#include "adapters/sqlite/maintenance.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <system_error>
#include <utility>

#include "adapters/os/file.hpp"
#include "adapters/os/path.hpp"
#include "adapters/os/system.hpp"
#include "adapters/sqlite/file_lock.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/repair.hpp"
#include "adapters/sqlite/salvage.hpp"
#include "adapters/sqlite/schema.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters {
namespace {

namespace fs = std::filesystem;

bool same_file(const std::string& one, const std::string& other) {
  std::error_code failed;
  return fs::equivalent(os::to_path(one), os::to_path(other), failed);
}

SalvageVisitor verifying(const VerifyObject& verify) {
  return [&verify](Salvaged& object) -> Result<void> {
    if (!object.damage.problem.empty()) return {};
    Result<void> valid = verify(object.damage.url, object.stored);
    if (valid.ok() || valid.error().code() != Code::kMalformed) return valid;
    object.damage.problem = valid.error().message();
    object.damage.as_written = true;
    return {};
  };
}

/// The first few complaints of SQLite's own check of pages and indexes.
Result<std::vector<std::string>> check_structure(Database& database) {
  std::vector<std::string> problems;
  SYNCLINE_TRY_ASSIGN(check, database.prepare("PRAGMA integrity_check(10)"));
  Result<bool> row = check.step();
  for (; row.ok() && *row; row = check.step()) {
    std::istringstream lines{std::string(check.text(0))};
    for (std::string line; std::getline(lines, line);)
      if (line != "ok" && !line.starts_with("***")) problems.push_back("SQLite reports: " + line);
  }
  if (!row.ok() && !is_corruption(row.error())) return row.error();
  if (!row.ok() && problems.empty()) problems.emplace_back("SQLite reports a damaged page");
  return problems;
}

/// A program that replicates the database would mix its old pages with the new ones.
Result<void> check_not_open(const std::string& file) {
  // Each connection maps this file.
  if (!file_exists(file + "-shm")) return {};
  Result<Database> database = Database::open(file, Database::Mode::kReadWrite, {});
  if (!database.ok()) return {};
  database->keep_log_on_close(true);
  if (!database->is_open_elsewhere()) return {};
  return Error(Code::kConflict, "in_use",
               "another program, such as Litestream or a backup, has " + file +
                   " open, so nothing was changed: stop it first");
}

Result<void> move_drain(const std::string& file, const std::string& previous) {
  if (!file_exists(file + "-drain")) return {};
  std::error_code failed;
  fs::rename(os::to_path(file + "-drain"), os::to_path(previous + "-drain"), failed);
  if (failed) return not_writable(previous + "-drain", failed.message());
  sync_directory(folder_of(file));
  return {};
}

/// Puts `replacement` at `file`, and the old database with its write-ahead log at `previous`. Some
/// database has the name `file` at every moment.
Result<void> swap_in(ScratchFile& replacement, const std::string& file,
                     const std::string& previous) {
  std::error_code failed;
  std::error_code ignored;
  if (file_exists(file)) {
    fs::create_hard_link(os::to_path(file), os::to_path(previous), failed);
    if (failed) fs::copy_file(os::to_path(file), os::to_path(previous), failed);
  }
  const bool has_log = file_exists(file + "-wal");
  if (!failed && has_log)
    fs::rename(os::to_path(file + "-wal"), os::to_path(previous + "-wal"), failed);
  if (failed) {
    fs::remove(os::to_path(previous), ignored);
    return not_writable(previous, failed.message());
  }
  fs::remove(os::to_path(file + "-shm"), ignored);
  sync_directory(folder_of(file));
  Result<void> moved = replacement.move_to(file);
  // Last: after a crash, a hub rejects a backup with a drain, but would not miss the old one's.
  if (moved.ok()) return move_drain(file, previous);
  if (has_log) fs::rename(os::to_path(previous + "-wal"), os::to_path(file + "-wal"), failed);
  if (!failed) fs::remove(os::to_path(previous), ignored);
  return moved;
}

}  // namespace

Result<std::string> find_database(const std::string& path) {
  std::error_code failed;
  const std::string file = fs::is_directory(os::to_path(path), failed) ? database_in(path) : path;
  if (fs::is_regular_file(os::to_path(file), failed)) return followed(file);
  return Error(Code::kNotFound,
               "cannot read " + file + ": " + (failed ? failed.message() : "not a regular file"));
}

Result<Findings> check_database(const std::string& file, const VerifyObject& verify,
                                const KeySelection& select, const VerifyRow& verify_row) {
  SYNCLINE_TRY_ASSIGN(database, open_for_inspection(file));
  if (select) return salvage(database, verifying(verify), select);
  SYNCLINE_TRY_ASSIGN(structure, check_structure(database));
  const auto visit = [&, verify_object = verifying(verify)](Salvaged& object) -> Result<void> {
    SYNCLINE_TRY(verify_object(object));
    if (verify_row && !object.query_row.empty() && object.damage.problem.empty() &&
        !verify_row(object.stored, object.query_row))
      structure.push_back("the row that queries keep of " + object.damage.url + " is out of date");
    return {};
  };
  SYNCLINE_TRY_ASSIGN(findings, salvage(database, visit));
  findings.problems.insert(findings.problems.begin(), structure.begin(), structure.end());
  return std::move(findings);
}

Result<void> read_database(const std::string& file,
                           const std::function<void(const KeyReader&)>& use) {
  SYNCLINE_TRY_ASSIGN(database, open_for_inspection(file));
  return salvage_keys(database, use);
}

std::size_t count_objects(const std::string& file) {
  Result<Database> database = open_for_inspection(file);
  if (!database.ok()) return 0;
  const Result<Findings> findings = salvage(*database, [](Salvaged&) { return Result<void>(); });
  return findings.ok() ? findings->objects : 0;
}

Result<Replacement> repair_database(const std::string& file) {
  SYNCLINE_TRY_ASSIGN(lock, FileLock::acquire(file + ".lock"));
  SYNCLINE_TRY(lock.extend_to(file));
  SYNCLINE_TRY(check_not_open(file));
  SYNCLINE_TRY_ASSIGN(database, open_for_repair(file, {}));
  SYNCLINE_TRY_ASSIGN(repaired, repair(database, RepairMode::kForced));
  return Replacement{std::move(repaired.findings), std::move(repaired.original)};
}

Result<Findings> back_up_database(const std::string& file, const std::string& backup,
                                  const KeySelection& select) {
  const std::string target = followed(backup);
  const bool replaces = file_exists(target);
  if (replaces && (same_file(file, target) || !is_backup(target)))
    return Error(Code::kConflict, "exists",
                 backup + " exists and is not an earlier backup; choose another file name");
  SYNCLINE_TRY_ASSIGN(database, open_for_inspection(file));
  ScratchFile copy(target + ".tmp-" + std::to_string(os::process_id()));
  make_private(copy.path());
  if (!file_exists(copy.path()))
    return not_writable(backup, "its directory is missing or read-only");
  SYNCLINE_TRY_ASSIGN(findings, salvage_into(database, copy.path(), {}, select));
  if (replaces && !findings.clean())
    return Error(Code::kConflict, "exists",
                 file + " is damaged, so the earlier backup " + backup +
                     " was not replaced; choose another file name, and run `syncline check`");
  if (replaces && findings.objects == 0 && count_objects(target) > 0)
    return Error(Code::kConflict, "exists",
                 "the source has no objects, so the earlier backup " + backup +
                     " was not replaced; check --data or --cluster, or choose another file name");
  SYNCLINE_TRY(copy.move_to(target));
  return std::move(findings);
}

Result<Replacement> restore_database(const std::string& backup, const std::string& directory,
                                     const VerifyObject& verify, const EditHead& edit_head) {
  const std::string file = followed(database_in(directory));
  if (same_file(backup, file))
    return Error(Code::kConflict, backup + " is the database of " + directory + ", not a backup");
  SYNCLINE_TRY_ASSIGN(source, open_for_inspection(backup));
  SYNCLINE_TRY(make_data_directory(directory));
  SYNCLINE_TRY_ASSIGN(lock, FileLock::acquire(file + ".lock"));
  const bool replaces = file_exists(file);
  if (replaces) SYNCLINE_TRY(lock.extend_to(file));
  SYNCLINE_TRY(check_not_open(file));

  ScratchFile restored(file + ".tmp");
  // From here on, a hub does not take a new directory for an empty one.
  make_private(restored.path());
  sync_directory(folder_of(file));
  SYNCLINE_TRY_ASSIGN(structure, check_structure(source));
  const auto prepare = [&edit_head, check = verifying(verify)](Salvaged& object) {
    Result<void> checked = check(object);
    if (edit_head) edit_head(object.damage.url, object.stored.head);
    return checked;
  };
  SYNCLINE_TRY_ASSIGN(findings, salvage_into(source, restored.path(), prepare));
  if (!structure.empty() || !findings.problems.empty() ||
      !std::ranges::all_of(findings.damaged, &DamagedObject::as_written))
    return storage::damage_error("the backup " + backup +
                                 " is damaged, so nothing was restored. Use another backup, or "
                                 "keep what is readable with `syncline check --repair " +
                                 backup + "` and try again");
  // A restore run by root must not lock the hub's own user out.
  os::inherit_owner(restored.path(), replaces ? file : directory);
  const std::string previous = unused_name(file + ".replaced");
  SYNCLINE_TRY(swap_in(restored, file, previous));
  return Replacement{std::move(findings), replaces ? previous : std::string()};
}

}  // namespace syncline::adapters
