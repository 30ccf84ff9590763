#include "object/positioned_map.hpp"

#include <utility>

#include "base/fnv.hpp"
#include "crdt/inspect.hpp"
#include "object/collection_map.hpp"

namespace syncline::object {
namespace {

std::string position_in(const Hierarchy::Entry* parent, const std::string& fraction) {
  return parent != nullptr ? std::string(parent->id) + "/" + fraction : fraction;
}

}  // namespace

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

std::string PositionedMap::insert(const Node& node, const Insertion& where, const Value& value,
                                  std::vector<content::SourceAt> sources) {
  for (content::SourceAt& source : sources) source.path.insert(source.path.begin(), Step("value"));
  std::string id;
  node.target_.object->group_writes(
      [&] { id = PositionedMap(node, node.target_, where.is_list).add(where, value, sources); });
  return id;
}

std::string PositionedMap::insert_copy(const Node& node, const Insertion& where,
                                       const Node& source) {
  const auto [value, stored] = read_with_source(source.target_);
  return stored.source ? insert(node, where, value, {stored}) : insert(node, where, value);
}

std::string PositionedMap::unused_id() const {
  LiveObject& live = *target_.object;
  for (std::uint64_t number = crdt::clock_of(live.doc(), live.doc().client());; ++number)
    if (std::string id = live.writer() + "-" + std::to_string(number); !node_[id].exists())
      return id;
}

std::string PositionedMap::add(const Insertion& where, const Value& value,
                               std::span<const content::SourceAt> sources) {
  if (where.id && where.id->empty())
    throw Error(Code::kMalformed, "invalid ID for " + name() + ": expected a non-empty string");
  if (where.id && (*this)->find(*where.id) != nullptr) return std::string(*where.id);
  const Entry* const parent = where.parent ? &require(*where.parent) : nullptr;
  const std::size_t index = where.index.value_or((*this)->children(parent).size());
  require_index(index, (*this)->children(parent).size() + 1);
  if (lent_.front().map == nullptr) create_collection_map(node_);

  LiveObject& live = *target_.object;
  // Unlike a given ID, this one differs between writers.
  const std::string unused = unused_id();
  std::string id(where.id.value_or(unused));
  const auto [low, high] = (*this)->gap_at(nullptr, parent, index);
  Hierarchy::Change change{
      id, position_in(parent, live.position_runs().between(low, high, fnv1a_64(unused)))};
  const Value entry = Value::object({{"position", *change.position}, {"value", value}});
  const Node place = node_[id];
  write_at(
      place.target_, root_kind_for(place.path(), entry),
      [&](content::Tree& tree, const Path& at) -> Result<void> {
        SYNCLINE_TRY(live.assign(tree, place.target_, at, entry, {.sources = sources}, nullptr));
        if (const crdt::SharedType* const made = where.id ? tree.find(at).type() : nullptr)
          live.shared_records().push_back(made->id());
        return {};
      });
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
  const auto [low, high] = (*this)->gap_at(&entry, parent, index);
  set_position(std::string(entry.id),
               position_in(parent, position_between(low, high, fnv1a_64(entry.id))));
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
