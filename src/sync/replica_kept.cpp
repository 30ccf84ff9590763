// What a replica with a journal does beyond one in memory: it writes down what happens, begins
// without a room, and asks the program's hook where two histories meet.
#include <algorithm>
#include <iterator>
#include <utility>

#include "access/view_mark.hpp"
#include "base/check.hpp"
#include "base/log.hpp"
#include "bus/address.hpp"
#include "crdt/update.hpp"
#include "object/client_id.hpp"
#include "sync/replica.hpp"
#include "sync/trees.hpp"
#include "sync/tuning.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// What the room took before its acknowledgement was lost belongs to the base.
void take_accepted(Kept& kept, const crdt::StateVector& clocks) {
  std::deque<Made> rest;
  for (Made& made : kept.queue) {
    const Result<crdt::Update> update = crdt::decode_update_v1(*made.update);
    if (update.ok() && has_reached(*update, clocks)) {
      kept.base.push_back(std::move(made.update));
    } else {
      rest.push_back(std::move(made));
    }
  }
  kept.queue = std::move(rest);
}

}  // namespace

// ---- writing down -------------------------------------------------------------------------------

Facts Replica::facts() const {
  return {.owner = owner_,
          .epoch = epoch_,
          .incarnation = position_ ? position_->incarnation : std::string(),
          .creation = creation_.to_keep(),
          .schema = schema_,
          .missing = missing_,
          .followed = phase_ != Phase::kEnded,
          .only = selection_.held};
}

void Replica::keep(std::vector<JournalEntry> entries) {
  if (journal_) journal_->write(std::move(entries), facts());
}

/// Nothing goes out before the journal has what it was told so far.
void Replica::send_once_kept() {
  storing_ = true;
  journal_->saved([weak = weak_from_this(), wait = ++waits_](const Result<void>& saved) {
    const auto self = weak.lock();
    if (!self || self->waits_ != wait) return;
    // It is tried again until the disk takes it.
    if (!saved.ok()) return self->send_once_kept();
    self->storing_ = false;
    self->pump();
  });
}

std::uint64_t Replica::safe_position() const {
  if (!position_) return 0;
  return room_went_back_ ? encoding::kMaxSafeInteger : position_->seq;
}

void Replica::keep_came(const std::vector<bus::Part>& parts) {
  if (!journal_) return;
  std::vector<JournalEntry> entries;
  for (const bus::Part& part : parts)
    entries.emplace_back(Came{.position = safe_position(), .by = part.by, .update = part.update});
  keep(std::move(entries));
}

/// The first state of a copy takes the place of whatever was kept of an earlier one.
void Replica::keep_everything(const SharedBytes& state) {
  if (!journal_) return;
  keep({Reset{.position = safe_position(),
              .state = state ? state : share(live_->doc().encode_state_as_update_v1())}});
}

