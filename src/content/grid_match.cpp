#include "content/grid_match.hpp"

#include <algorithm>
#include <iterator>
#include <unordered_map>

#include "content/likeness.hpp"
#include "content/sequence_match.hpp"
#include "content/source.hpp"
#include "content/tuning.hpp"

namespace syncline::content {
namespace {

using Values = std::vector<const Value*>;
using SortedHashes = std::vector<std::uint64_t>;

constexpr std::size_t kNoRow = ~std::size_t{0};

Values values_of(std::span<const Listed> list) {
  Values values;
  for (const Listed& one : list) values.push_back(one.value);
  return values;
}

Values items_of(const Value& list) { return values_of(listed(list.items())); }

SortedHashes sorted_hashes(const Values& values) {
  SortedHashes hashes;
  for (const Value* const value : values) hashes.push_back(hash_value(*value));
  std::ranges::sort(hashes);
  return hashes;
}

std::size_t count_common(const SortedHashes& a, const SortedHashes& b) {
  SortedHashes common;
  std::ranges::set_intersection(a, b, std::back_inserter(common));
  return common.size();
}

/// The size of a list, or a record without a key, that has 2 to 16 numbers and nothing else.
/// Otherwise 0.
std::size_t count_coordinates(const Value& value) {
  const std::size_t size = value.is_array()    ? value.items().size()
                           : value.is_object() ? value.members().size()
                                               : 0;
  if (size < 2 || size > tuning::kTupleSizeMax) return 0;
  if (value.is_array()) return std::ranges::all_of(value.items(), &Value::is_number) ? size : 0;
  const bool are_numbers =
      std::ranges::all_of(value.members(), &Value::is_number, &Value::Member::second);
  return are_numbers && !RecordKey::of(value) ? size : 0;
}

bool is_any_point(const Value* value) { return count_coordinates(*value) > 0; }

bool has_few_coordinates(const Value* value) {
  const std::size_t count = count_coordinates(*value);
  return count > 0 && count <= tuning::kCoordinatesMax;
}

/// Returns how far each coordinate of a point has moved, by its index or name.
Value offset_between(const Value& from, const Value& to) {
  Value offset = to;
  if (to.is_array() && from.is_array() && from.items().size() == to.items().size()) {
    for (std::size_t i = 0; i < to.items().size(); ++i)
      offset.items()[i] = to.items()[i].number() - from.items()[i].number();
  } else if (to.is_object() && from.is_object()) {
    for (auto& [name, number] : offset.members())
      if (const Value* const old = from.find(name)) number = number.number() - old->number();
  }
  return offset;
}

/// Whether all points have moved by one offset. On a grid, some then land where others were.
bool is_translated(const Values& from, const Values& to) {
  const Value offset = offset_between(*from.front(), *to.front());
  return std::ranges::equal(from, to, [&](const Value* old, const Value* point) {
    return offset_between(*old, *point) == offset;
  });
}

/// Whether two lists of points have one length, and at least two points are new: most of them, or
/// all have moved alike.
bool is_redrawn(const Values& from, const Values& to, std::span<const Value* const> others = {}) {
  const auto are_most = [&](std::size_t count) {
    return count >= 2 && 2 * count > to.size() + others.size();
  };
  if (from.size() != to.size() || !are_most(to.size()) || !std::ranges::all_of(to, is_any_point) ||
      !std::ranges::all_of(from, is_any_point) || !std::ranges::all_of(others, is_any_point))
    return false;
  const std::size_t added = to.size() - count_common(sorted_hashes(from), sorted_hashes(to));
  return are_most(added) || (added >= 2 && others.empty() && is_translated(from, to));
}

/// An inner list, with the sorted hashes of its elements.
struct Row {
  explicit Row(const Value& its_list)
      : list(its_list), cells(list.items()), hashes(sorted_hashes(items_of(list))) {}

  /// Whether `other` can be this list after an edit.
  bool becomes(const Row& other, int levels = tuning::kRowLevelsMax) const {
    if (has_few_coordinates(&list) && has_few_coordinates(&other.list)) return false;
    const auto keeps_most = [&](const auto& stays) {
      std::size_t count = 0;
      for (std::size_t i = 0; i < std::min(cells.size(), other.cells.size()); ++i)
        if (stays(cells[i], other.cells[i])) ++count;
      return 2 * count >= cells.size();
    };
    // In a position, a number means nothing at another index.
    if (cells.size() == other.cells.size() && is_tuple(list) && is_tuple(other.list))
      return keeps_most(std::equal_to<>());
    if (2 * count_common(hashes, other.hashes) >= cells.size() ||
        is_redrawn(items_of(list), items_of(other.list)))
      return true;
    return levels > 0 && keeps_most([levels](const Value& cell, const Value& given) {
             return cell.is_array() && given.is_array() &&
                    Row(cell).becomes(Row(given), levels - 1);
           });
  }

