// How a replica and its room come back into step: subscribing, adopting the answer, sending what
// the room lacks, and rebuilding.
#include "sync/replica.hpp"

#include <algorithm>
#include <utility>

#include "access/view_mark.hpp"
#include "base/check.hpp"
#include "base/log.hpp"
#include "bus/creation_access.hpp"
#include "bus/grants.hpp"
#include "bus/incarnation.hpp"
#include "crdt/harmful_removals.hpp"
#include "sync/absent_parts.hpp"
#include "sync/recovery/overtaken_groups.hpp"
#include "sync/recovery/overtaken_writes.hpp"
#include "sync/trees.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

/// Attempts to close a gap before the replica is made anew.
constexpr unsigned kGapAttempts = 8;

/// Whether the same update may be accepted at another time.
bool is_passing(const bus::UpdateRefused& refused) {
  switch (refused.code) {
    case Code::kUnavailable:
    case Code::kTooFast:
    case Code::kTimeout:
    case Code::kInternal:
      return true;
    case Code::kMalformed:
    case Code::kUnauthenticated:
    case Code::kDenied:
    case Code::kNotFound:
    case Code::kConflict:
    case Code::kGone:
    case Code::kTooLarge:
    case Code::kSchema:
      return false;
  }
  return false;
}

/// Whether subscribing may succeed at another time.
bool is_passing(const Error& error) {
  return error.code() == Code::kUnavailable || error.code() == Code::kTooFast ||
         error.code() == Code::kTimeout || error.code() == Code::kInternal;
}

/// The same for a copy that would be forgotten otherwise: an expired token, or a hub that does not
/// know the object (another one's address?), is no reason to.
bool may_pass(const Error& error, bool kept) {
  return is_passing(error) ||
         (kept && (error.code() == Code::kUnauthenticated || error.code() == Code::kNotFound));
}

/// Returns null if there are no marks.
SharedBytes encoded(const crdt::Tentative& marks) {
  const bool declares = marks.declares_moves();
  if (!declares && marks.empty()) return nullptr;
  encoding::Writer writer;
  crdt::IdSet units = marks.units;
  if (!units.empty()) units.add(crdt::kReappliesMark.client, crdt::kReappliesMark.clock, 1);
  units.write_v1(writer);
  if (declares) marks.write_declaration(writer);
  return share(writer.take());
}

}  // namespace

std::string changes_text(std::uint64_t changes) {
  return std::to_string(changes) + (changes == 1 ? " local change" : " local changes");
}

Error unsubscribed_error(const std::string& url) {
  return {Code::kUnavailable, "unsubscribed", url + " is not subscribed any more"};
}

Replica::Replica(ReplicaContext& context, std::string url, std::unique_ptr<crdt::Doc> doc,
                 std::shared_ptr<Journal> journal)
    : context_(&context),
      url_(std::move(url)),
      rights_(context.identity()),
      app_version_(context.options().link.app_version),
      schema_app_version_(app_version_),
      edits_(
          std::move(journal), [this] { return facts(); }, [this] { pump(); }),
      resolver_(context.options().on_conflict) {
  live_ = std::make_shared<object::LiveObject>(url_, context.identity(), std::move(doc),
                                               &context.executor(), this);
  if (context.options().merge_when_slow) edits_.always_squash();
}

Replica::~Replica() { detach(); }

void Replica::detach() {
  if (!context_) return;
  context_ = nullptr;
  phase_ = Phase::kEnded;
  retry_.reset();
  ack_timer_.reset();
  live_->set_events(nullptr);
}

// ---- following the room ----

/// What was sent on the channel and is not acknowledged goes out again on the next.
void Replica::leave_channel() {
  if (channel_ != 0) context_->on_close(channel_);
  channel_ = 0;
  last_sequence_ = 0;
  ack_timer_.reset();
  edits_.unsend();
}

void Replica::follow(bus::Channel channel, std::string incarnation, std::uint64_t seq) {
  leave_channel();
  channel_ = channel;
  position_ = bus::Position{.incarnation = std::move(incarnation), .seq = seq};
  phase_ = Phase::kLive;
  unwelcome_.reset();
  lacks_grant_ = false;
  context_->on_open(*this, channel);
}

