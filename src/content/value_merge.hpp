// The three-way merge of JSON, for a write that names its base. Unlike a draft's assignment
// (baseline.hpp), it never drops a change of either side.
#pragma once

#include <optional>
#include <string>

#include "content/engine_names.hpp"

namespace syncline::content {

/// Returns `theirs`, the JSON of `stored`, with the changes that lead from `base` to `ours`.
/// Strings are merged only where `stored` has a live text. Errors: base_conflict(), for a place
/// below `pointer`.
Result<Value> merge_json(const Value& base, const Value& ours, const Value& theirs,
                         const Element& stored, const std::string& pointer);

}  // namespace syncline::content
