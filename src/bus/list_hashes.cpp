#include "bus/list_hashes.hpp"

#include <algorithm>

#include "base/fnv.hpp"

namespace syncline::bus {
namespace {

/// FNV-1a, with a shift that lets the high bits reach the low ones.
std::uint64_t hash_bytes(ByteView bytes, std::uint64_t hash) {
  for (const std::uint8_t byte : bytes) {
    hash = (hash ^ byte) * kFnvPrime;
    hash ^= hash >> 32;
  }
  return hash;
}

}  // namespace

EntryHash entry_hash(std::string_view url, ByteView about) {
  const std::uint64_t of_url = hash_bytes(view_of(url), kFnvBasis);
  const std::uint64_t of_all = hash_bytes(about, of_url);
  EntryHash hash{static_cast<std::uint8_t>(of_url)};
  for (std::size_t i = 1; i < hash.size(); ++i)
    hash[i] = static_cast<std::uint8_t>(of_all >> (8 * (i - 1)));
  return hash;
}

void BucketSums::add(const EntryHash& hash) {
  for (std::size_t i = 0; i < hash.size(); ++i)
    bytes[(bucket_of(hash) * hash.size()) + i] ^= hash[i];
}

bool BucketSums::is_zero(std::size_t bucket) const {
  return std::ranges::equal(ByteView(bytes).subspan(bucket * sizeof(EntryHash), sizeof(EntryHash)),
                            EntryHash{});
}

}  // namespace syncline::bus
