// The hashes by which a list that is opened again gets only what has changed
// (docs/reference/protocol.md#reopening-a-list).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/bytes.hpp"

namespace syncline::bus {

/// The member of WatchList::options with the BucketSums of the entries that the client has.
inline constexpr const char* kHaveOption = "have";
inline constexpr std::size_t kListBucketsMax = 256;
/// The `op` of the Inspect request for one entry. Its arguments are the list's `only`.
inline constexpr const char* kListEntryOp = "entry";

/// Its first byte depends only on the URL, and selects the entry's bucket.
using EntryHash = std::array<std::uint8_t, 8>;

EntryHash entry_hash(std::string_view url, ByteView about);

/// For each bucket, the XOR of its entries' hashes. Value type.
struct BucketSums {
  Bytes bytes;

  std::size_t size() const { return bytes.size() / sizeof(EntryHash); }
  /// These two REQUIRE a bucket.
  std::uint8_t bucket_of(const EntryHash& hash) const {
    return static_cast<std::uint8_t>(hash[0] % size());
  }
  void add(const EntryHash& hash);
  bool is_zero(std::size_t bucket) const;
};

}  // namespace syncline::bus
