#include "crdt/typing.hpp"

#include <algorithm>

#include "crdt/engine.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

namespace {

/// Whether a text ends with half a character. Yjs puts U+FFFD for the unit behind it too when it
/// cuts there, so within a transaction it makes a difference that what follows is not joined yet.
bool ends_halfway(std::string_view text) {
  if (text.size() < 3) return false;
  const auto byte = [&](std::size_t back) {
    return static_cast<unsigned char>(text[text.size() - back]);
  };
  return byte(3) == 0xed && (byte(2) & 0xf0) == 0xa0;
}

/// Whether text is all that an item is, and nobody wants it back.
bool is_text(const Item& item) {
  return item.kind == StructKind::kString && !item.keep && !item.redone;
}

/// Whether it is a tombstone that may take in what is erased beside it.
bool joinable(const Item& item) { return item.kind == StructKind::kDeleted && !item.redone; }

/// False of nearly all neighbours, by one branch. Those that are one run and still apart are there
/// in what was loaded: changing one has both looked at when the transaction ends.
bool may_join(const Item& left, const Item& right) {
  return ((left.end() ^ right.clock()) | std::uint64_t{left.kind != right.kind}) == 0;
}

encoding::TextView viewed(std::string_view text) { return {text, encoding::is_ascii(text)}; }

}  // namespace

inline SequenceIndex::Place Typing::place_at(TypeState& of, std::uint64_t index) {
  if (caret_.text == &of) {
    // Wraps, and so is too much, where the index is further left.
    const std::uint64_t length = store_[caret_.run].visible_length();
    if (const std::uint64_t offset = index - (caret_.end - length); offset < length)
      return {caret_.run, offset};
    if (index == caret_.end) return {visible_from(of, store_[caret_.run].right, index), 0};
    if (index + 1 == caret_.end) {
      // Who erases backwards has come to the end of a run.
      const Ref left = store_[caret_.run].left;
      if (store_[left].visible()) return {left, store_[left].length() - 1};
    }
  }
  return of.positions ? of.positions->find(index) : engine_.find_position(of, index);
}

inline Ref Typing::visible_from(TypeState& of, Ref ref, std::uint64_t index) {
  for (std::size_t passed = 0; passed < tuning::kPassedDeleted; ++passed) {
    if (store_[ref].visible()) return ref;
    ref = store_[ref].right;
  }
  return engine_.find_position(of, index).item;
}

inline void Typing::note(RunningTransaction& transaction, TypeState& of) {
  if (transaction.in_place == nullptr) {
    transaction.note_in_place(of);
  } else if (transaction.in_place != &of) {
    engine_.note_changed(transaction, of, kNone);
  }
}

inline bool Typing::continues(const Item& run, std::size_t bytes) const {
  const Client& owner = store_.client(run.client());
  if (run.end() != owner.end || run.kind != StructKind::kString || run.deleted || run.redone ||
      run.key() != kNone || run.content() + run.bytes() != owner.text.size() ||
      bytes >= kNone - run.bytes()) {
    return false;
  }
  return run.right_origin() == (run.right == kNone ? kNowhere : store_[run.right].first()) &&
         (run.ascii || !ends_halfway(store_.text(run)));
}

inline void Typing::grow(RunningTransaction& transaction, TypeState& of, Ref ref,
                         encoding::TextView text) {
  const std::uint64_t units = text.ascii ? text.text.size() : encoding::utf16_length(text.text);
  Item& run = store_[ref];
  const ClientIndex index = run.client();
  Client& owner = store_.client(index);
  transaction.touch(index, owner.end);
  owner.text.append(text.text);
  run.set_length(run.length() + units, run.bytes() + text.text.size());
  if (!text.ascii) run.ascii = false;
  owner.end += units;
  of.grow(ref, units);
  note(transaction, of);
}

inline void Typing::put_caret(TypeState& of, Ref ref, Next next, std::uint64_t end) {
  const Item& run = store_[ref];
  std::uint64_t limit = end;
  if (next != Next::kTyping) {
    // A run is never erased as a whole.
    limit = end - run.length() + 1;
  } else if (run.ascii || !ends_halfway(store_.text(run))) {
    // Its length is one in 32 bits.
    limit = end + (kNone - 1 - run.bytes());
  }
  caret_ = {&of, &store_.client(run.client()).text, ref, run.client(), next, end, limit, end, end};
}

