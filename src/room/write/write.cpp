#include "room/write/write.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "access/blind_writes.hpp"
#include "content/assign.hpp"
#include "crdt/inspect.hpp"
#include "room/services.hpp"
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

/// Presence publishes a client ID before its first write, so a faster writer could take it and
/// block its owner for good. The ID is therefore reserved for the identity that shows it, unless
/// another one has already written under it. Returns the reserved IDs whose sessions are connected.
std::set<crdt::ClientId> reserve_shown_ids(const crdt::Update& update, std::string_view writer,
                                           ObjectState& state, const Presence& presence) {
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

/// Returns the update that `edit` makes in a copy of what `sight` shows.
Result<Bytes> edit_visible(const bus::Edit& edit, const EditOptions& options,
                           const access::Sight& sight, const ObjectState& state) {
  // The document would give up its own client ID if an update used it.
  crdt::ClientId client = state.doc->client() ^ 0x80000000U;
  while (state.is_retired(client) || state.head.holders.find(client) != nullptr) ++client;
  const std::unique_ptr<crdt::Doc> copy = visible_copy(state, sight);
  copy->continue_client(client);
  SYNCLINE_TRY_ASSIGN(made, apply_edit(*copy, edit, options));
  if (!made.empty()) SYNCLINE_TRY(crdt::check_root_kinds(*state.doc, made));
  return std::move(made);
}

/// Judges `edit` by making it in a copy of the document.
Result<Write> rehearse(const bus::Edit& edit, content::Grain grain, const Writer& writer,
                       const ObjectState& state, std::uint64_t memory_max) {
  std::vector<std::string> warnings;
  content::WriteLog log;
  content::MoveLog moves;
  const EditOptions options{grain, memory_max, &warnings, &log, &moves};
  SYNCLINE_TRY_ASSIGN(made, writer.sight != nullptr
                                ? edit_visible(edit, options, *writer.sight, state)
                                : rehearse_edit(*state.doc, edit, options));
  // Even an empty edit would open its root, which fixes the root's kind for all clients.
  if (made.empty())
    return Write{.judgement = Write::unchanged().judgement, .warnings = std::move(warnings)};
  SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(made));
  crdt::Tentative& marks = log.tentative;
  marks.moves = content::moves_of(moves.entries());
  // The operations of a longer edit may insert a record before they remove it.
  marks.lists_all_moves = edit.ops.size() == 1;
  if (auto refusal = judge_edit(update, *state.doc, state.head, state.authorship, writer, marks))
    return rejected_by(*std::move(refusal));
  if (writer.sight == nullptr) return Write{.judgement = {}, .edit = &edit, .grain = grain};
  const EqualMoves equal = find_equal_moves(update, *state.doc, state.authorship,
                                            crdt::unapplied_moves(*state.doc, marks.moves));
  auto credits = std::make_unique<Credits>(equal.units, state.authorship, writer.identity);
  return Write{.judgement = {.update = std::move(update), .credits = std::move(credits)},
               .warnings = std::move(warnings)};
}

}  // namespace

bus::UpdateRefused refusal_for(const Error& error) {
  bus::UpdateRefused out;
  out.code = error.code();
  out.reason = error.reason();
  out.message = error.message();
  out.correction = bus::Correction::kRebuild;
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

Write write_of_update(crdt::Update update, Writer writer, ObjectState& state,
                      const Presence& presence) {
  if (const access::ViewMark view = access::take_view_marks(update);
      view != access::kWholeView && view != access::mark_of(writer.sight))
    return Write::rejected(other_view(state.head.url, kPartialCopy));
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
  const auto judged = [&] {
    return judge(std::move(update), *state.doc, state.head, state.authorship, writer);
  };
  if (!writer.relayed || writer.plain) return {.judgement = judged()};
  Write write{.judgement = judged()};
  write.collected = collected_units(write.judgement.update, *state.doc);
  return write;
}

Result<Write> write_of_edit(const bus::Edit& edit, const Writer& writer, bool may_read,
                            const ObjectState& state, std::uint64_t memory_max) {
  if (writer.verdict.verdict != access::Verdict::kByPath && writer.sight == nullptr)
    return Write{.judgement = {}, .edit = &edit};
  Result<Write> write = rehearse(edit, content::Grain::kFine, writer, state, memory_max);
  const auto is_rejected = [](const Result<Write>& one) {
    return one.ok() && one->is(Judgement::Outcome::kRefused);
  };
  // The rules may allow replacing a value, but not editing its parts.
  if (is_rejected(write))
    if (Result<Write> whole = rehearse(edit, content::Grain::kWhole, writer, state, memory_max);
        !is_rejected(whole))
      write = std::move(whole);
  if (may_read || (write.ok() && write->is(Judgement::Outcome::kTaken))) return write;
  // Different answers to different failures would reveal the content.
  return Write::rejected({Code::kDenied, "denied",
                          std::string(writer.identity) + " may not write this to " +
                              state.head.url +
                              ", or the value is already there; details require read access"});
}

Result<Write> write_of_revert(const crdt::Doc& target, crdt::ClientId client, const Writer& writer,
                              const ObjectState& state) {
  const crdt::Doc& doc = *state.doc;
  while (crdt::clock_of(doc, client) > 0 || doc.writes_under(client) || state.is_retired(client))
    ++client;
  crdt::Doc copy({.client = client, .cleanup = false});
  copy.load_own_state(doc.encode_state_as_update_v1());
  Bytes made;
  const Handle listening =
      copy.on_update([&made](const Bytes& bytes, crdt::Transaction&) { made = bytes; });
  SYNCLINE_TRY(content::assign_roots(copy, target));
  if (made.empty()) return Write::unchanged();
  SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(made));
  if (writer.verdict.verdict == access::Verdict::kByPath)
    if (auto refusal = judge_edit(update, doc, state.head, state.authorship, writer))
      return rejected_by(*std::move(refusal));
  return Write{.judgement = {.update = std::move(update)}};
}

}  // namespace syncline::room
