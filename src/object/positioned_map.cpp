#include "object/positioned_map.hpp"

#include <utility>

#include "crdt/inspect.hpp"

namespace syncline::object {

PositionedMap::PositionedMap(const Node& node, const detail::Target& target, bool is_list)
    : node_(node), target_(target), at_(target) {
  target.object->read(*target.root, [&](const content::Tree& tree) {
    const content::Found found = tree.find(at_.path());
    const auto* const plain = std::get_if<Value>(&found.element);
    if (!found.found() || found.type(crdt::TypeKind::kUntyped) != nullptr ||
        (plain != nullptr && plain->is_null()))
      return lent_.push_front({.hierarchy = std::make_unique<Hierarchy>(is_list)});
    if (found.type(crdt::TypeKind::kMap) == nullptr)
      throw content::wrong_kind(found.path, found.element, is_list ? "an ordered list" : "a tree");
    target.object->orders().lend(*target.root, found.path, *found.type(), is_list, lent_);
  });
}

PositionedMap::~PositionedMap() {
  if (lent_.front().map != nullptr && std::uncaught_exceptions() == exceptions_)
    target_.object->orders().take_back(lent_);
}

std::string PositionedMap::name() const {
  return ((*this)->is_list() ? "the ordered list " : "the tree ") + to_pointer(node_.path());
}

const Hierarchy::Entry& PositionedMap::require(std::string_view id) const {
  if (const Entry* const entry = (*this)->find(id)) return *entry;
  throw Error(Code::kNotFound, name() + " has no " + ((*this)->is_list() ? "element " : "node ") +
                                   Value(id).to_json());
}

void PositionedMap::require_index(std::size_t index, std::size_t end) const {
  if (index >= end)
    throw Error(Code::kNotFound,
                "index " + std::to_string(index) + " is out of range for " + name());
}

std::vector<std::string> PositionedMap::ids_in(const Entry* parent) const {
  std::vector<std::string> ids;
  ids.reserve((*this)->children(parent).size());
  for (const Entry* const child : (*this)->children(parent)) ids.emplace_back(child->id);
  return ids;
}

std::string PositionedMap::insert(const Entry* parent, std::size_t index, const Value& value) {
  require_index(index, (*this)->children(parent).size() + 1);
  if (lent_.front().map == nullptr) node_ = Value::object();
  LiveObject& live = *target_.object;
  std::uint64_t number = crdt::clock_of(live.doc(), live.doc().client());
  std::string id;
  do {
    id = live.writer() + "-" + std::to_string(number++);
  } while (node_[id].exists());
  Hierarchy::Change change{id, (*this)->position_for(id, parent, index)};
  node_[id] = Value::object({{"position", *change.position}, {"value", value}});
  lent_.front().hierarchy->update({&change, 1});
  return id;
}

void PositionedMap::set_position(std::string id, std::string position) {
  node_[id]["position"] = position;
  Hierarchy::Change change{std::move(id), std::move(position)};
  lent_.front().hierarchy->update({&change, 1});
}

void PositionedMap::move(const Entry& entry, const Entry* parent, std::size_t index) {
  if (Hierarchy::is_within(parent, entry))
    throw Error(
        Code::kConflict, "cycle",
        "cannot move the node " + Value(entry.id).to_json() + " of " + name() + " below itself");
  const bool is_sibling = entry.parent == parent;
  if (is_sibling && (*this)->index_of(entry) == index) return;
  require_index(index, (*this)->children(parent).size() + (is_sibling ? 0 : 1));
  // Opening a cycle would otherwise take a node from the top level, where its users see it.
  const Entry* const breaker = (*this)->cycle_breaker(entry);
  if (breaker != nullptr && breaker != &entry)
    set_position(std::string(breaker->id), breaker->fraction);
  set_position(std::string(entry.id), (*this)->position_for(entry.id, parent, index));
}

void PositionedMap::erase(const Entry& entry) {
  std::vector<const Entry*> all{&entry};
  for (std::size_t i = 0; i < all.size(); ++i)
    all.insert(all.end(), all[i]->children.begin(), all[i]->children.end());
  std::vector<Hierarchy::Change> changes;
  // From the last child backwards, which keeps each removal from its siblings cheap.
  for (auto at = all.rbegin(); at != all.rend(); ++at) {
    node_[(*at)->id].remove();
    changes.push_back({std::string((*at)->id), std::nullopt});
  }
  lent_.front().hierarchy->update(changes);
}

}  // namespace syncline::object
