#include "schema/unicode.hpp"

#include <charconv>
#include <cstdint>

namespace syncline::schema {
namespace {

enum PropertyKind : std::uint8_t { kCategory, kBinary, kScript };

struct UnicodeProperty {
  PropertyKind kind;
  /// The name and its aliases, separated by spaces.
  std::string_view names;
  /// From U+0000 on, the lengths of the runs without and with the property in turn. Each is in
  /// base 36 and followed by a space.
  std::string_view runs;
};

constexpr UnicodeProperty kUnicodeProperties[] = {
#include "schema/unicode_properties.inc"
};

CodePoints decode_runs(std::string_view runs) {
  const auto next_length = [&] {
    std::uint32_t length = 0;
    std::from_chars(runs.data(), runs.data() + runs.size(), length, 36);
    runs.remove_prefix(runs.find(' ') + 1);
    return length;
  };
  CodePoints out;
  for (char32_t first = 0; !runs.empty();) {
    first += next_length();
    const char32_t length = next_length();
    out.add(first, first + length - 1);
    first += length;
  }
  out.finish();
  return out;
}

}  // namespace

std::optional<CodePoints> unicode_property(std::string_view name) {
  std::optional<PropertyKind> kind;
  if (const std::size_t equals = name.find('='); equals != std::string_view::npos) {
    const std::string_view prefix = name.substr(0, equals);
    if (prefix == "Script" || prefix == "sc") kind = kScript;
    if (prefix == "General_Category" || prefix == "gc") kind = kCategory;
    if (!kind) return std::nullopt;
    name.remove_prefix(equals + 1);
  }
  for (const UnicodeProperty& property : kUnicodeProperties) {
    if (kind && *kind != property.kind) continue;
    for (std::string_view names = property.names;;) {
      const std::size_t space = names.find(' ');
      if (names.substr(0, space) == name) return decode_runs(property.runs);
      if (space == std::string_view::npos) break;
      names.remove_prefix(space + 1);
    }
  }
  return std::nullopt;
}

}  // namespace syncline::schema
