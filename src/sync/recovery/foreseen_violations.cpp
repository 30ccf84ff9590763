#include "sync/recovery/foreseen_violations.hpp"

#include <algorithm>

#include "crdt/harmful_removals.hpp"
#include "crdt/undo_manager.hpp"
#include "object/schema_guard.hpp"
#include "sync/recovery/foreseen_denials.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// What the whole queue deletes.
struct Deletions {
  crdt::IdSet all;
  /// Those of the edits that only delete. Such an edit overtakes the queue as soon as the hub has
  /// its units.
  crdt::IdSet overtaking;

  explicit Deletions(const Queue& queue) {
    for (const Outbox::Entry& entry : queue) {
      const crdt::Update update = decoded(*entry.update);
      all.add(update.deletes);
      if (update.structs.empty()) overtaking.add(update.deletes);
    }
  }
};

/// A copy of the hub's state that keeps the valid edits, and takes the others back.
class Rehearsal {
 public:
  /// REQUIRES: the root "data" of `doc` is a map.
  Rehearsal(std::unique_ptr<crdt::Doc> doc, schema::Schema schema, const Queue& queue)
      : doc_(std::move(doc)), guard_(std::move(schema)), deletions_(queue) {
    guard_.observe(*doc_);
  }

  /// Returns false if the verdicts on the later edits are uncertain.
  bool judge(Outbox::Entry& entry, const crdt::Update& update, const std::string& url) {
    const crdt::IdSet units = units_of(update);
    if (!reaches_hub_as_it_is(entry, update)) return false;
    crdt::UndoManager undo({tree_of(*doc_)},
                           {.now_ms = [] { return 0; }, .ignore_remote_map_changes = true});
    doc_->apply(update);
    const std::optional<schema::Violation> violation = guard_.violation();
    // The rebase rejects a dependent edit with its cause.
    const bool is_judged = entry.refused || is_dependent(units);
    if (!is_judged && !violation) {
      accepted_.add(units);
      return !overlap(units, deletions_.overtaking);
    }
    rejected_.add(units);
    if (update.structs.empty() && !entry.refused) return false;
    if (!entry.tentative.totals.empty() || overlap(units, deletions_.overtaking) ||
        overlap(update.deletes, accepted_) || !is_separable(update))
      return false;
    entry.is_separable = true;
    if (!is_judged) reject_as_foreseen(entry, violation->error(url));
    undo.undo();
    guard_.violation();
    return true;
  }

 private:
  bool reaches_hub_as_it_is(const Outbox::Entry& entry, const crdt::Update& update) const {
    const crdt::Tentative& marks = entry.tentative;
    if (!marks.moves.empty() || !can_rehearse(entry, update, *doc_)) return false;
    return marks.units.empty() || (!crdt::has_removed_rival(*doc_, update, marks.units) &&
                                   crdt::harmful_removals(*doc_, update, marks.units).empty() &&
                                   crdt::lost_replacements(*doc_, update, marks.units).empty());
  }

  bool is_dependent(const crdt::IdSet& units) const {
    return !crdt::all_parts(*doc_, units, [this](const crdt::UnitView* unit, const auto&) {
      return unit == nullptr || !is_among(unit->parent.holder, rejected_);
    });
  }

  /// Whether a rejected `update` only inserts elements and writes members, apart from what it does
  /// in rejected containers. No later edit may overwrite those: in one batch, the hub would accept
  /// both.
  bool is_separable(const crdt::Update& update) const {
    const auto is_written = [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit == nullptr || unit->is_gc()) return false;
      return is_among(unit->parent.holder, rejected_) ||
             (is_json_container(unit->parent, *doc_) && !deletions_.all.intersects(part));
    };
    const auto is_removed = [&](const crdt::UnitView* unit, const crdt::IdRange&) {
      if (unit == nullptr || unit->is_gc()) return false;
      return is_among(unit->parent.holder, rejected_) ||
             is_among(unit->parent.holder, update.deletes) ||
             (unit->key && is_json_container(unit->parent, *doc_));
    };
    return crdt::all_parts(*doc_, units_of(update), is_written) &&
           crdt::all_parts(*doc_, update.deletes, is_removed);
  }

  const std::unique_ptr<crdt::Doc> doc_;
  object::SchemaGuard guard_;
  const Deletions deletions_;
  /// The units of the edits so far.
  crdt::IdSet accepted_;
  crdt::IdSet rejected_;
};

}  // namespace

void mark_foreseen_violations(Queue& queue, const crdt::Doc& hub, const Value& schema,
                              const std::string& url) {
  const crdt::StateVector accepted = hub.state_vector();
  const auto is_open = [&](const Outbox::Entry& entry) {
    return !entry.refused && !has_reached(decoded(*entry.update), accepted);
  };
  Result<schema::Schema> compiled = schema::Schema::compile(schema);
  if (!compiled.ok() || std::ranges::none_of(queue, is_open)) return;
  // Without collection, the units in a rejected container keep their places.
  std::unique_ptr<crdt::Doc> doc = crdt::copy_of(hub, {.client = 0, .gc = false, .cleanup = false});
  if (tree_of(*doc) == nullptr) return;
  Rehearsal rehearsal(std::move(doc), *std::move(compiled), queue);
  for (Outbox::Entry& entry : queue) {
    const crdt::Update update = decoded(*entry.update);
    if (!is_own_whole_edit(entry)) return;
    if (!has_reached(update, accepted) && !rehearsal.judge(entry, update, url)) return;
  }
}

}  // namespace syncline::sync
