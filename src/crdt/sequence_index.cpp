// The B+tree of list positions. Nodes that run empty are freed; nodes are not otherwise joined,
// since lists shrink only when neighbours merge. That never leaves a list empty, so neither is the
// tree.
#include "crdt/sequence_index.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"

namespace syncline::crdt {

SequenceIndex::SequenceIndex(const Pool<Item>& items, LeafTable& leaf_of, Ref start)
    : items_(items), leaf_of_(leaf_of) {
  std::uint32_t leaf = leaves_.take();
  leaves_[leaf].first = start;
  add_root(leaf, true);
  // Half full: there is room for edits, and a list that is only read is found in fast enough.
  for (Ref item = start; item != kNone; item = items_[item].right) {
    if (leaves_[leaf].count == kLeafItems / 2) {
      settle_sums();
      const std::uint32_t right = leaves_.take();
      leaves_[right].first = item;
      insert_node(leaf, right, leaves_[leaf].visible, true);
      leaf = right;
    }
    put(item, leaf);
    add(leaf, items_[item].visible_length());
  }
}

void SequenceIndex::settle_sums() {
  // Seen through a window that a slot chooses, ones for the children behind it.
  static constexpr auto kBehind = [] {
    std::array<std::uint64_t, 2 * kInnerChildren> masks{};
    std::fill(masks.begin() + kInnerChildren, masks.end(), ~std::uint64_t{0});
    return masks;
  }();
  const std::uint64_t change = std::exchange(change_, 0);
  if (change == 0) return;
  for (Hook hook = leaves_[changed_leaf_].hook; hook.parent != kNone;) {
    Inner& inner = inners_[hook.parent];
    const std::uint64_t* const masks = &kBehind[kInnerChildren - 1 - hook.slot];
    for (std::size_t i = 0; i < kInnerChildren; ++i) inner.starts[i] += change & masks[i];
    hook = inner.hook;
  }
}

void SequenceIndex::widen_table() {
  constexpr std::size_t kAhead = 256;
  leaf_of_.resize(items_.size() + kAhead);
}

void SequenceIndex::join(Ref left, Ref right) {
  const std::uint32_t leaf = leaf_of_[right];
  if (leaf_of_[left] != leaf) {
    const std::uint64_t units = items_[right].visible_length();
    shrink(right, units);
    grow(left, units);
    leaves_[leaf].first = items_[right].right;
  }
  if (--leaves_[leaf].count == 0) remove_leaf(leaf);
}

void SequenceIndex::split_leaf(std::uint32_t left) {
  settle_sums();
  const std::uint32_t right = leaves_.take();
  Leaf& from = leaves_[left];
  Leaf& to = leaves_[right];
  to.count = from.count / 2;
  from.count -= to.count;
  to.first = from.first;
  for (std::uint32_t i = 0; i < from.count; ++i) to.first = items_[to.first].right;
  Ref item = to.first;
  for (std::uint32_t i = 0; i < to.count; ++i) {
    leaf_of_[item] = right;
    to.visible += items_[item].visible_length();
    item = items_[item].right;
  }
  from.visible -= to.visible;
  insert_node(left, right, from.visible, true);
}

void SequenceIndex::hang(std::uint32_t child, Hook hook, std::uint64_t start) {
  Inner& parent = inners_[hook.parent];
  parent.children[hook.slot] = child;
  parent.starts[hook.slot] = start;
  hook_of(child, parent.above_leaves) = hook;
}

void SequenceIndex::add_root(std::uint32_t child, bool leaf) {
  root_ = inners_.take();
  inners_[root_].above_leaves = leaf;
  inners_[root_].count = 1;
  hang(child, {root_, 0}, 0);
}

void SequenceIndex::insert_node(std::uint32_t left, std::uint32_t right, std::uint64_t units,
                                bool leaves) {
  const Hook& hook = hook_of(left, leaves);
  if (hook.parent == kNone) {
    add_root(left, leaves);
  } else if (inners_[hook.parent].count == kInnerChildren) {
    split_inner(hook.parent);
  }
  Inner& into = inners_[hook.parent];
  for (std::uint32_t slot = into.count++; slot > hook.slot + 1; --slot) {
    hang(into.children[slot - 1], {hook.parent, slot}, into.starts[slot - 1]);
  }
  hang(right, {hook.parent, hook.slot + 1}, into.starts[hook.slot] + units);
}

void SequenceIndex::split_inner(std::uint32_t left) {
  constexpr std::uint32_t kHalf = kInnerChildren / 2;
  const std::uint32_t right = inners_.take();
  Inner& from = inners_[left];
  Inner& to = inners_[right];
  to.above_leaves = from.above_leaves;
  to.count = from.count = kHalf;
  const std::uint64_t kept = from.starts[kHalf];
  for (std::uint32_t slot = 0; slot < kHalf; ++slot) {
    hang(from.children[kHalf + slot], {right, slot},
         std::exchange(from.starts[kHalf + slot], kNever) - kept);
  }
  insert_node(left, right, kept, false);
}

void SequenceIndex::remove_leaf(std::uint32_t leaf) {
  settle_sums();
  if (leaf == near_leaf_) near_leaf_ = kNone;
  Hook hook = leaves_[leaf].hook;
  leaves_.release(leaf);
  while (inners_[hook.parent].count == 1) {
    inners_.release(std::exchange(hook, inners_[hook.parent].hook).parent);
  }
  Inner& from = inners_[hook.parent];
  for (--from.count; hook.slot < from.count; ++hook.slot) {
    hang(from.children[hook.slot + 1], hook, from.starts[hook.slot + 1]);
  }
  from.starts[from.count] = kNever;
}

SequenceIndex::Place SequenceIndex::walk(std::uint32_t leaf, std::uint64_t offset) const {
  Ref ref = leaves_[leaf].first;
  for (;;) {
    const Item& item = items_[ref];
    const std::uint64_t visible = item.visible_length();
    if (offset < visible) return {ref, offset};
    offset -= visible;
    ref = item.right;
  }
}

SequenceIndex::Place SequenceIndex::find(std::uint64_t position) {
  // Wraps, and so is too much, where the position is further left.
  if (near_leaf_ != kNone && position - near_start_ < leaves_[near_leaf_].visible) {
    return walk(near_leaf_, position - near_start_);
  }
  settle_sums();
  std::uint64_t offset = position;
  std::uint32_t node = root_;
  for (bool leaf = false; !leaf;) {
    const Inner& inner = inners_[node];
    // The last child that begins there or before: its quarter, then itself.
    const auto begun = [&](std::size_t slot) { return std::size_t{inner.starts[slot] <= offset}; };
    static_assert(kInnerChildren == 16);
    std::size_t child = 4 * (begun(4) + begun(8) + begun(12));
    child += begun(child + 1) + begun(child + 2) + begun(child + 3);
    offset -= inner.starts[child];
    leaf = inner.above_leaves;
    node = inner.children[child];
  }
  SYNCLINE_CHECK(offset < leaves_[node].visible, "the position is inside the list");
  near_leaf_ = node;
  near_start_ = position - offset;
  return walk(node, offset);
}

std::uint64_t SequenceIndex::position_of(Ref item) {
  settle_sums();
  const std::uint32_t node = leaf_of_[item];
  std::uint64_t position = 0;
  for (Ref ref = leaves_[node].first; ref != item; ref = items_[ref].right) {
    position += items_[ref].visible_length();
  }
  for (Hook hook = leaves_[node].hook; hook.parent != kNone; hook = inners_[hook.parent].hook) {
    position += inners_[hook.parent].starts[hook.slot];
  }
  return position;
}

bool SequenceIndex::precedes(Ref a, Ref b) const {
  const std::uint32_t leaf = leaf_of_[a];
  if (leaf == leaf_of_[b]) {
    Ref ref = items_[a].right;
    while (ref != kNone && ref != b && leaf_of_[ref] == leaf) ref = items_[ref].right;
    return ref == b;
  }
  // All leaves are at the same depth.
  Hook left = leaves_[leaf].hook;
  Hook right = leaves_[leaf_of_[b]].hook;
  while (left.parent != right.parent) {
    left = inners_[left.parent].hook;
    right = inners_[right.parent].hook;
  }
  return left.slot < right.slot;
}

}  // namespace syncline::crdt
