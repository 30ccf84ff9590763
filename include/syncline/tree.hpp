// Tree: nodes that can be moved without losing concurrent edits, for boards, outlines and scenes.
//
//     syncline::Tree tree(board["nodes"]);
//     const std::string todo = tree.insert(std::nullopt, 0, {{"name", "To do"}});
//     const std::string done = tree.insert(std::nullopt, 1, {{"name", "Done"}});
//     const std::string card = tree.insert(todo, 0, {{"name", "Saw"}});
//     tree.move(card, done, 0);
//     tree.at(card)["name"] = "Cut";
//
// It is a map from IDs to {"position": ..., "value": ...}, and a move only replaces the position.
// The Python and JavaScript clients have the same class.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "syncline/data_object.hpp"

namespace syncline {

/// A view of a Node; cheap to copy.
///
/// Of concurrent moves of one node, one wins. Edits of its value survive a move, and its removal
/// wins over both. A node appears at the top level if its parent is missing, and so does one node
/// of a cycle that concurrent moves have made. Reading never writes.
///
/// Calls throw kSchema if the Node holds something else, and kNotFound for an unknown ID or an
/// index past the end. Writes also throw what Node::operator= does. Thread: as DataObject.
class Tree {
 public:
  /// A node's ID, or nullopt for the top level.
  using Parent = std::optional<std::string_view>;

  explicit Tree(const Node& node) : node_(node) {}
  Tree(const Tree&) = default;
  /// Refers to the other's Node from now on. Nothing is written.
  Tree& operator=(const Tree& other) {
    node_.move_to(other.node_);
    return *this;
  }

  /// Counts the nodes at all levels.
  std::size_t size() const;
  bool contains(std::string_view id) const;
  /// Returns the IDs in order.
  std::vector<std::string> children(Parent parent = std::nullopt) const;
  std::optional<std::string> parent(std::string_view id) const;
  /// Returns a node's index among its siblings.
  std::size_t index_of(std::string_view id) const;
  /// Returns the Node of a node's value. It stays with the node when that moves.
  Node at(std::string_view id) const;

  /// Inserts before `index` of the children, and returns the new node's ID. Creates the map if it
  /// is missing.
  ///
  /// With `id`, it writes nothing if that node exists, so devices that each add a default one get
  /// a single node. Throws kMalformed for an empty ID.
  std::string insert(Parent parent, std::size_t index, const Value& value,
                     std::optional<std::string_view> id = std::nullopt) const;
  std::string push_back(Parent parent, const Value& value) const;
  /// The same for a type that has a Mapping.
  template <detail::Mapped T>
  std::string insert(Parent parent, std::size_t index, const T& value,
                     std::optional<std::string_view> id = std::nullopt) const {
    return insert(parent, index, detail::mapped_value(value), id);
  }
  template <detail::Mapped T>
  std::string push_back(Parent parent, const T& value) const {
    return push_back(parent, detail::mapped_value(value));
  }
  /// The same for a copy of `source`, with its live texts, formats and XML.
  template <std::same_as<Node> T>
  std::string insert(Parent parent, std::size_t index, const T& source,
                     std::optional<std::string_view> id = std::nullopt) const {
    return insert_copy(parent, index, source, id);
  }
  template <std::same_as<Node> T>
  std::string push_back(Parent parent, const T& source) const {
    return insert_copy(parent, std::nullopt, source, std::nullopt);
  }
  /// Makes a node, with all below it, the child of `parent` at `index`. Throws kConflict "cycle" if
  /// `parent` is the node or lies below it.
  void move(std::string_view id, Parent parent, std::size_t index) const;
  /// Removes a node with all below it. Does nothing for an unknown ID.
  void erase(std::string_view id) const;

 private:
  /// At the end if there is no index.
  std::string insert_copy(Parent parent, std::optional<std::size_t> index, const Node& source,
                          std::optional<std::string_view> id) const;

  Node node_;
};

}  // namespace syncline
