#include "sync/recovery/recovery.hpp"

#include <algorithm>
#include <utility>

#include "access/view_mark.hpp"
#include "bus/incarnation.hpp"
#include "sync/recovery/overtaken_groups.hpp"
#include "sync/recovery/overtaken_writes.hpp"
#include "sync/recovery/undone_edits.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {
namespace {

constexpr std::string_view kIdTaken = "client_id_taken";

SharedRejection rejection_of(Error error, std::string rule = {}) {
  return std::make_shared<const Rejection>(Rejection{std::move(error), std::move(rule)});
}

/// In another view, the parts that a mover lacked may have been hidden.
Error why_outdated(const std::string& url, bool view_changed) {
  if (!view_changed) return moved_meanwhile("a move was", url);
  return {Code::kDenied, "hidden",
          "an edit was undone because the value that it moves or replaces in " + url +
              " has parts that its author did not see"};
}

/// Whether the undone `edits` are worth a rebuild, which detaches editors. `clocks` are the hub's.
bool must_cancel(const crdt::Doc& doc, const PendingEdits& edits, const bus::Subscribed& answer,
                 const crdt::StateVector& clocks) {
  if (!doc.state_vector().covers(clocks)) return true;
  const std::unique_ptr<crdt::Doc> hub = base_document(edits.confirmed(), 0);
  for (const bus::Part& part : answer.missing)
    if (!hub->apply_update_v1(*part.update).ok()) return true;
  return endangers_others(edits.outbox().entries(), doc, *hub);
}

}  // namespace

void Recovery::note_rejection(Outbox::Entry& entry, const bus::UpdateRefused& why,
                              crdt::IdSet units) {
  const bool is_about_ids = why.reason == kIdTaken || why.reason == "gap";
  // Under new IDs, an import would be there twice once its authors deliver it.
  entry.needs_new_ids = is_about_ids && !remade_ && !entry.relayed;
  entry.refused = !entry.needs_new_ids;
  entry.refused_units = std::move(units);
  if (entry.refused && why.reason != "depends_on_refused")
    entry.rejection = rejection_of({why.code, why.reason, why.message}, why.rule);
  if (!refused_) {
    refused_.emplace(why.code, why.reason, why.message);
    refusing_rule_ = why.rule;
  }
  rebuild_cause_ = "refused";
  if (!entry.missing) return;
  if (!not_taken_back_) not_taken_back_.emplace();
  not_taken_back_->add(entry.refused_units);
}

bool Recovery::meets_rival(const crdt::Doc& doc, PendingEdits& edits,
                           const std::vector<bus::Part>& parts, const crdt::StateVector& accepted) {
  const crdt::IdSet tentative = edits.tentative();
  const std::vector<crdt::Move> moves = edits.moves();
  if (has_rival_ || (tentative.empty() && moves.empty())) return has_rival_;
  has_rival_ = std::ranges::any_of(parts, [&](const bus::Part& part) {
    const Result<crdt::Update> update = crdt::decode_update_v1(*part.update);
    if (!update.ok()) return false;
    // Until the hub's rejection, the record would be there twice.
    // At a catch-up, a mere removal counts too: only a rebuild reports the writes before the move.
    const bool may_take = !update->structs.empty() || !accepted.clocks().empty();
    const auto loses_source = [&](const crdt::Move& move) {
      return may_take && update->deletes.contains(move.from) &&
             move.to.clock >= accepted.get(move.to.client);
    };
    return std::ranges::any_of(moves, loses_source) ||
           (!tentative.empty() && (crdt::has_rival_creation(doc, *update, tentative) ||
                                   crdt::has_removed_rival(doc, *update, tentative)));
  });
  return has_rival_;
}

Result<void> Recovery::set_id_map(const Value& reply) {
  const Value* const to = reply.is_object() ? reply.find("incarnation") : nullptr;
  if (to == nullptr || !to->is_string()) return {};
  const Value* const map = reply.find("map");
  const Value* const restored = reply.find("restored");
  Compaction compaction{.to = to->string(),
                        .restored = restored != nullptr && *restored == Value(true)};
  if (map != nullptr && map->kind() == Value::Kind::kBinary) {
    SYNCLINE_TRY_ASSIGN(ids, crdt::IdMap::decode(map->binary()));
    compaction.ids = std::move(ids);
  }
  compaction_ = std::move(compaction);
  return {};
}

