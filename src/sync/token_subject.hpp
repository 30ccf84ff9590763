// Tells the users of an identity provider's tokens apart without a hub.
#pragma once

#include <string>
#include <string_view>

namespace syncline::sync {

/// Returns a text that is equal for the tokens of one user, and differs between users. It is empty
/// if `token` is no JWT, or names an identity itself. The signature is not checked.
std::string subject_of(std::string_view token);

}  // namespace syncline::sync
