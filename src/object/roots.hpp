// The roots of a document. Updates do not say what type a root has, so its content or first use
// decides.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::object {

/// The root map that holds a data object's tree.
inline constexpr const char* kDataRoot = "data";

/// Returns a root with the type that it has, or that its content shows, or else `fallback`. Throws
/// kSchema if its deleted content shows that `fallback` is wrong.
crdt::SharedType& open_root(crdt::Doc& doc, std::string_view name,
                            crdt::TypeKind fallback = crdt::TypeKind::kUntyped);

/// The type that a root needs for a write at `path`; `at_root` if the path is empty.
crdt::TypeKind root_kind_for(const Path& path, crdt::TypeKind at_root);
/// The same for assigning `value`.
crdt::TypeKind root_kind_for(const Path& path, const Value& value);

/// The sorted names of the roots that have content.
std::vector<std::string> roots_with_content(const crdt::Doc& doc);

}  // namespace syncline::object
