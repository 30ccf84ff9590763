// Keeps a partial copy from removing what it does not have.
//
// An update may delete a unit that is absent from its sender's copy only by naming it, which shows
// that an earlier, wider copy had it. The one exception is the removal of a record whose hidden
// members the sender may write. A resent state names everything, so it is cleaned first.
#pragma once

#include <vector>

#include "access/mask.hpp"
#include "access/touches.hpp"
#include "crdt/tentative.hpp"

namespace syncline::access {

/// Removes the view marks from `update`, and returns the view that they name.
ViewMark take_view_marks(crdt::Update& update);
ViewMark take_view_marks(crdt::IdSet& units);

/// Removes from a resent state the deletions of units that `mask` makes absent.
void drop_masked_deletions(crdt::Update& update, const crdt::Doc& doc, Mask& mask);

/// Makes a new value of a hidden key follow the key's deleted last value, which its writer lacks.
/// It could otherwise be ordered before that, and vanish. REQUIRES: as for trace().
void follow_hidden_tombstones(crdt::Update& update, const crdt::Doc& doc, const Authors& authors,
                              Mask& mask);

/// Whether the reader gets all of these units unchanged, as far as `doc` has them.
bool shows_unchanged(const crdt::IdRange& units, const crdt::Doc& doc, Mask& mask);

/// Whether new structs of a resent state may stand for masked content, which the hub has lost.
/// Taking them would keep the full copies from restoring it.
bool may_hold_placeholders(const Touches& touches, Mask& mask);

enum class Blindness : std::uint8_t {
  kNone,
  kAbsentValue,  ///< it writes a key whose value the copy lacks
  kAbsentParts,  ///< it removes or replaces a value of which the copy lacks a part
};

/// What find_blind_writes() knows about an update.
struct PartialWrite {
  const crdt::Update& update;
  const crdt::Doc& doc;
  const Authors& authors;
  /// For the view that its sender has now.
  Mask& mask;
  const WriteVerdict& writes;
  /// The view that it was made in, if that is another partial one. A room cannot evaluate it, so
  /// every value that the update destroys without naming it counts as absent.
  ViewMark earlier_view = kWholeView;
  /// What its sender has declared, or null.
  const crdt::Tentative* marks = nullptr;
};

/// Returns an entry for each of `touches.touches`. REQUIRES: the document as it was traced.
std::vector<Blindness> find_blind_writes(const PartialWrite& write, const Touches& touches);

}  // namespace syncline::access
