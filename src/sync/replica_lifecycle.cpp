// The rare events in the life of a replica: its start from a data file, its creation, conflicts,
// rebuilds, and its end.
#include <algorithm>
#include <iterator>
#include <utility>

#include "access/view_mark.hpp"
#include "base/check.hpp"
#include "base/log.hpp"
#include "bus/address.hpp"
#include "bus/creation_access.hpp"
#include "bus/incarnation.hpp"
#include "crdt/redo.hpp"
#include "crdt/update.hpp"
#include "object/client_id.hpp"
#include "object/resume/replacements.hpp"
#include "object/resume/resume.hpp"
#include "sync/replica.hpp"
#include "sync/trees.hpp"
#include "sync/tuning.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Returns the state on which the edits were made that a hub with `clocks` lacks. It has the
/// others, although their acknowledgements were lost.
Kept base_of_unsent(const PendingEdits& edits, const crdt::StateVector& clocks) {
  Kept kept = edits.confirmed();
  for (const Outbox::Entry& edit : edits.outbox().edits())
    if (has_reached(decoded(*edit.update), clocks)) kept.base.push_back(edit.update);
  return kept;
}

/// Returns the hub's state: the `confirmed` one with the rest of the log, or what `answer` brings.
Result<std::unique_ptr<crdt::Doc>> hub_document(const Kept& confirmed,
                                                const bus::Subscribed& answer,
                                                crdt::ClientId client) {
  std::unique_ptr<crdt::Doc> hub = base_document(answer.complete ? confirmed : Kept(), client);
  for (const bus::Part& part : answer.missing) SYNCLINE_TRY(hub->apply_update_v1(*part.update));
  SYNCLINE_TRY_ASSIGN(clocks, crdt::StateVector::decode(answer.state_vector));
  if (hub->has_pending() || (answer.complete && hub->state_vector() != clocks))
    return Error(Code::kMalformed, "the hub's answer does not lead to its state");
  return hub;
}

/// Keeps undo from restoring the removed elements that another client had moved first.
void forget_overtaken_removals(const Changes& changes, crdt::Doc& doc) {
  for (const object::Write& change : object::to_writes(changes))
    if (object::RecordFinder::is_removal(change))
      crdt::forget_deleted(doc, change.notes.records.back().id);
}

Error other_initial_value(const std::string& url) {
  return {Code::kConflict, "exists",
          url +
              " exists, and began with another initial value: resume this entry to merge the "
              "edits into it, or discard it with them"};
}

/// Whether a change has failed only because the document lacks what it was made on.
bool lacks_parts(const crdt::Doc& doc) {
  return access::view_of_copy(doc.state_vector()) != access::kWholeView;
}

/// Makes the changes of `decision` again. Those that were made on another object, and have no place
/// in this one, become its report.
Result<void> remake_decided(object::LiveObject& live, ConflictResolver::Decision& decision,
                            bool is_other_object) {
  object::Writes edit = object::to_writes(decision.remake);
  const object::ResumeRules rules{.is_partial = lacks_parts(live.doc())};
  if (!is_other_object) return object::resume_edit(live, edit, rules);
  object::join_replacements(edit, object::Join::kRequired);
  decision.remake = object::to_changes(edit);
  SYNCLINE_TRY_ASSIGN(placeless, object::resume_where_possible(live, edit, rules));
  decision.report = std::move(placeless);
  return {};
}

}  // namespace

// ---- writing down -------------------------------------------------------------------------------

Facts Replica::facts() const {
  return {.owner = owner_,
          .epoch = epoch_,
          .incarnation = incarnation(),
          .creation = creation_.to_keep(),
          .schema = schema_,
          .missing = missing_,
          .followed = phase_ != Phase::kEnded || awaits_upgrade(),
          .only = selection_.held,
          .read_paths = selection_.read_paths,
          .read_only = rights_.is_read_only() || rights_.was_read_only(),
          .schema_app_version = schema_ ? schema_app_version_ : 0};
}

std::uint64_t Replica::safe_position() const {
  if (!position_) return 0;
  return room_went_back_ ? encoding::kMaxSafeInteger : position_->seq;
}

