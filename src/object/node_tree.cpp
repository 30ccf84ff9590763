// Tree: a convention over a live map.
#include "object/positioned_map.hpp"
#include "syncline/tree.hpp"

namespace syncline {
namespace {

const object::Hierarchy::Entry* parent_in(const object::PositionedMap& tree, Tree::Parent parent) {
  return parent ? &tree.require(*parent) : nullptr;
}

}  // namespace

using object::PositionedMap;

std::size_t Tree::size() const { return PositionedMap(node_, node_.target_, false)->size(); }

bool Tree::contains(std::string_view id) const {
  return PositionedMap(node_, node_.target_, false)->find(id) != nullptr;
}

std::vector<std::string> Tree::children(Parent parent) const {
  const PositionedMap tree(node_, node_.target_, false);
  return tree.ids_in(parent_in(tree, parent));
}

std::optional<std::string> Tree::parent(std::string_view id) const {
  const PositionedMap tree(node_, node_.target_, false);
  const PositionedMap::Entry* const above = tree.require(id).parent;
  return above != nullptr ? std::optional<std::string>(above->id) : std::nullopt;
}

std::size_t Tree::index_of(std::string_view id) const {
  const PositionedMap tree(node_, node_.target_, false);
  return tree->index_of(tree.require(id));
}

Node Tree::at(std::string_view id) const {
  return node_[PositionedMap(node_, node_.target_, false).require(id).id]["value"];
}

std::string Tree::insert(Parent parent, std::size_t index, const Value& value,
                         std::optional<std::string_view> id) const {
  return PositionedMap::insert(node_, {.parent = parent, .index = index, .id = id}, value);
}

std::string Tree::push_back(Parent parent, const Value& value) const {
  return PositionedMap::insert(node_, {.parent = parent}, value);
}

std::string Tree::insert_copy(Parent parent, std::optional<std::size_t> index, const Node& source,
                              std::optional<std::string_view> id) const {
  return PositionedMap::insert_copy(node_, {.parent = parent, .index = index, .id = id}, source);
}

void Tree::move(std::string_view id, Parent parent, std::size_t index) const {
  node_.target_.object->group_writes([&] {
    PositionedMap tree(node_, node_.target_, false);
    tree.move(tree.require(id), parent_in(tree, parent), index);
  });
}

void Tree::erase(std::string_view id) const {
  node_.target_.object->group_writes([&] {
    PositionedMap tree(node_, node_.target_, false);
    if (const PositionedMap::Entry* const entry = tree->find(id)) tree.erase(*entry);
  });
}

}  // namespace syncline
