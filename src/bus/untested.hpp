// The entries of a query whose objects could not be tested. They are listed, but neither match nor
// count (docs/reference/queries.md).
#pragma once

#include "base/result.hpp"

namespace syncline::bus {

/// The reason for a value that `where` or `order` reads, and that is too large.
inline constexpr const char* kUntested = "untested";

/// `error` is that of a query's entry.
inline bool is_untested(const Error& error) {
  return error.code() != Code::kTooLarge || error.reason() == kUntested;
}

}  // namespace syncline::bus
