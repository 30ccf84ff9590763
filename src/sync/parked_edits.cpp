#include "sync/parked_edits.hpp"

#include <utility>

namespace syncline::sync {

void ParkedEdits::restore(const std::string& url, const Kept& kept) {
  // The ID 0 stands for an undecided conflict, which the replica holds.
  for (const auto& [id, edit] : kept.parked)
    if (id != 0) add(url, edit);
}

void ParkedEdits::add(const std::string& url, ParkedEdit edit) {
  const std::uint64_t id = edit.id;
  by_url_[url].insert_or_assign(id, std::move(edit));
}

const ParkedEdit* ParkedEdits::find(const std::string& url, std::uint64_t id) const {
  const auto edits = by_url_.find(url);
  return edits != by_url_.end() && edits->second.contains(id) ? &edits->second.at(id) : nullptr;
}

bool ParkedEdits::remove(const std::string& url, std::uint64_t id) {
  const auto edits = by_url_.find(url);
  return edits != by_url_.end() && edits->second.erase(id) > 0;
}

std::vector<JournalEntry> ParkedEdits::remove_all(const std::string& url) {
  std::vector<JournalEntry> entries;
  if (const auto edits = by_url_.extract(url))
    for (const auto& [id, edit] : edits.mapped()) entries.emplace_back(Released{id});
  return entries;
}

std::size_t ParkedEdits::size() const {
  std::size_t count = 0;
  for (const auto& [url, edits] : by_url_) count += edits.size();
  return count;
}

std::vector<Parked> ParkedEdits::list(const std::string& author) const {
  std::vector<Parked> all;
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
