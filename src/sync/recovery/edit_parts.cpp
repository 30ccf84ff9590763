#include "sync/recovery/edit_parts.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "object/resume/removed_elements.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

bool is_map_or_list(crdt::TypeKind kind) {
  return kind == crdt::TypeKind::kMap || kind == crdt::TypeKind::kArray;
}

}  // namespace

EditParts::EditParts(const EditSelection& edits, const crdt::Doc& doc,
                     const crdt::CopySources& sources)
    : doc_(doc), sources_(sources) {
  std::vector<crdt::IdSet> units;
  for (const Outbox::Entry& entry : edits.queue()) {
    if (!edits.has(entry)) continue;
    const crdt::Update update = decoded(*entry.update);
    crdt::IdSet& own = units.emplace_back(units_of(update));
    own.add(update.deletes);
    changed_.add(own);
    // An undo stays with the removal that it reverts.
    for (const crdt::Restoration& one : entry.tentative.restored)
      own.add(one.source.client, one.source.clock, one.length);
  }
  leaders_.resize(units.size());
  std::iota(leaders_.begin(), leaders_.end(), 0);
  for (std::size_t edit = 0; edit < units.size(); ++edit) join(edit, units[edit]);
  for (std::size_t& leader : leaders_) leader = leaders_[leader];
}

std::optional<EditParts::Place> EditParts::place_of(crdt::ID unit) const {
  std::optional<crdt::UnitView> outermost = crdt::unit_at(doc_, unit);
  if (!outermost || outermost->is_gc()) return std::nullopt;
  crdt::TypeView top = outermost->parent;
  while (top.holder) {
    const crdt::UnitView holder = *crdt::unit_at(doc_, *top.holder);
    if (changed_.contains(*top.holder) || !is_map_or_list(holder.type)) {
      unit = *top.holder;
      outermost = holder;
    }
    top = holder.parent;
  }
  const std::string root(top.root);
  if (!is_map_or_list(top.kind)) return Place{root};
  if (!outermost->key) return Place{root, unit};
  return Place{root, outermost->parent.holder, std::string(*outermost->key)};
}

void EditParts::join(std::size_t edit, const crdt::IdSet& units) {
  crdt::all_parts(doc_, units, [&](const crdt::UnitView*, const crdt::IdRange& part) {
    for (crdt::ID id{part.client, part.clock}; id.clock < part.clock + part.length; ++id.clock) {
      const std::optional<Place> place = place_of(id);
      if (!place) break;
      const std::size_t theirs = leader_of(writers_.try_emplace(*place, edit).first->second);
      const std::size_t ours = leader_of(edit);
      leaders_[std::max(ours, theirs)] = std::min(ours, theirs);
      // Only list elements have a place each.
      if (place->key || place->id != id) break;
    }
    return true;
  });
}

std::size_t EditParts::leader_of(std::size_t edit) {
  while (leaders_[edit] != edit) edit = leaders_[edit] = leaders_[leaders_[edit]];
  return edit;
}

std::optional<std::size_t> EditParts::part_at(const std::optional<Place>& place) const {
  const auto writer = place ? writers_.find(*place) : writers_.end();
  return writer != writers_.end() ? std::optional(leaders_[writer->second]) : std::nullopt;
}

std::optional<std::size_t> EditParts::part_of(crdt::ID unit) const {
  return part_at(place_of(sources_.of(unit)));
}

bool EditParts::append(object::Write write, object::Writes& out) const {
  std::optional<crdt::ID> container = write.origin.container;
  if (container) container = sources_.of(*container);
  if (write.rich || write.inserted.is_string()) {
    write.notes.part = container ? part_of(*container) : part_at(Place{write.root});
  } else if (write.type == Change::Type::kSplice) {
    return append_splice(std::move(write), out);
  } else if (!write.path.empty()) {
    write.notes.part =
        part_at(Place{write.root, container, std::get<std::string>(write.path.back())});
  }
  return out.emplace_back(std::move(write)).notes.part.has_value();
}

bool EditParts::append_splice(object::Write splice, object::Writes& out) const {
  const std::vector<crdt::ID> ids = std::exchange(splice.origin.inserted, {});
  Value::Array inserted = std::exchange(splice.inserted.items(), {});
  if (ids.size() != inserted.size() || !object::has_removed_ids(splice)) return false;
  Value::Array typed;
  if (splice.notes.typed) typed = std::exchange(splice.notes.typed->items(), {});
  object::RemovalSplitter removed(splice);

  const std::size_t first = out.size();
  const auto continue_with = [&](crdt::ID element) {
    splice.notes.part = part_of(element);
    if (out.size() == first || out.back().notes.part != splice.notes.part) out.push_back(splice);
    return splice.notes.part.has_value();
  };
  for (std::size_t i = 0; i < removed.size(); ++i) {
    if (!continue_with(removed.id(i))) return false;
    removed.move_to(out.back(), i);
  }
  for (std::size_t i = 0; i < ids.size(); ++i, ++splice.index) {
    if (!continue_with(ids[i])) return false;
    out.back().origin.inserted.push_back(ids[i]);
    out.back().inserted.items().push_back(std::move(inserted[i]));
    if (i < typed.size()) out.back().notes.typed->items().push_back(std::move(typed[i]));
  }
  return true;
}

void EditParts::correct_indexes(object::Writes& writes, const crdt::IdSet& inserted,
                                const crdt::IdSet& removed) const {
  std::map<std::pair<std::string, std::optional<crdt::ID>>, std::map<crdt::ID, object::Write*>>
      lists;
  for (object::Write& write : writes)
    if (!write.origin.inserted.empty())
      lists[{write.root, write.origin.container}].emplace(write.origin.inserted.front(), &write);
  for (const auto& list : lists) {
    const std::map<crdt::ID, object::Write*>& insertions = list.second;
    // How many elements each part has added to the list so far.
    std::map<std::size_t, std::ptrdiff_t> growth;
    const auto visit = [&](crdt::ID id, bool is_deleted) {
      if (!(is_deleted ? removed : inserted).contains(id)) return;
      const std::size_t part = part_of(id).value_or(0);
      if (const auto splice = insertions.find(id); splice != insertions.end())
        for (auto later = growth.upper_bound(part); later != growth.end(); ++later)
          splice->second->index -= static_cast<std::size_t>(later->second);
      if ((growth[part] += is_deleted ? -1 : 1) == 0) growth.erase(part);
    };
    crdt::each_struct_in(doc_, crdt::unit_at(doc_, insertions.begin()->first)->parent,
                         [&](const crdt::UnitView& run) {
                           for (crdt::ID id = run.id; !run.key && id.clock < run.end(); ++id.clock)
                             visit(id, run.deleted);
                         });
  }
}

void EditParts::divide(object::Writes& writes, const crdt::IdSet& inserted,
                       const crdt::IdSet& removed) const {
  if (std::ranges::count(leaders_, 0) == std::ssize(leaders_)) return;
  object::Writes divided;
  for (const object::Write& write : writes)
    if (!append(write, divided)) return;
  correct_indexes(divided, inserted, removed);
  std::ranges::stable_sort(divided, {},
                           [](const object::Write& write) { return write.notes.part; });
  writes = std::move(divided);
}

}  // namespace syncline::sync
