#include "object/roots.hpp"

#include <algorithm>

#include "crdt/inspect.hpp"

namespace syncline::object {

crdt::SharedType& open_root(crdt::Doc& doc, std::string_view name, crdt::TypeKind fallback) {
  crdt::TypeKind kind = name == kDataRoot ? crdt::TypeKind::kMap : crdt::kind_of_root(doc, name);
  if (kind == crdt::TypeKind::kUntyped && fallback != kind) {
    crdt::check_root_kind(doc, name, fallback).or_throw();
    kind = fallback;
  }
  return *doc.root(name, kind).take_or_throw();
}

crdt::TypeKind root_kind_for(const Path& path, crdt::TypeKind at_root) {
  if (path.empty()) return at_root;
  // An empty list has no element to write to, so an index need not decide.
  return std::holds_alternative<std::string>(path.front()) ? crdt::TypeKind::kMap
                                                           : crdt::TypeKind::kUntyped;
}

crdt::TypeKind root_kind_for(const Path& path, const Value& value) {
  return root_kind_for(path, value.is_object()   ? crdt::TypeKind::kMap
                             : value.is_array()  ? crdt::TypeKind::kArray
                             : value.is_string() ? crdt::TypeKind::kText
                                                 : crdt::TypeKind::kUntyped);
}

std::vector<std::string> roots_with_content(const crdt::Doc& doc) {
  std::vector<std::string> names;
  for (auto& [name, kind] : doc.roots())
    if (crdt::content_of_root(doc, name).kind != crdt::TypeKind::kUntyped)
      names.push_back(std::move(name));
  std::ranges::sort(names);
  return names;
}

}  // namespace syncline::object
