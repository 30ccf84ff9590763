// EncodedState: an object's state as one update, kept so that joiners share one buffer.
#pragma once

#include "room/state/state_chunks.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// Thread: whichever has the document.
class EncodedState {
 public:
  /// Returns the whole state of `state.doc` as a v1 update, without deleted content.
  SharedBytes get(const stored::ObjectState& state);
  /// Whether get() would return at once.
  bool is_current(const stored::ObjectState& state) const;
  bool empty() const { return bytes_ == nullptr; }
  std::size_t size() const { return empty() ? 0 : bytes_->size(); }

 private:
  /// Describes `bytes_`, unless that was encoded in one piece.
  StateChunks chunks_;
  SharedBytes bytes_;
  bus::Position position_;
};

}  // namespace syncline::room
