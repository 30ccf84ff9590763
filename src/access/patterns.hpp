// Patterns: the path globs of rules, and the places in an object that they name.
//
// A place is a root and the steps below it. A step is a map key or "an element of this list",
// whichever: indexes move as others write, so no rule is about the third element.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "crdt/id.hpp"

namespace syncline::access {

/// One step of a place.
struct Step {
  std::string key;
  bool element = false;
  /// What holds the value there now; nullopt where nothing is yet.
  std::optional<crdt::ID> item = std::nullopt;
};

/// A node of a document: a root, or what its steps lead to.
struct Place {
  std::string root;
  std::vector<Step> steps;

  /// "/messages/m1", "*" for list elements; before it "root:" where that is not "data".
  std::string print() const;
};

/// One JSON-pointer glob: "/messages/*". `*` is any one step, `**` any number of them, also none;
/// the rest are map keys. Value type.
class Pattern {
 public:
  /// kMalformed says what is wrong with it.
  static Result<Pattern> parse(std::string_view text);

  /// What of the pattern the way down to a node meets. Bit i: its first i steps.
  using Met = std::uint64_t;
  Met at_root() const { return closure(1); }
  /// One step further down.
  Met below(Met met, const Step& step) const;
  /// Whether it names the node.
  bool names(Met met) const { return (met & end()) != 0; }
  /// Whether it can name a node below that one.
  bool reaches_below(Met met) const { return (met & (end() - 1)) != 0; }

  /// Whether some step is `*`.
  bool has_wildcard() const { return any_ != 0; }
  /// Returns the pattern with `key` in place of its last `*`. REQUIRES: has_wildcard().
  Pattern with_last_wildcard(std::string key) const;
  /// The key that each step must have; empty for `*` and `**`.
  const std::vector<std::string>& keys() const { return keys_; }
  bool is_wildcard(std::size_t step) const { return (any_ >> step & 1) != 0; }
  /// The steps before the first `**`, which each match at one depth.
  std::size_t fixed_steps() const;
  /// The fixed steps that are `*`.
  std::vector<std::size_t> fixed_wildcards() const;
  /// Appends the keys by which a node that has `met` can lead further. Returns false if any can.
  bool next_keys(Met met, std::vector<std::string_view>& keys) const;
  /// Appends bytes that only an equal pattern has.
  void write(encoding::Writer& writer) const;

  friend bool operator==(const Pattern&, const Pattern&) = default;

 private:
  Met end() const { return Met{1} << keys_.size(); }
  /// `**` may also stand for nothing. Another one never follows it.
  Met closure(Met met) const { return met | (met & many_) << 1; }

  /// Its steps; empty where it is `*` or `**`.
  std::vector<std::string> keys_;
  /// Bit i: step i is `*`, or `**`. They are asked at every node that is judged.
  Met any_ = 0;
  Met many_ = 0;
};

}  // namespace syncline::access
