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

double number_in(const std::optional<crdt::Element>& member) {
  const Value value = member ? crdt::to_json(*member) : Value();
  return value.is_number() ? value.number() : 0;
}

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

std::optional<double> RejectedAmounts::stored(const Part& part) const {
  crdt::SharedType* const counter = counter_of(part, doc_);
  if (counter == nullptr) return std::nullopt;
  return number_in(crdt::Map(*counter).get(part.key));
}

void RejectedAmounts::note_removals(const crdt::Update& update) {
  if (amounts_.empty() || update.deletes.empty()) return;
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& item : structs)
      if (const std::optional<Part> part = part_of(item); part && amounts_.contains(*part))
        amounts_[*part].last = {client, item.id.clock + item.length - 1};
  for (auto& [part, amount] : amounts_)
    if (update.deletes.contains(amount.last)) {
      amount.rejected = amount.undone = 0;
      amount.is_subtracted = false;
    }
}

void RejectedAmounts::note_restore(const crdt::Update& update, const crdt::IdSet& totals,
                                   const crdt::Doc& base, const crdt::StateVector& known) {
  // The total that the hub had last, if `item` is that or the first to overwrite it.
  const auto last_of_hub = [&](const crdt::Struct& item) -> std::optional<double> {
    if (item.id.clock < known.get(item.id.client)) return total_in(item);
    const crdt::UnitView unit = *crdt::unit_at(before_, item.id);
    const std::optional<crdt::UnitView> old = crdt::value_at(base, unit.parent, *unit.key);
    if (!old || !update.deletes.contains({old->id.client, old->end() - 1})) return std::nullopt;
    return number_in(crdt::live_element_at(base, {old->id.client, old->end() - 1}));
  };
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& item : structs) {
      const std::optional<Part> part = totals.contains(item.id) ? part_of(item) : std::nullopt;
      const std::optional<double> now = part ? stored(*part) : std::nullopt;
      const std::optional<double> last = now ? last_of_hub(item) : std::nullopt;
      if (!last) continue;
      Amount& amount = amounts_[*part];
      amount.shares[*last] = amount.rejected = amount.undone = *last - *now;
    }
}

void RejectedAmounts::reject(const crdt::Update& update, const crdt::IdSet& totals) {
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& item : structs) {
      const std::optional<Part> part = totals.contains(item.id) ? part_of(item) : std::nullopt;
      const std::optional<double> accepted = part ? stored(*part) : std::nullopt;
      if (!accepted) continue;
      Amount& amount = amounts_[*part];
      amount.rejected = total_in(item) - *accepted;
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
      amount.is_subtracted = share != amount.undone;
    }
}

Changes RejectedAmounts::subtracted() const {
  if (amounts_.empty()) return {};
  const std::unique_ptr<crdt::Doc> with = without(doc_, {});
  // A part of its own, which no later rejection or addition changes.
  const std::string suffix = "." + std::to_string(doc_.client());
  for (const auto& [part, amount] : amounts_)
    if (crdt::SharedType* const counter = amount.is_subtracted ? counter_of(part, *with) : nullptr)
      crdt::Map(*counter).set(part.key + suffix, Value(amount.rejected - amount.undone));
  return object::restorable_difference(doc_, *with);
}

}  // namespace syncline::sync
