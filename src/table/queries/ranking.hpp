// Ranking: the first matches of a query in their order, and the number of all. A change costs the
// logarithm of the window.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "query/order.hpp"

namespace syncline::table {

/// Identity.
class Ranking {
 public:
  using Ranks = std::set<query::Rank, query::Order>;

  Ranking(const query::Order& order, bool counts)
      : order_(order), counts_(counts), window_(order), spare_(order) {}

  /// `spare` is how many matches it keeps behind the window; at least 1.
  void resize(std::size_t limit, std::size_t spare);
  /// Adds a match, or else an object that could not be tested. Of several ranks for one URL, any
  /// counts.
  void add(const query::Rank& rank, bool is_match = true);
  void remove(const std::string& url);
  /// Gives a match its current rank. It is cheap if that has not changed.
  void replace(const query::Rank& rank, bool is_match = true);
  void clear();
  /// Whether only a URL up to `url` could still enter. REQUIRES: the order is empty.
  bool is_full_before(const std::string& url) const {
    return !counts_ && bound_ && !bound_->has_failed && bound_->url <= url;
  }
  /// An estimate of its memory.
  std::size_t bytes() const { return bytes_ + counted_.capacity() * sizeof(std::uint64_t); }

  /// Applies the calls above. The functions below require it.
  void settle();
  /// Whether matches that it has not kept belong into the window, or right behind it.
  bool is_short() const { return bound_ && spare_.empty(); }
  const Ranks& window() const { return window_; }
  bool shows(const std::string& url) const;
  bool has_more() const { return !spare_.empty(); }
  /// REQUIRES: it counts.
  std::size_t total() const { return counted_.size(); }
  /// Returns the URLs that may have entered or left the window since the last call.
  std::unordered_set<std::string> take_moved() { return std::exchange(moved_, {}); }

 private:
  void settle_count();
  /// Keeps as many of `added_` as could be ranked.
  void thin_added();
  void move(Ranks& from, Ranks::iterator rank, Ranks& to);

  const query::Order order_;
  const bool counts_;
  std::size_t limit_ = 0;
  std::size_t spare_max_ = 0;

  Ranks window_;
  Ranks spare_;
  std::unordered_map<std::string_view, const query::Rank*> by_url_;
  /// Not ranked yet. A scan may find each match before the previous one, and a vector is cheaper.
  std::vector<query::Rank> added_;
  /// It has exactly the matches before this one; without it, all.
  std::optional<query::Rank> bound_;
  std::unordered_set<std::string> moved_;
  std::size_t bytes_ = 0;

  /// A hash of each match's URL. The first `sorted_` are sorted and distinct.
  std::vector<std::uint64_t> counted_;
  std::size_t sorted_ = 0;
};

}  // namespace syncline::table
