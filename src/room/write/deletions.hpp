// What an update deletes, and what of that only makes room for new values.
#pragma once

#include "crdt/doc.hpp"

namespace syncline::stored {
struct ObjectState;
}

namespace syncline::room {

/// What it deletes of what is there; not the values that it replaces, nor what is in them: their
/// keys would have none.
crdt::IdSet deletions_of(const crdt::Update& update, const crdt::Doc& doc);

/// Those of `from` that are not `taken`.
crdt::IdSet difference(crdt::IdSet from, const crdt::IdSet& taken);

/// Of some units, those that are here and not deleted.
crdt::IdSet living_of(const crdt::IdSet& units, const crdt::Doc& doc);

/// The values of keys here that its structs come behind.
crdt::IdSet replaced_by(const crdt::Update& update, const crdt::Doc& doc);

/// Of what an update deletes, what is here: some of `kept`, and what is in those.
crdt::IdSet kept_of(const crdt::IdSet& deletes, const crdt::IdSet& kept, const crdt::Doc& doc);

/// A document that holds a rejected replacement also holds the deletion of the value that stayed.
/// Importing it must not apply that half, which would leave the key without a value.
void keep_replaced_values(crdt::Update& update, std::string_view importer,
                          const stored::ObjectState& state);

/// Whether a Yjs client's first state would delete content that a restore has brought back. Only a
/// copy that holds nothing but templates gets this far, since those keep their IDs.
bool undoes_restore(const crdt::Update& update, const crdt::StateVector& theirs,
                    const stored::ObjectState& state);

}  // namespace syncline::room
