#include "room/state/room_log.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "room/replication.hpp"
#include "room/tuning.hpp"
#include "stored/tombstone.hpp"
#include "stored/tuning.hpp"

namespace syncline::room {

RoomLog::RoomLog(const Ports& ports, stored::ObjectState& state, Events& events)
    : ports_(ports),
      state_(state),
      events_(events),
      known_durably_(state.stored),
      replicated_(ports.replicator != nullptr && ports.replicator->replicates(state.head.url)) {}

void RoomLog::append_update(Bytes update, const std::string& author, stored::MemberId from,
                            std::shared_ptr<const stored::MaskedUpdates> masked) {
  state_.next_seq(ports_.random);
  ++state_.unfolded_updates;
  // A burst of creations is dated ahead of the clock.
  state_.changed_ms = std::max(ports_.clock.wall_ms(), state_.head.created_ms);
  const std::size_t bytes = update.size();
  std::vector<storage::Record> records;
  if (state_.head.durable) {
    if (!state_.stored) record_event(stored::EventKind::kCreated, author);
    // The initial state of a create request is no change, but a Yjs client's first update is.
    if (!skipped_as_ && (state_.stored || from != 0))
      record_event(stored::EventKind::kChanged, author);
    records.push_back({.object = state_.head.url,
                       .seq = state_.seq,
                       .kind = storage::RecordKind::kUpdate,
                       .author = author,
                       .time_ms = state_.changed_ms,
                       .bytes = update});
    state_.unfolded_bytes += bytes;
    record_change(records, stored::HistoryChange::Kind::kUpdate);
    const auto attach = [&](Bytes attached) {
      records.push_back({.object = state_.head.url,
                         .seq = state_.seq,
                         .kind = storage::RecordKind::kUpdate,
                         .author = author,
                         .time_ms = records.front().time_ms,
                         .bytes = std::move(attached)});
    };
    for (const crdt::ClientId client : std::exchange(new_holders_, {}))
      attach(stored::Holders::record_for(client));
    if (!new_credits_.empty()) attach(std::exchange(new_credits_, {}));
    if (head_changed_ || state_.owner_changed || !state_.stored)
      records.push_back(head_record(author));
  }
  SharedBytes shared = share(std::move(update));
  if (state_.guard) state_.guard->keep(shared);
  state_.tail.push({state_.seq, author, std::move(shared), from, std::move(masked)});
  head_changed_ = state_.owner_changed = false;
  append(std::move(records), bytes);
}

void RoomLog::add_remote_update(bus::Part update) {
  state_.next_seq(ports_.random);
  state_.unfolded_bytes += update.update->size();
  state_.tail.push({state_.seq, std::move(update.by), std::move(update.update), 0});
}

void RoomLog::append_head(const std::string& author) {
  if (!state_.stored && !state_.head.deleted_ms) record_event(stored::EventKind::kCreated, author);
  head_changed_ = state_.owner_changed = false;
  if (state_.head.durable) append({head_record(author)}, 0);
}

void RoomLog::append_compaction(Bytes snapshot, const std::string& author) {
  if (!state_.stored) record_event(stored::EventKind::kCreated, author);
  state_.head.base_seq = state_.seq;
  state_.next_seq(ports_.random);
  // Clients resume from this number. It is never sent: the entry is dropped on its release.
  state_.tail.push({state_.seq, author, share({}), 0});
  fold_.holders = 0;
  head_changed_ = state_.owner_changed = false;
  if (!state_.head.durable) return;
  std::vector<storage::Record> records;
  records.push_back({.object = state_.head.url,
                     .seq = state_.seq,
                     .kind = storage::RecordKind::kUpdate,
                     .author = author,
                     .time_ms = state_.changed_ms,
                     .bytes = std::move(snapshot)});
  record_change(records, stored::HistoryChange::Kind::kCompaction);
  records.push_back(head_record(author));
  append(std::move(records), 0);
}

void RoomLog::add_credits(const stored::Credits& credits) {
  if (!state_.head.durable) return;
  new_credits_ = credits.encode();
  if (!std::exchange(state_.head.has_credits, true)) head_changed_ = true;
}

void RoomLog::add_holder(crdt::ClientId client, const std::string& author) {
  stored::Holders& holders = state_.head.holders;
  if (holders.size() < kHeadHolders) {
    holders.add(client, author);
    head_changed_ = true;
  } else if (holders.add_logged(client, author) && state_.head.durable) {
    new_holders_.push_back(client);
  }
}

void RoomLog::record_event(stored::EventKind kind, const std::string& author) {
  if (state_.head.record_event(ports_.recorder, kind, author)) head_changed_ = true;
}

void RoomLog::record_change(std::vector<storage::Record>& records,
                            stored::HistoryChange::Kind kind) {
  std::optional<stored::HistoryNote> note = std::exchange(skipped_as_, std::nullopt);
  if (!recording()) return;
  // The update that creates a Yjs room is version 1, whatever it holds.
  if (state_.recent->last() == 0) note.reset();
  const storage::Record& record = records.front();
  if (note == stored::HistoryNote::kRejected)
    state_.recent->carry(record.seq, record.bytes);
  else if (note)
    state_.recent->skip(record.seq);
  else
    state_.recent->add(record.seq, {kind, record.author, record.time_ms, record.bytes});
  if (kind == stored::HistoryChange::Kind::kCompaction) note = stored::HistoryNote::kCompaction;
  if (note)
    records.push_back(
        {.object = record.object, .seq = record.seq, .bytes = stored::encode_note(*note)});
}

bool RoomLog::needs_baseline() const {
  return state_.seq != (state_.recent ? state_.recent->seq() : state_.head.base_seq);
}

void RoomLog::start_history(ByteView baseline) {
  std::optional<stored::HistoryMark>& mark = state_.head.history;
  if (!mark) {
    mark = stored::HistoryMark{.seq = state_.head.base_seq};
    state_.recent =
        std::make_unique<stored::RecentChanges>(*mark, std::span<const storage::Record>());
  }
  mark->spans.push_back({.after = state_.seq});
  head_changed_ = true;
  if (baseline.empty()) return;
  const std::int64_t now_ms = ports_.clock.wall_ms();
  state_.recent->add(state_.seq, {stored::HistoryChange::Kind::kBaseline, {}, now_ms, baseline});
  std::vector<storage::Record> records;
  records.push_back({.object = state_.head.url,
                     .seq = state_.seq,
                     .time_ms = now_ms,
                     .bytes = stored::encode_note(stored::HistoryNote::kBaseline, baseline)});
  records.push_back(head_record({}));
  head_changed_ = state_.owner_changed = false;
  append(std::move(records), 0);
}

void RoomLog::stop_history() {
  state_.head.history->spans.back().until = state_.seq;
  head_changed_ = true;
}

void RoomLog::commit_archive(const stored::RecentChanges::Cut& cut) {
  cut.mark_archived(*state_.head.history);
  append_head({});
}

storage::Record RoomLog::head_record(const std::string& author) const {
  const bool is_stripped = state_.head.deleted_ms && !replicated_;
  return {.object = state_.head.url,
          .seq = state_.seq,
          .kind = storage::RecordKind::kHead,
          .author = author,
          .time_ms = ports_.clock.wall_ms(),
          .bytes = is_stripped ? stored::stripped(state_.head).encode() : state_.head.encode()};
}

void RoomLog::append(std::vector<storage::Record> records, std::size_t update_bytes) {
  if (!state_.head.durable) return ports_.counters.took(update_bytes);
  if (state_.tenant) count_for_tenant(records, update_bytes);
  state_.stored = true;
  outputs_.decided();
  // The failed record would be missing before this one.
  if (failed_) return;
  std::size_t bytes = 0;
  for (const storage::Record& record : records) bytes += record.bytes.size();
  ports_.backlog->add(bytes);
  ports_.storage.append(std::move(records), [weak = std::weak_ptr(alive_), backlog = ports_.backlog,
                                             bytes, update_bytes, decided = ports_.clock.now()](
                                                const Result<storage::Ticket>& result) {
    backlog->remove(bytes);
    const auto alive = weak.lock();
    if (!alive) return;
    const Ports& ports = (*alive)->ports_;
    if (result.ok()) {
      ports.counters.took(update_bytes);
      ports.counters.stored.add(ports.clock.now() - decided);
    } else {
      ++ports.counters.not_stored;
    }
    (*alive)->on_appended(result);
  });
}

void RoomLog::count_for_tenant(const std::vector<storage::Record>& records,
                               std::size_t update_bytes) {
  stored::Tenant& tenant = *state_.tenant;
  if (!state_.stored) {
    tenant.add(stored::Tenant::kObjects, 1);
    state_.head_bytes = 0;
  }
  for (const storage::Record& record : records)
    if (record.kind == storage::RecordKind::kHead)
      tenant.add(stored::Tenant::kTotalBytes, state_.weigh_head(record.bytes.size()));
  if (state_.head.deleted_ms) {
    tenant.add(stored::Tenant::kObjects, -1);
    tenant.add(stored::Tenant::kTotalBytes, stored::Tenant::kKeyBytes);
    tenant.note_freed();
  }
  tenant.add(stored::Tenant::kTotalBytes,
             static_cast<std::int64_t>(update_bytes) * (recording() ? 2 : 1));
}

void RoomLog::on_appended(const Result<storage::Ticket>& result) {
  if (failed_) return;
  if (!result.ok()) {
    failed_ = true;
    outputs_.durable(std::exchange(unreleased_, 0));
    return events_.on_append_failed(result.error());
  }
  ++unreleased_;
  if (!events_.linger_time()) outputs_.durable(std::exchange(unreleased_, 0));
  known_durably_ = true;
  // The storage reports the appends of one commit in a row, so the task runs after the last.
  if (std::exchange(durable_posted_, true)) return;
  ports_.executor.post([weak = std::weak_ptr(alive_)] {
    if (const auto alive = weak.lock()) (*alive)->on_commit();
  });
}

void RoomLog::on_commit() {
  durable_posted_ = false;
  if (failed_) return;
  // Appends stay unreleased only while later ones are in progress, whose commit ends the wait.
  if (unreleased_ > 0 && unreleased_ < outputs_.undurable()) {
    const Duration now = ports_.clock.now();
    if (!lingering_since_) {
      lingering_since_ = now;
      return;
    }
    if (now - *lingering_since_ < events_.linger_time().value_or(Duration{})) return;
  }
  lingering_since_.reset();
  outputs_.durable(std::exchange(unreleased_, 0));
  events_.on_durable();
}

bool RoomLog::fold_due() const {
  return !folding_ && can_fold() && state_.unfolded_updates >= fold_again_at_ &&
         (is_fold_requested_ || state_.fold_due());
}

bool RoomLog::can_fold() const {
  return state_.head.durable && state_.stored && !state_.head.deleted_ms &&
         state_.seq != state_.folded_upto && !failed_ && !replicated_;
}

void RoomLog::begin_fold() {
  SYNCLINE_CHECK(!folding_, "one fold at a time");
  folding_ = true;
  is_fold_requested_ = false;
  fold_ = {.upto = state_.seq,
           .log_bytes = state_.unfolded_bytes,
           .updates = state_.unfolded_updates,
           .holders = state_.head.holders.fresh()};
}

void RoomLog::store_snapshot(Bytes snapshot) {
  fold_.snapshot_bytes = snapshot.size();
  outputs_.push(ActionOutput{[this, bytes = std::move(snapshot)]() mutable {
    std::uint64_t keep_from = state_.tail.kept_after(fold_.upto, fold_.snapshot_bytes);
    if (state_.head.history) keep_from = std::min(keep_from, state_.head.history->keep_from());
    // The storage copies the snapshot, so other large jobs may have to wait.
    const auto work = std::make_shared<std::optional<Handle>>(state_.memory->begin_work());
    ports_.storage.fold(state_.head.url, fold_.upto, std::move(bytes), keep_from,
                        [weak = std::weak_ptr(alive_), work](const Result<void>& result) {
                          work->reset();
                          if (const auto alive = weak.lock())
                            (*alive)->events_.on_snapshot_stored(result);
                        });
    // The room may have closed or moved by the end of the fold, so this does not wait for it.
    if (keep_from >= fold_.upto && state_.seq == fold_.upto && state_.changed_ms > 0 && !failed_ &&
        !state_.head.deleted_ms)
      ports_.storage.append({stored::time_record(state_)}, [](const auto&) {});
  }});
}

void RoomLog::finish_fold(const Result<void>& result) {
  folding_ = false;
  if (result.ok()) {
    state_.folded_upto = fold_.upto;
    state_.snapshot_bytes = fold_.snapshot_bytes;
    state_.unfolded_bytes -= fold_.log_bytes;
    state_.unfolded_updates -= fold_.updates;
    state_.head.holders.stored(fold_.holders);
    fold_again_at_ = 0;
    if (state_.tenant) state_.tenant->note_freed();
  } else {
    // No data is lost: the log only stays long.
    log::warning("room",
                 state_.head.url + ": cannot store a snapshot: " + result.error().message());
    fold_again_at_ = state_.unfolded_updates + stored::kFoldUpdates;
  }
  end_fold_waits();
}

void RoomLog::end_fold_waits() {
  for (auto& done : std::exchange(on_folded_, {})) done();
}

void RoomLog::drop_content() {
  // The head stays, so that the URL stays gone. If this fails, the content still does not come
  // back: the next incarnation ignores older records (Head::base_seq).
  stored::erase_attachments(ports_.storage, state_.head);
  stored::erase_content(ports_.storage, state_.head.url, state_.seq);
}

}  // namespace syncline::room
