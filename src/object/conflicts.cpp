#include "object/conflicts.hpp"

#include <algorithm>
#include <set>

namespace syncline::object {

bool is_within(const Path& inner, const Path& outer) {
  return inner.size() >= outer.size() && std::equal(outer.begin(), outer.end(), inner.begin());
}

std::vector<Path> common_places(const Changes& ours, const Changes& theirs) {
  std::set<Path> places;
  for (const Change& our : ours) {
    for (const Change& their : theirs) {
      if (is_within(our.path, their.path)) {
        places.insert(their.path);
      } else if (is_within(their.path, our.path)) {
        places.insert(our.path);
      }
    }
  }
  std::vector<Path> outermost;
  for (const Path& place : places)  // What holds another comes before it.
    if (outermost.empty() || !is_within(place, outermost.back())) outermost.push_back(place);
  return outermost;
}

std::optional<Value> value_at(crdt::SharedType& root, const Path& path) {
  const content::Found found = content::Tree(root).find(path);
  if (!found.found()) return std::nullopt;
  return to_json(found.element);
}

}  // namespace syncline::object
