// Writes to a room: judging, integrating, logging.
#include <algorithm>

#include "base/log.hpp"
#include "crdt/inspect.hpp"
#include "crdt/memory_estimate.hpp"
#include "crdt/update_stream.hpp"
#include "crdt/wire.hpp"
#include "room/deletions.hpp"
#include "room/drawn_random.hpp"
#include "room/edits.hpp"
#include "room/precondition.hpp"
#include "room/room.hpp"
#include "room/subdocuments.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

/// Of a whole update.
bus::UpdateRefused refusal_for(const Error& error) {
  bus::UpdateRefused out;
  out.code = error.code();
  out.reason = error.reason();
  out.message = error.message();
  out.correction = bus::Correction::kRebuild;
  return out;
}

bus::UpdateRefused gap(const std::string& and_more = {}) {
  bus::UpdateRefused out;
  out.code = Code::kConflict;
  out.reason = "gap";
  out.message = "the update depends on changes that the hub has not received" + and_more;
  return out;
}

/// New units that came as nothing: their author may hold what they were, and clocks do not tell.
crdt::IdSet collected(const crdt::Update& update, const crdt::StateVector& before) {
  crdt::IdSet units;
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs)
      if (one.kind == crdt::StructKind::kGC && one.id.clock >= before.get(client))
        units.add(client, one.id.clock, one.length);
  return units;
}

}  // namespace

void Room::update(const bus::Message& message, const bus::Update& update) {
  Member* const member = subscribers_.find(message.from);
  if (member == nullptr || member->outdated) return refuse(message, unsubscribed(url()));
  renew_verdict(*member);
  // The view stays valid on a worker: the copy of the message shares the buffer.
  const ByteView bytes = update.update ? ByteView(*update.update) : ByteView();
  const bool large = bytes.size() >= ports_.offload_bytes;
  // Sessions must see the update in the backlog before it reaches the log.
  std::shared_ptr<Handle> counted;
  if (large) {
    ports_.backlog->add(bytes.size());
    counted = std::make_shared<Handle>(
        [backlog = ports_.backlog, size = bytes.size()] { backlog->remove(size); });
  }
  with_document(
      large, message,
      [this, member, bytes, relayed = update.relayed,
       random = DrawnRandom(state_.guard ? ports_.random.next() : 0)](
          const bus::Message& sent) mutable -> Result<Integration> {
        // A rejection also lists content that was rejected before, which an outline cannot tell.
        if (bytes.size() >= kOutlineBytes && state_.head.refused.empty()) {
          SYNCLINE_TRY_ASSIGN(outline, crdt::outline_update_v1(bytes, state_.doc->state_vector()));
          const access::Verdict may_write = member->verdict.verdict;
          if (may_write == access::Verdict::kNone) {
            Judgement judgement = judge_from(*member, relayed, std::move(outline.update));
            if (judgement.outcome == Judgement::Outcome::kRefused)
              return Integration{.judgement = std::move(judgement)};
          } else if (may_write == access::Verdict::kAll && !relayed &&
                     outline.bytes_added > std::max(ports_.object_bytes, state_.doc->bytes())) {
            // It would not fit even if it deleted everything else.
            return Integration{.judgement = {.outcome = Judgement::Outcome::kTaken},
                               .excess = outline.bytes_added};
          }
        }
        SYNCLINE_TRY_ASSIGN(decoded, crdt::decode_update_v1(bytes));
        // This leaves a lazily loaded document unread.
        if (decoded.empty() && state_.head.refused.empty())
          return Integration{.judgement = {.outcome = Judgement::Outcome::kNothingNew}};
        const SharedBytes& tentative = std::get<bus::Update>(sent.body).tentative;
        return integrate(*member, relayed,
                         judge_from(*member, relayed, std::move(decoded), tentative), random);
      },
      [this, member, counted](const bus::Message& sent, Result<Integration> result) {
        finish_update(sent, *member, std::move(result));
      });
}

