// Change records, which observers of a data object receive.
#pragma once

#include <cstddef>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "syncline/path.hpp"
#include "syncline/text_delta.hpp"
#include "syncline/value.hpp"

namespace syncline {

/// One change of a data object.
///
/// - kAdd, kUpdate, kDelete: `path` names a member or an XML attribute. `old_value` is absent for
///   an add and `new_value` for a delete.
/// - kSplice: `path` names a list, a text or an XML node. From `index` on, `removed` was replaced
///   by `inserted`. Both are arrays, or strings for a text. A text's index counts UTF-16 code
///   units, and an embed appears as U+FFFC.
/// - kFormat: `path` names a text. `delta` retains the units from `index` on with their new
///   formats.
struct Change {
  enum class Type { kAdd, kUpdate, kDelete, kSplice, kFormat };

  Type type = Type::kUpdate;
  Path path;
  std::optional<Value> old_value;
  std::optional<Value> new_value;
  std::size_t index = 0;
  Value removed;
  Value inserted;
  /// The identity whose write it was, as the room recorded it; nullopt where nobody can tell (a
  /// state-vector diff).
  std::optional<std::string> by;
  /// Made by this very process.
  bool local = false;
  /// Why the object was rebuilt, where that made the change: "refused" (without a refused write),
  /// "recreated" (it was deleted and made anew), "dropped" (what was made here was given up),
  /// "rebuilt" (without what its room has lost), "view_changed" (with another part of the object);
  /// otherwise empty.
  std::string cause;

  /// The root that `path` starts from (DataObject::root).
  std::string root = "data";
  /// For a splice of a text, `inserted` with its formats and embeds; empty if it has none.
  TextDelta delta{};
  /// True for changes of formats and inside XML. Observers of the root "data" receive these only
  /// if they ask for kFormat, or were registered on a LiveText or LiveXml.
  bool rich = false;
  /// In a rejected edit, data that Syncer::resume() needs. Its format is not part of the API.
  Value context{};
};

/// Returns a splice or format change of a text as a delta from the start of that text, for an
/// editor to apply. Throws kSchema for any other change.
TextDelta to_delta(const Change& change);

std::string_view name(Change::Type type);

/// A JSON object of the shape that `syncline watch` prints: type, path, old and new (or index,
/// removed, inserted), by and local; cause, root and delta if they are set.
Value to_value(const Change& change);

/// `update /title "Plan" -> "Plan B" by hyperty://example.org/alice`
std::ostream& operator<<(std::ostream& out, const Change& change);

/// The records of one transaction (in order of mutation) or of one remote batch (the net change,
/// parents first).
using Changes = std::vector<Change>;

}  // namespace syncline
