// Applies a hub's path rules to the content that an object is created with.
#pragma once

#include <string_view>

#include "access/decide.hpp"
#include "crdt/update.hpp"

namespace syncline::access {

/// Judges each live value of `state` as an addition to an empty object. `rules` are the object's
/// own, which do not restrict its creator here. Errors: kDenied. Thread: any.
Result<void> check_initial_content(const crdt::Update& state, const Rules& rules, Subject creator,
                                   const Circumstances& now, std::string_view url);

}  // namespace syncline::access
