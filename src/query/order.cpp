#include "query/order.hpp"

#include <cmath>
#include <compare>

#include "access/conditions.hpp"
#include "query/folding.hpp"

namespace syncline::query {
namespace {

/// REQUIRES: neither is null.
std::partial_ordering compare_keys(const Value& a, const Value& b, bool is_exact) {
  static_assert(Value::Kind::kBool < Value::Kind::kNumber &&
                Value::Kind::kNumber < Value::Kind::kString);
  if (a.kind() != b.kind()) return a.kind() <=> b.kind();
  if (a.is_bool()) return a.boolean() <=> b.boolean();
  if (a.is_number()) return a.number() <=> b.number();
  const auto exact = a.string() <=> b.string();
  if (is_exact || exact == 0) return exact;
  const auto folded = compare_folded(a.string(), b.string());
  return folded != 0 ? folded : exact;
}

}  // namespace

void Order::assign(Rank& rank, std::string_view url, Cells cells) const {
  rank.url = url;
  rank.has_failed = false;
  rank.keys.resize(terms_.size());
  for (std::size_t i = 0; i < terms_.size(); ++i) {
    const Value& cell = *cells[terms_[i].attribute];
    if (cell.is_bool() || cell.is_string())
      rank.keys[i] = cell;
    else if (const auto number = access::number_of(cell); number && !std::isnan(*number))
      rank.keys[i] = *number;
    else
      rank.keys[i] = nullptr;
  }
}

bool Order::operator()(const Rank& a, const Rank& b) const {
  if (a.has_failed != b.has_failed) return b.has_failed;
  for (std::size_t i = 0; i < a.keys.size(); ++i) {
    const Value& left = a.keys[i];
    const Value& right = b.keys[i];
    if (left.is_null() != right.is_null()) return right.is_null();
    if (left.is_null()) continue;
    if (const auto order = compare_keys(left, right, terms_[i].is_exact); order != 0)
      return (order < 0) != terms_[i].is_descending;
  }
  return a.url < b.url;
}

}  // namespace syncline::query
