#include "sync/lists/watched_list.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "sync/lists/local_list.hpp"

namespace syncline::sync {
namespace {

using Ranked = std::pair<query::Rank, const ListEntry*>;

Ranked ranked(const WatchedList& list, const ListEntry& entry) {
  query::Rank rank{.url = entry.url};
  if (!list.is_ranked) return {std::move(rank), &entry};
  rank.has_failed = entry.error.has_value();
  if (rank.has_failed) return {std::move(rank), &entry};
  std::vector<const Value*> cells;
  cells.reserve(list.query.attributes.size());
  for (const query::Attribute& attribute : list.query.attributes)
    cells.push_back(&attribute.in(entry.about, entry.value));
  list.query.order.assign(rank, entry.url, cells);
  return {std::move(rank), &entry};
}

}  // namespace

Error closed_list_error() { return {Code::kUnavailable, "closed", "the list was closed"}; }

const WatchedList::Shown& WatchedList::shown() const {
  if (cached) return *cached;
  const auto precedes = [this](const Ranked& a, const Ranked& b) {
    return query.order(a.first, b.first);
  };
  std::vector<Ranked> all;
  all.reserve(page->rows.size());
  for (const auto& [url, row] : page->rows) all.push_back(ranked(*this, row->entry));
  if (is_ranked) std::ranges::sort(all, precedes);
  ListResult result{.more = page->more, .total = page->total};
  std::map<std::string, std::optional<ListEntry>> own;
  if (local != nullptr) own = local->own_entries();
  if (!own.empty()) {
    // Unknown objects lie between the hub's last entry and one behind it.
    const std::optional<Ranked> last =
        page->more && !all.empty() ? std::optional(all.back()) : std::nullopt;
    std::erase_if(all, [&](const Ranked& one) { return own.contains(one.first.url); });
    for (const auto& [url, entry] : own)
      if (entry && !(last && precedes(*last, ranked(*this, *entry))))
        all.push_back(ranked(*this, *entry));
    std::ranges::sort(all, precedes);
    if (query.has_count && !page->more) result.total = all.size();
  }
  // A stored page may be longer than this list's limit.
  if (local != nullptr && all.size() > limit) {
    all.resize(limit);
    result.more = true;
  }
  result.entries.reserve(all.size());
  for (const auto& [rank, entry] : all) result.entries.push_back(*entry);
  const std::size_t kept = local != nullptr ? local->count_kept(result.entries) : 0;
  return cached.emplace(Shown{std::move(result), kept});
}

}  // namespace syncline::sync
