// Copies of an object for one request: of what a reader sees, or only of what pointers lead to.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "access/sight.hpp"
#include "bus/requests.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// Returns a document with what `sight` shows of the object.
std::unique_ptr<crdt::Doc> visible_copy(const stored::ObjectState& state,
                                        const access::Sight& sight);

/// Runs `read` on the document, or on its visible copy if there is a `sight`.
template <typename Read>
auto read_visible(const stored::ObjectState& state, const access::Sight* sight, Read read) {
  return sight != nullptr ? read(*visible_copy(state, *sight)) : read(*state.doc);
}

/// A document with the values at some pointers and the containers above them, under their own IDs.
/// Each of those has only the members or the element on the way. If the pointers name several
/// elements of a list, it also has the neighbours that writes may shift there or use as models.
class PathCopy {
 public:
  struct Visit {
    std::string_view pointer;
    bool writes = false;
    /// What it writes. Null if that is unknown.
    const Value* value = nullptr;
  };

  /// Returns nullopt unless all `visits` are inside the JSON of the root "data". They are in the
  /// order of their use, and stand for `place.pointer`. `sight` may be null.
  static std::optional<PathCopy> of(const stored::ObjectState& state, const access::Sight* sight,
                                    const bus::Place& place, std::span<const Visit> visits);
  static std::optional<PathCopy> of(const stored::ObjectState& state, const access::Sight* sight,
                                    const bus::Place& place) {
    const Visit visit{place.pointer};
    return of(state, sight, place, {&visit, 1});
  }

  crdt::Doc& doc() const { return *doc_; }
  /// The pointer of a visit in doc().
  const std::string& pointer(std::size_t visit = 0) const { return pointers_[visit]; }
  /// Whether an error about those pointers also holds for the object. List indexes differ.
  bool has_same_errors() const { return !has_shortened_list_; }
  /// Whether each new value gets the kinds that it would get in a whole copy.
  bool has_all_models() const { return has_all_models_; }
  /// Whether the sight has removed anything.
  bool is_masked() const { return is_masked_; }
  /// Gives the elements that `update` adds to the shortened lists their neighbours in the object.
  void restore_neighbours(crdt::Update& update) const;

 private:
  class Builder;
  /// The one position of a list that the copy has.
  struct Slot {
    crdt::ID list;
    std::optional<crdt::ID> element;
    std::optional<crdt::ID> left;
    std::optional<crdt::ID> right;
  };

  std::unique_ptr<crdt::Doc> doc_;
  std::vector<std::string> pointers_;
  std::vector<Slot> slots_;
  bool is_masked_ = false;
  bool has_shortened_list_ = false;
  bool has_all_models_ = true;
};

}  // namespace syncline::room
