// lib0's primitives but for the shortest ones, which the header has inline; and `any`, its tagged
// form of a JavaScript value.
#include "encoding/lib0.hpp"

#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include "base/check.hpp"
#include "encoding/any_count.hpp"
#include "encoding/members.hpp"
#include "encoding/utf16.hpp"

namespace syncline::encoding {
namespace {

/// The tags of `any`, counted down from 127 as lib0 does.
enum Tag : std::uint8_t {
  kBinary = 116,
  kArray = 117,
  kObject = 118,
  kString = 119,
  kTrue = 120,
  kFalse = 121,
  kBigInt = 122,
  kFloat64 = 123,
  kFloat32 = 124,
  kInteger = 125,
  kNull = 126,
  kUndefined = 127,
};

/// Integers up to here are written as varInt, larger ones as floats.
constexpr double kLargestTaggedInteger = 0x7fffffff;
/// Eight bytes hold 6 + 7 * 7 bits of a varInt and 8 * 7 bits of a varUint.
constexpr int kVarBytesMax = 8;

bool fits_float32(double number) {
  if (std::isinf(number)) return true;
  // Converting a double that no float can come near is undefined; NaN fails this test too.
  if (!(std::abs(number) <= double{std::numeric_limits<float>::max()})) return false;
  return double{static_cast<float>(number)} == number;
}

void write_big_endian(Writer& writer, std::uint64_t bits, int bytes) {
  std::uint8_t* at = writer.room(sizeof(bits));
  for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8)
    *at++ = static_cast<std::uint8_t>(bits >> shift);
  writer.end_at(at);
}

bool is_tagged_integer(double number) {
  const double size = std::abs(number);
  // Converting there and back is cheaper than asking for the fraction.
  return size <= kLargestTaggedInteger &&
         static_cast<double>(static_cast<std::int64_t>(size)) == size;
}

void write_any_number(Writer& writer, double number) {
  if (is_tagged_integer(number)) {
    writer.u8(kInteger);
    const auto magnitude = static_cast<std::int64_t>(std::abs(number));
    writer.var_int(SignedVar{std::signbit(number), static_cast<std::uint64_t>(magnitude)});
  } else if (fits_float32(number)) {
    writer.u8(kFloat32);
    write_big_endian(writer, std::bit_cast<std::uint32_t>(static_cast<float>(number)), 4);
  } else {
    // JavaScript has one NaN on the wire, whatever bits the processor made.
    if (std::isnan(number)) number = std::numeric_limits<double>::quiet_NaN();
    writer.u8(kFloat64);
    write_big_endian(writer, std::bit_cast<std::uint64_t>(number), 8);
  }
}

}  // namespace

void Writer::grow(std::size_t bytes) {
  constexpr std::size_t kFirst = 64;
  constexpr std::size_t kStep = 4096;
  const std::size_t wanted = size_ + bytes;
  if (wanted > bytes_.capacity()) {
    bytes_.reserve(std::max({kFirst, 2 * bytes_.capacity(), wanted}));
  }
  bytes_.resize(std::min(bytes_.capacity(), wanted + kStep));
}

void Writer::var_string(std::string_view text) {
  if (is_utf8(text)) return var_bytes(view_of(text));
  var_bytes(view_of(to_wire_utf8(text)));
}

void Writer::var_bytes(ByteView bytes) {
  var_uint(bytes.size());
  raw(bytes);
}

template <Writer::Halves kHalves>
bool Writer::write_any_string(std::string_view text) {
  const bool whole = is_utf8(text);
  if (whole || kHalves == Halves::kKept) {
    var_utf8(text);
  } else {
    var_utf8(to_wire_utf8(text));
  }
  return whole;
}

