// How the queue stays short: a run of kMergeUpdates unsent updates becomes one, without a document.
#include "sync/queue/outbox.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/check.hpp"
#include "crdt/squash.hpp"
#include "crdt/update.hpp"
#include "sync/trees.hpp"
#include "sync/tuning.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Appends the edits of `entry` to those of a batch.
void pack(const Outbox::Entry& entry, encoding::Writer& edits) {
  if (entry.edits) return edits.raw(*entry.edits);
  edits.var_bytes(*entry.update);
  edits.var_uint(entry.changes);
  entry.tentative.write(edits);
  entry.tentative.totals.write_v1(edits);
  edits.u8(entry.tentative.lists_all_moves ? 1 : 0);
}

void unpack(const Outbox::Entry& entry, Queue& out) {
  if (!entry.edits) return out.push_back(entry);
  for (encoding::Reader reader(*entry.edits); !reader.at_end();) {
    const ByteView update = reader.var_bytes();
    out.push_back({.update = share(Bytes(update.begin(), update.end())),
                   .changes = reader.var_uint(),
                   .sequence = entry.sequence,
                   .tentative = crdt::Tentative::read(reader)});
    out.back().tentative.totals = crdt::IdSet::read_v1(reader);
    out.back().tentative.lists_all_moves = reader.u8() != 0;
  }
  out.back().arrived = entry.arrived;
}

/// Returns one entry that does what `entries` do, without their boundaries.
Outbox::Entry merged(const std::ranges::range auto& entries) {
  Outbox::Entry one{.changes = 0};
  one.tentative.lists_all_moves = true;
  std::vector<Bytes> updates;
  for (const Outbox::Entry& entry : entries) {
    updates.push_back(*entry.update);
    one.changes += entry.changes;
    one.tentative.add(entry.tentative);
    if (!entry.tentative.lists_all_moves) one.tentative.lists_all_moves = false;
    one.arrived.add(entry.arrived);
  }
  Result<Bytes> update = crdt::merge_updates_v1(updates);
  SYNCLINE_CHECK(update.ok(), "an update of our own document cannot be read");
  one.update = share(*std::move(update));
  return one;
}

/// The units that an edit leaves in the document, and the earlier ones that it deletes.
struct Effect {
  crdt::IdSet added;
  crdt::IdSet removed;

  explicit Effect(const crdt::Update& update)
      : added(minus(units_of(update), update.deletes)),
        removed(minus(update.deletes, units_of(update))) {}
};

/// Returns for each edit whether later ones have overwritten it.
std::vector<bool> find_overwritten(const Queue& edits) {
  std::vector<Effect> effects;
  crdt::IdSet added;
  crdt::IdSet removed;
  for (const Outbox::Entry& edit : edits) {
    const Effect& effect = effects.emplace_back(decoded(*edit.update));
    added.add(effect.added);
    removed.add(effect.removed);
  }
  const crdt::IdSet surviving = minus(added, removed);
  std::vector<bool> overwritten;
  for (const Effect& effect : effects) {
    // In a chain of overwrites, an edit may also add something that stays.
    overwritten.push_back(overlap(effect.removed, added)
                              ? effect.added.empty() || overlap(effect.added, removed)
                              : !effect.added.empty() && !overlap(effect.added, surviving));
  }
  return overwritten;
}

/// Makes one edit of each run of overwritten ones, without the values that the run itself deletes.
/// The last write of each value stays an edit of its own, and so outlasts a rejection of the run.
Queue squashed(const Queue& edits) {
  const std::vector<bool> overwritten = find_overwritten(edits);
  Queue out;
  for (std::size_t at = 0, end = 1; at < edits.size(); at = end++) {
    while (overwritten[at] && end < edits.size() && overwritten[end]) ++end;
    if (end - at == 1) {
      out.push_back(edits[at]);
      continue;
    }
    Outbox::Entry& run =
        out.emplace_back(merged(edits | std::views::take(end) | std::views::drop(at)));
    run.update = share(crdt::squash_update_v1(*run.update));
  }
  return out;
}

}  // namespace

