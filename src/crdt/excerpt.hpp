// Excerpt: an update with some structs of a document, and GC structs in place of all others.
#pragma once

#include <vector>

#include "crdt/inspect.hpp"

namespace syncline::crdt {

/// Valid until the document changes. Add each unit at most once.
class Excerpt {
 public:
  explicit Excerpt(const Doc& doc) : doc_(doc) {}

  /// Adds a struct as it is. The excerpt must also get the units that it refers to.
  void add(const UnitView& unit);
  /// Adds all structs in the type that `holder` holds, at any depth.
  void add_content(ID holder);
  /// Adds one unit without its origins, as the only value of its key or element of its list.
  void add_alone(ID unit);
  /// The number of structs that were added.
  std::size_t size() const { return size_; }

  /// Returns a v1 update in which each client reaches at least its clock in `clocks`.
  Bytes encode(const StateVector& clocks) const;

 private:
  const Doc& doc_;
  IdSet::ByClient units_;
  IdSet::ByClient deleted_;
  std::vector<Struct> alone_;
  std::size_t size_ = 0;
};

}  // namespace syncline::crdt
