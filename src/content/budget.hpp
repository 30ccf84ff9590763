// Budget: bounds the memory of a conversion by an estimate that is made before it allocates.
//
// A small input can stand for a huge result: a format is copied to each run of text that it covers,
// and a packed value of one byte takes forty as a Value.
#pragma once

#include <cstdint>
#include <string_view>

#include "content/content_node.hpp"

namespace syncline::content {

/// An amount of content, or the bytes of memory that a conversion takes for one of each.
struct Size {
  /// Elements, shared types and runs of text.
  std::uint64_t nodes = 0;
  /// Attributes, formats and JSON values.
  std::uint64_t values = 0;
  /// Of strings. A character that a format may escape counts as six.
  std::uint64_t bytes = 0;
  /// The units in which texts are compared: ASCII words, and all other characters.
  std::uint64_t words = 0;
  /// Bytes of binary values.
  std::uint64_t binary = 0;

  Size& operator+=(const Size& other);
  Size& operator-=(const Size& other);
  friend Size operator+(Size a, const Size& b) { return a += b; }
};

/// A name or a plain string.
Size size_of_string(std::string_view text);
/// Characters of a shared text.
Size size_of_text(std::string_view text);
Size size_of(const Value& value);
/// `node` and all that is in it.
Size size_of(const ContentNode& node);

/// Peak memory, as measured with the least favourable documents (decision 0096).
inline constexpr Size kWriteCosts{.nodes = 2500, .values = 700, .bytes = 20, .words = 130};
inline constexpr Size kReadCosts{.nodes = 640, .values = 350, .bytes = 8, .binary = 100};
inline constexpr Size kValueCosts{.nodes = 100, .values = 100, .bytes = 4, .binary = 4};
inline constexpr Size kJsonTextCosts{.nodes = 100, .values = 100, .bytes = 4, .binary = 40};

/// Value type.
class Budget {
 public:
  Budget(std::uint64_t memory_max, const Size& costs) : memory_max_(memory_max), costs_(costs) {}

  std::uint64_t memory_max() const { return memory_max_; }
  /// Returns false once more than the limit has been spent.
  bool spend(const Size& size);
  /// Spends what a copy of `type` would take, without making one.
  bool spend(const SharedType& type);
  /// Errors: kTooLarge once more than the limit has been spent.
  Result<void> status() const;

 private:
  std::uint64_t memory_max_;
  Size costs_;
  std::uint64_t spent_ = 0;
};

/// The reason of that error.
inline constexpr const char* kConversionTooLarge = "conversion_too_large";

}  // namespace syncline::content
