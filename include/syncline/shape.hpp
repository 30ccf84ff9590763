// Shape: what the C++ type of an assigned value says beyond its JSON. Not part of the API.
#pragma once

#include <string_view>
#include <vector>

namespace syncline {
class Value;
}

namespace syncline::detail {

struct Shape {
  enum class Kind {
    kValue,      ///< a Value or a scalar, which observers see change as a whole
    kContainer,  ///< a list or dictionary, which they see change part by part
    kStruct,     ///< the same, and stored members that it does not have stay
    kEnum,
  };
  /// A function, because a type may contain itself.
  using Get = const Shape& (*)();
  struct Member {
    std::string_view name;
    Get shape = nullptr;
    /// Returns what a struct reads if the member is missing. Null if that is an error or nullopt.
    const Value& (*fallback)() = nullptr;
  };

  Kind kind = Kind::kValue;
  /// Of a container's elements; null if they have this shape too.
  Get elements = nullptr;
  /// Of a struct, in order; also the alternatives of a variant.
  std::vector<Member> members = {};
  /// For a type that rounds what it reads: returns what it writes back for a stored value.
  Value (*round_trip)(const Value&) = nullptr;
  /// Whether it is a std::array, whose elements are identified by their indexes.
  bool is_fixed = false;

  static const Shape& value() {
    static const Shape shape;
    return shape;
  }
  static const Shape& container() {
    static const Shape shape{Kind::kContainer};
    return shape;
  }

  const Shape& element() const { return elements != nullptr ? elements() : *this; }
  /// Returns nullptr for a member that a struct does not have.
  const Shape* member(std::string_view name) const {
    for (const Member& one : members)
      if (one.name == name) return &one.shape();
    return kind != Kind::kStruct ? &element() : nullptr;
  }
  /// Returns what a struct reads for a missing member, or nullptr.
  const Value* fallback(std::string_view name) const {
    for (const Member& one : members)
      if (one.name == name && one.fallback != nullptr) return &one.fallback();
    return nullptr;
  }
};

}  // namespace syncline::detail
