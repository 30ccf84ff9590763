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

}  // namespace

inline Typing::Run Typing::run_at(Ref ref) const {
  return {ref, ref == kNone ? nullptr : &store_[ref]};
}

[[gnu::always_inline]] inline SequenceIndex::Place Typing::place_at(TypeState& of,
                                                                    std::uint64_t index) {
  if (caret_.text == &of) {
    const Item& run = *caret_.run;
    // Wraps, and so is too much, where the index is further left.
    const std::uint64_t length = run.visible_length();
    if (const std::uint64_t offset = index - (caret_.end - length); offset < length)
      return {caret_.run.ref, offset};
    if (index == caret_.end) return {visible_from(of, run.right, index).ref, 0};
    if (index + 1 == caret_.end) {
      // Who erases backwards has come to the end of a run.
      if (const Item& left = store_[run.left]; left.visible()) return {run.left, left.length() - 1};
    }
  }
  return of.positions ? of.positions->find(index) : engine_.find_position(of, index);
}

inline Typing::Run Typing::visible_from(TypeState& of, Ref ref, std::uint64_t index) {
  for (std::size_t passed = 0; passed < tuning::kPassedDeleted; ++passed) {
    Item& item = store_[ref];
    if (item.visible()) return {ref, &item};
    ref = item.right;
  }
  return run_at(engine_.find_position(of, index).item);
}

inline void Typing::note(RunningTransaction& transaction, TypeState& of) {
  if (transaction.in_place == nullptr) {
    transaction.note_in_place(of);
  } else if (transaction.in_place != &of) {
    engine_.note_changed(transaction, of, kNone);
  }
}

[[gnu::always_inline]] inline bool Typing::continues(const Client& owner, const Item& run,
                                                     Unit right, std::size_t bytes) const {
  return run.end() == owner.end && run.kind == StructKind::kString && !run.deleted && !run.redone &&
         run.key() == kNone && run.content() + run.bytes() == owner.text.size() &&
         bytes < kNone - run.bytes() && run.right_origin() == right &&
         (run.ascii || !ends_halfway(store_.text(run)));
}

[[gnu::always_inline]] inline void Typing::grow(RunningTransaction& transaction, TypeState& of,
                                                Client& owner, Run run, encoding::TextView text) {
  const std::uint64_t units = text.ascii ? text.text.size() : encoding::utf16_length(text.text);
  transaction.touch(run->client(), owner.end);
  owner.text.append(text.text);
  run->set_length(run->length() + units, run->bytes() + text.text.size());
  if (!text.ascii) run->ascii = false;
  owner.end += units;
  of.grow(run.ref, units);
  note(transaction, of);
}

[[gnu::always_inline]] inline void Typing::put_caret(TypeState& of, Run run, Next next,
                                                     std::uint64_t end) {
  const ClientIndex owner = run->client();
  std::uint64_t limit = end;
  if (next != Next::kTyping) {
    // A run is never erased as a whole.
    limit = end - run->length() + 1;
  } else if (run->ascii || !ends_halfway(store_.text(*run))) {
    // Its length is one in 32 bits.
    limit = end + (kNone - 1 - run->bytes());
  }
  caret_ = {&of, &store_.client(owner).text, run, owner, next, end, limit, end, end};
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
  Item& run = *caret_.run;
  Clock clock = 0;
  if (caret_.next == Next::kTyping) {
    Client& owner = store_.client(caret_.owner);
    clock = owner.end + earlier;
    owner.end += count;
    run.set_length(run.length() + count, run.bytes() + count);
    of.grow(caret_.run.ref, count);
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
                         .right_origin = caret_.run->right_origin(),
                         .text = owner.text.slice(owner.text.size() - count, count)},
                        {}, update);
  } else {
    const Item& run = *caret_.run;
    // Erased backwards, the last unit that went is the first of all.
    const Clock first = caret_.next == Next::kErasingBack
                            ? run.end() - (caret_.told - caret_.end)
                            : run.clock() + (caret_.told - caret_.begun);
    transaction.note_erased(caret_.owner, first, caret_.begun - caret_.end);
    engine_.write_small({}, transaction.deleted_ranges(), update);
  }
}

