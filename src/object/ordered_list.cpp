// OrderedList: a convention over a live map.
#include "syncline/ordered_list.hpp"

#include "object/positioned_map.hpp"

namespace syncline {

using object::PositionedMap;

std::size_t OrderedList::size() const { return PositionedMap(node_, node_.target_, true)->size(); }

std::vector<std::string> OrderedList::ids() const {
  return PositionedMap(node_, node_.target_, true).ids_in(nullptr);
}

std::vector<Value> OrderedList::values() const {
  const Executor::Guard guard = node_.target_.object->enter();
  std::vector<Value> copies;
  for (const std::string& id : ids()) copies.push_back(node_[id]["value"].value_or(Value()));
  return copies;
}

std::optional<std::size_t> OrderedList::index_of(std::string_view id) const {
  const PositionedMap list(node_, node_.target_, true);
  const PositionedMap::Entry* const entry = list->find(id);
  return entry != nullptr ? std::optional(list->index_of(*entry)) : std::nullopt;
}

std::string OrderedList::id_at(std::size_t index) const {
  const PositionedMap list(node_, node_.target_, true);
  list.require_index(index, list->size());
  return std::string(list->children(nullptr)[index]->id);
}

Node OrderedList::at(std::string_view id) const {
  if (!node_[id].exists()) PositionedMap(node_, node_.target_, true).require(id);
  return node_[id]["value"];
}

Node OrderedList::at(std::size_t index) const { return node_[id_at(index)]["value"]; }

std::string OrderedList::insert(std::size_t index, const Value& value,
                                std::optional<std::string_view> id) const {
  return PositionedMap::insert(node_, {.is_list = true, .index = index, .id = id}, value);
}

std::string OrderedList::push_back(const Value& value) const {
  return PositionedMap::insert(node_, {.is_list = true}, value);
}

std::string OrderedList::insert_copy(std::optional<std::size_t> index, const Node& source,
                                     std::optional<std::string_view> id) const {
  return PositionedMap::insert_copy(node_, {.is_list = true, .index = index, .id = id}, source);
}

void OrderedList::move(std::string_view id, std::size_t to) const {
  node_.target_.object->group_writes([&] {
    PositionedMap list(node_, node_.target_, true);
    list.move(list.require(id), nullptr, to);
  });
}

void OrderedList::move(std::size_t from, std::size_t to) const {
  const Executor::Guard guard = node_.target_.object->enter();
  move(id_at(from), to);
}

void OrderedList::erase(std::string_view id) const {
  node_.target_.object->group_writes([&] {
    PositionedMap list(node_, node_.target_, true);
    if (const PositionedMap::Entry* const entry = list->find(id)) list.erase(*entry);
  });
}

void OrderedList::erase(std::size_t index) const {
  const Executor::Guard guard = node_.target_.object->enter();
  erase(id_at(index));
}

}  // namespace syncline
