// Compares a shared type with a JSON value, without making the type's JSON form.
#pragma once

#include "crdt/types.hpp"

namespace syncline::crdt {

/// Returns true only if `json` equals the JSON form of `type`. It may return false for equal
/// values: for those with XML, bytes or subdocuments, and for large maps in another key order.
bool has_json(const SharedType& type, const Value& json);

}  // namespace syncline::crdt
