// EditParts: divides the edits of one report into parts that do not depend on each other, so that
// `resume` can make each by itself. clients/js/src/rejected/resume/parts.ts has the same rules.
//
// Edits are in one part if they write the same place. A place is a member, a list element, or a
// whole text or XML document. What is inside an inserted or removed value has that value's place.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crdt/undo_manager.hpp"
#include "object/resume/context.hpp"
#include "sync/recovery/edit_selection.hpp"

namespace syncline::sync {

class EditParts {
 public:
  /// `doc` has applied the queue of `edits`, and has kept its deleted units. A copy in it
  /// has the place of its source. `doc` and `sources` must outlive this.
  EditParts(const EditSelection& edits, const crdt::Doc& doc, const crdt::CopySources& sources);

  /// Notes its part in each of `writes`, and sorts them by it. A splice with elements of several
  /// parts becomes several. If the part of one write is unknown, all stay as they are.
  /// `inserted` and `removed` have the list elements that they change.
  void divide(object::Writes& writes, const crdt::IdSet& inserted,
              const crdt::IdSet& removed) const;
  /// Returns the part that changes `unit`. It is named by the index of its first edit.
  std::optional<std::size_t> part_of(crdt::ID unit) const;

 private:
  struct Place {
    std::string root{};
    /// The map of a member, or else the element itself.
    std::optional<crdt::ID> id{};
    std::optional<std::string> key{};

    friend auto operator<=>(const Place&, const Place&) = default;
  };

  std::optional<Place> place_of(crdt::ID unit) const;
  std::optional<std::size_t> part_at(const std::optional<Place>& place) const;
  /// Puts `edit` into one part with all others that write the places of `units`.
  void join(std::size_t edit, const crdt::IdSet& units);
  std::size_t leader_of(std::size_t edit);
  /// Appends `write` to `out`, with its part. Returns false if that is unknown.
  bool append(object::Write write, object::Writes& out) const;
  bool append_splice(object::Write splice, object::Writes& out) const;
  /// Gives each insertion the index that it has after the earlier parts, and before the later ones.
  void correct_indexes(object::Writes& writes, const crdt::IdSet& inserted,
                       const crdt::IdSet& removed) const;

  const crdt::Doc& doc_;
  const crdt::CopySources& sources_;
  /// What the edits insert and delete.
  crdt::IdSet changed_;
  /// The first edit that writes each place.
  std::map<Place, std::size_t> writers_;
  /// For each edit, an earlier one of its part, or else itself. After construction, the first one.
  std::vector<std::size_t> leaders_;
};

}  // namespace syncline::sync
