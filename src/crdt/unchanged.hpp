// Tells quickly that a shared type is the same in two documents, so that a comparison can skip it.
#pragma once

#include "crdt/types.hpp"

namespace syncline::crdt {

/// Returns true only if both types show the same items with the same content, at every depth. It
/// may return false for equal types: for those with formats, embeds, binaries or subdocuments, and
/// for runs that are split differently.
bool is_unchanged(const SharedType& from, const SharedType& to);

}  // namespace syncline::crdt
