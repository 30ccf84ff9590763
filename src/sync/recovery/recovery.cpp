#include "sync/recovery/recovery.hpp"

#include <algorithm>
#include <utility>

#include "access/view_mark.hpp"
#include "bus/incarnation.hpp"
#include "sync/recovery/foreseen_violations.hpp"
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

Recovery::Verdict verdict_for(const RebuildCause& cause, bool has_outdated_move) {
  if (has_outdated_move) return Recovery::Verdict::kAskHook;
  if (cause.is_due_to_drop()) return Recovery::Verdict::kRemake;
  return cause.is_due_to_rejection() ? Recovery::Verdict::kAskHook : Recovery::Verdict::kReport;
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
  if (!cause_.rejection) {
    cause_.rejection.emplace(why.code, why.reason, why.message);
    cause_.rule = why.rule;
  }
  cause_.last_event = RebuildCause::Event::kRejected;
  if (!entry.missing) return;
  if (!not_taken_back_) not_taken_back_.emplace();
  not_taken_back_->add(entry.refused_units);
}

bool Recovery::meets_rival(const crdt::Doc& doc, PendingEdits& edits,
                           const std::vector<bus::Part>& parts, const crdt::StateVector& accepted) {
  const crdt::IdSet tentative = edits.tentative();
  const std::vector<crdt::Move> moves = edits.moves();
  if (cause_.has_rival || (tentative.empty() && moves.empty())) return cause_.has_rival;
  cause_.has_rival = std::ranges::any_of(parts, [&](const bus::Part& part) {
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
  return cause_.has_rival;
}

Result<void> Recovery::set_id_map(const Value& reply) {
  const Value* const to = reply.is_object() ? reply.find("incarnation") : nullptr;
  if (to == nullptr || !to->is_string()) return {};
  const Value* const map = reply.find("map");
  const auto flag = [&reply](std::string_view name) {
    const Value* const value = reply.find(name);
    return value != nullptr && *value == Value(true);
  };
  Compaction compaction{.to = to->string(),
                        .restored = flag("restored"),
                        .rolled_back = flag("rolled_back"),
                        .lost = flag("lost")};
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
      std::exchange(cause_.is_compacted, replaced && bus::base_of(copy.position->incarnation) ==
                                                         bus::base_of(incarnation));
  // Without a reply to a request for the map, asking again at once could loop.
  if (cause_.is_compacted && (!compaction_ || compaction_->to != incarnation))
    return has_asked && !compaction_ ? Step::kAskLater : Step::kAskAgain;
  cause_.has_id_map = cause_.is_compacted && compaction_->ids;
  if (replaced && !cause_.is_compacted && (!is_whole || !cause_.rejection)) {
    cause_.rejection = Error(Code::kGone, "recreated", copy.url + " was deleted and made anew");
    cause_.last_event = RebuildCause::Event::kRecreated;
  }
  const bool was_replaced =
      std::exchange(cause_.is_replaced, replaced && !cause_.is_compacted && edits.is_durable());
  if (cause_.is_replaced && !was_replaced) return Step::kAskWhole;
  cause_.has_new_view =
      !copy.is_empty && access::view_of_copy(hub) != access::view_of_copy(copy.doc.state_vector());
  cause_.has_rival =
      !replaced && copy.position && meets_rival(copy.doc, edits, answer.missing, hub);
  const auto meets_tombstone = [&](const bus::Part& part) {
    const Result<crdt::Update> update = crdt::decode_update_v1(*part.update);
    return update.ok() && meets_unsent_tombstone(*update, copy.doc, hub);
  };
  // The hub would reject undone edits one by one, although they cancel out.
  const bool may_reject = answer.may_write != "all" || !answer.schema.is_null();
  cause_.has_undone_edit =
      !replaced && copy.position && !edits.empty() &&
      ((has_undone_edit(edits.outbox().entries(), hub) &&
        (is_whole || may_reject || must_cancel(copy.doc, edits, answer, hub))) ||
       std::ranges::any_of(answer.missing, meets_tombstone));
  if (cause_.is_compacted || (is_whole && !copy.is_empty)) return Step::kRebase;
  if (replaced || cause_.has_rival || cause_.has_undone_edit || cause_.has_new_view)
    return Step::kAskWhole;
  // A conflict hook must see this catch-up, and decides about the writes in removed records.
  if (copy.has_hook || answer.missing.size() < 2) return Step::kMerge;
  Queue queue = edits.outbox().edits();
  const SharedRejection lost = mark_logged_rejections(queue, answer, copy.url);
  if (!lost) return Step::kMerge;
  cause_.rejection = lost->error;
  cause_.last_event = RebuildCause::Event::kRejected;
  return Step::kAskWhole;
}

const crdt::StateVector* Recovery::clocks_to_weigh(const crdt::StateVector& hub) const {
  if (!cause_.merges_unseen_edits()) return nullptr;
  return cause_.has_id_map ? &compaction_->ids->clocks() : &hub;
}

RebaseOptions Recovery::rebase_options(const Copy& copy, const bus::Subscribed& answer,
                                       const crdt::Doc& hub, const Kept& confirmed) const {
  RebaseOptions options{
      .has_same_ids = copy.position ? copy.position->incarnation == answer.position.incarnation
                                    : cause_.has_new_view && copy.is_joining,
      .is_read_only = cause_.rejection && answer.may_write == "none",
      .confirmed = confirmed,
      .may_edit =
          [&copy](const content::TreeTouch& touch) {
            return copy.rights.check(touch, {touch.type->doc().client(), 0}, copy.doc, copy.url);
          },
      .has_hook = copy.has_hook,
      .is_shown = copy.rights.shown_in(access::view_of_copy(hub.state_vector()), copy.only)};
  options.outdated = rejection_of(cause_.why_outdated(copy.url));
  options.rejection = rejection_of(cause_.why_rejected(copy.url), cause_.rule);
  options.reported = reported_;
  // Each denial by the hub costs a rebuild, so the client applies that rule to the other edits.
  const bool is_denied = cause_.is_rejected_as("denied");
  if (is_denied && copy.rights.has_path_rules())
    options.is_denied = [&copy, rule = cause_.rule](const crdt::Update& update,
                                                    const crdt::Doc& doc) {
      return copy.rights.denies(rule, update, doc, copy.doc);
    };
  // A hook's decision or an undo may change what the hub gets, and a partial copy may lack values.
  const bool can_foresee = !copy.has_hook && !cause_.has_undone_edit && !cause_.has_new_view &&
                           !options.is_read_only &&
                           access::view_of_copy(hub.state_vector()) == access::kWholeView;
  if (can_foresee && cause_.is_rejected_as("schema") && answer.may_write == "all")
    options.foresee = [&copy, schema = answer.schema](Queue& edits, const crdt::Doc& state) {
      mark_foreseen_violations(edits, state, schema, copy.url);
    };
  if (can_foresee && is_denied)
    options.foresee = [&copy](Queue& edits, const crdt::Doc& state) {
      copy.rights.foresee_denials(edits, state, copy.url);
    };
  // Whoever has taken a client ID could derive the next one too. The new document's ID is random.
  if (cause_.is_rejected_as(kIdTaken)) options.shift = static_cast<std::uint32_t>(hub.client());
  if (cause_.is_compacted)
    options.shift = crdt::client_shift(copy.position->incarnation, compaction_->to);
  if (cause_.has_id_map) options.ids = &*compaction_->ids;
  if (cause_.has_id_map && compaction_->rolled_back)
    options.overruled = rejection_of(
        {Code::kConflict, bus::kCompacted,
         "an edit was undone because a restore of " + copy.url + " has changed the same value"});
  return options;
}

Recovery::Outcome Recovery::run(const Copy& copy, const bus::Subscribed& answer,
                                std::unique_ptr<crdt::Doc> hub, const Kept& confirmed,
                                const Queue& queue) {
  const RebaseOptions options = rebase_options(copy, answer, *hub, confirmed);
  Outcome out{.why = options.rejection->error};
  if (cause_.has_new_view && options.has_same_ids && !queue.empty() &&
      access::view_of_copy(hub->state_vector()) != access::kWholeView)
    out.unplaced = RejectedEntry{
        .why = Error(Code::kConflict, bus::kViewChanged,
                     "these edits of " + copy.url +
                         " may not have reached the hub, and their place has left the copy"),
        .changes = find_unplaced(confirmed, queue, *hub)};

  // A subscription ends the old channel, and with it the rejections that were still to come.
  Queue marked = queue;
  mark_logged_rejections(marked, answer, copy.url);
  out.rebased = rebase(copy.doc, std::move(hub), std::move(marked), options);
  const bool has_outdated_move =
      !cause_.rejection &&
      std::ranges::count(out.rebased.rejected, options.outdated, &RejectedEdits::why) > 0;
  out.cause = cause_.name(has_outdated_move);
  if (has_outdated_move) out.why = options.outdated->error;
  if (!remade_) out.verdict = verdict_for(cause_, has_outdated_move);
  const Error moved = moved_meanwhile("writes were", copy.url);
  const Error unplaced =
      cause_.has_rival && out.rebased.has_lost_source ? moved : cause_.why_undone(copy.url);
  for (Changes& group : split_groups(std::move(out.rebased.placeless)))
    out.losses.push_back({.why = unplaced, .changes = std::move(group)});
  for (Changes& group : split_groups(std::move(out.rebased.overtaken)))
    out.losses.push_back({.why = moved, .changes = std::move(group)});
  // A hub whose log goes on has lost nothing.
  if (!answer.complete) add_hub_losses(out, copy, confirmed, queue, options.has_same_ids);
  std::erase_if(out.losses, [](const RejectedEntry& loss) { return loss.changes.empty(); });
  const crdt::ClientId client = copy.doc.client();
  if (!cause_.is_compacted && !cause_.is_rejected_as(kIdTaken) &&
      out.rebased.doc->state_vector().get(client) == copy.doc.state_vector().get(client))
    out.rebased.doc->continue_client(copy.doc);

  remade_ = remade_ || std::ranges::any_of(queue, &Outbox::Entry::needs_new_ids);
  if (!options.has_same_ids) reported_ = {};
  cause_ = {};
  needs_download_ = false;
  not_taken_back_.reset();
  return out;
}

/// Adds the acknowledged content that a hub has lost because it was restored from a backup.
void Recovery::add_hub_losses(Outcome& out, const Copy& copy, const Kept& confirmed,
                              const Queue& queue, bool has_same_ids) const {
  crdt::Doc& hub = *out.rebased.doc;
  // An object that was created from another copy may have all that the hub had acknowledged.
  const auto is_lost = [&] {
    return copy.was_missing ||
           (cause_.is_replaced && compaction_ && compaction_->lost &&
            !hub.state_vector().covers(base_document(confirmed, 0)->state_vector()));
  };
  if (has_same_ids) {
    RejectedEntry& beyond = out.losses.emplace_back(
        find_beyond(confirmed, queue, copy.doc, hub, not_taken_back_.value_or(crdt::IdSet())));
    beyond.why = !beyond.lost ? out.why
                              : Error(out.why.code(), "lost",
                                      "the hub has lost part of " + copy.url +
                                          "; other clients may restore it, but the hub rejects it "
                                          "from this one: " +
                                          out.why.message());
  } else if (cause_.is_compacted ? compaction_->restored && !compaction_->ids : is_lost()) {
    crdt::Doc nothing({});
    const std::string message =
        cause_.is_compacted
            ? "the hub was restored to a state from before " + copy.url + " was compacted"
            : "the hub had lost " + copy.url +
                  ", and another object has since been created at that URL";
    out.losses.push_back(
        {.why = Error(Code::kGone, "lost", message),
         .changes = object::restorable_difference(cause_.is_compacted ? hub : nothing, copy.doc)});
    out.rebased.rejected.clear();  // The loss includes them.
  }
}

}  // namespace syncline::sync
