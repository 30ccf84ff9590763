// Pattern: the regular expressions of the keyword "pattern", in ECMAScript's dialect, matched in
// time that grows with the text and the pattern, never exponentially.
//
// Patterns come from whoever creates an object and meet texts from whoever writes it, so no pair of
// them may cost a hub more than another. A pattern is compiled to the instructions of Thompson's
// automaton, and all its states walk the text together, one code point at a time. Each lookaround
// is an automaton of its own, which scans the text once beforehand and records where it holds.
// Backreferences cannot be matched this way and are rejected when the schema is compiled.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "schema/work.hpp"

namespace syncline::schema {

/// A set of code points, as sorted disjoint ranges.
class CodePoints {
 public:
  using Range = std::pair<char32_t, char32_t>;

  void add(char32_t first, char32_t last) { ranges_.emplace_back(first, last); }
  void add(const CodePoints& others);
  /// Sorted and joined; before this, contains() means nothing.
  void finish();
  std::size_t range_count() const { return ranges_.size(); }
  /// Everything else. REQUIRES: finished.
  CodePoints complement() const;
  bool contains(char32_t code_point) const {
    if (code_point < 128) return (ascii_[code_point / 64] >> (code_point % 64) & 1) != 0;
    return contains_beyond_ascii(code_point);
  }

 private:
  bool contains_beyond_ascii(char32_t code_point) const;

  std::vector<Range> ranges_;
  std::array<std::uint64_t, 2> ascii_{};
};

/// A compiled pattern. Value type.
class Pattern {
 public:
  /// Reads what ECMAScript's `new RegExp(text, "u")` reads, but for backreferences. Also reads the
  /// unambiguous forms of patterns without that flag, and Python's (?P<name>…), \A and \z.
  /// kMalformed says what is wrong and where (in code points), kTooLarge past the limits of
  /// tuning.hpp and once it was too much work.
  static Result<Pattern> compile(std::string_view text, Work& work);

  /// Whether some part of the text matches; false once it was too much work.
  bool matches(std::string_view text, Work& work) const;

  struct Instruction {
    enum class Kind : std::uint8_t {
      kSet,          ///< takes one code point out of sets_[a]
      kSplit,        ///< goes on at a and at b
      kJump,         ///< goes on at a
      kStart,        ///< only at the start of the text
      kEnd,          ///< only at its end
      kBoundary,     ///< only between a word and something else
      kNotBoundary,  ///< only elsewhere
      kLook,         ///< only where lookarounds_[a] matches or, if b is 1, where it does not
      kMatch,
    };
    Kind kind = Kind::kMatch;
    std::uint32_t a = 0;
    std::uint32_t b = 0;
  };

 private:
  friend class PatternCompiler;
  friend class PatternMatcher;

  struct Program {
    std::vector<Instruction> instructions;
    /// Scans from the end of the text, with its terms in reverse order. A lookahead holds where
    /// such a scan reaches kMatch.
    bool backward = false;
  };

  Program main_;
  /// Inner ones come before the ones that contain them.
  std::vector<Program> lookarounds_;
  std::vector<CodePoints> sets_;
  /// The pattern is ^.*$, which TypeBox applies to every key of a record.
  bool any_line_ = false;
};

}  // namespace syncline::schema
