// Finds where the structs of an update attach to a document that has not applied it.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "crdt/inspect.hpp"

namespace syncline::crdt {

/// Follows the origins of an update's units back to the document. It visits each struct once.
class Ancestry {
 public:
  Ancestry(const Doc& doc, const Update& update) : doc_(doc), update_(update) {}

  /// Returns the first struct in the chain of origins that leads to `item`. Its own origin, if any,
  /// is not in the update, or does not pass `follows`.
  const Struct& first_of(const Struct& item, FunctionRef<bool(ID)> follows) {
    std::vector<const Struct*> passed;
    const Struct* at = &item;
    // A cycle ends at a struct that was passed.
    while (first_.emplace(at, at).second) {
      passed.push_back(at);
      const Struct* const before = at->origin ? new_struct(*at->origin) : nullptr;
      if (before == nullptr || !follows(*at->origin)) break;
      at = before;
    }
    at = first_.at(at);
    for (const Struct* one : passed) first_[one] = at;
    return *at;
  }

 private:
  const Struct* new_struct(ID id) const {
    const auto found = update_.structs.find(id.client);
    if (found == update_.structs.end() || id.clock < clock_of(doc_, id.client)) return nullptr;
    const auto next = std::ranges::upper_bound(found->second, id.clock, {},
                                               [](const Struct& one) { return one.id.clock; });
    if (next == found->second.begin()) return nullptr;
    const Struct& holder = *std::prev(next);
    return holder.is_item() && id.clock < holder.id.clock + holder.length ? &holder : nullptr;
  }

  const Doc& doc_;
  const Update& update_;
  std::map<const Struct*, const Struct*> first_;
};

/// Returns the last value in `doc` of the key that `first` writes, if it writes one.
inline std::optional<UnitView> last_value(const Doc& doc, const Struct& first) {
  if (first.origin) {
    const std::optional<UnitView> seen = unit_at(doc, *first.origin);
    return seen && seen->key ? value_at(doc, seen->parent, *seen->key) : std::nullopt;
  }
  const std::optional<std::string_view> key = first.key();
  if (!key) return std::nullopt;
  return value_at(doc, {.root = first.root().value_or(""), .holder = first.holder}, *key);
}

}  // namespace syncline::crdt
