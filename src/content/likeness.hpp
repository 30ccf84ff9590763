// When two pieces of content count as the same, and hashes that agree with that.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "content/content_node.hpp"

namespace syncline::content {

/// Each level ignores what the one before it ignores.
enum class Likeness {
  kExact,
  /// Ignores what JSON does not show, such as undefined members, or NaN instead of null.
  kJson,
  /// Ignores what ProseMirror does not show: empty XML texts, the borders between adjacent ones,
  /// null attributes, the hash in a format's name, and the difference between the formats `true`
  /// and `{}`.
  kEditorTree,
};

/// Lexical and Jupyter choose a node's class by these members, once. So a node in which one of them
/// changes is replaced.
inline constexpr std::array<std::string_view, 3> kKindMembers{"__type", "cell_type", "output_type"};

/// The name of a format without the suffix "--HASH", which y-prosemirror adds to marks that may
/// overlap others of their type.
std::string_view mark_type(std::string_view format_name);

/// Sets the hashes in `node`, and joins adjacent XML texts if `likeness` ignores their borders.
void prepare_comparison(ContentNode& node, Likeness likeness);

std::uint64_t hash_value(const Value& value);
std::uint64_t combine_hashes(std::uint64_t first, std::uint64_t second);

/// `value` after JSON.stringify() and JSON.parse(), with U+FFFD for half of a surrogate pair.
/// Undefined alone becomes null.
Value as_json(const Value& value);

bool values_alike(const Value& a, const Value& b, Likeness likeness);
/// Whether `from` can stay in the place of `to`: equal values, or types of one kind and name.
bool can_become(const ContentNode& from, const ContentNode& to, Likeness likeness);
/// Whether a member with this value counts as absent.
bool is_blank(const Value& member, Likeness likeness);
/// Whether a child counts as absent.
bool is_blank_child(const ContentNode& child, Likeness likeness);
/// The formats to apply so that `from` becomes `to`; null if they are alike. A null member removes.
Value format_changes(const Value& from, const Value& to, Likeness likeness);

}  // namespace syncline::content
