#include "content/record_match.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <unordered_map>
#include <unordered_set>

#include "base/fnv.hpp"
#include "content/likeness.hpp"
#include "content/sequence_match.hpp"
#include "content/tuning.hpp"

namespace syncline::content {
namespace {

constexpr std::size_t kUnpaired = ~std::size_t{0};

bool is_container(const Value& value) { return value.is_object() || value.is_array(); }

const Value* key_in(const Value& record, std::string_view member) {
  const Value* const key = record.find(member);
  return key != nullptr && (key->is_string() || key->is_number()) ? key : nullptr;
}

/// Calls `visit` with the hash of each non-empty string and non-zero number in `value`. The hash
/// covers the member names that lead to it, and is odd for a string.
template <typename Visit>
void each_feature(const Value& value, std::uint64_t place, const Visit& visit) {
  if (value.is_object()) {
    for (const auto& [name, member] : value.members())
      each_feature(member, combine_hashes(place, fnv1a_64(name)), visit);
  } else if (value.is_array()) {
    for (const Value& item : value.items()) each_feature(item, place, visit);
  } else if (value.is_string() ? !value.string().empty()
                               : value.is_number() && value.number() != 0) {
    visit(combine_hashes(place, hash_value(value)) << 1 | (value.is_string() ? 1 : 0));
  }
}

void add_scalars(const Value& value, std::uint64_t place, std::vector<std::uint64_t>& hashes) {
  if (value.is_object()) {
    for (const auto& [name, member] : value.members())
      add_scalars(member, combine_hashes(place, fnv1a_64(name)), hashes);
  } else if (value.is_array()) {
    for (const Value& item : value.items()) add_scalars(item, place, hashes);
  } else {
    hashes.push_back(combine_hashes(place, hash_value(value)));
  }
}

/// The features of one record.
struct Features {
  explicit Features(const Value& record) {
    each_feature(record, 0, [this](std::uint64_t feature) { sorted.push_back(feature); });
    std::ranges::sort(sorted);
    sorted.erase(std::unique(sorted.begin(), sorted.end()), sorted.end());
    for (const std::uint64_t feature : sorted) strings += feature & 1;
  }

  /// Counts the features in common. Returns 0 if more strings than that were replaced.
  std::size_t evidence_with(const Features& other) const {
    if (other.sorted.size() < sorted.size()) return other.evidence_with(*this);
    std::size_t shared = 0;
    std::size_t shared_strings = 0;
    for (const std::uint64_t feature : sorted) {
      if (!std::ranges::binary_search(other.sorted, feature)) continue;
      ++shared;
      shared_strings += feature & 1;
    }
    return shared >= std::min(strings, other.strings) - shared_strings ? shared : 0;
  }

  std::vector<std::uint64_t> sorted;
  std::size_t strings = 0;
};

/// Whether `to` can be `from` after an edit, given that it has the same position.
bool is_mostly_equal(const Value& from, const Value& to) {
  std::size_t equal = 0;
  if (from.is_array() && to.is_array() && from.items().size() == to.items().size()) {
    for (std::size_t i = 0; i < to.items().size(); ++i) equal += from.items()[i] == to.items()[i];
    return 2 * equal >= to.items().size();
  }
  if (!from.is_object() || !to.is_object()) return false;
  std::map<std::string_view, const Value*> old;
  for (const auto& [name, member] : from.members()) old.emplace(name, &member);
  for (const auto& [name, member] : to.members()) {
    const auto found = old.find(name);
    if (found == old.end()) continue;
    const Value& before = *found->second;
    if (before == member) {
      ++equal;
    } else if (before.is_string() && !before.string().empty()) {
      return false;
    }
  }
  return 2 * equal >= std::max(from.members().size(), to.members().size());
}

class RecordMatcher {
 public:
  RecordMatcher(std::span<const Listed> from, std::span<const Listed> to,
                std::span<const Value* const> others)
      : from_(from),
        to_(to),
        others_(others),
        taken_(from.size()),
        partner_(to.size(), kUnpaired) {}

