// JSON text as JSON.parse reads it (ECMA-404), with the place of the first mistake.
#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <optional>
#include <set>
#include <sstream>

#include "base/bytes.hpp"
#include "base/hex.hpp"
#include "encoding/json.hpp"
#include "encoding/lib0.hpp"
#include "encoding/members.hpp"
#include "encoding/text_input.hpp"
#include "encoding/tuning.hpp"
#include "encoding/utf16.hpp"

namespace syncline::encoding {
namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_word_character(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == '-';
}

/// Whether a JSON number that no double is near is too large, rather than too small, for one: where
/// its first digit stands, times ten to its exponent.
bool is_too_large(std::string_view number) {
  std::int64_t magnitude = 0;
  bool in_fraction = false;
  bool significant = false;
  std::size_t at = number.starts_with('-') ? 1 : 0;
  for (; at < number.size() && number[at] != 'e' && number[at] != 'E'; ++at) {
    if (number[at] == '.') {
      in_fraction = true;
      continue;
    }
    significant = significant || number[at] != '0';
    if (!in_fraction && significant) ++magnitude;
    if (in_fraction && !significant) --magnitude;
  }
  if (at == number.size()) return magnitude > 0;
  ++at;
  const bool negative = number[at] == '-';
  if (!is_digit(number[at])) ++at;
  std::int64_t exponent = 0;
  if (std::from_chars(number.data() + at, number.data() + number.size(), exponent).ec !=
      std::errc{})
    return !negative;
  return magnitude + (negative ? -exponent : exponent) > 0;
}

/// Converts a JSON number, in any locale. Returns false if it is out of range.
bool parse_double(std::string_view digits, double& number) {
#ifdef __cpp_lib_to_chars
  return std::from_chars(digits.data(), digits.data() + digits.size(), number).ec == std::errc{};
#elif defined(__EMSCRIPTEN__)
  // It has only the C locale, and streams would add 100 kB to the download.
  number = std::strtod(std::string(digits).c_str(), nullptr);
  return true;
#else
  // libc++ 19 has no from_chars for double. Its streams store infinity or zero when out of range.
  std::istringstream in{std::string(digits)};
  in.imbue(std::locale::classic());
  in >> number;
  return true;
#endif
}

/// Recursive descent over one text. After the first mistake `at_` stays there, and every function
/// returns at once.
class JsonReader {
 public:
  JsonReader(std::string_view text, LargeNumbers large, int depth_max)
      : text_(text), large_(large), depth_max_(depth_max) {}

  Result<Value> read() {
    if (!is_utf8(text_)) return encoding_error();
    Value result = value(0);
    skip_space();
    if (!failed() && at_ < text_.size()) unexpected("expected the end of the input");
    if (failed()) return error();
    return result;
  }

  Result<Value> read_rounding(std::string_view member) {
    rounded_member_ = member;
    return read();
  }

  /// Parses the text and returns the warnings of repeated_key_warnings.
  std::vector<std::string> repeated_keys(std::string_view member, std::size_t count_max) {
    watched_member_ = member;
    warnings_max_ = count_max;
    return read().ok() ? std::move(warnings_) : std::vector<std::string>();
  }

 private:
  Value value(int depth) {
    skip_space();
    switch (peek()) {
      case '{':
        return object(depth + 1);
      case '[':
        return array(depth + 1);
      case '"':
        return string();
      case 't':
        return word("true", true);
      case 'f':
        return word("false", false);
      case 'n':
        return word("null", nullptr);
      default:
        return number();
    }
  }

  Value array(int depth) {
    if (depth > depth_max_) return fail_too_deep();
    ++at_;
    Value::Array items;
    skip_space();
    if (take(']')) return items;
    while (!failed()) {
      items.push_back(value(depth));
      skip_space();
      if (take_comma(']')) continue;
      if (!failed() && !take(']')) unexpected("expected ',' or ']'");
      break;
    }
    return items;
  }

  Value object(int depth) {
    if (depth > depth_max_) return fail_too_deep();
    ++at_;
    Value::Object members;
    skip_space();
    if (take('}')) return members;
    const std::size_t first_key = keys_.size();
    while (!failed()) {
      skip_space();
      if (peek() != '"') return unexpected("expected a key in double quotes");
      const std::size_t key_at = at_;
      std::string name = string();
      if (warnings_max_ > 0) note_key(name, key_at, depth);
      if (depth == 1 && !rounded_member_.empty())
        large_ = name == rounded_member_ ? LargeNumbers::kMalformed : LargeNumbers::kBigInt;
      skip_space();
      if (!failed() && !take(':')) return unexpected("expected ':'");
      if (failed()) return nullptr;
      members.emplace_back(std::move(name), value(depth));
      skip_space();
      if (take_comma('}')) continue;
      if (!failed() && !take('}')) unexpected("expected ',' or '}'");
      break;
    }
    if (keys_.size() > first_key) warn_of_repeated_keys(first_key);
    unite_members(members);
    return members;
  }

