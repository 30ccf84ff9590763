// The marks by which a Yjs client's document shows that it is a copy of a protected object.
//
// A Yjs client sends all that it has to whichever object is at its URL, and creates a missing one,
// open to all. So a hub that has lost an object must recognise its copies. A mark is a client with
// only a GC struct. Its length follows from the URL, and its ID from the object's owner or lineage.
// Only Yjs clients get marks, and the room removes them from what they send
// (docs/internals/decisions/0137-lost-objects.md).
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "crdt/update.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// Tells an object from others at its URL. All that are not durable share one, since any client may
/// create them again.
std::string lineage_of(std::string_view incarnation, bool is_durable);

/// Returns the update (v1) that marks a copy.
Bytes protected_marks(const std::string& url, const std::string& owner, const std::string& lineage);

/// These two fail with kUnavailable "lost" if a marked copy meets a room that has always been open
/// to all, or another owner's object. The second also removes the marks.
Result<void> check_protected_marks(const crdt::StateVector& copy, const stored::ObjectState& room);
Result<void> take_protected_marks(crdt::Update& update, const stored::ObjectState& room);

}  // namespace syncline::room