void Typing::catch_up(RunningTransaction* open) {
  const auto since = [this](std::uint64_t then) {
    return caret_.next == Next::kTyping ? then - caret_.told : caret_.told - then;
  };
  const std::uint64_t count = since(caret_.end);
  // Done before the open transaction, whose business it is not.
  const std::uint64_t earlier = open != nullptr ? since(caret_.begun) : count;
  caret_.told = caret_.begun = caret_.end;
  TypeState& of = *caret_.text;
  Item& run = store_[caret_.run];
  Clock clock = 0;
  if (caret_.next == Next::kTyping) {
    Client& owner = store_.client(caret_.owner);
    clock = owner.end + earlier;
    owner.end += count;
    run.set_length(run.length() + count, run.bytes() + count);
    of.grow(caret_.run, count);
  } else if (caret_.next == Next::kErasingBack) {
    clock = move_border(of, caret_.run, count);
  } else {
    clock = move_front_border(of, caret_.run, count) + earlier;
  }
  if (count == earlier) return;
  if (caret_.next == Next::kTyping) {
    open->touch(caret_.owner, clock);
  } else {
    open->add_deleted(caret_.owner, clock, count - earlier);
  }
  note(*open, of);
}

void Typing::tell(RunningTransaction& transaction, Bytes& update) const {
  if (caret_.next == Next::kTyping) {
    const Client& owner = store_.client(caret_.owner);
    const std::uint64_t count = caret_.end - caret_.begun;
    const Clock first = owner.end + (caret_.begun - caret_.told);
    transaction.note_typed(caret_.owner, first, first + count);
    engine_.write_small({.first = {caret_.owner, first},
                         .origin = {caret_.owner, first - 1},
                         .right_origin = store_[caret_.run].right_origin(),
                         .text = owner.text.slice(owner.text.size() - count, count)},
                        {}, update);
  } else {
    const Item& run = store_[caret_.run];
    // Erased backwards, the last unit that went is the first of all.
    const Clock first = caret_.next == Next::kErasingBack
                            ? run.end() - (caret_.told - caret_.end)
                            : run.clock() + (caret_.told - caret_.begun);
    transaction.note_erased(caret_.owner, first, caret_.begun - caret_.end);
    engine_.write_small({}, transaction.deleted_ranges(), update);
  }
}

Ref Typing::cut_open(RunningTransaction& transaction, TypeState& of, Ref ref,
                     std::uint64_t offset) {
  Item& run = store_[ref];
  if (run.right != kNone && may_join(run, store_[run.right]) && engine_.one_run(ref, run.right))
    engine_.restructured(transaction);
  if (!run.ascii || run.redone) return engine_.cut(transaction, ref, offset);
  const Unit begin{run.client(), run.clock() + offset};
  StructList& structs = store_.client(begin.client).structs;
  const StructList::Position at = structs.position_of(ref);
  const Ref rest_ref = store_.take();
  Item& rest = store_[rest_ref];
  rest = run;
  rest.left = ref;
  rest.begin_at(begin.clock);
  rest.set_content(run.content() + offset);
  run.set_length(offset);
  (run.right == kNone ? of.last : store_[run.right].left) = rest_ref;
  run.right = rest_ref;
  ++of.items;
  if (of.positions) of.positions->insert_cut(ref, rest_ref);
  transaction.add_split(begin.client, begin.clock);
  structs.insert_after(at, rest_ref);
  return rest_ref;
}

[[gnu::always_inline]] inline Ref Typing::insert_run(RunningTransaction& transaction, TypeState& of,
                                                     ClientIndex owner_index, Ref left, Ref right,
                                                     encoding::TextView text) {
  Client& owner = store_.client(owner_index);
  const Ref ref = store_.take();
  Item& item = store_[ref];
  Item* const before = left == kNone ? nullptr : &store_[left];
  Item* const behind = right == kNone ? nullptr : &store_[right];
  item.set_ids({owner_index, owner.end}, before == nullptr ? kNowhere : before->last(),
               behind == nullptr ? kNowhere : behind->first());
  item.parent = of.index;
  item.left = left;
  item.right = right;
  store_.set_string(item, text.text, text.ascii);
  const std::uint64_t units = item.length();
  transaction.touch(owner_index, owner.end);
  owner.structs.append(ref);
  owner.end += units;
  (before == nullptr ? of.first : before->right) = ref;
  (behind == nullptr ? of.last : behind->left) = ref;
  ++of.items;
  of.length += units;
  if (of.positions) of.positions->insert(ref);
  note(transaction, of);
  if (before != nullptr && may_join(*before, item) && engine_.one_run(left, ref))
    engine_.restructured(transaction);
  return ref;
}