template <Writer::Halves kHalves>
bool Writer::write_any(const Value& value) {
  switch (value.kind()) {
    case Value::Kind::kUndefined:
      u8(kUndefined);
      return true;
    case Value::Kind::kNull:
      u8(kNull);
      return true;
    case Value::Kind::kBool:
      u8(value.boolean() ? kTrue : kFalse);
      return true;
    case Value::Kind::kNumber:
      write_any_number(*this, value.number());
      return true;
    case Value::Kind::kBigInt:
      u8(kBigInt);
      write_big_endian(*this, static_cast<std::uint64_t>(value.bigint().value), 8);
      return true;
    case Value::Kind::kString:
      u8(kString);
      return write_any_string<kHalves>(value.string());
    case Value::Kind::kBinary:
      u8(kBinary);
      var_bytes(value.binary());
      return true;
    case Value::Kind::kArray: {
      u8(kArray);
      var_uint(value.items().size());
      bool whole = true;
      for (const Value& item : value.items()) whole = write_any<kHalves>(item) && whole;
      return whole;
    }
    case Value::Kind::kObject: {
      u8(kObject);
      var_uint(value.members().size());
      bool whole = true;
      for (const auto& [name, member] : value.members()) {
        whole = write_any_string<kHalves>(name) && whole;
        whole = write_any<kHalves>(member) && whole;
      }
      return whole;
    }
  }
  return true;
}
template bool Writer::write_any<Writer::Halves::kReplaced>(const Value&);
template bool Writer::write_any<Writer::Halves::kKept>(const Value&);

std::uint64_t Reader::var_uint_slow() {
  // Eight bytes at once where there are as many; then the groups of seven bits are moved together.
  if (std::endian::native == std::endian::little && left() >= kVarBytesMax) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes_.data() + position_, sizeof(word));
    if ((word & 0x800000) == 0) {
      const bool three = (word & 0x8000) != 0;
      position_ += three ? 3 : 2;
      return (word & 0x7f) | ((word & 0x7f00) >> 1) | (three ? (word & 0x7f0000) >> 2 : 0);
    }
    const std::uint64_t ends = ~word & 0x8080808080808080;
    position_ +=
        ends == 0 ? kVarBytesMax : static_cast<std::size_t>(std::countr_zero(ends)) / 8 + 1;
    if (ends != 0) {
      word &= ends ^ (ends - 1);
      word = ((word & 0x7f007f007f007f00) >> 1) | (word & 0x007f007f007f007f);
      word = ((word & 0x3fff00003fff0000) >> 2) | (word & 0x00003fff00003fff);
      word = ((word & 0x0fffffff00000000) >> 4) | (word & 0x000000000fffffff);
      if (word <= kMaxSafeInteger) return word;
    }
    fail("an integer is larger than 2^53 - 1");
    return 0;
  }
  std::uint64_t number = 0;
  for (int i = 0; i < kVarBytesMax; ++i) {
    if (position_ == bytes_.size()) {
      fail_at_end();
      return 0;
    }
    const std::uint8_t byte = bytes_[position_++];
    number |= std::uint64_t{byte & 0x7fu} << (7 * i);
    if (byte >= 0x80) continue;
    if (number <= kMaxSafeInteger) return number;
    break;
  }
  fail("an integer is larger than 2^53 - 1");
  return 0;
}

std::uint64_t Reader::var_uint_anew(Repeated& last) {
  const std::size_t from = position_;
  const std::uint64_t value = var_uint();
  last = {};
  if (failed_) return value;
  last.value = value;
  last.bytes = position_ - from;
  std::memcpy(&last.written, bytes_.data() + from, last.bytes);
  std::memset(&last.mask, 0xff, last.bytes);
  return value;
}

SignedVar Reader::var_int() {
  if (std::endian::native == std::endian::little && left() >= kVarBytesMax) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes_.data() + position_, sizeof(word));
    if ((word & 0x808080) != 0x808080) {
      // One to three bytes, without a branch.
      const std::uint64_t two = word >> 7 & 1;
      const std::uint64_t three = word >> 15 & two;
      position_ += 1 + two + three;
      return {(word & 0x40) != 0,
              (word & 0x3f) | (word >> 2 & 0x1fc0 & -two) | (word >> 3 & 0xfe000 & -three)};
    }
  }
  const std::uint8_t first = u8();
  SignedVar number{(first & 0x40) != 0, first & 0x3fu};
  if (first < 0x80) return number;
  for (int i = 1; i < kVarBytesMax; ++i) {
    if (position_ == bytes_.size()) {
      fail_at_end();
      return {};
    }
    const std::uint8_t byte = bytes_[position_++];
    number.magnitude |= std::uint64_t{byte & 0x7fu} << (7 * i - 1);
    if (byte < 0x80) return number;
  }
  fail("an integer takes more than 8 bytes");
  return {};
}

