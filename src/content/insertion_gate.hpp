// InsertionGate: a gate of a Tree that also sees the values of new elements and members.
#pragma once

#include <algorithm>
#include <functional>

#include "content/tree.hpp"
#include "content/typed_form.hpp"

namespace syncline::content {

/// A Tree recognizes it as the target of its Tree::Gate.
struct InsertionGate {
  Result<void> operator()(const TreeTouch& touch) const {
    return places ? places(touch) : Result<void>();
  }

  /// The ordinary gate, if any.
  Tree::Gate places;
  /// Is asked last, before an edit that only adds one element or one member with a container. The
  /// tree would then have exactly this JSON at this path. Copies and typed forms are not shown.
  std::function<Result<void>(const Path&, const Value&)> values;
};

/// Whether `gate` may deny a TreeTouch.
inline bool judges_places(const Tree::Gate& gate) {
  if (!gate) return false;
  const auto* const wide = gate.target<InsertionGate>();
  return wide == nullptr || wide->places != nullptr;
}

/// Whether `value` reads back as it is, whichever kinds it is stored with.
inline bool is_ordinary_json(const Value& value) {
  if (value.is_array()) return std::ranges::all_of(value.items(), is_ordinary_json);
  if (value.is_object())
    return !is_typed_form(value) &&
           std::ranges::all_of(value.members(), is_ordinary_json, &Value::Member::second);
  return value.is_null() || value.is_bool() || value.is_number() || value.is_string();
}

/// Returns the verdict of `gate` on `value` as the new part `step` of the container at `holder`.
inline Result<void> ask_to_insert(const Tree::Gate& gate, const Path& holder, const Step& step,
                                  const Value& value) {
  const auto* const wide = gate.target<InsertionGate>();
  if (wide == nullptr || !is_ordinary_json(value)) return {};
  Path path = holder;
  path.push_back(step);
  return wide->values(path, value);
}

}  // namespace syncline::content
