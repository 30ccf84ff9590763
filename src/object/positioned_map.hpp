// PositionedMap: one call's access to the map of an OrderedList or a Tree, with its hierarchy.
#pragma once

#include <exception>
#include <list>
#include <string>

#include "object/located.hpp"
#include "syncline/data_object.hpp"

namespace syncline::object {

/// It holds the object's lock. A write must be inside a transaction, so that no observer runs
/// before the hierarchy matches the map again.
class PositionedMap {
 public:
  using Entry = Hierarchy::Entry;

  /// `target` is that of `node`. Throws kSchema if something else than a map or null is there.
  PositionedMap(const Node& node, const detail::Target& target, bool is_list);
  /// After an exception the hierarchy may not match the map, and is dropped.
  ~PositionedMap();
  PositionedMap(const PositionedMap&) = delete;
  PositionedMap& operator=(const PositionedMap&) = delete;

  const Hierarchy& operator*() const { return *lent_.front().hierarchy; }
  const Hierarchy* operator->() const { return &**this; }

  /// These throw kNotFound.
  const Entry& require(std::string_view id) const;
  void require_index(std::size_t index, std::size_t end) const;

  std::vector<std::string> ids_in(const Entry* parent) const;
  struct Insertion {
    bool is_list = false;
    std::optional<std::string_view> parent = {};
    /// At the end if there is none.
    std::optional<std::size_t> index = {};
    /// A new one if there is none. If an entry has it, nothing is written.
    std::optional<std::string_view> id = {};
  };
  /// Inserts into the map at `node` as one edit, and returns the entry's ID. Creates the map if it
  /// is missing. `sources` has the stored kinds of the parts of `value`.
  static std::string insert(const Node& node, const Insertion& where, const Value& value,
                            std::vector<content::SourceAt> sources = {});
  /// The same for a copy of `source`.
  static std::string insert_copy(const Node& node, const Insertion& where, const Node& source);
  /// Makes `index` the entry's index among the children of `parent`.
  void move(const Entry& entry, const Entry* parent, std::size_t index);
  /// Removes an entry with all below it.
  void erase(const Entry& entry);

 private:
  std::string name() const;
  std::string unused_id() const;
  std::string add(const Insertion& where, const Value& value,
                  std::span<const content::SourceAt> sources);
  void set_position(std::string id, std::string position);

  const Node& node_;
  const detail::Target& target_;
  const Located at_;
  const int exceptions_ = std::uncaught_exceptions();
  /// Has one element, whose map is null if there is none yet.
  std::list<Orders::Known> lent_;
};

}  // namespace syncline::object
