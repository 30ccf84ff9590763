// Reads every object of a database that may be damaged, skipping unreadable pages. The basis of
// check, backup, restore and repair.
#pragma once

#include <functional>
#include <string>

#include "adapters/sqlite/database.hpp"
#include "adapters/sqlite/findings.hpp"
#include "storage/storage.hpp"

namespace syncline::adapters {

struct Salvaged {
  /// `damage.problem` is empty if the object is intact. `damage.url` is always set.
  DamagedObject damage;
  /// Of a damaged object, at most the head.
  storage::Stored stored;
  /// Empty if it has none that can be read.
  Bytes query_row = {};
};

/// May add damage that it finds in the content. An error ends the salvage.
using SalvageVisitor = std::function<Result<void>(Salvaged&)>;

/// Visits the objects of one consistent state, in order of creation. Fails only if the disk or the
/// visitor does. REQUIRES: `database` is from open_for_inspection().
Result<Findings> salvage(Database& database, const SalvageVisitor& visit,
                         const KeySelection& select = {});

/// Lets `use` read the keys of one consistent state in any order. REQUIRES: as for salvage().
Result<void> salvage_keys(Database& database, const std::function<void(const KeyReader&)>& use);

/// Writes the salvaged objects to a new, compact database at `path` and syncs it. Damaged objects
/// keep their URL and head and are marked as damaged. `inspect` may be empty.
Result<Findings> salvage_into(Database& source, const std::string& path,
                              const SalvageVisitor& inspect = {}, const KeySelection& select = {});

}  // namespace syncline::adapters
