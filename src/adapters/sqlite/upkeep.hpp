// The writer's work between commits: returns free pages to the file system, shrinks the write-ahead
// log, and finds out when a full disk accepts writes again.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "adapters/sqlite/calls.hpp"
#include "adapters/sqlite/database.hpp"
#include "adapters/sqlite/disk_space.hpp"

namespace syncline::adapters {

/// Thread: the writer. REQUIRES for every call: no transaction is open.
class Upkeep {
 public:
  using Time = std::chrono::steady_clock::time_point;

  Upkeep(Database& database, DiskSpace& space, Health& health)
      : database_(database), space_(space), health_(health) {}

  /// When run() has work; nullopt if it has none.
  std::optional<Time> due() const { return due_; }

  void write_succeeded();
  /// Reports the store as failing until a trial write of about `bytes` succeeds.
  void write_failed(std::size_t bytes);

  /// Releases about as many pages as `keys` of files had. SQLite searches its free pages for each
  /// one that it releases, so releasing a whole file afterwards takes quadratic time.
  Result<void> release_erased(std::int64_t keys);
  /// Does one bounded step of the work that is due. Call it after every batch of writes.
  Result<void> run();
  /// Returns free pages before the writer starts, even if a large file must be converted first.
  Result<void> on_open();
  Result<void> on_close() { return release_all(Load::kIdle); }

 private:
  enum class Load : std::uint8_t { kBusy, kIdle, kStarting };

  void schedule(Time at);
  void probe();
  Result<void> release_all(Load load);
  /// True: it released pages, and more may remain.
  Result<bool> release_some(Load load);
  Result<void> release(std::int64_t pages);
  Result<bool> enable_auto_vacuum(std::int64_t used_bytes);
  /// False: a reader still needs the log.
  Result<bool> shrink_log();

  Database& database_;
  DiskSpace& space_;
  Health& health_;
  std::optional<Time> due_;
  Time last_write_;
  std::size_t probe_bytes_ = 0;
  bool probe_after_commit_ = false;
  /// The file only shrinks once the log is copied back.
  bool released_pages_ = false;
  /// Free pages hold bytes of an erased file, so an idle writer keeps none.
  bool has_erased_ = false;
};

}  // namespace syncline::adapters
