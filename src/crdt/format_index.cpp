#include "crdt/format_index.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "crdt/format_cursor.hpp"

namespace syncline::crdt {

FormatIndex::FormatIndex(const StructStore& store, const SequenceIndex& positions, Ref first)
    : store_(store), order_{&positions} {
  for (Ref ref = first; ref != kNone; ref = store[ref].right)
    if (is_live_format(store[ref])) add(ref);
}

void FormatIndex::add(Ref format) {
  const Item& item = store_[format];
  OfKey& formats =
      by_key_.try_emplace(format_key(store_, item), OfKey{Formats(order_), Formats(order_)})
          .first->second;
  formats.all.insert(formats.all.end(), format);
  if (format_value(store_, item) == nullptr) formats.nulls.insert(formats.nulls.end(), format);
}

void FormatIndex::remove(Ref format) {
  const auto found = by_key_.find(format_key(store_, store_[format]));
  if (found == by_key_.end()) return;
  found->second.all.erase(format);
  found->second.nulls.erase(format);
  if (found->second.all.empty()) by_key_.erase(found);
}

Attributes FormatIndex::attributes_behind(Ref item) const {
  // For each attribute, the format that began it and the one that gives its value.
  std::vector<std::pair<Ref, Ref>> held;
  for (const auto& [key, formats] : by_key_) {
    const auto next = formats.all.upper_bound(item);
    if (next == formats.all.begin()) continue;
    const Ref last = *std::prev(next);
    if (format_value(store_, store_[last]) == nullptr) continue;
    const auto next_null = formats.nulls.upper_bound(item);
    const auto first = next_null == formats.nulls.begin()
                           ? formats.all.begin()
                           : formats.all.upper_bound(*std::prev(next_null));
    held.emplace_back(*first, last);
  }
  std::ranges::sort(held, order_, &std::pair<Ref, Ref>::first);
  Attributes attributes;
  for (const auto& [first, last] : held)
    attributes.set(format_key(store_, store_[last]), format_value(store_, store_[last]));
  return attributes;
}

}  // namespace syncline::crdt
