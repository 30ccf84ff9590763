#include "room/write/placement.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "crdt/inspect.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

using crdt::ID;
using crdt::Struct;
using crdt::StructKind;

/// The list or map entry that a unit is part of.
struct Place {
  bool nowhere = false;  ///< a GC, or would become one
  std::optional<ID> holder;
  std::string_view root;
  std::optional<std::string_view> key;

  bool operator==(const Place&) const = default;
};

class Placement {
 public:
  Placement(const crdt::Update& update, const crdt::Doc& doc)
      : update_(update), doc_(doc), items_(crdt::items_in(doc)) {
    for (const auto& [client, structs] : update.structs) items_ += structs.size();
    steps_left_ += items_;
  }

  Result<void> check() {
    for (const auto& [client, structs] : update_.structs) {
      const crdt::Clock known = crdt::clock_of(doc_, client);
      for (const Struct& one : structs) {
        if (!one.is_item() || one.id.clock + one.length <= known) continue;
        if (one.right_origin && is_torn(one, known))
          return Error(
              Code::kMalformed, "misplaced",
              "invalid struct position: its origins are in different lists or keys, it precedes a "
              "value of its key, or too many structs have origins that were never adjacent");
        if (one.kind == StructKind::kType &&
            steps_to({client, std::max(one.id.clock, known)}) > kTypeSteps)
          return Error(Code::kMalformed, "nested_too_deep",
                       "the update's shared types would nest deeper than " +
                           std::to_string(kTypeSteps) + " levels");
      }
    }
    return {};
  }

 private:
  /// What decides where a struct goes before its right neighbour does: of one that is known in part
  /// the last known unit, whatever the update says.
  static std::optional<ID> left_of(const Struct& one, crdt::Clock known) {
    return one.id.clock < known ? ID{one.id.client, known - 1} : one.origin;
  }

  bool is_torn(const Struct& one, crdt::Clock known) {
    const ID right = *one.right_origin;
    const std::optional<ID> left = left_of(one, known);
    if (left && crdt::is_next(doc_, *left, right)) return false;
    const Place place = place_of(right);
    if (place.nowhere) return false;
    // A key's newest value is its last. Else it would depend on the order in which copies learn of
    // them which one they show.
    if (place.key) return true;
    const crdt::Origins found = origins_of(right);
    const std::optional<ID> above =
        right == found.first ? found.origin : std::optional(ID{right.client, right.clock - 1});
    if (!left) return above && !may_search();
    const bool fits = is_below(*left, above, right);
    if (above && fits) return false;
    const Place here = place_of(*left);
    return !here.nowhere && (here != place || (!fits && !may_search()));
  }

  /// Undoing among nested types makes Yjs put things between units that never were neighbours. Its
  /// place is searched for among all there is, here and wherever the object is loaded.
  bool may_search() {
    searched_ += items_;
    return searched_ <= kSearched;
  }

  /// Whether `left` is `above` or below it, where `above` is the origin of `right` (nullopt: the
  /// list's start), and not behind `right`. A list is a tree, read from the top: each item is below
  /// its origin, those without one below the list's start. So what comes right after a unit is
  /// below that very unit, or below one that is above it. Where it is not, the two never were
  /// neighbours.
  bool is_below(ID left, const std::optional<ID>& above, ID right) {
    for (std::optional<ID> at = left; at; --steps_left_) {
      if (steps_left_ == 0) return false;
      const crdt::Origins here = origins_of(*at);
      const auto passes = [&](ID unit) {
        return unit.client == at->client && here.first.clock <= unit.clock &&
               unit.clock <= at->clock;
      };
      // What was put before the same unit has been looked at itself.
      if (here.right_origin == right) return true;
      if (passes(right)) return false;
      if (above && passes(*above)) return true;
      at = here.origin;
    }
    return !above;
  }

  crdt::Origins origins_of(ID unit) {
    const crdt::Clock known = crdt::clock_of(doc_, unit.client);
    if (unit.clock < known) return crdt::origins_at(doc_, unit);
    const Struct& found = *in_update(unit);
    return {
        {unit.client, std::max(found.id.clock, known)}, left_of(found, known), found.right_origin};
  }

  /// No recursion here and below, and no struct is looked at twice: updates chain as long, and nest
  /// as deep, as they say.
  Place place_of(ID unit) {
    std::vector<const Struct*> way;
    Place place;
    for (std::optional<ID> at = unit; at;) {
      if (const auto known = crdt::unit_at(doc_, *at)) {
        place = {known->is_gc(), known->parent.holder, known->parent.root, known->key};
        break;
      }
      const Struct* const found = in_update(*at);
      // Structs that name each other in a ring stand nowhere.
      const auto [memory, added] = places_.try_emplace(found, Place{.nowhere = true});
      if (!added || found == nullptr || !found->is_item()) {
        place = memory->second;
        break;
      }
      way.push_back(found);
      at = left_of(*found, crdt::clock_of(doc_, found->id.client));
      if (!at) at = found->right_origin;
      if (!at) place = stated(*found);
    }
    for (const Struct* const one : way) places_[one] = place;
    return place;
  }

  static Place stated(const Struct& from) {
    return {.holder = from.holder, .root = from.root().value_or(""), .key = from.key()};
  }

  /// From the top of the object to a unit, itself included.
  std::size_t steps_to(ID unit) {
    std::vector<ID> way;
    std::size_t steps = 0;
    for (std::optional<ID> at = unit; at; at = place_of(*at).holder) {
      const auto [known, added] = steps_.try_emplace(*at, 0);
      if (!added) {
        steps = known->second;
        break;
      }
      way.push_back(*at);
    }
    for (; !way.empty(); way.pop_back()) steps_[way.back()] = ++steps;
    return steps;
  }

  const Struct* in_update(ID unit) {
    const auto found = update_.structs.find(unit.client);
    if (found == update_.structs.end()) return nullptr;
    const std::vector<Struct>& structs = found->second;
    std::vector<crdt::Clock>& clocks = clocks_[unit.client];
    if (clocks.empty())
      for (const Struct& one : structs) clocks.push_back(one.id.clock);
    const auto after = std::ranges::upper_bound(clocks, unit.clock);
    return after == clocks.begin()
               ? nullptr
               : &*std::prev(structs.begin() + std::distance(clocks.begin(), after));
  }

  const crdt::Update& update_;
  const crdt::Doc& doc_;
  /// Where the structs of a client begin: they themselves are too large to search through.
  std::map<crdt::ClientId, std::vector<crdt::Clock>> clocks_;
  std::unordered_map<const Struct*, Place> places_;
  std::map<ID, std::size_t> steps_;
  std::size_t steps_left_ = kOriginSteps;
  std::size_t items_ = 0;
  std::uint64_t searched_ = crdt::searched(doc_);
};

}  // namespace

Result<void> check_placement(const crdt::Update& update, const crdt::Doc& doc) {
  return Placement(update, doc).check();
}

}  // namespace syncline::room
