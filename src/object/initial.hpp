// The first content of a data object.
#pragma once

#include "base/result.hpp"
#include "crdt/doc.hpp"

namespace syncline::object {

/// Writes `initial` to the data root of the empty `doc`. Error: kMalformed unless it is a JSON
/// object that the root can hold.
Result<void> fill_initial(crdt::Doc& doc, const Value& initial);

}  // namespace syncline::object
