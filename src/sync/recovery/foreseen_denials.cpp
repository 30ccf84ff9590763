#include "sync/recovery/foreseen_denials.hpp"

#include <algorithm>

#include "object/invalid_members.hpp"
#include "object/schema_guard.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Whether `hub` shows `type` in the JSON of the root "data".
bool is_json_container(crdt::TypeView type, const crdt::Doc& hub) {
  for (; type.holder; type = crdt::unit_at(hub, *type.holder)->parent)
    if (crdt::live_type_at(hub, *type.holder) == nullptr ||
        (type.kind != crdt::TypeKind::kMap && type.kind != crdt::TypeKind::kArray))
      return false;
  return type.root == object::kDataRoot;
}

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

/// Whether `update` certainly leaves all list elements at their indexes.
bool keeps_indexes(const crdt::Update& update, const crdt::Doc& hub) {
  const auto is_member = [](const crdt::UnitView* unit, const crdt::IdRange&) {
    return unit != nullptr && unit->key;
  };
  return object::writes_plain_members(update) && crdt::all_parts(hub, update.deletes, is_member);
}

void reject_as_foreseen(Outbox::Entry& entry, const Error& error, const std::string& rule = {}) {
  entry.refused = true;
  entry.rejection = std::make_shared<const Rejection>(
      Rejection{.error = error, .rule = rule, .is_foreseen = true});
}

/// Applies the edits that are not rejected to `doc`, which becomes a copy of `hub`. Before each,
/// `judge` may reject it, or return false to stop.
void rehearse_queue(Queue& queue, const crdt::Doc& hub, std::unique_ptr<crdt::Doc>& doc,
                    FunctionRef<bool(Outbox::Entry&, const crdt::Update&)> judge) {
  const crdt::StateVector accepted = hub.state_vector();
  // What the rejected edits have written or deleted.
  crdt::IdSet undone;
  for (Outbox::Entry& entry : queue) {
    crdt::Update update = decoded(*entry.update);
    if (entry.relayed || entry.needs_new_ids || !entry.refused_units.empty()) return;
    if (has_reached(update, accepted)) continue;
    if (entry.refused && &entry == &queue.back()) return;
    if (!doc) doc = without(hub, {});
    if (!entry.tentative.restored.empty() || !doc->unmet(update).empty() ||
        stands_on(update, undone) || overlap(update.deletes, undone) ||
        crdt::has_rival_creation(*doc, update, entry.tentative.units))
      return;
    if (!entry.refused && !judge(entry, update)) return;
    if (entry.refused) {
      undone.add(units_of(update));
      undone.add(update.deletes);
      keep_only_ids(update);
    }
    doc->apply(std::move(update));
  }
}

}  // namespace

void mark_foreseen_denials(Queue& queue, const crdt::Doc& hub, const access::Foresight& rules,
                           const access::Authors& authors, const std::string& url) {
  std::unique_ptr<crdt::Doc> doc;
  rehearse_queue(queue, hub, doc, [&](Outbox::Entry& entry, const crdt::Update& update) {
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
  });
}

void mark_foreseen_violations(Queue& queue, const crdt::Doc& hub, const Value& schema,
                              const std::string& url) {
  crdt::IdSet written;
  crdt::IdSet deleted;
  // A mere deletion overtakes the queue as soon as the hub has its units.
  crdt::IdSet awaited;
  bool has_candidate = false;
  for (const Outbox::Entry& entry : queue) {
    const crdt::Update update = decoded(*entry.update);
    // The paths in the reports would count the elements of this edit.
    if (entry.refused && !keeps_indexes(update, hub)) return;
    if (update.structs.empty()) awaited.add(update.deletes);
    written.add(units_of(update));
    deleted.add(update.deletes);
    if (!entry.refused && object::writes_plain_members(update)) has_candidate = true;
  }
  const auto frees_deletion = [&](const Outbox::Entry& entry) {
    return entry.refused && overlap(units_of(decoded(*entry.update)), awaited);
  };
  if (!has_candidate || std::ranges::any_of(queue, frees_deletion)) return;
  const Result<schema::Schema> compiled = schema::Schema::compile(schema);
  if (!compiled.ok()) return;
  std::unique_ptr<crdt::Doc> doc;
  std::optional<object::SchemaGuard> guard;
  rehearse_queue(queue, hub, doc, [&](Outbox::Entry& entry, const crdt::Update& update) {
    if (tree_of(*doc) == nullptr) return false;
    if (!guard) guard.emplace(*compiled).watch(*doc);
    // The hub will reject the previous edit, or the rebase may change this one.
    if (guard->violation() || !entry.tentative.units.empty() || !entry.tentative.moves.empty())
      return false;
    const auto violation = object::find_invalid_member(*compiled, update, *doc);
    if (!violation) return !overlap(units_of(update), awaited);
    // In one batch with the edit that overwrites it, an invalid value would be accepted.
    if (overlap(units_of(update), deleted) || stands_on(update, written) ||
        !entry.tentative.totals.empty())
      return false;
    reject_as_foreseen(entry, violation->error(url));
    return true;
  });
}

}  // namespace syncline::sync