void Replica::restore(const Kept& kept) {
  empty_ = false;
  owner_ = kept.facts.owner;
  epoch_ = kept.facts.epoch;
  missing_ = kept.facts.missing;
  if (!kept.facts.incarnation.empty())
    position_ = bus::Position{.incarnation = kept.facts.incarnation, .seq = kept.position};
  if (const std::optional<Creation>& creation = kept.facts.creation) {
    rights_.learn(bus::rules_in(creation->access), "paths", owner_, context_->role_on(url_));
    creation_ = {*creation, kept.first, true};
  }
  selection_.wanted = selection_.held = kept.facts.only;
  selection_.read_paths = kept.facts.read_paths;
  schema_ = kept.facts.schema;
  schema_app_version_ = kept.facts.schema_app_version;
  is_partial_ = access::view_of_copy(live_->doc().state_vector()) != access::kWholeView;
  apply_schema();
  rights_.restore(kept.facts.read_only);
  if (live_->doc().has_pending()) want_ = Want::kDiff;
  if (!position_ && !kept.facts.creation) {  // take_existing() was interrupted.
    recovery_.note_drop();
    recovery_.set_remade(true);
    want_ = Want::kRebuild;
  }
  if (const auto held = kept.rejected.find(0); held != kept.rejected.end())
    resolver_.restore(held->second.why);
  edits_.restore(kept);
}

// ---- objects that begin here --------------------------------------------------------------------

void Replica::begin(Creation creation, SharedBytes state, const Value& schema) {
  SYNCLINE_CHECK(edits_.is_durable(), "an object that begins here is kept");
  empty_ = false;
  owner_ = context_->identity();
  rights_.learn(bus::rules_in(creation.access), "paths", owner_, context_->role_on(url_));
  creation_ = {std::move(creation), std::move(state), false};
  use_schema(schema);
  // What was kept of an earlier object here goes.
  edits_.reset({.first = creation_.first()});
  seek();
}

void Replica::send_create() {
  if (!context_->up() || resolver_.held() || phase_ == Phase::kSubscribing ||
      phase_ == Phase::kEnded)
    return;
  phase_ = Phase::kSubscribing;
  retry_.reset();
  ++attempt_;
  const bool lacks = creation_.was_sent();
  bus::Body request = creation_.must_exist() ? bus::Body(bus::Describe{.url = url_})
                                             : creation_.send(url_, schema_.get());
  edits_.store({});
  context_->request(std::move(request), Repeat::kNo,
                    [weak = weak_from_this(), attempt = attempt_, lacks](Result<Answer> answer) {
                      const auto self = weak.lock();
                      if (!self || self->attempt_ != attempt) return;
                      self->create_answered(std::move(answer), lacks);
                    });
}

void Replica::create_answered(Result<Answer> answer, bool lacks) {
  if (phase_ != Phase::kSubscribing) return;  // The connection broke; on_up() asks again.
  phase_ = Phase::kDown;
  if (answer.ok() && creation_.must_exist())
    answer = Error(Code::kConflict, "exists", url_ + " exists already");
  const bus::Created* confirmed = answer.ok() ? std::get_if<bus::Created>(&answer->body) : nullptr;
  if (confirmed != nullptr) {
    created(*confirmed, lacks);
    return context_->on_created(*this);
  }
  const Error why =
      answer.ok() ? Error(Code::kInternal, "no answer to \"create\"") : answer.error();
  switch (why.code()) {
    case Code::kUnavailable:
    case Code::kTooFast:
    case Code::kTimeout:
    case Code::kInternal:
    case Code::kUnauthenticated:
      return subscribe_later(want_);
    case Code::kMalformed:
    case Code::kDenied:
    case Code::kNotFound:
    case Code::kConflict:
    case Code::kGone:
    case Code::kTooLarge:
    case Code::kSchema:
      break;
  }
  if (context_->on_not_created(*this, why)) return forget(why);
  if (why.reason() == bus::kUpgradeRequired) return end(why);
  if (why.reason() == "exists") return meet_existing(why);
  if (creation_.must_exist())
    return end(why.code() == Code::kNotFound ? Error(why.code(), why.message()) : why);
  hold(why);
  context_->on_rejected(*this, why);
}

