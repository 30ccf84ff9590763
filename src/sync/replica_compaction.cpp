// How a replica carries on after the hub has compacted its object, or has a rival of a queued
// creation.
//
// The replica takes the hub's state and reapplies each queued update through an ID map: the hub's,
// since a compaction gives every unit a new ID, or else the identity. What has lost its place
// becomes a rejected edit.
#include <algorithm>
#include <deque>
#include <iterator>
#include <utility>

#include "access/view_mark.hpp"
#include "base/log.hpp"
#include "bus/incarnation.hpp"
#include "content/rival.hpp"
#include "crdt/inspect.hpp"
#include "crdt/reapply.hpp"
#include "object/client_id.hpp"
#include "sync/replica.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {
namespace {

using Queue = std::deque<Outbox::Entry>;

/// As client_shift(), where the incarnation stays. Any constant other than 0 would do.
constexpr std::uint32_t kRivalShift = 0x9e3779b9;

struct Reapplied {
  /// The queue for the new document.
  std::vector<Outbox::Entry> queue;
  /// The writes that the new document lacks, apart from rejected ones.
  Changes lost;
  /// The queue's marks, and what has reapplied it. Null without an ID map.
  std::unique_ptr<crdt::Tentative> marks;
  std::unique_ptr<crdt::Reapplier> reapplier;
};

/// Whether `update` deletes something that the hub had kept, and that `doc` may lack because it is
/// hidden now. Reapplying such a deletion would do nothing.
bool deletes_masked(const crdt::Update& update, const crdt::IdMap& ids, const crdt::Doc& doc) {
  const auto is_shown = [&doc](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit == nullptr) return true;
    return unit->key ? !crdt::value_at(doc, unit->parent, *unit->key)->deleted : !unit->is_gc();
  };
  for (const auto& [client, ranges] : update.deletes.ranges())
    for (const crdt::IdSet::Range& range : ranges)
      for (const crdt::IdMap::Run& run : ids.runs_in({client, range.clock, range.length}))
        if (!crdt::all_parts(doc, crdt::IdRange{run.to.client, run.to.clock, run.length}, is_shown))
          return true;
  return false;
}

/// Reapplies the entries of `queue` that the hub has not rejected on `doc`.
Reapplied reapply_queue(const Queue& queue, crdt::Doc& before, crdt::Doc& doc,
                        const crdt::IdMap& ids, std::uint32_t shift) {
  Reapplied out;
  out.marks = std::make_unique<crdt::Tentative>();
  crdt::Tentative& marks = *out.marks;
  for (const Outbox::Entry& entry : queue) marks.add(entry.tentative);
  out.reapplier = std::make_unique<crdt::Reapplier>(
      before, doc, ids, shift, marks.units, [&](crdt::ID ours, crdt::SharedType& rival) {
        return content::yield_to(rival, before, ours, marks);
      });
  crdt::Reapplier& reapplier = *out.reapplier;
  // This includes acknowledged units that the hub lost when it was restored from a backup.
  crdt::IdSet written;
  const crdt::StateVector clocks = before.state_vector();
  for (const auto& [client, clock] : clocks.clocks())
    if (const crdt::Clock known = ids.clocks().get(client); known < clock)
      written.add(client, known, clock - known);
  for (const Outbox::Entry& entry : queue) {
    crdt::Update update = decoded(*entry.update);
    for (const auto& [client, structs] : update.structs) {
      const crdt::Clock from = structs.front().id.clock;
      const std::uint64_t length = structs.back().id.clock + structs.back().length - from;
      entry.refused ? written.remove(client, from, length) : written.add(client, from, length);
    }
    if (entry.refused) continue;
    if (Bytes again = reapplier.reapply(std::move(update)); !again.empty())
      out.queue.push_back({.update = share(std::move(again)),
                           .changes = entry.changes,
                           .tentative = reapplier.translate(entry.tentative)});
  }
  if (const crdt::IdSet lost = reapplier.lost(written); !lost.empty())
    out.lost = object::restorable_difference(*without(before, lost), before);
  return out;
}

}  // namespace

bool Replica::brings_rival(const std::vector<bus::Part>& parts) {
  const crdt::IdSet tentative = outbox_.tentative();
  return !tentative.empty() && std::ranges::any_of(parts, [&](const bus::Part& part) {
    const Result<crdt::Update> update = crdt::decode_update_v1(*part.update);
    return update.ok() && crdt::has_rival_creation(live_->doc(), *update, tentative);
  });
}

