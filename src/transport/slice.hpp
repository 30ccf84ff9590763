// Slice: a part of a shared buffer, which can be queued for sending without a copy.
#pragma once

#include <utility>

#include "base/bytes.hpp"

namespace syncline::transport {

/// Value type.
struct Slice {
  Slice() = default;
  explicit Slice(SharedBytes whole) : owner(std::move(whole)), bytes(*owner) {}
  /// REQUIRES: `part` lies in `*its_owner`.
  Slice(SharedBytes its_owner, ByteView part) : owner(std::move(its_owner)), bytes(part) {}

  SharedBytes owner;
  ByteView bytes;
};

/// Returns a copy of `prefix` followed by `rest`.
inline Bytes joined(ByteView prefix, ByteView rest) {
  Bytes out;
  out.reserve(prefix.size() + rest.size());
  out.insert(out.end(), prefix.begin(), prefix.end());
  out.insert(out.end(), rest.begin(), rest.end());
  return out;
}

}  // namespace syncline::transport
