// Search: finds the objects in which each word of a text begins a word.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace syncline::query {

/// Returns the distinct folded words of `texts`, each behind a space. No word spans two texts.
std::string words_of(std::span<const std::string> texts);

/// Value type. The default has no words, and matches everything.
class Search {
 public:
  /// Errors: kMalformed.
  static Result<Search> parse(std::string_view text);

  bool has_words() const { return !needles_.empty(); }
  /// `words` is a result of words_of().
  bool matches(std::string_view words) const;
  /// Returns the part around the first match, in the first of `texts` that has the most words.
  std::string excerpt(std::span<const std::string> texts) const;

 private:
  /// The folded words. One that must begin a word has a space before it.
  std::vector<std::string> needles_;
};

}  // namespace syncline::query
