// Comparing and cutting texts at the borders of characters.
#include "content/text_difference.hpp"

#include <algorithm>

#include "base/bytes.hpp"
#include "content/tuning.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

std::size_t common_prefix(std::string_view a, std::string_view b) {
  std::size_t at = 0;
  while (at < a.size() && at < b.size()) {
    const std::size_t step = encoding::decode_at(a, at).bytes;
    if (a.substr(at, step) != b.substr(at, step)) break;
    at += step;
  }
  return at;
}

std::size_t common_suffix(std::string_view a, std::string_view b) {
  const std::size_t most = std::min(a.size(), b.size());
  std::size_t length = 0;
  while (length < most && a[a.size() - length - 1] == b[b.size() - length - 1]) ++length;
  // Equal bytes may begin inside a character that differs: back to the start of one.
  const auto continues = [&](std::size_t from_end) {
    return continues_character(a[a.size() - from_end]);
  };
  while (length > 0 && continues(length)) --length;
  return length;
}

using Words = std::vector<std::string_view>;

/// Splits a text into runs of ASCII letters and digits, and single other characters.
Words split_words(std::string_view text) {
  const auto in_word = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  Words words;
  for (std::size_t at = 0; at < text.size(); at += words.back().size()) {
    std::size_t end = at + encoding::decode_at(text, at).bytes;
    while (in_word(text[at]) && end < text.size() && in_word(text[end])) ++end;
    words.push_back(text.substr(at, end - at));
  }
  return words;
}

Words split_characters(std::string_view text) {
  Words characters;
  for (std::size_t at = 0; at < text.size(); at += characters.back().size())
    characters.push_back(text.substr(at, encoding::decode_at(text, at).bytes));
  return characters;
}

/// A shortest edit script, by the greedy algorithm of Myers, "An O(ND) Difference Algorithm and Its
/// Variations" (1986).
class EditScript {
 public:
  EditScript(const Words& from, const Words& to) : from_(from), to_(to) {}

  /// Marks the words that are not common to both. Returns false if there are too many.
  bool find(std::vector<bool>& removed, std::vector<bool>& inserted) {
    const auto from_size = static_cast<int>(from_.size());
    const auto to_size = static_cast<int>(to_.size());
    for (int edits = 0; edits <= tuning::kWordEditsMax; ++edits) {
      for (int diagonal = -edits; diagonal <= edits; diagonal += 2) {
        int x = 0;
        if (edits > 0)
          x = inserts(edits, diagonal) ? reached(edits - 1, diagonal + 1)
                                       : reached(edits - 1, diagonal - 1) + 1;
        while (x < from_size && x - diagonal < to_size &&
               from_[index(x)] == to_[index(x - diagonal)])
          ++x;
        reached_.push_back(x);
        if (x != from_size || x - diagonal != to_size) continue;
        mark(edits, diagonal, removed, inserted);
        return true;
      }
    }
    return false;
  }

 private:
  static std::size_t index(int position) { return static_cast<std::size_t>(position); }
  /// How far into `from` a script of so many edits gets on a diagonal.
  int reached(int edits, int diagonal) const {
    return reached_[index(edits * (edits + 1) / 2 + (diagonal + edits) / 2)];
  }
  bool inserts(int edits, int diagonal) const {
    return diagonal == -edits || (diagonal != edits && reached(edits - 1, diagonal - 1) <
                                                           reached(edits - 1, diagonal + 1));
  }
  void mark(int edits, int diagonal, std::vector<bool>& removed,
            std::vector<bool>& inserted) const {
    for (; edits > 0; --edits) {
      if (inserts(edits, diagonal)) {
        ++diagonal;
        inserted[index(reached(edits - 1, diagonal) - diagonal)] = true;
      } else {
        --diagonal;
        removed[index(reached(edits - 1, diagonal))] = true;
      }
    }
  }

  const Words& from_;
  const Words& to_;
  std::vector<int> reached_;
};

/// Returns the parts of `whole` between the tokens that it both removes and inserts.
std::vector<TextDifference> refine(const TextDifference& whole, Words (*split)(std::string_view)) {
  if (whole.empty()) return {};
  if (whole.removed.empty() || whole.inserted.empty()) return {whole};
  const Words before = split(whole.removed);
  const Words after = split(whole.inserted);
  std::vector<bool> removed(before.size());
  std::vector<bool> inserted(after.size());
  if (!EditScript(before, after).find(removed, inserted)) return {whole};

  std::vector<TextDifference> found;
  std::size_t index = whole.index;
  for (std::size_t i = 0, j = 0; i < before.size() || j < after.size(); ++i, ++j) {
    std::string old_words;
    std::string new_words;
    while (i < before.size() && removed[i]) old_words += before[i++];
    while (j < after.size() && inserted[j]) new_words += after[j++];
    if (TextDifference part = difference(old_words, new_words); !part.empty()) {
      part.index += index;
      found.push_back(std::move(part));
    }
    index += encoding::utf16_length(old_words);
    if (i < before.size()) index += encoding::utf16_length(before[i]);
  }
  return found;
}

}  // namespace

TextDifference difference(std::string_view from, std::string_view to) {
  const std::size_t prefix = common_prefix(from, to);
  const std::size_t suffix = common_suffix(from.substr(prefix), to.substr(prefix));
  return {encoding::utf16_length(from.substr(0, prefix)),
          std::string(from.substr(prefix, from.size() - prefix - suffix)),
          std::string(to.substr(prefix, to.size() - prefix - suffix))};
}

std::vector<TextDifference> word_differences(std::string_view from, std::string_view to) {
  return refine(difference(from, to), split_words);
}

std::vector<TextDifference> character_differences(std::string_view from, std::string_view to) {
  std::vector<TextDifference> found;
  for (const TextDifference& words : word_differences(from, to))
    for (TextDifference& part : refine(words, split_characters)) found.push_back(std::move(part));
  return found;
}

}  // namespace syncline::content
