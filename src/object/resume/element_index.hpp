// Finds list elements by what a move keeps: a record's key, or else the whole value.
// clients/js/src/document/element_index.ts has the same rules.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "crdt/types.hpp"

namespace syncline::object {

/// Returns the name and the value of a record's key member.
std::optional<std::pair<std::string, Value>> key_member_of(const crdt::Element& element);
/// Returns a string that the element shares with its copies.
std::string identity_of(const crdt::Element& element);
/// Returns the member names of a record with a key, and nothing for other values.
Value::Array member_names_of(const crdt::Element& element);

struct ListedElement {
  crdt::SharedType* list = nullptr;
  std::size_t index = 0;
  crdt::Element value;

  /// A note such as {"id": 7} is no copy of the record 7.
  bool has_members(const Value::Array& names) const;
};

/// The elements of all lists in a type, at any depth. Valid until the document changes.
class ElementIndex {
 public:
  explicit ElementIndex(crdt::SharedType& top) { add(top, 0); }

  std::span<const ListedElement> find(const std::string& identity) const;
  const std::map<std::string, std::vector<ListedElement>>& all() const { return elements_; }

 private:
  void add(crdt::SharedType& type, int depth);

  std::map<std::string, std::vector<ListedElement>> elements_;
};

}  // namespace syncline::object