  std::vector<Pairing> run() && {
    by_id();
    if (are_cells()) {
      for (std::size_t i = 0; i < to_.size(); ++i) pair_if_equal(i, i);
    } else {
      by_key();
      by_content();
      by_features();
    }
    std::vector<Pairing> pairings = keep_longest_chain();
    Match gap;
    for (std::size_t j = 0; j <= to_.size(); ++j) {
      if (j < to_.size() && pairings[j].kind != Pairing::Kind::kStays) continue;
      const Match end{j < to_.size() ? pairings[j].from : from_.size(), j};
      by_position(gap, end, pairings);
      gap = {end.from + 1, end.to + 1};
    }
    return pairings;
  }

 private:
  using Hashes = std::unordered_set<std::uint64_t>;

  bool pair(std::size_t i, std::size_t j) {
    if (taken_[i] || partner_[j] != kUnpaired) return false;
    taken_[i] = true;
    partner_[j] = i;
    return true;
  }
  bool pair_if_equal(std::size_t i, std::size_t j) {
    return *from_[i].value == *to_[j].value && pair(i, j);
  }
  /// Whether content that is not equal may still show that the two are one record.
  bool may_resemble(std::size_t i, std::size_t j) const {
    const bool both_keyed = !key_.empty() && key_in(*from_[i].value, key_) != nullptr &&
                            key_in(*to_[j].value, key_) != nullptr;
    return !both_keyed && !to_[j].id;
  }

  void by_id() {
    if (std::ranges::none_of(to_, [](const Listed& one) { return one.id.has_value(); })) return;
    std::map<ID, std::size_t> indexes;
    for (std::size_t i = 0; i < from_.size(); ++i)
      if (from_[i].id) indexes.emplace(*from_[i].id, i);
    for (std::size_t j = 0; j < to_.size(); ++j)
      if (const auto found = to_[j].id ? indexes.find(*to_[j].id) : indexes.end();
          found != indexes.end())
        pair(found->second, j);
  }

  /// Whether the lists are like a board's cells, of which only the position tells one from another.
  bool are_cells() const {
    const auto has_container = [](const Listed& one) { return is_container(*one.value); };
    if (from_.size() != to_.size() || std::ranges::any_of(from_, has_container) ||
        std::ranges::any_of(to_, has_container) || std::ranges::count(taken_, true) > 0)
      return false;
    Hashes old;
    for (const Listed& one : from_) old.insert(hash_value(*one.value));
    for (const Value* other : others_) old.insert(hash_value(*other));
    const bool repeats = old.size() < from_.size() + others_.size();
    return from_.size() > 1 && repeats && !is_rolled(old);
  }

  /// Whether the old elements were shifted, as in a log, for values that are not among `old`.
  bool is_rolled(const Hashes& old) const {
    const auto is_old = [&](const Listed& one) { return old.contains(hash_value(*one.value)); };
    const auto are_equal = [](const Listed& a, const Listed& b) { return *a.value == *b.value; };
    const auto kept = static_cast<std::size_t>(std::ranges::count_if(to_, is_old));
    return kept > 0 && kept < to_.size() &&
           (std::ranges::equal(from_.last(kept), to_.first(kept), are_equal) ||
            std::ranges::equal(from_.first(kept), to_.last(kept), are_equal));
  }

  using Keys = std::unordered_map<std::uint64_t, std::size_t>;
  /// Returns the index for each value of `member`, or nothing if one repeats.
  static Keys keys_of(std::span<const Listed> list, std::string_view member) {
    Keys keys;
    for (std::size_t i = 0; i < list.size(); ++i)
      if (const Value* key = key_in(*list[i].value, member))
        if (!keys.emplace(hash_value(*key), i).second) return {};
    return keys;
  }

  void by_key() {
    for (const std::string_view member : kKeyMembers) {
      const Keys old = keys_of(from_, member);
      const Keys wanted = old.empty() ? Keys() : keys_of(to_, member);
      const auto repeats = [&](const Value* other) {
        const Value* const key = key_in(*other, member);
        return key != nullptr &&
               (old.contains(hash_value(*key)) || wanted.contains(hash_value(*key)));
      };
      if (wanted.empty() || std::ranges::any_of(others_, repeats)) continue;
      key_ = member;
      for (const auto& [key, j] : wanted)
        if (const auto found = old.find(key); found != old.end()) pair(found->second, j);
      return;
    }
  }

