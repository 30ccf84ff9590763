// How a replica puts the result of a rebase in place, and what it does with rejected edits.
#include <algorithm>
#include <iterator>
#include <utility>

#include "access/view_mark.hpp"
#include "object/client_id.hpp"
#include "object/reapply.hpp"
#include "sync/replica.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {

Result<void> Replica::rebuild(const bus::Subscribed& subscribed, const Recovery::Copy& copy) {
  auto hub = std::make_unique<crdt::Doc>(
      crdt::DocOptions{.client = object::draw_client_id(context_->random()), .cleanup = false});
  for (const bus::Part& part : subscribed.missing) {
    SYNCLINE_TRY_ASSIGN(applied, hub->apply_update_v1(*part.update));
    if (applied.pending) return Error(Code::kMalformed, "the hub sent an incomplete state");
  }
  const SharedBytes base = journal_ ? share(hub->encode_state_as_update_v1()) : nullptr;
  Recovery::Outcome outcome = recovery_.run(copy, subscribed, std::move(hub), outbox_.edits());
  Rebased& rebased = outcome.rebased;
  ConflictResolver::Decision decision = resolver_.decide_rejected(url_, outcome);
  const bool is_compacted = outcome.cause == bus::kCompacted;
  const bool changes_queue = rebased.translate || rebased.rejected.count > 0;
  if (is_compacted) {
    authors_ = {};
  } else if (foresight_) {
    authors_.record(copy.doc.client(), 0, copy.doc.state_vector().get(copy.doc.client()),
                    context_->identity());
  }
  room_went_back_ = missing_ = false;
  want_ = Want::kResume;
  position_ = subscribed.position;
  creation_ = {};

  // On disk, all of this is one step.
  const auto self = shared_from_this();
  const Journal::Batch batch(journal_);
  outbox_.clear();
  for (const Outbox::Entry& edit : rebased.queue) outbox_.push(edit);
  stand_ins_ = made_;
  if (journal_) {
    keep({Reset{.position = position_->seq, .state = base}});
    keep(queued());
    // After a crash, the old queue could bring the same edits under other IDs.
    if (changes_queue && !is_compacted) send_once_kept();
  }
  Handle remaking;
  if (decision.remake.empty() || is_compacted) {
    live_->replace(std::move(rebased.doc), outcome.cause, rebased.translate);
  } else {
    remaking = live_->replace_and_remake(std::move(rebased.doc), outcome.cause, rebased.translate);
  }
  if (!decision.remake.empty()) {
    std::ranges::move(remake_lost(std::move(decision.remake)), std::back_inserter(decision.report));
    stand_ins_ = made_;
    recovery_.set_remade(!outbox_.empty());
    if (journal_) send_once_kept();
  }
  for (ParkedEdit& loss : outcome.losses) {
    // The reason "lost" promises that the content can be resumed.
    if (loss.lost && !journal_) loss.why = outcome.why;
    report(std::move(loss));
  }
  report({.why = outcome.why, .changes = std::move(decision.report)}, decision.count);
  if (changes_queue) report_unplaced(outcome.why);
  if (std::optional<ParkedEdit>& unplaced = outcome.unplaced;
      unplaced && !outbox_.empty() && context_ != nullptr &&
      !(journal_ && unplaced->changes.empty())) {
    unplaced->time_ms = context_->wall_ms();
    if (journal_) unplaced->id = journal_->next_parked();
    keep({*unplaced});
    unplaced_.add(*std::move(unplaced), made_);
  }
  settle();
  return {};
}

void Replica::report_unplaced(const Error& why) {
  for (ParkedEdit& edit : unplaced_.take_upto(made_)) {
    if (context_ == nullptr) return;
    if (journal_) {
      journal_->write({Released{edit.id}});
      report({.why = why, .changes = std::move(edit.changes)});
    } else {
      context_->on_refused(*this, edit.why);
    }
  }
}

/// Makes the changes on the document that is in place now, together if the schema lets them;
/// returns those that cannot be made.
Changes Replica::remake_lost(Changes changes) {
  Changes failed;
  try {
    live_->transact([&] {
      for (const Change& change : changes) {
        try {
          live_->write(change.root, object::root_kind_for(change),
                       [&](content::Tree& tree) { return object::reapply(change, tree); });
        } catch (const Error&) {
          failed.push_back(change);
        }
      }
    });
  } catch (const Error&) {  // Together they break the schema, so none was made.
    if (changes.size() == 1) return changes;
    failed.clear();
    for (Change& change : changes)
      std::ranges::move(remake_lost({std::move(change)}), std::back_inserter(failed));
  }
  return failed;
}

void Replica::report(ParkedEdit edit, std::uint64_t count) {
  if (context_ == nullptr || (count == 0 && edit.changes.empty())) return;
  const bool is_saved = journal_ && !edit.changes.empty();
  const Error why(edit.why.code(), std::string(edit.why.reason()),
                  edit.why.message() + " (" +
                      changes_text(is_saved || count == 0 ? edit.changes.size() : count) +
                      (is_saved ? " saved as rejected edits" : " undone") +
                      list_paths(edit.changes) + ")");
  if (is_saved) {
    edit.id = journal_->next_parked();
    edit.time_ms = context_->wall_ms();
    // The facts are those of whoever follows the object now, which need not be this one.
    journal_->write({edit});
    context_->on_parked(url_, std::move(edit));
  }
  context_->on_refused(*this, why);
}

Result<void> Replica::remake(const ParkedEdit& parked) {
  SYNCLINE_TRY(may_write());
  Changes changes = parked.lost ? still_lost(parked, live_->doc()) : parked.changes;
  // Tried on a copy first: a transaction cannot be taken back.
  crdt::Doc copy({.client = object::draw_client_id(context_->random())});
  copy.load_own_state(live_->doc().encode_state_as_update_v1());
  content::Tree::Gate gate;
  if (judges_places())
    gate = [&](const content::TreeTouch& touch) { return may_edit(touch, {copy.client(), 0}); };
  try {
    for (const Change& change : changes) {
      content::Tree tree(object::open_root(copy, change.root, object::root_kind_for(change)), {},
                         gate);
      SYNCLINE_TRY(object::reapply(change, tree));
    }
  } catch (const Error& error) {  // The root has another type by now.
    return error;
  }
  SYNCLINE_TRY(live_->check_schema(*value_of(copy)));
  const Journal::Batch batch(journal_);
  keep({Released{parked.id}});
  // After a crash it would be parked still, and could be made again.
  send_once_kept();
  remake_lost(std::move(changes));
  return {};
}

}  // namespace syncline::sync
