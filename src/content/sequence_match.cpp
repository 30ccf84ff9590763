// Myers' algorithm ("An O(ND) Difference Algorithm and Its Variations", 1986) with a bounded number
// of edits. Sequences that differ more are split at the elements that occur once in each, as in
// patience diff. Without such elements, the search continues from the furthest point it reached.
#include "content/sequence_match.hpp"

#include <algorithm>
#include <cstdlib>
#include <unordered_map>

#include "content/tuning.hpp"

namespace syncline::content {
namespace {

using Hashes = std::span<const std::uint64_t>;

/// One bounded search from the start of two sequences.
class EditSearch {
 public:
  EditSearch(Hashes from, Hashes to) : from_(from), to_(to) {
    while (!extend() && edits_ < tuning::kMatchEditsMax) ++edits_;
  }

  /// How many elements of each sequence the best path covers.
  Match end() const {
    const Offset x = reached(edits_, best_);
    return {index(x), index(x - best_)};
  }
  bool complete() const { return end().from == from_.size() && end().to == to_.size(); }

  std::vector<Match> matches() const {
    std::vector<Match> found;
    Offset diagonal = best_;
    for (Offset edits = edits_; edits >= 0; --edits) {
      const Entry entry = enter(edits, diagonal);
      for (Offset x = reached(edits, diagonal); x-- > entry.x;)
        found.push_back({index(x), index(x - diagonal)});
      diagonal = entry.previous;
    }
    std::ranges::reverse(found);
    return found;
  }

 private:
  using Offset = std::ptrdiff_t;
  static constexpr Offset kUnreachable = -1;

  /// Where a path enters a diagonal, and from which one.
  struct Entry {
    Offset x = kUnreachable;
    Offset previous = 0;
  };

  static std::size_t index(Offset offset) { return static_cast<std::size_t>(offset); }

  Offset reached(Offset edits, Offset diagonal) const {
    if (std::abs(diagonal) > edits) return kUnreachable;
    return reached_[index(edits * (edits + 1) / 2 + (diagonal + edits) / 2)];
  }

  Entry enter(Offset edits, Offset diagonal) const {
    if (edits == 0) return {0, 0};
    Entry entry;
    const Offset inserting = reached(edits - 1, diagonal + 1);
    if (inserting >= 0 && inserting - diagonal <= std::ssize(to_))
      entry = {inserting, diagonal + 1};
    const Offset removing = reached(edits - 1, diagonal - 1);
    if (removing >= 0 && removing < std::ssize(from_) && removing >= entry.x)
      entry = {removing + 1, diagonal - 1};
    return entry;
  }

  /// Adds the paths with `edits_` edits. Returns true if one covers both sequences.
  bool extend() {
    Offset furthest = -1;
    for (Offset diagonal = -edits_; diagonal <= edits_; diagonal += 2) {
      Offset x = enter(edits_, diagonal).x;
      while (x >= 0 && x < std::ssize(from_) && x - diagonal < std::ssize(to_) &&
             from_[index(x)] == to_[index(x - diagonal)])
        ++x;
      reached_.push_back(x);
      const Offset covered = 2 * x - diagonal;
      if (x < 0 || covered < furthest || (covered == furthest && diagonal > 0)) continue;
      furthest = covered;
      best_ = diagonal;
    }
    return complete();
  }

