#include "adapters/sqlite/names.hpp"

#include "adapters/sqlite/tuning.hpp"

namespace syncline::adapters {

Result<Names> Names::open(Database& database, const std::string& table) {
  SYNCLINE_TRY_ASSIGN(select, database.prepare("SELECT id FROM " + table + " WHERE url=?1"));
  SYNCLINE_TRY_ASSIGN(insert, database.prepare("INSERT INTO " + table + "(url) VALUES(?1)"));
  return Names(database, std::move(select), std::move(insert));
}

Result<std::optional<std::int64_t>> Names::find(std::string_view name) {
  if (const auto known = known_.find(name); known != known_.end())
    return std::optional(known->second);
  const StatementScope scope(select_);
  SYNCLINE_TRY_ASSIGN(found, select_.bind(1, name).step());
  if (!found) return std::optional<std::int64_t>();
  if (known_.size() >= kNamesCachedMax) known_.clear();
  return std::optional(known_.emplace(name, select_.integer(0)).first->second);
}

Result<std::int64_t> Names::intern(std::string_view name) {
  SYNCLINE_TRY_ASSIGN(found, find(name));
  if (found) return *found;
  SYNCLINE_TRY(insert_.bind(1, name).run());
  return known_.emplace(name, database_->last_insert_rowid()).first->second;
}

}  // namespace syncline::adapters
