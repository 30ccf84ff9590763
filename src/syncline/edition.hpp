// The check of the option `edition`, which the programs of 0.7 pass.
#pragma once

#include "syncline/error.hpp"
#include "syncline/value.hpp"

namespace syncline {

/// Throws kMalformed "unknown_edition" unless `edition` is 1 or null.
inline void check_edition(const Value& edition) {
  if (edition.is_null() || edition == Value(1)) return;
  throw Error(Code::kMalformed, "unknown_edition",
              "unknown edition " + edition.to_json() + ": the only one is 1; remove the option");
}

}  // namespace syncline
