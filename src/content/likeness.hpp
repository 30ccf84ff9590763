// When two pieces of content count as the same, and hashes that agree with that.
#pragma once

#include <cstdint>
#include <string_view>

#include "content/content_node.hpp"

namespace syncline::content {

/// Each level ignores what the one before it ignores.
enum class Likeness {
  kExact,
  /// Ignores what JSON does not show, such as undefined members.
  kJson,
  /// Ignores what ProseMirror does not show: empty XML texts, the borders between adjacent ones,
  /// null attributes, the hash in a format's name, and the difference between the formats `true`
  /// and `{}`.
  kEditorTree,
};

/// The name of a format without the suffix "--HASH", which y-prosemirror adds to marks that may
/// overlap others of their type.
std::string_view mark_type(std::string_view format_name);

/// Sets the hashes in `node`, and joins adjacent XML texts if `likeness` ignores their borders.
void prepare_comparison(ContentNode& node, Likeness likeness);

std::uint64_t hash_text(std::string_view text);
std::uint64_t combine_hashes(std::uint64_t first, std::uint64_t second);

/// Whether `from` can stay in the place of `to`: equal values, or types of one kind and name.
bool can_become(const ContentNode& from, const ContentNode& to, Likeness likeness);
/// Whether an entry counts as absent.
bool is_blank_entry(const ContentNode& entry, Likeness likeness);
/// Whether a child counts as absent.
bool is_blank_child(const ContentNode& child, Likeness likeness);
/// The formats to apply so that `from` becomes `to`; null if they are alike. A null member removes.
Value format_changes(const Value& from, const Value& to, Likeness likeness);

}  // namespace syncline::content
