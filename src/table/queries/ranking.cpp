#include "table/queries/ranking.hpp"

#include <algorithm>
#include <functional>
#include <iterator>

#include "base/fnv.hpp"

namespace syncline::table {
namespace {

/// With its nodes in a set and in a map.
std::size_t rank_bytes(const query::Rank& rank) {
  std::size_t bytes = sizeof(query::Rank) + 128 + rank.url.size();
  for (const Value& key : rank.keys)
    bytes += sizeof(Value) + (key.is_string() ? key.string().size() : 0);
  return bytes;
}

}  // namespace

void Ranking::resize(std::size_t limit, std::size_t spare) {
  limit_ = limit;
  spare_max_ = spare;
}

void Ranking::add(const query::Rank& rank, bool is_match) {
  if (counts_ && is_match) counted_.push_back(fnv1a_64(rank.url));
  if (bound_ && !order_(rank, *bound_)) return;
  added_.push_back(rank);
  bytes_ += rank_bytes(rank);
  if (added_.size() > 2 * (limit_ + spare_max_)) thin_added();
}

void Ranking::thin_added() {
  if (added_.size() <= limit_ + spare_max_) return;
  const auto end = added_.begin() + static_cast<std::ptrdiff_t>(limit_ + spare_max_);
  std::nth_element(added_.begin(), end, added_.end(), std::cref(order_));
  for (auto at = end; at != added_.end(); ++at) bytes_ -= rank_bytes(*at);
  bound_ = std::move(*end);
  added_.erase(end, added_.end());
}

void Ranking::remove(const std::string& url) {
  settle();
  const auto [first, end] = std::ranges::equal_range(counted_, fnv1a_64(url));
  counted_.erase(first, end);
  sorted_ = counted_.size();
  const auto known = by_url_.extract(url);
  if (known.empty()) return;
  const query::Rank& rank = *known.mapped();
  bytes_ -= rank_bytes(rank);
  Ranks& ranks = window_.contains(rank) ? window_ : spare_;
  if (&ranks == &window_) moved_.insert(url);
  ranks.erase(ranks.find(rank));
}

void Ranking::replace(const query::Rank& rank, bool is_match) {
  const auto known = by_url_.find(rank.url);
  if (known != by_url_.end() && !rank.has_failed && !order_(rank, *known->second) &&
      !order_(*known->second, rank))
    return;
  remove(rank.url);
  add(rank, is_match);
}

void Ranking::clear() {
  for (const query::Rank& rank : window_) moved_.insert(rank.url);
  by_url_.clear();
  window_.clear();
  spare_.clear();
  added_.clear();
  bound_.reset();
  counted_.clear();
  bytes_ = sorted_ = 0;
}

void Ranking::settle_count() {
  if (sorted_ == counted_.size()) return;
  const auto middle = counted_.begin() + static_cast<std::ptrdiff_t>(sorted_);
  std::sort(middle, counted_.end());
  std::inplace_merge(counted_.begin(), middle, counted_.end());
  counted_.erase(std::unique(counted_.begin(), counted_.end()), counted_.end());
  sorted_ = counted_.size();
}

void Ranking::move(Ranks& from, Ranks::iterator rank, Ranks& to) {
  moved_.insert(rank->url);
  to.insert(from.extract(rank));
}

void Ranking::settle() {
  settle_count();
  thin_added();
  for (query::Rank& rank : std::exchange(added_, {})) {
    if (by_url_.contains(rank.url)) {
      bytes_ -= rank_bytes(rank);
      continue;
    }
    const query::Rank& kept = *spare_.insert(std::move(rank)).first;
    by_url_.emplace(kept.url, &kept);
  }
  while (true) {
    if (window_.size() > limit_)
      move(window_, std::prev(window_.end()), spare_);
    else if (!spare_.empty() &&
             (window_.size() < limit_ || order_(*spare_.begin(), *window_.rbegin())))
      move(spare_, spare_.begin(), window_);
    else
      break;
  }
  // A lower bound from thin_added() leaves gaps between the ranks behind it.
  while (!spare_.empty()) {
    const bool is_behind = bound_ && !order_(*spare_.rbegin(), *bound_);
    if (!is_behind && spare_.size() <= spare_max_) break;
    by_url_.erase(spare_.rbegin()->url);
    bytes_ -= rank_bytes(*spare_.rbegin());
    auto last = spare_.extract(std::prev(spare_.end()));
    if (!is_behind) bound_ = std::move(last.value());
  }
}

bool Ranking::shows(const std::string& url) const {
  const auto known = by_url_.find(url);
  return known != by_url_.end() && window_.contains(*known->second);
}

}  // namespace syncline::table
