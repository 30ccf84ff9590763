// ConflictIndex: where an item belongs among many that were put at the same place.
//
// Engine::resolve_conflicts looks through the items between an item's neighbours one after the
// other, which is quick as long as they are few. An update of many items that each pass many others
// would take the square of it. So once an update has searched for long, its lists get an index.
//
// A list is a tree, read from the top: each item is below its origin. A new one goes behind the
// last of its siblings that stands before its right origin and has a smaller client id, and behind
// all that is below that sibling. So the index is a B+tree of the items in list order, which knows
// of each part of the list how high it reaches, and the smallest client id up there.
//
// That holds where the right origin of an item is below its origin itself, or below one above it:
// for all that clients write, but for some of what Yjs undoes among nested types. Lists with others
// have no index.
#pragma once

#include <compare>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "crdt/struct_store.hpp"

namespace syncline::crdt {

/// Of one list, or of the values of one key. REQUIRES: the store outlives it, and it hears of every
/// item that is added; none leaves.
class ConflictIndex {
 public:
  /// `first`: the first item.
  ConflictIndex(const StructStore& store, Ref first);

  /// False: this list has none, and nothing else may be called.
  bool usable() const { return usable_; }
  void give_up() { usable_ = false; }
  /// Takes note of an item that was put right of `left` (kNone: at the front).
  void add(Ref left, Ref item);
  /// The item behind which a new one belongs (kNone: at the front), whose `left` and `right` are
  /// its origins' items. nullopt: its neighbours never were any, and it has to be searched for.
  std::optional<Ref> find(const Item& item) const;

 private:
  /// Steps down from the start, unit by unit. A few forged structs are 2^53 units long each.
  struct Depth {
    std::uint64_t high;
    std::uint64_t low;

    Depth operator+(std::uint64_t steps) const {
      const std::uint64_t sum = low + steps;
      return {high + (sum < low ? 1 : 0), sum};
    }
    auto operator<=>(const Depth&) const = default;
  };
  static constexpr Depth kDeepest{~std::uint64_t{0}, ~std::uint64_t{0}};
  /// An item, or a node with all that is in it.
  struct Entry {
    std::uint32_t number = kNone;
    /// The highest.
    Depth depth = {};
    /// The smallest of those as high.
    ClientId client = 0;

    /// Takes in one more. False: nothing changes.
    bool add(const Entry& other);
  };
  struct Node {
    std::uint32_t parent = kNone;
    bool leaf = true;
    std::vector<Entry> entries;

    std::size_t slot_of(std::uint32_t number) const;
  };

  Depth depth_of(Unit unit) const;
  Depth depth_behind(Unit origin) const {
    return origin == kNowhere ? Depth{} : depth_of(origin) + 1;
  }
  bool precedes(Ref left, Ref right) const;
  /// Whether a unit is `above`, or below it.
  bool is_below(Unit unit, Unit above) const;
  /// Whether its neighbours can have been neighbours.
  bool fits(const Item& item) const;

  /// The first item right of another (kNone: of the start) that is less deep; kNone: none is.
  Ref right_above(Ref from, Depth depth) const;
  /// The last item left of another (kNone: of the end) that is less deep, or as deep and of a
  /// smaller client; kNone: none is.
  Ref left_before(Ref from, Depth depth, ClientId client) const;
  /// Both: `step` is 1 or -1.
  template <typename Matches>
  Ref search(Ref from, std::ptrdiff_t step, const Matches& matches) const;

  void insert(std::uint32_t node, std::size_t slot, const Entry& entry);
  void split(std::uint32_t node);
  Entry whole(std::uint32_t node) const;
  std::uint32_t& parent_of(const Node& of, const Entry& entry) {
    return of.leaf ? leaf_of_[entry.number] : nodes_[entry.number].parent;
  }

  const StructStore& store_;
  bool usable_ = true;
  std::vector<Node> nodes_;
  std::uint32_t root_ = 0;
  std::unordered_map<Ref, std::uint32_t> leaf_of_;
};

/// What resolve_conflicts remembers while an update is integrated.
class Conflicts {
 public:
  /// `current` is this one as long as it lives.
  explicit Conflicts(Conflicts*& current) : current_(current) { current = this; }
  ~Conflicts() { current_ = nullptr; }
  Conflicts(const Conflicts&) = delete;
  Conflicts& operator=(const Conflicts&) = delete;

  bool has_indexes() const { return !indexes_.empty(); }
  /// So many items were passed one by one.
  void passed(std::size_t count) { passed_ += count; }
  /// As ConflictIndex::find, in a list that begins with `first`. nullopt also while no index is
  /// needed, and where there is none.
  std::optional<Ref> find(const StructStore& store, const Item& item, Ref first);
  /// Takes note of an item that was put right of `left`. Never throws: lists are half linked then.
  void add(Ref left, Ref ref, const Item& item);

 private:
  Conflicts*& current_;
  std::uint64_t passed_ = 0;
  std::map<std::pair<TypeIndex, KeyIndex>, ConflictIndex> indexes_;
};

}  // namespace syncline::crdt
