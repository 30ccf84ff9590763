// Marks in Change::context that name the records on a rejected edit's path, so that RecordFinder
// finds them after others have moved or removed them. A mark is an object:
//
//   depth             the length of the record's path
//   client, clock     its ID
//   outline           of a list element: outline_of() it
//   key               the value of its key member
//   identity, names   as in element_index.hpp, unless its list has that identity twice
//   others            how many elements of other lists have that identity
//   gone              it was moved or removed before the edit reached the hub
//   value, content    if it is gone, in its first change: its JSON and typed form without the edit
//   holds             with those: the identities of the records in it that were unique
#pragma once

#include <span>

#include "content/tree.hpp"
#include "object/resume/element_index.hpp"

namespace syncline::object {

/// Marks the records of one root, which must not change meanwhile.
class RecordMarker {
 public:
  explicit RecordMarker(crdt::SharedType& root) : root_(root) {}

  /// Marks `changes` as being inside `record`, whose path has `depth` steps. Call it for inner
  /// records first.
  void mark(std::span<Change> changes, crdt::SharedType& record, std::size_t depth, bool is_gone);
  /// Marks the `changes` in a removed list or text that is a map's member, except those in a record
  /// that has such a mark itself. RecordFinder does not put the member back for them.
  static void mark_removed_member(std::span<Change> changes, const crdt::SharedType& member,
                                  std::size_t depth);
  /// Returns the change that removes the element `id` wherever it has moved.
  Change removal_of(const ListedElement& element, crdt::ID id);

  const ElementIndex& index() { return index_ ? *index_ : index_.emplace(root_); }

 private:
  void identify(Value& mark, const crdt::Element& element, const crdt::SharedType* list);
  void add_content(Value& mark, crdt::SharedType& record);

  crdt::SharedType& root_;
  std::optional<ElementIndex> index_;
};

/// Returns the marks of a change, outermost first.
std::span<const Value> marks_of(const Change& change);
/// Returns what recognises an element without a key: a map's scalars and texts, or else its JSON.
Value outline_of(const crdt::Element& element);
/// Returns what makes a new value take the kinds of a `typed` form, and not those of its siblings.
/// Returns nothing for null. Errors: as content::read_typed().
Result<std::vector<content::SourceAt>> sources_of(const Value* typed);
/// Sets a member of Change::context.
void set_context(Change& change, const char* name, Value value);

/// Whether two changes are at one path of one record, whatever indexes that has in each.
bool is_same_target(const Change& a, const Change& b);

}  // namespace syncline::object
