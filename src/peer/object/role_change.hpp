// The rules for who may give which role.
#pragma once

#include <string>

#include "base/function_ref.hpp"
#include "peer/object/author.hpp"

namespace syncline::peer {

/// {kConflict, "household"}, for changing the members of the object at `url`.
Error household_error(const std::string& url, const std::string& household);

/// Whether `by` may hand out `role`. Errors: kDenied, kGone; household_error() for a child.
Result<void> check_may_grant(const std::string& url, const Membership& membership,
                             const PublicKey& by, Role role);

/// Whether `by` may set the role of `member`; Role::kNone removes it. Errors: those of
/// check_may_grant(); kConflict "owner", kNotFound, kTooLarge.
Result<void> check_role_change(const std::string& url, const Membership& membership,
                               const PublicKey& by, const PublicKey& member, Role role);

struct RoleChange {
  PublicKey member{};
  /// Role::kNone removes the member.
  Role role = Role::kNone;
  /// The key of the ticket that it has used, or null.
  const PublicKey* ticket = nullptr;
};

/// Signs the entries of `change`. `add` must pass each one to `ledger` and `author`. Errors: those
/// of check_role_change(); kMalformed.
Result<void> change_role(Author& author, const Ledger& ledger, const RoleChange& change,
                         FunctionRef<void(Entry)> add);

}  // namespace syncline::peer
