// Items into lists: YATA, as Yjs integrates.
//
// An item says which unit was to its left (origin) and to its right (right origin) when it was
// made. If those two are still neighbours, it goes between them. If others were put there
// meanwhile, resolve_conflicts finds the one place that every replica finds, in whatever order the
// items come: items with the same origin stand by ascending client id, each followed by what was
// made to the right of it.
//
// A map entry is the same list, one per key, whose last item is the value; an item that becomes
// last deletes the one before it.
#include <unordered_map>

#include "base/check.hpp"
#include "crdt/conflict_index.hpp"
#include "crdt/engine.hpp"

namespace syncline::crdt {

namespace {

/// The items passed while looking for a place, by their order. Looking back is rare and mostly
/// short, so nothing is noted before it happens, and a table is only made where it is long.
class Passed {
 public:
  static constexpr std::size_t kNever = ~std::size_t{0};

  Passed(const StructStore& store, Ref first) : store_(store), next_(first) {}

  /// Its place among the first `count`.
  std::size_t find(Ref item, std::size_t count) {
    for (; order_.size() < count; next_ = store_[next_].right) order_.push_back(next_);
    const std::size_t near = count - std::min<std::size_t>(count, 32);
    for (std::size_t i = count; i > near; --i) {
      if (order_[i - 1] == item) return i - 1;
    }
    for (; indexed_ < near; ++indexed_) index_.emplace(order_[indexed_], indexed_);
    const auto found = index_.find(item);
    return found == index_.end() ? kNever : found->second;
  }

