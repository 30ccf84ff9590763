#include "object/resume/replacements.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "object/resume/record_marks.hpp"
#include "object/resume/removed_elements.hpp"

namespace syncline::object {
namespace {

void join_replacements(Changes& edit, bool only_scalars) {
  const auto size = [](const Value& list) { return list.is_array() ? list.items().size() : 0; };
  const auto has_scalars = [](const Value& list) {
    return std::ranges::none_of(
        list.items(), [](const Value& item) { return item.is_object() || item.is_array(); });
  };
  // The removals by their index before the edit, which a replacement has after it.
  std::map<std::tuple<std::string, Path, std::size_t>, Change*> removals;
  std::map<std::pair<std::string, Path>, std::size_t> removed;
  std::map<std::pair<std::string, Path>, std::size_t> inserted;
  for (Change& change : edit) {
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
    Change& old = *found->second;
    if (size(old.removed) != size(change.inserted)) continue;
    // If the edit has shifted the list, an equal index can be another place.
    if (only_scalars &&
        (old.index != among_kept || !has_scalars(old.removed) || !has_scalars(change.inserted)))
      continue;
    change.removed = std::exchange(old.removed, Value::array());
    if (!only_scalars) set_context(change, "replaces", true);
    copy_removal_notes(old, change);
  }
  std::erase_if(edit, [](const Change& change) {
    return change.removed == Value::array() && change.inserted == Value::array();
  });
}

}  // namespace

void mark_replacements(Changes& edit) { join_replacements(edit, false); }

void join_replaced_scalars(Changes& edit) { join_replacements(edit, true); }

}  // namespace syncline::object