Result<bool> Replica::in_step(std::uint64_t made) const {
  for (const std::optional<Error>* why : {&ended_, &resolver_.held(), &unwelcome_})
    if (*why) return **why;
  return phase_ == Phase::kLive && want_ == Want::kResume && confirmed() && settled(made);
}

void Replica::created(const bus::Created& created, bool lacks) {
  owner_ = created.owner;
  epoch_ = created.epoch;
  rights_.learn(created.access, "paths", owner_,
                context_->role_on(url_));  // Of its verdict the room says nothing here.
  empty_ = false;
  SharedBytes first = creation_.is_open() ? creation_.first() : state_of(live_->doc());
  creation_ = {};
  room_lacks_ = lacks;
  follow(created.channel, created.position.incarnation, created.position.seq);
  edits_.confirm(std::move(first), position_->seq);
  if (lacks || !selection_.wanted.is_null()) {
    subscribe(Want::kDiff);
  } else {
    pump();
  }
  settle();
}

bool Replica::select(Value only) {
  if (only == selection_.wanted) return false;
  // The program may rely on the whole of a stored copy while it is offline.
  if (!empty_ && context_->options().has_data_file() && selection_.wanted.is_null() &&
      selection_.held.is_null())
    return false;
  selection_.wanted = std::move(only);
  if (empty_) selection_.ask(false);
  if (empty_ || phase_ == Phase::kEnded || creation_.is_open()) return true;
  // The answer to a pending subscription would have the old selection.
  if (phase_ == Phase::kSubscribing) phase_ = Phase::kDown;
  ++attempt_;
  subscribe(Want::kResume);
  return true;
}

void Replica::use_schema(const Value& schema, bool is_partial) {
  const bool none = schema.is_null() || schema.is_undefined();
  const bool was_outdated = std::exchange(schema_app_version_, app_version_) < app_version_;
  if (std::exchange(is_partial_, is_partial) == is_partial && !was_outdated &&
      (none ? !schema_ : schema_ && *schema_ == schema))
    return;
  schema_ = none ? nullptr : std::make_shared<const Value>(schema);
  apply_schema();
}

void Replica::apply_schema() {
  if (is_partial_ || schema_app_version_ < app_version_)
    return live_->set_unchecked_schema(schema_ ? *schema_ : Value());
  std::optional<schema::Schema> compiled;
  if (schema_) {
    Result<schema::Schema> result = schema::Schema::compile(*schema_);
    if (result.ok()) {
      compiled = *std::move(result);
    } else {
      // A newer room may know more keywords: it judges anyway.
      log::warning("sync", url_ + ": what is written here is not checked before it is sent: " +
                               result.error().message());
    }
  }
  live_->set_schema(std::move(compiled));
}

void Replica::on_violation(const Error& error) {
  if (context_) context_->on_violation(*this, error);
}

Result<void> Replica::subscribed(const bus::Subscribed& subscribed, const SharedBytes& loaded) {
  return adopt(subscribed, Want::kRebuild, loaded);
}

void Replica::refresh() {
  if (confirmed()) subscribe(Want::kResume);
}

void Replica::on_up() {
  unwelcome_.reset();
  lacks_grant_ = false;
  resume();  // Whoever did not decide is asked again.
}

void Replica::on_down() {
  if (phase_ == Phase::kEnded) return;
  phase_ = Phase::kDown;
  retry_.reset();
  leave_channel();
  recovery_.end_attempt();
  if (!position_) return;  // What was decided about an object that exists still holds.
  resolver_.take_wanted();
}

void Replica::seek() {
  if (creation_.is_open()) {
    send_create();
  } else {
    subscribe(want_);
  }
}

