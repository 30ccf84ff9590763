#include "room/write/writes.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "bus/edit_operations.hpp"
#include "bus/tenants.hpp"
#include "crdt/inspect.hpp"
#include "crdt/memory_estimate.hpp"
#include "crdt/pending_structs.hpp"
#include "crdt/update_stream.hpp"
#include "crdt/wire.hpp"
#include "editors/format.hpp"
#include "object/client_id.hpp"
#include "object/invalid_members.hpp"
#include "room/drawn_random.hpp"
#include "room/tuning.hpp"
#include "room/write/deletions.hpp"
#include "room/write/edits.hpp"
#include "room/write/precondition.hpp"
#include "room/write/rejection.hpp"
#include "room/write/revert.hpp"
#include "stored/history/replay.hpp"
#include "stored/tuning.hpp"

namespace syncline::room {
namespace {

using Outcome = Judgement::Outcome;

/// Whether the room can decide the operations of `edit` that depend on stored values.
Result<void> check_conditions(const bus::Edit& edit, const std::string& identity, bool may_read,
                              const RoomServices& room) {
  const auto reader = std::ranges::find_if(edit.ops, bus::reads_value);
  if (reader == edit.ops.end()) return {};
  if (room.log.replicated())
    return Error(Code::kMalformed, "needs_hub",
                 "a conditional write needs a hub, but peers share " + room.url());
  if (may_read) return {};
  return bus::in_operation(static_cast<std::size_t>(reader - edit.ops.begin()), edit.ops.size(),
                           {Code::kDenied, "denied", identity + " may not read " + room.url()});
}

ByteView bytes_of(const bus::Update& update) {
  return update.update ? ByteView(*update.update) : ByteView();
}

std::vector<crdt::Move> reordered_units(const content::MoveLog& moves) {
  std::vector<crdt::Move> units;
  for (const content::MoveLog::Entry& entry : moves.entries()) {
    if (!entry.is_equal) continue;
    units.push_back(entry.move);
    units.insert(units.end(), entry.parts.begin(), entry.parts.end());
  }
  return units;
}

/// A job needs random numbers only to take back a schema violation.
DrawnRandom random_for_job(const RoomServices& room) {
  return DrawnRandom(room.state.guard ? room.ports.random.next() : 0);
}

std::size_t bytes_of(const bus::Edit& edit) {
  std::size_t bytes = 0;
  for (const bus::EditOp& op : edit.ops)
    bytes += crdt::bytes_added(op.value) + (op.base ? crdt::bytes_added(*op.base) : 0);
  return bytes;
}

/// What converting an editor's document usually takes. 0 for another edit.
std::uint64_t conversion_bytes_of(const bus::Edit& edit) {
  const std::optional<editors::Format> format = editors::format_of_kind(edit.kind);
  if (!format) return 0;
  return bytes_of(edit) *
         (editors::is_textual(format) ? kTextConversionFactor : kJsonConversionFactor);
}

/// What a revert takes beside both documents, by measurements of tables and of long strings. The
/// copy of the object grows to the size of `past`, and comparing them takes four more of that.
std::uint64_t revert_bytes(const stored::MemoryShare& memory, const crdt::Doc& past) {
  const std::uint64_t bytes = crdt::Footprint::counted(past).bytes;
  return std::max(memory.copy_bytes(), 3 * bytes) + 4 * bytes;
}

bool lacks_memory_for(ByteView update, const RoomServices& room) {
  return room.ports.memory != nullptr && !room.ports.memory->check_update(update.size()).ok();
}

/// Time alone can change what a member may write.
void renew_verdict(Member& member, const RoomServices& room) {
  if (room.ports.clock.wall_ms() >= member.verdict.valid_until_ms)
    member.verdict = room.gate.write_verdict(member.identity, member.token.get());
}

}  // namespace

Writes::Writes(const RoomServices& room, const PresenceRelay& presence,
               OnSubdocuments on_subdocuments)
    : room_(room),
      presence_(presence),
      on_subdocuments_(std::move(on_subdocuments)),
      pending_(room, [this](const Member& member, std::uint64_t sequence, bus::UpdateRefused why) {
        reject(member, sequence, std::move(why));
      }) {}

Writes::~Writes() {
  if (nearly_full_) --room_.ports.counters.objects_nearly_full;
}

// ---- every write --------------------------------------------------------------------------------

Result<void> Writes::make_edit(Write& write, const std::string& author) {
  stored::ObjectState& state = room_.state;
  state.doc->use_hot_keys();
  content::MoveLog moves;
  std::optional<content::WriteLog> among_peers;
  if (room_.log.replicated()) among_peers.emplace().has_hub = false;
  std::unique_ptr<crdt::Doc> earlier;
  const auto reserve = [&](std::size_t bytes) -> Result<void> {
    if (capacity_.reserve(*state.doc, bytes)) return capacity_.error(room_.url());
    return {};
  };
  const auto apply = [&](std::uint64_t memory_max) {
    return apply_edit(*state.doc, *write.edit,
                      {.grain = write.grain,
                       .memory_max = memory_max,
                       .warnings = &write.warnings,
                       .log = among_peers ? &*among_peers : nullptr,
                       .moves = &moves,
                       .results = &write.results,
                       .reserve = reserve,
                       .earlier = &earlier});
  };
  Result<Bytes> made =
      state.memory->convert(room_.ports.conversion_bytes, conversion_bytes_of(*write.edit), apply);
  if (earlier) state.go_back_to(std::move(earlier));
  if (!made.ok()) return made.error();
  write.relay = *std::move(made);
  if (among_peers && (among_peers->has_replaced_element || !moves.entries().empty()) &&
      !std::exchange(has_warned_of_doubling_, true))
    log::warning("room", write.warnings.emplace_back(content::doubling_warning(room_.url())));
  // Among several assignments, an earlier one may have changed the source.
  const std::vector<bus::EditOp>& ops = write.edit->ops;
  if (!moves.entries().empty() && (ops.size() == 1 || bus::is_conditional(ops)))
    write.judgement.credits =
        std::make_unique<stored::Credits>(reordered_units(moves), state.authorship, author);
  return {};
}

Result<void> Writes::check(Write& write, const Author& author, Random& random) {
  if (!write.is(Outcome::kTaken)) return {};
  stored::ObjectState& state = room_.state;
  crdt::Update& update = write.judgement.update;
  if (!write.is_first)
    write.excess = write.edit != nullptr ? capacity_.reserve(*state.doc, *write.edit)
                                         : capacity_.reserve(*state.doc, update);
  if (write.excess) {
    reject_whole(write, capacity_.error(room_.url()));
    return {};
  }
  if (has_seen_violation_ && state.guard && !write.new_guard && write.edit == nullptr)
    if (const auto found = object::find_invalid_member(state.guard->schema(), update, *state.doc)) {
      reject_invalid(write, *found, author.sight, room_.url());
      return {};
    }

  const crdt::StateVector before = crdt::clocks_of(*state.doc, update);
  if (write.edit != nullptr) {
    SYNCLINE_TRY(make_edit(write, author.identity));
  } else {
    write.subdocuments = rooms_of_subdocuments(update, room_.url(), author.token.get());
    if (const auto fit =
            write.is_first ? Result<void>() : check_new_objects(room_.ports, write.subdocuments);
        !fit.ok()) {
      reject_whole(write, fit.error());
      return {};
    }
    crdt::Applied applied = state.doc->apply(std::move(update), {}, crdt::Relay::kYes);
    SYNCLINE_CHECK(!applied.pending, "a room never holds pending structs");
    write.relay = std::move(applied.update);
  }

  if (write.new_guard) state.guard = std::move(*write.new_guard);
  if (state.guard && (write.is_first || write.new_guard)) {
    state.guard->watch(*state.doc);
  } else if (const auto violation = state.guard ? state.guard->violation() : std::nullopt) {
    state.take_back(random);
    has_seen_violation_ = true;
    reject_invalid(write, *violation, author.sight, room_.url());
  }

  if (write.relay.empty()) return {};
  if (write.edit == nullptr) {
    state.authorship.record_since(before, *state.doc, author.identity);
  } else {
    using crdt::wire::Bounds;
    state.authorship.record(
        crdt::wire::read_by_client(write.relay, crdt::UpdateFormat::kV1, Bounds::kOwn).value(), {},
        author.identity);
  }
  if (write.judgement.credits) write.judgement.credits->apply(state.authorship);
  write.masked = room_.views.mask(write.relay, state);
  return {};
}

void Writes::commit(Write& write, const Author& author, std::uint64_t sequence) {
  stored::Head& head = room_.state.head;
  RoomLog& log = room_.log;
  Judgement& judgement = write.judgement;
  const bool changed = !write.relay.empty();
  for (const crdt::ClientId client : judgement.held) {
    if (changed) {
      log.add_holder(client, author.identity);
    } else if (head.holders.add(client, author.identity)) {
      log.mark_head_changed();
    }
  }
  head.refused.add(judgement.refused);
  if (!judgement.refused.empty()) log.mark_head_changed();
  if (!judgement.kept.empty()) {
    head.kept.insert_or_assign(author.identity, judgement.kept);
    for (auto& [identity, values] : head.kept) values = living_of(values, *room_.state.doc);
    std::erase_if(head.kept, [](const auto& of) { return of.second.empty(); });
  }
  if (changed) {
    if (!write.subdocuments.empty())
      on_subdocuments_(write.subdocuments, {author.identity, author.token});
    if (judgement.credits && !judgement.credits->empty()) log.add_credits(*judgement.credits);
    if (write.only_reserves_ids) log.skip_version(stored::HistoryNote::kRejected);
    log_update(std::move(write.relay), author.identity, author.member, std::move(write.masked));
    if (write.hides_author) room_.state.tail.forget_last_author();
    // Copies that have these units with content, including the author's, must delete them.
    crdt::IdSet& gone = write.collected;
    gone.add(judgement.refused);
    if (judgement.outrun) gone.add(*judgement.outrun);
    if (!gone.empty()) {
      log.skip_version(stored::HistoryNote::kNoVersion);
      log_update(crdt::encode_update_v1({.structs = {}, .deletes = gone}), author.identity, 0);
    }
  }
  if (log.head_changed()) room_.log_head(author.identity);
  if (sequence != 0 && judgement.refusal)
    send_refusal(*room_.subscribers.find(author.member), sequence, *std::move(judgement.refusal));
  if (changed || sequence != 0)
    log.outputs().push(ChangeOutput{changed ? room_.state.seq : 0, author.member, sequence});
}

void Writes::log_update(Bytes update, const std::string& author, stored::MemberId from,
                        std::unique_ptr<const stored::MaskedUpdates> masked) {
  room_.log.append_update(std::move(update), author, from, std::move(masked));
  trim_tail();
  tenant_.note_write();
  written_ = true;
}

void Writes::trim_tail() {
  stored::ObjectState& state = room_.state;
  // An object that is not durable has no snapshot, and neither has a peer's.
  state.tail.trim(room_.subscribers.delivered_to_all(),
                  state.snapshot_bytes > 0 ? state.snapshot_bytes
                                           : capacity_.measured().value_or(stored::kTailBytes));
}

void Writes::recheck_growth() {
  capacity_.recheck_tombstones();
  written_ = true;
}

bool Writes::is_compaction_due() {
  if (!std::exchange(written_, false)) return false;
  const crdt::Doc& doc = *room_.state.doc;
  if (room_.state.head.auto_compact && capacity_.compaction_pays(doc)) return true;
  const bool full = capacity_.is_nearly_full(doc);
  if (full == std::exchange(nearly_full_, full)) return false;
  auto& counter = room_.ports.counters.objects_nearly_full;
  full ? ++counter : --counter;
  if (full)
    log::warning("room",
                 room_.url() + " has reached " + std::to_string(kNearlyFullPercent) +
                     " % of the object size limit of " + std::to_string(capacity_.limit()) +
                     " bytes: " +
                     (room_.log.replicated() ? "delete content"
                                             : "run `syncline compact " + room_.url() +
                                                   "`, delete content, or raise the limit"));
  return false;
}

// ---- requests -----------------------------------------------------------------------------------

void Writes::run_request(bool large, const bus::Message& message, Judge judge, Reply reply,
                         std::function<void()> before_log) {
  room_.jobs.run(
      large, message,
      [this, judge = std::move(judge), random = random_for_job(room_),
       sight = room_.gate.sight(message.identity, message.token.get()),
       verdict = room_.gate.write_verdict(message.identity, message.token.get())](
          const bus::Message& request) mutable -> Result<Write> {
        const Writer writer{.identity = request.identity,
                            .verdict = verdict,
                            .token = request.token.get(),
                            .sight = sight.get()};
        SYNCLINE_TRY_ASSIGN(write, judge(request, writer));
        SYNCLINE_TRY(check(write, {request.identity, request.token, 0, sight.get()}, random));
        return std::move(write);
      },
      [this, reply = std::move(reply), before_log = std::move(before_log)](
          const bus::Message& request, Result<Write> write) {
        if (write.ok() && write->judgement.refusal) ++room_.ports.counters.updates_refused;
        tenant_.note_write();
        if (write.ok() && write->is(Outcome::kTaken)) {
          if (before_log) before_log();
          commit(*write, {request.identity, request.token});
        }
        reply(request, write);
        retry_parked();
      });
}

bool Writes::reply_failure(const bus::Message& request, const Result<Write>& write) const {
  if (!write.ok()) {
    room_.refuse(request, write.error());
  } else if (const auto& refusal = write->judgement.refusal) {
    room_.refuse(request, {refusal->code, refusal->reason, refusal->message}, refusal->rule);
  } else {
    return false;
  }
  return true;
}

void Writes::edit(const bus::Message& message, const bus::Edit& edit) {
  if (edit.import) return import(message, edit);
  const bool reads = room_.gate.may(access::Action::kRead, message.identity, message.token.get());
  if (const Result<void> may = check_conditions(edit, message.identity, reads, room_); !may.ok())
    return room_.refuse(message, may.error());
  const std::size_t bytes = bytes_of(edit);
  const std::uint64_t likely = conversion_bytes_of(edit);
  room_.jobs.expect(stored::kUpdateCopies * bytes + likely);
  // A few bytes can ask for many copies.
  const bool copies = std::ranges::count_if(edit.ops, bus::has_source) > 1;
  // The size of Markdown or XML says little about the time that it takes.
  const bool is_text = editors::is_textual(editors::format_of_kind(edit.kind));
  run_request(
      is_text || copies || bytes >= room_.ports.offload_bytes || room_.jobs.is_large(), message,
      [this, reads, likely](const bus::Message& request, const Writer& writer) {
        return room_.state.memory->convert(
            room_.ports.conversion_bytes, likely, [&](std::uint64_t memory_max) {
              return write_of_edit(std::get<bus::Edit>(request.body), writer, reads, room_.state,
                                   memory_max);
            });
      },
      [this, reads, id = edit.request](const bus::Message& request, const Result<Write>& write) {
        const auto is_unfit = [](const auto& refusal) {
          return refusal && refusal->code == Code::kSchema;
        };
        if (!reads && (!write.ok() || is_unfit(write->judgement.refusal)))
          return room_.refuse(request, unfit_edit(room_.url()));
        if (reply_failure(request, write)) return;
        bus::Done done{.request = id, .warnings = write->warnings};
        if (reads) done.version = version_of(room_.state);
        if (!reads && !done.warnings.empty())
          done.warnings = {"some content may not be kept as given; details require read access"};
        if (!bus::is_conditional(std::get<bus::Edit>(request.body).ops))
          return room_.send(request.from, std::move(done));
        Value value = Value::object({{"results", write->results},
                                     {"warnings", done.warnings},
                                     {"seq", reads ? room_.state.seq : 0}});
        room_.send(request.from, bus::ValueReply{id, std::move(value), std::move(done.version)});
      });
}

void Writes::revert(const bus::Message& message, const stored::PastVersion& target,
                    const access::Selection& only, std::function<Error(const Error&)> damaged) {
  // The object may have changed while the version was read.
  Result<void> allowed = room_.life == Life::kOpen ? room_.gate.judge(message) : room_.ended();
  if (allowed.ok()) allowed = room_.gate.judge_as_write(message, *room_.state.doc);
  if (allowed.ok() && message.precondition)
    allowed = check_precondition(message, room_.state, true);
  if (!allowed.ok()) return room_.refuse(message, allowed.error());
  const auto is_unreadable = std::make_shared<bool>(false);
  // The version's size is not known yet.
  room_.jobs.expect(room_.ports.memory != nullptr ? room_.ports.memory->limit() / 2 : 0);
  // Always on a worker: the old version may be large even if the object is small now.
  run_request(
      true, message,
      [this, target, only, is_unreadable, client = object::draw_client_id(room_.ports.random),
       by_creator = asks_creators(room_.state.head.rules, room_.ports.policy)](
          const bus::Message&, const Writer& writer) -> Result<Write> {
        const Result<stored::PastState> past = target.rebuild();
        *is_unreadable = !past.ok() && !stored::is_no_memory(past.error());
        if (!past.ok()) return past.error();
        const stored::MemoryShare& memory = *room_.state.memory;
        const Result<Handle> copy = memory.claim_copy(revert_bytes(memory, *past->doc));
        if (!copy.ok()) return copy.error();
        return write_of_revert(*past, only, client, writer, room_.state, by_creator);
      },
      [this, is_unreadable, damaged = std::move(damaged), seq = room_.state.seq](
          const bus::Message& request, const Result<Write>& write) {
        if (*is_unreadable) return room_.refuse(request, damaged(write.error()));
        if (reply_failure(request, write)) return;
        const stored::ObjectState& state = room_.state;
        room_.send(request.from,
                   bus::ValueReply{.request = bus::request_of(request.body),
                                   .value = Value::object({{"version", state.recent->last()},
                                                           {"changed", state.seq != seq}}),
                                   .version = version_of(state)});
      });
}

void Writes::import(const bus::Message& message, const bus::Edit& edit) {
  // As for a subscriber's update, the answer may reveal what the object holds.
  if (const Result<void> allowed = room_.gate.judge_as_subscriber(message); !allowed.ok())
    return room_.refuse(message, allowed.error());
  const auto is_trimmed = std::make_shared<bool>(false);
  room_.jobs.expect(stored::kUpdateCopies * edit.import->size());
  run_request(
      edit.import->size() >= room_.ports.offload_bytes || room_.jobs.is_large(), message,
      [this, is_trimmed](const bus::Message& request, Writer writer) -> Result<Write> {
        const ByteView bytes = *std::get<bus::Edit>(request.body).import;
        const crdt::Doc& doc = *room_.state.doc;
        if (lacks_memory_for(bytes, room_)) return stored::no_memory();
        SYNCLINE_TRY_ASSIGN(decoded, crdt::decode_update_v1(bytes));
        SYNCLINE_TRY(crdt::check_root_kinds(doc, bytes));
        // A conditional import is applied whole or not at all.
        *is_trimmed = !request.precondition && !doc.unmet(decoded).empty();
        if (*is_trimmed) SYNCLINE_TRY(crdt::trim_import(decoded, doc));
        keep_replaced_values(decoded, writer.identity, room_.state);
        writer.relayed = true;
        Write write = write_of_update(std::move(decoded), writer, room_.state, presence_.states());
        if (write.is(Outcome::kWaits)) write.judgement.refusal = gap_refusal();
        return write;
      },
      [this, is_trimmed, id = edit.request](const bus::Message& request,
                                            const Result<Write>& write) {
        if (!reply_failure(request, write))
          room_.send(request.from, bus::ValueReply{.request = id, .value = *is_trimmed});
      });
}

void Writes::create(const bus::Message& message, std::optional<crdt::Update> initial,
                    std::function<void(const bus::Message&)> done) {
  const auto first = std::make_shared<crdt::Update>(std::move(initial).value_or(crdt::Update()));
  run_request(
      std::get<bus::Create>(message.body).state.size() >= room_.ports.offload_bytes, message,
      // No client ID gets a holder: an imported state was written by others, who may continue.
      [first](const bus::Message&, const Writer&) -> Result<Write> {
        if (first->empty()) return Write::unchanged();
        return Write{.judgement = {.update = std::move(*first)}, .is_first = true};
      },
      [this, done = std::move(done), seq = room_.state.seq](const bus::Message& request,
                                                            const Result<Write>&) {
        const bool is_empty = room_.state.seq == seq;
        if (is_empty && room_.log.recording()) {
          // The creation is a version even so.
          Write nothing{.judgement = {}, .relay = crdt::encode_update_v1({})};
          commit(nothing, {request.identity, request.token});
        } else if (is_empty) {
          room_.log_head(request.identity);
        }
        done(request);
      });
}

void Writes::apply_remote(std::vector<bus::Part> updates, std::function<void(Unmerged)> done) {
  if (room_.life != Life::kOpen) return;
  std::size_t bytes = 0;
  for (const bus::Part& part : updates) bytes += part.update->size();
  JobQueue& jobs = room_.jobs;
  jobs.run(
      bytes >= room_.ports.offload_bytes || (jobs.is_unread() && jobs.is_large()),
      [this, updates = std::move(updates)]() mutable {
        std::vector<bus::Part> changes;
        Unmerged left = merge_remote(*room_.state.doc, std::move(updates), &changes);
        return std::pair(std::move(changes), std::move(left));
      },
      [this, done = std::move(done)](std::pair<std::vector<bus::Part>, Unmerged> merged) {
        room_.jobs.mark_read();
        for (bus::Part& change : merged.first) room_.log.add_remote_update(std::move(change));
        if (!merged.first.empty()) {
          trim_tail();
          room_.log.outputs().push(ChangeOutput{.seq = room_.state.seq});
          retry_parked();
        }
        done(std::move(merged.second));
      });
}

// ---- a member's updates -------------------------------------------------------------------------

void Writes::update(const bus::Message& message, const bus::Update& update) {
  Member* const member = room_.subscribers.find(message.from);
  if (member == nullptr || member->outdated)
    return room_.refuse(message, unsubscribed(room_.url()));
  renew_verdict(*member, room_);
  // A deletion must not overtake a waiting insertion, which may be the other half of a move.
  if (member->awaits_space && member->plain && !update.relayed)
    return leave_out_dependent(*member, update);
  const std::size_t bytes = bytes_of(update).size();
  const bool large = bytes >= room_.ports.offload_bytes;
  // Sessions must see the update in the backlog before it reaches the log.
  std::shared_ptr<Handle> counted;
  if (large) {
    room_.jobs.expect(stored::kUpdateCopies * bytes);
    room_.ports.backlog->add(bytes);
    counted = std::make_shared<Handle>(
        [backlog = room_.ports.backlog, bytes] { backlog->remove(bytes); });
  }
  room_.jobs.run(
      large, message,
      [this, member, random = random_for_job(room_)](const bus::Message& sent) mutable {
        return integrate(*member, std::get<bus::Update>(sent.body), random);
      },
      [this, member, counted](const bus::Message& sent, Result<Write> write) {
        finish_update(*member, std::get<bus::Update>(sent.body), sent.precondition != nullptr,
                      write);
      });
}

void Writes::reject(const bus::Message& message, const Error& error) {
  const auto* const update = std::get_if<bus::Update>(&message.body);
  Member* const member = room_.subscribers.find(message.from);
  if (update == nullptr || member == nullptr) return room_.refuse(message, error);
  Result<Write> write = Write::rejected(error);
  finish_update(*member, *update, false, write);
}

Write Writes::judge_update(const Member& member, bool relayed, crdt::Update update,
                           const SharedBytes& tentative, bool whole) {
  const Presence& presence = presence_.states();
  return write_of_update(
      std::move(update),
      {.identity = member.identity,
       .verdict = member.verdict,
       .token = member.token.get(),
       .sight = member.sight.get(),
       .relayed = relayed,
       .plain = member.plain,
       .own_id = member.plain && !relayed ? presence.own_id(member.session) : std::nullopt,
       .tentative = tentative ? ByteView(*tentative) : ByteView(),
       .whole = whole && !relayed},
      room_.state, presence);
}

void Writes::check_update(Write& write, const Member& member, bool relayed, Random& random) {
  const Result<void> checked =
      check(write, {member.identity, member.token, member.id, member.sight.get()}, random);
  SYNCLINE_CHECK(checked.ok(), "only an edit can be invalid");
  // In a full tenant, they wait with the rest: they may be one half of a move.
  if (!write.excess || write.judgement.refusal->reason == bus::kTenantFull) return;
  // A Yjs client sends what does not fit with every sync step 2. Its deletions must still count.
  const crdt::Update too_large = std::exchange(write.judgement.update, {});
  if (member.plain && relayed)
    write.judgement.update.deletes = deletions_of(too_large, *room_.state.doc);
}

Result<Write> Writes::integrate(const Member& member, const bus::Update& update, Random& random) {
  const ByteView bytes = bytes_of(update);
  const stored::ObjectState& state = room_.state;
  // A rejection also lists content that was rejected before, which an outline cannot tell.
  if (bytes.size() >= kOutlineBytes && state.head.refused.empty()) {
    SYNCLINE_TRY_ASSIGN(outline, crdt::outline_update_v1(bytes, state.doc->state_vector()));
    const access::Verdict may_write = member.verdict.verdict;
    const std::size_t limit = capacity_.limit();
    if (may_write == access::Verdict::kNone) {
      Write write = judge_update(member, update.relayed, std::move(outline.update));
      if (write.is(Outcome::kRefused)) return write;
    } else if (may_write == access::Verdict::kAll && !update.relayed &&
               outline.bytes_added > std::max(limit, state.doc->bytes())) {
      // It would not fit even if it deleted everything else.
      return Write::rejected(object_full(room_.url(), limit));
    }
    if (outline.bytes_added > bytes.size() / 2 && lacks_memory_for(bytes, room_))
      return Write::rejected(stored::no_memory());
  }
  SYNCLINE_TRY_ASSIGN(decoded, crdt::decode_update_v1(bytes));
  // This leaves a lazily loaded document unread.
  if (decoded.empty() && state.head.refused.empty()) return Write::unchanged();
  if (update.relayed && member.arrived_with && undoes_restore(decoded, *member.arrived_with, state))
    return Write::rejected(outdated_copy(room_.url(), Code::kGone));
  Write write =
      judge_update(member, update.relayed, std::move(decoded), update.tentative, update.whole);
  check_update(write, member, update.relayed, random);
  return write;
}

void Writes::finish_update(Member& member, const bus::Update& update, bool is_conditional,
                           Result<Write>& write) {
  if (!write.ok()) {
    bus::UpdateRefused refusal = refusal_for(write.error());
    refusal.message = "the update cannot be read: " + refusal.message;
    return reject(member, update.sequence, std::move(refusal));
  }
  if (update.relayed) member.asked = false;
  if (update.relayed && member.arrived_with)
    note_template(member, *std::exchange(member.arrived_with, nullptr));
  if (member.plain && !update.relayed) note_late_template(member, bytes_of(update));
  if (!write->is(Outcome::kWaits)) {
    answer(member, update.sequence, update.relayed, *write);
    if (write->is(Outcome::kTaken)) retry_parked();
    return;
  }
  // Its precondition might no longer hold when the missing changes arrive.
  if (is_conditional) return reject(member, update.sequence, gap_refusal());
  if (member.awaits_space || tenant_.is_exhausted()) return leave_out_dependent(member, update);
  const bool ahead = take_ahead(member, std::move(write->judgement.update));
  park(member, {.sequence = update.sequence,
                .relayed = update.relayed,
                .update = update.update,
                .tentative = update.tentative,
                .whole = update.whole,
                .awaits = write->judgement.awaits});
  if (ahead) retry_parked();
}

// By its first sync step 2, a client has shown its own ID in its presence.
void Writes::note_template(const Member& member, const crdt::StateVector& clocks) {
  if (member.verdict.verdict == access::Verdict::kNone || room_.log.replicated()) return;
  stored::ObjectState& state = room_.state;
  if (state.head.templates.add(clocks, presence_.states().own_id(member.session)) && state.stored)
    room_.log_head(member.identity);
}

void Writes::note_late_template(const Member& member, ByteView update) {
  encoding::Reader start(update);
  const std::uint64_t clients = start.var_uint();
  start.var_uint();  // the first client's number of structs
  const crdt::ClientId client = start.var_uint();
  if (clients == 0 || clients > stored::kTemplateClients || start.var_uint() != 0) return;
  if (presence_.states().own_id(member.session).value_or(client) == client) return;
  if (const Result<crdt::Update> decoded = crdt::decode_update_v1(update); decoded.ok())
    note_template(member, crdt::state_vector_of(*decoded));
}

void Writes::answer(Member& member, std::uint64_t sequence, bool relayed, Write& write) {
  Judgement& judgement = write.judgement;
  const bool is_step_2 = member.plain && relayed;
  Counters& counters = room_.ports.counters;
  if (judgement.refusal || judgement.left_out)
    ++(judgement.left_out || is_step_2 ? counters.updates_left_out : counters.updates_refused);
  if (is_step_2) member.awaits_space = false;
  if (write.is(Outcome::kNothingNew))
    return room_.log.outputs().push(ChangeOutput{.author = member.id, .sequence = sequence});
  const Author author{member.identity, member.token, member.id};
  if (is_step_2) member.left_out_bytes = write.excess;
  if (write.is(Outcome::kTaken)) return commit(write, author, sequence);
  if (judgement.refusal->reason == bus::kTenantFull) {
    tenant_.await_space(member);
  } else if (is_step_2 && write.excess) {
    Write deletions{.judgement = {.update = std::move(judgement.update)}};
    check_update(deletions, member, false, room_.ports.random);
    if (!deletions.relay.empty()) commit(deletions, author);
  }
  if (const auto& holder = judgement.holder;
      holder && room_.state.head.holders.add(holder->first, holder->second))
    room_.log_head(member.identity);
  reject(member, sequence, *std::move(judgement.refusal));
}

void Writes::send_refusal(const Member& member, std::uint64_t sequence,
                          bus::UpdateRefused refusal) const {
  room_.ports.counters.rejected(refusal.reason);
  if (refusal.reason == bus::kTenantFull) {
    refusal.code = Code::kUnavailable;
    refusal.correction = bus::Correction::kNone;
  }
  refusal.sequence = sequence;
  refusal.epoch = room_.state.head.epoch;
  room_.send(member.session, std::move(refusal));
}

void Writes::reject(const Member& member, std::uint64_t sequence,
                    bus::UpdateRefused refusal) const {
  send_refusal(member, sequence, std::move(refusal));
  // The acknowledgements of later updates may have waited for this answer.
  room_.when_durable(
      [this, id = member.id, sequence] { room_.subscribers.skip_rejected(id, sequence); });
}

// ---- updates that wait for missing changes ------------------------------------------------------

void Writes::leave_out_dependent(Member& member, const bus::Update& update) {
  tenant_.await_space(member);
  reject(member, update.sequence, refusal_for(tenant_.refuse()));
  // An update that starts with 0 only deletes. With it, the client's waiting edits may fit.
  if (member.plain && !update.relayed && !bytes_of(update).empty() && bytes_of(update).front() == 0)
    ask_for_missing(room_, member);
}

void Writes::park(Member& member, Parked parked) {
  const bool is_yjs_edit = member.plain && !parked.relayed;
  // A Yjs client answers sync step 1 with what is missing, if it has it, and if that may fit.
  const crdt::Doc& doc = *room_.state.doc;
  const bool may_fit = !member.left_out_bytes || capacity_.has_room(doc, *member.left_out_bytes);
  if (is_yjs_edit && may_fit) ask_for_missing(room_, member);
  pending_.add(member, std::move(parked));
}

/// Applies the part of a pending, relayed update that is `ready`. A room that has lost what two
/// users wrote in turns gets it back from both, and each part depends on one of the other. The
/// whole update is judged again, and answered, when the rest arrives. Returns whether anything
/// changed.
bool Writes::take_ahead(const Member& member, crdt::Update ready) {
  if (ready.empty()) return false;
  Write write = judge_update(member, true, std::move(ready));
  if (write.judgement.refusal && !member.plain) return false;
  check_update(write, member, false, room_.ports.random);
  if (write.relay.empty()) return false;
  commit(write, {member.identity, member.token, member.id});
  return true;
}

bool Writes::retry(Member& member, std::size_t& index) {
  Parked& parked = member.parked[index];
  if (crdt::clock_of(*room_.state.doc, parked.awaits.client) <= parked.awaits.clock) {
    ++index;
    return false;
  }
  Result<crdt::Update> update = crdt::decode_update_v1(*parked.update);
  SYNCLINE_CHECK(update.ok(), "a pending update was decoded before");
  renew_verdict(member, room_);
  Write write =
      judge_update(member, parked.relayed, *std::move(update), parked.tentative, parked.whole);
  if (!write.is(Outcome::kWaits)) {
    const Parked ready = pending_.take(member, index);
    check_update(write, member, ready.relayed, room_.ports.random);
    answer(member, ready.sequence, ready.relayed, write);
    return true;
  }
  const bool ahead = take_ahead(member, std::move(write.judgement.update));
  if (ahead) parked.judged_bytes += parked.bytes();
  if (ahead ? parked.judged_bytes < kParkedJudgedBytes : ++parked.tries < kParkedTries) {
    parked.awaits = write.judgement.awaits;
    ++index;
  } else {
    reject(member, pending_.take(member, index).sequence, gap_refusal());
  }
  return ahead;
}

void Writes::retry_parked() {
  pending_.retry_all([this](Member& member, std::size_t& index) { return retry(member, index); });
}

}  // namespace syncline::room