/// Returns the queue as journal entries.
std::vector<JournalEntry> Replica::queued() const {
  std::vector<JournalEntry> entries;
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

void Replica::restore(const Kept& kept) {
  empty_ = false;
  owner_ = kept.facts.owner;
  epoch_ = kept.facts.epoch;
  missing_ = kept.facts.missing;
  if (!kept.facts.incarnation.empty())
    position_ = bus::Position{.incarnation = kept.facts.incarnation, .seq = kept.position};
  if (const std::optional<Creation>& creation = kept.facts.creation) {
    learn_rules(creation->access, "paths");
    creation_ = {*creation, kept.first, true};
  }
  selection_.wanted = selection_.held = kept.facts.only;
  use_schema(kept.facts.schema ? *kept.facts.schema : Value(),
             access::view_of_copy(live_->doc().state_vector()) != access::kWholeView);
  if (live_->doc().has_pending()) want_ = Want::kDiff;
  if (!position_ && !kept.facts.creation) {  // take_existing() was interrupted.
    recovery_.note_drop();
    want_ = Want::kRebuild;
  }
  if (const auto held = kept.parked.find(0); held != kept.parked.end())
    resolver_.restore(held->second.why);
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

void Replica::recall(std::function<void()> then) {
  journal_->recall([weak = weak_from_this(), attempt = attempt_,
                    then = std::move(then)](Result<Kept> kept) {
    const auto self = weak.lock();
    if (!self || self->attempt_ != attempt || self->phase_ != Phase::kSubscribing) return;
    if (!kept.ok()) {
      log::warning("sync",
                   self->url_ + ": what is kept of it cannot be read: " + kept.error().message());
      self->phase_ = Phase::kDown;
      return self->subscribe_later(self->want_);
    }
    self->recovery_.set_confirmed(*std::move(kept));
    then();
  });
}

// ---- objects that begin here --------------------------------------------------------------------

void Replica::begin(Creation creation, SharedBytes state, const Value& schema) {
  SYNCLINE_CHECK(journal_, "an object that begins here is kept");
  empty_ = false;
  owner_ = context_->identity();
  learn_rules(creation.access, "paths");
  creation_ = {std::move(creation), std::move(state), false};
  use_schema(schema);
  // What was kept of an earlier object here goes.
  keep({Reset{.position = 0, .state = share({})}, Began{creation_.first()}});
  seek();
}

void Replica::send_create() {
  if (!context_->up() || held() || phase_ == Phase::kSubscribing || phase_ == Phase::kEnded) return;
  phase_ = Phase::kSubscribing;
  retry_.reset();
  ++attempt_;
  const bool lacks = creation_.was_sent();
  context_->request(creation_.send(url_, schema_.get()), Repeat::kNo,
                    [weak = weak_from_this(), attempt = attempt_, lacks](Result<Answer> answer) {
                      const auto self = weak.lock();
                      if (!self || self->attempt_ != attempt) return;
                      self->create_answered(std::move(answer), lacks);
                    });
}

void Replica::create_answered(Result<Answer> answer, bool lacks) {
  if (phase_ != Phase::kSubscribing) return;  // The connection broke; on_up() asks again.
  phase_ = Phase::kDown;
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
  if (why.reason() == "exists") return meet_existing(why);
  hold(why);
  context_->on_refused(*this, why);
}

/// Looks at the object that has this URL already, so that whoever decides can see it.
void Replica::meet_existing(const Error& error) {
  // open() asked for whichever object is there.
  if (creation_.merges() && outbox_.empty()) return take_existing();
  if (!resolver_.has_hook() && !creation_.merges()) {
    hold(error);
    return context_->on_refused(*this, error);
  }
  phase_ = Phase::kSubscribing;
  ++attempt_;
  context_->request(
      bus::Subscribe{.url = url_, .state_vector = crdt::StateVector().encode(), .live = false},
      Repeat::kNo, [weak = weak_from_this(), attempt = attempt_, error](Result<Answer> answer) {
        const auto self = weak.lock();
        if (!self || self->attempt_ != attempt || self->phase_ != Phase::kSubscribing) return;
        self->phase_ = Phase::kDown;
        std::unique_ptr<crdt::Doc> remote;
        if (answer.ok()) {
          if (const auto* subscribed = std::get_if<bus::Subscribed>(&answer->body)) {
            remote = std::make_unique<crdt::Doc>(crdt::DocOptions{});
            for (const bus::Part& part : subscribed->missing)
              if (!remote->apply_update_v1(*part.update).ok()) remote = nullptr;
          }
        }
        self->decide_existing(error, std::move(remote));
      });
}

void Replica::decide_existing(const Error& error, std::unique_ptr<crdt::Doc> remote) {
  // With the same beginning, a merge adds only the local edits.
  if (creation_.merges() && remote && creation_.began_like(*remote)) return join_existing();
  if (!resolver_.has_hook()) {
    hold(error);
    return context_->on_refused(*this, error);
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
                     put_wanted();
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
  const Queue edits = outbox_.edits();
  outbox_.clear();
  outbox_.push(creation_.join());
  for (const Outbox::Entry& edit : edits) outbox_.push(edit);
  outbox_.merge(Outbox::Boundaries::kForget);
  stand_ins_ = ++made_;
  resolver_.set_decided();
  subscribe(Want::kDiff);
}

void Replica::keep_joined() {
  if (!creation_.is_joining()) return;
  creation_ = {};
  std::vector<JournalEntry> entries{Reset{.position = 0, .state = share({})}};
  std::ranges::move(queued(), std::back_inserter(entries));
  keep(std::move(entries));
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
    if (made_ > stand_ins_) since = object::restorable_difference(*doc, live_->doc());
    live_->replace(std::move(doc), "refused");
    if (phase_ == Phase::kEnded) return;  // An observer ended it.
  }
  creation_.reopen(share(live_->doc().encode_state_as_update_v1()));
  outbox_.clear();
  want_ = Want::kResume;
  resolver_.take_wanted();
  resolver_.take_keeps_all();
  keep({Reset{.position = 0, .state = share({})}, Began{creation_.first()}});
  const Error exists(Code::kConflict, "exists",
                     url_ + " exists, and takes nothing of what was made here: " + why.message());
  if (!since.empty()) report({.why = exists, .changes = std::move(since)});
  hold(exists);
  context_->on_refused(*this, exists);
}

/// The object that exists takes the place of what was made here.
void Replica::take_existing() {
  creation_ = {};
  outbox_.clear();
  // Until the rebuild, the program writes on this state.
  keep_everything();
  recovery_.note_drop();
  subscribe(Want::kRebuild);
  settle();
}

Result<void> Replica::rename(const std::string& to) {
  SYNCLINE_TRY_ASSIGN(url, bus::object_url(to));
  if (context_->follows(url))
    return Error(Code::kConflict, "exists", "there is a copy of " + url + " here already");
  if (const Error* damage = context_->damaged(url)) return *damage;
  std::vector<JournalEntry> entries{Reset{.position = 0, .state = share({})},
                                    Began{creation_.first()}};
  std::ranges::move(queued(), std::back_inserter(entries));
  const std::shared_ptr<Journal> journal = context_->journal(url);
  Facts given_up = facts();
  given_up.followed = false;
  given_up.creation.reset();
  Journal::write_both({*journal_, {Reset{.position = 0, .state = share({})}}, std::move(given_up)},
                      {*journal, std::move(entries), facts()});
  journal_ = journal;
  const std::string from = std::exchange(url_, url);
  live_->rename(url);
  context_->on_renamed(*this, from);
  return {};
}

// ---- decisions ----------------------------------------------------------------------------------

void Replica::hold(const Error& why) {
  resolver_.hold(why);
  keep({ParkedEdit{.id = 0, .why = why}});
  phase_ = Phase::kDown;
  retry_.reset();
  leave_channel();
  recovery_.end_attempt();
  settle();
}

void Replica::hold_no_more() {
  if (resolver_.release()) keep({Released{0}});
}

void Replica::resume() {
  hold_no_more();
  if (phase_ == Phase::kDown) seek();
}

void Replica::drop(std::function<void(Result<void>)> done) {
  if (creation_.is_open()) {
    forget({Code::kConflict, "dropped", url_ + " was never shared, and is dropped"});
    return done({});
  }
  journal_->recall([weak = weak_from_this(), done = std::move(done)](Result<Kept> kept) {
    const auto self = weak.lock();
    if (!self || !self->context_ || !self->undecided())
      return done(Error(Code::kNotFound, "it does not wait for a decision any more"));
    if (!kept.ok()) return done(kept.error());
    const Journal::Batch batch(self->journal_);
    auto base = base_document(*kept, object::draw_client_id(self->context_->random()));
    self->outbox_.clear();
    self->keep(
        {Reset{.position = kept->position, .state = share(base->encode_state_as_update_v1())}});
    self->live_->replace(std::move(base), "dropped");
    self->settle();
    self->resume();
    done({});
  });
}

bool Replica::weigh(const bus::Subscribed& subscribed, const crdt::StateVector& room,
                    Recovery::Step step) {
  if (resolver_.take_keeps_all()) resolver_.want_tree(value_of(live_->doc()));
  if (recovery_.confirmed() == nullptr || resolver_.decided() || outbox_.empty() ||
      !resolver_.has_hook())
    return true;
  const bool is_whole = step == Recovery::Step::kRebase;
  Kept kept = *recovery_.confirmed();
  take_accepted(kept, room);
  const auto base = base_document(kept, 0);
  // After a compaction the hub has sent its whole state, under other IDs.
  const auto remote = base_document(is_whole ? Kept() : kept, 0);
  for (const bus::Part& part : subscribed.missing)
    if (!remote->apply_update_v1(*part.update).ok()) return true;  // apply() will say so.
  const std::optional<Error> undecided = resolver_.weigh(url_, *base, live_->doc(), *remote);
  if (!undecided) return true;
  hold(*undecided);
  context_->request(bus::Unsubscribe{.channel = subscribed.channel}, Repeat::kNo,
                    [](const Result<Answer>&) {});
  return false;
}

/// Where the merge came out otherwise than decided, an edit says so; it leaves with the queue, as
/// one update.
void Replica::put_wanted() {
  const ConflictResolver::Wanted wanted = resolver_.take_wanted();
  if (wanted.empty()) return;
  try {
    live_->transact([&] {
      for (const auto& [place, value] : wanted)
        live_->write([&](content::Tree& tree) {
          return value ? tree.set(place, *value) : tree.remove(place);
        });
    });
  } catch (const Error& error) {
    log::warning("sync", url_ + ": a decision could not be carried out: " + error.message());
  }
  outbox_.merge(Outbox::Boundaries::kForget);
}

// ---- the end ------------------------------------------------------------------------------------

void Replica::forget(const Error& why) {
  if (phase_ == Phase::kEnded) return;
  outbox_.clear();
  creation_ = {};
  end(why);
}

/// Nothing of the copy stays, but for what was written here and is in no room: that is parked.
void Replica::end_kept(const Error& why) {
  const auto self = shared_from_this();
  hold_no_more();
  phase_ = Phase::kEnded;
  ended_ = why;
  room_lacks_ = false;
  retry_.reset();
  ++attempt_;
  leave_channel();
  const bool unsaved = !outbox_.empty() || creation_.is_open();
  report_unplaced(why);
  creation_ = {};
  outbox_.clear();
  settle();
  if (!unsaved) {
    keep({Reset{.position = 0, .state = share({})}});
    if (context_) context_->on_ended(*this);
    return;
  }
  // The program may create the object anew at once.
  journal_->recall_before_all_else([self, why](const Result<Kept>& kept) {
    if (!self->context_) return;  // The next start comes to the same end.
    if (!kept.ok())
      return log::warning(
          "sync", self->url_ + ": what is kept of it cannot be read: " + kept.error().message());
    Changes changes = find_unsent(*kept);
    // Unless somebody has subscribed anew meanwhile.
    if (!self->context_->follows(self->url_))
      self->keep({Reset{.position = 0, .state = share({})}});
    if (!changes.empty()) self->report({.why = why, .changes = std::move(changes)});
  });
  if (context_) context_->on_ended(*this);
}

}  // namespace syncline::sync
