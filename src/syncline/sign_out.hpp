// The waiting part of Syncer::sign_out(), for a binding that must not block in the library.
#pragma once

#include <chrono>

#include "syncline/syncer.hpp"

namespace syncline {

/// Completes when sign_out(timeout) would stop waiting. A sign_out() with no timeout then wipes or
/// throws. Throws as Syncer::wipe() does.
Pending<Unit> prepare_sign_out(Syncer& syncer, std::chrono::milliseconds timeout);

}  // namespace syncline
