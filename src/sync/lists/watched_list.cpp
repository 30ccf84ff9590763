#include "sync/lists/watched_list.hpp"

#include <utility>

namespace syncline::sync {

std::vector<EntryChange> WatchedList::additions() const {
  std::vector<EntryChange> all;
  all.reserve(result.entries.size());
  for (const ListEntry& entry : result.entries)
    all.push_back({.type = EntryChange::Type::kAdded, .entry = entry, .to = all.size()});
  return all;
}

void WatchedList::wipe() {
  steps.clear();
  for (std::vector<ListEntry>& entries = result.entries; !entries.empty(); entries.pop_back())
    steps.push_back({.type = EntryChange::Type::kRemoved,
                     .entry = std::move(entries.back()),
                     .from = entries.size() - 1});
  result = {};
  kept = 0;
}

}  // namespace syncline::sync
