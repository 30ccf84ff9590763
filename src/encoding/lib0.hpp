// lib0's binary primitives: the bytes below every Yjs format (reference: lib0's encoding.js and
// decoding.js).
//
// Writer appends to a buffer it owns. Reader walks a view that must outlive it, and never trusts a
// length: every read is checked against what is left. The first failure moves the reader to the end
// of its input, so every later read finds nothing and returns an empty value, and loops over the
// input end. Callers check failed() where a decision depends on what was read.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

#include "base/bytes.hpp"
#include "encoding/tuning.hpp"
#include "syncline/value.hpp"

namespace syncline::encoding {

/// The largest integer JavaScript counts exactly, 2^53 - 1: the bound of clocks, client ids and
/// lengths.
inline constexpr std::uint64_t kMaxSafeInteger = (std::uint64_t{1} << 53) - 1;

/// A varInt as it is on the wire: sign apart, since lib0 gives negative zero a meaning.
struct SignedVar {
  bool negative = false;
  std::uint64_t magnitude = 0;

  friend bool operator==(const SignedVar&, const SignedVar&) = default;
};

/// Writes a var_uint to memory, for those who know that there is room (kVarUintMax bytes at most);
/// returns where it ends.
inline constexpr std::size_t kVarUintMax = 10;
inline std::uint8_t* put_var_uint(std::uint8_t* at, std::uint64_t number) {
  const auto group = [&](int shift) { return static_cast<std::uint8_t>(0x80 | (number >> shift)); };
  if (number >= 0x4000 && number < 0x200000) {
    // Most clocks of a long text.
    at[0] = group(0);
    at[1] = group(7);
    at[2] = static_cast<std::uint8_t>(number >> 14);
    return at + 3;
  }
  for (; number > 0x7f; number >>= 7) *at++ = group(0);
  *at++ = static_cast<std::uint8_t>(number);
  return at;
}

/// The same of a var_int, which has its sign in the first byte (kVarIntMax bytes at most).
inline constexpr std::size_t kVarIntMax = kVarUintMax + 1;
inline std::uint8_t* put_var_int(std::uint8_t* at, SignedVar number) {
  const unsigned first = (number.negative ? 0x40U : 0U) | (number.magnitude & 0x3f);
  const std::uint64_t rest = number.magnitude >> 6;
  *at = static_cast<std::uint8_t>((rest != 0 ? 0x80U : 0U) | first);
  return rest != 0 ? put_var_uint(at + 1, rest) : at + 1;
}

/// Copies a text to memory with room for kShortText bytes more; returns where it ends. `behind`:
/// how many bytes may be read behind it. Short ones are copied with what lies there: which length
/// comes next nobody foresees, so each branch that is saved counts.
inline constexpr std::size_t kShortText = 32;
inline std::uint8_t* put_text(std::uint8_t* at, std::string_view text, std::size_t behind) {
  if (text.size() <= kShortText && text.size() + behind >= kShortText) {
    // Of std::copy_n, which allows overlaps, compilers make a copy of each byte.
    std::memcpy(at, text.data(), kShortText);
  } else {
    std::copy(text.begin(), text.end(), at);
  }
  return at + text.size();
}

/// A number as var_uint writes it, for one that is written again and again.
class WrittenUint {
 public:
  explicit WrittenUint(std::uint64_t number)
      : size_(static_cast<std::uint8_t>(put_var_uint(bytes_.data(), number) - bytes_.data())) {}

  /// REQUIRES: there is room for 16 bytes, however few it takes.
  std::uint8_t* put(std::uint8_t* at) const {
    std::memcpy(at, bytes_.data(), bytes_.size());
    return at + size_;
  }

