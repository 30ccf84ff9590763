#include "sync/queue/journal.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/log.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

/// What a row costs beside its bytes, so that many tiny entries are folded too.
constexpr std::size_t kRowBytes = 32;

}  // namespace

Journal::Journal(JournalPorts ports, std::string url)
    : ports_(std::move(ports)), url_(std::move(url)) {}

Journal::Journal(JournalPorts ports, std::string url, const Kept& kept,
                 const storage::Stored& stored)
    : ports_(std::move(ports)),
      url_(std::move(url)),
      facts_(kept.facts),
      seq_(kept.seq),
      last_rejected_(kept.last_rejected),
      known_(true),
      last_queued_(kept.queue.empty() ? 0 : kept.queue.back().number),
      position_(kept.position),
      snapshot_bytes_(stored.snapshot.size()),
      document_bytes_(kept.document_bytes) {
  for (const storage::Record& record : stored.tail) tail_bytes_ += record.bytes.size() + kRowBytes;
  for (const auto& [id, edit] : kept.rejected) rejected_.insert(id);
}

bool Journal::is_at_rest() const {
  if (failing_ || appended_ < unsaved_.size() || !rejected_.empty()) return false;
  return !has_copy() || (last_queued_ == 0 && facts_.is_settled_at(position_));
}

// ---- writing ----

Journal::Batch::Batch(std::shared_ptr<Journal> journal) : journal_(std::move(journal)) {
  if (journal_) ++journal_->batches_;
}

Journal::Batch::~Batch() {
  if (!journal_) return;
  --journal_->batches_;
  journal_->append();
}

void Journal::write(std::vector<JournalEntry> entries) { write(std::move(entries), facts_); }

void Journal::write(std::vector<JournalEntry> entries, Facts facts) {
  stage(std::move(entries), std::move(facts));
  append();
}

void Journal::write_both(Writing one, Writing other) {
  Journal& a = one.journal;
  Journal& b = other.journal;
  a.stage(std::move(one.entries), std::move(one.facts));
  b.stage(std::move(other.entries), std::move(other.facts));
  if (a.failing_ || b.failing_ || a.batches_ + b.batches_ > 0) {
    a.append();
    return b.append();
  }
  std::vector<storage::Record> batch = a.take_staged();
  const std::size_t first = batch.size();
  for (storage::Record& record : b.take_staged()) batch.push_back(std::move(record));
  const std::size_t second = batch.size() - first;
  a.ports_.storage.append(std::move(batch),
                          [weak_a = a.weak_from_this(), weak_b = b.weak_from_this(), first,
                           second](const Result<storage::Ticket>& result) {
                            if (const auto self = weak_a.lock()) self->appended(first, result);
                            if (const auto self = weak_b.lock()) self->appended(second, result);
                          });
  a.fold_if_long();
  b.fold_if_long();
}

void Journal::stage(std::vector<JournalEntry> entries, Facts facts) {
  if (!std::exchange(known_, true)) stage_head(storage::RecordKind::kReset, facts);
  for (const JournalEntry& entry : entries) {
    track(entry);
    storage::Record record{.object = url_,
                           .seq = ++seq_,
                           .kind = storage::RecordKind::kUpdate,
                           .author = {},
                           .time_ms = ports_.clock.wall_ms(),
                           .bytes = encode_entry(entry)};
    if (const auto* came = std::get_if<Came>(&entry)) record.author = came->by;
    tail_bytes_ += record.bytes.size() + kRowBytes;
    if (const auto* reset = std::get_if<Reset>(&entry)) count_reset(reset->state->size());
    // The object has ended, so no later entry would cause the fold that removes the edit's bytes.
    if (std::holds_alternative<Released>(entry) && !facts.followed) count_reset(0);
    unsaved_.push_back(std::move(record));
    ++written_;
  }
  if (facts != facts_) stage_head(storage::RecordKind::kHead, std::move(facts));
}

void Journal::stage_head(storage::RecordKind kind, Facts facts) {
  facts_ = std::move(facts);
  unsaved_.push_back({.object = url_,
                      .seq = seq_,
                      .kind = kind,
                      .author = {},
                      .time_ms = ports_.clock.wall_ms(),
                      .bytes = facts_.encode()});
  ++written_;
}

void Journal::track(const JournalEntry& entry) {
  std::visit(
      [this](const auto& one) {
        if constexpr (requires { one.position; }) position_ = one.position;
      },
      entry);
  if (const auto* made = std::get_if<Made>(&entry)) last_queued_ = made->number;
  const auto* const settled = std::get_if<Settled>(&entry);
  if (std::holds_alternative<Reset>(entry) || (settled != nullptr && settled->upto >= last_queued_))
    last_queued_ = 0;
  if (const auto* edit = std::get_if<RejectedEntry>(&entry)) rejected_.insert(edit->id);
  if (const auto* released = std::get_if<Released>(&entry)) rejected_.erase(released->id);
}

/// A reset makes all earlier bytes obsolete. Its state counts as the snapshot that it replaces, so
/// that not every rebuild has to write another. An object's first state is compressed at once.
void Journal::count_reset(std::size_t state_bytes) {
  ++resets_;
  document_bytes_ = 0;
  if (snapshot_bytes_ > 0) {
    tail_bytes_ -= state_bytes;
    tail_bytes_ += std::exchange(snapshot_bytes_, state_bytes);
  }
  if (state_bytes == 0 && seq_ > 1) tail_bytes_ += tuning::kJournalFoldBytes;
}

