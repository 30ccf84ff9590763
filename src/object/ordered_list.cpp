// OrderedList: a convention over a live map.
#include "syncline/ordered_list.hpp"

#include <algorithm>
#include <utility>

#include "crdt/inspect.hpp"
#include "object/live_object.hpp"
#include "object/positions.hpp"

namespace syncline {
namespace {

struct OrderedEntry {
  std::string position;
  std::string id;
  friend auto operator<=>(const OrderedEntry&, const OrderedEntry&) = default;
};
using OrderedEntries = std::vector<OrderedEntry>;

/// Returns nullopt for what is no element. One that has lost its position gets the lowest, "".
std::optional<std::string> position_in(const crdt::Element& entry) {
  const auto member = [&](const char* name) -> std::optional<crdt::Element> {
    if (content::is_type(entry, crdt::TypeKind::kMap))
      return crdt::Map(*content::type_in(entry)).get(name);
    const auto* const plain = std::get_if<Value>(&entry);
    const Value* const found = plain != nullptr ? plain->find(name) : nullptr;
    return found != nullptr ? std::optional<crdt::Element>(*found) : std::nullopt;
  };
  std::optional<crdt::Element> stored = member("position");
  Value* const position = stored ? std::get_if<Value>(&*stored) : nullptr;
  if (position != nullptr && position->is_string() && object::is_position(position->string()))
    return std::move(*position).string();
  return member("value") ? std::optional<std::string>("") : std::nullopt;
}

/// Returns the entries in no particular order, or nullopt if the map does not exist yet.
std::optional<OrderedEntries> read_entries(const Node& node) {
  return node.object().live()->read(
      node.root(), [&](const content::Tree& tree) -> std::optional<OrderedEntries> {
        const content::Found found = tree.find(node.path());
        const auto* plain = std::get_if<Value>(&found.element);
        if (!found.found() || found.type(crdt::TypeKind::kUntyped) != nullptr ||
            (plain != nullptr && plain->is_null()))
          return std::nullopt;
        if (found.type(crdt::TypeKind::kMap) == nullptr)
          throw content::wrong_kind(found.path, found.element, "an ordered list");
        const crdt::Map map(*found.type());
        OrderedEntries entries;
        for (std::string& id : map.keys())
          if (std::optional<std::string> position = position_in(*map.get(id)))
            entries.push_back({std::move(*position), std::move(id)});
        return entries;
      });
}

OrderedEntries entries_of(const Node& node) {
  return read_entries(node).value_or(OrderedEntries());
}

void require_index(const Node& node, std::size_t index, std::size_t end) {
  if (index >= end)
    throw Error(Code::kNotFound, "index " + std::to_string(index) +
                                     " is out of range for the ordered list " +
                                     to_pointer(node.path()));
}

Error unknown_element(const Node& node, std::string_view id) {
  return {Code::kNotFound,
          "the ordered list " + to_pointer(node.path()) + " has no element " + Value(id).to_json()};
}

const OrderedEntry& nth_entry(OrderedEntries& entries, std::size_t index) {
  std::ranges::nth_element(entries, entries.begin() + static_cast<std::ptrdiff_t>(index));
  return entries[index];
}

std::string id_at(const Node& node, std::size_t index) {
  OrderedEntries entries = entries_of(node);
  require_index(node, index, entries.size());
  return nth_entry(entries, index).id;
}

/// Returns a position for `id` behind `index` of the `others`. If the next ones share their
/// predecessor's position, it lies behind those too.
std::string position_at(OrderedEntries& others, std::size_t index, std::string_view id) {
  const std::string low = index == 0 ? "" : nth_entry(others, index - 1).position;
  std::string_view high;
  for (const OrderedEntry& other : others)
    if (other.position > low && (high.empty() || other.position < high)) high = other.position;
  std::uint64_t salt = 0xcbf29ce484222325;  // FNV-1a
  for (const char byte : id) salt = (salt ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  return object::position_between(low, high, salt);
}

/// Inserts at `index`, or at the end. REQUIRES: an open transaction.
std::string insert_entry(const Node& node, std::optional<std::size_t> index, const Value& value) {
  std::optional<OrderedEntries> entries = read_entries(node);
  const std::size_t size = entries ? entries->size() : 0;
  require_index(node, index.value_or(size), size + 1);
  if (!entries) {
    node = Value::object();
    entries.emplace();
  }
  object::LiveObject& live = *node.object().live();
  std::uint64_t number = crdt::clock_of(live.doc(), live.doc().client());
  std::string id;
  do {
    id = live.writer() + "-" + std::to_string(number++);
  } while (node[id].exists());
  node[id] = Value::object(
      {{"position", position_at(*entries, index.value_or(size), id)}, {"value", value}});
  return id;
}

}  // namespace

std::size_t OrderedList::size() const { return entries_of(node_).size(); }

std::vector<std::string> OrderedList::ids() const {
  OrderedEntries entries = entries_of(node_);
  std::ranges::sort(entries);
  std::vector<std::string> sorted;
  for (OrderedEntry& entry : entries) sorted.push_back(std::move(entry.id));
  return sorted;
}

std::vector<Value> OrderedList::values() const {
  const Executor::Guard guard = node_.object_->enter();
  std::vector<Value> copies;
  for (const std::string& id : ids()) copies.push_back(node_[id]["value"].value_or(Value()));
  return copies;
}

std::optional<std::size_t> OrderedList::index_of(std::string_view id) const {
  const OrderedEntries entries = entries_of(node_);
  const auto found = std::ranges::find(entries, id, &OrderedEntry::id);
  if (found == entries.end()) return std::nullopt;
  return static_cast<std::size_t>(
      std::ranges::count_if(entries, [&](const OrderedEntry& other) { return other < *found; }));
}

Node OrderedList::at(std::string_view id) const {
  if (!node_[id].exists()) throw unknown_element(node_, id);
  return node_[id]["value"];
}

Node OrderedList::at(std::size_t index) const { return node_[id_at(node_, index)]["value"]; }

std::string OrderedList::insert(std::size_t index, const Value& value) const {
  std::string id;
  node_.object_->transact([&] { id = insert_entry(node_, index, value); });
  return id;
}

std::string OrderedList::push_back(const Value& value) const {
  std::string id;
  node_.object_->transact([&] { id = insert_entry(node_, std::nullopt, value); });
  return id;
}

void OrderedList::move(std::string_view id, std::size_t to) const {
  const Executor::Guard guard = node_.object_->enter();
  const std::optional<std::size_t> from = index_of(id);
  if (!from) throw unknown_element(node_, id);
  if (*from == to) return;
  OrderedEntries others = entries_of(node_);
  require_index(node_, to, others.size());
  std::erase_if(others, [&](const OrderedEntry& entry) { return entry.id == id; });
  node_[id]["position"] = position_at(others, to, id);
}

void OrderedList::move(std::size_t from, std::size_t to) const {
  const Executor::Guard guard = node_.object_->enter();
  move(id_at(node_, from), to);
}

void OrderedList::erase(std::string_view id) const {
  const Executor::Guard guard = node_.object_->enter();
  if (index_of(id)) node_[id].remove();
}

void OrderedList::erase(std::size_t index) const {
  const Executor::Guard guard = node_.object_->enter();
  node_[id_at(node_, index)].remove();
}

}  // namespace syncline
