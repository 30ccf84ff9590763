// The first content of a data object.
#pragma once

#include "base/result.hpp"
#include "content/writer.hpp"
#include "crdt/doc.hpp"

namespace syncline::object {

/// Writes `initial` to the data root of the empty `doc`. Error: kMalformed unless it is a JSON
/// object that the root can hold.
Result<void> fill_initial(crdt::Doc& doc, const Value& initial,
                          content::TypedForms typed_forms = content::TypedForms::kKinds);

}  // namespace syncline::object
