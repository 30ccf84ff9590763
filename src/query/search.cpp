#include "query/search.hpp"

#include <algorithm>
#include <bitset>
#include <cstdint>
#include <cstring>
#include <unordered_set>

#include "base/function_ref.hpp"
#include "encoding/utf16.hpp"
#include "query/folding.hpp"
#include "query/tuning.hpp"

namespace syncline::query {
namespace {

struct Word {
  /// Folded, behind a space.
  std::string text = " ";
  /// For each byte of `text`, where its character begins in the source.
  std::vector<std::size_t> sources = {0};
  CharacterClass kind = CharacterClass::kSeparator;
};

void each_word(std::string_view text, bool needs_sources, FunctionRef<void(const Word&)> visit) {
  Word word;
  const auto end_word = [&] {
    if (word.text.size() > 1) visit(word);
    word.text.resize(1);
    word.sources.resize(1);
  };
  const auto add_sources = [&](std::size_t at, std::size_t step) {
    for (; needs_sources && word.sources.size() < word.text.size(); at += step)
      word.sources.push_back(at);
  };
  std::u32string folded;
  for (std::size_t at = 0; at < text.size();) {
    // Most characters continue a word in ASCII, or end one.
    const std::size_t run = at;
    if (word.kind == CharacterClass::kSpaced)
      while (at < text.size() && text[at] >= 'a' && text[at] <= 'z') ++at;
    word.text.append(text, run, at - run);
    add_sources(run, 1);
    if (at == text.size()) break;
    if (text[at] == ' ') {
      end_word();
      word.kind = CharacterClass::kSeparator;
      ++at;
      continue;
    }
    const encoding::CodePoint point = encoding::decode_at(text, at);
    folded.clear();
    append_folded(folded, point.value);
    for (const char32_t part : folded) {
      if (const CharacterClass kind = class_of(part);
          kind != word.kind && kind != CharacterClass::kMark) {
        end_word();
        word.kind = kind;
        word.sources.front() = at;
      }
      if (word.kind == CharacterClass::kSeparator) continue;
      encoding::append_utf8(word.text, part);
      add_sources(at, 0);
    }
    at += point.bytes;
  }
  end_word();
}

/// find() alone would stop at each space. This first tests eight places at once for the second and
/// the last byte of `needle`, which has at least two.
bool contains(std::string_view text, std::string_view needle) {
  constexpr std::uint64_t kOnes = 0x0101010101010101;
  const std::size_t last = needle.size() - 1;
  const auto differences = [&](std::size_t start, std::size_t index) {
    std::uint64_t bytes = 0;
    std::memcpy(&bytes, text.data() + start + index, sizeof(bytes));
    return bytes ^ (kOnes * static_cast<unsigned char>(needle[index]));
  };
  std::size_t at = 0;
  for (; at + last + 8 <= text.size(); at += 8) {
    const std::uint64_t both = differences(at, 1) | differences(at, last);
    const bool has_zero_byte = ((both - kOnes) & ~both & (kOnes << 7)) != 0;
    if (has_zero_byte && text.substr(at, last + 8).find(needle) != std::string_view::npos)
      return true;
  }
  return text.find(needle, at) != std::string_view::npos;
}

/// Returns at most `units` UTF-16 code units from the start of `text`.
std::string_view front_of(std::string_view text, std::size_t units) {
  return text.substr(0, encoding::utf16_offset(text, units));
}

/// Cuts at spaces, where there are any.
std::string part_around(std::string_view text, std::size_t match) {
  if (encoding::utf16_length(text) <= kExcerptUnits) return std::string(text);
  const std::size_t before = encoding::utf16_length(text.substr(0, match));
  std::size_t start = front_of(text, before - std::min(before, kExcerptLeadUnits)).size();
  if (const std::size_t space = text.find(' ', start); start > 0 && space < match)
    start = space + 1;
  std::string_view part = front_of(text.substr(start), kExcerptUnits);
  const std::size_t space = part.rfind(' ');
  const bool is_cut = start + part.size() < text.size();
  if (is_cut && space != std::string_view::npos && start + space > match)
    part = part.substr(0, space);
  return std::string(part);
}

}  // namespace

std::string words_of(std::span<const std::string> texts) {
  std::string words;
  std::unordered_set<std::string> seen;
  for (const std::string& text : texts) {
    each_word(text, false, [&](const Word& word) {
      if (seen.insert(word.text).second) words += word.text;
    });
  }
  return words;
}

Result<Search> Search::parse(std::string_view text) {
  const auto too_many = [](std::size_t limit, const char* unit) {
    return Error(Code::kMalformed, "invalid option \"search\": it has more than " +
                                       std::to_string(limit) + " " + unit);
  };
  if (text.size() > kSearchBytes) return too_many(kSearchBytes, "bytes");
  Search search;
  each_word(text, false, [&](const Word& word) {
    std::string needle = word.text.substr(word.kind == CharacterClass::kUnspaced ? 1 : 0);
    if (std::ranges::count(search.needles_, needle) == 0)
      search.needles_.push_back(std::move(needle));
  });
  if (search.needles_.size() > kSearchWords) return too_many(kSearchWords, "words");
  return search;
}

bool Search::matches(std::string_view words) const {
  return std::ranges::all_of(needles_,
                             [words](std::string_view needle) { return contains(words, needle); });
}

std::string Search::excerpt(std::span<const std::string> texts) const {
  std::string_view best;
  std::size_t best_match = 0;
  std::size_t best_count = 0;
  for (const std::string& text : texts) {
    std::bitset<kSearchWords> found;
    std::size_t match = text.size();
    each_word(text, true, [&](const Word& word) {
      for (std::size_t i = 0; i < needles_.size(); ++i) {
        const std::size_t at = found[i] ? std::string::npos : word.text.find(needles_[i]);
        if (at == std::string::npos) continue;
        found.set(i);
        match = std::min(match, word.sources[at]);
      }
    });
    if (found.count() <= best_count) continue;
    best = text;
    best_match = match;
    best_count = found.count();
    if (best_count == needles_.size()) break;
  }
  return part_around(best, best_match);
}

}  // namespace syncline::query