  /// Whether one of the two has all elements of the other.
  bool nests_with(const Row& other) const {
    return count_common(hashes, other.hashes) == std::min(cells.size(), other.cells.size());
  }

  const Value& list;
  const Value::Array& cells;
  const SortedHashes hashes;
};

/// For each hash, the index of the only one that has it.
class Owners {
 public:
  Owners() = default;
  explicit Owners(std::span<const Row> rows) {
    for (std::size_t i = 0; i < rows.size(); ++i)
      for (const std::uint64_t hash : rows[i].hashes) add(hash, i);
  }

  void add(std::uint64_t hash, std::size_t index) {
    if (const auto at = indexes_.emplace(hash, index).first; at->second != index)
      at->second = kNoRow;
  }
  /// Returns kNoRow if none or several have it.
  std::size_t of(std::uint64_t hash) const {
    const auto found = indexes_.find(hash);
    return found != indexes_.end() ? found->second : kNoRow;
  }

 private:
  std::unordered_map<std::uint64_t, std::size_t> indexes_;
};

/// For each new row, the old one with which it shares the most cells that no other row has, if it
/// continues that. Otherwise kNoRow.
std::vector<std::size_t> by_distinctive_cells(std::span<const Row> old, std::span<const Row> rows) {
  const Owners old_owners(old);
  const Owners owners(rows);
  std::vector<std::size_t> sources;
  for (const Row& row : rows) {
    std::unordered_map<std::size_t, std::size_t> votes;
    std::size_t best = kNoRow;
    for (const Value& cell : row.cells) {
      const std::uint64_t hash = hash_value(cell);
      const std::size_t from = old_owners.of(hash);
      if (from == kNoRow || owners.of(hash) != sources.size()) continue;
      if (const std::size_t count = ++votes[from]; count > votes[best]) best = from;
    }
    sources.push_back(best != kNoRow && old[best].becomes(row) ? best : kNoRow);
  }
  return sources;
}

/// Returns ascending pairs: first by distinctive cells, and between those by position.
std::vector<Match> pair_gap(std::span<const Row> old, std::span<const Row> rows) {
  const std::vector<std::size_t> distinctive = by_distinctive_cells(old, rows);
  std::vector<bool> is_claimed(old.size());
  // longest_chain() wants the first index ascending, so these have the new one first.
  std::vector<Match> candidates;
  for (std::size_t j = 0; j < rows.size(); ++j) {
    if (distinctive[j] == kNoRow) continue;
    is_claimed[distinctive[j]] = true;
    candidates.push_back({j, distinctive[j]});
  }
  std::vector<Match> chain = longest_chain(candidates);
  chain.push_back({rows.size(), old.size()});
  std::vector<Match> pairs;
  Match at;
  for (const auto& [to_end, from_end] : chain) {
    while (at.from < from_end && at.to < to_end) {
      const auto surplus = from_end - at.from <=> to_end - at.to;
      // Where rows were added or removed, the position alone shows little.
      const bool stays = !is_claimed[at.from] && distinctive[at.to] == kNoRow &&
                         (std::is_eq(surplus) || old[at.from].nests_with(rows[at.to])) &&
                         old[at.from].becomes(rows[at.to]);
      if (stays) pairs.push_back(at);
      if (stays || std::is_gteq(surplus)) ++at.from;
      if (stays || std::is_lteq(surplus)) ++at.to;
    }
    if (to_end < rows.size()) pairs.push_back({from_end, to_end});
    at = {from_end + 1, to_end + 1};
  }
  return pairs;
}

class GridMatcher {
 public:
  GridMatcher(std::span<const Listed> from, std::span<const Listed> to,
              std::span<const Value* const> others)
      : from_(from),
        to_(to),
        others_(others),
        pairings_(match_records(from, to, others)),
        is_found_row_(to.size()) {}

  GridMatch run(SimilarPoints similar_points) && {
    if (std::ranges::any_of(to_, [](const Listed& one) { return one.value->is_array(); })) {
      align_repeated_rows();
      each_gap([this](const Gap& gap) { pair_rows(gap); });
    }
    const bool redrawn = unpair_points(similar_points);
    each_gap([this](const Gap& gap) {
      for (std::size_t n = 0; n < gap.to.size(); ++n)
        pairings_[gap.to[n]] = gap.from.size() == gap.to.size()
                                   ? Pairing{Pairing::Kind::kReplaces, gap.from[n]}
                                   : Pairing();
    });
    return {std::move(pairings_), std::move(is_found_row_), redrawn};
  }

 private:
  /// The indexes of the unpaired elements between two that stay.
  struct Gap {
    std::vector<std::size_t> from;
    std::vector<std::size_t> to;
  };