/// Looks at the object that has this URL already, so that whoever decides can see it.
void Replica::meet_existing(const Error& error) {
  // open() asked for whichever object is there.
  if (creation_.merges() && edits_.empty() && !creation_.restricts()) return take_existing();
  if (!resolver_.has_hook() && !creation_.merges()) {
    hold(error);
    return context_->on_rejected(*this, error);
  }
  phase_ = Phase::kSubscribing;
  ++attempt_;
  context_->request(
      bus::Subscribe{.url = url_, .state_vector = crdt::StateVector().encode(), .live = false},
      Repeat::kNo, [weak = weak_from_this(), attempt = attempt_, error](Result<Answer> answer) {
        const auto self = weak.lock();
        if (!self || self->attempt_ != attempt || self->phase_ != Phase::kSubscribing) return;
        self->phase_ = Phase::kDown;
        self->decide_existing(error, expect<bus::Subscribed>(std::move(answer)));
      });
}

void Replica::decide_existing(const Error& error, const Result<bus::Subscribed>& found) {
  if (creation_.restricts() && !found.ok() && found.error().code() != Code::kDenied)
    return subscribe_later(want_);
  if (creation_.restricts() && found.ok() && bus::is_open_room(found->owner, found->access)) {
    hold(bus::open_room_error(url_));
    return context_->on_rejected(*this, bus::open_room_error(url_));
  }
  if (creation_.merges() && edits_.empty()) return take_existing();
  std::unique_ptr<crdt::Doc> remote;
  if (found.ok()) {
    remote = std::make_unique<crdt::Doc>(crdt::DocOptions{});
    for (const bus::Part& part : found->missing)
      if (remote && !remote->apply_update_v1(*part.update).ok()) remote = nullptr;
  }
  // With the same beginning, a merge adds only the local edits.
  if (creation_.merges() && remote && creation_.began_like(*remote)) return join_existing();
  if (!resolver_.has_hook()) {
    if (remote && creation_.takes_any()) return take_existing(true);
    const Error why = remote ? other_initial_value(url_) : error;
    hold(why);
    return context_->on_rejected(*this, why);
  }
  Conflict conflict{.cause = Conflict::Cause::kExists, .url = url_, .error = error};
  conflict.local = value_of(live_->doc());
  if (remote) conflict.remote = value_of(*remote);
  const Resolution resolution = resolver_.ask(conflict);
  std::visit(Cases{[&](const Resolution::Merge&) { join_existing(); },
                   [&](const Resolution::Keep&) {
                     resolver_.keep_all();
                     join_existing();
                   },
                   [&](const Resolution::Drop&) { take_existing(); },
                   [&](const Resolution::Use& use) {
                     // What is written from here on is written on this.
                     creation_.set_replaced(share(live_->doc().encode_state_as_update_v1()));
                     resolver_.want_tree(use.value);
                     if (resolver_.write_wanted(*live_)) edits_.merge();
                     resolver_.keep_all();
                     join_existing();
                   },
                   [&](const Resolution::Rename& to) {
                     if (const Result<void> renamed = rename(to.url); !renamed.ok()) {
                       log::warning("sync", url_ + " cannot become " + to.url + ": " +
                                                renamed.error().message());
                       hold(renamed.error());
                     } else {
                       seek();
                     }
                   },
                   [&](const Resolution::Undecided&) { hold(error); }},
             resolution.choice());
}

/// What was made here becomes an edit of the object that exists.
void Replica::join_existing() {
  if (phase_ == Phase::kEnded) return;  // An observer ended it.
  edits_.prepend(creation_.join());
  resolver_.set_decided();
  subscribe(Want::kDiff);
}

