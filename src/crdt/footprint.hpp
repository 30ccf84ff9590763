// Measures the memory of a document, also of a lazily loaded one before it is materialized.
#pragma once

#include <cstdint>

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// In bytes. Value type.
struct Footprint {
  /// Doc::bytes() and the keys of maps.
  std::uint64_t bytes = 0;
  /// The part of `bytes` that is content, and so is as large when it is encoded.
  std::uint64_t content = 0;
  /// The part of `bytes` that is the text of roots. A stored state holds it twice.
  std::uint64_t root_text = 0;
  /// Deleted content that has not been freed yet.
  std::uint64_t wasted = 0;

  /// About the size of the document as an update. A struct's encoding has a fifth of its size.
  std::uint64_t encoded() const { return content + (bytes - content) / 4; }

  static bool is_lazy(const Doc& doc);
  /// For a lazy document, this is the size of its update, which leaves out most of each struct.
  static Footprint of(const Doc& doc);
  /// An upper bound of what of() leaves out.
  static std::uint64_t struct_bytes_max(const Doc& doc);
  /// Like of(), but reads the update of a lazy document to count its structs.
  static Footprint counted(const Doc& doc);
};

/// The size of Doc::encode_state_as_update_v1(), without a copy of the large values.
std::size_t encoded_size(Doc& doc);

}  // namespace syncline::crdt
