// DiskSpace: decides what still fits a hub's disk, so that deleting always works.
//
// SQLite needs free space to delete: for the transaction, and for the checkpoint before it. So
// content stops short of the end of the disk. Another program may still fill the disk, so a reserve
// file beside the database holds that space. See docs/internals/decisions/0111-space-for-files.md.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "adapters/sqlite/database.hpp"
#include "adapters/sqlite/tuning.hpp"
#include "storage/file_space.hpp"

namespace syncline::adapters {

/// The volume that holds `file`; nullopt if its size is unknown.
std::optional<storage::Space> volume_of(const std::string& file);

void remove_reserve_file(const std::string& database);

/// Thread: the writer, unless noted.
class DiskSpace {
 public:
  /// Unless it `is_enabled`, it treats the disk as unlimited. `database` must outlive it.
  DiskSpace(Database& database, bool is_enabled) : database_(database), is_enabled_(is_enabled) {}

  bool is_enabled() const { return is_enabled_; }
  /// Updates the figures that the other calls use. REQUIRES: no transaction is open.
  void measure();
  bool is_low() const { return available_ < kLowDiskBytes; }
  /// Whether a deletion may need the reserve.
  bool is_tight() const { return available_ < reserve_missing_ + reserve_bytes_; }
  /// Whether a later checkpoint might need too much of the reserve.
  bool is_checkpoint_due() const { return growth_ > reserve_bytes_ / 4; }
  /// The pages that one transaction has space to release.
  std::int64_t releasable_pages() const;

  /// Counts `bytes` of content until the next measurement. False: they do not fit.
  bool admit(std::size_t bytes);
  void release_reserve();
  /// Gives the reserve file its size, as far as there is space.
  void restore_reserve();

  /// Counts bytes of files that wait for the writer; negative once they are written. Thread: any.
  void add_queued(std::int64_t bytes) { queued_ += bytes; }
  /// The space for content right now; nullopt if it is unknown. Thread: any.
  std::optional<storage::Space> usable() const;

 private:
  Database& database_;
  const bool is_enabled_;
  std::int64_t available_ = kLowDiskBytes;
  /// The size that the reserve file should have, and what it lacks of that.
  std::int64_t reserve_bytes_ = 0;
  std::int64_t reserve_missing_ = 0;
  /// The bytes that the next checkpoint adds to the database.
  std::int64_t growth_ = 0;
  std::int64_t admitted_ = 0;
  /// The usable bytes less the available ones.
  std::atomic<std::int64_t> correction_ = 0;
  std::atomic<std::int64_t> queued_ = 0;
};

}  // namespace syncline::adapters
