#include "adapters/sqlite/upkeep.hpp"

#include <algorithm>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

#include "adapters/os/path.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/tuning.hpp"
#include "base/log.hpp"

namespace syncline::adapters {

using std::chrono::steady_clock;

void Upkeep::schedule(Time at) { due_ = due_ ? std::min(*due_, at) : at; }

void Upkeep::write_succeeded() {
  last_write_ = steady_clock::now();
  schedule(last_write_ + kIdleAfter);
  if (std::exchange(probe_after_commit_, false)) probe();
}

void Upkeep::write_failed(std::size_t bytes) {
  if (health_ == WriteState::kStopped) return;
  health_ = WriteState::kFailing;
  probe_bytes_ = std::clamp(bytes + (bytes / 8) + kProbeBytesMin, probe_bytes_, kProbeBytesMax);
  probe_after_commit_ = true;
  schedule(steady_clock::now() + kProbeInterval);
}

/// Writes to the write-ahead log in a transaction that is never committed.
void Upkeep::probe() {
  if (health_ != WriteState::kFailing || !database_.in_place().ok()) return;
  static_cast<void>(database_.truncate_log());
  const bool written =
      database_
          .execute("BEGIN IMMEDIATE; INSERT INTO fresh_head VALUES(NULL,0,zeroblob(" +
                   std::to_string(probe_bytes_) + "),0)")
          .ok() &&
      database_.flush();
  if (database_.in_transaction()) static_cast<void>(database_.execute("ROLLBACK"));
  if (!written || database_.sync_failed()) return;
  health_ = WriteState::kWritable;
  probe_bytes_ = 0;
  log::info("storage", database_.path() + " accepts writes again");
}

Result<void> Upkeep::run() {
  const Time now = steady_clock::now();
  if (!due_ || now < *due_) return {};
  due_.reset();
  probe();
  if (health_ == WriteState::kFailing) schedule(steady_clock::now() + kProbeInterval);
  const bool idle = now - last_write_ >= kIdleAfter;
  if (!idle) schedule(last_write_ + kIdleAfter);
  SYNCLINE_TRY_ASSIGN(more, release_some(idle ? Load::kIdle : Load::kBusy));
  if (more) {
    schedule(now);
  } else if (idle) {
    SYNCLINE_TRY_ASSIGN(shrunk, shrink_log());
    if (!shrunk) schedule(now + kIdleAfter);
  }
  return {};
}

Result<void> Upkeep::release_all(Load load) {
  const Time end = steady_clock::now() + kReleaseTimeMax;
  for (bool more = true; more && steady_clock::now() < end;) {
    SYNCLINE_TRY_ASSIGN(released, release_some(load));
    more = released;
    if (released) SYNCLINE_TRY(shrink_log());
  }
  schedule(steady_clock::now() + kIdleAfter);
  return {};
}

Result<bool> Upkeep::release_some(Load load) {
  SYNCLINE_TRY_ASSIGN(unused, database_.query_integer("PRAGMA freelist_count"));
  if (unused < (load == Load::kBusy ? kReleaseStepPages : kFreePagesKept)) return false;
  SYNCLINE_TRY_ASSIGN(pages, database_.query_integer("PRAGMA page_count"));
  const bool much = unused >= pages / kMuchFreeShare;
  // A busy writer soon reuses a small share of free pages.
  if (load == Load::kBusy && !much) return false;
  SYNCLINE_TRY_ASSIGN(auto_vacuum, database_.query_integer("PRAGMA auto_vacuum"));
  if (auto_vacuum != 0) {
    released_pages_ = true;
    SYNCLINE_TRY(
        database_.execute("PRAGMA incremental_vacuum(" + std::to_string(kReleaseStepPages) + ")"));
    return true;
  }
  SYNCLINE_TRY_ASSIGN(page_bytes, database_.query_integer("PRAGMA page_size"));
  const std::int64_t used_bytes = (pages - unused) * page_bytes;
  const bool worthwhile = used_bytes <= kConvertOnlineBytesMax
                              ? load != Load::kBusy && unused >= pages / kSomeFreeShare
                              : load == Load::kStarting && much;
  return worthwhile ? enable_auto_vacuum(used_bytes) : Result<bool>(false);
}

/// Converts a file of Syncline 0.1.0, which cannot release pages. A plain VACUUM would build the
/// new file in memory or outside the data directory. Row ids stay the same.
Result<bool> Upkeep::enable_auto_vacuum(std::int64_t used_bytes) {
  std::error_code failed;
  const auto space = std::filesystem::space(os::to_path(folder_of(database_.path())), failed);
  // The copy, and the same again in the write-ahead log.
  if (failed || space.available / 2 < static_cast<std::uintmax_t>(used_bytes)) return false;
  const ScratchFile compact(database_.path() + ".tmp");
  make_private(compact.path());
  // An absolute path cannot be mistaken for a URI.
  const std::string target =
      os::to_text(std::filesystem::absolute(os::to_path(compact.path()), failed));
  SYNCLINE_TRY(database_.execute("PRAGMA auto_vacuum=INCREMENTAL"));
  SYNCLINE_TRY_ASSIGN(vacuum, database_.prepare("VACUUM INTO ?1"));
  SYNCLINE_TRY(vacuum.bind(1, target).run());
  SYNCLINE_TRY_ASSIGN(source, Database::open(target, Database::Mode::kReadOnly, {}));
  SYNCLINE_TRY(database_.overwrite_with(source));
  released_pages_ = true;
  return true;
}

Result<bool> Upkeep::shrink_log() {
  std::error_code failed;
  const std::uintmax_t bytes =
      std::filesystem::file_size(os::to_path(database_.path() + "-wal"), failed);
  if (failed || (bytes <= kIdleWalBytesMax && !released_pages_)) return true;
  SYNCLINE_TRY_ASSIGN(truncated, database_.truncate_log());
  if (truncated) released_pages_ = false;
  return truncated;
}

}  // namespace syncline::adapters
