#include "ssb/ebt_session.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "ssb/keys.hpp"

namespace syncline::ssb {

EbtSession::EbtSession(const Context& context, Connection& connection,
                       std::unique_ptr<Channel> channel, bool opened_here)
    : context_(context),
      connection_(connection),
      channel_(std::move(channel)),
      opened_here_(opened_here) {}

Link* EbtSession::find(const LogId& log) {
  const auto found = links_.find(log);
  return found == links_.end() ? nullptr : &found->second;
}

Link* EbtSession::link(const LogId& log) {
  const bool full = links_.size() >= context_.lengths.size() + tuning::kUnknownLogsMax;
  return full && !context_.lengths.contains(log) ? find(log) : &links_[log];
}

void EbtSession::on_notes(const Notes& notes) {
  notes_received_ = true;
  for (const Note& note : notes) {
    Link* state = link(note.log);
    if (state == nullptr) continue;
    // After declining, a stock peer has forgotten our length.
    if (state->declined && note.sequence) state->told.reset();
    const bool first_mention = !state->remote && !state->declined;
    state->declined = !note.sequence;
    state->remote = note.sequence;
    state->pushing = note.push;
    state->sent = note.sequence.value_or(0);
    if (!compact() && first_mention && note.sequence && !context_.lengths.contains(note.log))
      restate(note.log);
  }
}

Result<void> EbtSession::on_summary(const Summary& summary) {
  // Each summary costs a pass over all logs. An honest peer sends at most two for each depth.
  if (++summaries_received_ > 2 * (tuning::kSummaryDepthMax + 1))
    return Error(Code::kMalformed, "too many summaries");
  const ClockSummary::Answer answer = summarize().answer(summary);
  Notes notes;
  for (const LogId* log : answer.listed)
    if (needs_note(*log)) add_note(*log, notes);
  send_notes(std::move(notes));
  for (const Summary& reply : answer.replies) send(reply);
  return {};
}

void EbtSession::offer(const LogId& log) {
  if (!context_.lengths.contains(log)) return;
  offered_.insert(log);
  Link* state = find(log);
  if (state != nullptr && state->pushing && !std::exchange(state->queued, true))
    to_push_.push_back(log);
}

void EbtSession::flush() {
  if (!open_ && !open()) return;
  send_first_notes();
  push();
  // Pushed entries need no note.
  for (const LogId& log : std::exchange(offered_, {}))
    if (needs_note(log)) delayed_.insert(log);
  if (!delayed_.empty() && !delay_)
    delay_ = context_.node.environment().executor.after(tuning::kNoteDelay,
                                                        [this] { send_delayed_notes(); });
}

void EbtSession::count_period() {
  // Notes and pings alone stay below this.
  constexpr std::uint64_t kBusyBytes = 1024;
  const std::uint64_t bytes = connection_.traffic().bytes_received;
  const bool busy = bytes - std::exchange(bytes_at_period_, bytes) >= kBusyBytes;
  silent_periods_ = busy ? 0 : std::min(silent_periods_ + 1, tuning::kSilentPeriodsMax);
}

bool EbtSession::open() {
  if (compact()) {
    if (opened_here_) send(summarize().opening());
  } else {
    // A stock callee cannot take notes before it has sent its own, and a stock caller waits too.
    if (opened_here_ && !notes_received_) return false;
    if (!opened_here_) send(Notes());
    for (const auto& entry : context_.lengths) offered_.insert(entry.first);
  }
  open_ = true;
  return true;
}

ClockSummary EbtSession::summarize() const {
  std::vector<ClockSummary::Entry> entries;
  for (const auto& [log, length] : context_.lengths)
    if (length.readable > 0 && context_.logs.offers(peer(), log))
      entries.push_back({&log, length.readable});
  return {context_.node.environment().crypto, entries};
}

bool EbtSession::needs_note(const LogId& log) {
  const Link* found = find(log);
  const Link state = found != nullptr ? *found : Link();
  const Sequence known = std::max(state.told.value_or(0), state.remote.value_or(0));
  const bool news = context_.lengths.at(log).readable > known || (!compact() && !state.told);
  return news && !state.declined && context_.logs.offers(peer(), log);
}

void EbtSession::add_note(const LogId& log, Notes& notes) {
  Link* state = link(log);
  if (state == nullptr) return;
  const auto length = context_.lengths.find(log);
  if (length == context_.lengths.end() && !compact() && !state->pulling)
    return notes.push_back({log, std::nullopt, false});
  state->told = length == context_.lengths.end() ? 0 : length->second.held;
  notes.push_back({log, state->told, state->pulling});
}

/// Sends the notes that must not wait: requests, and the first note of a log, to which the
/// neighbour may have to answer with a request.
void EbtSession::send_first_notes() {
  Notes notes;
  for (const LogId& log : std::exchange(restated_, {})) add_note(log, notes);
  for (const LogId& log : offered_) {
    const Link* state = find(log);
    if ((state == nullptr || !state->told) && needs_note(log)) add_note(log, notes);
  }
  send_notes(std::move(notes));
}

void EbtSession::send_delayed_notes() {
  delay_.reset();
  Notes notes;
  for (const LogId& log : std::exchange(delayed_, {}))
    if (needs_note(log)) add_note(log, notes);
  send_notes(std::move(notes));
}

void EbtSession::send_notes(Notes notes) {
  context_.counters.notes_sent += notes.size();
  Notes frame;
  for (Note& note : notes) {
    frame.push_back(std::move(note));
    if (frame.size() == tuning::kItemsPerFrameMax) send(std::exchange(frame, {}));
  }
  if (!frame.empty()) send(std::move(frame));
}

void EbtSession::push() {
  while (!to_push_.empty() && !channel_->congested()) {
    LogId log = std::move(to_push_.front());
    to_push_.pop_front();
    Link& state = links_.at(log);
    state.queued = state.pushing && push_batch(log, state);
    if (state.queued) to_push_.push_back(std::move(log));
  }
}

/// Sends the next entries of a log. Returns false if there are none to send.
bool EbtSession::push_batch(const LogId& log, Link& state) {
  const Sequence readable = context_.lengths.at(log).readable;
  if (state.sent >= readable || !context_.logs.offers(peer(), log)) return false;

  const std::size_t count_max = compact() ? tuning::kItemsPerFrameMax : 1;
  Bytes bytes;
  std::vector<std::size_t> sizes;
  while (state.sent + sizes.size() < readable && sizes.size() < count_max) {
    const ByteView entry = context_.logs.read(peer(), log, state.sent + sizes.size() + 1);
    if (entry.empty() || (!sizes.empty() && bytes.size() + entry.size() > tuning::kBatchBytes))
      break;
    bytes.insert(bytes.end(), entry.begin(), entry.end());
    sizes.push_back(entry.size());
  }
  if (sizes.empty()) return false;
  if (bytes.size() + tuning::kBatchHeaderBytesMax > context_.node.options().frame_bytes_max) {
    // The neighbour would close the connection, and again after every reconnect.
    log::error("gossip", "cannot send an entry of " + std::to_string(bytes.size()) + " bytes to " +
                             feed_id(peer()) + ": it exceeds the frame limit");
    state.pushing = false;
    return false;
  }

  EntryBatch batch{log, state.sent + 1, {}};
  ByteView rest = bytes;
  for (const std::size_t size : sizes) {
    batch.entries.push_back(rest.first(size));
    rest = rest.subspan(size);
  }
  send(std::move(batch));
  state.sent += sizes.size();
  state.told = std::max(state.told.value_or(0), state.sent);
  context_.counters.entries_sent += sizes.size();
  return true;
}

void EbtSession::send(const EbtMessage& message) {
  channel_->send({context_.format.traits().body_type, context_.format.encode(message)});
}

}  // namespace syncline::ssb
