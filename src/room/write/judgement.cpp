#include "room/write/judgement.hpp"

#include <algorithm>
#include <utility>

#include "access/blind_writes.hpp"
#include "access/denials.hpp"
#include "access/same_units.hpp"
#include "access/touches.hpp"
#include "crdt/inspect.hpp"
#include "crdt/schedule.hpp"
#include "crdt/tentative.hpp"
#include "room/table/subdocuments.hpp"
#include "room/tuning.hpp"
#include "room/write/deletions.hpp"
#include "room/write/equal_moves.hpp"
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

Judgement just(Outcome outcome) {
  Judgement out;
  out.outcome = outcome;
  return out;
}

std::string named(std::string_view identity) {
  return access::is_anonymous(identity) ? "an anonymous session" : std::string(identity);
}

Judgement taken_client_id(crdt::ClientId client, std::string_view writer) {
  return refused(Code::kConflict, "client_id_taken",
                 "client id " + std::to_string(client) + " is in use by someone else than " +
                     named(writer) + ": take a new one",
                 {});
}

/// Whether the update brings structs of an object that was deleted here.
bool unearths(const crdt::Update& update, const Head& head, const crdt::Doc& doc) {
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
crdt::IdSet refused_again(const crdt::Update& update, const Head& head) {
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

/// Whether a struct names no subdocument whose room the writer may not take. Those of a public room
/// are public, too.
Result<void> may_take_room(const crdt::Struct& one, const Head& head, const Writer& writer) {
  if (one.kind != crdt::StructKind::kDoc || head.is_public()) return {};
  return check_room_of(one, head.url, writer.token);
}

bool may_take_rooms(const crdt::Update& update, const Head& head, const Writer& writer) {
  return std::ranges::all_of(update.structs, [&](const auto& of) {
    return std::ranges::all_of(
        of.second, [&](const crdt::Struct& one) { return may_take_room(one, head, writer).ok(); });
  });
}

/// What a writer has declared about an update.
struct Declared {
  crdt::Tentative marks;
  /// The view that it was made in, if that is another partial one.
  access::ViewMark earlier_view = access::kWholeView;
  /// The elements that it only moves within their lists.
  crdt::IdSet reordered = {};
};

/// The judgement of one update by path.
class Partition {
 public:
  Partition(const crdt::Update& update, const crdt::Doc& doc, const Head& head,
            const access::Authors& authors, const Writer& writer, const Declared& declared)
      : head_(head),
        authors_(authors),
        writer_(writer),
        touches_(access::trace(update, doc, authors)) {
    std::vector<bool> refuse(touches_.touches.size());
    if (writer.sight != nullptr || declared.earlier_view != access::kWholeView) {
      // A comparison with hidden content would let the writer test guesses, so it comes last.
      refuse_denied(update, doc, declared, false, refuse);
      refuse_blind_writes(update, doc, declared, refuse);
    }
    refuse_denied(update, doc, declared, true, refuse);
    for (const access::NewStruct& added : touches_.structs) {
      if (added.touch == access::kNoTouch) continue;
      const Result<void> taken = may_take_room(*added.from, head, writer);
      if (taken.ok()) continue;
      refuse[added.touch] = true;
      if (!rule_.empty()) continue;
      rule_ = "grant";
      message_ = taken.error().message();
    }
    rest_ = access::without(update, touches_, std::move(refuse), head.refused);
  }

  bool refuses() const { return !rest_.refused.empty() || !rest_.cut.empty(); }
  access::Remainder& rest() { return rest_; }

  bus::UpdateRefused refusal() const {
    bus::UpdateRefused out;
    out.paths = paths_;
    if (rule_.empty()) {
      out.code = Code::kConflict;
      out.reason = "depends_on_refused";
      out.message = "it depends on changes of " + head_.url + " that were refused";
    } else {
      out.code = Code::kDenied;
      out.reason = is_blind_ ? "hidden" : "denied";
      out.message = message_;
      out.rule = rule_;
    }
    out.correction = rest_.correctable ? bus::Correction::kDeletes : bus::Correction::kRebuild;
    return out;
  }
  bool has_blind_writes() const { return has_blind_writes_; }

 private:
  std::string path_of(access::Place place, std::size_t known) const {
    if (writer_.sight != nullptr)
      place = writer_.sight->visible_part(std::move(place), known, authors_);
    return place.print();
  }
  std::string path_of(const crdt::Doc& doc, const access::Node& node) const {
    const access::Place place = access::place_of(doc, node);
    return path_of(place, place.steps.size());
  }

  void refuse_blind_writes(const crdt::Update& update, const crdt::Doc& doc,
                           const Declared& declared, std::vector<bool>& refuse) {
    access::Mask mask(writer_.sight != nullptr ? *writer_.sight : access::Sight::everything(), doc,
                      authors_);
    const std::vector<access::Blindness> found = access::find_blind_writes(
        {update, doc, authors_, mask, writer_.verdict, declared.earlier_view, &declared.marks},
        touches_);
    for (std::size_t i = 0; i < found.size(); ++i) {
      if (found[i] == access::Blindness::kNone || refuse[i]) continue;
      refuse[i] = true;
      const std::string path = path_of(doc, touches_.touches[i].node);
      if (paths_.size() < kRefusedPaths && std::ranges::count(paths_, path) == 0)
        paths_.push_back(path);
      has_blind_writes_ = true;
      if (!rule_.empty()) continue;
      is_blind_ = true;
      rule_ = access::kHiddenParts;
      message_ =
          named(writer_.identity) + " may not " +
          (found[i] == access::Blindness::kAbsentValue
               ? "overwrite " + path + " of " + head_.url + ": its value is"
               : "replace, move or remove " + path + " of " + head_.url + ": a part of it is") +
          " hidden or not subscribed";
    }
  }

  void refuse_denied(const crdt::Update& update, const crdt::Doc& doc, const Declared& declared,
                     bool compares, std::vector<bool>& refuse) {
    if (writer_.verdict.verdict != access::Verdict::kByPath) return;
    const access::PathVerdict& verdict = *writer_.verdict.by_path;
    const std::vector<std::optional<access::DeniedTouch>> found = access::find_denials(
        {update, doc, authors_, verdict, declared.reordered, compares}, touches_);
    for (std::size_t i = 0; i < found.size(); ++i) {
      if (!found[i] || refuse[i]) continue;
      refuse[i] = true;
      const access::Node& node = touches_.touches[i].node;
      if (paths_.size() < kRefusedPaths) paths_.push_back(path_of(doc, node));
      if (!rule_.empty()) continue;
      rule_ = verdict.name_of(found[i]->ruling);
      // The writer knows the keys that it adds.
      const bool adds = found[i]->action == access::Action::kAdd;
      const std::string path = path_of(
          found[i]->place, (adds ? found[i]->place : access::place_of(doc, node)).steps.size());
      message_ = access::explain({false, rule_}, head_.subject(writer_.identity, writer_.token),
                                 access::name(found[i]->action),
                                 (path.empty() ? "the root" : path) + " of " + head_.url);
    }
  }

  const Head& head_;
  const access::Authors& authors_;
  const Writer& writer_;
  const access::Touches touches_;
  access::Remainder rest_;
  std::vector<std::string> paths_;
  std::string rule_;
  std::string message_;
  /// Whether the first refused write is blind, and whether any is.
  bool is_blind_ = false;
  bool has_blind_writes_ = false;
};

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
bool remembers_kept(const Head& head, const crdt::IdSet& kept, std::string_view writer) {
  std::size_t all = count_ranges(kept);
  if (all > kRefusedRangesOfOne) return false;
  for (const auto& [identity, values] : head.kept)
    if (identity != writer) all += count_ranges(values);
  return all <= kRefusedRanges;
}

/// Whether the head has room to remember these units too. Neighbours are one range.
bool remembers(const Head& head, const crdt::IdSet& refused, const access::Authors& authors,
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

/// The part that may be taken, and what is said about the rest.
Judgement taken(crdt::Update update, const crdt::Doc& doc, const Head& head,
                const access::Authors& authors, const Writer& writer,
                std::vector<crdt::ClientId> held, bool adds, const Declared& declared) {
  Judgement out;
  const crdt::IdSet again = refused_again(update, head);  // Not of what was cut.
  // A plain client's full delete set tells of refused changes for ever, whatever the rules are now.
  // So does a blind move that is sent again because its rejection was lost.
  const bool is_partial = writer.sight != nullptr || declared.earlier_view != access::kWholeView;
  const auto kept_before = head.kept.find(std::string(writer.identity));
  if ((writer.plain ? writer.relayed : is_partial && !again.empty()) &&
      kept_before != head.kept.end())
    update.deletes = difference(update.deletes, kept_of(update.deletes, kept_before->second, doc));
  out.held = std::move(held);
  // The document would still cut texts, and make roots, where that says so; and nobody else's
  // would.
  crdt::drop_known(update, doc);
  if (writer.sight != nullptr && writer.sight->hides()) {
    access::Mask mask(*writer.sight, doc, authors);
    access::follow_hidden_tombstones(update, doc, authors, mask);
  }
  if (const Result<void> bounded = check_subdocuments(update); !bounded.ok())
    return refused(bounded.error().code(), std::string(bounded.error().reason()),
                   bounded.error().message(), {});
  if (writer.verdict.verdict == access::Verdict::kByPath || !head.refused.empty() || is_partial ||
      !may_take_rooms(update, head, writer)) {
    Partition partition(update, doc, head, authors, writer, declared);
    if (partition.refuses()) {
      out.refusal = partition.refusal();
      crdt::IdSet kept = difference(replaced_by(update, doc), partition.rest().update.deletes);
      if (partition.has_blind_writes()) kept.add(partition.rest().cut);
      if (kept_before != head.kept.end()) kept.add(kept_before->second);
      kept = living_of(kept, doc);
      const bool keeps = remembers_kept(head, kept, writer.identity);
      if (!remembers(head, partition.rest().refused, authors, writer.identity) ||
          (!keeps && partition.has_blind_writes())) {
        out.outcome = Outcome::kRefused;
        out.held.clear();
        out.refusal->correction = bus::Correction::kRebuild;
        return out;
      }
      crdt::IdSet untaken = partition.rest().refused;
      untaken.add(again);
      if (!again.empty() && !correctable(again, doc))
        out.refusal->correction = bus::Correction::kRebuild;
      out.refusal->deletes = encoded(untaken);
      out.refused = std::move(partition.rest().refused);
      if (keeps) out.kept = std::move(kept);
    }
    update = std::move(partition.rest().update);
  }
  if (!again.empty() && !out.refusal) out.refusal = refusal_of(again, doc, head.url);
  const bool changes = adds || !update.deletes.empty();
  if (changes) {
    if (out.refusal && !writer.whole && does_something(update))
      out.refusal->message += "; the rest of the update was taken";
    out.update = std::move(update);
  } else {
    out.outcome = out.refusal ? Outcome::kRefused : Outcome::kNothingNew;
  }
  return out;
}

/// The same for an update that declares moves.
Judgement taken_with_moves(crdt::Update update, const crdt::Doc& doc, const Head& head,
                           const access::Authors& authors, const Writer& writer,
                           std::vector<crdt::ClientId> held, bool adds, Declared declared) {
  std::vector<crdt::Move>& moves = declared.marks.moves;
  moves = crdt::unapplied_moves(doc, moves);
  // Moving a record whose insertion was rejected only inserts it.
  std::erase_if(moves, [&](const crdt::Move& move) { return head.refused.contains(move.from); });
  const bool is_outdated = crdt::has_outdated_source(doc, moves, update.deletes);
  EqualMoves equal;
  if (!moves.empty()) equal = find_equal_moves(update, doc, authors, moves);
  declared.reordered = std::move(equal.sources);
  Judgement out =
      taken(std::move(update), doc, head, authors, writer, std::move(held), adds, declared);
  // A hidden member is no change that the mover could have waited for, so that rejection comes
  // first.
  const bool may_be_hidden =
      out.refusal && (out.refusal->reason == "hidden" ||
                      (writer.sight != nullptr && out.refusal->reason == "denied"));
  if (is_outdated && !may_be_hidden)
    return refused(Code::kConflict, bus::kMovedMeanwhile,
                   "another client has moved, changed or removed a list element of " + head.url +
                       " that this edit moves",
                   {});
  if (Credits credits(equal.units, authors, writer.identity); !credits.empty())
    out.credits = std::make_unique<Credits>(std::move(credits));
  return out;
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

/// Whose ids an update uses.
struct Ids {
  /// It brings structs that the room lacks.
  bool adds = false;
  /// Held by the writer from now on.
  std::vector<crdt::ClientId> held;
  /// Relayed and held by somebody else: left out.
  std::vector<crdt::ClientId> cut;
};

/// Looks at the ids of an update; the refusal where it uses somebody else's.
std::optional<Judgement> judge_ids(const crdt::Update& update, const crdt::Doc& doc,
                                   const Head& head, const access::Authors& authors,
                                   const Writer& writer, Ids& ids) {
  const bool own = !writer.plain && !writer.relayed;
  // Whoever may write everything may bring back what others wrote: the room may have lost it. Those
  // who are here do so themselves.
  const bool brings_back = writer.relayed && writer.verdict.verdict == access::Verdict::kAll;
  for (const auto& [client, structs] : update.structs) {
    const crdt::Clock known = crdt::clock_of(doc, client);
    if (own && !resends_masked(structs, doc, authors, writer)) {
      auto other = access::others_units(doc, known, authors, structs, writer.identity);
      if (other) {
        Judgement out = taken_client_id(client, writer.identity);
        // Whoever may write nothing decides nothing.
        if (writer.verdict.verdict != access::Verdict::kNone)
          out.holder.emplace(client, *std::move(other));
        return out;
      }
    }
    if (!first_new(structs, known)) continue;
    const std::string* const holder = head.holders.find(client);
    const bool free = holder == nullptr;
    const bool here = writer.others != nullptr && writer.others->contains(client);
    if (!free && *holder != writer.identity && (here || !brings_back)) {
      if (!writer.relayed) return taken_client_id(client, writer.identity);
      ids.cut.push_back(client);
      continue;
    }
    ids.adds = true;
    const bool relayed = writer.relayed || writer.own_id.value_or(client) != client;
    if (free && !relayed && !access::is_anonymous(writer.identity)) ids.held.push_back(client);
  }
  return std::nullopt;
}

/// `again`: of the update, what was refused before.
Judgement judge(crdt::Update update, const crdt::IdSet& again, const crdt::Doc& doc,
                const Head& head, const access::Authors& authors, const Writer& writer) {
  if (writer.plain && unearths(update, head, doc))
    return refused(Code::kGone, {},
                   "this copy is of an object that was deleted: begin with an empty document", {});
  Ids ids;
  if (auto refusal = judge_ids(update, doc, head, authors, writer, ids)) return *std::move(refusal);
  // What a plain client's replica holds of others' is no fault of its own.
  const bool tells_cut = !ids.cut.empty() && !(writer.plain && writer.relayed);

  if (writer.verdict.verdict == access::Verdict::kNone) {
    if (!ids.adds && !tells_cut && !deletes_something_new(update, doc)) {
      Judgement out = just(Outcome::kNothingNew);
      if (again.empty()) return out;
      out.outcome = Outcome::kRefused;
      out.refusal = refusal_of(again, doc, head.url);
      return out;
    }
    return refused(Code::kDenied, "denied",
                   access::explain({false, writer.verdict.rule},
                                   head.subject(writer.identity, writer.token), "write", head.url),
                   writer.verdict.rule);
  }
  if (tells_cut && !ids.adds) return taken_client_id(ids.cut.front(), writer.identity);
  crdt::Update cut;
  for (const crdt::ClientId client : ids.cut) {
    cut.structs[client] = std::move(update.structs.at(client));
    update.structs.erase(client);
  }
  // Without the structs that replace them, these values would leave their keys empty.
  if (writer.plain && !cut.structs.empty())
    update.deletes =
        difference(update.deletes, kept_of(update.deletes, replaced_by(cut, doc), doc));
  if (!ids.adds && update.deletes.empty() && head.refused.empty())
    return just(Outcome::kNothingNew);
  if (const crdt::StateVector unmet = doc.unmet(update); !unmet.empty()) {
    Judgement out = just(Outcome::kWaits);
    out.awaits = awaited(unmet, update);
    if (writer.relayed) out.update = ready_part(update, doc);
    if (writer.relayed && writer.plain) {
      // What a replica of Yjs could not apply is part of its state for ever.
      for (auto& [client, structs] : cut.structs) update.structs[client] = std::move(structs);
      out.update.deletes.add(deletions_of(update, doc));
    }
    return out;
  }
  if (const Result<void> placement = check_placement(update, doc); !placement.ok())
    return refused(placement.error().code(), std::string(placement.error().reason()),
                   placement.error().message(), {});
  // The reason makes a client wait until those with the content have restored it.
  if (resends_placeholders(update, doc, authors, writer))
    return refused(
        Code::kConflict, "client_id_taken",
        "a partial copy cannot restore content of " + head.url + " that may have hidden parts", {});
  // Most updates have no marks, and making an empty Declared would cost them 2 %.
  static const Declared kUnmarked;
  std::optional<Declared> marked;
  if (!writer.tentative.empty()) {
    Declared& declared = marked.emplace();
    crdt::IdSet& tentative = declared.marks.units;
    encoding::Reader reader(writer.tentative);
    tentative = crdt::IdSet::read_v1(reader);
    if (writer.whole && !reader.failed() && !reader.at_end())
      declared.marks.read_declaration(reader);
    if (reader.failed())
      return refused(Code::kMalformed, {}, "invalid tentative units: " + reader.error().message(),
                     {});
    if (const access::ViewMark view = access::take_view_marks(tentative);
        view != access::mark_of(writer.sight))
      declared.earlier_view = view;
    if (!writer.relayed && is_superseded(update, doc))
      return refused(Code::kConflict, "depends_on_refused",
                     "another tab has reapplied this client's edits to " + head.url, {});
    if (meets_visible_rival(update, tentative, doc, authors, writer))
      return refused(Code::kConflict, bus::kCreatedMeanwhile,
                     "another client has created the same map, list or text in " + head.url, {});
  }
  const Declared& declared = marked ? *marked : kUnmarked;
  const crdt::IdSet& tentative = declared.marks.units;
  Judgement out = declared.marks.moves.empty()
                      ? taken(std::move(update), doc, head, authors, writer, std::move(ids.held),
                              ids.adds, declared)
                      : taken_with_moves(std::move(update), doc, head, authors, writer,
                                         std::move(ids.held), ids.adds, declared);
  if (writer.whole && is_partial_rejection(out)) {
    out.refusal->correction = bus::Correction::kRebuild;
    out.refusal->deletes.clear();
    Judgement rejected = just(Outcome::kRefused);
    rejected.refusal = std::move(out.refusal);
    return rejected;
  }
  if (!tentative.empty()) {
    out.outrun = std::make_unique<crdt::IdSet>(crdt::lost_replacements(doc, out.update, tentative));
    out.update.deletes.add(*out.outrun);
  }
  if (tells_cut && !out.refusal)
    out.refusal = taken_client_id(ids.cut.front(), writer.identity).refusal;
  return out;
}

}  // namespace

Judgement judge(crdt::Update update, const crdt::Doc& doc, const Head& head,
                const access::Authors& authors, const Writer& writer) {
  const crdt::IdSet again = refused_again(update, head);
  const bool tidies = writer.plain && tidies_up(update, doc);
  Judgement out = judge(std::move(update), again, doc, head, authors, writer);
  if (tidies && out.refusal) {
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
                                             const Head& head, const access::Authors& authors,
                                             const Writer& writer, const crdt::Tentative& marks) {
  const Partition partition(
      update, doc, head, authors, writer,
      {.marks = marks,
       .reordered = find_equal_moves(update, doc, authors, crdt::unapplied_moves(doc, marks.moves))
                        .sources});
  if (!partition.refuses()) return std::nullopt;
  return partition.refusal();
}

}  // namespace syncline::room
