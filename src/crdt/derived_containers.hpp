// Containers whose ID is derived from their place, so that peers without a common order create the
// same one. docs/internals/decisions/0106-derived-containers.md has the rules.
#pragma once

#include <optional>
#include <string_view>

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// Returns the client ID that a container of `kind` would get as the next value of `key`.
ClientId derived_client_id(SharedType& map, std::string_view key, TypeKind kind);

/// Sets `key` to an empty container under that ID. A text takes over the string that `key` has.
/// Returns null, and writes nothing, if the document uses the ID already.
SharedType* create_derived(SharedType& map, std::string_view key, TypeKind kind);

/// For a rebase: if `item` of the document `before` is a derived container, and its place in `doc`
/// is as its writer saw it, creates it there under the same ID. Returns the number of its units.
std::optional<Clock> recreate_derived(const Struct& item, const Doc& before, Doc& doc);

}  // namespace syncline::crdt