void Room::finish_update(const bus::Message& message, Member& member, Result<Integration> result) {
  const auto& update = std::get<bus::Update>(message.body);
  if (!result.ok()) {
    bus::UpdateRefused refusal = refusal_for(result.error());
    refusal.message = "the update cannot be read: " + refusal.message;
    return refuse(member, update.sequence, std::move(refusal));
  }
  if (update.relayed) member.asked = false;
  Judgement& judgement = result->judgement;
  if (judgement.outcome == Judgement::Outcome::kWaits) {
    // Its precondition might no longer hold when the missing changes arrive.
    if (message.precondition) return refuse(member, update.sequence, gap());
    const bool ahead = take_ahead(member, std::move(judgement.update));
    park(member, {.sequence = update.sequence,
                  .relayed = update.relayed,
                  .update = update.update,
                  .tentative = update.tentative,
                  .awaits = judgement.awaits});
    if (ahead) retry_parked();
    return;
  }
  const bool taken = judgement.outcome == Judgement::Outcome::kTaken;
  take(member, update.sequence, update.relayed, std::move(*result));
  if (taken && parked_ > 0) retry_parked();
}

/// Whoever shows their presence under a client id tells it to everybody before they have written
/// under it. It is theirs all the same, unless somebody else wrote under it before: others who are
/// faster would stop them for good, also when they are away. Returns the ids of those who are here.
std::set<crdt::ClientId> Room::reserve_shown_ids(const crdt::Update& update, const Member& member) {
  std::set<crdt::ClientId> others;
  for (const auto& [client, structs] : update.structs) {
    const std::string* const shown = presence_->first_of(client);
    if (shown == nullptr || *shown == member.identity || access::is_anonymous(*shown)) continue;
    const crdt::Clock known = crdt::clock_of(*state_.doc, client);
    if (known > 0 && state_.authorship.author_of({client, known - 1}) != *shown) continue;
    state_.head.holders.add(client, *shown);
    if (presence_->identity_of(client) != nullptr) others.insert(client);
  }
  return others;
}

Judgement Room::judge_from(const Member& member, bool relayed, crdt::Update update,
                           const SharedBytes& tentative) {
  const auto is_retired = [this](const auto& of) { return state_.is_retired(of.first); };
  if (!state_.compactions.empty() && std::ranges::any_of(update.structs, is_retired)) {
    const Code code = member.plain ? Code::kGone : Code::kConflict;
    return {.outcome = Judgement::Outcome::kRefused,
            .refusal = refusal_for(outdated_copy(url(), code))};
  }
  const std::set<crdt::ClientId> others = reserve_shown_ids(update, member);
  return judge(
      std::move(update), *state_.doc, state_.head, state_.authorship,
      {.identity = member.identity,
       .verdict = member.verdict,
       .token = member.token.get(),
       .relayed = relayed,
       .plain = member.plain,
       .others = &others,
       .own_id = member.plain && !relayed ? presence_->own_id(member.session) : std::nullopt,
       .tentative = tentative ? ByteView(*tentative) : ByteView()});
}

Room::Integration Room::integrate(const Member& member, bool relayed, Judgement judgement,
                                  Random& random) {
  Integration out{.judgement = std::move(judgement)};
  if (out.judgement.outcome != Judgement::Outcome::kTaken) return out;
  crdt::Update update = std::exchange(out.judgement.update, {});
  out.brought = brought_by(member, relayed, update);
  out.excess = capacity_.reserve(*state_.doc, update);
  if (!out.excess) {
    out.violation = apply(std::move(update), out.relay, random);
  } else if (member.plain && relayed) {
    out.judgement.update.deletes = deletions_of(update, *state_.doc);
  }
  return out;
}

void Room::take(Member& member, std::uint64_t sequence, bool relayed, Integration integration) {
  auto& [judgement, brought, relay, excess, violation] = integration;
  std::uint64_t& not_taken = judgement.left_out || (member.plain && relayed)
                                 ? ports_.counters.updates_left_out
                                 : ports_.counters.updates_refused;
  if (judgement.refusal || judgement.left_out) ++not_taken;
  switch (judgement.outcome) {
    case Judgement::Outcome::kRefused:
      if (judgement.holder &&
          state_.head.holders.add(judgement.holder->first, judgement.holder->second))
        log_head(member.identity);
      return refuse(member, sequence, std::move(*judgement.refusal));
    case Judgement::Outcome::kNothingNew:
      log_.outputs().push(ChangeOutput{.author = member.id, .sequence = sequence});
      return;
    case Judgement::Outcome::kTaken:
      break;
    case Judgement::Outcome::kWaits:
      SYNCLINE_CHECK(false, "what waits is parked");
  }
  std::optional<bus::UpdateRefused> whole;
  if (member.plain && relayed) {
    if (excess) take_deletions(member, std::move(judgement.update));
    member.left_out_bytes = excess;
  }
  if (excess) {
    whole = refusal_for(object_full(url(), ports_.object_bytes));
  } else if (violation) {
    whole = refusal_for(violation->error(url()));
    whole->paths = {to_pointer(violation->path)};
  }
  // All of it is refused, whatever the rules said of its parts, and leaves no trace.
  if (whole) {
    if (!judgement.refusal) ++not_taken;
    if (judgement.refusal) whole->deletes = std::move(judgement.refusal->deletes);
    return refuse(member, sequence, std::move(*whole));
  }
  const bool changed = !relay.empty();
  log_taken(member, judgement, std::move(brought), std::move(relay));
  if (log_.head_changed()) log_head(member.identity);
  if (judgement.refusal) tell_refusal(member, sequence, std::move(*judgement.refusal));
  log_.outputs().push(ChangeOutput{changed ? state_.seq : 0, member.id, sequence});
}

