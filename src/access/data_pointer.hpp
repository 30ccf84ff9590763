// DataPointer: the `at:POINTER` of a rule, which names a value in the root "data".
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "access/patterns.hpp"
#include "access/stored.hpp"

namespace syncline::access {

inline constexpr std::string_view kDataPrefix = "at:";

class DataPointer;

/// The way from a root to a written node, with the values on it.
struct Trail {
  /// Whether a pointer names the writer, by the pointer and the path that it is read for.
  using Answers = std::map<std::pair<const DataPointer*, const Pattern*>, bool>;

  struct Node {
    Step step;
    /// What it held before the edit. In an added value, what the edit puts there.
    Stored value;
    /// Those that hold for all writes at and below it. Copies of the trail share them.
    std::shared_ptr<Answers> answers = std::make_shared<Answers>();
  };

  /// The root "data" before the edit.
  Stored data;
  /// Whether the way starts there.
  bool is_in_data = false;
  std::vector<Node> nodes = {};
  /// Those that depend on no node.
  std::shared_ptr<Answers> answers = std::make_shared<Answers>();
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
  /// Whether that value names `identity`, which must be the same for all calls with one trail.
  bool names(std::string_view identity, const Pattern& path, const Trail& trail) const;
  const Pattern& steps() const { return steps_; }

  friend bool operator==(const DataPointer&, const DataPointer&) = default;

 private:
  /// The first steps, in which it spells `path`.
  std::size_t shared_steps(const Pattern& path, const Trail& trail) const;

  std::string text_;
  Pattern steps_;
};

}  // namespace syncline::access
