// Predicts how a write changes Doc::bytes(), so that a size limit can reject the write before it is
// applied. The estimates ignore that structs are split and merged.
#pragma once

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// Returns the bytes that the structs of `update` take in a document.
std::size_t bytes_added(const Update& update);
std::size_t bytes_added(const StructView& item);

/// Returns the bytes that `value` takes in a document when its objects and arrays are shared types.
std::size_t bytes_added(const Value& value);

/// Returns the bytes that `doc` frees by deleting `deletes`. Takes time in proportion to them.
std::size_t bytes_freed(const Doc& doc, const DeleteSet& deletes);

}  // namespace syncline::crdt
