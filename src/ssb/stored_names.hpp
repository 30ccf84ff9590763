// The names of feeds and blobs in a storage: a prefix, and the key or hash in base64url.
#pragma once

#include <functional>
#include <limits>
#include <string>
#include <vector>

#include "ssb/keys.hpp"
#include "storage/storage.hpp"

namespace syncline::ssb {

inline constexpr std::string_view kFeedPrefix = "ssb:feed:";
inline constexpr std::string_view kBlobPrefix = "ssb:blob:";

inline std::string stored_name(std::string_view prefix, const Hash& id) {
  return std::string(prefix) + encoding::to_base64url(id);
}

inline Error damaged_object(const std::string& name) {
  return {Code::kInternal, "damaged", "the stored object " + name + " is damaged"};
}

/// REQUIRES: `name` starts with `prefix`.
inline Result<Hash> stored_id(std::string_view prefix, const std::string& name) {
  const Result<Bytes> id = encoding::from_base64url(name.substr(prefix.size()));
  if (!id.ok() || id->size() != sizeof(Hash)) return damaged_object(name);
  return to_array<sizeof(Hash)>(*id);
}

inline void list_stored(storage::Storage& storage, std::string_view prefix,
                        std::function<void(Result<std::vector<storage::ListEntry>>)> done) {
  storage.list(std::string(prefix) + "*", "", std::numeric_limits<std::size_t>::max(),
               std::move(done));
}

}  // namespace syncline::ssb
