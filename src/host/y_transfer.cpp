#include "host/y_transfer.hpp"

#include <algorithm>
#include <utility>

#include "crdt/update_stream.hpp"
#include "host/tuning.hpp"
#include "host/y_protocol.hpp"

namespace syncline::host {
namespace {

/// Returns the number of parts for a state of `bytes` whose probe took `probe_time`.
std::size_t part_count(std::size_t bytes, std::optional<Duration> probe_time) {
  const std::size_t least = bytes / tuning::kYMessageBytesMax + 1;
  const std::size_t most = std::min(bytes / tuning::kYPieceBytes, tuning::kYPiecesMax);
  if (!probe_time) return std::max(least, most);
  const Duration whole = *probe_time * static_cast<int>(tuning::kYProbeShare);
  if (whole <= tuning::kYWholeTime) return least;
  return std::max(least, std::min(most, static_cast<std::size_t>(whole / tuning::kYPieceTime) + 1));
}

}  // namespace

bool YTransfer::is_large(const Bytes& state) { return state.size() > tuning::kYWholeBytes; }

void YTransfer::send_state(SharedBytes state) {
  if (large_) return send_after_state(share(y::encode_sync(y::Sync::kStep2, *state)));
  if (!is_large(*state)) return send_whole(std::move(state));
  const std::size_t bytes = state->size();
  large_ = std::make_shared<Large>();
  large_->state = std::move(state);
  large_->began = ports_.clock.now();
  // y-websocket answers this even if it shows no presence.
  if (!times_out_) outlet_.send(share(y::encode_query_awareness()));
  connection_.when_received([weak = std::weak_ptr(large_)] {
    if (const auto large = weak.lock()) large->answers_pings = true;
  });
  const SharedBytes padding = share(y::encode_padding(tuning::kYPaddingBytes));
  for (std::size_t sent = 0; sent < bytes / tuning::kYProbeShare; sent += tuning::kYPaddingBytes)
    outlet_.send(padding, bytes);
  await_receipt(tuning::kYProbeTimeout, [this](bool confirmed) {
    end_probe(confirmed ? std::optional(ports_.clock.now() - large_->began) : std::nullopt);
  });
}

void YTransfer::send_after_state(SharedBytes frame) {
  if (!large_) return outlet_.send(std::move(frame));
  large_->held_bytes += frame->size();
  large_->held.push_back(std::move(frame));
}

void YTransfer::send(SharedBytes frame) {
  if (large_ && large_->in_fragments) return send_after_state(std::move(frame));
  outlet_.send(std::move(frame));
}

bool YTransfer::congested() const { return large_ && large_->held_bytes > tuning::kCongestedBytes; }

void YTransfer::await_receipt(Duration patience, std::function<void(bool confirmed)> next) {
  const auto end = [this, next = std::move(next)](bool confirmed) {
    // The timer owns this function.
    const std::function<void(bool)> call = next;
    Large& large = *large_;
    large.receipt.cancel();
    large.timeout.reset();
    call(confirmed);
  };
  large_->timeout = ports_.executor.after(patience, [end] { end(false); });
  connection_.when_received(large_->receipt.bind([end] { end(true); }));
}

void YTransfer::end_probe(std::optional<Duration> taken) {
  const std::size_t bytes = large_->state->size();
  const std::size_t count = part_count(bytes, taken);
  if (count > 1 && pieces_allowed_ && (times_out_ || bytes > tuning::kYMessageBytesMax))
    cut_into_pieces(count);
  if (count > 1 && large_->parts.empty() && connection_.has_fragments()) cut_into_fragments(count);
  if (!large_->parts.empty()) return send_parts(large_->answers_pings);
  send_whole(large_->state);
  finish();
}

void YTransfer::cut_into_pieces(std::size_t count) {
  const Bytes& state = *large_->state;
  Result<std::vector<Bytes>> pieces = crdt::split_into_pending_pieces(state, state.size() / count);
  if (!pieces.ok()) return;
  for (Bytes& piece : *pieces) {
    const y::Sync step = &piece == &pieces->back() ? y::Sync::kStep2 : y::Sync::kUpdate;
    large_->parts.emplace_back(
        ports_.frames.share_waiting(share(y::encode_sync(step, std::exchange(piece, {})))));
  }
}

void YTransfer::cut_into_fragments(std::size_t count) {
  const SharedBytes& state = large_->state;
  large_->in_fragments = true;
  outlet_.send_fragment(
      transport::Slice(share(y::encode_sync_header(y::Sync::kStep2, state->size()))), false);
  const std::size_t size = state->size() / count + 1;
  for (ByteView rest = *state; !rest.empty(); rest = rest.subspan(std::min(size, rest.size())))
    large_->parts.emplace_back(state, rest.first(std::min(size, rest.size())));
}

void YTransfer::send_parts(bool paced) {
  std::deque<transport::Slice>& parts = large_->parts;
  do {
    if (large_->in_fragments)
      outlet_.send_fragment(parts.front(), parts.size() == 1);
    else
      outlet_.send(parts.front().owner, large_->state->size());
    parts.pop_front();
  } while (!paced && !parts.empty());
  if (parts.empty()) return finish();
  await_receipt(tuning::kYPartTimeout, [this](bool confirmed) { send_parts(confirmed); });
}

void YTransfer::send_whole(SharedBytes state) {
  const Bytes header = y::encode_sync_header(y::Sync::kStep2, state->size());
  outlet_.send_joined(header, transport::Slice(std::move(state)));
}

// `large_` is set while the state is sent: the outlet may report congestion, and whatever the room
// answers to that has to wait behind the state.
void YTransfer::finish() {
  const std::shared_ptr<Large> large = std::exchange(large_, nullptr);
  for (SharedBytes& frame : large->held) outlet_.send(std::move(frame));
  on_sent_();
}

}  // namespace syncline::host
