// An encoded update that refers to a document's large values instead of copying them.
#pragma once

#include <cstddef>
#include <vector>

#include "base/bytes.hpp"

namespace syncline::crdt {

/// Valid until the document changes.
struct GatheredUpdate {
  /// Smaller values are copied.
  static constexpr std::size_t kBorrowedBytesMin = 512;

  struct Borrowed {
    /// Where in `own` it belongs.
    std::size_t offset = 0;
    ByteView bytes;
  };
  Bytes own;
  std::vector<Borrowed> borrowed = {};

  std::size_t size() const {
    std::size_t bytes = own.size();
    for (const Borrowed& one : borrowed) bytes += one.bytes.size();
    return bytes;
  }
};

}  // namespace syncline::crdt
