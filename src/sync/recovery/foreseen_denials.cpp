#include "sync/recovery/foreseen_denials.hpp"

#include <algorithm>

#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Whether `update` writes only members that are still as its author saw them.
bool writes_current_members(const crdt::Update& update, const access::Touches& touches,
                            const crdt::Doc& hub) {
  const auto is_current = [&](const access::Touch& touch) {
    if (!touch.entry || !is_json_container(touch.node.type, hub)) return false;
    const auto value = crdt::value_at(hub, touch.node.type, touch.node.step->key);
    return !value || value->deleted ||
           update.deletes.contains({value->id.client, value->end() - 1});
  };
  const auto is_live = [](const crdt::UnitView* unit, const crdt::IdRange&) {
    return unit != nullptr && !unit->deleted && !unit->is_gc();
  };
  return std::ranges::all_of(touches.touches, is_current) &&
         std::ranges::none_of(touches.structs, &access::NewStruct::gc) &&
         crdt::all_parts(hub, minus(update.deletes, units_of(update)), is_live);
}

/// Leaves of `update` only the use of its IDs.
void keep_only_ids(crdt::Update& update) {
  update.deletes = {};
  for (auto& [client, structs] : update.structs)
    for (crdt::Struct& one : structs)
      if (one.is_item()) one = {.id = one.id, .length = one.length};
}

}  // namespace

void mark_foreseen_denials(Queue& queue, const crdt::Doc& hub, const access::Foresight& rules,
                           const access::Authors& authors, const std::string& url) {
  const crdt::StateVector accepted = hub.state_vector();
  std::unique_ptr<crdt::Doc> doc;
  // Returns false if the verdicts on the later edits are uncertain.
  const auto judge = [&](Outbox::Entry& entry, const crdt::Update& update) {
    const access::Touches touches = access::trace(update, *doc, authors);
    const auto is_read = [&](const access::Touch& touch) {
      return rules.reads(access::place_of(*doc, touch.node));
    };
    const auto denial = rules.denial_of(update, touches, *doc, authors, url);
    // The schema or a rule of the hub may still reject it.
    if (!denial) return std::ranges::none_of(touches.touches, is_read);
    if (!entry.tentative.totals.empty() || !writes_current_members(update, touches, hub))
      return false;
    reject_as_foreseen(entry, denial->error, denial->rule);
    return true;
  };
  // What the rejected edits have written or deleted.
  crdt::IdSet undone;
  for (Outbox::Entry& entry : queue) {
    crdt::Update update = decoded(*entry.update);
    if (!is_own_whole_edit(entry)) return;
    if (has_reached(update, accepted)) continue;
    if (entry.refused && &entry == &queue.back()) return;
    if (!doc) doc = without(hub, {});
    if (!can_rehearse(entry, update, *doc) || stands_on(update, undone) ||
        overlap(update.deletes, undone) || (!entry.refused && !judge(entry, update)))
      return;
    if (entry.refused) {
      undone.add(units_of(update));
      undone.add(update.deletes);
      keep_only_ids(update);
    }
    doc->apply(std::move(update));
  }
}

bool is_own_whole_edit(const Outbox::Entry& entry) {
  return !entry.relayed && !entry.needs_new_ids && entry.refused_units.empty();
}

bool can_rehearse(const Outbox::Entry& entry, const crdt::Update& update, const crdt::Doc& doc) {
  return entry.tentative.restored.empty() && doc.unmet(update).empty() &&
         !crdt::has_rival_creation(doc, update, entry.tentative.units);
}

bool is_json_container(crdt::TypeView type, const crdt::Doc& doc) {
  for (; type.holder; type = crdt::unit_at(doc, *type.holder)->parent)
    if (crdt::live_type_at(doc, *type.holder) == nullptr ||
        (type.kind != crdt::TypeKind::kMap && type.kind != crdt::TypeKind::kArray))
      return false;
  return type.root == object::kDataRoot;
}

void reject_as_foreseen(Outbox::Entry& entry, const Error& error, const std::string& rule) {
  entry.refused = entry.is_separable = true;
  entry.rejection = std::make_shared<const Rejection>(
      Rejection{.error = error, .rule = rule, .is_foreseen = true});
}

}  // namespace syncline::sync
