// Interns object URLs and authors as row ids.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "adapters/sqlite/database.hpp"

namespace syncline::adapters {

/// The row ids of the names in one table (object or identity). Thread: the writer.
class Names {
 public:
  static Result<Names> open(Database& database, const std::string& table);

  /// The id of a name that is stored already.
  Result<std::optional<std::int64_t>> find(std::string_view name);
  /// The id of a name, which is stored if it was not.
  Result<std::int64_t> intern(std::string_view name);
  /// Forgets what it remembers: after a rollback ids may name nothing.
  void forget() { known_.clear(); }
  /// Forgets a name whose row was deleted.
  void forget(const std::string& name) { known_.erase(name); }

 private:
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view name) const {
      return std::hash<std::string_view>()(name);
    }
  };

  Names(Database& database, Statement select, Statement insert)
      : database_(&database), select_(std::move(select)), insert_(std::move(insert)) {}

  Database* database_;
  Statement select_;
  Statement insert_;
  std::unordered_map<std::string, std::int64_t, Hash, std::equal_to<>> known_;
};

}  // namespace syncline::adapters
