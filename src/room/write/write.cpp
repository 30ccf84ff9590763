#include "room/write/write.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "access/blind_writes.hpp"
#include "access/touches.hpp"
#include "bus/edit_operations.hpp"
#include "content/grid_match.hpp"
#include "crdt/inspect.hpp"
#include "room/protected_marks.hpp"
#include "room/request_copy.hpp"
#include "room/services.hpp"
#include "room/write/deletions.hpp"
#include "room/write/edits.hpp"
#include "room/write/equal_moves.hpp"

namespace syncline::room {
namespace {

Write rejected_by(bus::UpdateRefused refusal) {
  return {.judgement = {.outcome = Judgement::Outcome::kRefused, .refusal = std::move(refusal)}};
}

crdt::IdSet collected_units(const crdt::Update& update, const crdt::Doc& doc) {
  crdt::IdSet units;
  for (const auto& [client, structs] : update.structs) {
    const crdt::Clock known = crdt::clock_of(doc, client);
    for (const crdt::Struct& one : structs)
      if (one.kind == crdt::StructKind::kGC && one.id.clock >= known)
        units.add(client, one.id.clock, one.length);
  }
  return units;
}

/// Whether `update` adds units, but changes no content.
bool has_only_tombstones(const crdt::Update& update, const stored::ObjectState& state) {
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs)
      if (one.is_item() && one.kind != crdt::StructKind::kDeleted) return false;
  // A deleted entry of a map can still displace the key's value, which the trace shows.
  return !update.structs.empty() && living_of(update.deletes, *state.doc).empty() &&
         access::trace(update, *state.doc, state.authorship).touches.empty();
}

Write judged_write(crdt::Update&& update, const Writer& writer, const stored::ObjectState& state) {
  Write write{.judgement =
                  judge(std::move(update), *state.doc, state.head, state.authorship, writer)};
  const Judgement& judgement = write.judgement;
  if (writer.relayed && !writer.plain)
    write.collected = collected_units(judgement.update, *state.doc);
  // No rule is asked about an insertion that its author has deleted again, so a viewer can send
  // one.
  if (write.is(Judgement::Outcome::kTaken) &&
      (judgement.refusal || writer.verdict.verdict == access::Verdict::kByPath))
    write.only_reserves_ids = has_only_tombstones(judgement.update, state);
  return write;
}

/// Presence publishes a client ID before its first write, so a faster writer could take it and
/// block its owner for good. The ID is therefore reserved for the identity that shows it, unless
/// another one has already written under it. Returns the reserved IDs whose sessions are connected.
std::set<crdt::ClientId> reserve_shown_ids(const crdt::Update& update, std::string_view writer,
                                           stored::ObjectState& state, const Presence& presence) {
  std::set<crdt::ClientId> connected;
  for (const auto& [client, structs] : update.structs) {
    const std::string* const shown = presence.first_of(client);
    if (shown == nullptr || *shown == writer || access::is_anonymous(*shown)) continue;
    const crdt::Clock known = crdt::clock_of(*state.doc, client);
    if (known > 0 && state.authorship.author_of({client, known - 1}) != *shown) continue;
    state.head.holders.add(client, *shown);
    if (presence.identity_of(client) != nullptr) connected.insert(client);
  }
  return connected;
}

/// An edit, made in a copy of the document.
struct Rehearsal {
  crdt::Update update = {};
  crdt::Tentative marks = {};
  std::vector<std::string> warnings = {};
  Value::Array results = {};
  /// Whether the copy lacked hidden content, so that the document must get `update` instead.
  bool is_masked = false;
};

/// `make` makes the edit with the given options, and returns its update.
Result<Rehearsal> record(EditOptions options, FunctionRef<Result<Bytes>(const EditOptions&)> make) {
  Rehearsal out;
  content::WriteLog log;
  content::MoveLog moves;
  options.warnings = &out.warnings;
  options.results = &out.results;
  options.log = &log;
  options.moves = &moves;
  SYNCLINE_TRY_ASSIGN(made, make(options));
  if (made.empty()) return out;
  SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(made));
  out.update = std::move(update);
  out.marks = std::move(log.tentative);
  out.marks.moves = content::moves_of(moves.entries());
  return out;
}

