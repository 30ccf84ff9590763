// Tells the users of an identity provider's tokens apart without a hub.
#pragma once

#include <string>
#include <string_view>

namespace syncline::sync {

/// The subject of a token that is no JWT, or names an identity itself.
inline constexpr std::string_view kOtherToken = "-";

/// Returns a text that is equal for a provider's tokens of one user, and differs between users. It
/// is empty only if `token` is. The signature is not checked.
std::string subject_of(std::string_view token);

}  // namespace syncline::sync
