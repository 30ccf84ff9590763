// Set: values that many add and remove at once: a library type over a map.
//
//     syncline::Set tags(board["tags"]);
//     tags.add("urgent");
//
// A map from each element's JSON text to the element. Of an addition and a removal that do not know
// each other either may stand, the same in every copy; to add what is there already writes nothing.
#pragma once

#include <cstddef>
#include <vector>

#include "syncline/data_object.hpp"

namespace syncline {

/// A view of a place; cheap to copy. Elements are compared as JSON: members of objects in any
/// order.
class Set {
 public:
  explicit Set(const Node& place) : place_(place) {}
  Set(const Set&) = default;
  /// Looks at the other's place from here on; nothing is written.
  Set& operator=(const Set& other) {
    place_.move_to(other.place_);
    return *this;
  }

  /// Adds; makes the map where nothing, or null, is. An element that is there stays as it is.
  /// Throws as Node::operator=, and, as the others do, kSchema where the place is no set, or for a
  /// number that JSON does not have (NaN).
  void add(const Value& element) const;
  /// Removes; nothing happens where it is not.
  void remove(const Value& element) const;
  bool contains(const Value& element) const;
  std::size_t size() const;
  /// In order of their JSON texts.
  std::vector<Value> values() const;

 private:
  Node place_;
};

}  // namespace syncline
