// What a room folded, as an update: stored documents are compressed, and words cannot be looked for
// in them.
#pragma once

#include "simulation/random.hpp"
#include "stored/object_state.hpp"

namespace syncline::test {

/// Without what was logged since. Empty where nothing was folded.
inline Bytes folded_update(storage::Stored stored) {
  if (stored.snapshot.empty()) return {};
  stored.tail.clear();
  simulation::SeededRandom random(1);
  return stored::load_state(stored, random).value().doc->encode_state_as_update_v1();
}

}  // namespace syncline::test
