// How a replica starts anew from its room's state, after a refusal or where the two are out of
// step: what is queued and was not refused is replayed on it, under the ids it was made with.
//
// A refusal is of two kinds. The room took what an update may do and left the places of the rest
// empty: then nothing is missing below what was made later, and the client id goes on. Or it took
// nothing of an update: those ids stay unused for ever, what was made later cannot be replayed, and
// what comes next has a new client id. With a journal, what cannot be replayed is not lost: it is
// decided about, made anew by value, or parked.
#include <algorithm>
#include <iterator>
#include <utility>

#include "access/view_mark.hpp"
#include "object/client_id.hpp"
#include "object/reapply.hpp"
#include "sync/replica.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {

Result<void> Replica::rebuild(const bus::Subscribed& subscribed) {
  Rebuilt rebuilt{.doc = std::make_unique<crdt::Doc>(crdt::DocOptions{
                      .client = object::draw_client_id(context_->random()), .cleanup = false})};
  for (const bus::Part& part : subscribed.missing) {
    SYNCLINE_TRY_ASSIGN(applied, rebuilt.doc->apply_update_v1(*part.update));
    if (applied.pending) return Error(Code::kMalformed, "the hub sent an incomplete state");
  }
  if (journal_) rebuilt.room = share(rebuilt.doc->encode_state_as_update_v1());
  const Error why = std::exchange(refused_, std::nullopt)
                        .value_or(Error(Code::kConflict, "rebuilt",
                                        "this copy of " + url_ + " had to be rebuilt"));
  const bool view_changed = std::exchange(view_changed_, false);
  if (rebuild_cause_.empty()) rebuild_cause_ = view_changed ? bus::kViewChanged : "rebuilt";
  const bool stolen = why.reason() == "client_id_taken";
  const auto not_taken_back = std::exchange(not_taken_back_, std::nullopt);
  rebuilt.queue = outbox_.take();
  // The state of an older incarnation is never merged into a newer one.
  const bool same_history = position_ ? position_->incarnation == subscribed.position.incarnation
                                      : view_changed && creation_.is_joining();
  const auto self = shared_from_this();
  const Journal::Batch batch(journal_);
  std::optional<ParkedEdit> unplaced;
  if (view_changed && same_history) {
    unplaced = store_unplaced(rebuilt);
    rebuilt.earlier_clocks = live_->doc().state_vector();
  }
  replay(rebuilt, same_history, stolen);
  const std::uint64_t made = made_;
  const bool loses = std::ranges::count(rebuilt.lost, true) > 0;
  if (std::exchange(missing_, false) && !same_history && journal_) {
    // Nobody else may have what was here.
    crdt::Doc nothing({});
    rebuilt.whole = object::restorable_difference(nothing, live_->doc());
  }
  // Others bring back what is under their ids; of all else nobody knows whether anybody will.
  if (same_history && !(stolen && not_taken_back))
    find_beyond(rebuilt, live_->doc(), not_taken_back.value_or(crdt::IdSet()), view_changed);
  const crdt::Doc& here = live_->doc();
  const bool used_up =
      rebuilt.doc->state_vector().get(here.client()) == here.state_vector().get(here.client());
  if (foresight_)
    authors_.record(here.client(), 0, here.state_vector().get(here.client()), context_->identity());
  if (used_up && why.reason() != "client_id_taken") rebuilt.doc->continue_client(here);
  want_ = Want::kResume;
  if (creation_.is_joining()) creation_ = {};
  position_ = subscribed.position;
  if (journal_) {
    put_in_place_kept(std::move(rebuilt), why);
  } else {
    put_in_place(std::move(rebuilt), why);
  }
  // Without a journal, the count of the lost changes includes them.
  if (loses && !journal_) unplaced_ = {};
  if (loses) report_unplaced(why);
  if (unplaced) unplaced_.add(*std::move(unplaced), made);
  return {};
}

std::optional<ParkedEdit> Replica::store_unplaced(const Rebuilt& rebuilt) {
  if (rebuilt.queue.empty() ||
      access::view_of_copy(rebuilt.doc->state_vector()) == access::kWholeView)
    return std::nullopt;
  ParkedEdit parked{
      .why = Error(Code::kConflict, bus::kViewChanged,
                   "these edits of " + url_ +
                       " may not have reached the hub, and their place has left the copy"),
      .time_ms = context_->wall_ms()};
  if (journal_) {
    if (before_) parked.changes = find_unplaced(*before_, rebuilt.queue, *rebuilt.doc);
    if (parked.changes.empty()) return std::nullopt;
    parked.id = journal_->next_parked();
    journal_->write({parked});
  }
  return parked;
}

void Replica::report_unplaced(const Error& why) {
  for (ParkedEdit& parked : unplaced_.take_upto(made_)) {
    if (context_ == nullptr) return;
    if (journal_) {
      journal_->write({Released{parked.id}});
      park(std::move(parked.changes), why);
    } else {
      context_->on_refused(*this, parked.why);
    }
  }
}