void Outbox::push(SharedBytes update, std::uint64_t changes, const crdt::Tentative& tentative) {
  may_have_marks_ = may_have_marks_ || !tentative.empty();
  may_have_moves_ = may_have_moves_ || !tentative.moves.empty();
  bytes_ += update->size();
  changes_ += changes;
  const std::size_t bytes = update->size();
  unmerged_bytes_ = (unmerged_ > 0 ? unmerged_bytes_ : 0) + bytes;
  unmerged_ = bytes < tuning::kMergeBytesMax / 4 && !tentative.stays_alone() ? unmerged_ + 1 : 0;
  // Most edits have no marks, and moving an entry's empty sets would cost more than all the rest.
  Entry& entry = entries_.emplace_back();
  entry.update = std::move(update);
  entry.changes = changes;
  if (!tentative.empty() || !tentative.totals.empty() || tentative.lists_all_moves ||
      tentative.stays_alone())
    entry.tentative = tentative;
  if (unmerged_ >= tuning::kMergeUpdates ||
      (unmerged_ > 1 && unmerged_bytes_ >= tuning::kMergeBytesMax * 3 / 4))
    merge_unsent();
}

void Outbox::push(const Entry& edit) {
  edit.relayed ? push_relayed(edit.update, edit.changes)
               : push(edit.update, edit.changes, edit.tentative);
}

void Outbox::push_relayed(SharedBytes update, std::uint64_t changes) {
  unmerged_ = 0;
  bytes_ += update->size();
  changes_ += changes;
  entries_.push_back({.update = std::move(update), .relayed = true, .changes = changes});
}

void Outbox::merge() {
  unmerged_ = 0;
  for (auto entry = entries_.rbegin();
       unmerged_ < entries_.size() - sent_ && !entry->relayed && !entry->tentative.stays_alone();
       ++entry)
    ++unmerged_;
  merge_unsent();
}

void Outbox::push_missing(SharedBytes update) {
  bytes_ += update->size();
  ++missing_;
  entries_.insert(entries_.begin() + static_cast<std::ptrdiff_t>(sent_),
                  {.update = std::move(update), .relayed = true, .missing = true, .changes = 0});
}

void Outbox::note_arrival(ByteView update) {
  if (entries_.empty()) return;
  // The document reports a damaged update.
  const Result<crdt::Update> read = crdt::decode_update_v1(update);
  if (!read.ok()) return;
  for (const auto& [client, structs] : read->structs)
    for (const crdt::Struct& one : structs)
      if (one.is_item() && one.kind != crdt::StructKind::kDeleted)
        entries_.back().arrived.add(client, one.id.clock, one.length);
}

crdt::IdSet Outbox::tentative() {
  crdt::IdSet units;
  if (!may_have_marks_) return units;
  for (const Entry& entry : entries_)
    if (!entry.refused) units.add(entry.tentative.units);
  may_have_marks_ = !units.empty();
  return units;
}

std::vector<crdt::Move> Outbox::moves() {
  std::vector<crdt::Move> all;
  if (!may_have_moves_) return all;
  for (const Entry& entry : entries_)
    if (!entry.refused)
      all.insert(all.end(), entry.tentative.moves.begin(), entry.tentative.moves.end());
  may_have_moves_ = !all.empty();
  return all;
}

const Outbox::Entry* Outbox::send_next(std::uint64_t sequence, Duration now) {
  if (sent_ == entries_.size()) return nullptr;
  if (sent_ == 0 && std::exchange(deletes_upto_, 0) > 0) sent_deletes_ = {};
  if (awaits_removal(entries_[sent_])) return nullptr;
  // Not merge(), which would rejoin the edits of a rejected batch.
  if (always_squashes_ && unmerged_ > 1) merge_unsent();
  Entry& entry = entries_[sent_++];
  entry.sent_at = now;
  entry.sequence = sequence;
  if (unmerged_ > entries_.size() - sent_) {
    unmerged_ = entries_.size() - sent_;
    unmerged_bytes_ -= std::min(unmerged_bytes_, entry.update->size());
  }
  return &entry;
}

