// Swaps: finds the assignments that make the views of one dict's records change places.
//
// An assignment edits a record member by member, so in a partial copy each absent part would stay
// with the other record's content. Only views show a swap: a copy may be an edit of either record.
// clients/js/src/view/assign/swaps.ts does the same.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "content/source.hpp"

namespace syncline::python {

class Document;
class Place;
struct Occurrence;

/// Thread: as its Document.
class Swaps {
 public:
  /// Call it before `value`, which has these `views`, is assigned to `step` of `container`. Throws
  /// kDenied "hidden" if that completes a swap, whose earlier assignments it then takes back.
  void check(Place& container, const Step& step, const Value& value,
             std::span<const Occurrence> views);

 private:
  /// A root's name, and a path in it.
  using Address = std::pair<const std::string*, Path>;
  /// The last assignment of a sibling's view over a record.
  struct Assignment {
    Address from;
    /// The record's view until then.
    std::weak_ptr<Place> old;
    content::SharedSource source;
    Value before;
    Value after;
    /// Whether it changes a record that may have absent parts.
    bool is_partial = false;
  };

  static Address address_of(Place& attached);
  /// Returns where `view` is, or where it was until a noted assignment.
  std::optional<Address> origin_of(Place& view) const;
  /// Returns the records whose views go round from `last` on, or nothing.
  std::vector<Address> cycle_at(const Address& last) const;
  void reject_if_swapped(Document& document, const std::vector<Address>& cycle,
                         const std::set<Address>& planned);

  std::map<Address, Assignment> assignments_;
  /// The `from` of each of them.
  std::set<Address> origins_;
};

}  // namespace syncline::python