/// Makes `edit` in `copy`, under a client ID that the object leaves to the room.
Result<Rehearsal> rehearse_in(crdt::Doc& copy, const bus::Edit& edit, const EditOptions& options,
                              const stored::ObjectState& state) {
  // The document would give up its own client ID if an update used it.
  crdt::ClientId client = state.doc->client() ^ 0x80000000U;
  while (state.is_retired(client) || state.head.holders.find(client) != nullptr) ++client;
  if (const crdt::Clock has = crdt::clock_of(copy, client),
      end = crdt::clock_of(*state.doc, client);
      has < end)
    copy.apply(
        {.structs = {{client, {{.id = {client, has}, .length = end - has}}}}, .deletes = {}});
  copy.continue_client(client);
  return record(options, [&](const EditOptions& all) -> Result<Bytes> {
    SYNCLINE_TRY_ASSIGN(made, apply_edit(copy, edit, all));
    if (!made.empty()) SYNCLINE_TRY(crdt::check_root_kinds(*state.doc, made));
    return std::move(made);
  });
}

bool creates_type(const crdt::Update& update) {
  return std::ranges::any_of(update.structs, [](const auto& of) {
    return std::ranges::count(of.second, crdt::StructKind::kType, &crdt::Struct::kind) > 0;
  });
}

/// Copies only the paths of the edit's operations. Returns nullopt if that does not do.
std::optional<Result<Rehearsal>> rehearse_on_paths(const bus::Edit& edit,
                                                   const EditOptions& options, const Writer& writer,
                                                   const stored::ObjectState& state) {
  if (edit.ops.size() > kEditOps) return std::nullopt;
  std::vector<PathCopy::Visit> visits;
  const Value removal;
  for (const bus::EditOp& op : edit.ops) {
    if (bus::has_source(op)) visits.push_back({op.from, true, &removal});
    visits.push_back({op.pointer, bus::may_write(op), bus::has_source(op) ? nullptr : &op.value});
  }
  const auto copy = PathCopy::of(state, writer.sight, {edit.root, edit.kind, ""}, visits);
  if (!copy) return std::nullopt;
  bus::Edit inside = edit;
  std::size_t next = 0;
  for (bus::EditOp& op : inside.ops) {
    if (bus::has_source(op)) op.from = copy->pointer(next++);
    op.pointer = copy->pointer(next++);
  }
  Result<Rehearsal> made = rehearse_in(copy->doc(), inside, options, state);
  if (!made.ok()) {
    // A failed test names its pointer as it was written, and is too common to copy the object for.
    const bool holds = copy->has_same_errors() || made.error().reason() == bus::kTestFailed;
    return holds ? std::optional(std::move(made)) : std::nullopt;
  }
  // A new container takes the kinds of its neighbours.
  if (copy->is_masked() && !copy->has_all_models() && creates_type(made->update))
    return std::nullopt;
  copy->restore_neighbours(made->update);
  made->is_masked = copy->is_masked();
  return made;
}

Result<Rehearsal> rehearse(const bus::Edit& edit, const EditOptions& options, const Writer& writer,
                           const stored::ObjectState& state) {
  if (auto made = rehearse_on_paths(edit, options, writer, state)) return *std::move(made);
  if (writer.sight == nullptr)
    return record(options,
                  [&](const EditOptions& all) { return rehearse_edit(*state.doc, edit, all); });
  SYNCLINE_TRY_ASSIGN(made, rehearse_in(*visible_copy(state, *writer.sight), edit, options, state));
  made.is_masked = true;
  return std::move(made);
}

/// Judges `edit` by making it in a copy of the document.
Result<Write> write_in_grain(const bus::Edit& edit, content::Grain grain, const Writer& writer,
                             const stored::ObjectState& state, std::uint64_t memory_max) {
  std::optional<ReadRights> rights;
  if (writer.sight != nullptr) rights.emplace(*writer.sight, state, writer.identity, edit.root);
  const EditOptions options{.grain = grain,
                            .memory_max = memory_max,
                            .rights = rights ? &*rights : nullptr,
                            .written = edit.ops};
  SYNCLINE_TRY_ASSIGN(made, rehearse(edit, options, writer, state));
  auto& [update, marks, warnings, results, is_masked] = made;
  // Even an empty edit would open its root, which fixes the root's kind for all clients.
  if (update.empty())
    return Write{.judgement = Write::unchanged().judgement,
                 .warnings = std::move(warnings),
                 .results = std::move(results)};
  // The operations of a longer edit may insert a record before they remove it.
  marks.lists_all_moves = edit.ops.size() == 1;
  if (is_masked) {
    access::Mask mask(*writer.sight, *state.doc, state.authorship);
    access::follow_hidden_tombstones(update, *state.doc, state.authorship, mask);
  }
  if (auto refusal = judge_edit(update, *state.doc, state.head, state.authorship, writer, marks))
    return rejected_by(*std::move(refusal));
  if (!is_masked) return Write{.judgement = {}, .edit = &edit, .grain = grain};
  const EqualMoves equal = find_equal_moves(update, *state.doc, state.authorship,
                                            crdt::unapplied_moves(*state.doc, marks.moves));
  auto credits = std::make_unique<stored::Credits>(equal.units, state.authorship, writer.identity);
  return Write{.judgement = {.update = std::move(update), .credits = std::move(credits)},
               .warnings = std::move(warnings),
               .results = std::move(results)};
}

}  // namespace

