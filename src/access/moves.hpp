// Recognises the moves of clients that do not declare them. Such a client removes a record, and
// adds a copy of what it has of it.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "access/touches.hpp"

namespace syncline::access {

/// The members of one map: each key, with its value unless that is a container.
struct RecordOutline {
  /// A member that names the record, such as "id".
  std::optional<std::string> name;
  std::vector<std::string> others;

  /// `value`: null for a shared type.
  void add(std::string_view key, const Value* value);
};

/// Appends the outlines of the objects in a plain value, the outermost first.
void outline_plain(const Value& value, std::vector<RecordOutline>& out);

/// The members of all records that an update creates.
class NewRecords {
 public:
  NewRecords(const Touches& touches, const crdt::Doc& doc);

  /// Whether the update adds the name of `removed`, or else all its other members. If so, appends
  /// the touches that do it to `touches`, unless an earlier call has.
  bool has_copy(const RecordOutline& removed, std::vector<std::size_t>& touches);

 private:
  void add(const RecordOutline& record, std::size_t touch);

  std::unordered_map<std::string, std::vector<std::size_t>> touches_by_member_;
};

}  // namespace syncline::access
