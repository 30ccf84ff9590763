// Encoding detection and conversion. The functions that need the parser are in json_reader.cpp.
#include "encoding/text_input.hpp"

#include "encoding/utf16.hpp"

namespace syncline::encoding {

TextEncoding detect_encoding(std::string_view bytes) {
  using namespace std::string_view_literals;
  if (bytes.starts_with("\xff\xfe\0\0"sv) || bytes.starts_with("\0\0\xfe\xff"sv))
    return TextEncoding::kUtf32;
  if (bytes.starts_with("\xff\xfe")) return TextEncoding::kUtf16Le;
  if (bytes.starts_with("\xfe\xff")) return TextEncoding::kUtf16Be;
  if (bytes.size() < 2 || (bytes[0] == '\0') == (bytes[1] == '\0')) return TextEncoding::kUtf8;
  return bytes[0] == '\0' ? TextEncoding::kUtf16Be : TextEncoding::kUtf16Le;
}

Result<std::string> decode_text(std::string_view bytes, TextEncoding encoding) {
  if (encoding == TextEncoding::kUtf32)
    return Error(Code::kMalformed, "UTF-32 is not supported; save the text as UTF-8");
  std::string text;
  if (encoding == TextEncoding::kUtf8) {
    text = bytes;
  } else {
    if (bytes.size() % 2 != 0)
      return Error(Code::kMalformed, "truncated UTF-16 text (" + std::to_string(bytes.size()) +
                                         " bytes, an odd number); save the text as UTF-8");
    const std::size_t high = encoding == TextEncoding::kUtf16Le ? 1 : 0;
    std::u16string units(bytes.size() / 2, u'\0');
    for (std::size_t i = 0; i < units.size(); ++i)
      units[i] = static_cast<char16_t>(static_cast<unsigned char>(bytes[2 * i + high]) << 8 |
                                       static_cast<unsigned char>(bytes[2 * i + 1 - high]));
    text = from_utf16(units);
  }
  // A tool that keeps the BOM as a character, and then writes its own, leaves two.
  constexpr std::string_view kBom = "\xef\xbb\xbf";
  std::size_t start = 0;
  while (std::string_view(text).substr(start).starts_with(kBom)) start += kBom.size();
  text.erase(0, start);
  return text;
}

Result<std::string> decode_text(std::string_view bytes) {
  return decode_text(bytes, detect_encoding(bytes));
}

Result<Value> parse_json_input(std::string_view bytes, LargeNumbers large) {
  SYNCLINE_TRY_ASSIGN(text, decode_text(bytes));
  return parse_json(text, large);
}

}  // namespace syncline::encoding
