// Text as editors and shells save it: UTF-8 with or without a byte order mark (BOM), or UTF-16.
//
// Files, standard input and request bodies pass through here before they are parsed. Text inside
// protocol messages and Yjs updates does not: it is always plain UTF-8.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "encoding/json.hpp"

namespace syncline::encoding {

enum class TextEncoding : std::uint8_t { kUtf8, kUtf16Le, kUtf16Be, kUtf32 };

/// Detects the encoding from the BOM or, without one, from the zero bytes of the first character,
/// which is ASCII in JSON and PEM.
TextEncoding detect_encoding(std::string_view bytes);

/// Converts `bytes` to UTF-8 and removes a leading BOM. UTF-8 input is not validated. kMalformed
/// for UTF-32 and for truncated UTF-16.
Result<std::string> decode_text(std::string_view bytes, TextEncoding encoding);
Result<std::string> decode_text(std::string_view bytes);

/// decode_text, then parse_json.
Result<Value> parse_json_input(std::string_view bytes,
                               LargeNumbers large = LargeNumbers::kMalformed);

/// parse_json with LargeNumbers::kBigInt, except that large integers are rounded inside `member` of
/// the top-level object.
Result<Value> parse_json_exact_except(std::string_view text, std::string_view member);

/// Returns one warning, with line and column, for each key that a JSON object repeats; at most
/// `count_max`. With `member`, only keys in that member of the top-level object count. Input that
/// does not parse has none.
std::vector<std::string> repeated_key_warnings(std::string_view bytes, std::string_view member = {},
                                               std::size_t count_max = 10);

}  // namespace syncline::encoding