  void each_gap(const auto& visit) {
    std::vector<bool> is_taken(from_.size());
    for (const Pairing pairing : pairings_)
      if (pairing.is_same()) is_taken[pairing.from] = true;
    Gap gap;
    for (std::size_t i = 0, j = 0; j <= to_.size(); ++j) {
      if (j < to_.size() && !pairings_[j].is_same()) gap.to.push_back(j);
      if (j < to_.size() && pairings_[j].kind != Pairing::Kind::kStays) continue;
      for (; i < (j < to_.size() ? pairings_[j].from : from_.size()); ++i)
        if (!is_taken[i]) gap.from.push_back(i);
      if (!gap.to.empty()) visit(gap);
      gap.from.clear();
      gap.to.clear();
    }
  }

  bool has_shifted(std::size_t j) const { return pairings_[j].is_same() && pairings_[j].from != j; }
  bool has_shifted_by_id() const {
    for (std::size_t j = 0; j < to_.size(); ++j)
      if (to_[j].id && has_shifted(j)) return true;
    return false;
  }

  /// Leaves only the pairs at one index: equal elements, and those for which `stays` holds.
  void pair_in_place(const auto& stays) {
    for (std::size_t j = 0; j < to_.size(); ++j) {
      const bool was_in_place = pairings_[j].is_same() && pairings_[j].from == j;
      const bool is_same = (was_in_place && stays(j)) || *from_[j].value == *to_[j].value;
      pairings_[j] = is_same ? Pairing{Pairing::Kind::kStays, j} : Pairing();
    }
  }

  /// A row that has an equal twin, such as an empty one, is no evidence that rows have shifted.
  void align_repeated_rows() {
    bool shifts = false;
    for (std::size_t j = 0; j < to_.size(); ++j) shifts = shifts || has_shifted(j);
    if (from_.size() != to_.size() || !shifts || has_shifted_by_id()) return;
    const auto is_row = [](const Value* one) {
      return one->is_array() && !has_few_coordinates(one);
    };
    if (!std::ranges::all_of(from_, is_row, &Listed::value) ||
        !std::ranges::all_of(to_, is_row, &Listed::value) || !std::ranges::all_of(others_, is_row))
      return;
    Owners owners;
    for (std::size_t i = 0; i < from_.size(); ++i) owners.add(hash_value(*from_[i].value), i);
    for (const Value* const other : others_) owners.add(hash_value(*other), kNoRow);
    for (std::size_t j = 0; j < to_.size(); ++j) {
      const Value& old = *from_[j].value;
      const Value& row = *to_[j].value;
      // A row that is not kept in place would be replaced, where a shift keeps it.
      if (old != row && (owners.of(hash_value(row)) != kNoRow || !Row(old).becomes(Row(row))))
        return;
    }
    pair_in_place([](std::size_t) { return true; });
  }

  void pair_rows(Gap gap) {
    std::erase_if(gap.from, [&](std::size_t i) { return !from_[i].value->is_array(); });
    std::erase_if(gap.to, [&](std::size_t j) { return !to_[j].value->is_array() || to_[j].id; });
    if (gap.from.empty() || gap.to.empty()) return;
    std::vector<Row> old;
    std::vector<Row> rows;
    for (const std::size_t i : gap.from) old.emplace_back(*from_[i].value);
    for (const std::size_t j : gap.to) rows.emplace_back(*to_[j].value);
    for (const Match pair : pair_gap(old, rows)) {
      pairings_[gap.to[pair.to]] = {Pairing::Kind::kStays, gap.from[pair.from]};
      is_found_row_[gap.to[pair.to]] = true;
    }
  }

  /// Returns whether the list is redrawn.
  bool unpair_points(SimilarPoints similar_points) {
    const Values old = values_of(from_);
    const Values points = values_of(to_);
    if (!is_redrawn(old, points, others_) || has_shifted_by_id()) return false;
    if (std::ranges::all_of(old, has_few_coordinates) &&
        std::ranges::all_of(points, has_few_coordinates) &&
        std::ranges::all_of(others_, has_few_coordinates))
      pair_in_place(
          [&](std::size_t j) { return to_[j].id || similar_points == SimilarPoints::kEdited; });
    return true;
  }

  const std::span<const Listed> from_;
  const std::span<const Listed> to_;
  const std::span<const Value* const> others_;
  std::vector<Pairing> pairings_;
  std::vector<bool> is_found_row_;
};

}  // namespace

GridMatch match_grid(std::span<const Listed> from, std::span<const Listed> to,
                     std::span<const Value* const> others, SimilarPoints similar_points) {
  return GridMatcher(from, to, others).run(similar_points);
}

bool may_have_grid(const Value& value) {
  if (value.is_object())
    return std::ranges::any_of(value.members(), may_have_grid, &Value::Member::second);
  return value.is_array() && std::ranges::any_of(value.items(), [](const Value& item) {
           return item.is_array() || is_any_point(&item) || may_have_grid(item);
         });
}

}  // namespace syncline::content