void Replica::subscribe(Want want) {
  if (phase_ == Phase::kEnded) return;
  want_ = std::max(want_, want);
  if (!context_->up() || resolver_.held() || phase_ == Phase::kSubscribing) return;
  phase_ = Phase::kSubscribing;
  retry_.reset();
  // What is in flight is judged before the room answers: a rebuild wants to know what became of it.
  if (want_ != Want::kRebuild) leave_channel();
  ++attempt_;
  recovery_.end_attempt();
  const bool compacted = recovery_.needs_id_map();
  bus::Subscribe request{.url = url_, .only = selection_.ask(compacted && !edits_.empty())};
  // The room answers in order, so the map comes first.
  if (compacted || recovery_.is_replaced())
    context_->request(
        bus::IdMapRequest{.url = url_, .incarnation = position_->incarnation}, Repeat::kNo,
        [weak = weak_from_this(), attempt = attempt_](Result<Answer> answer) {
          const auto self = weak.lock();
          const Result<bus::ValueReply> reply = expect<bus::ValueReply>(std::move(answer));
          if (!self || self->attempt_ != attempt || !reply.ok()) return;
          if (const Result<void> read = self->recovery_.set_id_map(reply->value); !read.ok())
            log::warning("sync", self->url_ + ": " + read.error().message());
        });
  crdt::StateVector clocks = live_->doc().state_vector();
  if (want_ != Want::kRebuild && !compacted) {
    if (want_ == Want::kResume) request.since = position_;
  } else {
    // A hub that cannot resume from the position sends its whole state.
    const access::ViewMark view = access::view_of_copy(std::exchange(clocks, {}));
    if (recovery_.can_resume() && !room_went_back_) request.since = position_;
    if (request.since && view != access::kWholeView) clocks.set(view, access::kViewMarkUnits);
  }
  request.state_vector = clocks.encode();
  context_->request(
      std::move(request), Repeat::kNo,
      [weak = weak_from_this(), attempt = attempt_, asked = want_](Result<Answer> answer) {
        const auto self = weak.lock();
        // A later subscription has another channel.
        if (self && self->attempt_ == attempt) self->answered(asked, std::move(answer));
      });
}

void Replica::subscribe_later(Want want) {
  want_ = std::max(want_, want);
  if (phase_ == Phase::kEnded || phase_ == Phase::kWaiting || !context_->up()) return;
  phase_ = Phase::kWaiting;
  retry_ = context_->executor().after(backoff_.next(), [this] {
    phase_ = Phase::kDown;
    seek();
  });
}

void Replica::answered(Want asked, Result<Answer> answer) {
  if (phase_ != Phase::kSubscribing) return;  // The connection broke; on_up() asks again.
  phase_ = Phase::kDown;
  // The room that a Yjs client has opened in the place of a lost object is no successor of it.
  if (const auto* room = answer.ok() ? std::get_if<bus::Subscribed>(&answer->body) : nullptr;
      room != nullptr && position_ && !owner_.empty() && room->position.seq == 0 &&
      bus::is_open_room(room->owner, room->access)) {
    context_->request(bus::Unsubscribe{.channel = room->channel}, Repeat::kNo,
                      [](const Result<Answer>&) {});
    answer = Error(Code::kNotFound, "there is no object at " + url_);
  }
  if (!answer.ok() && answer.error().reason() == bus::kViewChanged) {
    recovery_.require_download();
    return subscribe(Want::kRebuild);
  }
  if (!answer.ok() && answer.error().reason() == bus::kNoGrant) {
    if (!creation_.is_joining()) return lose_grant();
    answer = Error(Code::kNotFound, answer.error().message());
  }
  if (!answer.ok()) {
    if (answer.error().reason() == bus::kUpgradeRequired) return end(answer.error());
    const bool gone = answer.error().code() == Code::kNotFound;
    if (creation_.is_joining() && (gone || !may_pass(answer.error(), true)))
      return part_again(answer.error());
    if (!may_pass(answer.error(), edits_.is_durable())) return end(answer.error());
    if (!is_passing(answer.error())) unwelcome_ = answer.error();
    if (gone) {
      unwelcome_ = Error(Code::kNotFound, url_ +
                                              ": the hub does not know this object (any more). "
                                              "What was written is kept here; to share it anew, "
                                              "forget it, then create it with the value it has");
      if (!std::exchange(missing_, true)) edits_.store({});
    }
    subscribe_later(want_);
    return settle();
  }
  const auto* subscribed = std::get_if<bus::Subscribed>(&answer->body);
  Result<void> adopted = subscribed ? adopt(*subscribed, asked)
                                    : Error(Code::kMalformed, "no answer to \"subscribe\"");
  if (!adopted.ok()) {
    log::warning("sync", url_ + ": " + adopted.error().message() + "; starting over");
    recovery_.require_download();
    subscribe_later(Want::kRebuild);
  }
}

