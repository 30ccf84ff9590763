// JSON as editors and shells save it, and the errors for common mistakes in it.
#include "encoding/text_input.hpp"

#include <gtest/gtest.h>

#include <bit>
#include <string>
#include <vector>

namespace syncline::encoding {
namespace {

std::string utf16_bytes(std::u16string_view text, std::endian order) {
  std::string out;
  for (const char16_t unit : text) {
    const auto low = static_cast<char>(unit & 0xff);
    const auto high = static_cast<char>(unit >> 8);
    out += order == std::endian::little ? std::string{low, high} : std::string{high, low};
  }
  return out;
}

std::string input_error(std::string_view bytes) {
  const Result<Value> value = parse_json_input(bytes);
  return value.ok() ? "parsed" : value.error().message();
}

TEST(TextInput, ReadsUtf8AndUtf16WithOrWithoutABom) {
  const Value expected = Value::object({{"é", "😀"}});
  const std::u16string text = u"{\"é\":\r\n\"😀\"}\r\n";
  for (const std::endian order : {std::endian::little, std::endian::big}) {
    EXPECT_EQ(parse_json_input(utf16_bytes(text, order)).value(), expected);
    EXPECT_EQ(parse_json_input(utf16_bytes(u"\ufeff" + text, order)).value(), expected);
    EXPECT_EQ(parse_json_input(utf16_bytes(u"7", order)).value(), Value(7));
  }
  EXPECT_EQ(parse_json_input("\ufeff{\"é\":\"😀\"}").value(), expected);
  EXPECT_EQ(parse_json_input("\ufeff\ufeff\"\ufeff\"").value(), Value("\ufeff"));
}

TEST(TextInput, JsonInsideMessagesStillRejectsABom) { EXPECT_FALSE(parse_json("\ufeff{}").ok()); }

TEST(TextInput, NamesEncodingsThatItCannotRead) {
  EXPECT_EQ(input_error("[\n\"caf\xe9\"]"),
            "byte 0xE9 is not valid UTF-8; save the text as UTF-8 (JSON line 2, column 5)");
  EXPECT_TRUE(input_error("\xff\xfe{").starts_with("truncated UTF-16"));
  EXPECT_TRUE(input_error(std::string("\xff\xfe\0\0{\0\0\0", 8)).starts_with("UTF-32"));
}

TEST(TextInput, NamesCommentsAndTrailingCommas) {
  const std::string comment = "comments are not allowed in JSON; remove the comment ";
  EXPECT_EQ(input_error("\ufeff// rules\n{}"), comment + "(JSON line 1, column 1)");
  EXPECT_EQ(input_error("{\"a\": 1,\r\n  /* b */}"), comment + "(JSON line 2, column 3)");
  EXPECT_EQ(input_error("[1 # one\n]"), comment + "(JSON line 1, column 4)");
  EXPECT_EQ(input_error("{\"a\" /**/: 1}"), comment + "(JSON line 1, column 6)");
  EXPECT_EQ(input_error("{}\n// end"), comment + "(JSON line 2, column 1)");
  EXPECT_EQ(input_error("{\"a\": [1,\n]}"),
            "trailing comma before ']' is not allowed in JSON; remove it (JSON line 1, column 9)");
  EXPECT_EQ(input_error(utf16_bytes(u"\ufeff{\n\"é\": 1,\n}", std::endian::little)),
            "trailing comma before '}' is not allowed in JSON; remove it (JSON line 2, column 7)");
  EXPECT_EQ(input_error(R"(["// text", ",]"])"), "parsed");
}

TEST(TextInput, QuotesTheUnexpectedToken) {
  EXPECT_EQ(input_error("[True]"), "expected a value, found 'True' (JSON line 1, column 2)");
  EXPECT_EQ(input_error("[\u00a01]"),
            "expected a value, found the character U+00A0 (JSON line 1, column 2)");
  for (const char* text : {"{'a': 1}", "{“a”: 1}"})
    EXPECT_NE(input_error(text).find("straight double quotes"), std::string::npos) << text;
}

TEST(TextInput, RoundsLargeIntegersInOneMemberOnly) {
  const char* const text = R"({"a": [9007199254740993], "b": {"a": 9007199254740993}})";
  EXPECT_EQ(parse_json_exact_except(text, "a").value().to_json(),
            R"({"a":[9007199254740992],"b":{"a":9007199254740993}})");
  EXPECT_FALSE(parse_json_exact_except(R"({"a": 1, "b": {"a": 9223372036854775809}})", "a").ok());
}

TEST(TextInput, WarnsOfRepeatedKeys) {
  const char* text = "{\"a\": {\"x\": 1, \"y\": {\"x\": 1}},\n\"b\": [{\"x\": 1, \"\\u0078\": 2}]}";
  const std::vector<std::string> expected{
      "repeated key \"x\": only its last value is used; merge or remove the others (JSON line 2, "
      "column 16)"};
  EXPECT_EQ(repeated_key_warnings(text), expected);
  EXPECT_EQ(repeated_key_warnings(text, "b"), expected);
  EXPECT_TRUE(repeated_key_warnings(text, "a").empty());
  EXPECT_EQ(repeated_key_warnings(R"({"a": 1, "a": 2, "a": 3, "a": 4})", {}, 2).size(), 2U);
}

}  // namespace
}  // namespace syncline::encoding
