// Copies of an object for one request: of what a reader sees, or only of what a pointer leads to.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "access/sight.hpp"
#include "bus/requests.hpp"
#include "room/state/object_state.hpp"

namespace syncline::room {

/// Returns a document with what `sight` shows of the object.
std::unique_ptr<crdt::Doc> visible_copy(const ObjectState& state, const access::Sight& sight);

/// Runs `read` on the document, or on its visible copy if there is a `sight`.
template <typename Read>
auto read_visible(const ObjectState& state, const access::Sight* sight, Read read) {
  return sight != nullptr ? read(*visible_copy(state, *sight)) : read(*state.doc);
}

/// A document with the value at one pointer and the containers above it, under their own IDs. Each
/// of those has only the member or element on the way.
class PathCopy {
 public:
  /// Returns nullopt unless `place` is inside the JSON of the root "data". `sight` may be null.
  static std::optional<PathCopy> of(const ObjectState& state, const access::Sight* sight,
                                    const bus::Place& place);

  crdt::Doc& doc() const { return *doc_; }
  /// The pointer to the value in doc().
  const std::string& pointer() const { return pointer_; }
  /// Whether an error about that pointer also holds for the object. List indexes differ.
  bool has_same_errors() const { return !has_lists_; }
  /// Whether the sight has removed anything.
  bool is_masked() const { return is_masked_; }
  /// Gives an element that `update` puts at the pointer the neighbours that it has in the object.
  void restore_neighbours(crdt::Update& update) const;

 private:
  /// The list position that the pointer ends in, or enters a plain value at.
  struct Slot {
    crdt::ID list;
    std::optional<crdt::ID> element;
    std::optional<crdt::ID> left;
    std::optional<crdt::ID> right;
  };

  std::unique_ptr<crdt::Doc> doc_;
  std::string pointer_;
  std::optional<Slot> slot_;
  bool has_lists_ = false;
  bool is_masked_ = false;
};

}  // namespace syncline::room
