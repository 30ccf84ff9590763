// DraftBase: the place of a Draft, and the value that was read there. Not part of the API.
#pragma once

#include <memory>

#include "syncline/shape.hpp"
#include "syncline/target.hpp"
#include "syncline/value.hpp"

namespace syncline {

namespace content {
struct Baseline;
}

namespace detail {

/// Value type.
class DraftBase {
 public:
  /// Reads the value at `place`, or takes `missing` if there is none. Throws kNotFound "removed".
  DraftBase(const Target& place, const Value& missing);

  /// Whether `value` is what a type of `shape` writes for the base.
  bool equals(const Value& value, const Shape& shape) const;
  /// Writes the differences between the base and `value`, or removes the member if that is null.
  /// Returns the base for further changes of `value`. Throws as assigning to a Node does.
  DraftBase write(const Value* value, const Shape& shape) const;

 private:
  /// REQUIRES: the object's lock.
  void adopt(content::Baseline baseline);

  Target place_;
  std::shared_ptr<const content::Baseline> baseline_;
};

}  // namespace detail
}  // namespace syncline
