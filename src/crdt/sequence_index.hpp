// SequenceIndex: from a position in a long list to the item there, and back, in O(log n).
//
// A B+tree over the items of one list. A leaf is a stretch of the list: it knows its first item and
// how many units of it are visible, and the items' own links lead on from there. So an edit changes
// two numbers of a leaf. Inner nodes hold where each of their children begins; a table tells an
// item's leaf. Only lists of some length have an index, and only once somebody asks for a position
// (tuning.hpp), so loading a document builds none.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "crdt/item.hpp"

namespace syncline::crdt {

/// By item, the leaf that holds it in the index of its list. One for all lists of a document, made
/// with its first index.
using LeafTable = std::vector<std::uint32_t>;

/// It is told of every change of its list once that is made, one after the other.
class SequenceIndex {
 public:
  /// A visible unit: its item and its offset there.
  struct Place {
    Ref item = kNone;
    std::uint64_t offset = 0;
  };

  /// Indexes the list that begins with `start`. REQUIRES: pool and table outlive the index.
  SequenceIndex(const Pool<Item>& items, LeafTable& leaf_of, Ref start);

  /// An item came into the list, with so many visible units.
  void insert(Ref ref, const Item& item, std::uint64_t units) {
    const std::uint32_t leaf = leaf_of_[item.left != kNone ? item.left : item.right];
    if (item.left == kNone) leaves_[leaf].first = ref;
    add(leaf, units);
    put(ref, leaf);
  }
  /// The end of an item was cut off and became the one to its right.
  void insert_cut(Ref left, Ref right) { put(right, leaf_of_[left]); }
  /// An item became part of its left neighbour, and is about to be released.
  void join(Ref left, Ref right);
  /// So many units of an item were added, or became visible.
  void grow(Ref item, std::uint64_t units) { add(leaf_of_[item], units); }
  /// So many were removed, or hidden.
  void shrink(Ref item, std::uint64_t units) { add(leaf_of_[item], 0 - units); }

  /// REQUIRES: `position` is less than the sum of visible lengths.
  Place find(std::uint64_t position);
  /// How many visible units are left of an item.
  std::uint64_t position_of(Ref item);
  /// Whether `a` stands to the left of `b`, visible or not.
  bool precedes(Ref a, Ref b) const;

 private:
  static constexpr std::uint32_t kLeafItems = 15;
  static constexpr std::uint32_t kInnerChildren = 16;
  /// Where children begin that are not there: behind every position, whatever is added to it.
  static constexpr std::uint64_t kNever = std::uint64_t{1} << 62;
  /// Where a node hangs.
  struct Hook {
    std::uint32_t parent = kNone;
    std::uint32_t slot = 0;
  };
  struct Leaf {
    Hook hook;
    Ref first = kNone;
    std::uint32_t count = 0;
    std::uint64_t visible = 0;
  };
  /// Searching and changing one take the same steps whichever child it is about: no processor
  /// foresees which that is.
  struct Inner {
    Inner() { starts.fill(kNever); }
    Hook hook;
    std::uint32_t count = 0;
    bool above_leaves = false;
    std::array<std::uint32_t, kInnerChildren> children{};
    /// The visible units of the children before each.
    std::array<std::uint64_t, kInnerChildren> starts;
  };

  /// Makes an item one of a leaf, whose visible units count it already.
  void put(Ref item, std::uint32_t leaf) {
    if (item >= leaf_of_.size()) [[unlikely]]
      widen_table();
    leaf_of_[item] = leaf;
    if (++leaves_[leaf].count > kLeafItems) split_leaf(leaf);
  }
  void widen_table();
  /// Adds to what is visible in a leaf; wraps for negative changes. The sums above it follow once
  /// another leaf changes or they are needed: who edits does so at one place for a while.
  void add(std::uint32_t leaf, std::uint64_t change) {
    if (leaf != near_leaf_) near_leaf_ = kNone;
    if (leaf != changed_leaf_) {
      if (change_ != 0) settle_sums();
      changed_leaf_ = leaf;
    }
    leaves_[leaf].visible += change;
    change_ += change;
  }
  void settle_sums();
  /// The unit at an offset in a leaf.
  Place walk(std::uint32_t leaf, std::uint64_t offset) const;

  void split_leaf(std::uint32_t leaf);
  /// Puts a new node right of its sibling, which keeps `units` of what it had; splits inner nodes
  /// upward as needed.
  void insert_node(std::uint32_t left, std::uint32_t right, std::uint64_t units, bool leaves);
  void split_inner(std::uint32_t inner);
  void remove_leaf(std::uint32_t leaf);
  void add_root(std::uint32_t child, bool leaf);
  void hang(std::uint32_t child, Hook hook, std::uint64_t start);
  Hook& hook_of(std::uint32_t node, bool leaf) {
    return leaf ? leaves_[node].hook : inners_[node].hook;
  }

  const Pool<Item>& items_;
  LeafTable& leaf_of_;
  Pool<Leaf, 16> leaves_;
  Pool<Inner, 1> inners_;
  std::uint32_t root_ = kNone;
  /// The leaf whose change is missing in the sums above it.
  std::uint32_t changed_leaf_ = kNone;
  std::uint64_t change_ = 0;
  /// The leaf of the last position that was found, and how many units are left of it: who edits
  /// asks for places near the last one. Forgotten when another leaf changes.
  std::uint32_t near_leaf_ = kNone;
  std::uint64_t near_start_ = 0;
};

}  // namespace syncline::crdt
