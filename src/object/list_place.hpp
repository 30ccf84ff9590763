// Finds the elements that a rejected splice removes, in a list that may have changed since.
// clients/js/src/rejected/resume/removed_elements.ts has the same rules.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "base/result.hpp"
#include "content/tree.hpp"
#include "crdt/types.hpp"
#include "syncline/changes.hpp"

namespace syncline::object {

/// The element of a list whose ID shows whether the list's layout must be checked.
struct Witness {
  crdt::ID id;
  /// If false, only a strict resume checks the layout.
  bool has_twin = true;
};

/// Notes in Change::context what tells each removed element from an equal one. `splices` are all
/// those of one edit of `list`, in order, and `list` is as it was before the edit.
/// Returns the first removed element that has an equal one, or else the first without a key.
std::optional<Witness> note_removed(std::span<Change> splices, crdt::Array list);
/// Notes how `list`, whose path has `depth` steps, was before an edit that changes `witness`.
/// `first` is the edit's first change in the list.
void note_layout(Change& first, crdt::Array list, std::size_t depth, Witness witness);
/// Without its ID, only the index tells an element from an equal one. So this fails with
/// `ambiguous_key` if a list on the path of `change` lacks the noted ID, and is not as it was.
Result<void> check_layouts(const Change& change, const content::Tree& tree, bool is_strict);
/// Fails with `ambiguous_key` if find_removed() would rely on an element being the only one with
/// its value. Another client may have removed that element, and inserted an equal one.
Result<void> check_removed_strictly(const Change& change, const content::Tree& tree);
/// Copies those notes, for a splice that takes over the removal of another.
void copy_removal_notes(const Change& from, Change& to);

/// Returns the list's length before the edit, for a splice that replaces plain elements one for
/// one. Their index identifies them only in a list of that length.
std::optional<std::size_t> old_list_size(const Change& splice);

/// Returns where `list` has the elements `run`, nearest to `index`. It reads no farther than that.
std::optional<std::size_t> find_run(const crdt::Element& list, const Value::Array& run,
                                    std::size_t index);

/// Returns the ascending indexes of the elements that `splice` removes, without those that were
/// changed or removed. Fails with `ambiguous_key` if only a guess could tell them from equal ones.
Result<std::vector<std::size_t>> find_removed(const Change& splice, const crdt::Element& list);

}  // namespace syncline::object
