#include "table/queries/query_cache.hpp"

#include <algorithm>

#include "room/lists/list_topics.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

Result<QueryCache::Lease> QueryCache::lease(const std::string& identity, const std::string& glob,
                                            const query::Query& query) {
  std::vector<Key> keys{{glob, ""}};
  for (const query::Attribute& attribute : query.attributes)
    keys.emplace_back(glob, attribute.name());
  if (query.search.has_words()) keys.emplace_back(glob, Value(query.search_in).to_json());
  Uses& uses = uses_[identity];
  SYNCLINE_TRY(make_room(uses, keys));
  Lease lease;
  for (const Key& key : keys) {
    const auto [use, is_new] = uses.try_emplace(key);
    if (is_new) add_user(key);
    use->second.last = ports_.clock.now();
    lease.held.push_back(use->second.token);
    if (!key.second.empty()) lease.columns.push_back(tables_.at(glob).columns.at(key.second).id);
  }
  lease.rows = &tables_.at(glob).rows;
  if (!sweep_) sweep_later();
  return lease;
}

Result<void> QueryCache::make_room(Uses& uses, const std::vector<Key>& wanted) {
  const auto added = static_cast<std::size_t>(
      std::ranges::count_if(wanted, [&](const Key& key) { return !uses.contains(key); }));
  while (uses.size() + added > kColumnsPerIdentity) {
    auto oldest = uses.end();
    for (auto at = uses.begin(); at != uses.end(); ++at)
      if (!at->second.is_leased() && std::ranges::count(wanted, at->first) == 0 &&
          (oldest == uses.end() || at->second.last < oldest->second.last))
        oldest = at;
    if (oldest == uses.end())
      return Error(Code::kTooFast, "too_many_lists",
                   "the open queries of this identity use more than " +
                       std::to_string(kColumnsPerIdentity) +
                       " globs and attributes: close one first");
    remove_user(uses.extract(oldest).key());
  }
  return {};
}

void QueryCache::add_user(const Key& key) {
  const auto& [glob, name] = key;
  if (!tables_.contains(glob))
    tables_.try_emplace(glob, space_, topics_.watch(glob, {room::kAfterEachRead}, nullptr));
  Column& column = tables_.at(glob).columns[name];
  if (column.users++ == 0) column.id = ++last_column_;
}

void QueryCache::remove_user(const Key& key) {
  Table& table = tables_.at(key.first);
  if (--table.columns.at(key.second).users > 0) return;
  table.rows.erase_column(table.columns.extract(key.second).mapped().id);
  // Ending its topic may bring notices, which must not find the table.
  if (table.columns.empty()) tables_.extract(key.first);
}

void QueryCache::drop(const std::string& glob, const std::string& url) {
  const auto table = tables_.find(glob);
  if (table != tables_.end()) table->second.rows.drop(url);
}

void QueryCache::drop_changed(const HasChanged& has_changed) {
  for (auto& [glob, table] : tables_)
    table.rows.drop_if({}, [&](const RowCache::Row& row) {
      return !has_changed || row.is_busy || !row.has_head ||
             has_changed(row.url, row.seq, row.head_hash);
    });
}

void QueryCache::evict(const stored::Tenant* tenant, std::uint64_t bytes) {
  const std::uint64_t before = space_.used();
  for (auto& [glob, table] : tables_)
    table.rows.drop_if(
        tenant != nullptr ? tenant->url_prefix() : "", [&](const RowCache::Row& row) {
          return before - space_.used() < bytes && (tenant == nullptr || row.tenant() == tenant);
        });
}

void QueryCache::sweep_later() {
  sweep_ = ports_.executor.after(kCacheSweepPause, [this] {
    sweep_.reset();
    sweep();
    if (!uses_.empty()) sweep_later();
  });
}

void QueryCache::sweep() {
  const Duration now = ports_.clock.now();
  const Duration life = space_.take_was_full() ? kCacheSweepPause : kColumnLife;
  for (auto& [identity, uses] : uses_) {
    for (auto& [key, use] : uses)
      if (use.is_leased()) use.last = now;
    std::erase_if(uses, [&](const auto& use) {
      if (now - use.second.last < life) return false;
      remove_user(use.first);
      return true;
    });
  }
  std::erase_if(uses_, [](const auto& of) { return of.second.empty(); });
  for (auto& [glob, table] : tables_) table.rows.sweep();
}

}  // namespace syncline::table
