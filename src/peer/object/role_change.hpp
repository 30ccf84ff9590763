// The rules for who may give which role.
#pragma once

#include <string>

#include "peer/object/membership.hpp"

namespace syncline::peer {

/// Whether `by` may hand out `role`. Errors: kDenied, kGone.
Result<void> check_may_grant(const std::string& url, const Membership& membership,
                             const PublicKey& by, Role role);

/// Whether `by` may set the role of `member`; Role::kNone removes it. Errors: those of
/// check_may_grant(); kConflict "owner", kNotFound, kTooLarge.
Result<void> check_role_change(const std::string& url, const Membership& membership,
                               const PublicKey& by, const PublicKey& member, Role role);

}  // namespace syncline::peer