 private:
  const StructStore& store_;
  Ref next_;
  std::vector<Ref> order_;
  std::unordered_map<Ref, std::size_t> index_;
  std::size_t indexed_ = 0;
};

}  // namespace

Ref Engine::cut_before(RunningTransaction& transaction, Ref ref, Clock clock) {
  const Item& item = store[ref];
  if (item.clock() == clock || item.is_gc()) return ref;
  return split(transaction, ref, clock - item.clock());
}

Ref Engine::cut_behind(RunningTransaction& transaction, Ref ref, Clock clock) {
  const Item& item = store[ref];
  if (item.end() != clock + 1 && !item.is_gc()) {
    split(transaction, ref, clock + 1 - item.clock());
  }
  return ref;
}

Ref Engine::split(RunningTransaction& transaction, Ref left, std::uint64_t offset) {
  restructured(transaction);
  return cut(transaction, left, offset);
}

Ref Engine::cut(RunningTransaction& transaction, Ref left_ref, std::uint64_t offset) {
  StructList& structs = store.client(store[left_ref].client()).structs;
  const StructList::Position at = structs.position_of(left_ref, store[left_ref]);
  const Ref right_ref = store.take();
  Item& left = store[left_ref];
  Item& right = store[right_ref];
  right = left;
  right.set_id({left.client(), left.clock() + offset});
  right.set_origin({left.client(), right.clock() - 1});
  right.left = left_ref;
  store.split_content(left, right, offset);
  left.right = right_ref;
  TypeState& parent = type(left.parent);
  if (right.right != kNone) {
    store[right.right].left = right_ref;
  } else if (right.key() != kNone) {
    parent.map.set(right.key(), right_ref);
  } else {
    parent.last = right_ref;
  }
  structs.insert_after(at, right_ref);
  if (left.redone) {
    const Unit copy = redone_of(left_ref);
    note_redone(right_ref, {copy.client, copy.clock + offset});
  }
  if (conflicts != nullptr && conflicts->has_indexes()) conflicts->add(left_ref, right_ref, right);
  transaction.add_split(right.client(), right.clock());
  if (left.key() == kNone) {
    ++parent.items;
    if (parent.positions) parent.positions->insert_cut(left_ref, right_ref);
  } else {
    if (!right.deleted) ++parent.members;
    // Of a key's values only the last one lives; as elsewhere, where the halves come one by one.
    delete_item(transaction, left_ref);
  }
  return right_ref;
}

Ref Engine::last_before(const Item& item) const {
  if (item.right != kNone) return store[item.right].left;
  const TypeState& parent = type(item.parent);
  return item.key() != kNone ? parent.map.get(item.key()) : parent.last;
}

void Engine::resolve_conflicts(Item& item) {
  const bool undisturbed = item.left == kNone
                               ? item.right != kNone && store[item.right].left == kNone
                               : store[item.left].right == item.right;
  if (undisturbed) return;
  const TypeState& parent = type(item.parent);
  Ref left = item.left;
  const Ref start = left != kNone         ? store[left].right
                    : item.key() != kNone ? parent.map.first(item.key())
                                          : parent.first;
  const Unit origin = item.origin();
  const ClientId own = store.client_id(item.client());
  // Of those that want the very same place, the last one says where the others are: they stand by
  // ascending id, and none is passed on the way to them that would end the search, as long as
  // origins do not cross. Without it, many who write at once would each be compared with all before
  // them.
  if (const Ref last = last_before(item); !crossed && last != kNone && last != left) {
    const Item& other = store[last];
    if (other.origin() == origin && other.right_origin() == item.right_origin() &&
        store.client_id(other.client()) < own) {
      item.left = last;
      return;
    }
  }
  Passed passed(store, start);
  // How many were passed, and how many of them when `left` last moved: from there on, items
  // conflict with this one.
  std::size_t count = 0;
  std::size_t conflicts_from = 0;
  for (Ref other_ref = start; other_ref != kNone && other_ref != item.right;) {
    if (++count == tuning::kPassedWithoutIndex && conflicts != nullptr && !crossed) {
      const Ref first = item.key() != kNone ? parent.map.first(item.key()) : parent.first;
      if (const std::optional<Ref> found = conflicts->find(store, item, first)) {
        item.left = *found;
        return;
      }
    }
    const Item& other = store[other_ref];
    if (other.origin() == origin) {
      if (store.client_id(other.client()) < own) {
        left = other_ref;
        conflicts_from = count;
      } else if (other.right_origin() == item.right_origin()) {
        // Both want the very same place; the ids decide, and this one comes first.
        break;
      }
    } else {
      if (other.origin() == kNowhere) break;
      const std::size_t place = passed.find(store.find(other.origin()), count);
      if (place == Passed::kNever) break;
      // Made to the right of an item that was passed for good: it belongs to that item.
      if (place < conflicts_from) {
        left = other_ref;
        conflicts_from = count;
      }
    }
    other_ref = other.right;
  }
  item.left = left;
  searched += count;
  if (conflicts != nullptr) conflicts->passed(count);
  // Does what comes next stand on something that was passed?
  const Ref next = conflicts_from == 0 ? start : store[left].right;
  if (crossed || next == kNone || next != item.right) return;
  const Unit beyond = store[next].origin();
  crossed = beyond != kNowhere && beyond != origin &&
            passed.find(store.find(beyond), count) < conflicts_from;
}

void Engine::link(RunningTransaction& transaction, Ref ref) {
  Item& item = store[ref];
  TypeState& parent = type(item.parent);
  if (item.left != kNone) {
    item.right = store[item.left].right;
    store[item.left].right = ref;
  } else if (item.key() != kNone) {
    item.right = parent.map.first(item.key());
    if (item.right != kNone) parent.map.set_first(item.key(), ref);
  } else {
    item.right = parent.first;
    parent.first = ref;
  }
  if (conflicts != nullptr && conflicts->has_indexes()) conflicts->add(item.left, ref, item);
  if (item.right != kNone) {
    store[item.right].left = ref;
  } else if (item.key() != kNone) {
    parent.map.set(item.key(), ref);
    if (item.left != kNone) delete_item(transaction, item.left);
  } else {
    parent.last = ref;
  }
  if (item.key() == kNone) {
    parent.add(ref, item, item.visible_length());
  } else if (item.kind != StructKind::kDeleted && !item.deleted) {
    ++parent.members;
  }
}

void Engine::append_structs(RunningTransaction& transaction, ClientIndex owner_index, Ref first,
                            std::uint32_t count) {
  restructured(transaction);
  Client& owner = store.client(owner_index);
  for (std::size_t i = cleaned_; i < queued_; ++i) queue_[i]->touch(owner_index, owner.end);
  count == 1 ? owner.structs.append(first, store[first]) : owner.structs.append(first, count);
  owner.end = store[first + count - 1].end();
}

void Engine::place(RunningTransaction& transaction, Ref ref) {
  Item& item = store[ref];
  resolve_conflicts(item);
  link(transaction, ref);
  TypeState& parent = type(item.parent);
  if (item.kind == StructKind::kDeleted) {
    transaction.add_deleted(item.client(), item.clock(), item.length());
    item.deleted = true;
  } else if (item.kind == StructKind::kType) {
    TypeState& held = type(static_cast<TypeIndex>(item.content()));
    held.holder = ref;
    held.holder_id = store.id_of(item);
    held.parent_type = item.parent;
  } else if (item.kind == StructKind::kDoc) {
    add_subdoc(item);
  } else if (item.kind == StructKind::kFormat) {
    parent.has_formats = parent.formats_known = true;
    parent.markers.reset();
    if (parent.formats && item.key() == kNone && !item.deleted) parent.formats->add(ref);
  }
  note_changed(transaction, parent, item.key());
  if (is_deleted(parent) || (item.key() != kNone && item.right != kNone)) {
    delete_item(transaction, ref);
  }
}

void Engine::integrate_gc(RunningTransaction& transaction, ClientIndex client_index,
                          std::uint64_t length) {
  const Ref ref = store.take();
  Item& item = store[ref];
  item.set_id({client_index, store.client(client_index).end});
  item.set_length(length);
  item.deleted = true;
  append_structs(transaction, client_index, ref, 1);
}

Ref Engine::new_item(const Spot& spot, ClientIndex owner) {
  const Ref ref = store.take();
  Item& item = store[ref];
  item.set_id({owner, store.client(owner).end});
  item.parent = spot.parent;
  item.set_key(spot.key);
  item.left = spot.left;
  item.right = spot.right;
  if (spot.left != kNone) item.set_origin(store[spot.left].last());
  if (spot.right != kNone) item.set_right_origin(store[spot.right].first());
  return ref;
}

void Engine::note_changed(RunningTransaction& transaction, TypeState& changed, KeyIndex key) {
  if (key == kNone &&
      transaction.list_changed(changed.index, changed.changed_slot, changed.changed_stamp)) {
    return;
  }
  // Types made or deleted in the same transaction have nothing to tell.
  if (!changed.is_root()) {
    if (changed.holder == kNone) return;
    const Item& holder = store[changed.holder];
    if (holder.deleted || transaction.adds(holder)) return;
  }
  auto& entry = transaction.changed(changed.index, changed.changed_slot, changed.changed_stamp);
  if (key == kNone) {
    entry.list = true;
  } else if (entry.keys.empty() || entry.keys.back() != key) {
    entry.keys.push_back(key);
  }
}

void Engine::mark_deleted(RunningTransaction& transaction, Ref ref,
                          std::vector<TypeIndex>& emptied) {
  Item& item = store[ref];
  if (item.deleted) return;
  restructured(transaction);
  TypeState& parent = type(item.parent);
  const bool in_list = item.countable && item.key() == kNone;
  if (in_list) {
    parent.shrink(ref, item.length());
  } else if (item.key() != kNone) {
    --parent.members;
  } else if (item.kind == StructKind::kFormat && parent.formats) {
    parent.formats->remove(ref);
  }
  item.deleted = transaction.emptied = true;
  transaction.add_deleted(item.client(), item.clock(), item.length());
  note_changed(transaction, parent, item.key());
  if (item.kind == StructKind::kDoc) remove_subdoc(transaction, item);
  if (item.kind == StructKind::kType) emptied.push_back(static_cast<TypeIndex>(item.content()));
}

void Engine::delete_item(RunningTransaction& transaction, Ref ref) {
  // What a deleted type holds is deleted too: depth first, the list before the map, since the order
  // in which structs are noted below decides which of them join, and so Yjs's bytes. A stack of our
  // own, since types nest as deep as an update says.
  struct Place {
    TypeIndex type = kNone;
    Ref child = kNone;
    std::size_t entry = 0;
  };
  std::vector<Place> within;
  std::vector<TypeIndex> emptied;
  const auto mark = [&](Ref item) {
    mark_deleted(transaction, item, emptied);
    for (const TypeIndex nested : emptied) within.push_back({nested, type(nested).first});
    emptied.clear();
  };
  const auto visit = [&](Ref child) {
    const Item& item = store[child];
    if (!item.deleted) {
      mark(child);
    } else if (!transaction.adds(item)) {
      // Deleted before: it is not among this transaction's deletions, but will be collected with
      // its parent and may then join its neighbours.
      transaction.add_split(item.client(), item.clock());
    }
  };
  mark(ref);
  while (!within.empty()) {
    Place& place = within.back();
    TypeState& gone = type(place.type);
    if (const Ref child = place.child; child != kNone) {
      place.child = store[child].right;
      visit(child);
    } else if (place.entry < gone.map.entries().size()) {
      visit(gone.map.entries()[place.entry++].item);
    } else {
      transaction.forget_changed(gone.changed_slot, gone.changed_stamp);
      within.pop_back();
    }
  }
}

}  // namespace syncline::crdt
