#include "sync/recovery/joint_report.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "content/typed_form.hpp"
#include "content/writer.hpp"
#include "crdt/inspect.hpp"
#include "object/resume/context.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Notes `group` at the path of each member among `units`, unless its map is among `inner`.
void note_members(const crdt::IdSet& units, const crdt::IdSet& inner, const crdt::Doc& doc,
                  std::size_t group, std::map<Path, std::size_t>& groups) {
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit == nullptr || !unit->key || is_among(unit->parent.holder, inner)) return true;
    const std::optional<crdt::ID>& holder = unit->parent.holder;
    const crdt::SharedType* const map = holder ? crdt::live_type_at(doc, *holder) : nullptr;
    if (holder && map == nullptr) return true;
    Path path = map != nullptr ? map->path() : Path();
    path.emplace_back(std::string(*unit->key));
    groups.emplace(std::move(path), group);
    return true;
  });
}

/// Whether the insertion `next` comes right behind those of `splice`.
bool is_continued(const Change& splice, const Change& next) {
  return splice.type == Change::Type::kSplice && splice.path == next.path &&
         splice.index + splice.inserted.items().size() == next.index;
}

/// The list elements that the rejected edits have inserted.
class RejectedElements {
 public:
  /// Notes the elements among `units`, unless their list is among `inner`.
  void add(const crdt::IdSet& units, const crdt::IdSet& inner, const crdt::Doc& doc,
           std::size_t group) {
    crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit == nullptr || unit->deleted || unit->key || !unit->parent.holder ||
          inner.contains(*unit->parent.holder))
        return true;
      for (crdt::Clock at = part.clock; at < part.clock + part.length; ++at)
        groups_[*unit->parent.holder].emplace(crdt::ID{part.client, at}, group);
      return true;
    });
  }

  /// Finds their indexes. Call it once, after add().
  void locate(const crdt::Doc& doc) {
    for (const auto& [holder, groups] : groups_) {
      crdt::SharedType& type = *crdt::live_type_at(doc, holder);
      List& list = lists_[type.path()];
      list.type = &type;
      const std::vector<crdt::ID> ids = content::element_ids(type);
      for (std::size_t index = 0; index < ids.size(); ++index)
        if (const auto found = groups.find(ids[index]); found != groups.end())
          list.elements.push_back({index, found->second});
    }
  }

  /// Returns `path` as it is without the elements of the groups before `group`.
  Path path_for(const Path& path, std::size_t group) const {
    Path own;
    for (auto step = path.begin(); step != path.end(); ++step) {
      const auto* const index = std::get_if<std::size_t>(&*step);
      const auto list = index != nullptr ? lists_.find(Path(path.begin(), step)) : lists_.end();
      own.push_back(list != lists_.end() ? Step(list->second.index_for(*index, group)) : *step);
    }
    return own;
  }

  /// Adds the insertions into the list of `splice` to the `reports`, the first time only. Returns
  /// false if that list has none of these elements.
  bool divide(const object::Write& splice, std::vector<object::Writes>& reports) {
    const auto found = lists_.find(splice.path);
    if (found == lists_.end()) return false;
    List& list = found->second;
    if (std::exchange(list.is_divided, true)) return true;
    object::Write empty = splice;
    empty.inserted = Value::array();
    if (empty.notes.typed) empty.notes.typed = Value::array();
    for (const Element& element : list.elements) {
      object::Writes& report = reports[element.group];
      empty.path = path_for(splice.path, element.group);
      empty.index = list.index_for(element.index, element.group);
      if (report.empty() || !is_continued(report.back(), empty)) report.push_back(empty);
      const crdt::Element value = crdt::Array(*list.type).get(element.index);
      report.back().inserted.items().push_back(to_json(value));
      if (empty.notes.typed) report.back().notes.typed->items().push_back(content::to_typed(value));
    }
    return true;
  }

 private:
  struct Element {
    std::size_t index = 0;
    std::size_t group = 0;
  };
  struct List {
    crdt::SharedType* type = nullptr;
    /// By ascending index.
    std::vector<Element> elements;
    bool is_divided = false;

    std::size_t index_for(std::size_t index, std::size_t group) const {
      const auto is_gone = [=](const Element& one) {
        return one.index < index && one.group < group;
      };
      return index - static_cast<std::size_t>(std::ranges::count_if(elements, is_gone));
    }
  };

  /// The group of each element, by the ID of its list.
  std::map<crdt::ID, std::map<crdt::ID, std::size_t>> groups_;
  std::map<Path, List> lists_;
};

}  // namespace

std::vector<Changes> divide_report(Changes changes,
                                   const std::vector<std::vector<std::size_t>>& groups,
                                   const Queue& queue, const crdt::Doc& hub,
                                   const crdt::Doc& here) {
  // The two documents may have a record at different indexes.
  std::map<Path, std::size_t> removers;
  std::map<Path, std::size_t> writers;
  RejectedElements elements;
  crdt::IdSet rejected;
  for (std::size_t group = 0; group < groups.size(); ++group)
    for (const std::size_t index : groups[group]) {
      const crdt::Update update = decoded(*queue[index].update);
      const crdt::IdSet units = units_of(update);
      rejected.add(units);
      note_members(update.deletes, update.deletes, hub, group, removers);
      note_members(units, rejected, here, group, writers);
      elements.add(units, rejected, here, group);
    }
  elements.locate(here);
  std::vector<object::Writes> reports(groups.size());
  for (object::Write& change : object::to_writes(std::move(changes))) {
    if (change.type == Change::Type::kSplice && elements.divide(change, reports)) continue;
    const bool is_removal = change.type == Change::Type::kDelete;
    const auto& by_path = is_removal ? removers : writers;
    const auto found = by_path.find(change.path);
    const std::size_t group = found != by_path.end() ? found->second : groups.size() - 1;
    if (!is_removal) change.path = elements.path_for(change.path, group);
    reports[group].push_back(std::move(change));
  }
  std::vector<Changes> divided;
  for (object::Writes& report : reports) divided.push_back(object::to_changes(std::move(report)));
  return divided;
}

}  // namespace syncline::sync