  void by_content() {
    std::vector<std::size_t> old;
    std::vector<std::size_t> wanted;
    std::vector<std::uint64_t> old_hashes;
    std::vector<std::uint64_t> wanted_hashes;
    for (std::size_t i = 0; i < from_.size(); ++i) {
      if (taken_[i]) continue;
      old.push_back(i);
      old_hashes.push_back(hash_value(*from_[i].value));
    }
    for (std::size_t j = 0; j < to_.size() && !old.empty(); ++j) {
      if (partner_[j] != kUnpaired) continue;
      wanted.push_back(j);
      wanted_hashes.push_back(hash_value(*to_[j].value));
    }
    for (const Match match : match_sequences(old_hashes, wanted_hashes))
      pair_if_equal(old[match.from], wanted[match.to]);
    std::unordered_map<std::uint64_t, std::vector<std::size_t>> left;
    for (std::size_t n = old.size(); n-- > 0;)
      if (!taken_[old[n]]) left[old_hashes[n]].push_back(old[n]);
    for (std::size_t n = 0; n < wanted.size(); ++n) {
      const auto found = left.find(wanted_hashes[n]);
      if (found == left.end() || found->second.empty()) continue;
      if (pair_if_equal(found->second.back(), wanted[n])) found->second.pop_back();
    }
  }

  /// Returns the pairs of unpaired records that share a feature which no other element has.
  std::vector<Match> distinctive_pairs(const std::map<std::size_t, Features>& old,
                                       const std::map<std::size_t, Features>& wanted) const {
    constexpr std::size_t kCommon = kUnpaired - 1;
    std::unordered_map<std::uint64_t, Match> owners;
    for (const auto& [i, features] : old)
      for (const std::uint64_t feature : features.sorted)
        if (const auto [at, added] = owners.emplace(feature, Match{i, kUnpaired}); !added)
          at->second.to = kCommon;
    const auto note = [&](const Value& element, std::size_t owner) {
      each_feature(element, 0, [&](std::uint64_t feature) {
        const auto found = owners.find(feature);
        if (found == owners.end() || found->second.to == owner) return;
        found->second.to = found->second.to == kUnpaired ? owner : kCommon;
      });
    };
    for (std::size_t j = 0; j < to_.size(); ++j)
      note(*to_[j].value, wanted.contains(j) ? j : kCommon);
    for (std::size_t i = 0; i < from_.size(); ++i)
      if (taken_[i]) note(*from_[i].value, kCommon);
    for (const Value* other : others_) note(*other, kCommon);
    std::vector<Match> pairs;
    for (const auto& [feature, owner] : owners)
      if (owner.to < kCommon) pairs.push_back(owner);
    std::ranges::sort(pairs);
    pairs.erase(std::unique(pairs.begin(), pairs.end()), pairs.end());
    return pairs;
  }

  void by_features() {
    std::map<std::size_t, Features> old;
    std::map<std::size_t, Features> wanted;
    for (std::size_t j = 0; j < to_.size(); ++j)
      if (partner_[j] == kUnpaired && to_[j].value->is_object()) wanted.emplace(j, *to_[j].value);
    for (std::size_t i = 0; i < from_.size() && !wanted.empty(); ++i)
      if (!taken_[i] && from_[i].value->is_object()) old.emplace(i, *from_[i].value);
    if (old.empty()) return;
    std::multimap<std::size_t, Match, std::greater<>> by_evidence;
    for (const Match one : distinctive_pairs(old, wanted))
      if (may_resemble(one.from, one.to))
        by_evidence.emplace(old.at(one.from).evidence_with(wanted.at(one.to)), one);
    for (const auto& [evidence, one] : by_evidence)
      if (evidence > 0) pair(one.from, one.to);
  }