void Journal::append() {
  if (failing_ || batches_ > 0 || appended_ == unsaved_.size()) return;
  std::vector<storage::Record> batch = take_staged();
  const std::size_t records = batch.size();
  ports_.storage.append(std::move(batch),
                        [weak = weak_from_this(), records](const Result<storage::Ticket>& result) {
                          if (const auto self = weak.lock()) self->appended(records, result);
                        });
  hurry_if_awaited();
  fold_if_long();
}

void Journal::hurry_if_awaited() const {
  if (!waiting_.empty() && ports_.hooks.hurry) ports_.hooks.hurry();
}

std::vector<storage::Record> Journal::take_staged() {
  std::vector<storage::Record> staged(unsaved_.begin() + static_cast<std::ptrdiff_t>(appended_),
                                      unsaved_.end());
  appended_ = unsaved_.size();
  return staged;
}

void Journal::appended(std::size_t records, const Result<storage::Ticket>& result) {
  if (result.ok()) {
    const auto end = unsaved_.begin() + static_cast<std::ptrdiff_t>(records);
    if (recalls_ > 0) std::move(unsaved_.begin(), end, std::back_inserter(saved_meanwhile_));
    unsaved_.erase(unsaved_.begin(), end);
    appended_ -= records;
    durable_ += records;
    failing_ = false;
    backoff_.reset();
    finish_saved();
    append();  // What was written while the storage failed.
    return;
  }
  // A failure takes all open appends with it; the first report of it begins the waiting.
  appended_ -= std::min(appended_, records);
  for (auto& [target, done] : std::exchange(waiting_, {})) done(result.error());
  if (failing_ && retry_) return;
  if (!std::exchange(failing_, true))
    log::error("sync", url_ + " cannot be stored now: " + result.error().message());
  retry_ = ports_.executor.after(backoff_.next(), [this] { try_again(); });
}

void Journal::try_again() {
  retry_.reset();
  failing_ = false;
  append();
  failing_ = appended_ > 0;
}

// ---- durability ----

void Journal::saved(std::function<void(Result<void>)> done) {
  waiting_.emplace_back(written_, std::move(done));
  ports_.executor.post([weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    self->hurry_if_awaited();
    self->finish_saved();
  });
}

void Journal::finish_saved() {
  while (!waiting_.empty() && waiting_.front().first <= durable_) {
    const auto done = std::move(waiting_.front().second);
    waiting_.pop_front();
    done({});
  }
}

// ---- reading back, folding ----

void Journal::recall(std::function<void(Result<Kept>)> done) {
  ++recalls_;
  ports_.storage.load(url_, [weak = weak_from_this(), done = std::move(done)](
                                Result<std::optional<storage::Stored>> stored) {
    const auto self = weak.lock();
    if (!self) return;
    Result<Kept> kept = stored.ok() ? self->complete(*stored) : stored.error();
    if (kept.ok()) self->document_bytes_ = kept->document_bytes;
    if (--self->recalls_ == 0) self->saved_meanwhile_.clear();
    done(std::move(kept));
  });
}

/// What was read, with what the storage took since, or did not take yet.
Result<Kept> Journal::complete(const std::optional<storage::Stored>& stored) const {
  Result<Kept> kept = stored ? read_kept(*stored) : Result<Kept>(Kept());
  for (const auto* records : {&saved_meanwhile_, &unsaved_}) {
    for (const storage::Record& record : *records) {
      if (!kept.ok()) return kept;
      if (Result<void> replayed = kept->replay(record); !replayed.ok()) return replayed.error();
    }
  }
  return kept;
}

void Journal::fold_if_long() {
  if (tail_bytes_ >= std::max({tuning::kJournalFoldBytes, 2 * snapshot_bytes_, document_bytes_}))
    begin_fold();
}

void Journal::fold_if_loose() {
  // The snapshot may hold a queue, which is not compressed.
  if (tail_bytes_ + snapshot_bytes_ >= tuning::kJournalRestBytes + document_bytes_) begin_fold();
}

void Journal::begin_fold() {
  if (std::exchange(folding_, true)) return;
  recall([this, covered = tail_bytes_](Result<Kept> kept) { fold(std::move(kept), covered); });
}

void Journal::fold(Result<Kept> kept, std::size_t covered) {
  if (!kept.ok()) {
    log::warning("sync", url_ + " cannot be compacted: " + kept.error().message());
    return;  // And not tried again by this process.
  }
  if (batches_ > 0) {  // It may hold a part of what has to be stored as one.
    folding_ = false;
    return;
  }
  kept->fold();
  document_bytes_ = kept->document_bytes;
  Bytes snapshot = kept->encode_snapshot();
  const std::size_t bytes = snapshot.size();
  ports_.storage.fold(
      url_, kept->seq, std::move(snapshot), kept->seq,
      [weak = weak_from_this(), covered, bytes, resets = resets_](const Result<void>& folded) {
        const auto self = weak.lock();
        if (!self) return;
        self->folding_ = false;
        if (!folded.ok()) return;  // Nothing is lost by it, the journal stays long.
        self->tail_bytes_ -= std::min(self->tail_bytes_, covered);
        if (resets == self->resets_) {
          self->snapshot_bytes_ = bytes;
        } else {
          self->tail_bytes_ += bytes;  // Of no use any more.
        }
        self->fold_if_long();
      });
}

}  // namespace syncline::sync
