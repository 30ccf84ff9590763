#include "object/resume/replacements.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "crdt/inspect.hpp"
#include "object/resume/removed_elements.hpp"

namespace syncline::object {
namespace {

using ListName = std::pair<std::string, Path>;

std::size_t count_of(const Value& list) { return list.is_array() ? list.items().size() : 0; }

/// Whether `which` joins `inserted` with the `removed` elements in its place.
bool joins(Join which, const Value::Array& removed, const Value::Array& inserted) {
  if (which == Join::kAll) return true;
  return removed.size() == inserted.size() && std::ranges::none_of(removed, &Value::is_undefined);
}

/// Returns the deleted units between the live neighbours of the adjacent elements `run`.
std::vector<crdt::ID> deleted_around(const std::vector<crdt::ID>& run, const crdt::Doc& doc) {
  const crdt::TypeView list = crdt::unit_at(doc, run.front())->parent;
  const auto is_deleted = [&](crdt::ID id) { return crdt::unit_at(doc, id)->deleted; };
  std::optional<crdt::ID> left = crdt::unit_before(doc, list, run.front());
  while (left && is_deleted(*left)) left = crdt::unit_before(doc, list, left);
  std::vector<crdt::ID> deleted;
  std::size_t passed = 0;
  for (auto at = crdt::unit_after(doc, list, left); at; at = crdt::unit_after(doc, list, at)) {
    if (is_deleted(*at)) {
      deleted.push_back(*at);
    } else if (++passed > run.size()) {
      break;
    }
  }
  return deleted;
}

/// One element of a splice that only removes.
struct Removal {
  const Write* splice = nullptr;
  std::size_t offset = 0;
};

/// Returns a splice that removes the `replaced` elements. `removals` has those that a report lists.
/// One that it lacks, or that `which` takes for missing, gets a value that no element has.
Write removal_of(const std::vector<ReplacedElement>& replaced,
                 const std::map<crdt::ID, Removal>& removals, Join which) {
  Write all(Change{});
  all.removed = Value::array();
  RemovalNotes& notes = all.notes.removal;
  for (const auto& [id, is_outdated] : replaced) {
    notes.ids.push_back(id);
    const auto listed = removals.find(id);
    if (listed == removals.end() || (is_outdated && which == Join::kAll)) {
      all.removed.items().emplace_back(Value::Undefined());
      notes.twins.push_back(0);
      continue;
    }
    const auto& [splice, offset] = listed->second;
    const RemovalNotes& known = splice->notes.removal;
    all.removed.items().push_back(splice->removed[offset]);
    notes.twins.push_back(offset < known.twins.size() ? known.twins[offset] : 0);
    notes.seen = known.seen;
    notes.list_size = known.list_size;
  }
  if (std::ranges::count(notes.twins, 0) == std::ssize(notes.twins)) notes.twins.clear();
  return all;
}

void join_as_noted(Writes& edit, Join which) {
  std::vector<Write*> splices;
  std::map<crdt::ID, Removal> removals;
  for (Write& write : edit) {
    if (count_of(write.inserted) > 0 || !has_removed_ids(write)) continue;
    splices.push_back(&write);
    for (std::size_t i = 0; i < count_of(write.removed); ++i)
      removals[write.notes.removal.ids[i]] = {&write, i};
  }
  std::set<crdt::ID> taken;
  for (Write& write : edit) {
    if (!write.notes.replaced || write.notes.replaced->empty()) continue;
    Write old = removal_of(*write.notes.replaced, removals, which);
    if (!joins(which, old.removed.items(), write.inserted.items())) continue;
    write.notes.replaced->clear();
    write.removed = std::move(old.removed);
    write.notes.removal = std::move(old.notes.removal);
    write.notes.must_replace = which == Join::kRequired;
    taken.insert(write.notes.removal.ids.begin(), write.notes.removal.ids.end());
  }
  // The taken elements are still in the list when the other removals are made.
  std::map<ListName, std::size_t> staying;
  for (Write* const splice : splices) {
    std::size_t& earlier = staying[{splice->root, splice->path}];
    splice->index += earlier;
    RemovalSplitter elements(*splice);
    for (std::size_t i = 0; i < elements.size(); ++i)
      taken.contains(elements.id(i)) ? void(++earlier) : elements.move_to(*splice, i);
  }
}

/// For the reports of version 0.6 and earlier. They have all removals before their insertions.
void join_by_index(Writes& edit, Join which) {
  // The removals by their index before the edit, which a replacement has after it.
  std::map<std::pair<ListName, std::size_t>, Write*> removals;
  std::map<ListName, std::size_t> removed;
  std::map<ListName, std::size_t> inserted;
  for (Write& write : edit) {
    const ListName list{write.root, write.path};
    if (count_of(write.removed) > 0) {
      if (count_of(write.inserted) == 0) removals[{list, write.index + removed[list]}] = &write;
      removed[list] += count_of(write.removed);
      continue;
    }
    const std::size_t among_kept = write.index - inserted[list];
    inserted[list] += count_of(write.inserted);
    const auto found = removals.find({list, write.index});
    if (found == removals.end() || write.rich || found->second->notes.is_move_source) continue;
    Write& old = *found->second;
    // If the edit has shifted the list, an equal index can be another place.
    if (old.index != among_kept || count_of(old.removed) != count_of(write.inserted) ||
        !joins(which, old.removed.items(), write.inserted.items()))
      continue;
    write.removed = std::exchange(old.removed, Value::array());
    write.notes.removal = old.notes.removal;
    write.notes.must_replace = which == Join::kRequired;
  }
}

}  // namespace

void note_replacements(Writes& edit, const RemovedElements& removed, const crdt::Doc& doc,
                       FunctionRef<bool(crdt::ID, const Write&)> of_same_part) {
  if (removed.empty()) return;
  for (Write& write : edit) {
    if (write.origin.inserted.empty()) continue;
    std::vector<ReplacedElement>& replaced = write.notes.replaced.emplace();
    for (const crdt::ID id : deleted_around(write.origin.inserted, doc))
      if (const auto old = removed.find(id); old != removed.end() && of_same_part(id, write))
        replaced.push_back({id, old->second});
  }
}

void join_replacements(Writes& edit, Join which) {
  const auto has_note = [](const Write& write) { return write.notes.replaced.has_value(); };
  std::ranges::any_of(edit, has_note) ? join_as_noted(edit, which) : join_by_index(edit, which);
  std::erase_if(edit, [](const Write& write) {
    return write.removed == Value::array() && write.inserted == Value::array();
  });
}

}  // namespace syncline::object
