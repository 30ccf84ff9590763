#include "host/frame_cache.hpp"

#include <algorithm>
#include <span>
#include <string_view>

#include "bus/codec.hpp"
#include "bus/tuning.hpp"
#include "crdt/update.hpp"
#include "host/tuning.hpp"
#include "host/y_protocol.hpp"

namespace syncline::host {
namespace {

/// The unused capacity that the cached message may have, so that usual batches allocate nothing.
constexpr std::size_t kSpareParts = 16;

/// Returns how many of the first `parts` fit into one merged update; at least one.
std::size_t mergeable(std::span<const bus::Part> parts) {
  std::size_t count = 1;
  for (std::size_t bytes = parts[0].update->size(); count < parts.size(); ++count) {
    bytes += parts[count].update->size();
    if (bytes > tuning::kYMergedBytes) break;
  }
  return count;
}

void add_y_frames(std::span<const bus::Part> parts, std::vector<SharedBytes>& frames) {
  if (parts.size() > 1) {
    std::vector<Bytes> updates;
    updates.reserve(parts.size());
    for (const bus::Part& part : parts) updates.push_back(*part.update);
    if (const Result<Bytes> merged = crdt::merge_updates_v1(updates); merged.ok())
      return frames.push_back(share(y::encode_sync(y::Sync::kUpdate, *merged)));
  }
  for (const bus::Part& part : parts)
    frames.push_back(share(y::encode_sync(y::Sync::kUpdate, *part.update)));
}

}  // namespace

template <typename Message>
const FrameCache::Frame& FrameCache::frame_for(const Message& message, bus::Channel channel) {
  select(message);
  Frame& frame = frames_[channel];
  if (frame.whole) return frame;
  Message addressed = message;
  addressed.channel = channel;
  frame.whole = share(bus::encode(std::move(addressed)));
  frame.pieces = bus::cut_frame(frame.whole, bus::kFramePieceBytes);
  return frame;
}

const FrameCache::Frame& FrameCache::encode(const bus::Updated& updated, bus::Channel channel) {
  return frame_for(updated, channel);
}

const FrameCache::Frame& FrameCache::encode(const bus::Presence& presence, bus::Channel channel) {
  return frame_for(presence, channel);
}

const std::vector<SharedBytes>& FrameCache::encode_y(const bus::Updated& updated) {
  select(updated);
  if (!y_frames_.empty()) return y_frames_;
  for (std::span<const bus::Part> rest = updated.parts; !rest.empty();) {
    const std::size_t count = mergeable(rest);
    add_y_frames(rest.first(count), y_frames_);
    rest = rest.subspan(count);
  }
  return y_frames_;
}

const SharedBytes& FrameCache::encode_y(const bus::Presence& presence) {
  select(presence);
  if (y_frames_.empty()) y_frames_.push_back(share(y::encode_awareness(*presence.awareness)));
  return y_frames_.front();
}

SharedBytes FrameCache::share_waiting(SharedBytes frame) {
  if (waiting_.size() >= forget_at_) {
    std::erase_if(waiting_, [](const auto& one) { return one.second.expired(); });
    forget_at_ = 2 * waiting_.size() + 1000;
  }
  std::weak_ptr<const Bytes>& known = waiting_[std::hash<std::string_view>{}(text_of(*frame))];
  if (SharedBytes same = known.lock(); same && *same == *frame) return same;
  known = frame;
  return frame;
}

void FrameCache::select(const bus::Updated& updated) {
  const auto same_part = [](const bus::Part& a, const bus::Part& b) {
    return a.update == b.update && a.by == b.by;
  };
  if (!updated.parts.empty() && updated_.seq == updated.seq && updated_.first == updated.first &&
      updated_.epoch == updated.epoch &&
      std::ranges::equal(updated_.parts, updated.parts, same_part))
    return;
  updated_ = updated;
  // Otherwise an idle hub would keep the memory of its largest burst.
  if (updated_.parts.capacity() > updated.parts.size() + kSpareParts)
    updated_.parts.shrink_to_fit();
  awareness_ = nullptr;
  frames_.clear();
  y_frames_.clear();
}

void FrameCache::select(const bus::Presence& presence) {
  if (awareness_ == presence.awareness) return;
  awareness_ = presence.awareness;
  updated_.parts.clear();
  frames_.clear();
  y_frames_.clear();
}

}  // namespace syncline::host