Recovery::Step Recovery::plan(const Copy& copy, const bus::Subscribed& answer,
                              const crdt::StateVector& hub, PendingEdits& edits, bool is_whole) {
  const std::string& incarnation = answer.position.incarnation;
  const bool replaced = copy.position && copy.position->incarnation != incarnation;
  const bool has_asked =
      std::exchange(compacted_, replaced && bus::base_of(copy.position->incarnation) ==
                                                bus::base_of(incarnation));
  // Without a reply to a request for the map, asking again at once could loop.
  if (compacted_ && (!compaction_ || compaction_->to != incarnation))
    return has_asked && !compaction_ ? Step::kAskLater : Step::kAskAgain;
  if (replaced && !compacted_ && (!is_whole || !refused_)) {
    refused_ = Error(Code::kGone, "recreated", copy.url + " was deleted and made anew");
    rebuild_cause_ = "recreated";
  }
  view_changed_ =
      !copy.is_empty && access::view_of_copy(hub) != access::view_of_copy(copy.doc.state_vector());
  has_rival_ = !replaced && copy.position && meets_rival(copy.doc, edits, answer.missing, hub);
  const auto meets_tombstone = [&](const bus::Part& part) {
    const Result<crdt::Update> update = crdt::decode_update_v1(*part.update);
    return update.ok() && meets_unsent_tombstone(*update, copy.doc, hub);
  };
  has_undone_edit_ = !replaced && copy.position && !edits.empty() &&
                     ((has_undone_edit(edits.outbox().entries(), hub) &&
                       (is_whole || must_cancel(copy.doc, edits, answer, hub))) ||
                      std::ranges::any_of(answer.missing, meets_tombstone));
  if (compacted_ || (is_whole && !copy.is_empty)) return Step::kRebase;
  if (replaced || has_rival_ || has_undone_edit_ || view_changed_) return Step::kAskWhole;
  // A conflict hook must see this catch-up, and decides about the writes in removed records.
  if (copy.has_hook || answer.missing.size() < 2) return Step::kMerge;
  Queue queue = edits.outbox().edits();
  const SharedRejection lost = mark_logged_rejections(queue, answer, copy.url);
  if (!lost) return Step::kMerge;
  refused_ = lost->error;
  rebuild_cause_ = "refused";
  return Step::kAskWhole;
}

const crdt::StateVector* Recovery::clocks_to_weigh(const crdt::StateVector& hub) const {
  if (compacted_ && compaction_->ids) return &compaction_->ids->clocks();
  return has_rival_ || (has_undone_edit_ && !refused_) ? &hub : nullptr;
}

Error Recovery::why_undone(const std::string& url) const {
  if (has_rival_)
    return {Code::kConflict, bus::kCreatedMeanwhile,
            "writes were undone because another client has removed their place in " + url};
  if (has_undone_edit_ && !refused_) return moved_meanwhile("writes were", url);
  if (!compacted_)
    return refused_.value_or(
        Error(Code::kConflict, "rebuilt", "this copy of " + url + " had to be rebuilt"));
  return {Code::kConflict, bus::kCompacted,
          compaction_->ids ? "writes were undone because their place is gone or hidden since " +
                                 url + " was compacted"
                           : url + " was compacted too often since this copy was in sync"};
}

