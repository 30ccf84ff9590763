// Decides whether a kept list has every object that a query can match. It equals
// clients/js/src/query/coverage.ts.
#pragma once

#include <string>

#include "syncline/value.hpp"

namespace syncline::query {

/// The objects of a list, without its search and its limit.
struct Scope {
  /// Both are canonical.
  std::string glob = {};
  std::string after = {};
  /// A valid filter, or null.
  Value where = {};
};

/// False may also mean that it cannot tell.
bool includes(const Scope& kept, const Scope& query);

}  // namespace syncline::query