void Replica::lose_grant() {
  phase_ = Phase::kDown;
  retry_.reset();
  ++attempt_;
  leave_channel();
  unwelcome_ = Error(Code::kNotFound, url_ + ": no grant of " + context_->identity() +
                                          " covers this object any more. Its edits are kept "
                                          "here, and are sent when the grant returns");
  lacks_grant_ = true;
  missing_ = false;
  rights_.restore(true);
  edits_.store({});
  settle();
}

Result<void> Replica::adopt(const bus::Subscribed& subscribed, Want asked,
                            const SharedBytes& loaded) {
  if (creation_.is_joining() && subscribed.may_write == "none") {
    context_->request(bus::Unsubscribe{.channel = subscribed.channel}, Repeat::kNo,
                      [](const Result<Answer>&) {});
    part_again(
        {Code::kDenied, "it belongs to " + subscribed.owner + ", who lets others read only"});
    return {};
  }
  owner_ = subscribed.owner;
  epoch_ = subscribed.epoch;
  rights_.learn(subscribed.access, subscribed.may_write, owner_, context_->role_on(url_));
  SYNCLINE_TRY_ASSIGN(room, crdt::StateVector::decode(subscribed.state_vector));
  const bool is_whole = asked == Want::kRebuild;
  const Recovery::Copy copy{.url = url_,
                            .doc = live_->doc(),
                            .position = position_,
                            .is_empty = empty_,
                            .is_joining = creation_.is_joining(),
                            .was_missing = missing_,
                            .rights = rights_,
                            .only = selection_.asked,
                            .has_hook = resolver_.has_hook()};
  using enum Recovery::Step;
  const Recovery::Step step = recovery_.plan(copy, subscribed, room, edits_, is_whole);
  if (step != kMerge && step != kRebase) {
    step == kAskLater ? subscribe_later(want_)
                      : subscribe(step == kAskWhole ? Want::kRebuild : want_);
    return {};
  }
  const bool is_partial = access::view_of_copy(room) != access::kWholeView;
  if (is_partial) use_schema(subscribed.schema, true);
  selection_.held = selection_.asked;
  selection_.read_paths = subscribed.read_paths;
  missing_ = missing_ && is_whole;
  if (position_ && (position_->seq > subscribed.position.seq ||
                    (asked == Want::kResume && !subscribed.complete)))
    room_went_back_ = true;
  // A new schema must not come after the content that needs it. A first state needs no check.
  const bool checks_updates = !empty_ && !is_partial_;
  if (step == kRebase) {
    const crdt::StateVector* const clocks = recovery_.clocks_to_weigh(room);
    if (clocks != nullptr && !weigh(subscribed, *clocks, step)) return {};
    if (checks_updates) use_schema(subscribed.schema);
    SYNCLINE_TRY(rebuild(subscribed, copy));
    if (phase_ == Phase::kEnded) return {};  // An observer ended it.
    follow(subscribed.channel, subscribed.position.incarnation, subscribed.position.seq);
    use_schema(subscribed.schema, is_partial);
    edits_.store({});
  } else {
    if (!weigh(subscribed, room, step)) return {};
    const Journal::Batch batch = edits_.batch();
    if (checks_updates) use_schema(subscribed.schema);
    SYNCLINE_TRY(apply(subscribed.missing, room, subscribed.complete));
    if (phase_ == Phase::kEnded) return {};
    follow(subscribed.channel, subscribed.position.incarnation, subscribed.position.seq);
    use_schema(subscribed.schema, is_partial);
    if (std::exchange(empty_, false)) {
      edits_.reset(
          {.position = safe_position(), .state = loaded ? loaded : state_of(live_->doc())});
      if (loaded && !subscribed.missing.empty())
        edits_.store_remote(subscribed.missing, safe_position());
    } else {
      if (std::exchange(creation_, {}).is_joining()) edits_.reset({}, edits_.outbox().edits());
      edits_.store_remote(subscribed.missing, safe_position());
    }
  }
  recovery_.end_attempt();
  if (want_ > asked) {
    subscribe(want_);
    return {};
  }
  want_ = Want::kResume;
  const bool covered = live_->doc().state_vector().covers(room);
  if (!covered || live_->doc().has_pending()) {
    // The position promised more than has arrived. But what the whole difference does not bring the
    // room has lost, with an old backup, and what waits for that here would wait for ever.
    const bool lost = covered && asked == Want::kDiff;
    log::warning("sync", url_ + (lost ? ": something here stands on what the room does not have; "
                                        "beginning anew from what it has"
                                      : ": the room is ahead of what it sent; asking again"));
    subscribe_later(lost ? Want::kRebuild : Want::kDiff);
    return {};
  }
  if (resolver_.write_wanted(*live_)) edits_.merge();
  edits_.add_missing(live_->doc(), room, room_went_back_);
  room_lacks_ = edits_.outbox().brings_missing();
  if (edits_.empty()) all_acknowledged();
  pump();
  if (selection_.held != selection_.wanted) subscribe(Want::kResume);
  settle();
  return {};
}