void Replica::part_again(const Error& why) {
  // Observers of the replacement below must see an object that is not shared.
  creation_.reopen(nullptr);
  Changes since;
  if (const SharedBytes before = creation_.take_replaced()) {
    auto doc = std::make_unique<crdt::Doc>(
        crdt::DocOptions{.client = object::draw_client_id(context_->random()), .cleanup = false});
    doc->load_own_state(*before);
    // Written since on the value that was to take its place.
    if (edits_.has_edits_after_stand_ins())
      since = object::restorable_difference(*doc, live_->doc());
    live_->replace(std::move(doc), "refused");
    if (phase_ == Phase::kEnded) return;  // An observer ended it.
  }
  creation_.reopen(share(live_->doc().encode_state_as_update_v1()));
  want_ = Want::kResume;
  resolver_.take_wanted();
  resolver_.take_keeps_all();
  edits_.reset({.first = creation_.first()});
  const Error exists(Code::kConflict, "exists",
                     url_ + " exists, and takes nothing of what was made here: " + why.message());
  if (!since.empty()) report({.why = exists, .changes = std::move(since)});
  hold(exists);
  context_->on_rejected(*this, exists);
}

/// The object that exists takes the place of what was made here.
void Replica::take_existing(bool keeps_edits) {
  // Only after open() are the writes until the rebuild meant for whichever object is there.
  recovery_.set_remade(!keeps_edits && (!creation_.merges() || !edits_.empty()));
  // Until the rebuild, the program writes on this state.
  const SharedBytes state = keeps_edits ? creation_.first() : state_of(live_->doc());
  creation_ = {};
  edits_.reset({.state = state}, keeps_edits ? edits_.outbox().edits() : Queue());
  recovery_.note_drop();
  subscribe(Want::kRebuild);
  settle();
}

Result<void> Replica::rename(const std::string& to) {
  SYNCLINE_TRY_ASSIGN(url, bus::object_url(to));
  if (context_->has_copy(url))
    return Error(Code::kConflict, "exists", "there is a copy of " + url + " here already");
  if (const Error* damage = context_->damaged(url)) return *damage;
  edits_.move_to(context_->journal(url), creation_.first());
  const std::string from = std::exchange(url_, url);
  live_->rename(url);
  context_->on_renamed(*this, from);
  return {};
}

// ---- decisions ----------------------------------------------------------------------------------

void Replica::hold(const Error& why) {
  resolver_.hold(why);
  edits_.store({RejectedEntry{.id = 0, .why = why}});
  phase_ = Phase::kDown;
  retry_.reset();
  leave_channel();
  recovery_.end_attempt();
  settle();
}

void Replica::resume() {
  if (resolver_.release()) edits_.store({Released{0}});
  if (phase_ == Phase::kDown) seek();
}

void Replica::resume_by_request() {
  if (creation_.is_open() && creation_.merges()) creation_.take_any();
  resume();
}

void Replica::discard() {
  if (creation_.is_open())
    return forget({Code::kConflict, "dropped", url_ + " was never shared, and is dropped"});
  const Journal::Batch batch = edits_.batch();
  auto base = base_document(edits_.confirmed(), object::draw_client_id(context_->random()));
  edits_.reset({.position = safe_position(), .state = state_of(*base)});
  live_->replace(std::move(base), "dropped");
  settle();
  resume();
}

bool Replica::weigh(const bus::Subscribed& subscribed, const crdt::StateVector& room,
                    Recovery::Step step) {
  if (resolver_.take_keeps_all()) resolver_.want_tree(value_of(live_->doc()));
  if (!edits_.is_durable() || resolver_.decided() || edits_.empty() || !resolver_.has_hook())
    return true;
  const bool is_whole = step == Recovery::Step::kRebase && !subscribed.complete;
  const Kept kept = base_of_unsent(edits_, room);
  const auto base = base_document(kept, 0);
  // After a compaction the hub has sent its whole state, under other IDs.
  auto remote = base_document(is_whole ? Kept() : kept, 0);
  for (const bus::Part& part : subscribed.missing)
    if (!remote->apply_update_v1(*part.update).ok()) return true;  // apply() will say so.
  const std::optional<Error> undecided =
      resolver_.weigh(url_, *base, live_->doc(), std::move(remote));
  if (!undecided) return true;
  hold(*undecided);
  context_->request(bus::Unsubscribe{.channel = subscribed.channel}, Repeat::kNo,
                    [](const Result<Answer>&) {});
  return false;
}