Room::Brought Room::brought_by(const Member& member, bool relayed,
                               const crdt::Update& update) const {
  Brought brought{.before = crdt::clocks_of(*state_.doc, update),
                  .rooms = rooms_of_subdocuments(update, url(), member.token.get())};
  if (relayed && !member.plain) brought.collected = collected(update, brought.before);
  return brought;
}

void Room::log_taken(const Member& member, const Judgement& judgement, Brought brought,
                     Bytes relay) {
  for (const crdt::ClientId client : judgement.held) {
    if (!relay.empty()) {
      log_.add_holder(client, member.identity);
    } else if (state_.head.holders.add(client, member.identity)) {
      log_.mark_head_changed();
    }
  }
  state_.head.refused.add(judgement.refused);
  if (!judgement.kept.empty()) {
    state_.head.kept.insert_or_assign(member.identity, judgement.kept);
    for (auto& [identity, values] : state_.head.kept) values = living_of(values, *state_.doc);
    std::erase_if(state_.head.kept, [](const auto& of) { return of.second.empty(); });
  }
  if (!judgement.refused.empty()) log_.mark_head_changed();
  if (relay.empty()) return;
  share_rights(brought.rooms, {member.identity, member.token});
  state_.authorship.record_since(brought.before, *state_.doc, member.identity);
  log_update(std::move(relay), member.identity, member.id);
  crdt::IdSet gone = std::move(brought.collected);
  gone.add(judgement.refused);
  if (judgement.outrun) gone.add(*judgement.outrun);
  if (!gone.empty()) log_gone(gone, member.identity);
}

/// Whoever has by another way what is nothing here drops it; its author too.
void Room::log_gone(const crdt::IdSet& gone, const std::string& author) {
  crdt::Update deletion;
  deletion.deletes = gone;
  log_.skip_version();
  log_update(crdt::encode_update_v1(deletion), author, 0);
}

/// Takes of a relayed update that waits what does not have to: a room that lost what two people
/// wrote in turns gets it back from both, and each part builds on one of the other. All of it is
/// judged again, and answered, when the rest can come. False: nothing was taken.
bool Room::take_ahead(Member& member, crdt::Update ready) {
  if (ready.empty()) return false;
  Judgement judgement = judge_from(member, true, std::move(ready));
  if (judgement.outcome != Judgement::Outcome::kTaken || (judgement.refusal && !member.plain))
    return false;
  if (capacity_.reserve(*state_.doc, judgement.update)) return false;
  Brought brought = brought_by(member, true, judgement.update);
  Bytes relay;
  if (apply(std::move(judgement.update), relay, ports_.random) || relay.empty()) return false;
  log_taken(member, judgement, std::move(brought), std::move(relay));
  log_.outputs().push(ChangeOutput{.seq = state_.seq});
  return true;
}

/// A plain client keeps what does not fit and sends it again with each step 2: what it deletes of
/// the object counts all the same.
void Room::take_deletions(const Member& member, crdt::Update deletions) {
  Bytes relay;
  if (apply(std::move(deletions), relay, ports_.random) || relay.empty()) return;
  log_update(std::move(relay), member.identity, member.id);
  log_.outputs().push(ChangeOutput{.seq = state_.seq});
}