Typing::Run Typing::cut_open(RunningTransaction& transaction, TypeState& of, Run run,
                             std::uint64_t offset) {
  const Run behind = run_at(run->right);
  if (behind && may_join(*run, *behind) && engine_.one_run(run.ref, behind.ref))
    engine_.restructured(transaction);
  if (!run->ascii || run->redone) return run_at(engine_.cut(transaction, run.ref, offset));
  const Unit begin{run->client(), run->clock() + offset};
  StructList& structs = store_.client(begin.client).structs;
  const StructList::Position at = structs.position_of(run.ref, *run);
  const Ref made = store_.take();
  const Run rest{made, &store_[made]};
  run->cut_into(*rest, offset);
  rest->left = run.ref;
  run->right = made;
  (behind ? behind->left : of.last) = made;
  ++of.items;
  if (of.positions) of.positions->insert_cut(run.ref, made);
  transaction.add_split(begin.client, begin.clock);
  structs.insert_after(at, made);
  return rest;
}

[[gnu::always_inline]] inline Typing::Run Typing::insert_run(RunningTransaction& transaction,
                                                             TypeState& of, ClientIndex owner_index,
                                                             Run left, Run right,
                                                             encoding::TextView text) {
  Client& owner = store_.client(owner_index);
  const Ref made = store_.take();
  Item& item = store_[made];
  item.set_ids({owner_index, owner.end}, left ? left->last() : kNowhere,
               right ? right->first() : kNowhere);
  item.parent = of.index;
  item.left = left.ref;
  item.right = right.ref;
  const std::uint64_t units = StructStore::set_string(owner, item, text);
  transaction.touch(owner_index, owner.end);
  owner.structs.append(made, item);
  owner.end += units;
  (left ? left->right : of.first) = made;
  (right ? right->left : of.last) = made;
  of.add(made, item, units);
  note(transaction, of);
  if (left && may_join(*left, item) && engine_.one_run(left.ref, made))
    engine_.restructured(transaction);
  return {made, &item};
}

bool Typing::insert(RunningTransaction& transaction, TypeState& of, std::uint64_t index,
                    std::string_view text) {
  const encoding::TextView typed{text, encoding::is_ascii(text)};
  if (!typed.ascii && !encoding::is_utf8(text)) return false;
  // It goes behind the tombstones that follow its place: before the unit at the index.
  Run right;
  if (index < of.length) {
    const auto [ref, offset] = place_at(of, index);
    right = {ref, &store_[ref]};
    if (offset > 0) right = cut_open(transaction, of, right, offset);
  }
  const std::uint64_t behind = of.length - index;
  const ClientIndex own = store_.intern(engine_.client);
  Client& owner = store_.client(own);
  Run run = run_at(right ? right->left : of.last);
  if (run && run->client() == own &&
      continues(owner, *run, right ? right->first() : kNowhere, text.size())) {
    grow(transaction, of, owner, run, typed);
  } else {
    run = insert_run(transaction, of, own, run, right, typed);
  }
  put_caret(of, run, Next::kTyping, of.length - behind);
  return true;
}

Clock Typing::move_border(TypeState& of, Run run, std::uint64_t count) {
  Item& tombstone = store_[run->right];
  const Clock border = tombstone.clock() - count;
  store_.client(run->client()).structs.moved(tombstone.clock(), border);
  tombstone.begin_at(border);
  // As the part of the run that it takes in was, which would have been joined from the left.
  tombstone.countable = true;
  store_.cut_back(*run, count);
  of.shrink(run.ref, count);
  return border;
}

Clock Typing::move_front_border(TypeState& of, Run run, std::uint64_t count) {
  Item& tombstone = store_[run->left];
  const Clock first = run->clock();
  store_.client(run->client()).structs.moved(first, first + count);
  tombstone.set_length(tombstone.length() + count);
  store_.cut_front(*run, count);
  of.shrink(run.ref, count);
  return first;
}

void Typing::join(TypeState& of, Run left, Run right) {
  StructList& structs = store_.client(right->client()).structs;
  structs.erase(structs.position_of(right.ref, *right));
  left->set_length(left->length() + right->length());
  if (right->keep) left->keep = true;
  left->right = right->right;
  (right->right == kNone ? of.last : store_[right->right].left) = left.ref;
  --of.items;
  if (of.positions) of.positions->join(left.ref, right.ref);
  store_.release(right.ref);
}