Result<bool> Replica::apply(const std::vector<bus::Part>& parts, const crdt::StateVector& accepted,
                            bool is_log) {
  rights_.note_authors(live_->doc(), parts);
  std::vector<object::RemotePart> remote;
  remote.reserve(parts.size());
  for (const bus::Part& part : parts) remote.push_back({.by = part.by, .update = *part.update});
  if (is_partial_)
    for (const bus::Part& part : parts) edits_.note_arrival(*part.update);
  crdt::IdSet tentative = edits_.tentative();
  for (const auto& [client, clock] : accepted.clocks()) tentative.remove(client, 0, clock);
  // The hub rejects all edits of a reader, who would be told twice.
  const Removals which =
      phase_ == Phase::kLive || rights_.is_read_only() ? Removals::kPossibleMoves : Removals::kAll;
  Overtaken overtaken = overtaken_by(parts, live_->doc(), edits_, which, accepted, is_log);
  resolver_.erase_decided(overtaken.changes);
  for (Changes& group : overtaken.in_doubt) resolver_.erase_decided(group);
  std::erase_if(overtaken.in_doubt, [](const Changes& group) { return group.empty(); });
  if (overtaken.changes.empty() && overtaken.in_doubt.empty())
    return live_->apply_remote(remote, tentative);
  recovery_.note_reported(overtaken.units);
  const Queue queue = edits_.outbox().edits();
  mark_groups(overtaken.changes, {queue, is_standing}, live_->doc());
  const auto self = shared_from_this();
  Result<bool> pending = live_->apply_remote(remote, tentative);
  for (Changes& group : overtaken.in_doubt)
    report({.why = maybe_overtaken(url_), .changes = std::move(group)});
  for (Changes& group : split_groups(std::move(overtaken.changes)))
    report({.why = moved_meanwhile("writes were", url_), .changes = std::move(group)});
  return pending;
}

// ---- what the room says ----

void Replica::on_updated(const bus::Updated& updated) {
  if (!position_ || phase_ == Phase::kEnded) return;
  if (recovery_.has_rejected_restore() ||
      recovery_.meets_rival(live_->doc(), edits_, updated.parts))
    return subscribe(Want::kRebuild);
  const bool gap = updated.first > position_->seq + 1;
  epoch_ = std::max(epoch_, updated.epoch);
  const Journal::Batch batch = edits_.batch();
  Result<bool> pending = apply(updated.parts);
  if (phase_ == Phase::kEnded) return;
  if (!pending.ok()) {
    log::warning("sync", url_ + ": an update cannot be read: " + pending.error().message());
    subscribe_later(Want::kRebuild);
    return;
  }
  if (gap || *pending) {
    // The position stays where everything is known to be here; while a subscription is under way,
    // its answer covers this.
    if (phase_ == Phase::kLive) subscribe(gap ? Want::kResume : Want::kDiff);
  } else if (phase_ == Phase::kLive) {
    // What came before (twice, or late) changed nothing.
    position_->seq = std::max(position_->seq, updated.seq);
  }
  edits_.store_remote(updated.parts, safe_position());
  edits_.shorten_confirmed(live_->doc());
}

