// Shape: what the C++ type of an assigned value says beyond its JSON. Not part of the API.
#pragma once

#include <string_view>
#include <vector>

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
  };

  Kind kind = Kind::kValue;
  /// Of a container's elements; null if they have this shape too.
  Get elements = nullptr;
  /// Of a struct, in order.
  std::vector<Member> members = {};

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
    if (kind != Kind::kStruct) return &element();
    for (const Member& one : members)
      if (one.name == name) return &one.shape();
    return nullptr;
  }
};

}  // namespace syncline::detail
