// Mask: removes from updates what one reader does not get, so that they stay valid Yjs updates.
//
// Every unit keeps its ID, and no list changes its length.
//
//   an absent unit                  a GC struct, which has no key: nothing shown depends on it
//   a hidden value of a key whose   a deleted item, which that value can follow
//     next value, by any writer,
//     may be shown
//   the reader's value of a key     follows the previous value that the reader has
//     that others have written too
//   a hidden list element           stays, without its content: {}, [], "" or null
//   a plain value                   loses its hidden members
//
// docs/internals/decisions/0092-partial-copies.md has the reasons.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "access/sight.hpp"
#include "base/function_ref.hpp"
#include "crdt/inspect.hpp"

namespace syncline::access {

/// Identity. Valid until the document changes. Thread: the document's.
class Mask {
 public:
  /// All three must outlive it.
  Mask(const Sight& sight, const crdt::Doc& doc, const Authors& authors)
      : sight_(sight), doc_(doc), authors_(authors) {}

  struct Masked {
    Bytes update;
    /// False if the reader may get the original.
    bool differs = false;
  };
  enum class Marked : bool { kNo, kYes };
  /// Returns what the reader gets of `update`, which the document has applied. A damaged update
  /// gives an empty one.
  Masked apply(ByteView update, Marked marked = Marked::kYes);

  /// Returns what the reader gets of the whole document, in time that follows the size of that.
  /// Returns nullopt if it is a large share of the document, so that apply() is faster.
  std::optional<Bytes> small_state(Marked marked = Marked::kYes);

  /// Why the reader lacks something. Where both hold, it is the selection.
  enum class Absence : std::uint8_t { kPresent, kHidden, kNotSelected };
  /// Returns whether the reader's copy has `unit` only as a deleted item or a GC struct.
  Absence absence(const crdt::UnitView& unit);
  /// Whether the reader's copy has not even a deleted item for `unit`.
  bool is_collected(const crdt::UnitView& unit);
  /// Calls `visit` for each part that the present units `part` of `unit` have lost, with the steps
  /// from their parent to it.
  using Stripped = FunctionRef<void(const std::vector<Step>& steps, Absence why)>;
  void each_stripped(const crdt::UnitView& unit, const crdt::IdRange& part, Stripped visit);
  /// Returns the plain values in those units, as the reader gets them.
  std::vector<Value> visible_values(const crdt::UnitView& unit, const crdt::IdRange& part);

  /// The values of one key, from a given one back to an origin.
  struct EarlierValues {
    /// Whether one of them is collected, the origin included.
    bool has_collected = false;
    /// Whether the reader has one of them after the origin.
    bool has_present = false;
    /// If `has_collected`: the last value that the reader has, even before the origin.
    std::optional<crdt::ID> last_present;
  };
  /// `from` is a unit of a map entry. Without an `origin`, looks at all values up to `from`.
  /// Finds nothing unless the sight asks for creators: only then can a key have both kinds.
  EarlierValues earlier_values(crdt::ID from, std::optional<crdt::ID> origin);

  const Sight::Way& way_into(const crdt::TypeView& type);
  /// Returns the way to `step`, which is in `type`.
  Sight::Way way_to(const crdt::TypeView& type, const Step& step) {
    return sight_.below(way_into(type), step, authors_);
  }

 private:
  enum class Fate : std::uint8_t { kKept, kFiltered, kDeleted, kCollected };
  struct Verdict {
    Fate fate = Fate::kKept;
    Absence why = Absence::kPresent;
  };

  /// `item`: the struct of `unit` in an update; null: as the document has it.
  Verdict verdict_of(const crdt::UnitView& unit, const crdt::StructView* item);
  /// Returns the struct with the origin that the reader needs; nullopt if it has that one.
  std::optional<crdt::Struct> relink(const crdt::StructView& item, const crdt::UnitView& unit);
  /// Returns the parts of a run of overwritten values by their creators; none if it has one.
  std::vector<crdt::Struct> split_by_creator(const crdt::StructView& item) const;
  /// Returns the struct without its hidden parts; nullopt if it has none.
  std::optional<crdt::Struct> filter(const crdt::StructView& item, const crdt::UnitView& unit,
                                     Stripped visit);
  /// Removes the hidden parts of `value`, which `steps` and `way` lead to.
  void strip(Value& value, Sight::Way way, std::vector<Step>& steps, Stripped visit) const;

  const Sight& sight_;
  const crdt::Doc& doc_;
  const Authors& authors_;
  std::map<std::string, Sight::Way, std::less<>> roots_;
  /// By the item that holds the type.
  std::map<crdt::ID, Sight::Way> types_;
};

}  // namespace syncline::access