void Replica::on_current(const bus::Current& current) {
  if (phase_ == Phase::kLive) position_->seq = std::max(position_->seq, current.seq);
}

void Replica::on_ack(const bus::Ack& ack) {
  // An acknowledgement covers what was refused, too: once something was, all that is still queued
  // waits for the next subscription, and the room skips what it took.
  if (phase_ != Phase::kLive) return;
  const std::uint64_t before = edits_.settled();
  const bool lacked = edits_.outbox().brings_missing();
  edits_.acknowledge(ack.upto);
  const bool lacks_no_more = lacked && !edits_.outbox().brings_missing();
  if (lacks_no_more) room_lacks_ = false;
  epoch_ = std::max(epoch_, ack.epoch);
  heard_acks_ = true;
  if (ack.first > position_->seq + 1) {
    subscribe(Want::kResume);  // What others did before it has not arrived.
  } else {
    position_->seq = std::max(position_->seq, ack.seq);
  }
  if (edits_.empty()) all_acknowledged();
  if (lacks_no_more) settle();
  if (edits_.settled() == before) return;
  edits_.store_settled(safe_position());
  edits_.shorten_confirmed(live_->doc());
  backoff_.reset();
  settle();
}

void Replica::all_acknowledged() {
  backoff_.reset();
  recovery_.set_remade(false);
  if (!std::exchange(room_went_back_, false)) return;
  edits_.store_settled(position_->seq);
}

void Replica::on_update_refused(const bus::UpdateRefused& refused) {
  if (!edits_.outbox().holds(refused.sequence))
    return;  // Of before the last subscription or rebuild.
  const Error why(refused.code, refused.reason, refused.message);
  if (why.reason() == bus::kCreatedMeanwhile || why.reason() == "deletion_rejected") {
    recovery_.note_rival();
    return subscribe(Want::kRebuild);
  }
  const auto note = [&] {
    encoding::Reader reader(refused.deletes);
    const crdt::IdSet units =
        refused.deletes.empty() ? crdt::IdSet() : crdt::IdSet::read_v1(reader);
    const std::vector<Outbox::Entry*> entries = edits_.rejected(refused.sequence, units);
    for (Outbox::Entry* entry : entries) recovery_.note_rejection(*entry, refused, units);
    return !entries.empty();
  };
  if (phase_ == Phase::kSubscribing && recovery_.expects_rejections() && !is_passing(why) &&
      why.reason() != "gap")
    note();
  if (phase_ != Phase::kLive) return;  // The next subscription settles it.
  if (why.reason() == "unsubscribed") {
    subscribe(Want::kResume);
  } else if (is_passing(refused)) {
    subscribe_later(Want::kResume);
  } else if (why.reason() == "gap" && backoff_.failures() < kGapAttempts) {
    subscribe_later(Want::kDiff);
  } else if (refused.code == Code::kGone) {
    end(why);
  } else {
    // The edits of a batch go again one by one, which shows the rejected one.
    subscribe(note() ? Want::kRebuild : Want::kResume);
  }
}

void Replica::on_changed(const bus::Changed& changed) {
  if (changed.epoch < epoch_) return;
  epoch_ = changed.epoch;
  owner_ = changed.owner;
  rights_.learn(changed.access, changed.may_write, owner_, context_->role_on(url_));
  edits_.store({});
}

