// The typed form: JSON that keeps the kinds, attributes and formats of shared types.
//
// A plain value is itself, and a shared type is an object with a "$type" member, as in
// docs/reference/engine.md. A plain object that has such a member is wrapped as {"$type": "value",
// "value": ...}. For Yjs 14, any type whose sequence has text, embeds or formats shows it as a
// "delta", and a list's value in a delta is {"$type": "item", "value": ...}.
#pragma once

#include <optional>
#include <string_view>

#include "content/content_node.hpp"

namespace syncline::content {

inline constexpr const char* kTypeMember = "$type";

/// "map", "xml-text" and so on; "unknown" for kUntyped.
const char* kind_name(TypeKind kind);
std::optional<TypeKind> kind_named(std::string_view name);

/// Whether `json` has a "$type" that names a kind, and only members that belong to that kind. Other
/// formats use "$type" too, and their objects are data.
bool is_typed_form(const Value& json);

Value to_typed(const ContentNode& node);
/// Returns an empty object for a root without a kind, and for types that nest too deep.
Value to_typed(const Element& element);
/// The children of `content` as an array of inserts. Embedded types are in typed form.
Value to_delta(const ContentNode& content);

struct TypedOptions {
  /// Ignores unknown members, and accepts subdocuments.
  bool lenient = false;
  /// Where the form is, for errors.
  Path path = {};
};

/// Errors: kSchema, kTooLarge.
Result<ContentNode> read_typed(const Value& typed, TypedOptions options = {});
/// Reads an array of inserts, or Quill's {"ops": [...]}. Errors: kSchema, kTooLarge.
Result<ContentNode> from_delta(const Value& json);
/// Reads a typed form as the input for a new element. Errors: kSchema, kTooLarge.
Result<Input> from_typed(const Value& typed, TypedOptions options = {.lenient = true});

}  // namespace syncline::content