// ---- rebuilding ---------------------------------------------------------------------------------

Result<void> Replica::rebuild(const bus::Subscribed& subscribed, const Recovery::Copy& copy) {
  const Kept confirmed = edits_.confirmed();
  SYNCLINE_TRY_ASSIGN(
      hub, hub_document(confirmed, subscribed, object::draw_client_id(context_->random())));
  const SharedBytes base = state_of(*hub);
  Recovery::Outcome outcome =
      recovery_.run(copy, subscribed, std::move(hub), confirmed, edits_.outbox().edits());
  Rebased& rebased = outcome.rebased;
  std::vector<std::pair<Error, ConflictResolver::Decision>> decisions;
  for (const RejectedEdits& rejected : rebased.rejected)
    decisions.emplace_back(rejected.why->error, resolver_.decide_rejected(url_, outcome, rejected));
  const bool remakes =
      std::ranges::any_of(decisions, [](const auto& one) { return !one.second.remake.empty(); });
  const bool is_compacted = outcome.cause == bus::kCompacted;
  const bool changes_queue = rebased.translate || !rebased.rejected.empty();
  is_compacted ? rights_.forget_authors() : rights_.note_own(copy.doc);
  room_went_back_ = missing_ = false;
  want_ = Want::kResume;
  position_ = subscribed.position;
  creation_ = {};

  // On disk, all of this is one step.
  const auto self = shared_from_this();
  const Journal::Batch batch = edits_.batch();
  edits_.reset({.position = position_->seq, .state = base}, rebased.queue);
  edits_.mark_stand_ins();
  // After a crash, the old queue could bring the same edits under other IDs.
  if (changes_queue && !is_compacted) edits_.hold_until_stored();
  Handle remaking;
  if (!remakes || is_compacted) {
    live_->replace(std::move(rebased.doc), outcome.cause, rebased.translate,
                   rebased.succession.get());
  } else {
    remaking = live_->replace_and_remake(std::move(rebased.doc), outcome.cause, rebased.translate,
                                         rebased.succession.get());
  }
  if (remakes) {
    const bool is_other_object = outcome.verdict == Recovery::Verdict::kRemake;
    for (auto& [why, decision] : decisions) {
      if (decision.remake.empty()) continue;
      const Result<void> made = remake_decided(*live_, decision, is_other_object);
      if (made.ok()) continue;
      std::ranges::move(decision.remake, std::back_inserter(decision.report));
      if (is_other_object) why = made.error();
    }
    edits_.mark_stand_ins();
    recovery_.set_remade(!edits_.empty());
    edits_.hold_until_stored();
  }
  for (RejectedEntry& loss : outcome.losses) {
    // The reason "lost" promises that the content can be resumed.
    if (loss.lost && !edits_.is_durable()) loss.why = outcome.why;
    report(std::move(loss));
  }
  for (auto& [why, decision] : decisions)
    if (decision.count > 0 || !decision.report.empty())
      report({.why = why, .changes = std::move(decision.report)}, decision.count);
  if (changes_queue)
    for (RejectedEntry& edit : edits_.take_unplaced(outcome.why)) report(std::move(edit));
  if (outcome.unplaced && context_ != nullptr) {
    outcome.unplaced->time_ms = context_->wall_ms();
    edits_.add_unplaced(*std::move(outcome.unplaced));
  }
  settle();
  return {};
}

void Replica::report(RejectedEntry edit, std::uint64_t count) {
  if (context_ == nullptr) return;
  forget_overtaken_removals(edit.changes, live_->doc());
  edit.time_ms = context_->wall_ms();
  const bool is_saved = edits_.store_rejected(edit);
  if (is_saved || count == 0) count = edit.changes.size();
  std::string message = edit.why.message();
  if (count > 0)
    message += " (" + changes_text(count) + (is_saved ? " saved as rejected edits" : " undone") +
               list_paths(edit.changes) + ")";
  const Error why(edit.why.code(), std::string(edit.why.reason()), message);
  if (is_saved) context_->rejected_entries().add(url_, std::move(edit));
  context_->on_rejected(*this, why);
}

