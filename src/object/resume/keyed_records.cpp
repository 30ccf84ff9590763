#include "object/resume/keyed_records.hpp"

#include <algorithm>
#include <utility>

#include "content/record_match.hpp"
#include "content/tree.hpp"
#include "content/writer.hpp"
#include "crdt/inspect.hpp"

namespace syncline::object {
namespace {

/// Returns the list below `root` that holds the unit, or null.
crdt::SharedType* list_of(crdt::ID id, crdt::SharedType& root) {
  const crdt::TypeView parent = crdt::unit_at(root.doc(), id)->parent;
  crdt::SharedType* const list = parent.holder ? crdt::live_type_at(root.doc(), *parent.holder)
                                 : parent.root == root.root_name() ? &root
                                                                   : nullptr;
  if (list == nullptr || list->kind() != crdt::TypeKind::kArray) return nullptr;
  const crdt::SharedType* top = list;
  while (top->parent() != nullptr) top = top->parent();
  return top == &root ? list : nullptr;
}

std::size_t index_of(crdt::ID id, const crdt::Element& element, crdt::SharedType& list) {
  if (const crdt::SharedType* const record = content::type_in(element))
    return std::get<std::size_t>(record->path().back());
  const std::vector<crdt::ID> ids = content::element_ids(list);
  return static_cast<std::size_t>(std::ranges::find(ids, id) - ids.begin());
}

}  // namespace

std::vector<ListedElement> KeyIndex::find(crdt::SharedType& root, const std::string& identity) {
  const crdt::Doc& doc = root.doc();
  const crdt::StateVector before = std::exchange(read_, doc.state_vector());
  for (const auto& [client, end] : read_.clocks())
    if (const crdt::Clock start = before.get(client); start < end)
      crdt::all_parts(doc, crdt::IdRange{client, start, end - start},
                      [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
                        if (unit != nullptr && !unit->deleted) add(doc, *unit, part);
                        return true;
                      });
  std::vector<crdt::ID>& ids = candidates_[identity];
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
  std::vector<ListedElement> found;
  for (const crdt::ID id : ids) {
    const std::optional<crdt::Element> element = crdt::live_element_at(doc, id);
    crdt::SharedType* const list = element ? list_of(id, root) : nullptr;
    if (list != nullptr && identity_of(*element) == identity)
      found.push_back({list, index_of(id, *element, *list), *element});
  }
  return found;
}

void KeyIndex::add(const crdt::Doc& doc, const crdt::UnitView& unit, const crdt::IdRange& part) {
  if (unit.kind == crdt::StructKind::kType) return;
  if (unit.key) {
    if (!unit.parent.holder || std::ranges::count(content::kKeyMembers, *unit.key) == 0) return;
    if (const auto key = crdt::live_element_at(doc, {part.client, part.clock + part.length - 1}))
      candidates_[std::string(*unit.key) + ":" + to_json(*key).to_json()].push_back(
          *unit.parent.holder);
  } else if (!crdt::in_text(unit.parent.kind, unit.kind)) {
    for (crdt::ID id{part.client, part.clock}; id.clock < part.clock + part.length; ++id.clock)
      if (const auto value = crdt::live_element_at(doc, id); value && key_member_of(*value))
        candidates_[identity_of(*value)].push_back(id);
  }
}

}  // namespace syncline::object
