#include "room/write/judgement.hpp"

#include <algorithm>
#include <utility>

#include "access/blind_writes.hpp"
#include "access/same_units.hpp"
#include "access/touches.hpp"
#include "crdt/harmful_removals.hpp"
#include "crdt/inspect.hpp"
#include "crdt/schedule.hpp"
#include "crdt/tentative.hpp"
#include "room/subdocuments.hpp"
#include "room/tuning.hpp"
#include "room/write/declared.hpp"
#include "room/write/deletions.hpp"
#include "room/write/equal_moves.hpp"
#include "room/write/partition.hpp"
#include "room/write/placement.hpp"
#include "room/write/successors.hpp"

namespace syncline::room {
namespace {

using Outcome = Judgement::Outcome;

/// The first unit of a client that `structs` add to a document that stands at `clock`.
std::optional<crdt::Clock> first_new(const std::vector<crdt::Struct>& structs, crdt::Clock clock) {
  for (const crdt::Struct& one : structs)
    if (one.kind != crdt::StructKind::kSkip && one.id.clock + one.length > clock)
      return std::max(clock, one.id.clock);
  return std::nullopt;
}

/// Whether the update deletes something that is not deleted already.
bool deletes_something_new(const crdt::Update& update, const crdt::Doc& doc) {
  return !crdt::all_parts(doc, update.deletes, [](const crdt::UnitView* unit, const auto&) {
    return unit != nullptr && unit->deleted;
  });
}

/// Whether all that an update does is to delete formats. Yjs does so by itself after others'
/// changes where some say nothing new: also for somebody who only reads.
bool tidies_up(const crdt::Update& update, const crdt::Doc& doc) {
  return update.structs.empty() &&
         crdt::all_parts(doc, update.deletes, [](const crdt::UnitView* unit, const auto&) {
           return unit != nullptr && (unit->deleted || unit->kind == crdt::StructKind::kFormat);
         });
}

/// Whether an update only adds XML elements without text, as a read-only editor does by itself.
/// Tiptap's StarterKit appends a paragraph to a document that ends with a list.
bool adds_only_empty_elements(const crdt::Update& update, const crdt::Doc& doc) {
  bool has_element = false;
  for (const auto& [client, structs] : update.structs) {
    const crdt::Clock known = crdt::clock_of(doc, client);
    for (const crdt::Struct& one : structs) {
      if (!one.is_item() || one.kind == crdt::StructKind::kDeleted ||
          one.id.clock + one.length <= known)
        continue;
      const bool is_element = one.type == crdt::TypeKind::kXmlElement;
      const bool is_new_attribute = one.has_key && one.holder && !crdt::unit_at(doc, *one.holder);
      if (!is_element && one.type != crdt::TypeKind::kXmlText && !is_new_attribute) return false;
      has_element = has_element || is_element;
    }
  }
  return has_element &&
         crdt::all_parts(doc, update.deletes, [](const crdt::UnitView* unit, const auto&) {
           return unit == nullptr || unit->deleted || unit->kind == crdt::StructKind::kFormat;
         });
}

Judgement refused(Code code, std::string reason, std::string message, std::string rule) {
  Judgement out;
  out.outcome = Outcome::kRefused;
  bus::UpdateRefused& refusal = out.refusal.emplace();
  refusal.code = code;
  refusal.reason = std::move(reason);
  refusal.message = std::move(message);
  refusal.rule = std::move(rule);
  refusal.correction = bus::Correction::kRebuild;
  return out;
}

Judgement refused(const Error& error) {
  return refused(error.code(), std::string(error.reason()), error.message(), {});
}

Judgement just(Outcome outcome) {
  Judgement out;
  out.outcome = outcome;
  return out;
}

Judgement taken_client_id(crdt::ClientId client, std::string_view writer) {
  return refused(Code::kConflict, "client_id_taken",
                 "client id " + std::to_string(client) + " is in use by someone else than " +
                     writer_name(writer) + ": take a new one",
                 {});
}

/// Whether the update brings structs of an object that was deleted here.
bool unearths(const crdt::Update& update, const stored::Head& head, const crdt::Doc& doc) {
  if (head.buried.empty()) return false;
  return std::ranges::any_of(update.structs, [&](const auto& of) {
    const auto added = first_new(of.second, crdt::clock_of(doc, of.first));
    return added && *added < head.buried.get(of.first);
  });
}

/// Of what an update lacks, a unit that it does not bring itself (unless it waits for itself).
crdt::ID awaited(const crdt::StateVector& unmet, const crdt::Update& update) {
  const auto brings = [&](const auto& lacking) {
    const auto structs = update.structs.find(lacking.first);
    return structs != update.structs.end() &&
           std::ranges::any_of(structs->second, [&](const crdt::Struct& one) {
             return one.kind != crdt::StructKind::kSkip && one.id.clock <= lacking.second &&
                    lacking.second < one.id.clock + one.length;
           });
  };
  const auto found = std::ranges::find_if_not(unmet.clocks(), brings);
  const auto [client, clock] = found == unmet.clocks().end() ? *unmet.clocks().begin() : *found;
  return {client, clock};
}

/// What a document could take of an update now.
crdt::Update ready_part(const crdt::Update& update, const crdt::Doc& doc) {
  struct Taking {
    const crdt::Doc& doc;
    crdt::Update taken;
    crdt::Clock state(crdt::ClientId client) const {
      const auto found = taken.structs.find(client);
      if (found == taken.structs.end()) return crdt::clock_of(doc, client);
      return found->second.back().id.clock + found->second.back().length;
    }
    void apply(const crdt::Struct& one, std::uint64_t known) {
      if (known < one.length) taken.structs[one.id.client].push_back(one);
    }
  };
  Taking taking{doc, {}};
  crdt::Schedule schedule(taking, update.structs);
  schedule.run();
  crdt::Update ready = std::move(taking.taken);
  for (const auto& [client, structs] : ready.structs)
    for (const crdt::Struct& one : structs)
      for (const auto& range : update.deletes.intersection({client, one.id.clock, one.length}))
        ready.deletes.add(client, range.clock, range.length);
  return ready;
}

/// Content that the room refused before, and that comes again. Its place is taken by now, so it is
/// nothing new; but it is not in the object either.
crdt::IdSet refused_again(const crdt::Update& update, const stored::Head& head) {
  crdt::IdSet again;
  if (head.refused.empty()) return again;
  for (const auto& [client, structs] : update.structs) {
    for (const crdt::Struct& one : structs) {
      if (!one.is_item() || one.kind == crdt::StructKind::kDeleted) continue;
      for (const crdt::IdSet::Range& range :
           head.refused.intersection({client, one.id.clock, one.length}))
        again.add(client, range.clock, range.length);
    }
  }
  return again;
}

/// Whether deleting these units makes a copy that holds them whole again: refused units of lists
/// and texts are deleted here, others are gone without a trace.
bool correctable(const crdt::IdSet& refused, const crdt::Doc& doc) {
  return crdt::all_parts(doc, refused, [](const crdt::UnitView* unit, const auto&) {
    return unit != nullptr && !unit->is_gc();
  });
}

Bytes encoded(const crdt::IdSet& set) {
  encoding::Writer writer;
  set.write_v1(writer);
  return writer.take();
}

/// Ranges of refused units: all, and those that came from one writer.
struct RangeCount {
  std::size_t all = 0;
  std::size_t own = 0;

