// Recognises an edit that another browser tab has already reapplied under new IDs.
// docs/internals/decisions/0031-edits-after-a-rejection.md explains successors.
#pragma once

#include "crdt/doc.hpp"

namespace syncline::room {

/// Whether `update` adds structs under a client ID of which `doc` has a successor.
bool is_superseded(const crdt::Update& update, const crdt::Doc& doc);

}  // namespace syncline::room
