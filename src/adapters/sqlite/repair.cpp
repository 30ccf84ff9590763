#include "adapters/sqlite/repair.hpp"

#include <array>
#include <filesystem>
#include <fstream>
#include <set>
#include <system_error>
#include <utility>

#include "adapters/os/path.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/salvage.hpp"
#include "adapters/sqlite/schema.hpp"
#include "base/log.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters {
namespace {

/// Whether the write-ahead log describes a database with pages that neither it nor the file holds.
/// That happens when an older copy is written over the file of a crashed process. The format is in
/// section 4.1 of https://www.sqlite.org/fileformat2.html.
Result<bool> log_is_foreign(Database& database) {
  SYNCLINE_TRY_ASSIGN(pages, database.query_integer("PRAGMA page_count"));
  SYNCLINE_TRY_ASSIGN(page_bytes, database.query_integer("PRAGMA page_size"));
  std::error_code failed;
  const auto file_bytes = std::filesystem::file_size(os::to_path(database.path()), failed);
  const std::int64_t in_file = failed ? 0 : static_cast<std::int64_t>(file_bytes) / page_bytes;

  std::set<std::int64_t> beyond_file;
  std::ifstream wal(os::to_path(database.path() + "-wal"), std::ios::binary);
  std::array<char, 4> number{};
  std::int64_t at = kLogHeaderBytes;
  for (; wal.seekg(at).read(number.data(), number.size()); at += kFrameHeaderBytes + page_bytes) {
    std::int64_t page = 0;
    for (const char byte : number) page = (page << 8) | static_cast<unsigned char>(byte);
    if (page > in_file && page <= pages) beyond_file.insert(page);
  }
  return at > kLogHeaderBytes && in_file + std::ssize(beyond_file) < pages;
}

Error repair_refused(const std::string& path, const std::string& why) {
  return storage::storage_error("storage: " + path + " is damaged: " + why +
                                ". Run `syncline restore BACKUP`, or keep what is readable with "
                                "`syncline check --repair " +
                                path + "`");
}

Result<Repaired> rebuild(Database& database, RepairMode mode) {
  const std::string& path = database.path();
  if (mode == RepairMode::kAutomatic) {
    SYNCLINE_TRY_ASSIGN(foreign, log_is_foreign(database));
    if (foreign)
      return repair_refused(path,
                            "it is shorter than its write-ahead log expects. If you copied "
                            "a backup over it, remove " +
                                path + "-wal and " + path + "-shm");
  }
  ScratchFile original(unused_name(path + ".damaged"));
  {
    SYNCLINE_TRY_ASSIGN(copy,
                        Database::open(original.path(), Database::Mode::kReadWriteCreate, {}));
    SYNCLINE_TRY(copy.overwrite_with(database));
  }
  const ScratchFile rebuilt(path + ".tmp");
  SYNCLINE_TRY_ASSIGN(source, open_for_inspection(original.path()));
  SYNCLINE_TRY_ASSIGN(findings, salvage_into(source, rebuilt.path()));
  if (findings.urls_lost && mode == RepairMode::kAutomatic)
    return repair_refused(path, "the URLs of some objects are unreadable");
  sync_directory(folder_of(path));
  SYNCLINE_TRY_ASSIGN(result, Database::open(rebuilt.path(), Database::Mode::kReadOnly, {}));
  Result<void> replaced = database.overwrite_with(result);
  // After a failed fsync the replacement may or may not be on the disk.
  if (replaced.ok() || database.sync_failed()) original.keep();
  SYNCLINE_TRY(std::move(replaced));
  return Repaired{std::move(findings), original.path()};
}

}  // namespace

Result<Repaired> repair(Database& database, RepairMode mode) {
  SYNCLINE_TRY(database.tolerate_truncation(true));
  Result<Repaired> repaired = rebuild(database, mode);
  SYNCLINE_TRY(database.tolerate_truncation(false));
  if (!repaired.ok()) return port_error(repaired.error());
  database.keep_log_on_close(false);
  return repaired;
}

void log_repair(const std::string& path, const Repaired& repaired) {
  const Findings& findings = repaired.findings;
  log::error("storage", path + " had damaged pages and was rebuilt: " +
                            std::to_string(findings.damaged.size()) + " of " +
                            std::to_string(findings.objects) +
                            " objects are damaged. The previous file is kept as " +
                            repaired.original + "; check the disk");
  for (const std::string& problem : findings.problems) log::error("storage", problem);
  for (const DamagedObject& object : findings.damaged)
    log::error("storage", object.url + " is damaged: " + object.problem);
}

}  // namespace syncline::adapters
