// Decides how JSON is stored, and compares it with what is stored.
#pragma once

#include <span>
#include <vector>

#include "content/likeness.hpp"
#include "content/writer.hpp"
#include "syncline/shape.hpp"

namespace syncline::content {

using detail::Shape;

/// Whether `json` is a typed form that counts as one.
bool names_kind(const Value& json, TypedForms typed_forms);

/// Returns `json` as a new element with the kinds of the first of `models` that is like it, member
/// by member. Without a model, objects become maps, arrays lists, and the rest plain values. A
/// typed form names its kinds itself. `at` is its path, for errors: kSchema if it cannot have those
/// kinds.
Result<Input> stored_like(const Value& json, std::span<const Element> models, Path& at,
                          TypedForms typed_forms);
/// Errors: kSchema if a part of `json`, which is to replace the plain value `model`, names a kind.
Result<void> check_plain(const Value& json, const Value* model, Path& at, TypedForms typed_forms);

/// Returns the models for `json` as a new element before `index`: the nearest elements, or else
/// those of the same list in neighbouring records.
std::vector<Element> models_in(const Array& list, std::size_t index, const Value& json);
/// Returns the models for `json` as a new member: the same member in neighbouring records, or else
/// the other members if they are plain objects or arrays.
std::vector<Element> models_in(const Map& map, const std::string& key, const Value& json);

/// Sets the members of the object `initial` in a new document's map. Errors: as stored_like().
Result<void> fill_map(Map map, const Value& initial, TypedForms typed_forms = TypedForms::kKinds);

/// Whether `element` is an object with a "$type" member, so that such a member is data there.
bool has_type_member(const Element& element);
/// Whether the JSON form of `element` is `json`.
bool shows(const Element& element, const Value& json, Likeness likeness);

/// Whether a stored member stays although the assigned value lacks it, because its writer could not
/// see it. `plain` is its value, or null for a shared type.
bool is_unseen(std::string_view name, const Value* plain, const Shape& shape, Likeness likeness);
/// Returns `json` with the parts of `old` that its writer could not see: such members, and values
/// that look the same under `likeness`.
Value overlay(const Value& old, const Value& json, const Shape& shape, Likeness likeness);
/// As overlay(), but only with what `json` changes in `base`, if that is not null.
Value overlay_changes(const Value& old, const Value* base, const Value& json, const Shape& shape,
                      Likeness likeness);
/// Returns `json` without the members that a struct of `shape` would not write.
Value project(Value json, const Shape& shape);

/// Returns `value` as other clients receive it: what is not UTF-8 becomes U+FFFD.
Value wire_value(const Value& value);

}  // namespace syncline::content
