#include "host/y_transfer.hpp"

#include <algorithm>
#include <utility>

#include "crdt/update_stream.hpp"
#include "host/tuning.hpp"
#include "host/y_protocol.hpp"

namespace syncline::host {
namespace {

/// Returns the number of messages for a state of `bytes` whose probe took `probe_time`.
std::size_t message_count(std::size_t bytes, std::optional<Duration> probe_time) {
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
  if (probe_) return send_after_state(share(y::encode_sync(y::Sync::kStep2, *state)));
  if (!is_large(*state)) return send_whole(std::move(state));
  const std::size_t bytes = state->size();
  probe_ = std::make_shared<Probe>();
  probe_->state = std::move(state);
  probe_->began = clock_.now();
  probe_->timeout = executor_.after(tuning::kYProbeTimeout, [this] { end_probe(std::nullopt); });
  const SharedBytes padding = share(y::encode_padding(tuning::kYPaddingBytes));
  for (std::size_t sent = 0; sent < bytes / tuning::kYProbeShare; sent += tuning::kYPaddingBytes)
    outlet_.send(padding, bytes);
  connection_.when_received([this, weak = std::weak_ptr(probe_)] {
    if (const auto probe = weak.lock()) end_probe(clock_.now() - probe->began);
  });
}

void YTransfer::send_after_state(SharedBytes frame) {
  if (!probe_) return outlet_.send(std::move(frame));
  probe_->held_bytes += frame->size();
  probe_->held.push_back(std::move(frame));
}

bool YTransfer::congested() const { return probe_ && probe_->held_bytes > tuning::kCongestedBytes; }

void YTransfer::end_probe(std::optional<Duration> taken) {
  // `probe_` stays set while the state is sent: the outlet may report congestion, and whatever the
  // room answers to that has to wait behind the state.
  const SharedBytes& state = probe_->state;
  send_in_pieces(state, pieces_allowed_ ? message_count(state->size(), taken) : 1);
  const std::shared_ptr<Probe> probe = std::exchange(probe_, nullptr);
  probe->timeout.reset();
  for (SharedBytes& frame : probe->held) outlet_.send(std::move(frame));
  on_probed_();
}

void YTransfer::send_whole(SharedBytes state) {
  const Bytes header = y::encode_sync_header(y::Sync::kStep2, state->size());
  outlet_.send_joined(header, transport::Slice(std::move(state)));
}

void YTransfer::send_in_pieces(const SharedBytes& state, std::size_t count) {
  if (count == 1) return send_whole(state);
  Result<std::vector<Bytes>> pieces =
      crdt::split_into_pending_pieces(*state, state->size() / count);
  if (!pieces.ok()) return send_whole(state);
  for (Bytes& piece : *pieces) {
    const y::Sync step = &piece == &pieces->back() ? y::Sync::kStep2 : y::Sync::kUpdate;
    outlet_.send(share(y::encode_sync(step, std::exchange(piece, {}))), state->size());
  }
}

}  // namespace syncline::host
