#include "host/session.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <type_traits>
#include <utility>

#include "host/tuning.hpp"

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
                      std::is_same_v<M, bus::Asked> || std::is_same_v<M, bus::Lacks> ||
                      std::is_same_v<M, bus::FilePart> || std::is_same_v<M, bus::ListChanged> ||
                      std::is_same_v<M, bus::ListEnded>) {
          return {};
        } else {
          return Error(Code::kDenied, "a session accepts only messages from rooms");
        }
      },
      message.body);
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
  const std::size_t bytes = frame->size();
  if (congested_ && bytes >= tuning::kSharedBytes) frame = frames_.share_waiting(std::move(frame));
  connection_.send(std::move(frame));
  count_sent(bytes, message);
}

void Outlet::send_joined(ByteView prefix, const transport::Slice& body, std::size_t message) {
  if (stalled_) return;
  connection_.send_joined(prefix, body);
  count_sent(prefix.size() + body.bytes.size(), message);
}

void Outlet::send_fragment(const transport::Slice& part, bool last) {
  if (stalled_) return;
  connection_.send_fragment(part, last);
  count_sent(part.bytes.size(), part.owner->size());
}

SharedBytes Outlet::share_state(const SharedBytes& state) {
  // A buffer with a second owner is the one that the room keeps for all joiners.
  const bool shared = state.use_count() > 1 || state->size() < tuning::kCongestedBytes;
  return shared ? state : frames_.share_waiting(state);
}

void Outlet::count_sent(std::size_t bytes, std::size_t message) {
  largest_ = std::max({largest_, bytes, message});
  sent_ += static_cast<std::int64_t>(bytes);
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