  RangeCount(const crdt::IdSet& set, const access::Authors& authors, std::string_view writer) {
    for (const auto& [client, ranges] : set.ranges()) {
      for (const crdt::IdSet::Range& range : ranges) {
        ++all;
        // What nobody brought yet, this one brings.
        if (authors.author_of({client, range.clock}).value_or(writer) == writer) ++own;
      }
    }
  }
};

std::size_t count_ranges(const crdt::IdSet& set) {
  std::size_t count = 0;
  for (const auto& [client, ranges] : set.ranges()) count += ranges.size();
  return count;
}

/// Whether the head has room for the values that one writer would have replaced.
bool remembers_kept(const stored::Head& head, const crdt::IdSet& kept, std::string_view writer) {
  std::size_t all = count_ranges(kept);
  if (all > kRefusedRangesOfOne) return false;
  for (const auto& [identity, values] : head.kept)
    if (identity != writer) all += count_ranges(values);
  return all <= kRefusedRanges;
}

/// Whether the head has room to remember these units too. Neighbours are one range.
bool remembers(const stored::Head& head, const crdt::IdSet& refused, const access::Authors& authors,
               std::string_view writer) {
  crdt::IdSet both = head.refused;
  both.add(refused);
  const RangeCount before(head.refused, authors, writer);
  const RangeCount after(both, authors, writer);
  return after.all <= std::max(kRefusedRanges, before.all) &&
         after.own <= std::max(kRefusedRangesOfOne, before.own);
}

bus::UpdateRefused refusal_of(const crdt::IdSet& again, const crdt::Doc& doc,
                              const std::string& url) {
  bus::UpdateRefused out;
  out.code = Code::kDenied;
  out.reason = "refused_before";
  out.message = "it holds changes of " + url + " that were refused before";
  out.correction = correctable(again, doc) ? bus::Correction::kDeletes : bus::Correction::kRebuild;
  out.deletes = encoded(again);
  return out;
}

/// Whether an update does more than keep the ids of what was refused.
bool does_something(const crdt::Update& update) {
  return !update.deletes.empty() || std::ranges::any_of(update.structs, [](const auto& of) {
    return std::ranges::any_of(of.second, [](const crdt::Struct& one) {
      return one.is_item() && one.kind != crdt::StructKind::kDeleted;
    });
  });
}

/// Whether `judgement` rejects an update, but would still apply some of it. Recording the IDs of
/// denied insertions does not count: it lets an editor delete them without a rebuild.
bool is_partial_rejection(const Judgement& judgement) {
  return judgement.outcome == Outcome::kTaken && judgement.refusal &&
         (judgement.refusal->correction != bus::Correction::kDeletes ||
          does_something(judgement.update));
}

/// Whether `structs` repeat units that the writer does not get. Comparing them with the stored ones
/// would let it test guesses.
bool resends_masked(const std::vector<crdt::Struct>& structs, const crdt::Doc& doc,
                    const access::Authors& authors, const Writer& writer) {
  if (writer.sight == nullptr || structs.empty()) return false;
  access::Mask mask(*writer.sight, doc, authors);
  const crdt::ID first = structs.front().id;
  const crdt::Clock end = structs.back().id.clock + structs.back().length;
  return !access::shows_unchanged({first.client, first.clock, end - first.clock}, doc, mask);
}

bool resends_placeholders(const crdt::Update& update, const crdt::Doc& doc,
                          const access::Authors& authors, const Writer& writer) {
  if (writer.sight == nullptr || !writer.relayed) return false;
  access::Mask mask(*writer.sight, doc, authors);
  return access::may_hold_placeholders(access::trace(update, doc, authors), mask);
}

/// Whether a tentative creation meets a rival that the writer can merge its edits into. A hidden
/// rival is none: the write is rejected later.
bool meets_visible_rival(const crdt::Update& update, crdt::IdSet tentative, const crdt::Doc& doc,
                         const access::Authors& authors, const Writer& writer) {
  if (!crdt::has_rival_creation(doc, update, tentative)) return false;
  if (writer.sight == nullptr) return true;
  access::Mask mask(*writer.sight, doc, authors);
  const access::Touches touches = access::trace(update, doc, authors);
  const std::vector<access::Blindness> found =
      access::find_blind_writes({update, doc, authors, mask, writer.verdict}, touches);
  for (const access::NewStruct& added : touches.structs)
    if (added.touch != access::kNoTouch && found[added.touch] == access::Blindness::kAbsentValue)
      tentative.remove(added.from->id.client, added.from->id.clock, added.from->length);
  return crdt::has_rival_creation(doc, update, tentative);
}

/// Whether a removed value would win over a concurrent container, and the writer's copy can have
/// both. Otherwise its rebase would yield the same update.
bool meets_visible_removal(const crdt::Update& update, const crdt::IdSet& tentative,
                           const crdt::Doc& doc, const access::Authors& authors,
                           const Writer& writer) {
  if (!tentative.contains(crdt::kReappliesMark)) return false;
  const std::vector<crdt::ID> values = crdt::harmful_removals(doc, update, tentative);
  if (values.empty() || writer.sight == nullptr) return !values.empty();
  access::Mask mask(*writer.sight, doc, authors);
  return std::ranges::any_of(values, [&](crdt::ID id) {
    const crdt::UnitView value = *crdt::unit_at(doc, id);
    return value.deleted ? !mask.is_collected(value)
                         : mask.absence(value) == access::Mask::Absence::kPresent;
  });
}

/// Whether `update` writes over a member's container that its writer took for deleted.
bool follows_rejected_deletion(const crdt::Update& update, const crdt::Doc& doc) {
  const auto follows = [&](const crdt::Struct& one) {
    const auto seen = one.origin ? crdt::unit_at(doc, *one.origin) : std::nullopt;
    return seen && seen->key && seen->kind == crdt::StructKind::kType && !seen->deleted &&
           !update.deletes.contains(seen->id);
  };
  return std::ranges::any_of(
      update.structs, [&](const auto& of) { return std::ranges::any_of(of.second, follows); });
}

/// The checks of one update, as docs/internals/write-path.md lists them. A check that returns a
/// judgement ends the list.
class UpdateChecks {
 public:
  /// Consumes `update`.
  UpdateChecks(crdt::Update& update, const crdt::Doc& doc, const stored::Head& head,
               const access::Authors& authors, const Writer& writer)
      : update_(update), doc_(doc), head_(head), authors_(authors), writer_(writer) {}