bool Typing::insert(RunningTransaction& transaction, TypeState& of, std::uint64_t index,
                    std::string_view text) {
  const encoding::TextView typed = viewed(text);
  if (!typed.ascii && !encoding::is_utf8(text)) return false;
  // It goes behind the tombstones that follow its place: before the unit at the index.
  Ref right = kNone;
  if (index < of.length) {
    const auto [item, offset] = place_at(of, index);
    right = offset == 0 ? item : cut_open(transaction, of, item, offset);
  }
  const std::uint64_t behind = of.length - index;
  const ClientIndex own = store_.intern(engine_.client);
  Ref run = right == kNone ? of.last : store_[right].left;
  if (run != kNone && store_[run].client() == own && continues(store_[run], text.size())) {
    grow(transaction, of, run, typed);
  } else {
    run = insert_run(transaction, of, own, run, right, typed);
  }
  put_caret(of, run, Next::kTyping, of.length - behind);
  return true;
}

Clock Typing::move_border(TypeState& of, Ref ref, std::uint64_t count) {
  Item& run = store_[ref];
  Item& tombstone = store_[run.right];
  const Clock border = tombstone.clock() - count;
  store_.client(run.client()).structs.moved(tombstone.clock(), border);
  tombstone.begin_at(border);
  // As the part of the run that it takes in was, which would have been joined from the left.
  tombstone.countable = true;
  store_.cut_back(run, count);
  of.shrink(ref, count);
  return border;
}

Clock Typing::move_front_border(TypeState& of, Ref ref, std::uint64_t count) {
  Item& run = store_[ref];
  Item& tombstone = store_[run.left];
  const Clock first = run.clock();
  store_.client(run.client()).structs.moved(first, first + count);
  tombstone.set_length(tombstone.length() + count);
  store_.cut_front(run, count);
  of.shrink(ref, count);
  return first;
}

void Typing::join(TypeState& of, Ref left_ref, Ref right_ref) {
  Item& left = store_[left_ref];
  const Item& right = store_[right_ref];
  StructList& structs = store_.client(right.client()).structs;
  structs.erase(structs.position_of(right_ref));
  left.set_length(left.length() + right.length());
  if (right.keep) left.keep = true;
  left.right = right.right;
  (right.right == kNone ? of.last : store_[right.right].left) = left_ref;
  --of.items;
  if (of.positions) of.positions->join(left_ref, right_ref);
  store_.release(right_ref);
}

[[gnu::always_inline]] inline Typing::Erased Typing::erase_in_run(RunningTransaction& transaction,
                                                                  TypeState& of,
                                                                  SequenceIndex::Place first,
                                                                  std::uint64_t count) {
  const Item& run = store_[first.item];
  const bool ascii = run.ascii;
  const bool from_front = first.offset == 0;
  const bool to_end = first.offset + count == run.length();
  transaction.add_deleted(run.client(), run.clock() + first.offset, count);
  note(transaction, of);
  if (ascii && from_front != to_end) {
    const Ref beside = to_end ? run.right : run.left;
    if (beside != kNone && joinable(store_[beside]) &&
        (to_end ? store_[beside].continues(run) : run.continues(store_[beside]))) {
      to_end ? move_border(of, first.item, count) : move_front_border(of, first.item, count);
      return {first.item, to_end ? Next::kErasingBack : Next::kErasingAhead};
    }
  }
  Ref gone = from_front ? first.item : cut_open(transaction, of, first.item, first.offset);
  const Ref behind = to_end ? store_[gone].right : cut_open(transaction, of, gone, count);
  of.shrink(gone, count);
  Item* tombstone = &store_[gone];
  store_.bury(*tombstone);
  if (to_end && behind != kNone && joinable(store_[behind]) && store_[behind].continues(*tombstone))
    join(of, gone, behind);
  while (from_front && tombstone->left != kNone) {
    const Ref left_ref = tombstone->left;
    Item& left = store_[left_ref];
    if (!joinable(left) || !tombstone->continues(left)) break;
    join(of, left_ref, gone);
    gone = left_ref;
    tombstone = &left;
  }
  if (!ascii || (from_front && to_end)) return {gone, Next::kNothing};
  return from_front ? Erased{behind, Next::kErasingAhead} : Erased{first.item, Next::kErasingBack};
}

std::uint64_t Typing::erase(RunningTransaction& transaction, TypeState& of, std::uint64_t index,
                            std::uint64_t length) {
  if (!engine_.options.gc) return length;
  for (auto first = place_at(of, index); is_text(store_[first.item]);) {
    const std::uint64_t count = std::min(length, store_[first.item].length() - first.offset);
    const auto [item, next] = erase_in_run(transaction, of, first, count);
    if (length -= count; length == 0) {
      put_caret(of, item, next,
                next == Next::kErasingAhead ? index + store_[item].length() : index);
      return 0;
    }
    first = {visible_from(of, store_[item].right, index), 0};
  }
  forget_caret();
  return length;
}

