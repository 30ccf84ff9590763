// Who might read an object, at any time. These are upper bounds that save lists work; only
// access::decide() allows anything.
#pragma once

#include <string>
#include <vector>

#include "access/policy.hpp"
#include "stored/head.hpp"

namespace syncline::table {

struct ListCaller {
  std::string identity;
  /// Null on a hub without tokens.
  const access::Token* token = nullptr;
  /// The hub's, or null.
  const access::Policy* policy = nullptr;
};

/// Names of identities, groups and roles, in ascending order. One name stands for all callers. A
/// caller who may read an object shares a name with it, or has a grant of `owner` or `admin` on it.
using Audience = std::vector<std::string>;
Audience audience_of(const stored::Head& head);
Audience audience_of(const ListCaller& caller);

/// Whether time alone might change what the caller may read of the object.
bool reads_by_time(const stored::Head& head, const ListCaller& caller);
/// The same for the hub's own rules, and any object.
bool policy_reads_by_time(const ListCaller& caller);

}  // namespace syncline::table