Recovery::Outcome Recovery::run(const Copy& copy, const bus::Subscribed& answer,
                                std::unique_ptr<crdt::Doc> hub, const Kept& confirmed,
                                const Queue& queue) {
  RebaseOptions options{
      .has_same_ids = copy.position ? copy.position->incarnation == answer.position.incarnation
                                    : view_changed_ && copy.is_joining,
      .is_read_only = refused_ && answer.may_write == "none",
      .confirmed = confirmed,
      .may_edit =
          [&copy](const content::TreeTouch& touch) {
            return copy.rights.check(touch, {touch.type->doc().client(), 0}, copy.doc, copy.url);
          },
      .has_hook = copy.has_hook,
      .is_shown = copy.rights.shown_in(access::view_of_copy(hub->state_vector()), copy.only)};
  // Each denial by the hub costs a rebuild, so the client applies that rule to the other edits.
  const bool is_denied = refused_ && refused_->reason() == "denied";
  if (is_denied && copy.rights.has_path_rules())
    options.is_denied = [&](const crdt::Update& update, const crdt::Doc& doc) {
      return copy.rights.denies(options.rejection->rule, update, doc, copy.doc);
    };
  // A hook's decision or an undo may change what the hub gets, and a partial copy may lack values.
  if (is_denied && !copy.has_hook && !has_undone_edit_ && !view_changed_ && !options.is_read_only &&
      access::view_of_copy(hub->state_vector()) == access::kWholeView)
    options.foresee = [&copy](Queue& edits, const crdt::Doc& state) {
      copy.rights.foresee_denials(edits, state, copy.url);
    };
  const bool is_id_taken = refused_ && refused_->reason() == kIdTaken;
  // Whoever has taken a client ID could derive the next one too. The new document's ID is random.
  if (is_id_taken) options.shift = static_cast<std::uint32_t>(hub->client());
  Outcome out{.cause = std::exchange(rebuild_cause_, {}), .why = why_undone(copy.url)};
  if (out.cause.empty()) out.cause = view_changed_ ? bus::kViewChanged : "rebuilt";
  if (compacted_) {
    out.cause = bus::kCompacted;
    options.ids = compaction_->ids ? &*compaction_->ids : nullptr;
    options.shift = crdt::client_shift(copy.position->incarnation, compaction_->to);
  }
  if (refused_ && (!compacted_ || options.ids != nullptr)) {
    out.why = *refused_;
    if (!remade_) out.verdict = Verdict::kAskHook;
  }
  if (out.cause == kDropped && !remade_) out.verdict = Verdict::kRemake;
  if (view_changed_ && options.has_same_ids && !queue.empty() &&
      access::view_of_copy(hub->state_vector()) != access::kWholeView)
    out.unplaced = ParkedEdit{
        .why = Error(Code::kConflict, bus::kViewChanged,
                     "these edits of " + copy.url +
                         " may not have reached the hub, and their place has left the copy"),
        .changes = find_unplaced(confirmed, queue, *hub)};

  options.outdated = rejection_of(why_outdated(copy.url, view_changed_));
  options.rejection = rejection_of(out.why, std::exchange(refusing_rule_, {}));
  options.reported = options.has_same_ids ? reported_ : std::exchange(reported_, {});
  // A subscription ends the old channel, and with it the rejections that were still to come.
  Queue marked = queue;
  mark_logged_rejections(marked, answer, copy.url);
  out.rebased = rebase(copy.doc, std::move(hub), std::move(marked), options);
  if (!refused_ &&
      std::ranges::count(out.rebased.rejected, options.outdated, &RejectedEdits::why) > 0) {
    out.why = options.outdated->error;
    if (!remade_) out.verdict = Verdict::kAskHook;
    if (!compacted_ && !view_changed_) out.cause = "refused";
  }
  const Error moved = moved_meanwhile("writes were", copy.url);
  const Error unplaced = has_rival_ && out.rebased.has_lost_source ? moved : why_undone(copy.url);
  for (Changes& group : split_groups(std::move(out.rebased.placeless)))
    out.losses.push_back({.why = unplaced, .changes = std::move(group)});
  for (Changes& group : split_groups(std::move(out.rebased.overtaken)))
    out.losses.push_back({.why = moved, .changes = std::move(group)});
  // A hub whose log goes on has lost nothing.
  if (!answer.complete) add_hub_losses(out, copy, confirmed, queue, options.has_same_ids);
  std::erase_if(out.losses, [](const ParkedEdit& loss) { return loss.changes.empty(); });
  const crdt::ClientId client = copy.doc.client();
  if (!compacted_ && !is_id_taken &&
      out.rebased.doc->state_vector().get(client) == copy.doc.state_vector().get(client))
    out.rebased.doc->continue_client(copy.doc);

  remade_ = remade_ || std::ranges::any_of(queue, &Outbox::Entry::needs_new_ids);
  compacted_ = has_rival_ = has_undone_edit_ = view_changed_ = needs_download_ = false;
  refused_.reset();
  not_taken_back_.reset();
  return out;
}

/// Adds the acknowledged content that a hub has lost because it was restored from a backup.
void Recovery::add_hub_losses(Outcome& out, const Copy& copy, const Kept& confirmed,
                              const Queue& queue, bool has_same_ids) const {
  crdt::Doc& hub = *out.rebased.doc;
  if (has_same_ids) {
    ParkedEdit& beyond = out.losses.emplace_back(
        find_beyond(confirmed, queue, copy.doc, hub, not_taken_back_.value_or(crdt::IdSet())));
    beyond.why = !beyond.lost ? out.why
                              : Error(out.why.code(), "lost",
                                      "the hub has lost part of " + copy.url +
                                          "; other clients may restore it, but the hub rejects it "
                                          "from this one: " +
                                          out.why.message());
  } else if (compacted_ ? compaction_->restored && !compaction_->ids : copy.was_missing) {
    crdt::Doc nothing({});
    const std::string message =
        compacted_ ? "the hub was restored to a state from before " + copy.url + " was compacted"
                   : "the hub had lost " + copy.url +
                         ", and another object has since been created at that URL";
    out.losses.push_back(
        {.why = Error(Code::kGone, "lost", message),
         .changes = object::restorable_difference(compacted_ ? hub : nothing, copy.doc)});
    out.rebased.rejected.clear();  // The loss includes them.
  }
}

}  // namespace syncline::sync
