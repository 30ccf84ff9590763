// RecordMarker: names the records on the path of a rejected change, so that RecordFinder finds them
// after others have moved or removed them.
#pragma once

#include <span>

#include "content/tree.hpp"
#include "object/resume/context.hpp"
#include "object/resume/element_index.hpp"

namespace syncline::object {

/// Marks the records of one root, which must not change meanwhile.
class RecordMarker {
 public:
  explicit RecordMarker(crdt::SharedType& root) : root_(root) {}

  /// Marks `changes` as being inside `record`, whose path has `depth` steps. Call it for inner
  /// records first.
  void mark(std::span<Write> changes, crdt::SharedType& record, std::size_t depth, bool is_gone);
  /// Marks the `changes` in a removed list or text that is a map's member, except those in a record
  /// that has such a mark itself. RecordFinder does not put the member back for them.
  static void mark_removed_member(std::span<Write> changes, const crdt::SharedType& member,
                                  std::size_t depth);
  /// Returns the change that removes the element `id` wherever it has moved.
  Change removal_of(const ListedElement& element, crdt::ID id);

  const ElementIndex& index() { return index_ ? *index_ : index_.emplace(root_); }

 private:
  void identify(RecordMark& mark, const crdt::Element& element, const crdt::SharedType* list);
  void add_content(RecordMark& mark, crdt::SharedType& record);

  crdt::SharedType& root_;
  std::optional<ElementIndex> index_;
};

/// Returns what recognises an element without a key: a map's scalars and texts, or else its JSON.
Value outline_of(const crdt::Element& element);
/// Returns what makes a new value take the kinds of a `typed` form, and not those of its siblings.
/// Errors: as content::read_typed().
Result<std::vector<content::SourceAt>> sources_of(const Value& typed);

/// Whether two changes are at one path of one record, whatever indexes that has in each.
bool is_same_target(const Write& a, const Write& b);

}  // namespace syncline::object