 private:
  std::array<std::uint8_t, 16> bytes_{};
  std::uint8_t size_;
};

/// Appends primitives to a buffer. It writes what it is given: bounds are the caller's business.
class Writer {
 public:
  void u8(std::uint8_t byte) {
    *room(1) = byte;
    ++size_;
  }
  /// Little-endian groups of seven bits, the high bit set on all but the last.
  void var_uint(std::uint64_t number) { end_at(put_var_uint(room(kVarUintMax), number)); }
  /// As var_uint, but the first byte keeps its second highest bit for the sign.
  void var_int(SignedVar number) { end_at(put_var_int(room(kVarIntMax), number)); }
  void var_int(std::int64_t number) {
    const auto bits = static_cast<std::uint64_t>(number);
    var_int(SignedVar{number < 0, number < 0 ? 0 - bits : bits});
  }
  /// The length in bytes, then the UTF-8 bytes; what is not UTF-8 (lone surrogates) becomes U+FFFD.
  void var_string(std::string_view text);
  /// The same of what is known to be UTF-8.
  void var_utf8(std::string_view text) {
    if (text.size() > kMuch) {
      var_uint(text.size());
      return append(text);
    }
    std::uint8_t* const at = put_var_uint(room(kVarUintMax + text.size()), text.size());
    end_at(std::copy(text.begin(), text.end(), at));
  }
  void var_bytes(ByteView bytes);
  void raw(ByteView bytes) {
    if (bytes.size() > kMuch) return append(bytes);
    end_at(std::copy(bytes.begin(), bytes.end(), room(bytes.size())));
  }
  /// lib0's `any`: the smallest form that JavaScript's writer would choose.
  void any(const Value& value) { write_any<Halves::kReplaced>(value); }
  /// The same for who wrote it (Reader::of_own), with lone surrogates. Returns whether there were
  /// none, so that others may read it too.
  bool any_as_it_is(const Value& value) { return write_any<Halves::kKept>(value); }

  /// Where the next bytes go, with room for so many; end_at() says where they end.
  std::uint8_t* room(std::size_t bytes) {
    if (bytes_.size() - size_ < bytes) [[unlikely]]
      grow(bytes);
    return bytes_.data() + size_;
  }
  /// Room for so many bytes in all, so that what is written does not move as it grows.
  void reserve(std::size_t bytes) { bytes_.reserve(bytes); }
  void end_at(const std::uint8_t* end) { size_ = static_cast<std::size_t>(end - bytes_.data()); }

  /// Takes back all but the first bytes.
  void truncate(std::size_t size) { size_ = size; }
  /// Gives back the room that was kept to grow.
  void shrink_to_fit() {
    bytes_.resize(size_);
    bytes_.shrink_to_fit();
  }

  std::size_t size() const { return size_; }
  ByteView bytes() const { return ByteView(bytes_).first(size_); }
  Bytes take() {
    bytes_.resize(std::exchange(size_, 0));
    return std::move(bytes_);
  }

 private:
  /// More bytes than this are appended instead of copied into room that was made for them: room is
  /// filled with zeros first.
  static constexpr std::size_t kMuch = 1024;
  void append(const auto& much) {
    bytes_.resize(size_);
    bytes_.insert(bytes_.end(), much.begin(), much.end());
    size_ = bytes_.size();
  }
  /// What becomes of lone surrogates.
  enum class Halves { kReplaced, kKept };
  template <Halves kHalves>
  bool write_any(const Value& value);
  template <Halves kHalves>
  bool write_any_string(std::string_view text);
  void grow(std::size_t bytes);

  /// With room behind the first `size_`.
  Bytes bytes_;
  std::size_t size_ = 0;
};

/// UTF-8 that was read, and whether it is ASCII, which was looked at on the way.
struct TextView {
  std::string_view text;
  bool ascii = true;
};

/// Reads primitives from a view. REQUIRES: the bytes outlive the reader and the views it returns.
class Reader {
 public:
  /// A number that is read again and again, and how it was written last.
  struct Repeated {
    std::uint64_t value = 0;
    std::uint64_t written = 0;
    std::uint64_t mask = 0;  ///< of `written`; 0: nothing was read
    std::size_t bytes = 0;
  };

  explicit Reader(ByteView bytes) : bytes_(bytes) {}
  /// Of what this process wrote with Writer::any_as_it_is: nested as deep as it was, and with lone
  /// surrogates.
  static Reader of_own(ByteView bytes) {
    Reader reader(bytes);
    reader.own_ = true;
    return reader;
  }

