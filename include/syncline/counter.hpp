// Counter: a number that many add to at once, and nothing is lost: a library type over a map.
//
//     syncline::Counter votes(board["votes"]);
//     votes.add(1);
//     votes.value();
//
// Assigning `board["votes"] = n + 1` is a last-writer-wins register: of two who do so at once, one
// loses. A counter is a map with one member for each copy that ever added something, written by
// that copy alone, which takes a new one after an addition was refused: that one can be made anew
// (Syncer::resume) beside the later ones. Its value is the sum. Any Yjs client can read it.
#pragma once

#include <cstdint>

#include "syncline/data_object.hpp"

namespace syncline {

/// A view of a place; cheap to copy.
class Counter {
 public:
  explicit Counter(const Node& place) : place_(place) {}
  Counter(const Counter&) = default;
  /// Looks at the other's place from here on; nothing is written.
  Counter& operator=(const Counter& other) {
    place_.move_to(other.place_);
    return *this;
  }

  /// Adds, also a negative number; makes the map where nothing, or null, is. Inside transact() it
  /// is part of that. Throws as Node::operator=.
  void add(std::int64_t amount = 1) const;
  /// The sum; 0 where nothing is. Throws kSchema where the place is no counter.
  std::int64_t value() const;

 private:
  Node place_;
};

}  // namespace syncline