bool Typing::apply(RunningTransaction& transaction, const Keystroke& keystroke) {
  const ClientIndex owner = store_.index_of(keystroke.id.client);
  if (engine_.has_pending() || owner == kNone) return false;
  return keystroke.deleted > 0 ? erase_from(transaction, owner, keystroke)
                               : type_from(transaction, owner, keystroke);
}

bool Typing::type_from(RunningTransaction& transaction, ClientIndex owner,
                       const Keystroke& keystroke) {
  const Client& client_of = store_.client(owner);
  const Clock end = client_of.end;
  if (end != keystroke.id.clock || end == 0 || keystroke.id.client == engine_.client ||
      end > encoding::kMaxSafeInteger - keystroke.text.size()) {
    return false;
  }
  if (keystroke.origin == ID{keystroke.id.client, end - 1}) {
    // Mostly it goes on where its client stopped, between the same neighbours.
    const Ref last = client_of.structs.at(client_of.structs.last());
    const Item& run = store_[last];
    const bool same_right =
        keystroke.right_origin
            ? run.right != kNone && *keystroke.right_origin == store_.id_of(store_[run.right])
            : run.right == kNone;
    if (same_right && continues(run, keystroke.text.size())) {
      TypeState& of = engine_.type(run.parent);
      if (!engine_.may_change_in_place(of) || of.has_formats) return false;
      grow(transaction, of, last, viewed(keystroke.text));
      return true;
    }
  }
  return begin_from(transaction, owner, keystroke);
}

bool Typing::begin_from(RunningTransaction& transaction, ClientIndex owner,
                        const Keystroke& keystroke) {
  const auto unit_of = [&](const std::optional<ID>& id) {
    return id ? Unit{store_.index_of(id->client), id->clock} : kNowhere;
  };
  const auto is_here = [&](Unit unit) {
    return unit.client != kNone && unit.clock < store_.client(unit.client).end;
  };
  const Unit origin = unit_of(keystroke.origin);
  const Unit right_origin = unit_of(keystroke.right_origin);
  if ((keystroke.origin && !is_here(origin)) ||
      (keystroke.right_origin && !is_here(right_origin))) {
    return false;
  }
  const Ref left = keystroke.origin ? store_.find(origin) : kNone;
  Ref right = left != kNone ? store_[left].right : store_.find(right_origin);
  const Item& beside = store_[left != kNone ? left : right];
  if (beside.is_gc() || beside.key() != kNone) return false;
  TypeState& of = engine_.type(beside.parent);
  if (!engine_.may_change_in_place(of) || of.has_formats) return false;
  if (left != kNone && store_[left].last() != origin) {
    // Within a run, whose next unit is the neighbour to the right.
    if (right_origin != Unit{origin.client, origin.clock + 1}) return false;
    right = cut_open(transaction, of, left, origin.clock + 1 - store_[left].clock());
  } else if (right_origin != (right == kNone ? kNowhere : store_[right].first()) ||
             (left == kNone && store_[right].left != kNone)) {
    // Others were there before: their order has to be found.
    return false;
  }
  insert_run(transaction, of, owner, left, right, viewed(keystroke.text));
  return true;
}

bool Typing::erase_from(RunningTransaction& transaction, ClientIndex owner,
                        const Keystroke& keystroke) {
  const Clock end = keystroke.id.clock + keystroke.deleted;
  if (store_.client(owner).end < end) return false;
  const Ref ref = store_.find(owner, keystroke.id.clock);
  const Item& run = store_[ref];
  if (run.deleted || run.key() != kNone) return false;
  TypeState& of = engine_.type(run.parent);
  if (!engine_.may_change_in_place(of) || of.has_formats) return false;
  if (run.end() < end || !is_text(run) || !engine_.options.gc) return false;
  erase_in_run(transaction, of, {ref, keystroke.id.clock - run.clock()}, keystroke.deleted);
  return true;
}

void Typing::split_again(RunningTransaction& transaction) {
  const auto split_before = [&](ClientIndex owner, Clock clock) {
    if (clock > 0 && clock < store_.client(owner).end)
      engine_.clean_start(transaction, owner, clock);
  };
  for (const auto& touched : transaction.touched_clients()) {
    split_before(touched.client, touched.before);
  }
  for (const auto& range : transaction.deleted_ranges()) {
    split_before(range.client, range.clock);
    split_before(range.client, range.end());
  }
}

}  // namespace syncline::crdt
