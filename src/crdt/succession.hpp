// Succession: how a document relates to the one that takes its place, so that undo can go on.
// docs/internals/decisions/0105-undo-across-rebuilds.md has the rules.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "crdt/doc.hpp"
#include "crdt/id_map.hpp"

namespace syncline::crdt {

/// Valid until either document changes. By default, each unit has kept its ID.
struct Succession {
  Doc& before;
  Doc& doc;
  /// Returns the IDs that old units have if `doc` has reached those.
  std::function<std::vector<IdMap::Run>(const IdRange&)> translate = nullptr;
  /// The old units of rejected edits.
  IdSet rejected = {};
  /// The old units whose deletion was rejected.
  IdSet undeleted = {};
  /// The old units for which another write stands: a rival, or the source of a rejected move.
  IdSet yielded = {};

  /// Returns the parts of `old` that have an ID in `doc`, in order.
  std::vector<IdMap::Run> runs_in(const IdRange& old) const;
  /// The same without the yielded ones.
  std::vector<IdMap::Run> own_runs_in(const IdRange& old) const;
  std::optional<ID> new_id(ID old) const;
  std::optional<ID> own_id(ID old) const;
};

/// Gives the deleted units of the new document the content that the old one has kept for undo, and
/// the links to their restored copies. The visible content and the clocks stay as they are.
void carry_kept_content(const Succession& succession);

}  // namespace syncline::crdt
