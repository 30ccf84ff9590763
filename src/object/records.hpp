// Helpers for building change records.
#pragma once

#include <utility>

#include "content/rich_values.hpp"
#include "syncline/changes.hpp"

namespace syncline::object {

inline Change change_at(Path path, Change::Type type) {
  Change change;
  change.type = type;
  change.path = std::move(path);
  return change;
}

inline Path below(Path path, Step step) {
  path.push_back(std::move(step));
  return path;
}

inline bool is_xml(crdt::TypeKind kind) {
  return content::has_xml_children(kind) || kind == crdt::TypeKind::kXmlText;
}

}  // namespace syncline::object
