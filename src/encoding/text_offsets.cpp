#include "syncline/text_offsets.hpp"

#include "encoding/utf16.hpp"

namespace syncline {
namespace {

struct TextOffset {
  std::size_t bytes = 0;
  std::size_t units = 0;
};

/// Returns the start of the first character that ends beyond `limit` in `measure`. An invalid byte
/// counts as the U+FFFD that a shared text has for it.
TextOffset find_offset(std::string_view text, std::size_t TextOffset::* measure,
                       std::size_t limit) {
  TextOffset at;
  while (at.bytes < text.size()) {
    const encoding::CodePoint character = encoding::decode_at(text, at.bytes);
    const TextOffset next{at.bytes + character.bytes,
                          at.units + (character.value > 0xffff ? 2 : 1)};
    if (next.*measure > limit) break;
    at = next;
  }
  return at;
}

}  // namespace

std::size_t to_utf16_offset(std::string_view text, std::size_t bytes) {
  return find_offset(text, &TextOffset::bytes, bytes).units;
}

std::size_t to_utf8_offset(std::string_view text, std::size_t units) {
  return find_offset(text, &TextOffset::units, units).bytes;
}

}  // namespace syncline
