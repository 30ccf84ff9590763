// The form in which queries compare and search text: without case and accents.
// It equals clients/js/src/query/folding.ts, from which its table is generated.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace syncline::query {

/// Appends the folded form of one code point, which may be empty.
void append_folded(std::u32string& out, char32_t point);
std::string fold(std::string_view text);
/// Returns `fold(a) <=> fold(b)`. It is fast where the first difference is in ASCII.
std::strong_ordering compare_folded(std::string_view a, std::string_view b);

enum class CharacterClass : std::uint8_t {
  kSeparator,
  /// A letter or digit of a script that has spaces between its words.
  kSpaced,
  /// One of Chinese, Japanese, Korean or Thai.
  kUnspaced,
  /// It belongs to the character before it.
  kMark,
};
CharacterClass class_of(char32_t point);

}  // namespace syncline::query
