#include "adapters/sqlite/log_drain.hpp"

#include <array>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>
#include <unordered_set>

#include "adapters/os/file.hpp"
#include "adapters/os/path.hpp"
#include "adapters/sqlite/database.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/schema.hpp"
#include "adapters/sqlite/tuning.hpp"
#include "base/log.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters {
namespace {

constexpr std::int64_t kFrameBytes = kFrameHeaderBytes + kDatabasePageBytes;
/// With its lowest bit set, the checksums read big-endian words.
constexpr std::uint32_t kLogMagic = 0x377f0682;

std::int64_t frame_offset(std::int64_t frame) { return kLogHeaderBytes + (frame * kFrameBytes); }

std::uint32_t word_at(std::string_view bytes, std::size_t at, bool is_big_endian = true) {
  std::uint32_t word = 0;
  for (std::size_t i = 0; i < 4; ++i)
    word = word << 8 | static_cast<std::uint8_t>(bytes[at + (is_big_endian ? i : 3 - i)]);
  return word;
}

struct LogChecksum {
  bool is_big_endian;
  std::array<std::uint32_t, 2> sums = {};

  void add(std::string_view bytes) {
    for (std::size_t at = 0; at < bytes.size(); at += 8) {
      sums[0] += word_at(bytes, at, is_big_endian) + sums[1];
      sums[1] += word_at(bytes, at + 4, is_big_endian) + sums[0];
    }
  }
  bool equals(std::string_view stored) const {
    return sums == std::array{word_at(stored, 0), word_at(stored, 4)};
  }
};

/// An existing file. Each call opens it, so that no buffer keeps a write that has failed.
struct RawFile {
  std::string path;

  Error failure() const {
    return storage::storage_error(
        "storage: cannot read or write " + path +
        "; free space on the disk, keep all files of the database, and start again");
  }
  Result<std::string> read(std::int64_t offset, std::size_t count) const {
    std::string bytes(count, '\0');
    std::ifstream file(os::to_path(path), std::ios::binary);
    if (!file.seekg(offset).read(bytes.data(), static_cast<std::streamsize>(count)))
      return failure();
    return bytes;
  }
  Result<void> write(std::int64_t offset, std::string_view bytes) const {
    std::fstream file(os::to_path(path), std::ios::binary | std::ios::in | std::ios::out);
    file.seekp(offset).write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
    file.close();
    return file ? Result<void>() : failure();
  }
  Result<void> sync() const {
    std::error_code failed;
    std::optional<os::File> file = os::File::open(path, os::File::Mode::kLockFile, failed);
    return file && !file->flush() ? Result<void>() : failure();
  }
  Result<void> resize(std::int64_t bytes) const {
    std::error_code failed;
    std::filesystem::resize_file(os::to_path(path), static_cast<std::uintmax_t>(bytes), failed);
    return failed ? failure() : sync();
  }
  std::int64_t frames() const { return (size_of_file(path) - kLogHeaderBytes) / kFrameBytes; }
};

std::string drain_file_of(const std::string& database) { return database + "-drain"; }

struct LastCommit {
  /// The frames up to its end; 0 if there is none.
  std::int64_t frames = 0;
  std::int64_t database_pages = 0;
};

Result<LastCommit> find_last_commit(const RawFile& wal) {
  LastCommit last;
  SYNCLINE_TRY_ASSIGN(header, wal.read(0, kLogHeaderBytes));
  LogChecksum checksum{.is_big_endian = (word_at(header, 0) & 1U) != 0};
  checksum.add(header.substr(0, 24));
  if ((word_at(header, 0) & ~1U) != kLogMagic || word_at(header, 8) != kDatabasePageBytes ||
      !checksum.equals(header.substr(24)))
    return last;
  const std::string salt = header.substr(16, 8);
  for (std::int64_t frame = 0, end = wal.frames(); frame < end; ++frame) {
    SYNCLINE_TRY_ASSIGN(stored, wal.read(frame_offset(frame), kFrameBytes));
    const std::string_view bytes = stored;
    checksum.add(bytes.substr(0, 8));
    checksum.add(bytes.substr(kFrameHeaderBytes));
    if (word_at(bytes, 0) == 0 || bytes.substr(8, 8) != salt || !checksum.equals(bytes.substr(16)))
      break;
    if (const std::uint32_t pages = word_at(bytes, 4); pages != 0) last = {frame + 1, pages};
  }
  return last;
}

/// Whether no other process has the database open, and its checkpoint fails.
bool is_log_stuck(const std::string& path) {
  Result<Database> database = Database::open(path, Database::Mode::kReadWrite, {});
  if (!database.ok()) return false;
  database->keep_log_on_close(true);
  if (database->is_open_elsewhere()) return false;
  const Result<bool> truncated = database->truncate_log();
  return !truncated.ok() && !is_corruption(truncated.error()) && !database->sync_failed();
}

/// Clears the page number of each frame that a later one replaces, or that lies beyond `pages`.
/// The other frames can then be copied in any order.
Result<void> clear_obsolete_frames(const RawFile& wal, std::int64_t pages) {
  std::unordered_set<std::uint32_t> seen;
  for (std::int64_t frame = wal.frames() - 1; frame >= 0; --frame) {
    SYNCLINE_TRY_ASSIGN(header, wal.read(frame_offset(frame), kFrameHeaderBytes));
    const std::uint32_t page = word_at(header, 0);
    if (page != 0 && (page > pages || !seen.insert(page).second))
      SYNCLINE_TRY(wal.write(frame_offset(frame), std::string(4, '\0')));
  }
  return wal.sync();
}

Result<void> copy_frame(const RawFile& wal, std::int64_t frame, const RawFile& database) {
  SYNCLINE_TRY_ASSIGN(bytes, wal.read(frame_offset(frame), kFrameBytes));
  const std::int64_t page = word_at(bytes, 0);
  if (page == 0) return {};
  return database.write((page - 1) * kDatabasePageBytes,
                        std::string_view(bytes).substr(kFrameHeaderBytes));
}

}  // namespace

