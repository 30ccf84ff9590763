#include "sync/queue/pending_edits.hpp"

#include "base/check.hpp"

namespace syncline::sync {

void PendingEdits::restore(const Kept& kept) {
  confirmed_.restore(kept);
  made_ = kept.made;
  // A number is the newest of the changes in its update: the queue counts as it did before.
  std::uint64_t before = kept.queue.empty() ? 0 : kept.queue.front().number - 1;
  for (const Made& made : kept.queue) {
    const std::uint64_t changes = made.number - std::exchange(before, made.number);
    if (made.relayed) {
      outbox_.push_relayed(made.update, changes);
    } else {
      outbox_.push(made.update, changes, made.tentative);
    }
  }
}

void PendingEdits::add(SharedBytes update, const crdt::Tentative& marks) {
  ++made_;
  if (journal_) store({Made{.number = made_, .update = update, .tentative = marks}});
  outbox_.push(std::move(update), 1, marks);
}

void PendingEdits::add_import(SharedBytes update) {
  store({Made{.number = ++made_, .relayed = true, .update = update}});
  outbox_.push_relayed(std::move(update));
}

void PendingEdits::add_missing(const crdt::Doc& doc, const crdt::StateVector& room,
                               bool deletions) {
  const crdt::StateVector mine = doc.state_vector();
  if (room.covers(mine) && !deletions) return;
  // What the outbox brings by itself: from which clock on, for each client.
  crdt::StateVector brought;
  for (const Outbox::Entry& entry : outbox_.entries()) {
    Result<crdt::Update> update = crdt::decode_update_v1(*entry.update);
    SYNCLINE_CHECK(update.ok(), "an update of our own document cannot be read");
    for (const auto& [client, structs] : update->structs) {
      const crdt::Clock from = structs.front().id.clock;
      // 0 stands for "nothing", so clocks are kept one higher.
      if (const crdt::Clock known = brought.get(client); known == 0 || from + 1 < known)
        brought.set(client, from + 1);
    }
  }
  const bool lacks = std::ranges::any_of(mine.clocks(), [&](const auto& entry) {
    const auto& [client, clock] = entry;
    const crdt::Clock from = brought.get(client);
    return clock > room.get(client) && (from == 0 || from - 1 > room.get(client));
  });
  // The hub accepts such an update in part, so it must not carry the queued edits.
  if (lacks || deletions)
    outbox_.push_missing(share(base_document(confirmed(), 0)->encode_state_as_update_v1(room)));
}

void PendingEdits::prepend(SharedBytes first) {
  const Queue edits = outbox_.edits();
  outbox_.clear();
  outbox_.push(std::move(first));
  for (const Outbox::Entry& edit : edits) outbox_.push(edit);
  merge();
  stand_ins_ = ++made_;
}

void PendingEdits::reset(const Base& base, const Queue& queue) {
  confirmed_.reset(base.state);
  outbox_.clear();
  for (const Outbox::Entry& edit : queue) outbox_.push(edit);
  if (journal_) store(entries_on(base));
}

void PendingEdits::confirm(SharedBytes first, std::uint64_t position) {
  confirmed_.reset(std::move(first));
  store({Confirmed{position}});
}

void PendingEdits::acknowledge(std::uint64_t upto) {
  outbox_.acknowledge(upto, [this](const Outbox::Entry& entry) {
    if (!entry.missing) confirmed_.add(*entry.update);
  });
}

std::vector<JournalEntry> PendingEdits::entries_on(const Base& base) const {
  std::vector<JournalEntry> entries{
      Reset{.position = base.position, .state = base.state ? base.state : share({})}};
  if (base.first) entries.emplace_back(Began{base.first});
  std::uint64_t number = settled();
  for (const Outbox::Entry& entry : outbox_.edits()) {
    number += entry.changes;
    entries.emplace_back(Made{.number = number,
                              .relayed = entry.relayed,
                              .update = entry.update,
                              .tentative = entry.tentative});
  }
  return entries;
}

void PendingEdits::store(std::vector<JournalEntry> entries) {
  if (journal_) journal_->write(std::move(entries), facts_());
}

void PendingEdits::store_remote(const std::vector<bus::Part>& parts, std::uint64_t position) {
  for (const bus::Part& part : parts) confirmed_.add(*part.update);
  if (!journal_) return;
  std::vector<JournalEntry> entries;
  for (const bus::Part& part : parts)
    entries.emplace_back(Came{.position = position, .by = part.by, .update = part.update});
  store(std::move(entries));
}

void PendingEdits::store_settled(std::uint64_t position) {
  for (; !unplaced_.empty() && unplaced_.front().second <= settled();
       unplaced_.erase(unplaced_.begin()))
    store({Released{unplaced_.front().first.id}});
  if (journal_) store({Settled{settled(), position}});
}

bool PendingEdits::store_rejected(RejectedEntry& edit) {
  if (!journal_ || edit.changes.empty()) return false;
  edit.id = journal_->next_rejected();
  // Without metadata, since another replica may follow the object by now.
  journal_->write({edit});
  return true;
}

void PendingEdits::move_to(std::shared_ptr<Journal> journal, SharedBytes first) {
  Facts given_up = facts_();
  given_up.followed = false;
  given_up.creation.reset();
  Journal::write_both({*journal_, {Reset{.position = 0, .state = share({})}}, std::move(given_up)},
                      {*journal, entries_on({.first = std::move(first)}), facts_()});
  journal_ = std::move(journal);
}

void PendingEdits::hold_until_stored() {
  if (!journal_) return;
  storing_ = true;
  waits_.cancel();
  journal_->saved(waits_.bind([this](const Result<void>& saved) {
    // The journal retries until the disk accepts it.
    if (!saved.ok()) return hold_until_stored();
    storing_ = false;
    on_sendable_();
  }));
}

void PendingEdits::add_unplaced(RejectedEntry edit) {
  if (empty() || edit.changes.empty()) return;
  store_rejected(edit);
  unplaced_.emplace_back(std::move(edit), made_);
}

std::vector<RejectedEntry> PendingEdits::take_unplaced(const Error& why) {
  std::vector<RejectedEntry> taken;
  for (auto& [edit, upto] : std::exchange(unplaced_, {})) {
    if (journal_) journal_->write({Released{edit.id}});
    edit.why = why;
    taken.push_back(std::move(edit));
  }
  return taken;
}

}  // namespace syncline::sync
