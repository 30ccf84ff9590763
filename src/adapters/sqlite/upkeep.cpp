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
  space_.measure();
  if (!space_.admit(probe_bytes_)) return;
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
  // On a tight disk, the next step of a deletion would only release it again.
  if (space_.is_low() && !space_.is_tight()) space_.restore_reserve();
  const Time now = steady_clock::now();
  if (!due_ || now < *due_) return {};
  due_.reset();
  if (space_.is_enabled()) schedule(now + kDiskCheckInterval);
  probe();
  if (health_ == WriteState::kFailing) schedule(steady_clock::now() + kProbeInterval);
  const bool idle = now - last_write_ >= kIdleAfter;
  if (!idle) schedule(last_write_ + kIdleAfter);
  SYNCLINE_TRY_ASSIGN(more, release_some(idle || space_.is_tight() ? Load::kIdle : Load::kBusy));
  if (more) {
    schedule(now);
  } else if (idle) {
    SYNCLINE_TRY_ASSIGN(shrunk, shrink_log());
    if (!shrunk) schedule(now + kIdleAfter);
  }
  if (!more) space_.restore_reserve();
  return {};
}

Result<void> Upkeep::on_open() {
  space_.measure();
  schedule(steady_clock::now() + kIdleAfter);
  SYNCLINE_TRY(release_all(Load::kStarting));
  space_.restore_reserve();
  return {};
}

Result<void> Upkeep::release_erased(std::int64_t keys) {
  has_erased_ = true;
  // Failed uploads may have left a long log, whose space the next upload needs.
  if (space_.is_low() &&
      std::cmp_greater(size_of_file(database_.path() + "-wal"), kIdleWalBytesMax))
    SYNCLINE_TRY(database_.truncate_log());
  SYNCLINE_TRY_ASSIGN(unused, database_.query_integer("PRAGMA freelist_count"));
  const std::int64_t excess = unused - (space_.is_tight() ? 0 : kFreePagesWhileErasing);
  return excess > 0 ? release(std::min(excess, keys * kReleasedPagesPerKey)) : Result<void>();
}

Result<void> Upkeep::release(std::int64_t pages) {
  const bool is_tight = space_.is_tight();
  if (is_tight) {
    space_.release_reserve();
    SYNCLINE_TRY(database_.truncate_log());
    space_.measure();
  }
  released_pages_ = true;
  // This commit changes no data, so it can share the sync of the next commit or checkpoint.
  SYNCLINE_TRY(
      database_.execute_unsynced("PRAGMA incremental_vacuum(" +
                                 std::to_string(std::min(pages, space_.releasable_pages())) + ")"));
  if (is_tight) SYNCLINE_TRY(database_.truncate_log());
  space_.measure();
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
  if (unused == 0) has_erased_ = false;
  // The writer has not zeroed these pages.
  const std::int64_t least = has_erased_ || space_.is_low() ? 1 : kFreePagesKept;
  if (unused < (load == Load::kBusy ? kReleaseStepPages : least)) return false;
  SYNCLINE_TRY_ASSIGN(pages, database_.query_integer("PRAGMA page_count"));
  const bool much = unused >= pages / kMuchFreeShare;
  // A busy writer soon reuses a small share of free pages.
  if (load == Load::kBusy && !much) return false;
  SYNCLINE_TRY_ASSIGN(auto_vacuum, database_.query_integer("PRAGMA auto_vacuum"));
  if (auto_vacuum != 0) {
    SYNCLINE_TRY(release(kReleaseStepPages));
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
  const std::string target = absolute_path(compact.path());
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
