// DataPointer: the `at:POINTER` of a rule, which names a value in the root "data".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "access/patterns.hpp"
#include "access/stored.hpp"

namespace syncline::access {

inline constexpr std::string_view kDataPrefix = "at:";

/// The way from a root to a written node, with the values on it.
struct Trail {
  struct Node {
    Step step;
    /// What it held before the edit. In an added value, what the edit puts there.
    Stored value;
  };

  /// The root "data" before the edit.
  Stored data;
  /// Whether the way starts there.
  bool is_in_data = false;
  std::vector<Node> nodes;
};

/// Value type.
class DataPointer {
 public:
  /// `text` starts with kDataPrefix. Errors: kMalformed.
  static Result<DataPointer> parse(std::string_view text);
  const std::string& text() const { return text_; }

  /// Whether `path` has a `*` at a fixed depth for each one in this pointer.
  bool fits(const Pattern& path) const;
  /// Returns the value for a write that `path` matches on `trail`. A pointer that starts as `path`
  /// does reads the added value. All others read the state before the edit. REQUIRES: fits(path).
  Stored read(const Pattern& path, const Trail& trail) const;

  friend bool operator==(const DataPointer&, const DataPointer&) = default;

 private:
  std::string text_;
  Pattern steps_;
};

}  // namespace syncline::access
