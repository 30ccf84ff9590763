// Orders: the sorted entries of the OrderedLists that were used last, so that a call need not read
// all positions.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "syncline/path.hpp"

namespace syncline::object {

/// The elements of one list, by position and then ID.
class Order {
 public:
  /// From an ID to its position, which is empty if the element has lost it.
  using Positions = std::unordered_map<std::string, std::string>;

  /// `is_regular`: each entry of the list's map is an element with a position.
  Order(Positions positions, bool is_regular);

  std::size_t size() const { return sorted_.size(); }
  const std::string& id_at(std::size_t index) const { return sorted_[index]->first; }
  const std::string& position_at(std::size_t index) const { return sorted_[index]->second; }
  std::optional<std::size_t> index_of(const std::string& id) const;
  /// Returns the lowest position above `position`; empty if there is none.
  std::string_view position_after(const std::string& position) const;
  bool is_regular() const { return is_regular_; }

  /// REQUIRES: `id` is new.
  void insert(const std::string& id, std::string position);
  void erase(std::size_t index);

 private:
  using Entry = Positions::value_type;

  Positions positions_;
  std::vector<const Entry*> sorted_;
  bool is_regular_;
};

/// Thread: the object's executor.
class Orders {
 public:
  /// Removes and returns the order of the list at `path`, or null. Its user changes the list, and
  /// the order to match, and puts it back.
  std::unique_ptr<Order> take(const std::string& root, const Path& path);
  /// REQUIRES: each list step of `path` is an index.
  void put(std::string root, Path path, std::unique_ptr<Order> order);

  /// Drops the orders that a write at `path` may change or move.
  void note_write(std::string_view root, const Path& path);
  void clear() { known_.clear(); }
  bool empty() const { return known_.empty(); }

 private:
  struct Known {
    std::string root;
    Path path;
    std::unique_ptr<Order> order;
  };
  /// The most recently used comes first.
  std::list<Known> known_;
};

}  // namespace syncline::object
