// Evaluates a request's precondition against the object that it is about to change.
#pragma once

#include "bus/message.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// The object's current version; see bus::object_version.
std::string version_of(const stored::ObjectState& state);

/// Checks `message.precondition`. Versions are those of the whole object. "*" refers to the
/// request's target: the value that an edit addresses, the content for an import, otherwise the
/// object. `may_read`: whether the sender may read the object, or the part of it that `sight`
/// shows. Errors: kConflict with bus::kPreconditionFailed; kDenied without `may_read`, since the
/// outcome would reveal content. REQUIRES: the message has a precondition.
Result<void> check_precondition(const bus::Message& message, const stored::ObjectState& state,
                                bool may_read, const access::Sight* sight = nullptr);

}  // namespace syncline::room
