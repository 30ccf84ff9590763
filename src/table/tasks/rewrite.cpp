#include "table/tasks/rewrite.hpp"

#include <algorithm>
#include <utility>

namespace syncline::table {
namespace {

/// The closed room, the copy, its ID map and its records take as much as an update of the whole
/// object.
Result<stored::ObjectState> load_to_rewrite(const storage::Stored& stored, Random& random,
                                            stored::MemoryBudget* memory) {
  if (memory == nullptr) return stored::load_state(stored, random);
  const std::uint64_t bytes = stored::size_of(stored);
  SYNCLINE_TRY(memory->check_update(bytes));
  SYNCLINE_TRY_ASSIGN(state, stored::load_state(stored, random, memory));
  SYNCLINE_TRY(memory->check_update(bytes + crdt::Footprint::counted(*state.doc).bytes));
  return std::move(state);
}

/// REQUIRES: the document has been rewritten.
Rewritten next_incarnation(stored::ObjectState& state, const RewriteOptions& options,
                           Random& random) {
  Rewritten out{.head = state.head, .records = {}};
  out.head.reincarnate(random);
  out.head.base_seq = state.seq;
  const auto add = [&](std::int64_t time_ms, Bytes bytes) {
    out.records.push_back({.object = out.head.url,
                           .seq = state.seq + 1,
                           .author = options.author,
                           .time_ms = time_ms,
                           .bytes = std::move(bytes)});
  };
  add(state.changed_ms, stored::encode_snapshot(state));
  if (out.head.history && out.head.history->recording()) {
    add(options.now_ms, stored::encode_note(stored::HistoryNote::kNoVersion));
    add(options.now_ms,
        stored::encode_note(stored::HistoryNote::kBaseline, out.records.front().bytes));
  }
  return out;
}

/// One state of an object, as far as its clients' IDs are concerned.
struct Lineage {
  stored::Head head;
  crdt::StateVector clocks;
  stored::CompactionHistory compactions = {};
  std::uint64_t seq = 0;
  crdt::IdSet deleted = {};
};

Lineage lineage_of(const stored::ObjectState& state) {
  return {state.head, state.doc->state_vector(), state.compactions, state.seq};
}

Result<Lineage> read_lineage(const storage::Stored& stored, const stored::Head& head,
                             Random& random, stored::MemoryBudget* memory) {
  if (head.deleted_ms) return Lineage{head, head.buried};
  SYNCLINE_TRY_ASSIGN(state, load_to_rewrite(stored, random, memory));
  Lineage live = lineage_of(state);
  live.deleted =
      crdt::decode_update_v1(state.doc->encode_state_as_update_v1(live.clocks)).value().deletes;
  return live;
}

/// A client may repeat a deletion whose acknowledgement it missed. That must not reach the revived
/// units.
crdt::IdMap::Runs without_units(const crdt::IdMap::Runs& runs, const crdt::IdSet& deleted) {
  crdt::IdMap::Runs rest;
  for (const auto& [client, of_client] : runs) {
    for (const crdt::IdMap::Run& run : of_client) {
      auto gaps = deleted.intersection({client, run.clock, run.length});
      gaps.push_back({run.end(), 0});
      for (crdt::Clock from = run.clock; const auto& gap : gaps) {
        if (gap.clock > from)
          rest[client].push_back(
              {from, gap.clock - from, {run.to.client, run.to.clock + from - run.clock}});
        from = gap.clock + gap.length;
      }
    }
  }
  return rest;
}

}  // namespace

Result<Rewritten> without_history(const storage::Stored& stored, const RewriteOptions& options,
                                  Random& random) {
  SYNCLINE_TRY_ASSIGN(state, load_to_rewrite(stored, random, options.memory));
  const std::size_t bytes_before = crdt::encoded_size(*state.doc);
  state.compact(random, options.object_bytes);
  if (std::optional<stored::HistoryMark>& mark = state.head.history) {
    const bool records = mark->recording();
    mark = stored::HistoryMark{.versions = state.recent->last(), .seq = state.seq};
    if (records) mark->spans.push_back({.after = state.seq});
  }
  Rewritten out = next_incarnation(state, options, random);
  out.bytes_before = bytes_before;
  out.bytes_after = crdt::encoded_size(*state.doc);
  return out;
}

Result<Rewritten> rolled_back(const storage::Stored& current, const stored::Head& current_head,
                              const storage::Stored& backup, const RewriteOptions& options,
                              Random& random) {
  SYNCLINE_TRY_ASSIGN(now, read_lineage(current, current_head, random, options.memory));
  SYNCLINE_TRY_ASSIGN(state, load_to_rewrite(backup, random, options.memory));
  Lineage then = lineage_of(state);
  stored::Head& head = state.head;
  const bool is_same = now.head.origin() == head.origin();
  if (is_same && !now.head.templates.empty()) head.templates = now.head.templates;
  // The copies of an object that was deleted or replaced since the backup must not count as lost.
  if (head.buried_nonces.empty())
    head.buried_nonces = is_same ? now.head.buried_nonces : std::vector{now.head.nonce};
  const crdt::IdMap::Runs runs = state.rewrite(random, options.object_bytes);

  if (is_same && now.head.incarnation != head.incarnation &&
      bus::compactions_of(now.head.incarnation) >= bus::compactions_of(head.incarnation)) {
    // The clients' IDs are from a later compaction, so none has a counterpart in the backup.
    head.incarnation = now.head.incarnation;
    state.compactions = std::move(now.compactions);
    state.compactions.add(head.incarnation, crdt::IdMap(now.clocks, {}));
    state.compactions.retire(then.clocks, then.compactions);
  } else {
    then.clocks.merge(now.clocks);
    state.compactions.add(head.incarnation,
                          crdt::IdMap(then.clocks, without_units(runs, now.deleted)));
    state.compactions.retire({}, now.compactions);
  }

  head.is_childless = head.is_childless && is_same && now.head.is_childless;
  if (!now.head.deleted_ms) {
    head.history = now.head.history;
    head.has_files |= now.head.has_files;
    head.has_credits |= now.head.has_credits;
  }
  state.seq = std::max(state.seq, now.seq);
  state.changed_ms = options.now_ms;
  return next_incarnation(state, options, random);
}

}  // namespace syncline::table