  /// Takes the comma after an element or member, unless `close` follows it.
  bool take_comma(char close) {
    const std::size_t comma = at_;
    if (!take(',')) return false;
    skip_space();
    if (peek() != close) return true;
    at_ = comma;
    fail(close == ']' ? "trailing comma before ']' is not allowed in JSON; remove it"
                      : "trailing comma before '}' is not allowed in JSON; remove it");
    return false;
  }

  void note_key(const std::string& name, std::size_t at, int depth) {
    if (depth == 1) watching_ = name == watched_member_;
    if (watching_ || watched_member_.empty()) keys_.emplace_back(name, at);
  }

  /// Checks the keys of the object that just ended, which start at `first`, and removes them.
  void warn_of_repeated_keys(std::size_t first) {
    std::set<std::string_view> seen;
    for (std::size_t i = first; i < keys_.size() && warnings_.size() < warnings_max_; ++i)
      if (!seen.insert(keys_[i].first).second)
        warnings_.push_back("repeated key " + write_json_short(keys_[i].first) +
                            ": only its last value is used; merge or remove the others" +
                            position(keys_[i].second));
    keys_.resize(first);
  }

  /// REQUIRES: at a double quote.
  std::string string() {
    std::string out;
    ++at_;
    std::size_t copied = at_;
    while (at_ < text_.size()) {
      const char c = text_[at_];
      if (c == '"') {
        out += text_.substr(copied, at_ - copied);
        ++at_;
        return out;
      }
      if (static_cast<unsigned char>(c) < 0x20) {
        fail(c == '\n' || c == '\r'
                 ? "line break in a string; add the closing quote, or write \\n"
                 : "control character in a string; escape it, for example a tab as \\t");
        return {};
      }
      if (c != '\\') {
        ++at_;
        continue;
      }
      out += text_.substr(copied, at_ - copied);
      escape(out);
      if (failed()) return {};
      copied = at_;
    }
    fail("unterminated string; add the closing quote");
    return {};
  }

  /// REQUIRES: at a backslash.
  void escape(std::string& out) {
    ++at_;
    const char letter = peek();
    constexpr std::string_view kLetters = "\"\\/bfnrt";
    constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
    if (const std::size_t which = kLetters.find(letter);
        at_ < text_.size() && which != std::string_view::npos) {
      out.push_back(kMeanings[which]);
      ++at_;
      return;
    }
    const std::optional<char32_t> unit = unicode_escape();
    if (!unit) {
      fail(R"(invalid escape sequence in a string; write a backslash as \\)");
      return;
    }
    // Two escaped halves are one character; anything else leaves the half alone (WTF-8).
    const std::size_t after = at_;
    if (is_high_surrogate(*unit) && take('\\')) {
      if (const auto low = unicode_escape(); low && is_low_surrogate(*low)) {
        append_utf8(out, join_surrogates(*unit, *low));
        return;
      }
      at_ = after;
    }
    append_utf8(out, *unit);
  }

  /// The XXXX of uXXXX; nothing, and the place unchanged, where that is not what comes next.
  std::optional<char32_t> unicode_escape() {
    if (peek() != 'u' || text_.size() - at_ < 5) return std::nullopt;
    std::uint32_t unit = 0;
    const char* const first = text_.data() + at_ + 1;
    const auto [end, mistake] = std::from_chars(first, first + 4, unit, 16);
    if (mistake != std::errc{} || end != first + 4) return std::nullopt;
    at_ += 5;
    return unit;
  }

  Value number() {
    const std::size_t start = at_;
    if (peek() == '-') ++at_;
    if (!is_digit(peek())) {
      at_ = start;
      return unexpected("expected a value");
    }
    if (!take('0')) skip_digits();
    if (take('.') && !skip_digits()) return unexpected("expected a digit after '.'");
    if (peek() == 'e' || peek() == 'E') {
      ++at_;
      if (peek() == '+' || peek() == '-') ++at_;
      if (!skip_digits()) return unexpected("expected a digit in the exponent");
    }
    const std::string_view digits = text_.substr(start, at_ - start);
    double number = 0;
    if (!parse_double(digits, number) || std::isinf(number)) {
      if (is_too_large(digits)) {
        constexpr double kInfinity = std::numeric_limits<double>::infinity();
        if (large_ == LargeNumbers::kInfinite)
          return digits.starts_with('-') ? -kInfinity : kInfinity;
        at_ = start;
        return fail("the number is too large for a double; write it as a string");
      }
      number = digits.starts_with('-') ? -0.0 : 0.0;
    }
    const bool exact = large_ == LargeNumbers::kExact || large_ == LargeNumbers::kBigInt;
    if (exact && std::abs(number) > static_cast<double>(kMaxSafeInteger) &&
        digits.find_first_of(".eE") == std::string_view::npos && write_number(number) != digits) {
      Value::BigInt big;
      const char* const end = digits.data() + digits.size();
      const bool fits = std::from_chars(digits.data(), end, big.value).ec == std::errc{};
      if (fits && large_ == LargeNumbers::kBigInt) return big;
      at_ = start;
      return fail("the integer is too large to be kept exactly; write it as a string");
    }
    return number;
  }