void Replica::request_id_map() {
  // The room answers in order, so the reply comes before that to the subscription.
  context_->request(
      bus::IdMapRequest{.url = url_, .incarnation = position_->incarnation}, Repeat::kNo,
      [weak = weak_from_this(), attempt = attempt_](const Result<Answer>& answer) {
        const auto self = weak.lock();
        const auto* const reply =
            answer.ok() ? std::get_if<bus::ValueReply>(&answer->body) : nullptr;
        if (!self || self->attempt_ != attempt || !reply || !reply->value.is_object()) return;
        const Value* const to = reply->value.find("incarnation");
        const Value* const map = reply->value.find("map");
        const Value* const restored = reply->value.find("restored");
        if (to == nullptr || !to->is_string()) return;
        Compaction compaction{.to = to->string(),
                              .ids = std::nullopt,
                              .restored = restored != nullptr && *restored == Value(true)};
        if (map != nullptr && map->kind() == Value::Kind::kBinary) {
          Result<crdt::IdMap> ids = crdt::IdMap::decode(map->binary());
          if (!ids.ok()) return log::warning("sync", self->url_ + ": " + ids.error().message());
          compaction.ids = *std::move(ids);
        }
        self->compaction_ = std::make_unique<Compaction>(std::move(compaction));
      });
}

Result<void> Replica::follow_compaction(const bus::Subscribed& subscribed) {
  auto doc = std::make_unique<crdt::Doc>(
      crdt::DocOptions{.client = object::draw_client_id(context_->random()), .cleanup = false});
  for (const bus::Part& part : subscribed.missing) {
    SYNCLINE_TRY_ASSIGN(applied, doc->apply_update_v1(*part.update));
    if (applied.pending) return Error(Code::kMalformed, "the hub sent an incomplete state");
  }
  const SharedBytes hub_state = journal_ ? share(doc->encode_state_as_update_v1()) : nullptr;
  const std::unique_ptr<Compaction> compaction = std::move(compaction_);
  Queue queue = outbox_.take();
  if (view_changed_ && compaction->ids &&
      access::view_of_copy(doc->state_vector()) != access::kWholeView)
    for (Outbox::Entry& entry : queue)
      entry.refused =
          entry.refused || deletes_masked(decoded(*entry.update), *compaction->ids, *doc);
  crdt::Doc& before = live_->doc();

  Reapplied reapplied;
  const bool merges = std::exchange(has_rival_, false);
  Error why_lost =
      merges ? Error(Code::kConflict, bus::kCreatedMeanwhile,
                     "writes were undone because another client has removed their place in " + url_)
             : Error(Code::kConflict, bus::kCompacted,
                     "writes were undone because their place is gone or hidden since " + url_ +
                         " was compacted");
  if (compaction->ids) {
    reapplied = reapply_queue(
        queue, before, *doc, *compaction->ids,
        merges ? kRivalShift : crdt::client_shift(position_->incarnation, compaction->to));
  } else if (compaction->restored) {
    reapplied.lost = object::restorable_difference(*doc, before);
    why_lost = Error(Code::kGone, "lost",
                     "the hub was restored to a state from before " + url_ + " was compacted");
  }
  // Entries that the hub has rejected, or that it can no longer translate.
  const bool too_old = !compaction->ids && !compaction->restored;
  Error why_rejected = std::exchange(refused_, std::nullopt).value_or(why_lost);
  if (too_old)
    why_rejected = Error(Code::kConflict, bus::kCompacted,
                         url_ + " was compacted too often since this copy was in sync");
  std::uint64_t rejected_count = 0;
  Kept kept = std::exchange(before_, std::nullopt).value_or(Kept());
  kept.queue.clear();
  for (const Outbox::Entry& entry : queue) {
    if (too_old || (entry.refused && compaction->ids)) {
      rejected_count += entry.changes;
      kept.queue.push_back({.relayed = entry.relayed, .update = entry.update});
    } else {
      kept.base.push_back(entry.update);
    }
  }
  Changes rejected = journal_ && rejected_count > 0 ? find_unsent(kept) : Changes();

  compacted_ = room_went_back_ = missing_ = view_changed_ = false;
  want_ = Want::kResume;
  position_ = subscribed.position;
  rebuild_cause_.clear();
  not_taken_back_.reset();
  if (!merges) authors_ = {};
  // Entries that needed no update count as settled, ahead of earlier ones.
  stand_ins_ = made_;
  requeue(reapplied.queue);
  const auto self = shared_from_this();
  const Journal::Batch batch(journal_);
  if (journal_) {
    std::vector<JournalEntry> entries{Reset{.position = position_->seq, .state = hub_state}};
    std::ranges::move(queued(), std::back_inserter(entries));
    keep(std::move(entries));
  }
  object::IdTranslation translate;
  if (reapplied.reapplier) translate = [&](crdt::ID id) { return reapplied.reapplier->new_id(id); };
  live_->replace(std::move(doc), merges ? "rebuilt" : bus::kCompacted, translate);

  const auto report = [this](Changes changes, std::uint64_t count, const Error& why) {
    if (context_ == nullptr) return;
    if (!changes.empty() && journal_) return park(std::move(changes), why);
    if (count > 0 && !journal_)
      context_->on_refused(*this, Error(why.code(), std::string(why.reason()),
                                        why.message() + " (" + changes_text(count) + " undone)"));
  };
  const std::size_t lost_count = reapplied.lost.size();
  report(std::move(rejected), rejected_count, why_rejected);
  report(std::move(reapplied.lost), lost_count, why_lost);
  report_unplaced(why_lost);
  return {};
}

}  // namespace syncline::sync