  /// `again`: the units of the update that were rejected before.
  Judgement run(const crdt::IdSet& again) && {
    if (auto end = check_client_ids()) return *std::move(end);
    if (writer_.verdict.verdict == access::Verdict::kNone) return check_verdict_none(again);
    if (auto end = drop_foreign_structs()) return *std::move(end);
    if (auto end = check_dependencies()) return *std::move(end);
    if (auto end = check_placement()) return *std::move(end);
    // Most updates have no marks, and making an empty Declared would cost them 2 %.
    static const Declared kUnmarked;
    if (writer_.tentative.empty()) return accept_allowed(kUnmarked);
    const Result<Declared> declared = read_declared(writer_);
    if (!declared.ok()) return refused(Code::kMalformed, {}, declared.error().message(), {});
    if (auto end = check_declared(*declared)) return *std::move(end);
    return accept_allowed(*declared);
  }

 private:
  std::optional<Judgement> check_client_ids();
  Judgement check_verdict_none(const crdt::IdSet& again) const;
  std::optional<Judgement> drop_foreign_structs();
  std::optional<Judgement> check_dependencies();
  std::optional<Judgement> check_placement() const;
  std::optional<Judgement> check_declared(const Declared& declared) const;
  /// Returns the part that the rules allow, and the rejection of the rest.
  Judgement check_paths(const Declared& declared);
  Judgement check_paths_and_moves(Declared declared);
  /// Runs one of those two, and rejects all of a whole update if a part fails.
  Judgement accept_allowed(const Declared& declared);

