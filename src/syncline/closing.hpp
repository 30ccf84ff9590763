// The parts of a syncer's end that only a binding needs.
#pragma once

#include <chrono>

#include "syncline/syncer.hpp"

namespace syncline {

/// For a binding that must not block in the library. Completes when sign_out(timeout) would stop
/// waiting. A sign_out() with no timeout then wipes or throws. Throws as Syncer::wipe() does.
Pending<Unit> prepare_sign_out(Syncer& syncer, std::chrono::milliseconds timeout);

/// Ends the syncer as its destructor does, and then throws if a write is lost: kConflict
/// "unsent_edits", or as flush() does for a rejection. REQUIRES: outside callbacks and
/// transactions.
void close_syncer(Syncer& syncer);

}  // namespace syncline
