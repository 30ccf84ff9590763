// The small fields of an object, as bytes from which a query can take attributes that no query
// had named when the object was read.
#pragma once

#include <optional>

#include "query/query.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// Whether queries keep the small fields of the object. It may visit every struct.
bool has_small_fields(const stored::ObjectState& state);

/// The attributes that are no paths.
Value attributes_about(const stored::ObjectState& state);

/// `data` is what the reader sees of that root.
Bytes encode_fields(const stored::ObjectState& state, const Value& data);

/// Returns the values of the query's attributes; nullopt if one of them is in a large field.
std::optional<Value::Array> attributes_in(ByteView fields, const query::Query& query);

}  // namespace syncline::room