  std::uint8_t u8() {
    if (position_ < bytes_.size()) [[likely]]
      return bytes_[position_++];
    fail_at_end();
    return 0;
  }
  /// At most kMaxSafeInteger; more, or more than 8 bytes of it, is a failure.
  std::uint64_t var_uint() {
    if (position_ < bytes_.size() && bytes_[position_] < 0x80) [[likely]]
      return bytes_[position_++];
    return var_uint_slow();
  }
  /// The same, quicker where one to four bytes are as likely: of a clock.
  std::uint64_t var_clock() {
    std::uint32_t word = 0;
    if (std::endian::native != std::endian::little || left() < sizeof(word)) return var_uint();
    std::memcpy(&word, bytes_.data() + position_, sizeof(word));
    const std::uint32_t ends = ~word & 0x80808080;
    if (ends == 0) return var_uint_slow();
    position_ += static_cast<unsigned>(std::countr_zero(ends)) / 8 + 1;
    word &= ends ^ (ends - 1);
    word = (word & 0x7f007f00) >> 1 | (word & 0x007f007f);
    return (word & 0x3fff0000) >> 2 | (word & 0x3fff);
  }
  /// The same, quicker where it is mostly `last`.
  std::uint64_t var_uint(Repeated& last) {
    if (left() < sizeof(last.written)) return var_uint();
    std::uint64_t word = 0;
    std::memcpy(&word, bytes_.data() + position_, sizeof(word));
    if (last.mask != 0 && (word & last.mask) == last.written) [[likely]] {
      position_ += last.bytes;
      return last.value;
    }
    return var_uint_anew(last);
  }
  /// At most 8 bytes, so the magnitude stays below 2^55 (JavaScript reads as much).
  SignedVar var_int();
  /// Fails on invalid UTF-8; a leading byte order mark stays. The view is into the input.
  TextView var_text();
  std::string_view var_string() { return var_text().text; }
  ByteView var_bytes() { return raw(var_uint()); }
  ByteView raw(std::uint64_t count) {
    if (count > left()) [[unlikely]] {
      fail_at_end();
      return {};
    }
    return bytes_.subspan(std::exchange(position_, position_ + count), count);
  }
  /// Fails past kMaxDepth, on unknown tags and on claimed counts larger than the bytes left. Of
  /// members with one name the last value wins, at the first one's place, as in JavaScript.
  Value any();
  /// Returns `any() == value`, without making a scalar. REQUIRES: of_own().
  bool any_equals(const Value& value);
  /// Passes one. REQUIRES: of_own().
  void skip_any();
  /// Passes one value if it is valid and Writer::any() would write the same bytes for it, so that
  /// they can be copied. Otherwise returns false and stays in place; any() then reads the value or
  /// reports the fault. Objects with many members always take that route.
  bool skip_canonical_any();
  /// The bytes from `begin` to the position.
  ByteView since(std::size_t begin) const { return bytes_.subspan(begin, position_ - begin); }

  /// Nothing is left to read; also after a failure.
  bool at_end() const { return position_ == bytes_.size(); }
  std::size_t position() const { return position_; }
  std::size_t left() const { return bytes_.size() - position_; }
  bool failed() const { return failed_; }
  /// Marks the input as unreadable; the first reason stays. REQUIRES: `why` is a literal.
  [[gnu::cold]] void fail(const char* why);
  /// kMalformed with the reason and the offset. REQUIRES: failed().
  Error error() const;

 private:
  std::uint64_t var_uint_slow();
  std::uint64_t var_uint_anew(Repeated& last);
  std::uint64_t big_endian(std::size_t bytes);
  bool canonical_at(int depth);
  bool canonical_count(std::uint64_t& count);
  bool canonical_string(std::string_view& text);
  bool canonical_object(int depth);
  Value any_at(int depth);
  Value any_array(int depth);
  Value any_object(int depth);
  [[gnu::cold]] void fail_at_end();

  ByteView bytes_;
  std::size_t position_ = 0;
  bool failed_ = false;
  bool own_ = false;
  const char* why_ = nullptr;
  std::size_t failed_at_ = 0;
};

}  // namespace syncline::encoding
