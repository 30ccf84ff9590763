#include "object/resume/replacements.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

namespace syncline::object {
namespace {

void join_replacements(Writes& edit, bool only_scalars) {
  const auto size = [](const Value& list) { return list.is_array() ? list.items().size() : 0; };
  const auto has_scalars = [](const Value& list) {
    return std::ranges::none_of(
        list.items(), [](const Value& item) { return item.is_object() || item.is_array(); });
  };
  // The removals by their index before the edit, which a replacement has after it.
  std::map<std::tuple<std::string, Path, std::size_t>, Write*> removals;
  std::map<std::pair<std::string, Path>, std::size_t> removed;
  std::map<std::pair<std::string, Path>, std::size_t> inserted;
  for (Write& change : edit) {
    if (size(change.removed) > 0) {
      std::size_t& earlier = removed[{change.root, change.path}];
      removals[{change.root, change.path, change.index + earlier}] = &change;
      earlier += size(change.removed);
      continue;
    }
    std::size_t& earlier = inserted[{change.root, change.path}];
    const std::size_t among_kept = change.index - earlier;
    earlier += size(change.inserted);
    const auto found = removals.find({change.root, change.path, change.index});
    if (found == removals.end()) continue;
    Write& old = *found->second;
    if (size(old.removed) != size(change.inserted)) continue;
    // If the edit has shifted the list, an equal index can be another place.
    if (only_scalars &&
        (old.index != among_kept || !has_scalars(old.removed) || !has_scalars(change.inserted)))
      continue;
    change.removed = std::exchange(old.removed, Value::array());
    change.notes.must_replace |= !only_scalars;
    change.notes.removal = old.notes.removal;
  }
  std::erase_if(edit, [](const Write& change) {
    return change.removed == Value::array() && change.inserted == Value::array();
  });
}

}  // namespace

void mark_replacements(Writes& edit) { join_replacements(edit, false); }

void join_replaced_scalars(Writes& edit) { join_replacements(edit, true); }

}  // namespace syncline::object
