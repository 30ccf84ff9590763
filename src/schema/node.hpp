// Node: one compiled subschema. Nodes name each other by index, so that $ref may lead anywhere.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "schema/pattern.hpp"
#include "schema/schema.hpp"

namespace syncline::schema {

using NodeIndex = std::uint32_t;
inline constexpr NodeIndex kNoNode = std::numeric_limits<NodeIndex>::max();

/// The JSON types that `type` may name, as bits.
enum TypeBits : std::uint8_t {
  kNullType = 1,
  kBooleanType = 2,
  kIntegerType = 4,
  kNumberType = 8,
  kStringType = 16,
  kArrayType = 32,
  kObjectType = 64,
  kAnyType = 127,
};

/// If an object has the property `trigger`, it must also have `names`.
struct DependentRequired {
  /// "dependentRequired", or "dependencies" of older drafts.
  std::string_view keyword;
  std::string trigger;
  std::vector<std::string> names;
};

struct Node {
  /// Where it stands in the schema: below a keyword of the subschema around it, and there at a name
  /// or an index, if there are several. Below an unknown keyword, any path. See pointer_to.
  NodeIndex above = kNoNode;
  std::string_view keyword;
  Path below;
  /// The schema `false`.
  bool never = false;

  std::uint8_t types = kAnyType;
  std::optional<Value> constant;
  std::optional<Value::Array> choices;

  std::optional<double> minimum;
  std::optional<double> maximum;
  std::optional<double> exclusive_minimum;
  std::optional<double> exclusive_maximum;
  std::optional<double> multiple_of;

  std::optional<std::size_t> min_length;
  std::optional<std::size_t> max_length;
  std::optional<Pattern> pattern;
  std::string pattern_text;

  std::optional<std::size_t> min_items;
  std::optional<std::size_t> max_items;
  std::vector<NodeIndex> prefix_items;
  NodeIndex items = kNoNode;
  bool unique_items = false;
  NodeIndex contains = kNoNode;
  std::optional<std::size_t> min_contains;
  std::optional<std::size_t> max_contains;
  /// Whether items that match `contains` count as evaluated, as they do since 2020-12.
  bool contains_evaluates = true;
  NodeIndex unevaluated_items = kNoNode;

  std::optional<std::size_t> min_properties;
  std::optional<std::size_t> max_properties;
  std::vector<std::string> required;
  std::map<std::string, NodeIndex, std::less<>> properties;
  std::vector<std::pair<Pattern, NodeIndex>> pattern_properties;
  NodeIndex additional_properties = kNoNode;
  NodeIndex property_names = kNoNode;
  std::vector<DependentRequired> dependent_required;
  std::vector<std::pair<std::string, NodeIndex>> dependent_schemas;
  NodeIndex unevaluated_properties = kNoNode;

  NodeIndex ref = kNoNode;
  std::vector<NodeIndex> all_of;
  std::vector<NodeIndex> any_of;
  std::vector<NodeIndex> one_of;
  NodeIndex negated = kNoNode;
  NodeIndex condition = kNoNode;
  NodeIndex consequence = kNoNode;
  NodeIndex alternative = kNoNode;
  /// Whether the value decides which subschemas apply to it, here or behind $ref and allOf. If not,
  /// a property's name alone tells whether it is evaluated.
  bool branches = false;

  /// Whether that a value was valid before, and what of it changed, says nothing about it now.
  bool needs_all() const {
    return constant || choices || !any_of.empty() || !one_of.empty() || negated != kNoNode ||
           condition != kNoNode;
  }
  bool needs_text() const { return min_length || max_length || pattern; }
  /// Like needs_all, for the keywords of arrays and of objects.
  bool needs_all_items() const {
    return unique_items || contains != kNoNode || unevaluated_items != kNoNode;
  }
  bool needs_all_properties() const { return unevaluated_properties != kNoNode && branches; }

  /// Calls `visit` with each subschema that applies to a member, or once with kNoNode if none does.
  /// Stops and returns false when `visit` does.
  template <typename Visit>
  bool for_member(std::string_view member, Work& work, const Visit& visit) const {
    const auto found = properties.find(member);
    bool matched = found != properties.end();
    if (matched && !visit(found->second)) return false;
    for (const auto& [name_pattern, subschema] : pattern_properties) {
      if (!name_pattern.matches(member, work)) continue;
      matched = true;
      if (!visit(subschema)) return false;
    }
    return matched || visit(additional_properties);
  }
  /// The subschema for an element; kNoNode where anything is right.
  NodeIndex for_element(std::size_t index) const {
    return index < prefix_items.size() ? prefix_items[index] : items;
  }
};

/// "/properties/title/type": where something stands in a schema, told from one of its nodes on.
/// Made for messages alone: a schema may have long names with many subschemas below them.
std::string pointer_to(const std::vector<Node>& nodes, NodeIndex node, const Path& below = {});

struct Schema::Compiled {
  Value source;
  /// The first is the schema itself.
  std::vector<Node> nodes;
  std::vector<std::string> warnings;
};

}  // namespace syncline::schema
