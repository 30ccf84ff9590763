#include "content/equal_parts.hpp"

#include <algorithm>

#include "base/compiler.hpp"
#include "content/content_node.hpp"
#include "content/tuning.hpp"
#include "crdt/json_comparison.hpp"
#include "encoding/tuning.hpp"

namespace syncline::content {
namespace {

bool has_parts(const Value& value) { return value.is_object() || value.is_array(); }

bool is_equal(const Element& stored, const Value& json) {
  if (const auto* const plain = std::get_if<Value>(&stored)) return *plain == json;
  const SharedType* const type = type_in(stored);
  return type != nullptr && crdt::has_json(*type, json);
}

/// A long list does not fit into the cache, so its records are fetched this many elements ahead.
constexpr std::size_t kPrefetchDistance = 2;

void prefetch(const Element& stored, const Value& json) {
  SYNCLINE_PREFETCH(type_in(stored));
  if (!json.is_object()) return;
  for (const Value::Member& member : json.members()) SYNCLINE_PREFETCH(&member);
}

}  // namespace

EqualParts::InContainer EqualParts::in(const Value* container, const SharedType* stored) const {
  InContainer parts;
  const auto found = containers_.find(container);
  if (found != containers_.end() && (stored == nullptr || stored == found->second.stored)) {
    parts.twins_ = &found->second.twins;
    parts.elements_ = found->second.elements;
  }
  return parts;
}

void EqualParts::add(SharedType& stored, const Value& json, std::size_t depth) {
  if (depth > encoding::kMaxDepth) return;
  Compared compared;
  compared.stored = &stored;
  if (stored.kind() == TypeKind::kMap && json.is_object())
    compared.twins = compare_members(Map(stored), json.members(), depth + 1);
  if (stored.kind() == TypeKind::kArray && json.is_array()) {
    const Array list(stored);
    const std::size_t common = std::min(list.size(), json.items().size());
    if (common >= tuning::kComparedPartsMin) {
      compared.elements = list.elements();
      compared.twins = compare_elements(compared.elements, json.items(), depth + 1);
    } else {
      for (std::size_t i = 0; i < common; ++i)
        if (has_parts(json.items()[i])) add_inside(list.get(i), json.items()[i], depth + 1);
    }
  }
  if (!compared.twins.empty()) containers_.emplace(&json, std::move(compared));
}

void EqualParts::add_inside(const Element& stored, const Value& json, std::size_t depth) {
  if (SharedType* const type = type_in(stored)) add(*type, json, depth);
}

std::vector<std::size_t> EqualParts::compare_members(const Map& map, const Value::Object& members,
                                                     std::size_t depth) {
  const bool is_large = members.size() >= tuning::kComparedPartsMin;
  std::vector<std::size_t> twins(is_large ? members.size() : 0, kNone);
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& [name, member] = members[i];
    if (!is_large && !has_parts(member)) continue;
    const std::optional<Element> stored = map.get(name);
    if (stored && is_large && is_equal(*stored, member)) {
      twins[i] = 0;
    } else if (stored) {
      add_inside(*stored, member, depth);
    }
  }
  return twins;
}

std::vector<std::size_t> EqualParts::compare_elements(std::span<const Element> stored,
                                                      const Value::Array& items,
                                                      std::size_t depth) {
  const std::size_t common = std::min(stored.size(), items.size());
  std::vector<std::size_t> twins(items.size(), kNone);
  const bool has_same_length = stored.size() == items.size();
  std::size_t first = 0;
  for (; first < common; ++first) {
    if (first + kPrefetchDistance < common)
      prefetch(stored[first + kPrefetchDistance], items[first + kPrefetchDistance]);
    if (is_equal(stored[first], items[first])) {
      twins[first] = first;
    } else if (has_same_length) {
      add_inside(stored[first], items[first], depth);
    } else {
      break;
    }
  }
  for (std::size_t back = 1; first + back <= common; ++back) {
    if (!is_equal(stored[stored.size() - back], items[items.size() - back])) break;
    twins[items.size() - back] = stored.size() - back;
  }
  return twins;
}

}  // namespace syncline::content