Result<void> drain_log(const std::string& database) {
  const RawFile wal{database + "-wal"};
  const RawFile target{database};
  if (wal.frames() <= 0 || !is_log_stuck(database)) return {};
  SYNCLINE_TRY_ASSIGN(last, find_last_commit(wal));
  if (last.frames == 0) return {};
  // SQLite rebuilds its index of the log, whose space takes the first pages.
  std::error_code failed;
  std::filesystem::remove(os::to_path(database + "-shm"), failed);
  // SQLite can still use the files after these steps, which fail where the rest would.
  const bool can_drain = wal.resize(frame_offset(last.frames)).ok() &&
                         target.resize(last.database_pages * kDatabasePageBytes).ok() &&
                         copy_frame(wal, last.frames - 1, target).ok() && target.sync().ok();
  if (!can_drain) return {};
  std::filesystem::rename(os::to_path(wal.path), os::to_path(drain_file_of(database)), failed);
  return finish_drain(database);
}

Result<void> finish_drain(const std::string& database) {
  const RawFile wal{drain_file_of(database)};
  const RawFile target{database};
  if (!file_exists(wal.path)) return {};
  if (size_of_file(database) == 0 || is_backup(database))
    return storage::storage_error("storage: " + wal.path + " belongs to another database than " +
                                  database +
                                  "; put that database back, or move the -drain file away");
  if (os::flush_directory(folder_of(database))) return wal.failure();
  SYNCLINE_TRY(clear_obsolete_frames(wal, size_of_file(database) / kDatabasePageBytes));
  for (std::int64_t left = wal.frames(); left > 0;) {
    SYNCLINE_TRY(copy_frame(wal, --left, target));
    while (left > 0 && copy_frame(wal, left - 1, target).ok()) --left;
    SYNCLINE_TRY(target.sync());
    SYNCLINE_TRY(wal.resize(frame_offset(left)));
  }
  std::error_code failed;
  if (!std::filesystem::remove(os::to_path(wal.path), failed)) return wal.failure();
  log::info("storage", "the disk is full; emptied the write-ahead log of " + database +
                           " to make space for deletions");
  return {};
}

Result<void> check_no_drain(const std::string& database) {
  const std::string drain = drain_file_of(followed(database));
  if (!file_exists(drain)) return {};
  return storage::storage_error("storage: a part of " + database + " is still in " + drain +
                                "; start the hub once, then try again");
}

}  // namespace syncline::adapters
