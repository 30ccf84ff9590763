#include "room/state/encoded_state.hpp"

#include "room/tuning.hpp"

namespace syncline::room {

SharedBytes EncodedState::get(const stored::ObjectState& state) {
  if (is_current(state)) return bytes_;
  if (state.memory && state.memory->is_dominant()) {
    // Patching the last state, or converting a lazy document, would take further copies.
    bytes_ = nullptr;
    static_cast<void>(state.doc->bytes());
  }
  if (bytes_ && position_.incarnation == state.head.incarnation) {
    position_.seq = state.seq;
    return bytes_ = share(chunks_.encode(*state.doc, *bytes_));
  }
  chunks_ = {};
  bytes_ = nullptr;
  SharedBytes bytes = share(state.doc->encode_state_as_update_v1());
  if (bytes->size() < kKeptStateBytesMin) return bytes;
  position_ = {state.head.incarnation, state.seq};
  return bytes_ = std::move(bytes);
}

bool EncodedState::is_current(const stored::ObjectState& state) const {
  return bytes_ && position_.seq == state.seq && position_.incarnation == state.head.incarnation;
}

}  // namespace syncline::room