  Hashes from_;
  Hashes to_;
  std::vector<Offset> reached_;
  Offset edits_ = 0;
  Offset best_ = 0;
};

/// The longest ascending chain of the elements that occur once in each sequence.
std::vector<Match> unique_anchors(Hashes from, Hashes to) {
  struct Occurrences {
    std::size_t in_from = 0;
    std::size_t in_to = 0;
    std::size_t index_in_to = 0;
  };
  std::unordered_map<std::uint64_t, Occurrences> seen;
  for (const std::uint64_t hash : from) ++seen[hash].in_from;
  for (std::size_t j = 0; j < to.size(); ++j) {
    const auto found = seen.find(to[j]);
    if (found == seen.end()) continue;
    ++found->second.in_to;
    found->second.index_in_to = j;
  }
  std::vector<Match> unique;
  for (std::size_t i = 0; i < from.size(); ++i)
    if (const Occurrences& found = seen[from[i]]; found.in_from == 1 && found.in_to == 1)
      unique.push_back({i, found.index_in_to});
  return longest_chain(unique);
}

std::vector<Match> matches_in_place(Hashes from, Hashes to) {
  std::vector<Match> found;
  for (std::size_t i = 0; from.size() == to.size() && i < from.size(); ++i)
    if (from[i] == to[i]) found.push_back({i, i});
  return found;
}

class SequenceMatcher {
 public:
  SequenceMatcher(Hashes from, Hashes to) : from_(from), to_(to) {}

  std::vector<Match> run() && {
    match({0, 0}, {from_.size(), to_.size()}, kAnchorLevels);
    return std::move(found_);
  }

 private:
  /// How often a range is split at anchors. Each level takes linear time.
  static constexpr int kAnchorLevels = 3;

  void match(Match begin, Match end, int levels) {
    const auto both_left = [&] { return begin.from < end.from && begin.to < end.to; };
    while (both_left() && from_[begin.from] == to_[begin.to])
      found_.push_back({begin.from++, begin.to++});
    std::size_t suffix = 0;
    for (; both_left() && from_[end.from - 1] == to_[end.to - 1]; ++suffix)
      end = {end.from - 1, end.to - 1};
    for (; both_left(); levels = 0) begin = match_start(begin, end, levels);
    for (std::size_t i = 0; i < suffix; ++i) found_.push_back({end.from + i, end.to + i});
  }

  /// Matches all of a range or its start, and returns how far it got.
  Match match_start(Match begin, Match end, int levels) {
    const Hashes from = from_.subspan(begin.from, end.from - begin.from);
    const Hashes to = to_.subspan(begin.to, end.to - begin.to);
    const auto absolute = [begin](Match at) {
      return Match{begin.from + at.from, begin.to + at.to};
    };
    const EditSearch search(from, to);
    const std::vector<Match> anchors =
        search.complete() || levels == 0 ? std::vector<Match>() : unique_anchors(from, to);
    if (!anchors.empty()) {
      Match next = begin;
      for (const Match anchor : anchors) {
        match(next, absolute(anchor), levels - 1);
        found_.push_back(absolute(anchor));
        next = absolute({anchor.from + 1, anchor.to + 1});
      }
      match(next, end, levels - 1);
      return end;
    }
    std::vector<Match> best = search.matches();
    // Among repeated elements, an equally long subsequence may shift all that lies between two
    // replacements. Prefer the one that moves nothing.
    if (search.complete())
      if (std::vector<Match> in_place = matches_in_place(from, to); in_place.size() >= best.size())
        best = std::move(in_place);
    for (const Match one : best) found_.push_back(absolute(one));
    return absolute(search.end());
  }

  Hashes from_;
  Hashes to_;
  std::vector<Match> found_;
};

}  // namespace

std::vector<Match> longest_chain(std::span<const Match> matches) {
  std::vector<std::size_t> previous(matches.size());
  std::vector<std::size_t> tails;  // tails[n] ends the best chain of n + 1 matches.
  for (std::size_t i = 0; i < matches.size(); ++i) {
    auto tail = std::ranges::partition_point(
        tails, [&](std::size_t end) { return matches[end].to < matches[i].to; });
    previous[i] = tail == tails.begin() ? 0 : tail[-1];
    if (tail == tails.end()) tail = tails.emplace(tail);
    *tail = i;
  }
  std::vector<Match> chain(tails.size());
  std::size_t link = tails.empty() ? 0 : tails.back();
  for (std::size_t n = chain.size(); n-- > 0; link = previous[link]) chain[n] = matches[link];
  return chain;
}

std::vector<Match> match_sequences(std::span<const std::uint64_t> from,
                                   std::span<const std::uint64_t> to) {
  return SequenceMatcher(from, to).run();
}

}  // namespace syncline::content
