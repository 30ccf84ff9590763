// OrderedList: a list whose elements can be moved without being duplicated.
//
//     syncline::OrderedList cards(board["cards"]);
//     const std::string id = cards.push_back({{"title", "Buy timber"}});
//     cards.move(id, 0);
//     cards.at(id)["title"] = "Buy oak";
//
// In an ordinary list a move is a removal and an insertion, which conflicts with concurrent edits
// of the element. This list is a map from IDs to {"position": ..., "value": ...}, and a move only
// replaces the position. The JavaScript client has the same class.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "syncline/data_object.hpp"

namespace syncline {

/// A view of a Node; cheap to copy. An entry of the map that has a value but no valid position
/// comes first, and other entries that are no elements are ignored.
///
/// Of concurrent moves of one element, one wins. Edits of its value survive a move, and a removal
/// wins over both.
///
/// Calls throw kSchema if the node holds something else, and kNotFound for an unknown ID or an
/// index past the end. Writes also throw what Node::operator= does. Thread: as DataObject.
class OrderedList {
 public:
  explicit OrderedList(const Node& node) : node_(node) {}
  OrderedList(const OrderedList&) = default;
  /// Refers to the other's node from now on. Nothing is written.
  OrderedList& operator=(const OrderedList& other) {
    node_.move_to(other.node_);
    return *this;
  }

  std::size_t size() const;
  /// Returns the IDs in order.
  std::vector<std::string> ids() const;
  /// Returns copies of the values in order.
  std::vector<Value> values() const;
  std::optional<std::size_t> index_of(std::string_view id) const;
  /// Returns the node of an element's value. It stays with the element when that moves.
  Node at(std::string_view id) const;
  Node at(std::size_t index) const;

  /// Inserts before `index` and returns the new element's ID. Creates the map if it is missing.
  ///
  /// With `id`, it writes nothing if that element exists, so devices that each add a default one
  /// get a single element. Throws kMalformed for an empty ID.
  std::string insert(std::size_t index, const Value& value,
                     std::optional<std::string_view> id = std::nullopt) const;
  std::string push_back(const Value& value) const;
  /// The same for a type that has a Mapping.
  template <detail::Mapped T>
  std::string insert(std::size_t index, const T& value,
                     std::optional<std::string_view> id = std::nullopt) const {
    return insert(index, detail::mapped_value(value), id);
  }
  template <detail::Mapped T>
  std::string push_back(const T& value) const {
    return push_back(detail::mapped_value(value));
  }
  /// The same for a copy of `source`, with its live texts, formats and XML.
  template <std::same_as<Node> T>
  std::string insert(std::size_t index, const T& source,
                     std::optional<std::string_view> id = std::nullopt) const {
    return insert_copy(index, source, id);
  }
  template <std::same_as<Node> T>
  std::string push_back(const T& source) const {
    return insert_copy(std::nullopt, source, std::nullopt);
  }
  /// Moves an element so that its index becomes `to`.
  void move(std::string_view id, std::size_t to) const;
  void move(std::size_t from, std::size_t to) const;
  /// Does nothing for an unknown ID.
  void erase(std::string_view id) const;
  void erase(std::size_t index) const;

 private:
  std::string id_at(std::size_t index) const;
  /// At the end if there is no index.
  std::string insert_copy(std::optional<std::size_t> index, const Node& source,
                          std::optional<std::string_view> id) const;

  Node node_;
};

}  // namespace syncline