  /// A Yjs client is not at fault for the structs of others that its state holds.
  bool reports_foreign_ids() const {
    return !foreign_ids_.empty() && !(writer_.plain && writer_.relayed);
  }

  crdt::Update& update_;
  const crdt::Doc& doc_;
  const stored::Head& head_;
  const access::Authors& authors_;
  const Writer& writer_;
  /// Whether the update has structs that the room lacks.
  bool adds_ = false;
  /// The client IDs that the writer holds from now on.
  std::vector<crdt::ClientId> held_;
  /// The relayed client IDs that another identity holds, and their structs, which are left out.
  std::vector<crdt::ClientId> foreign_ids_;
  crdt::Update foreign_;
};

std::optional<Judgement> UpdateChecks::check_client_ids() {
  if (writer_.plain && unearths(update_, head_, doc_))
    return refused(Code::kGone, {},
                   "this copy is of an object that was deleted: begin with an empty document", {});
  const bool own = !writer_.plain && !writer_.relayed;
  // Whoever may write everything may bring back what others wrote: the room may have lost it. Those
  // who are here do so themselves.
  const bool brings_back = writer_.relayed && writer_.verdict.verdict == access::Verdict::kAll;
  for (const auto& [client, structs] : update_.structs) {
    const crdt::Clock known = crdt::clock_of(doc_, client);
    if (own && !resends_masked(structs, doc_, authors_, writer_)) {
      auto other =
          access::others_units(doc_, known, authors_, structs, update_.deletes, writer_.identity);
      if (other) {
        Judgement out = taken_client_id(client, writer_.identity);
        // Whoever may write nothing decides nothing.
        if (writer_.verdict.verdict != access::Verdict::kNone)
          out.holder.emplace(client, *std::move(other));
        return out;
      }
    }
    if (!first_new(structs, known)) continue;
    const std::string* const holder = head_.holders.find(client);
    const bool free = holder == nullptr;
    const bool here = writer_.others != nullptr && writer_.others->contains(client);
    if (!free && *holder != writer_.identity && (here || !brings_back)) {
      if (!writer_.relayed) return taken_client_id(client, writer_.identity);
      foreign_ids_.push_back(client);
      continue;
    }
    adds_ = true;
    const bool relayed = writer_.relayed || writer_.own_id.value_or(client) != client;
    if (free && !relayed && !access::is_anonymous(writer_.identity)) held_.push_back(client);
  }
  return std::nullopt;
}

Judgement UpdateChecks::check_verdict_none(const crdt::IdSet& again) const {
  if (adds_ || reports_foreign_ids() || deletes_something_new(update_, doc_))
    return refused(Code::kDenied, "denied",
                   access::explain({false, writer_.verdict.rule},
                                   head_.subject(writer_.identity, writer_.token, nullptr), "write",
                                   head_.url),
                   writer_.verdict.rule);
  if (again.empty()) return just(Outcome::kNothingNew);
  Judgement out = just(Outcome::kRefused);
  out.refusal = refusal_of(again, doc_, head_.url);
  return out;
}

std::optional<Judgement> UpdateChecks::drop_foreign_structs() {
  if (reports_foreign_ids() && !adds_)
    return taken_client_id(foreign_ids_.front(), writer_.identity);
  for (const crdt::ClientId client : foreign_ids_) {
    foreign_.structs[client] = std::move(update_.structs.at(client));
    update_.structs.erase(client);
  }
  // Without the structs that replace them, these values would leave their keys empty.
  if (writer_.plain && !foreign_.structs.empty())
    update_.deletes =
        difference(update_.deletes, kept_of(update_.deletes, replaced_by(foreign_, doc_), doc_));
  if (!adds_ && update_.deletes.empty() && head_.refused.empty()) return just(Outcome::kNothingNew);
  return std::nullopt;
}

std::optional<Judgement> UpdateChecks::check_dependencies() {
  const crdt::StateVector unmet = doc_.unmet(update_);
  if (unmet.empty()) return std::nullopt;
  Judgement out = just(Outcome::kWaits);
  out.awaits = awaited(unmet, update_);
  if (writer_.relayed) out.update = ready_part(update_, doc_);
  if (writer_.relayed && writer_.plain) {
    // What a replica of Yjs could not apply is part of its state for ever.
    for (auto& [client, structs] : foreign_.structs) update_.structs[client] = std::move(structs);
    out.update.deletes.add(deletions_of(update_, doc_));
  }
  return out;
}

std::optional<Judgement> UpdateChecks::check_placement() const {
  if (const Result<void> placement = room::check_placement(update_, doc_); !placement.ok())
    return refused(placement.error());
  if (!resends_placeholders(update_, doc_, authors_, writer_)) return std::nullopt;
  // The reason makes a client wait until those with the content have restored it.
  return refused(
      Code::kConflict, "client_id_taken",
      "a partial copy cannot restore content of " + head_.url + " that may have hidden parts", {});
}

std::optional<Judgement> UpdateChecks::check_declared(const Declared& declared) const {
  if (!writer_.relayed && is_superseded(update_, doc_))
    return refused(Code::kConflict, "depends_on_refused",
                   "another tab has reapplied this client's edits to " + head_.url, {});
  if (!meets_visible_rival(update_, declared.marks.units, doc_, authors_, writer_) &&
      !meets_visible_removal(update_, declared.marks.units, doc_, authors_, writer_))
    return std::nullopt;
  // C++ clients before 0.4 see no rival here. After "created_meanwhile" they would resend for ever.
  if (follows_rejected_deletion(update_, doc_))
    return refused(Code::kConflict, "deletion_rejected",
                   "the edit creates a map, list or text in place of one whose deletion was "
                   "rejected in " +
                       head_.url,
                   {});
  return refused(Code::kConflict, bus::kCreatedMeanwhile,
                 "another client has created the same map, list or text in " + head_.url, {});
}

Judgement UpdateChecks::check_paths(const Declared& declared) {
  Judgement out;
  const crdt::IdSet again = refused_again(update_, head_);  // Not of what was cut.
  // A plain client's full delete set tells of refused changes for ever, whatever the rules are now.
  // So does a blind move that is sent again because its rejection was lost.
  const bool is_partial = writer_.sight != nullptr || declared.earlier_view != access::kWholeView;
  const auto kept_before = head_.kept.find(std::string(writer_.identity));
  if ((writer_.plain ? writer_.relayed : is_partial && !again.empty()) &&
      kept_before != head_.kept.end())
    update_.deletes =
        difference(update_.deletes, kept_of(update_.deletes, kept_before->second, doc_));
  out.held = std::move(held_);
  // The document would still cut texts, and make roots, where that says so; and nobody else's
  // would.
  crdt::drop_known(update_, doc_);
  if (writer_.sight != nullptr && writer_.sight->hides()) {
    access::Mask mask(*writer_.sight, doc_, authors_);
    access::follow_hidden_tombstones(update_, doc_, authors_, mask);
  }
  if (const Result<void> bounded = check_subdocuments(update_); !bounded.ok())
    return refused(bounded.error());
  if (writer_.verdict.verdict == access::Verdict::kByPath || !head_.refused.empty() || is_partial ||
      !may_take_rooms(update_, head_, writer_)) {
    Partition partition(update_, doc_, head_, authors_, writer_, declared);
    if (partition.refuses()) {
      out.refusal = partition.refusal();
      crdt::IdSet kept = difference(replaced_by(update_, doc_), partition.rest().update.deletes);
      if (partition.has_blind_writes()) kept.add(partition.rest().cut);
      if (kept_before != head_.kept.end()) kept.add(kept_before->second);
      kept = living_of(kept, doc_);
      const bool keeps = remembers_kept(head_, kept, writer_.identity);
      if (!remembers(head_, partition.rest().refused, authors_, writer_.identity) ||
          (!keeps && partition.has_blind_writes()) ||
          (writer_.whole && partition.rejects_allowed_insertions())) {
        out.outcome = Outcome::kRefused;
        out.held.clear();
        out.refusal->correction = bus::Correction::kRebuild;
        return out;
      }
      crdt::IdSet untaken = partition.rest().refused;
      untaken.add(again);
      if (!again.empty() && !correctable(again, doc_))
        out.refusal->correction = bus::Correction::kRebuild;
      out.refusal->deletes = encoded(untaken);
      out.refused = std::move(partition.rest().refused);
      if (keeps) out.kept = std::move(kept);
    }
    update_ = std::move(partition.rest().update);
  }
  if (!again.empty() && !out.refusal) out.refusal = refusal_of(again, doc_, head_.url);
  const bool changes = adds_ || !update_.deletes.empty();
  if (changes) {
    if (out.refusal && !writer_.whole && does_something(update_))
      out.refusal->message += "; the rest of the update was taken";
    out.update = std::move(update_);
  } else {
    out.outcome = out.refusal ? Outcome::kRefused : Outcome::kNothingNew;
  }
  return out;
}

Judgement UpdateChecks::check_paths_and_moves(Declared declared) {
  std::vector<crdt::Move>& moves = declared.marks.moves;
  moves = crdt::unapplied_moves(doc_, moves);
  // Moving a record whose insertion was rejected only inserts it.
  std::erase_if(moves, [&](const crdt::Move& move) { return head_.refused.contains(move.from); });
  const bool is_outdated = crdt::has_outdated_source(doc_, moves, update_.deletes);
  EqualMoves equal;
  if (!moves.empty()) equal = find_equal_moves(update_, doc_, authors_, moves);
  declared.reordered = std::move(equal.sources);
  Judgement out = check_paths(declared);
  // A hidden member is no change that the mover could have waited for, so that rejection comes
  // first.
  const bool may_be_hidden =
      out.refusal && (out.refusal->reason == "hidden" ||
                      (writer_.sight != nullptr && out.refusal->reason == "denied"));
  if (is_outdated && !may_be_hidden)
    return refused(Code::kConflict, bus::kMovedMeanwhile,
                   "another client has moved, changed or removed a list element of " + head_.url +
                       " that this edit moves",
                   {});
  if (stored::Credits credits(equal.units, authors_, writer_.identity); !credits.empty())
    out.credits = std::make_unique<stored::Credits>(std::move(credits));
  return out;
}

Judgement UpdateChecks::accept_allowed(const Declared& declared) {
  Judgement out =
      declared.marks.moves.empty() ? check_paths(declared) : check_paths_and_moves(declared);
  if (writer_.whole && is_partial_rejection(out)) {
    out.refusal->correction = bus::Correction::kRebuild;
    out.refusal->deletes.clear();
    Judgement rejected = just(Outcome::kRefused);
    rejected.refusal = std::move(out.refusal);
    return rejected;
  }
  if (const crdt::IdSet& tentative = declared.marks.units; !tentative.empty()) {
    out.outrun =
        std::make_unique<crdt::IdSet>(crdt::lost_replacements(doc_, out.update, tentative));
    out.update.deletes.add(*out.outrun);
  }
  if (reports_foreign_ids() && !out.refusal)
    out.refusal = taken_client_id(foreign_ids_.front(), writer_.identity).refusal;
  return out;
}

}  // namespace

Judgement judge(crdt::Update update, const crdt::Doc& doc, const stored::Head& head,
                const access::Authors& authors, const Writer& writer) {
  const crdt::IdSet again = refused_again(update, head);
  const bool tidies = writer.plain && tidies_up(update, doc);
  // A verdict by path would delete the elements, and the editor would add them again.
  const bool pads = writer.plain && writer.verdict.verdict == access::Verdict::kNone &&
                    adds_only_empty_elements(update, doc);
  Judgement out = UpdateChecks(update, doc, head, authors, writer).run(again);
  if (out.refusal && (tidies || (pads && out.refusal->code == Code::kDenied))) {
    out.refusal.reset();
    out.left_out = true;
    if (out.outcome == Outcome::kRefused) out.outcome = Outcome::kNothingNew;
  }
  // Its author knows by the room's clocks what else was not taken, but not this: the ids are there.
  if (out.refusal && out.refusal->deletes.empty() && !again.empty())
    out.refusal->deletes = encoded(again);
  return out;
}

std::optional<bus::UpdateRefused> judge_edit(const crdt::Update& update, const crdt::Doc& doc,
                                             const stored::Head& head,
                                             const access::Authors& authors, const Writer& writer,
                                             const crdt::Tentative& marks) {
  const Partition partition(
      update, doc, head, authors, writer,
      {.marks = marks,
       .reordered = find_equal_moves(update, doc, authors, crdt::unapplied_moves(doc, marks.moves))
                        .sources});
  if (!partition.refuses()) return std::nullopt;
  return partition.refusal();
}

}  // namespace syncline::room
