#include "host/session.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <string_view>
#include <type_traits>
#include <utility>

#include "bus/codec.hpp"
#include "bus/tuning.hpp"
#include "host/tuning.hpp"
#include "host/y_protocol.hpp"

namespace syncline::host {

Result<void> SessionGate::pass(const bus::Message& message) const {
  return std::visit(
      [](const auto& body) -> Result<void> {
        using M = std::decay_t<decltype(body)>;
        if constexpr (std::is_same_v<M, bus::Welcome> || std::is_same_v<M, bus::Refused> ||
                      std::is_same_v<M, bus::Created> || std::is_same_v<M, bus::Provisional> ||
                      std::is_same_v<M, bus::Subscribed> || std::is_same_v<M, bus::Current> ||
                      std::is_same_v<M, bus::Ack> || std::is_same_v<M, bus::UpdateRefused> ||
                      std::is_same_v<M, bus::Updated> || std::is_same_v<M, bus::Changed> ||
                      std::is_same_v<M, bus::Invitation> || std::is_same_v<M, bus::Offer> ||
                      std::is_same_v<M, bus::Declined> || std::is_same_v<M, bus::ValueReply> ||
                      std::is_same_v<M, bus::Entries> || std::is_same_v<M, bus::Done> ||
                      std::is_same_v<M, bus::Unsubscribed> || std::is_same_v<M, bus::Deleted> ||
                      std::is_same_v<M, bus::Presence> || std::is_same_v<M, bus::Event> ||
                      std::is_same_v<M, bus::Asked> || std::is_same_v<M, bus::Lacks>) {
          return {};
        } else {
          return Error(Code::kDenied, "a session takes what rooms say and nothing else");
        }
      },
      message.body);
}

FrameCache::Frame& FrameCache::frame(const bus::Updated& updated) {
  look_at(updated);
  Frame& frame = frames_[updated.channel];
  if (!frame.whole) frame.whole = share(bus::encode(updated));
  return frame;
}

const std::vector<SharedBytes>& FrameCache::encode_in_pieces(const bus::Updated& updated) {
  Frame& made = frame(updated);
  if (made.pieces.empty()) made.pieces = bus::cut_frame(made.whole, bus::kFramePieceBytes);
  return made.pieces;
}

const std::vector<SharedBytes>& FrameCache::encode_y(const bus::Updated& updated) {
  look_at(updated);
  if (y_frames_.empty()) {
    for (const bus::Part& part : updated.parts)
      y_frames_.push_back(share(y::encode_sync(y::Sync::kUpdate, *part.update)));
  }
  return y_frames_;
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

void FrameCache::look_at(const bus::Updated& updated) {
  const bool same =
      last_.seq == updated.seq && last_.first == updated.first && last_.epoch == updated.epoch &&
      // The cache keeps the parts alive, so the same address is the same update.
      std::ranges::equal(last_.parts, updated.parts, [](const bus::Part& a, const bus::Part& b) {
        return a.update == b.update && a.by == b.by;
      });
  if (same && !updated.parts.empty()) return;
  last_ = updated;
  frames_.clear();
  y_frames_.clear();
}

void Expiry::watch(std::int64_t until_ms) {
  timer_.reset();
  if (until_ms == std::numeric_limits<std::int64_t>::max()) return;
  // Looked at again now and then: clocks are set, and no timer runs for ever.
  const std::int64_t left_ms = std::min(until_ms - clock_.wall_ms(), tuning::kExpiryLookMs);
  if (left_ms <= 0) {
    timer_ = executor_.after(Duration{0}, on_expired_);
    return;
  }
  timer_ =
      executor_.after(std::chrono::milliseconds(left_ms), [this, until_ms] { watch(until_ms); });
}

void Outlet::send(SharedBytes frame, std::size_t message) {
  if (stalled_) return;
  largest_ = std::max({largest_, frame->size(), message});
  sent_ += static_cast<std::int64_t>(frame->size());
  if (congested_ && frame->size() >= tuning::kSharedBytes)
    frame = frames_.share_waiting(std::move(frame));
  connection_.send(std::move(frame));
  const std::size_t queued = connection_.queued_bytes();
  if (queued > std::max(tuning::kQueuedBytesMax, 2 * largest_) && !std::exchange(stalled_, true)) {
    // In a turn of its own: the session is in the middle of something.
    stall_timer_ = executor_.after(Duration{0}, [this] { events_.on_stalled(); });
  } else if (queued > tuning::kCongestedBytes && !std::exchange(congested_, true)) {
    watch();
    events_.on_congested(true);
  }
}

/// Whoever reads slowly gets all of it in the end.
void Outlet::watch() {
  stall_timer_ = executor_.after(stalled_after_, [this, before = taken()] {
    taken() - before < tuning::kStalledBytes ? events_.on_stalled() : watch();
  });
}

void Outlet::drained() {
  largest_ = 0;
  if (stalled_ || !std::exchange(congested_, false)) return;
  stall_timer_.reset();
  events_.on_congested(false);
}

}  // namespace syncline::host
