// Converts rich text to deltas and back.
#pragma once

#include <string_view>
#include <vector>

#include "content/engine_names.hpp"
#include "syncline/text_delta.hpp"

namespace syncline::content {

/// U+FFFC, which stands for an embed in a string.
inline constexpr std::string_view kEmbedCharacter = "\xef\xbf\xbc";

inline bool is_text(TypeKind kind) { return kind == TypeKind::kText || kind == TypeKind::kXmlText; }
inline bool has_xml_children(TypeKind kind) {
  return kind == TypeKind::kXmlFragment || kind == TypeKind::kXmlElement;
}
/// Whether a text ever had a format.
bool has_formats(const SharedType& text);

/// Returns the position of the first match at or after `from`. An embed is kEmbedCharacter.
std::optional<std::size_t> find_in(const Text& text, std::string_view needle, std::size_t from);

/// Returns runs of a text as inserts, with embeds in typed form. Joins equally formatted runs.
TextDelta to_text_delta(const std::vector<TextPart>& parts);
/// The number of units that an operation inserts.
std::size_t inserted_length(const TextOperation& operation);
/// The string that `delta` inserts, with kEmbedCharacter for each embed.
std::string inserted_string(const TextDelta& delta);
/// Whether `delta` has an attribute or an embed.
bool is_rich(const TextDelta& delta);
/// Returns the units [index, index + length) of `content`, which has only inserts.
TextDelta slice(const TextDelta& content, std::size_t index, std::size_t length);

/// Returns `attributes` as other clients will decode them, or null if there are none. Errors:
/// kSchema unless it is an object or null.
Result<Value> checked_attributes(const Value& attributes);
/// Returns `delta` as other clients will decode it, without empty operations. Errors: kSchema.
Result<TextDelta> checked_delta(const TextDelta& delta);
/// Converts a checked delta for the engine. Errors: kSchema for an invalid typed embed.
Result<Delta> to_engine_delta(const TextDelta& delta);

}  // namespace syncline::content