TextView Reader::var_text() {
  const std::string_view text = text_of(var_bytes());
  if (is_ascii(text)) return {text, true};
  if (own_ || is_utf8(text)) return {text, false};
  fail("a string is not valid UTF-8");
  return {};
}

std::uint64_t Reader::big_endian(std::size_t bytes) {
  std::uint64_t bits = 0;
  for (const std::uint8_t byte : raw(bytes)) bits = bits << 8 | byte;
  return bits;
}

Value Reader::any() { return any_at(0); }

Value Reader::any_at(int depth) {
  switch (u8()) {
    case kUndefined:
      return Value::Undefined{};
    case kNull:
      return nullptr;
    case kInteger: {
      const SignedVar number = var_int();
      const auto magnitude = static_cast<double>(number.magnitude);
      return number.negative ? -magnitude : magnitude;
    }
    case kFloat32:
      return std::bit_cast<float>(static_cast<std::uint32_t>(big_endian(4)));
    case kFloat64:
      return std::bit_cast<double>(big_endian(8));
    case kBigInt:
      return Value::BigInt{static_cast<std::int64_t>(big_endian(8))};
    case kFalse:
      return false;
    case kTrue:
      return true;
    case kString:
      return var_string();
    case kObject:
      return any_object(depth + 1);
    case kArray:
      return any_array(depth + 1);
    case kBinary: {
      const ByteView bytes = var_bytes();
      return Value::Binary(bytes.begin(), bytes.end());
    }
    default:
      fail("a value has an unknown type tag");
      return nullptr;
  }
}

bool Reader::any_equals(const Value& value) {
  const auto is_number = [&](double number) {
    return value.is_number() &&
           (std::bit_cast<std::uint64_t>(value.number()) == std::bit_cast<std::uint64_t>(number) ||
            value == Value(number));
  };
  const std::uint8_t tag = u8();
  switch (tag) {
    case kNull:
      return value.is_null();
    case kFalse:
    case kTrue:
      return value.is_bool() && value.boolean() == (tag == kTrue);
    case kInteger: {
      const SignedVar number = var_int();
      const auto magnitude = static_cast<double>(number.magnitude);
      return is_number(number.negative ? -magnitude : magnitude);
    }
    case kFloat32:
      return is_number(std::bit_cast<float>(static_cast<std::uint32_t>(big_endian(4))));
    case kFloat64:
      return is_number(std::bit_cast<double>(big_endian(8)));
    case kString: {
      const std::string_view text = text_of(var_bytes());
      return value.is_string() && value.string() == text;
    }
    default:
      --position_;
      return any() == value;
  }
}

void Reader::skip_any() {
  switch (u8()) {
    case kInteger:
      var_int();
      return;
    case kFloat32:
      position_ += sizeof(float);
      return;
    case kFloat64:
    case kBigInt:
      position_ += sizeof(double);
      return;
    case kString:
    case kBinary:
      var_bytes();
      return;
    case kArray:
      for (std::uint64_t left = var_uint(); left > 0; --left) skip_any();
      return;
    case kObject:
      for (std::uint64_t left = var_uint(); left > 0; --left) {
        var_bytes();
        skip_any();
      }
      return;
    default:
      // A value of its own.
      return;
  }
}

bool Reader::skip_canonical_any() {
  if (failed_) return false;
  const std::size_t begin = position_;
  if (canonical_at(0) && !failed_) return true;
  position_ = begin;
  failed_ = false;
  return false;
}

bool Reader::canonical_at(int depth) {
  std::uint64_t count = 0;
  std::string_view text;
  switch (u8()) {
    case kUndefined:
    case kNull:
    case kFalse:
    case kTrue:
      return true;
    case kInteger: {
      const std::size_t begin = position_;
      return static_cast<double>(var_int().magnitude) <= kLargestTaggedInteger &&
             (position_ == begin + 1 || bytes_[position_ - 1] != 0);
    }
    case kFloat32: {
      const double number{std::bit_cast<float>(static_cast<std::uint32_t>(big_endian(4)))};
      return !is_tagged_integer(number) && !std::isnan(number);
    }
    case kFloat64: {
      const auto number = std::bit_cast<double>(big_endian(8));
      return !is_tagged_integer(number) && !fits_float32(number) && !std::isnan(number);
    }
    case kBigInt:
      return !raw(8).empty();
    case kString:
      return canonical_string(text);
    case kBinary:
      return canonical_count(count) && raw(count).size() == count;
    case kArray:
      if (depth >= kMaxDepth || !canonical_count(count)) return false;
      while (count > 0 && canonical_at(depth + 1)) --count;
      return count == 0;
    case kObject:
      return depth < kMaxDepth && canonical_object(depth + 1);
    default:
      return false;
  }
}

