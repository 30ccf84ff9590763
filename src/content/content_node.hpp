// ContentNode: a copy of a shared type's visible content, without tombstones.
//
// Every kind of type has the same shape here: keyed entries, and a sequence that may mix
// characters, values and nested types under any formats. Yjs 13 uses parts of that shape, and Yjs
// 14 all of it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "content/engine_names.hpp"

namespace syncline::content {

struct ContentNode {
  enum class Kind : std::uint8_t {
    kType,
    kCharacters,  ///< a run of equally formatted text; never empty
    kValue,       ///< a plain value of a map or list
    kEmbed,       ///< a plain value in a text
    kSubdoc,
  };

  Kind kind = Kind::kType;
  TypeKind type = TypeKind::kUntyped;
  /// The characters, the name of an XML element or hook, or the guid of a subdocument.
  std::string text = {};
  /// The value, the embed, or the options of a subdocument.
  Value value = {};
  /// Of an entry.
  std::string key = {};
  /// Of a child: an object without null members, or null if it has no formats.
  Value formats = {};
  std::vector<ContentNode> entries = {};
  std::vector<ContentNode> children = {};

  /// The type that read_content() copied. prepare_comparison() joins adjacent texts, which then
  /// have several.
  std::vector<SharedType*> sources = {};
  /// Set by assign_roots() for a type in a sequence, if the assigned document has or had it. Such a
  /// type takes the place only of itself, or of a type with the same content.
  std::optional<ID> id = {};
  /// Set by prepare_comparison(). It covers neither `key` nor `formats`.
  std::uint64_t hash = 0;

  bool is(TypeKind wanted) const { return kind == Kind::kType && type == wanted; }
  /// Returns nullptr unless the entry exists and is a plain value.
  const Value* plain_entry(std::string_view name) const;
  /// Adds a child. Drops empty characters, and joins equally formatted ones.
  void append(ContentNode child);
};

/// Copies `type` and everything in it. It need not have been opened. Errors: kTooLarge if types
/// nest deeper than tuning::kNodeDepthMax.
Result<ContentNode> read_content(SharedType& type);
Result<ContentNode> read_content(const Element& element);

/// The value by which `node` is recognised in a list: its JSON, with only the characters of XML.
Value json_of(const ContentNode& node);

/// Whether the children are elements that a Yjs 13 list takes, without XML, text or formats.
bool is_plain_list(const SharedType& type);
bool is_plain_list(const ContentNode& node);
/// Returns the first `count` members of a map.
std::vector<Element> first_members(const Map& map, std::size_t count);

/// The error for nodes that nest deeper than tuning::kNodeDepthMax. `where` is cut short.
Error nested_too_deep(const std::string& where);

}  // namespace syncline::content
