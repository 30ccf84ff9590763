// Converts between the byte offsets of UTF-8 strings and the positions of shared texts, which
// count UTF-16 code units.
#pragma once

#include <cstddef>
#include <string_view>

namespace syncline {

// An offset inside a character means its start, and one past the end means the end.

std::size_t to_utf16_offset(std::string_view text, std::size_t bytes);
std::size_t to_utf8_offset(std::string_view text, std::size_t units);

}  // namespace syncline