Result<void> Replica::remake(const RejectedEntry& entry) {
  SYNCLINE_TRY(may_write());
  const Journal::Batch batch = edits_.batch();
  // After a crash it would still be listed, and could be made again.
  edits_.hold_until_stored();
  RejectedEntries& reports = context_->rejected_entries();
  const Changes changes = entry.lost ? still_lost(entry, live_->doc()) : entry.changes;
  auto [left, error] =
      object::resume_report(*live_, changes, {.is_partial = lacks_parts(live_->doc())});
  const std::size_t made = changes.size() - left.size();
  if (error && made == 0) return *error;
  edits_.store({Released{entry.id}});
  reports.remove(url_, entry.id);
  if (error) {
    RejectedEntry rest = entry;
    rest.changes = std::move(left);
    edits_.store({rest});
    reports.add(url_, std::move(rest));
  }
  edits_.hold_until_stored();  // Now also for the release.
  if (!error) return {};
  return Error(error->code(), std::string(error->reason()),
               error->message() + " (the report keeps only what has failed; " + changes_text(made) +
                   " reapplied)");
}

// ---- the end ------------------------------------------------------------------------------------

void Replica::suspend() {
  phase_ = Phase::kEnded;
  ended_ = unsubscribed_error(url_);
  retry_.reset();
  ++attempt_;
  leave_channel();
}

void Replica::renew_object() {
  rights_.note_own(live_->doc());
  const crdt::DocOptions options{.client = object::draw_client_id(context_->random()),
                                 .cleanup = false};
  live_ = std::make_shared<object::LiveObject>(url_, context_->identity(),
                                               crdt::copy_of(live_->doc(), options),
                                               &context_->executor(), this);
  apply_schema();
}

void Replica::forget(const Error& why) {
  if (phase_ == Phase::kEnded) return;
  edits_.clear();
  creation_ = {};
  // Nothing waits for an upgrade.
  end(why.reason() == bus::kUpgradeRequired ? Error(why.code(), why.message()) : why);
}

void Replica::erase() {
  if (awaits_upgrade()) phase_ = Phase::kDown;
  const Error why = unsubscribed_error(url_);
  edits_.take_unplaced(why);
  forget(why);
}

/// Nothing of the copy stays, but for what was written here and is in no room: that is listed as
/// rejected.
void Replica::end(const Error& why) {
  if (phase_ == Phase::kEnded) return;
  const auto self = shared_from_this();
  if (resolver_.release()) edits_.store({Released{0}});
  phase_ = Phase::kEnded;
  ended_ = why;
  room_lacks_ = false;
  retry_.reset();
  ++attempt_;
  leave_channel();
  if (awaits_upgrade()) {
    settle();
    return context_->on_ended(*this);
  }
  Queue unsent = edits_.outbox().edits();
  if (creation_.is_open() && !(creation_.must_exist() && unsent.empty()))
    unsent.push_front({.update = creation_.first()});
  const EditSelection all(unsent, [](const Outbox::Entry&) { return true; });
  Changes changes;
  if (!unsent.empty())
    changes = describe_rejected(edits_.confirmed(), all, {.divides = true}).changes;
  const std::uint64_t dropped = edits_.clear();
  creation_ = {};
  // On disk, the rejected edits replace the queue in one step.
  const Journal::Batch batch = edits_.batch();
  edits_.reset({});
  if (edits_.is_durable()) {
    for (RejectedEntry& edit : edits_.take_unplaced(why)) report(std::move(edit));
  } else if (dropped > 0) {
    context_->on_rejected(*this, Error(why.code(), std::string(why.reason()),
                                       why.message() + " (" + changes_text(dropped) + " lost)" +
                                           list_paths(std::exchange(changes, {}))));
  }
  settle();
  if (context_) context_->on_ended(*this);
  if (!changes.empty()) report({.why = why, .changes = std::move(changes)});
}

}  // namespace syncline::sync