void Replica::requeue(const std::vector<Outbox::Entry>& entries) {
  for (const Outbox::Entry& entry : entries) {
    if (entry.relayed) {
      outbox_.push_relayed(entry.update, entry.changes);
    } else {
      outbox_.push(entry.update, entry.changes, entry.tentative);
    }
  }
}

void Replica::put_in_place(Rebuilt rebuilt, const Error& why) {
  requeue(rebuilt.replayed);
  live_->replace(std::move(rebuilt.doc), std::exchange(rebuild_cause_, {}));
  rebuilt.lost_changes += rebuilt.beyond.size();
  if (rebuilt.lost_changes > 0)
    context_->on_refused(
        *this, Error(why.code(), std::string(why.reason()),
                     why.message() + " (" + changes_text(rebuilt.lost_changes) + " undone)"));
  settle();
}

// ---- with a journal -----------------------------------------------------------------------------

Fate Replica::decide_lost(const LostEdits& lost, const Error& why, const Rebuilt& rebuilt,
                          std::optional<Value>& use) {
  // What was made anew once and is refused again is not tried a third time.
  if (remade_) return Fate::kParked;
  if (is_mechanical(why)) return Fate::kRemade;
  if (!resolver_.has_hook()) return Fate::kParked;
  return resolver_.decide_rejected({.cause = Conflict::Cause::kRefused,
                                    .url = url_,
                                    .base = lost.before,
                                    .local = lost.after,
                                    .remote = value_of(*rebuilt.doc),
                                    .error = why},
                                   use);
}

/// What was written here and cannot be replayed is decided about. On disk all of it is one step.
void Replica::put_in_place_kept(Rebuilt rebuilt, const Error& why) {
  LostEdits lost = find_lost(rebuilt, std::exchange(before_, std::nullopt), live_->doc(), why);
  std::optional<Value> use;
  const Fate fate = lost.refused.empty() ? Fate::kDropped : decide_lost(lost, why, rebuilt, use);
  const auto self = shared_from_this();
  const Journal::Batch batch(journal_);
  requeue(rebuilt.replayed);
  std::vector<JournalEntry> entries{Reset{.position = safe_position(), .state = rebuilt.room}};
  std::ranges::move(queued(), std::back_inserter(entries));
  keep(std::move(entries));
  // What is made anew has other ids: after a crash the queue as it was would bring it again.
  if (rebuilt.lost_changes > 0) send_once_kept();
  const Handle remaking =
      live_->replace_and_remake(std::move(rebuilt.doc), std::exchange(rebuild_cause_, {}));
  if (phase_ == Phase::kEnded) return;  // An observer ended it.
  Changes parked;
  if (use) {
    // The hook's value replaces only the tree.
    std::ranges::copy_if(lost.refused, std::back_inserter(parked),
                         [](const Change& edit) { return edit.root != object::kDataRoot; });
    Change change{.type = Change::Type::kUpdate};
    change.new_value = std::move(use);
    lost.refused = {std::move(change)};
  }
  // Others may bring back what the room had lost: it is not made anew unasked.
  if (!rebuilt.lost_beyond) {
    std::ranges::move(rebuilt.beyond, std::back_inserter(parked));
  } else if (!rebuilt.beyond.empty()) {
    const std::string told =
        "the hub has lost part of " + url_ +
        "; other clients may restore it, but the hub rejects it from this one: ";
    park(std::move(rebuilt.beyond), Error(why.code(), "lost", told + why.message()),
         std::move(rebuilt.lost_beyond));
  }
  if (!rebuilt.whole.empty()) {
    park(std::move(rebuilt.whole),
         Error(Code::kGone, "lost",
               "the hub had lost " + url_ +
                   ", and another object has since been created at that URL"));
  } else if (fate == Fate::kParked)
    std::ranges::move(lost.refused, std::back_inserter(parked));
  if (fate != Fate::kRemade) lost.refused.clear();
  // Apart, so that another refusal leaves alone what was never refused.
  for (Changes* changes : {&lost.refused, &lost.later}) {
    if (changes->empty()) continue;
    std::ranges::move(remake_lost(std::move(*changes)), std::back_inserter(parked));
    stand_ins_ = made_;
    remade_ = fate == Fate::kRemade && !outbox_.empty();
  }
  if (!parked.empty()) park(std::move(parked), why);
  settle();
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

void Replica::park(Changes changes, const Error& why, SharedBytes lost) {
  const std::size_t count = changes.size();
  ParkedEdit parked{.id = journal_->next_parked(),
                    .why = why,
                    .time_ms = context_->wall_ms(),
                    .changes = std::move(changes),
                    .lost = std::move(lost)};
  // The facts are those of whoever follows the object now, which need not be this one.
  journal_->write({parked});
  context_->on_parked(url_, std::move(parked));
  context_->on_refused(
      *this, Error(why.code(), std::string(why.reason()),
                   why.message() + " (" + changes_text(count) + " saved as rejected edits)"));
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