void Replica::on_unsubscribed(const bus::Unsubscribed& unsubscribed) {
  if (phase_ == Phase::kEnded) return;
  if (unsubscribed.reason == bus::kNoGrant) return lose_grant();
  // What somebody said may follow the word: "kicked: be kind".
  const Error why(unsubscribed.code, unsubscribed.reason.substr(0, unsubscribed.reason.find(':')),
                  url_ + ": the room ended the subscription (" + unsubscribed.reason + ")");
  if (!is_passing(why)) {
    end(why);
  } else {
    leave_channel();
    if (why.reason() == bus::kCompacted) recovery_.note_compaction();
    const bool is_ready = recovery_.needs_id_map() || why.reason() == bus::kViewChanged ||
                          why.reason() == bus::kSchemaChanged;
    is_ready ? subscribe(Want::kResume) : subscribe_later(Want::kResume);
  }
}

// ---- what is written here ----

Result<void> Replica::may_write() {
  if (ended_) return *ended_;
  if (resolver_.asking()) {
    return Error(Code::kConflict, "inside",
                 "the conflict hook cannot write " + url_ +
                     " while it decides about it: return Resolution::use(value), or write later");
  }
  if (rights_.is_read_only()) {
    return Error(Code::kDenied, "the rules of " + url_ + " let " + context_->identity() +
                                    " read only (it belongs to " + owner_ + ")");
  }
  if (edits_.outbox().bytes() >= tuning::kOutboxBytesMax) {
    return Error(Code::kTooLarge, "outbox_full",
                 url_ + ": " + changes_text(edits_.outbox().changes()) +
                     " wait to be acknowledged; no more until the host takes them");
  }
  return {};
}

Result<void> Replica::may_edit(const content::TreeTouch& touch, crdt::ID since) {
  return rights_.check(touch, since, live_->doc(), url_);
}

bool Replica::may_lack_part_of(const content::TreeTouch& member) const {
  return may_be_incomplete(member, selection_);
}

void Replica::on_local_update(SharedBytes update) {
  if (!is_partial_) live_->tentative().lists_all_moves = false;
  // An undo can only cancel a removal that is still queued.
  if (edits_.empty()) live_->tentative().restored.clear();
  edits_.add(resolver_.with_originals(std::move(update), live_->doc()), live_->tentative());
  if (context_) context_->on_queued(*this);
  pump();
}

Result<void> Replica::import(Bytes update) {
  SYNCLINE_TRY(may_write());
  SYNCLINE_TRY_ASSIGN(decoded, crdt::decode_update_v1(update));
  if (!live_->doc().unmet(decoded).empty()) {
    return Error(Code::kConflict, "gap",
                 "the document depends on changes that are neither in it nor in " + url_);
  }
  const object::RemotePart part{.by = context_->identity(), .update = update};
  const Journal::Batch batch = edits_.batch();
  SYNCLINE_TRY(live_->apply_remote({&part, 1}));
  edits_.add_import(share(std::move(update)));
  context_->on_queued(*this);
  pump();
  return {};
}

std::size_t Replica::unacknowledged() const { return edits_.outbox().changes(); }

void Replica::pump() {
  if (phase_ != Phase::kLive || !context_->up() || edits_.is_held()) return;
  while (context_->may_send(*this)) {
    const Outbox::Entry* entry = edits_.send_next(last_sequence_ + 1, context_->now());
    if (!entry) break;
    ++last_sequence_;
    context_->send(bus::Update{.channel = channel_,
                               .sequence = entry->sequence,
                               .update = entry->update,
                               .relayed = entry->relayed,
                               .tentative = encoded(entry->tentative),
                               .whole = !entry->relayed});
  }
  watch_acks();
}

/// One timer for many updates: where it finds that some were acknowledged, it runs on for the rest.
void Replica::watch_acks() {
  if (ack_timer_ || edits_.outbox().in_flight() == 0) return;
  heard_acks_ = false;
  ack_timer_ = context_->executor().after(tuning::kAckTimeout, [this] {
    ack_timer_.reset();
    if (heard_acks_ || context_->busy()) return watch_acks();
    context_->give_up_connection(url_ + ": no acknowledgement");
  });
}

void Replica::settle() {
  if (context_) context_->on_settled(*this);
}

}  // namespace syncline::sync
