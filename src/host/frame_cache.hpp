// FrameCache: encodes a fan-out once per protocol, so that all its sessions share the frames.
#pragma once

#include <unordered_map>
#include <vector>

#include "bus/message.hpp"

namespace syncline::host {

/// Remembers the frames of the last fan-out only: the bus delivers one to all its recipients before
/// the next. References are valid until the next call. Thread: the sessions' executor.
class FrameCache {
 public:
  /// A sync-api frame, and the same as Piece messages (the frame itself if it is short).
  struct Frame {
    SharedBytes whole;
    std::vector<SharedBytes> pieces;
  };

  const Frame& encode(const bus::Updated& updated, bus::Channel channel);
  const Frame& encode(const bus::Presence& presence, bus::Channel channel);
  /// y-protocols frames. Consecutive small parts are merged into one update.
  const std::vector<SharedBytes>& encode_y(const bus::Updated& updated);
  const SharedBytes& encode_y(const bus::Presence& presence);

  /// For a large buffer that has to wait in a queue: returns an equal one that already waits in
  /// another queue, or else `frame`.
  SharedBytes share_waiting(SharedBytes frame);

 private:
  /// Both empty the cache unless it holds this fan-out.
  void select(const bus::Updated& updated);
  void select(const bus::Presence& presence);
  template <typename Message>
  const Frame& frame_for(const Message& message, bus::Channel channel);

  /// The last fan-out is one of these two. They keep their buffers alive, so an equal address means
  /// equal content.
  bus::Updated updated_;
  SharedBytes awareness_;
  std::unordered_map<bus::Channel, Frame> frames_;
  std::vector<SharedBytes> y_frames_;
  /// By the hash of their bytes. Expired entries are removed when the map reaches `forget_at_`.
  std::unordered_map<std::size_t, std::weak_ptr<const Bytes>> waiting_;
  std::size_t forget_at_ = 0;
};

}  // namespace syncline::host