  std::vector<Pairing> keep_longest_chain() const {
    std::vector<Pairing> pairings(to_.size());
    std::vector<Match> pairs;
    for (std::size_t j = 0; j < to_.size(); ++j) {
      if (partner_[j] == kUnpaired) continue;
      pairings[j] = {Pairing::Kind::kMoved, partner_[j]};
      // longest_chain() wants the first index ascending.
      if (const Listed& old = from_[partner_[j]]; !old.is_plain || *old.value == *to_[j].value)
        pairs.push_back({j, partner_[j]});
    }
    std::vector<Match> chain = longest_chain(pairs);
    chain.push_back({to_.size(), from_.size()});
    // The rewritten elements stay where they fit between the others.
    std::size_t free = 0;
    for (std::size_t j = 0, next = 0; j < to_.size(); ++j) {
      if (j == chain[next].from)
        ++next;
      else if (partner_[j] < free || partner_[j] >= chain[next].to)
        continue;
      pairings[j].kind = Pairing::Kind::kStays;
      free = partner_[j] + 1;
    }
    return pairings;
  }

  void by_position(Match begin, Match end, std::vector<Pairing>& pairings) const {
    std::vector<std::size_t> old;
    std::vector<std::size_t> wanted;
    for (std::size_t i = begin.from; i < end.from; ++i)
      if (!taken_[i]) old.push_back(i);
    for (std::size_t j = begin.to; j < end.to; ++j)
      if (partner_[j] == kUnpaired) wanted.push_back(j);
    for (std::size_t n = 0; old.size() == wanted.size() && n < old.size(); ++n) {
      const bool stays = may_resemble(old[n], wanted[n]) &&
                         is_mostly_equal(*from_[old[n]].value, *to_[wanted[n]].value);
      pairings[wanted[n]] = {stays ? Pairing::Kind::kStays : Pairing::Kind::kReplaces, old[n]};
    }
  }

  const std::span<const Listed> from_;
  const std::span<const Listed> to_;
  const std::span<const Value* const> others_;
  /// Empty if the records have no key.
  std::string_view key_;
  std::vector<bool> taken_;
  std::vector<std::size_t> partner_;
};

/// Returns nullopt if the two have no key member in common.
std::optional<bool> keys_are_equal(const Value& a, const Value& b) {
  for (const std::string_view member : kKeyMembers) {
    const Value* const first = key_in(a, member);
    const Value* const second = first != nullptr ? key_in(b, member) : nullptr;
    if (second != nullptr) return *first == *second;
  }
  return std::nullopt;
}

}  // namespace

bool has_same_key(const Value& a, const Value& b) { return keys_are_equal(a, b).value_or(false); }

bool has_other_key(const Value& a, const Value& b) { return !keys_are_equal(a, b).value_or(true); }

bool is_tuple(const Value& value, const detail::Shape& shape) {
  if (!value.is_array() || value.items().size() > tuning::kTupleSizeMax) return false;
  return shape.element().kind == detail::Shape::Kind::kEnum ||
         std::ranges::all_of(value.items(),
                             [](const Value& item) { return item.is_number() || item.is_bool(); });
}

bool is_other_tuple(const Value& before, const Value& after, const detail::Shape& shape,
                    bool by_majority) {
  if (!is_tuple(after, shape) || !before.is_array()) return false;
  const std::size_t size = after.items().size();
  if (before.items().size() != size) return false;
  std::size_t different = 0;
  for (std::size_t i = 0; i < size; ++i) different += before.items()[i] != after.items()[i];
  return different > (by_majority ? size / 2 : 0);
}

std::size_t count_differences(const Value& a, const Value& b) {
  const auto scalars_of = [](const Value& value) {
    std::vector<std::uint64_t> hashes;
    add_scalars(value, 0, hashes);
    std::ranges::sort(hashes);
    return hashes;
  };
  std::vector<std::uint64_t> different;
  std::ranges::set_symmetric_difference(scalars_of(a), scalars_of(b),
                                        std::back_inserter(different));
  return different.size();
}

std::vector<Listed> listed(std::span<const Value> values) {
  std::vector<Listed> elements;
  elements.reserve(values.size());
  for (const Value& value : values) elements.push_back({&value});
  return elements;
}

std::vector<Pairing> match_records(std::span<const Listed> from, std::span<const Listed> to,
                                   std::span<const Value* const> others) {
  if (from.empty() || to.empty()) return std::vector<Pairing>(to.size());
  return RecordMatcher(from, to, others).run();
}

}  // namespace syncline::content
