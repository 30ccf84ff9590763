#include "sync/rejected_entries.hpp"

#include <utility>

namespace syncline::sync {

void RejectedEntries::restore(const std::string& url, const Kept& kept) {
  // The ID 0 stands for an undecided conflict, which the replica holds.
  for (const auto& [id, edit] : kept.rejected)
    if (id != 0) add(url, edit);
}

void RejectedEntries::add(const std::string& url, RejectedEntry edit) {
  const std::uint64_t id = edit.id;
  by_url_[url].insert_or_assign(id, std::move(edit));
}

const RejectedEntry* RejectedEntries::find(const std::string& url, std::uint64_t id) const {
  const auto edits = by_url_.find(url);
  return edits != by_url_.end() && edits->second.contains(id) ? &edits->second.at(id) : nullptr;
}

bool RejectedEntries::remove(const std::string& url, std::uint64_t id) {
  const auto edits = by_url_.find(url);
  return edits != by_url_.end() && edits->second.erase(id) > 0;
}

std::vector<JournalEntry> RejectedEntries::remove_all(const std::string& url) {
  std::vector<JournalEntry> entries;
  if (const auto edits = by_url_.extract(url))
    for (const auto& [id, edit] : edits.mapped()) entries.emplace_back(Released{id});
  return entries;
}

std::size_t RejectedEntries::size() const {
  std::size_t count = 0;
  for (const auto& [url, edits] : by_url_) count += edits.size();
  return count;
}

std::vector<RejectedEdit> RejectedEntries::list(const std::string& author) const {
  std::vector<RejectedEdit> all;
  for (const auto& [url, edits] : by_url_)
    for (const auto& [id, edit] : edits) {
      all.push_back({.url = url,
                     .id = id,
                     .why = edit.why,
                     .time_ms = edit.time_ms,
                     .changes = edit.changes});
      if (edit.lost) continue;  // Content that the hub has lost may be any client's.
      for (Change& change : all.back().changes) change.by = author;
    }
  return all;
}

}  // namespace syncline::sync
