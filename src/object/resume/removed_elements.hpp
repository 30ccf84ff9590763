// Finds the elements that a rejected splice removes, in a list that may have changed since.
// clients/js/src/rejected/resume/removed_elements.ts has the same rules.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "base/result.hpp"
#include "content/tree.hpp"
#include "crdt/types.hpp"
#include "object/resume/context.hpp"

namespace syncline::object {

/// Notes what tells each removed element from an equal one. `splices` are all
/// those of one edit of `list`, in order, and `list` is as it was before the edit.
void note_removed(std::span<Write> splices, crdt::Array list);
/// Fails with `ambiguous_key` if `change` would remove an element without a
/// key that is neither the noted one nor this document's own, or if it replaces one that is gone.
/// A splice replaces if it inserts as many elements as it removes.
Result<void> check_removed_strictly(const Write& change, const content::Tree& tree);
/// Fails with `ambiguous_key` unless this document has inserted the element at
/// `index`, which only its value or its place has identified.
Result<void> check_own(crdt::SharedType& list, std::size_t index);

/// Whether `splice` changes a list, and has the ID of each element that it removes.
bool has_removed_ids(const Write& splice);

/// Takes the removed elements out of a splice, and hands them to others with their notes.
class RemovalSplitter {
 public:
  /// REQUIRES: has_removed_ids(splice).
  explicit RemovalSplitter(Write& splice);

  std::size_t size() const { return ids_.size(); }
  crdt::ID id(std::size_t offset) const { return ids_[offset]; }
  /// Appends an element to those that `splice` removes.
  void move_to(Write& splice, std::size_t offset);

 private:
  Value::Array values_;
  std::vector<crdt::ID> ids_;
  std::vector<std::size_t> twins_;
};

/// Returns the list's length before the edit, for a splice that replaces plain elements one for
/// one. Their index identifies them only in a list of that length.
std::optional<std::size_t> old_list_size(const Write& splice);

/// Returns where `list` has the elements `run`, nearest to `index`. It reads no farther than that.
std::optional<std::size_t> find_run(const crdt::Element& list, const Value::Array& run,
                                    std::size_t index);

/// Returns the ascending indexes of the elements that `splice` removes, without those that were
/// changed or removed. Where an ID does not decide, it takes the nearest equal element.
std::vector<std::size_t> find_removed(const Write& splice, const crdt::Element& list);

}  // namespace syncline::object