bool Outbox::awaits_removal(const Entry& undo) {
  if (sent_ == 0 || undo.tentative.restored.empty()) return false;
  for (std::size_t at = sent_; at-- > 0 && entries_[at].sequence > deletes_upto_;)
    sent_deletes_.add(decoded(*entries_[at].update).deletes);
  deletes_upto_ = entries_[sent_ - 1].sequence;
  return std::ranges::any_of(undo.tentative.restored, [this](const crdt::Restoration& one) {
    return sent_deletes_.intersects(one.sources());
  });
}

void Outbox::acknowledge(std::uint64_t upto, FunctionRef<void(const Entry&)> on_entry) {
  while (sent_ > 0 && entries_.front().sequence <= upto) {
    on_entry(entries_.front());
    bytes_ -= entries_.front().update->size();
    changes_ -= entries_.front().changes;
    if (entries_.front().missing) --missing_;
    entries_.pop_front();
    --sent_;
  }
}

bool Outbox::holds(std::uint64_t sequence) const {
  return sent_ > 0 && entries_.front().sequence <= sequence &&
         sequence <= entries_[sent_ - 1].sequence;
}

std::vector<Outbox::Entry*> Outbox::rejected(std::uint64_t sequence, const crdt::IdSet& units) {
  SYNCLINE_CHECK(holds(sequence), "what is refused is in flight");
  auto at = std::ranges::find(entries_, sequence, &Entry::sequence);
  if (!at->edits) return {&*at};
  Queue parts;
  unpack(*at, parts);
  bytes_ -= at->update->size();
  sent_ += parts.size() - 1;
  at = entries_.insert(entries_.erase(at), parts.begin(), parts.end());
  std::vector<Entry*> found;
  for (; at != entries_.end() && at->sequence == sequence; ++at) {
    bytes_ += at->update->size();
    if (overlap(units, units_of(decoded(*at->update)))) found.push_back(&*at);
  }
  return found;
}

void Outbox::unsend() {
  for (std::size_t i = 0; i < sent_; ++i) entries_[i].sequence = 0;
  std::erase_if(entries_, [this](const Entry& entry) {
    if (entry.missing) bytes_ -= entry.update->size();
    return entry.missing;
  });
  sent_ = missing_ = 0;
}

std::uint64_t Outbox::clear() {
  entries_.clear();
  sent_ = missing_ = 0;
  bytes_ = 0;
  unmerged_ = 0;
  return std::exchange(changes_, 0);
}

Queue Outbox::edits() const {
  Queue all;
  for (const Entry& entry : entries_)
    if (!entry.missing) unpack(entry, all);
  return all;
}

void Outbox::merge_unsent() {
  std::size_t bytes = 0;
  auto first = entries_.end();
  for (std::size_t left = std::exchange(unmerged_, 0); left > 0; --left, --first) {
    if (bytes + std::prev(first)->update->size() > tuning::kMergeBytesMax) break;
    bytes += std::prev(first)->update->size();
  }
  if (entries_.end() - first < 2) return;
  const std::size_t held_back = always_squashes_ && first->edits ? first->edits->size() : 0;
  const bool squashes = bytes_ + held_back >= tuning::kSquashFromBytes;
  Queue edits;
  for (auto entry = first; entry != entries_.end(); ++entry)
    squashes ? unpack(*entry, edits) : edits.push_back(std::move(*entry));
  if (squashes) edits = squashed(edits);
  Entry batch = merged(edits);
  encoding::Writer boundaries;
  for (const Entry& edit : edits) pack(edit, boundaries);
  batch.edits = share(boundaries.take());
  // The edits keep their values, which count again if the hub rejects what overwrote them.
  if (always_squashes_) batch.update = share(crdt::squash_update_v1(*batch.update));
  // Overwrites shrink to their last values, which the next merge drops in turn.
  unmerged_bytes_ = batch.update->size();
  const std::size_t shrunk = std::min((bytes + held_back) / 2, tuning::kMergeBytesMax / 4);
  if (squashes ? batch.edits->size() < shrunk : always_squashes_ && unmerged_bytes_ < shrunk)
    unmerged_ = 1;
  bytes_ = bytes_ - bytes + batch.update->size();
  entries_.erase(first, entries_.end());
  entries_.push_back(std::move(batch));
}

}  // namespace syncline::sync