std::optional<schema::Violation> Room::apply(crdt::Update update, Bytes& relay, Random& random) {
  crdt::Applied applied = state_.doc->apply(std::move(update), {}, crdt::Relay::kYes);
  SYNCLINE_CHECK(!applied.pending, "a room never holds pending structs");
  relay = std::move(applied.update);
  return take_back_violation(random);
}

/// Nobody has heard yet of what was just done to the document.
std::optional<schema::Violation> Room::take_back_violation(Random& random) {
  if (!state_.guard) return std::nullopt;
  std::optional<schema::Violation> violation = state_.guard->violation();
  if (violation) state_.take_back(random);
  return violation;
}

void Room::edit(const bus::Message& message, const bus::Edit& request) {
  // Only a caller that may read is told what is there.
  const bool reads = may(access::Action::kRead, message.identity, message.token.get());
  std::size_t bytes = 0;
  for (const bus::EditOp& op : request.ops) bytes += crdt::bytes_added(op.value);
  with_document(
      bytes >= ports_.offload_bytes || is_large(), message,
      [this, reads, verdict = write_verdict(message.identity, message.token.get()),
       random = DrawnRandom(state_.guard ? ports_.random.next() : 0)](
          const bus::Message& asked) mutable {
        return integrate_edit(asked, verdict, reads, random, content::Grain::kFine);
      },
      [this, reads, id = request.request](const bus::Message& asked, EditResult result) {
        if (result.forbidden_by) ++ports_.counters.updates_refused;
        if (!result.update.ok())
          return refuse(asked, result.update.error(), result.forbidden_by.value_or(""));
        if (!result.update->empty()) {
          log_update(std::move(*result.update), asked.identity, 0);
          log_.outputs().push(ChangeOutput{.seq = state_.seq});
        }
        say(asked.from, bus::Done{.request = id, .version = reads ? version_of(state_) : ""});
        if (parked_ > 0) retry_parked();
      });
}

Room::EditResult Room::integrate_edit(const bus::Message& message,
                                      const access::WriteVerdict& verdict, bool reads,
                                      Random& random, content::Grain grain) {
  const auto& request = std::get<bus::Edit>(message.body);
  if (capacity_.reserve(*state_.doc, request)) return {object_full(url(), ports_.object_bytes), ""};
  if (verdict.verdict == access::Verdict::kByPath) {
    // One answer for every failure: different ones would reveal the content.
    const Error unseen(Code::kDenied, "denied",
                       message.identity + " may not write this to " + url() +
                           ", or the value is already there; details require read access");
    // What it would do is judged before it is done.
    Result<Bytes> rehearsed = rehearse_edit(*state_.doc, request, grain);
    if ((!rehearsed.ok() || rehearsed->empty()) && !reads) return {unseen, ""};
    // To open a root decides its kind for everybody, whatever else is done.
    if (!rehearsed.ok() || rehearsed->empty()) return {std::move(rehearsed)};
    Result<crdt::Update> made = crdt::decode_update_v1(*rehearsed);
    if (!made.ok()) return {made.error()};
    const auto refusal = judge_edit(
        *made, *state_.doc, state_.head, state_.authorship,
        {.identity = message.identity, .verdict = verdict, .token = message.token.get()});
    if (refusal && grain == content::Grain::kFine) {
      EditResult whole = integrate_edit(message, verdict, reads, random, content::Grain::kWhole);
      if (!whole.forbidden_by || whole.update.ok()) return whole;
    }
    if (refusal && !reads) return {unseen, ""};
    if (refusal) return {Error(refusal->code, refusal->reason, refusal->message), refusal->rule};
  }
  state_.doc->use_hot_keys();
  Result<Bytes> update = apply_edit(*state_.doc, request, grain);
  const auto unfit = [&] {
    return Error(Code::kSchema, "schema",
                 "the edit does not fit the structure or schema of " + url() +
                     "; details require read access");
  };
  if (!update.ok()) return {reads ? update.error() : unfit()};
  if (const auto violation = take_back_violation(random))
    return {reads ? violation->error(url()) : unfit(), ""};
  // Made here, under the room's own client IDs, and recorded under the caller.
  if (!update->empty())
    state_.authorship.record(
        crdt::wire::read_by_client(*update, crdt::UpdateFormat::kV1, crdt::wire::Bounds::kOwn)
            .value(),
        {}, message.identity);
  return {std::move(update)};
}