[[gnu::always_inline]] inline Typing::Erased Typing::erase_in_run(RunningTransaction& transaction,
                                                                  TypeState& of, Run run,
                                                                  std::uint64_t offset,
                                                                  std::uint64_t count) {
  const bool ascii = run->ascii;
  const bool from_front = offset == 0;
  const bool to_end = offset + count == run->length();
  transaction.add_deleted(run->client(), run->clock() + offset, count);
  if (ascii && from_front != to_end) {
    const Run beside = run_at(to_end ? run->right : run->left);
    if (beside && joinable(*beside) &&
        (to_end ? beside->continues(*run) : run->continues(*beside))) {
      to_end ? move_border(of, run, count) : move_front_border(of, run, count);
      return {run, to_end ? Next::kErasingBack : Next::kErasingAhead};
    }
  }
  Run gone = from_front ? run : cut_open(transaction, of, run, offset);
  const Run right = to_end ? run_at(gone->right) : cut_open(transaction, of, gone, count);
  of.shrink(gone.ref, count);
  store_.bury(*gone);
  if (to_end && right && joinable(*right) && right->continues(*gone)) join(of, gone, right);
  while (from_front) {
    const Run left = run_at(gone->left);
    if (!left || !joinable(*left) || !gone->continues(*left)) break;
    join(of, left, gone);
    gone = left;
  }
  if (!ascii || (from_front && to_end)) return {gone, Next::kNothing};
  return from_front ? Erased{right, Next::kErasingAhead} : Erased{run, Next::kErasingBack};
}

std::uint64_t Typing::erase(RunningTransaction& transaction, TypeState& of, std::uint64_t index,
                            std::uint64_t length) {
  if (!engine_.options.gc) return length;
  auto [first, offset] = place_at(of, index);
  for (Run run{first, &store_[first]}; is_text(*run); offset = 0) {
    const std::uint64_t count = std::min(length, run->length() - offset);
    note(transaction, of);
    const auto [ended, next] = erase_in_run(transaction, of, run, offset, count);
    if (length -= count; length == 0) {
      put_caret(of, ended, next, next == Next::kErasingAhead ? index + ended->length() : index);
      return 0;
    }
    run = visible_from(of, ended->right, index);
  }
  forget_caret();
  return length;
}

inline TypeState* Typing::plain_text_of(const Item& item) const {
  TypeState& of = engine_.type(item.parent);
  return engine_.may_change_in_place(of) && !of.has_formats ? &of : nullptr;
}

[[gnu::flatten]] bool Typing::type_from(RunningTransaction& transaction, ClientIndex owner_index,
                                        const Keystroke& keystroke) {
  Client& owner = store_.client(owner_index);
  const Clock end = owner.end;
  if (end != keystroke.id.clock || end == 0 || keystroke.id.client == engine_.client) return false;
  if (keystroke.origin == ID{keystroke.id.client, end - 1}) [[likely]] {
    // Mostly it goes on where its client stopped, between the same neighbours.
    const Ref last = owner.structs.back();
    const Run run{last, &store_[last]};
    const Unit right = run->right == kNone ? kNowhere : store_[run->right].first();
    const bool same_right =
        right == kNowhere ? !keystroke.right_origin : keystroke.right_origin == store_.id_of(right);
    if (same_right && continues(owner, *run, right, keystroke.text.size())) [[likely]] {
      TypeState* const of = plain_text_of(*run);
      if (of == nullptr) [[unlikely]]
        return false;
      grow(transaction, *of, owner, run, {keystroke.text, keystroke.ascii});
      return true;
    }
  }
  return begin_from(transaction, owner_index, keystroke);
}

[[gnu::noinline]] bool Typing::begin_from(RunningTransaction& transaction, ClientIndex owner,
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
  const Run left = run_at(keystroke.origin ? store_.find(origin) : kNone);
  Run right = run_at(left ? left->right : store_.find(right_origin));
  const Item& beside = left ? *left : *right;
  if (beside.is_gc() || beside.key() != kNone) return false;
  TypeState* const of = plain_text_of(beside);
  if (of == nullptr) return false;
  if (left && left->last() != origin) {
    // Within a run, whose next unit is the neighbour to the right.
    if (right_origin != Unit{origin.client, origin.clock + 1}) return false;
    right = cut_open(transaction, *of, left, origin.clock + 1 - left->clock());
  } else if (right_origin != (right ? right->first() : kNowhere) ||
             (!left && right->left != kNone)) {
    // Others were there before: their order has to be found.
    return false;
  }
  insert_run(transaction, *of, owner, left, right, {keystroke.text, keystroke.ascii});
  return true;
}

bool Typing::erase_from(RunningTransaction& transaction, ClientIndex owner,
                        const Keystroke& keystroke) {
  const Clock end = keystroke.id.clock + keystroke.deleted;
  if (store_.client(owner).end < end) return false;
  const Ref ref = store_.find(owner, keystroke.id.clock);
  Item& run = store_[ref];
  if (run.deleted || run.key() != kNone || run.end() < end || !is_text(run)) return false;
  TypeState* const of = plain_text_of(run);
  if (of == nullptr || !engine_.options.gc) return false;
  note(transaction, *of);
  erase_in_run(transaction, *of, {ref, &run}, keystroke.id.clock - run.clock(), keystroke.deleted);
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