bool Reader::canonical_count(std::uint64_t& count) {
  const std::size_t begin = position_;
  count = var_uint();
  return !failed_ && (position_ == begin + 1 || bytes_[position_ - 1] != 0);
}

bool Reader::canonical_string(std::string_view& text) {
  std::uint64_t size = 0;
  if (!canonical_count(size)) return false;
  text = text_of(raw(size));
  return !failed_ && (is_ascii(text) || is_utf8(text));
}

[[gnu::noinline]] bool Reader::canonical_object(int depth) {
  // Each name is compared with all earlier ones.
  std::array<std::string_view, 16> names;
  std::uint64_t count = 0;
  if (!canonical_count(count) || count > names.size()) return false;
  for (std::string_view* name = names.data(); name != names.data() + count; ++name) {
    if (!canonical_string(*name) || std::find(names.data(), name, *name) != name) return false;
    if (!canonical_at(depth)) return false;
  }
  return true;
}

// Containers grow with what is read and are never reserved by their count: a few bytes could claim
// as many elements as the rest of the input has bytes, at every level.

Value Reader::any_array(int depth) {
  const std::uint64_t count = var_uint();
  if (depth > kMaxDepth && !own_) fail("a value nests too deeply");
  if (count > left()) fail("an array claims more elements than there are bytes");
  Value::Array items;
  for (std::uint64_t i = 0; i < count && !failed_; ++i) items.push_back(any_at(depth));
  return items;
}

Value Reader::any_object(int depth) {
  const std::uint64_t count = var_uint();
  if (depth > kMaxDepth && !own_) fail("a value nests too deeply");
  if (count > left() / 2) fail("an object claims more members than there are bytes");
  Value::Object members;
  // Not more, since the count may lie.
  members.reserve(static_cast<std::size_t>(std::min<std::uint64_t>(count, 16)));
  for (std::uint64_t i = 0; i < count && !failed_; ++i) {
    std::string name(var_string());
    members.emplace_back(std::move(name), any_at(depth));
  }
  if (!own_) unite_members(members);
  return members;
}

namespace {

std::uint64_t count_any_at(Reader& reader, FunctionRef<void(ByteView, bool)> on_bytes, int depth) {
  const std::uint8_t tag = reader.u8();
  if (tag == kInteger) reader.var_int();
  if (tag == kFloat32) reader.raw(sizeof(float));
  if (tag == kFloat64 || tag == kBigInt) reader.raw(sizeof(double));
  if (tag == kString || tag == kBinary) on_bytes(reader.var_bytes(), tag == kString);
  std::uint64_t count = 1;
  if (tag != kArray && tag != kObject) return count;
  if (depth > 2 * kMaxDepth) reader.fail("a value nests too deeply");
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    if (tag == kObject) on_bytes(reader.var_bytes(), true);
    count += count_any_at(reader, on_bytes, depth + 1);
  }
  return count;
}

}  // namespace

std::uint64_t count_any(Reader& reader, FunctionRef<void(ByteView bytes, bool is_text)> on_bytes) {
  return count_any_at(reader, on_bytes, 0);
}

void Reader::fail(const char* why) {
  if (!failed_) {
    failed_ = true;
    why_ = why;
    failed_at_ = position_;
  }
  position_ = bytes_.size();
}

void Reader::fail_at_end() { fail("the input ends too early"); }

Error Reader::error() const {
  SYNCLINE_CHECK(failed_, "Reader::error() of a reader that did not fail");
  return Error(Code::kMalformed, std::string(why_) + " (at byte " + std::to_string(failed_at_) +
                                     " of " + std::to_string(bytes_.size()) + ")");
}

}  // namespace syncline::encoding
