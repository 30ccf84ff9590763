#include "adapters/sqlite/disk_space.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <random>
#include <system_error>

#include "adapters/os/path.hpp"
#include "adapters/sqlite/files.hpp"

namespace syncline::adapters {
namespace {

/// Content is in the write-ahead log and in the database until the log is reused.
constexpr std::int64_t kCopiesOnDisk = 2;
constexpr auto kMarginBytes = static_cast<std::int64_t>(kDiskFullBytes);

std::string reserve_file_of(const std::string& database) { return database + ".reserve"; }

std::int64_t bytes_of_pages(Database& database, const char* pragma) {
  // The next write reports a database that cannot be read.
  const Result<std::int64_t> pages = database.query_integer(pragma);
  return pages.ok() ? *pages * kDatabasePageBytes : 0;
}

}  // namespace

std::optional<storage::Space> volume_of(const std::string& file) {
  // Some network file systems report sizes that a signed sum cannot hold.
  constexpr std::uint64_t kBytesMax = std::uint64_t{1} << 60;
  std::error_code failed;
  const auto space = std::filesystem::space(os::to_path(folder_of(file)), failed);
  if (failed || space.capacity == 0) return std::nullopt;
  return storage::Space{.capacity = std::min<std::uint64_t>(space.capacity, kBytesMax),
                        .free = std::min<std::uint64_t>(space.available, kBytesMax)};
}

void remove_reserve_file(const std::string& database) {
  std::error_code ignored;
  const std::filesystem::path reserve = os::to_path(reserve_file_of(database));
  // XFS frees the space of a removed file in the background, but that of a truncated one at once.
  if (!std::filesystem::is_symlink(reserve, ignored))
    std::filesystem::resize_file(reserve, 0, ignored);
  std::filesystem::remove(reserve, ignored);
}

void DiskSpace::measure() {
  if (!is_enabled_) return;
  const std::string& path = database_.path();
  const std::optional<storage::Space> volume = volume_of(path);
  available_ = volume ? static_cast<std::int64_t>(volume->free) : kLowDiskBytes;
  admitted_ = reserve_bytes_ = reserve_missing_ = growth_ = 0;
  if (!volume || !is_low()) {
    correction_ = 0;
    return;
  }
  reserve_bytes_ = std::clamp(static_cast<std::int64_t>(volume->capacity) / kReserveFileShare,
                              kReserveFileBytesMin, kReserveFileBytesMax);
  reserve_missing_ =
      std::max<std::int64_t>(reserve_bytes_ - size_of_file(reserve_file_of(path)), 0);
  growth_ = bytes_of_pages(database_, "PRAGMA page_count") - size_of_file(path);
  correction_ = bytes_of_pages(database_, "PRAGMA freelist_count") - growth_ - reserve_missing_;
}

std::int64_t DiskSpace::releasable_pages() const {
  // Moving a page also changes its parent and the pointer maps.
  constexpr std::int64_t kWritesPerPage = 4;
  return std::max<std::int64_t>(available_ / kDatabasePageBytes / kWritesPerPage, 1);
}

bool DiskSpace::admit(std::size_t bytes) {
  if (!is_low()) return true;
  const std::int64_t total = admitted_ + static_cast<std::int64_t>(bytes);
  if ((kCopiesOnDisk * total) + kMarginBytes > available_ + correction_) return false;
  admitted_ = total;
  return true;
}

void DiskSpace::release_reserve() {
  remove_reserve_file(database_.path());
  measure();
}

void DiskSpace::restore_reserve() {
  measure();
  const std::int64_t spare = available_ - std::max<std::int64_t>(growth_, 0) - kMarginBytes;
  const std::int64_t bytes = std::min(reserve_missing_, spare);
  if (bytes <= 0) return;
  // Zeros would take no space on a file system that compresses.
  std::string noise(static_cast<std::size_t>(bytes), '\0');
  std::minstd_rand random(static_cast<std::uint32_t>(bytes));
  for (char& byte : noise) byte = static_cast<char>(random());
  const std::string path = reserve_file_of(database_.path());
  make_private(path);
  std::ofstream(os::to_path(path), std::ios::binary | std::ios::app) << noise;
  measure();
}

std::optional<storage::Space> DiskSpace::usable() const {
  // Read first: bytes leave the queue only after the other two figures include them.
  const std::int64_t queued = kCopiesOnDisk * queued_;
  const std::int64_t change = correction_ - queued;
  std::optional<storage::Space> space = volume_of(database_.path());
  if (space)
    space->free = static_cast<std::uint64_t>(
        std::max<std::int64_t>(static_cast<std::int64_t>(space->free) + change, 0));
  return space;
}

}  // namespace syncline::adapters
