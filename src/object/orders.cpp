#include "object/orders.hpp"

#include <algorithm>
#include <utility>

#include "content/rich_values.hpp"
#include "crdt/inspect.hpp"
#include "object/tuning.hpp"

namespace syncline::object {
namespace {

/// Returns nullopt for what is no entry. One that has a value but no valid position gets "".
std::optional<std::string> position_in(const std::optional<crdt::Element>& entry,
                                       const Hierarchy& hierarchy) {
  if (!entry) return std::nullopt;
  const auto member = [&](const char* name) -> std::optional<crdt::Element> {
    if (content::is_type(*entry, crdt::TypeKind::kMap))
      return crdt::Map(*content::type_in(*entry)).get(name);
    const auto* const plain = std::get_if<Value>(&*entry);
    const Value* const found = plain != nullptr ? plain->find(name) : nullptr;
    return found != nullptr ? std::optional<crdt::Element>(*found) : std::nullopt;
  };
  std::optional<crdt::Element> stored = member("position");
  Value* const position = stored ? std::get_if<Value>(&*stored) : nullptr;
  if (position != nullptr && position->is_string() && hierarchy.is_valid(position->string()))
    return std::move(*position).string();
  return member("value") ? std::optional<std::string>("") : std::nullopt;
}

void read_entries(const auto& ids, Orders::Known& known) {
  const crdt::Map map(*known.map);
  std::vector<Hierarchy::Change> changes;
  for (const std::string& id : ids)
    changes.push_back({id, position_in(map.get(id), *known.hierarchy)});
  known.hierarchy->update(changes);
}

/// Notes a write at `written`. Returns whether it may have moved or replaced the map itself.
bool note_path(const Path& written, Orders::Known& known) {
  const auto [ours, theirs] = std::ranges::mismatch(written, known.path);
  if (ours == written.end()) return true;
  if (theirs != known.path.end()) {
    // Removing another element of an enclosing list moves this one. A key may stand for an index.
    return ours->index() != theirs->index() ||
           (std::holds_alternative<std::size_t>(*ours) && ours + 1 == written.end());
  }
  const auto* const id = std::get_if<std::string>(&*ours);
  if (id != nullptr && written.end() - ours <= 2) known.stale.insert(*id);
  return known.stale.size() > known.hierarchy->size() + kStaleEntriesMin;
}

}  // namespace

void Orders::lend(const std::string& root, const Path& path, crdt::SharedType& map, bool is_list,
                  std::list<Known>& into) {
  const auto found = std::ranges::find_if(
      known_, [&](const Known& known) { return known.root == root && known.path == path; });
  if (found != known_.end() && found->map == &map && found->hierarchy->is_list() == is_list) {
    into.splice(into.begin(), known_, found);
    if (!found->stale.empty()) read_entries(std::exchange(found->stale, {}), *found);
    return;
  }
  if (found != known_.end()) known_.erase(found);
  into.push_front({root, path, &map, std::make_unique<Hierarchy>(is_list)});
  read_entries(crdt::Map(map).keys(), into.front());
}

void Orders::take_back(std::list<Known>& lent) {
  known_.splice(known_.begin(), lent);
  if (known_.size() > kOrdersMax) known_.pop_back();
}

void Orders::note_write(std::string_view root, const Path& path) {
  known_.remove_if([&](Known& known) { return known.root == root && note_path(path, known); });
}

void Orders::note_remote(const crdt::Doc& doc, const crdt::IdSet& units) {
  // Local writes find a hierarchy by its path.
  known_.remove_if(
      [](const Known& known) { return known.map->deleted() || known.map->path() != known.path; });
  const auto note = [&](const crdt::UnitView& entry) {
    for (Known& known : known_) {
      const bool is_its = known.path.empty()
                              ? !entry.parent.holder && entry.parent.root == known.root
                              : entry.parent.holder == known.map->id();
      if (is_its && entry.key) known.stale.emplace(*entry.key);
    }
  };
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit == nullptr || unit->is_gc() || !unit->key) return true;
    note(*unit);
    if (unit->parent.holder && (*unit->key == "position" || *unit->key == "value"))
      note(*crdt::unit_at(doc, *unit->parent.holder));
    return true;
  });
  known_.remove_if([](const Known& known) {
    return known.stale.size() > known.hierarchy->size() + kStaleEntriesMin;
  });
}

}  // namespace syncline::object
