// Copies a document's memory, which is several times as fast as encoding and loading its state.
#pragma once

#include <memory>

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// Returns a document with the state of `doc`, including its pending updates and the kinds of its
/// roots. It has no observers and keeps nothing for undo. REQUIRES: no transaction is open.
std::unique_ptr<Doc> copy_of(const Doc& doc, DocOptions options);

}  // namespace syncline::crdt
