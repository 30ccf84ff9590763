// Order: how a query sorts its entries. It equals clients/js/src/query/order.ts.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "syncline/value.hpp"

namespace syncline::query {

/// An object's values of a query's attributes. A missing one is undefined, never a null pointer.
using Cells = std::span<const Value* const>;

/// An object's place in an order. Value type.
struct Rank {
  std::string url;
  /// A boolean, a number or a string for each term, or null for any other value.
  std::vector<Value> keys = {};
  /// The object is listed with an error. It then has no keys, and comes last.
  bool has_failed = false;
};

/// Value type.
class Order {
 public:
  struct Term {
    /// An index of the cells.
    std::size_t attribute = 0;
    bool is_descending = false;
    /// Whether strings are compared without folding.
    bool is_exact = false;
  };

  void add(Term term) { terms_.push_back(term); }
  /// Whether only URLs decide.
  bool empty() const { return terms_.empty(); }

  /// Overwrites `rank`, whose memory it reuses.
  void assign(Rank& rank, std::string_view url, Cells cells) const;
  /// Whether `a` comes before `b`.
  bool operator()(const Rank& a, const Rank& b) const;

 private:
  std::vector<Term> terms_;
};

}  // namespace syncline::query
