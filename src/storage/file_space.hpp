// The space that uploads leave for edits. See docs/internals/decisions/0111-space-for-files.md.
#pragma once

#include <algorithm>
#include <cstdint>

#include "storage/contents.hpp"

namespace syncline::storage {

/// The reserve is this part of the capacity, within the bounds. The lower bound holds SQLite's
/// write-ahead log and as much again, and is lowered to a quarter of a smaller capacity.
inline constexpr std::uint64_t kEditReserveShare = 20;
inline constexpr std::uint64_t kEditReserveBytesMin = std::uint64_t{8} << 20;
inline constexpr std::uint64_t kEditReserveBytesMax = std::uint64_t{1} << 30;

/// In bytes. Value type.
struct Space {
  std::uint64_t capacity = 0;
  std::uint64_t free = 0;

  /// The free bytes beyond the reserve for edits.
  std::uint64_t for_files() const {
    const std::uint64_t reserve =
        std::clamp(capacity / kEditReserveShare, std::min(kEditReserveBytesMin, capacity / 4),
                   kEditReserveBytesMax);
    return free - std::min(free, reserve);
  }
};

/// It may be shown to clients.
inline Error no_space_for_files() {
  return storage_error(
      "the hub's storage is full, and has no space for this file: delete files or add storage"
      " (a cluster may need 3 minutes to free the space of deleted files)");
}

inline bool is_no_space_for_files(const Error& error) {
  return error.message() == no_space_for_files().message();
}

}  // namespace syncline::storage