void Room::tell_refusal(const Member& member, std::uint64_t sequence, bus::UpdateRefused refusal) {
  refusal.sequence = sequence;
  refusal.epoch = state_.head.epoch;
  say(member.session, std::move(refusal));
}

void Room::refuse(const Member& member, std::uint64_t sequence, bus::UpdateRefused refusal) {
  tell_refusal(member, sequence, std::move(refusal));
  // A refusal is an answer too: later updates may have waited for it to be acknowledged.
  log_.outputs().push(
      ActionOutput{[this, id = member.id, sequence] { subscribers_.skip_rejected(id, sequence); }});
}

// ---- updates that came too early ----------------------------------------------------------------

void Room::park(Member& member, Parked parked) {
  const std::uint64_t sequence = parked.sequence;
  if (member.parked_bytes + parked.bytes() > kParkedBytes || member.parked.size() >= kParkedUpdates)
    return refuse(member, sequence,
                  gap(", and too many updates are already waiting for missing changes"));
  parked.timeout =
      after(kParkedFor, [this, id = member.id, sequence] { give_up_parked(id, sequence); });
  // A plain client answers sync step 1 with what is missing, if it has it, and if that may fit.
  const bool may_fit =
      !member.left_out_bytes || capacity_.has_room(*state_.doc, *member.left_out_bytes);
  const bool asks =
      member.plain && !parked.relayed && may_fit && !std::exchange(member.asked, true);
  member.parked_bytes += parked.bytes();
  ++parked_;
  member.parked.push_back(std::move(parked));
  if (asks) say(member.session, bus::Lacks{.state_vector = state_.doc->state_vector().encode()});
}

void Room::give_up_parked(MemberId id, std::uint64_t sequence) {
  Member* member = subscribers_.find(id);
  if (member == nullptr) return;
  const auto found = std::find_if(member->parked.begin(), member->parked.end(),
                                  [&](const Parked& one) { return one.sequence == sequence; });
  if (found == member->parked.end()) return;
  member->parked_bytes -= found->bytes();
  member->parked.erase(found);
  --parked_;
  refuse(*member, sequence, gap());
}

void Room::retry_parked() {
  // Each that is taken may be what another waits for.
  for (bool progress = true; progress && parked_ > 0;) {
    progress = false;
    for (auto& [session, member] : subscribers_) {
      for (std::size_t i = 0; i < member.parked.size();) {
        Parked& parked = member.parked[i];
        if (crdt::clock_of(*state_.doc, parked.awaits.client) <= parked.awaits.clock) {
          ++i;
          continue;
        }
        Result<crdt::Update> update = crdt::decode_update_v1(*parked.update);
        SYNCLINE_CHECK(update.ok(), "what waits was read before");
        renew_verdict(member);
        Judgement judgement =
            judge_from(member, parked.relayed, std::move(*update), parked.tentative);
        const bool waits = judgement.outcome == Judgement::Outcome::kWaits;
        const bool ahead = waits && take_ahead(member, std::move(judgement.update));
        progress = progress || ahead;
        if (ahead) parked.judged_bytes += parked.bytes();
        const bool again = ahead ? parked.judged_bytes < kParkedJudgedBytes
                                 : waits && ++parked.tries < kParkedTries;
        if (again) {
          parked.awaits = judgement.awaits;
          ++i;
          continue;
        }
        const std::uint64_t sequence = parked.sequence;
        const bool relayed = parked.relayed;
        member.parked_bytes -= parked.bytes();
        member.parked.erase(member.parked.begin() + static_cast<std::ptrdiff_t>(i));
        --parked_;
        if (waits) {
          refuse(member, sequence, gap());
          continue;
        }
        take(member, sequence, relayed,
             integrate(member, relayed, std::move(judgement), ports_.random));
        progress = true;
      }
    }
  }
}

// ---- the log ------------------------------------------------------------------------------------

void Room::log_update(Bytes update, const std::string& author, MemberId from) {
  log_.append_update(std::move(update), author, from);
  state_.tail.trim(subscribers_.released());
  written_ = true;
}

void Room::log_head(const std::string& author) {
  log_.append_head(author);
  if (const std::uint64_t epoch = state_.head.epoch; epoch != subscribers_.released_epoch())
    log_.outputs().push(ActionOutput{[this, epoch] { subscribers_.release_epoch(epoch); }});
}

}  // namespace syncline::room
