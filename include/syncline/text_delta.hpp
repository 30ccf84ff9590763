// Deltas: the content of a rich text, or a change to it, in the format of Quill and Yjs.
//
//     text.apply_delta({{.retain = 6},
//                       {.erase = 5},
//                       {.insert = "there", .attributes = {{"bold", true}}}});
#pragma once

#include <cstddef>
#include <iosfwd>
#include <vector>

#include "syncline/value.hpp"

namespace syncline {

/// One step of a delta. Set one of `insert`, `retain` and `erase`. Lengths count UTF-16 code
/// units, and an embed counts as one.
struct TextOperation {
  /// A string, or an embed such as `{{"image", url}}`. Null inserts nothing.
  Value insert{};
  /// The number of units to keep.
  std::size_t retain = 0;
  /// The number of units to delete.
  std::size_t erase = 0;
  /// An object with the formats of the inserted or retained units, or null. In a retain, a null
  /// member removes that format.
  Value attributes{};

  friend bool operator==(const TextOperation&, const TextOperation&) = default;
};

/// Steps from the start of a text. The content of a text is a delta with only inserts.
using TextDelta = std::vector<TextOperation>;

/// Returns the JSON form: `[{"retain": 6}, {"delete": 5}, {"insert": "there", "attributes": ...}]`.
Value delta_to_value(const TextDelta& delta);
/// Reads the JSON form. Throws kMalformed.
TextDelta delta_from_value(const Value& json);

/// Prints the JSON form.
std::ostream& operator<<(std::ostream& out, const TextOperation& operation);

}  // namespace syncline
