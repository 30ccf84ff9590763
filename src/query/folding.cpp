#include "query/folding.hpp"

#include <algorithm>
#include <charconv>
#include <span>
#include <utility>
#include <vector>

#include "encoding/utf16.hpp"

namespace syncline::query {
namespace {

// Both have records of numbers in base 36. A record of kFolds is the distance from the previous
// code point that changes, and what it becomes. One of kClasses is where a CharacterClass begins.
// NOLINTBEGIN(modernize-avoid-c-arrays)
#include "query/folding.inc"
// NOLINTEND(modernize-avoid-c-arrays)

using Record = std::pair<char32_t, std::u32string>;

std::vector<Record> read_records(std::span<const char* const> lines, bool has_distances) {
  std::vector<Record> records;
  std::u32string numbers;
  for (const std::string_view line : lines) {
    for (const char* at = line.data(); at != line.data() + line.size(); ++at) {
      std::uint32_t number = 0;
      at = std::from_chars(at, line.data() + line.size(), number, 36).ptr;
      numbers.push_back(number);
      if (*at == ',') continue;
      const char32_t base = has_distances && !records.empty() ? records.back().first : 0;
      records.emplace_back(base + numbers.front(), numbers.substr(1));
      numbers.clear();
    }
  }
  return records;
}

char32_t fold_ascii(char32_t point) { return point >= 'A' && point <= 'Z' ? point + 32 : point; }

/// Section 3.12 of the Unicode Standard. Returns false unless `point` is a Hangul syllable.
bool append_jamo(std::u32string& out, char32_t point) {
  if (point < 0xac00 || point > 0xd7a3) return false;
  const char32_t index = point - 0xac00;
  out.push_back(0x1100 + index / 588);
  out.push_back(0x1161 + index % 588 / 28);
  if (index % 28 != 0) out.push_back(0x11a7 + index % 28);
  return true;
}

}  // namespace

void append_folded(std::u32string& out, char32_t point) {
  if (point < 0x80) return out.push_back(fold_ascii(point));
  if (append_jamo(out, point)) return;
  static const std::vector<Record> folds = read_records(kFolds, true);
  const auto found = std::ranges::lower_bound(folds, point, {}, &Record::first);
  if (found != folds.end() && found->first == point)
    out += found->second;
  else
    out.push_back(point);
}

std::string fold(std::string_view text) {
  std::u32string points;
  for (std::size_t at = 0; at < text.size();) {
    const encoding::CodePoint point = encoding::decode_at(text, at);
    append_folded(points, point.value);
    at += point.bytes;
  }
  std::string folded;
  for (const char32_t point : points) encoding::append_utf8(folded, point);
  return folded;
}

std::strong_ordering compare_folded(std::string_view a, std::string_view b) {
  std::size_t at = 0;
  for (; at < a.size() && at < b.size(); ++at) {
    const auto left = static_cast<unsigned char>(a[at]);
    const auto right = static_cast<unsigned char>(b[at]);
    if ((left | right) >= 0x80) break;
    if (const auto order = fold_ascii(left) <=> fold_ascii(right); order != 0) return order;
  }
  return fold(a.substr(at)) <=> fold(b.substr(at));
}

CharacterClass class_of(char32_t point) {
  if (point < 0x80) {
    const char32_t lower = fold_ascii(point);
    const bool is_spaced = (lower >= 'a' && lower <= 'z') || (point >= '0' && point <= '9');
    return is_spaced ? CharacterClass::kSpaced : CharacterClass::kSeparator;
  }
  static const std::vector<Record> classes = read_records(kClasses, false);
  const auto next = std::ranges::upper_bound(classes, point, {}, &Record::first);
  return static_cast<CharacterClass>(std::prev(next)->second.front());
}

}  // namespace syncline::query
