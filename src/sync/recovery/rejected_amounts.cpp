#include "sync/recovery/rejected_amounts.hpp"

#include "crdt/inspect.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {
namespace {

/// Returns the counter in `doc` that has `part`, or null if it is gone.
crdt::SharedType* counter_of(const auto& part, crdt::Doc& doc) {
  return part.holder ? crdt::live_type_at(doc, *part.holder)
                     : &object::open_root(doc, part.root, crdt::TypeKind::kMap);
}

/// REQUIRES: part_of() has a result for `item`.
double total_in(const crdt::Struct& item) { return item.content().values.back().number(); }

}  // namespace

std::optional<RejectedAmounts::Part> RejectedAmounts::part_of(const crdt::Struct& item) const {
  if (item.kind != crdt::StructKind::kAny) return std::nullopt;
  const std::optional<crdt::UnitView> unit = crdt::unit_at(before_, item.id);
  if (!unit || !unit->key || !item.content().values.back().is_number()) return std::nullopt;
  Part part{.root = std::string(unit->parent.root), .key = std::string(*unit->key)};
  if (unit->parent.holder) part.holder = new_id_(*unit->parent.holder);
  if (unit->parent.holder && !part.holder) return std::nullopt;
  return part;
}

void RejectedAmounts::note_removals(const crdt::Update& update) {
  if (amounts_.empty() || update.deletes.empty()) return;
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& item : structs)
      if (const std::optional<Part> part = part_of(item); part && amounts_.contains(*part))
        amounts_[*part].last = {client, item.id.clock + item.length - 1};
  for (auto& [part, amount] : amounts_)
    if (update.deletes.contains(amount.last)) {
      amount.rejected = 0;
      amount.is_subtracted = false;
    }
}

void RejectedAmounts::reject(const crdt::Update& update, const crdt::IdSet& totals) {
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& item : structs) {
      const std::optional<Part> part = totals.contains(item.id) ? part_of(item) : std::nullopt;
      crdt::SharedType* const counter = part ? counter_of(*part, doc_) : nullptr;
      if (counter == nullptr) continue;
      const std::optional<crdt::Element> stored = crdt::Map(*counter).get(part->key);
      const Value accepted = stored ? crdt::to_json(*stored) : Value();
      Amount& amount = amounts_[*part];
      amount.rejected = total_in(item) - (accepted.is_number() ? accepted.number() : 0);
      amount.is_subtracted = false;
      amount.last = {client, item.id.clock + item.length - 1};
      amount.shares[total_in(item)] = amount.rejected;
    }
}

void RejectedAmounts::correct(crdt::Update& update, const crdt::IdSet& totals) {
  if (amounts_.empty()) return;
  for (auto& [client, structs] : update.structs)
    for (crdt::Struct& item : structs) {
      const std::optional<Part> part = part_of(item);
      const auto found = part ? amounts_.find(*part) : amounts_.end();
      if (found == amounts_.end()) continue;
      Amount& amount = found->second;
      amount.last = {client, item.id.clock + item.length - 1};
      // Only an undo or a redo writes a part without adding to it.
      double& share = amount.shares[total_in(item)];
      totals.contains(item.id) ? share = amount.rejected : amount.rejected = share;
      std::vector<Value> values = item.content().values;
      values.back() = values.back().number() - share;
      item.set_values(values);
      amount.is_subtracted = share != 0;
    }
}

Changes RejectedAmounts::subtracted() const {
  if (amounts_.empty()) return {};
  const std::unique_ptr<crdt::Doc> with = without(doc_, {});
  // A part of its own, which no later rejection or addition changes.
  const std::string suffix = "." + std::to_string(doc_.client());
  for (const auto& [part, amount] : amounts_)
    if (crdt::SharedType* const counter = amount.is_subtracted ? counter_of(part, *with) : nullptr)
      crdt::Map(*counter).set(part.key + suffix, Value(amount.rejected));
  return object::restorable_difference(doc_, *with);
}

}  // namespace syncline::sync
