// GrantPattern: the `object` of a configured grant, with the placeholders {sub} and {claim:NAME}.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::access {

/// Value type.
class GrantPattern {
 public:
  /// Reads a glob of URLs or room names. Error: kMalformed.
  static Result<GrantPattern> parse(std::string_view text);

  /// Returns the canonical globs for one token: one for each element of a claim that is a list. A
  /// value matches only itself. One that is missing, empty or has a "/" gives no glob. Error:
  /// kUnauthenticated, if there would be more than kExpandedGrantsMax.
  Result<std::vector<std::string>> expand(std::string_view subject, const Value& claims) const;
  /// Copies to the object `to` those values of `claims` with which it could match `url`.
  void copy_claims_for(std::string_view url, const Value& claims, Value& to) const;

 private:
  struct Placeholder {
    /// The path of the claim; empty for the subject.
    std::string claim;
    /// The part of the canonical glob up to the next placeholder.
    std::string then = {};
  };

  std::string start_;
  std::vector<Placeholder> placeholders_;
};

}  // namespace syncline::access
