#include "stored/history/replay.hpp"

#include <utility>

#include "crdt/inspect.hpp"
#include "crdt/update_stream.hpp"
#include "stored/files/file_search.hpp"
#include "stored/history/changes.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {
namespace {

/// Asks the budget while a document grows, since an update's bytes say little about its structs.
class ReplayCheck {
 public:
  explicit ReplayCheck(MemoryBudget* memory) : memory_(memory) {}

  /// Error: no_memory() if `update` cannot be decoded and applied now.
  Result<void> admit(ByteView update) {
    if (memory_ == nullptr) return {};
    if (update.size() < kUncheckedBytes) {
      unchecked_ += kUpdateCopies * update.size();
    } else {
      SYNCLINE_TRY_ASSIGN(outline, crdt::outline_update_v1(update, {}));
      unchecked_ += outline.bytes_added;
    }
    if (unchecked_ < kSmallObjectBytes) return {};
    // The decoded structs and the integrated ones each take half more than the estimate.
    return memory_->check_read(std::exchange(unchecked_, 0) * 3 / 2);
  }

 private:
  MemoryBudget* const memory_;
  std::uint64_t unchecked_ = 0;
};

Result<void> replay_change(const HistoryChange& change, PastState& past, ReplayCheck& check) {
  if (change.kind == HistoryChange::Kind::kUpdate) {
    SYNCLINE_TRY(check.admit(change.bytes));
    SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(change.bytes));
    past.authorship.record(update, crdt::clocks_of(*past.doc, update), change.by);
    past.doc->apply(std::move(update));
    return {};
  }
  SYNCLINE_TRY_ASSIGN(replaced, past_of_snapshot(change.bytes));
  replaced.memory = std::move(past.memory);
  past = std::move(replaced);
  return {};
}

/// Reads `snapshot`, and claims the memory for it and for the changes of `version`.
Result<PastState> claimed_past(ByteView snapshot, const PastVersion& version) {
  if (version.memory != nullptr) SYNCLINE_TRY(version.memory->check_read(snapshot.size()));
  SYNCLINE_TRY_ASSIGN(past, past_of_snapshot(snapshot));
  past.memory = std::make_unique<MemoryShare>(version.memory);
  SYNCLINE_TRY(past.memory->load(*past.doc, version.changes ? version.changes->size() : 0));
  if (!past.memory->wake(*past.doc)) return no_memory();
  return std::move(past);
}

}  // namespace

bool PastVersion::needs_checkpoint() const {
  bool needed = base > 0;
  // rebuild() reports changes that cannot be read.
  static_cast<void>(scan_changes(*changes, base, [&](const HistoryChange& first, std::uint64_t) {
    needed = needed && first.kind == HistoryChange::Kind::kUpdate;
    return false;
  }));
  return needed;
}

Result<PastState> PastVersion::rebuild() const {
  ByteView snapshot = checkpoint ? ByteView(*checkpoint) : ByteView();
  std::vector<HistoryChange> updates;
  std::uint64_t reached = base;
  if (changes) {
    SYNCLINE_TRY(scan_changes(*changes, base, [&](const HistoryChange& change, std::uint64_t now) {
      if (change.kind == HistoryChange::Kind::kUpdate) {
        updates.push_back(change);
      } else {
        snapshot = change.bytes;
        updates.clear();
      }
      reached = now;
      return now < version;
    }));
  }
  Error incomplete(Code::kMalformed,
                   "a change up to version " + std::to_string(version) + " is missing");
  if (reached != version) return incomplete;
  SYNCLINE_TRY_ASSIGN(past, claimed_past(snapshot, *this));
  ReplayCheck check(memory);
  for (const HistoryChange& update : updates) SYNCLINE_TRY(replay_change(update, past, check));
  if (!updates.empty() && past.doc->has_pending()) return incomplete;
  return std::move(past);
}

Result<void> search_versions(const PastVersion& first, FileSearch& search) {
  SYNCLINE_TRY_ASSIGN(past, first.rebuild());
  Result<void> searched = search.search(*past.doc);
  if (!searched.ok() || !first.changes) return searched;
  bool is_later = false;
  ReplayCheck check(first.memory);
  SYNCLINE_TRY(scan_changes(*first.changes, first.base, [&](const auto& change, auto version) {
    if (!std::exchange(is_later, version >= first.version)) return true;
    searched = replay_change(change, past, check);
    if (!searched.ok()) return false;
    searched = change.kind == HistoryChange::Kind::kUpdate
                   ? search.search_change(*past.doc, change.bytes)
                   : search.search(*past.doc);
    return searched.ok();
  }));
  return searched;
}

bool pays_for_checkpoint(std::uint64_t versions, std::size_t bytes, std::size_t snapshot_bytes) {
  return bytes + versions * kFoldBytesPerUpdate >= snapshot_bytes / kSegmentSnapshotShare;
}

Result<std::vector<SegmentPiece>> split_segment(const PastVersion& whole) {
  const ByteView start = whole.checkpoint ? ByteView(*whole.checkpoint) : ByteView();
  SYNCLINE_TRY_ASSIGN(past, claimed_past(start, whole));
  std::size_t snapshot_bytes = start.size();
  std::vector<SegmentPiece> pieces;
  RecentChanges open({.versions = whole.base}, {});
  const auto close_piece = [&](Bytes checkpoint) {
    snapshot_bytes = checkpoint.size();
    pieces.push_back({open.last(), open.first_time_ms(),
                      Bytes(open.bytes().begin(), open.bytes().end()), std::move(checkpoint)});
    open.drop(open.cut());
  };
  Result<void> replayed;
  ReplayCheck check(whole.memory);
  SYNCLINE_TRY(scan_changes(*whole.changes, whole.base, [&](const auto& change, auto version) {
    replayed = replay_change(change, past, check);
    open.add(0, change);
    const std::uint64_t versions = version - open.base();
    const std::size_t bytes = open.bytes().size();
    if (versions >= kFoldUpdates && version < whole.version &&
        pays_for_checkpoint(versions, bytes, snapshot_bytes) &&
        bytes + versions * kFoldBytesPerUpdate >= crdt::items_in(*past.doc) * kFoldBytesPerStruct)
      close_piece(snapshot_of_past(past));
    return replayed.ok();
  }));
  if (!replayed.ok()) return replayed.error();
  if (open.last() != whole.version) return Error(Code::kMalformed, "a segment is incomplete");
  close_piece({});
  return pieces;
}

}  // namespace syncline::stored