  Value word(std::string_view word, Value meaning) {
    if (text_.substr(at_, word.size()) != word) return unexpected("expected a value");
    at_ += word.size();
    return meaning;
  }

  /// The character here, or NUL at the end (which no rule of JSON accepts).
  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }

  bool take(char c) {
    if (failed() || at_ >= text_.size() || text_[at_] != c) return false;
    ++at_;
    return true;
  }

  bool skip_digits() {
    const std::size_t start = at_;
    while (is_digit(peek())) ++at_;
    return at_ > start;
  }

  void skip_space() {
    while (peek() == ' ' || peek() == '\n' || peek() == '\r' || peek() == '\t') ++at_;
  }

  bool failed() const { return !why_.empty(); }

  /// Remembers the first mistake and where it is. Returns a null to leave with.
  std::nullptr_t fail(std::string_view why) {
    if (!failed()) {
      why_ = why;
      failed_at_ = at_;
    }
    return nullptr;
  }

  std::nullptr_t fail_too_deep() {
    return fail("the value nests too deeply; the limit is " + std::to_string(depth_max_) +
                " levels");
  }

  /// Fails at a token that does not belong here, and names the cause where it is a common one.
  std::nullptr_t unexpected(std::string_view expected) {
    if (failed()) return nullptr;
    const std::string_view rest = text_.substr(at_);
    const std::string start(expected);
    if (rest.empty()) return fail(start + ", found the end of the input");
    if (rest.starts_with("//") || rest.starts_with("/*") || rest.starts_with('#'))
      return fail("comments are not allowed in JSON; remove the comment");
    const CodePoint found = decode_at(text_, at_);
    if (found.value == '\'' || (found.value >= 0x2018 && found.value <= 0x201e))
      return fail(start + ", found " + std::string(rest.substr(0, found.bytes)) +
                  "; JSON strings use straight double quotes");
    if (found.value < ' ' || found.value > '~')
      return fail(start + ", found the character U+" + hex_of_number(found.value, 4, kHexUpper));
    constexpr std::size_t kShown = 20;
    std::size_t size = 0;
    while (size < std::min(rest.size(), kShown) && is_word_character(rest[size])) ++size;
    return fail(start + ", found '" + std::string(rest.substr(0, std::max<std::size_t>(size, 1))) +
                "'");
  }

  Error encoding_error() const {
    std::size_t at = 0;
    while (at < text_.size()) {
      const std::size_t bytes = decode_at(text_, at).bytes;
      if (!is_utf8(text_.substr(at, bytes))) break;
      at += bytes;
    }
    const auto byte = static_cast<unsigned char>(at < text_.size() ? text_[at] : '\0');
    return Error(Code::kMalformed, "byte 0x" + hex_of_number(byte, 2, kHexUpper) +
                                       " is not valid UTF-8; save the text as UTF-8" +
                                       position(at));
  }

  Error error() const { return Error(Code::kMalformed, why_ + position(failed_at_)); }

  std::string position(std::size_t offset) const {
    std::size_t line = 1;
    std::size_t column = 1;
    for (const char c : text_.substr(0, offset)) {
      if (c == '\n') {
        ++line;
        column = 1;
      } else if (!continues_character(c)) {
        ++column;
      }
    }
    return " (JSON line " + std::to_string(line) + ", column " + std::to_string(column) + ")";
  }

  std::string_view text_;
  LargeNumbers large_;
  std::string_view rounded_member_;
  int depth_max_;
  std::size_t at_ = 0;
  std::string why_;
  std::size_t failed_at_ = 0;

  // Used by repeated_keys only.
  std::string_view watched_member_;
  bool watching_ = false;
  /// The keys of all open objects, with their offsets.
  std::vector<std::pair<std::string, std::size_t>> keys_;
  std::vector<std::string> warnings_;
  std::size_t warnings_max_ = 0;
};

}  // namespace

Result<Value> parse_json(std::string_view text, LargeNumbers large, int depth_max) {
  return JsonReader(text, large, depth_max).read();
}

Result<Value> parse_json_exact_except(std::string_view text, std::string_view member) {
  return JsonReader(text, LargeNumbers::kBigInt, kMaxDepth).read_rounding(member);
}

std::vector<std::string> repeated_key_warnings(std::string_view bytes, std::string_view member,
                                               std::size_t count_max) {
  const Result<std::string> text = decode_text(bytes);
  if (!text.ok()) return {};
  return JsonReader(*text, LargeNumbers::kInfinite, kMaxDepth).repeated_keys(member, count_max);
}

}  // namespace syncline::encoding
