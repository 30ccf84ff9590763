// RelativePosition: a cursor that keeps its place while others edit.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "syncline/value.hpp"

namespace syncline {

/// A position in a text or list, named by the character or element next to it instead of by an
/// index. It is Yjs's RelativePosition, so Yjs editors can show it. A value type.
class RelativePosition {
 public:
  /// The neighbour that a position follows. Text inserted at the position goes on the other side.
  enum class Side { kNext, kPrevious };

  /// Reads the JSON form, which editor bindings put into their presence. Throws kMalformed.
  static RelativePosition from_value(const Value& json);
  /// Reads the bytes of Yjs's encodeRelativePosition. Throws kMalformed.
  static RelativePosition decode(std::span<const std::uint8_t> bytes);

  const Value& to_value() const { return json_; }
  std::vector<std::uint8_t> encode() const;

  friend bool operator==(const RelativePosition&, const RelativePosition&) = default;

 private:
  explicit RelativePosition(Value json) : json_(std::move(json)) {}
  Value json_;
};

}  // namespace syncline
