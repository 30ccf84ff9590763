// Whether what somebody calls their own is what an object has under the same ids.
//
// A client id that nobody holds yet can be used by somebody else first: they may have seen it in
// somebody's presence, or before a backup was put back under the hub. What its true owner sends
// then is known by its clocks and yet not there.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/verdict.hpp"
#include "crdt/doc.hpp"

namespace syncline::access {

/// Who made other units under the ids of `structs`, in a document that has their client's up to
/// `known`; nullopt where nobody did. Looks only where `authors` names somebody else than `writer`.
/// Of what is deleted only the place is compared, of what the document has collected nothing. A
/// collected unit in `structs` differs from an item, unless `deletes` has it. REQUIRES: structs of
/// one client.
std::optional<std::string> others_units(const crdt::Doc& doc, crdt::Clock known,
                                        const Authors& authors,
                                        const std::vector<crdt::Struct>& structs,
                                        const crdt::IdSet& deletes, std::string_view writer);

/// The first clock at which a document holds something else than `structs`; `end` where there is
/// none before it. A collected unit equals any other. REQUIRES: structs of one client, some of
/// them; the document has that client's up to `end`.
crdt::Clock same_until(const crdt::Doc& doc, const std::vector<crdt::Struct>& structs,
                       crdt::Clock end);

}  // namespace syncline::access