bus::UpdateRefused refusal_for(const Error& error) {
  bus::UpdateRefused out;
  out.code = error.code();
  out.reason = error.reason();
  out.message = error.message();
  // Without a correction, clients keep the edit and send it again.
  out.correction = stored::is_no_memory(error) ? bus::Correction::kNone : bus::Correction::kRebuild;
  return out;
}

bus::UpdateRefused gap_refusal(const std::string& detail) {
  bus::UpdateRefused out;
  out.code = Code::kConflict;
  out.reason = "gap";
  out.message = "the update depends on changes that the hub has not received" + detail;
  return out;
}

Write Write::rejected(const Error& error) { return rejected_by(refusal_for(error)); }

Write write_of_update(crdt::Update update, Writer writer, stored::ObjectState& state,
                      const Presence& presence) {
  if (const access::ViewMark view = access::take_view_marks(update);
      view != access::kWholeView && view != access::mark_of(writer.sight))
    return Write::rejected(other_view(state.head.url, kPartialCopy));
  if (const Result<void> fits = take_protected_marks(update, state); writer.plain && !fits.ok())
    return Write::rejected(fits.error());
  if (writer.sight != nullptr && writer.relayed) {
    access::Mask mask(*writer.sight, *state.doc, state.authorship);
    access::drop_masked_deletions(update, *state.doc, mask);
  }
  const auto is_retired = [&state](const auto& of) {
    const std::vector<crdt::Struct>& structs = of.second;
    return !structs.empty() &&
           state.is_retired(of.first, structs.back().id.clock + structs.back().length);
  };
  if (!state.compactions.empty() && std::ranges::any_of(update.structs, is_retired))
    return Write::rejected(
        outdated_copy(state.head.url, writer.plain ? Code::kGone : Code::kConflict));
  const std::set<crdt::ClientId> others =
      reserve_shown_ids(update, writer.identity, state, presence);
  writer.others = &others;
  return judged_write(std::move(update), writer, state);
}

Result<Write> write_of_edit(const bus::Edit& edit, const Writer& writer, bool may_read,
                            const stored::ObjectState& state, std::uint64_t memory_max) {
  if (writer.verdict.verdict != access::Verdict::kByPath && writer.sight == nullptr) {
    // If a later operation fails, undoing the earlier ones takes three times the object's memory.
    if (edit.ops.size() > 1 && state.memory->is_dominant()) {
      const EditOptions options{.memory_max = memory_max, .written = edit.ops};
      if (const auto made = rehearse_on_paths(edit, options, writer, state); made && !made->ok())
        return made->error();
    }
    return Write{.judgement = {}, .edit = &edit};
  }
  Result<Write> write = write_in_grain(edit, content::Grain::kFine, writer, state, memory_max);
  const auto is_rejected = [](const Result<Write>& one) {
    return one.ok() && one->is(Judgement::Outcome::kRefused);
  };
  // The rules may allow replacing a row but not editing it, or the reverse for a point.
  if (is_rejected(write) &&
      std::ranges::any_of(edit.ops, content::may_have_grid, &bus::EditOp::value)) {
    Result<Write> other = write_in_grain(edit, content::Grain::kNoGrids, writer, state, memory_max);
    if (!is_rejected(other)) write = std::move(other);
  }
  if (may_read || (write.ok() && write->is(Judgement::Outcome::kTaken))) return write;
  // Different answers to different failures would reveal the content.
  return Write::rejected({Code::kDenied, "denied",
                          std::string(writer.identity) + " may not write this to " +
                              state.head.url +
                              ", or the value is already there; details require read access"});
}

}  // namespace syncline::room
