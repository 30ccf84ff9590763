// Updates in: what can be integrated is, the rest waits.
//
// What waits is kept as one update without document, merged with what waited before, exactly as
// Yjs keeps it, because encode_state_as_update hands it on. It is tried again once a clock that was
// missing has passed.
#include <algorithm>

#include "crdt/conflict_index.hpp"
#include "crdt/engine.hpp"
#include "crdt/loader.hpp"
#include "crdt/schedule.hpp"

namespace syncline::crdt {

namespace {

using StructsByClient = ClientMap<std::vector<Struct>>;

StructsByClient by_client(std::vector<Struct> structs) {
  StructsByClient result;
  for (Struct& item : structs) result[item.id.client].push_back(std::move(item));
  return result;
}

/// Clocks as they would be, for asking what an update lacks.
class Rehearsal {
 public:
  explicit Rehearsal(const StructStore& store) : store_(store) {}
  Clock state(ClientId client) const {
    const auto found = clocks_.find(client);
    return found != clocks_.end() ? found->second : store_.state(client);
  }
  void apply(const Struct& item, std::uint64_t offset) {
    if (offset < item.length) clocks_[item.id.client] = item.id.clock + item.length;
  }

 private:
  const StructStore& store_;
  ClientMap<Clock> clocks_;
};

/// Integrating cannot be taken back, so whether there is memory for it is found out before: about
/// as much as there is in the update already. Throws std::bad_alloc.
void find_memory(std::size_t structs, std::size_t bytes_each) {
  constexpr std::size_t kMany = 4096;
  if (structs >= kMany) ::operator delete(::operator new(structs * bytes_each));
}

}  // namespace

template <typename Body>
Applied Engine::apply_remote(Origin&& origin, Relay relay, const Body& body) {
  Applied result;
  // A callback's is cleaned up once this has returned.
  const bool nested = queued_ > 0;
  run(origin.is_null() ? nullptr : &origin, false, [&](RunningTransaction& transaction) {
    // Also one that was open, or is used again.
    transaction.make_remote();
    typing.forget_caret();
    if (!nested) {
      transaction.applied = &result;
      transaction.relay = relay;
    }
    body(transaction);
  });
  result.pending = has_pending();
  return result;
}

Applied Engine::apply(Update update, Origin origin, Relay relay) {
  for (const auto& [client_id, structs] : update.structs) {
    find_memory(structs.size(), sizeof(Struct));
  }
  return apply_remote(std::move(origin), relay, [&](RunningTransaction& transaction) {
    const auto keystroke = keystroke_of(update);
    if (keystroke && !has_pending() && typing.apply(transaction, *keystroke)) return;
    read_update(transaction, std::move(update));
  });
}

Result<Applied> Engine::apply(ByteView bytes, UpdateFormat format, Origin&& origin, Relay relay,
                              wire::Bounds bounds) {
  if (Keystroke keystroke; format == UpdateFormat::kV1 && read_keystroke(bytes, keystroke)) {
    return apply_remote(std::move(origin), relay, [&](RunningTransaction& transaction) {
      if (has_pending() || !typing.apply(transaction, keystroke))
        read_keystroke_by_struct(transaction, bytes);
    });
  }
  return apply_any(bytes, format, std::move(origin), relay, bounds);
}

[[gnu::noinline]] void Engine::read_keystroke_by_struct(RunningTransaction& transaction,
                                                        ByteView bytes) {
  Result<Update> update = decode_update_v1(bytes);
  SYNCLINE_CHECK(update.ok(), "a keystroke is an update");
  read_update(transaction, std::move(update).value());
}

[[gnu::noinline]] Result<Applied> Engine::apply_any(ByteView bytes, UpdateFormat format,
                                                    Origin&& origin, Relay relay,
                                                    wire::Bounds bounds) {
  if (store.items().size() == 0 && !has_pending()) {
    Loader loader(*this);
    SYNCLINE_TRY_ASSIGN(whole, loader.read(bytes, format, bounds));
    if (whole) {
      find_memory(store.items().taken(), sizeof(Item));
      return apply_remote(std::move(origin), relay,
                          [&](RunningTransaction& transaction) { loader.link(transaction); });
    }
  }
  SYNCLINE_TRY_ASSIGN(update, wire::read_by_client(bytes, format, bounds));
  return apply(std::move(update), std::move(origin), relay);
}

bool Engine::load_shrinking(const StoredState& stored) {
  if (stored.update_bytes() < ShrinkingUpdate::kBytesMin) return false;
  Loader loader(*this);
  {
    ShrinkingUpdate update(stored);
    if (const Result<bool> whole = loader.read(update); !whole.ok() || !*whole) return false;
  }
  apply_remote({}, Relay::kNo, [&](RunningTransaction& transaction) { loader.link(transaction); });
  return true;
}

std::size_t Engine::bytes() const {
  return store.bytes() + (types_.size() - gone_types_->free.size()) * sizeof(TypeState);
}

void Engine::read_update(RunningTransaction& transaction, Update update) {
  // Naming a root makes it, even if the struct that names it must wait.
  for (const auto& [client_id, structs] : update.structs) {
    for (const Struct& item : structs) {
      if (const auto name = item.root()) root(*name);
    }
  }
  PendingStructs waiting = integrate_structs(transaction, update);
  const bool again =
      std::any_of(pending_->missing.begin(), pending_->missing.end(),
                  [&](const auto& entry) { return entry.second < store.state(entry.first); });
  add_pending(std::move(waiting));

  DeleteSet rest = apply_deletes(transaction, update.deletes);
  if (has_pending_deletes()) rest.add(apply_deletes(transaction, *pending_deletes_));
  set_pending_deletes(std::move(rest));

  if (!again) return;
  Update retry;
  retry.structs = by_client(std::move(pending_.make().structs));
  pending_.reset();
  read_update(transaction, std::move(retry));
}

/// The document that a Schedule integrates into.
class Engine::Integration {
 public:
  Integration(Engine& engine, RunningTransaction& transaction)
      : engine_(engine),
        transaction_(transaction),
        conflicts_(engine.conflicts),
        // Only the outermost transaction has `applied`, so no other body can add an observer.
        in_place_(transaction.applied != nullptr && engine.options.gc &&
                  engine.callbacks == nullptr && engine.undo_managers == 0 &&
                  !engine.deep_observed()) {}
  Clock state(ClientId id) const { return engine_.store.state(id); }
  void apply(Struct& item, std::uint64_t offset) {
    if (in_place_ && offset == 0 && engine_.overwrite_remotely(transaction_, item)) return;
    engine_.integrate_struct(transaction_, item, offset);
  }

 private:
  Engine& engine_;
  RunningTransaction& transaction_;
  Conflicts conflicts_;
  /// Whether a replaced value may be collected at once, instead of after the observers.
  const bool in_place_;
};

Engine::PendingStructs Engine::integrate_structs(RunningTransaction& transaction, Update& update) {
  Integration document(*this, transaction);
  Schedule schedule(document, update.structs);
  schedule.run();
  PendingStructs waiting;
  schedule.waiting([&](Struct& item) { waiting.structs.push_back(std::move(item)); });
  if (!waiting.structs.empty()) waiting.missing = schedule.missing();
  return waiting;
}

void Engine::set_pending_deletes(DeleteSet deletes) {
  if (deletes.empty()) return pending_deletes_.reset();
  pending_deletes_.make() = std::move(deletes);
}

void Engine::add_pending(PendingStructs waiting) {
  if (waiting.structs.empty()) return;
  PendingStructs& pending = pending_.make();
  for (const auto& [client_id, clock] : waiting.missing) {
    const auto [entry, added] = pending.missing.try_emplace(client_id, clock);
    if (!added) entry->second = std::min(entry->second, clock);
  }
  if (pending.structs.empty()) {
    pending.structs = std::move(waiting.structs);
    return;
  }
  std::vector<std::vector<Struct>> both;
  both.push_back(std::move(pending.structs));
  both.push_back(std::move(waiting.structs));
  pending.structs = wire::merge_structs(std::move(both));
  wire::forget_implied(pending.structs);
}

Engine::Resolved Engine::resolve(RunningTransaction& transaction, const Struct& item) {
  if (!item.origin && !item.right_origin) return place_below(item);
  const auto holder_of = [&](const OptionalId& id) {
    return id ? store.find(store.intern(id->client), id->clock) : kNone;
  };
  const Ref left = holder_of(item.origin);
  // Mostly the two are neighbours still.
  Ref right = left != kNone ? store[left].right : kNone;
  if (right == kNone || store.id_of(store[right]) != item.right_origin)
    right = holder_of(item.right_origin);
  return place_between(transaction, left, item.origin ? item.origin->clock : 0, right,
                       item.right_origin ? item.right_origin->clock : 0);
}

Engine::Resolved Engine::place_between(RunningTransaction& transaction, Ref left, Clock origin,
                                       Ref right, Clock right_origin) {
  Resolved result;
  const auto collected = [&](Ref ref) { return ref != kNone && store[ref].is_gc(); };
  // Others get it as a GC, which cuts no text: where Yjs does, halves of characters would differ.
  if (relays(transaction) && (collected(left) || collected(right))) return result;
  if (left != kNone) result.left = cut_behind(transaction, left, origin);
  // Both may have been in one item.
  if (right != kNone && store[right].end() <= right_origin) {
    right = store.find(store[right].client(), right_origin);
  }
  if (right != kNone) result.right = cut_before(transaction, right, right_origin);
  if (collected(result.left) || collected(result.right)) return result;
  // A right origin inside the item that ends with the origin: it was split once more.
  if (left != kNone && store[left].end() != origin + 1) {
    result.left = store.find(store[left].client(), origin);
  }
  const Item& neighbour = store[left != kNone ? result.left : result.right];
  result.parent = neighbour.parent;
  result.key = neighbour.key();
  return result;
}

Engine::Resolved Engine::place_below(const Struct& item) {
  Resolved result;
  const StructBytes names = item.payload.parts();
  if (item.holder) {
    result.parent = type_held_by(store.find(store.intern(item.holder->client), item.holder->clock));
  } else if (names.root) {
    result.parent = root(*names.root).index;
  }
  if (result.parent != kNone && names.key) result.key = intern_key(*names.key);
  return result;
}

bool Engine::unobserved_upwards(const TypeState& of) const {
  // Deeper types take the general path, so that the cost of a struct does not grow with depth.
  constexpr int kDepthMax = 16;
  const TypeState* at = &of;
  for (int depth = 0; depth < kDepthMax && at->observers.empty(); ++depth) {
    if (at->parent_type == kNone) return at->is_root();
    at = &type(at->parent_type);
  }
  return false;
}

bool Engine::overwrite_remotely(RunningTransaction& transaction, const Struct& from) {
  if (from.kind != StructKind::kAny || from.length != 1 || from.right_origin ||
      from.origin != ID{from.id.client, from.id.clock - 1}) {
    return false;
  }
  Client& owner = store.client(store.intern(from.id.client));
  Item& now = store[owner.structs.back()];
  if (now.kind != StructKind::kAny || now.length() != 1 || now.key() == kNone || now.deleted ||
      now.keep || now.redone || now.left == kNone || now.right != kNone ||
      now.right_origin() != kNowhere || now.content() + 1 != owner.values.size()) {
    return false;
  }
  Item& tombstone = store[now.left];
  if (tombstone.kind != StructKind::kDeleted || tombstone.keep || tombstone.redone ||
      !now.continues(tombstone) || conflicts->has_indexes() || type(now.parent).is_text() ||
      !unobserved_upwards(type(now.parent))) {
    return false;
  }
  transaction.touch(now.client(), owner.end);
  transaction.add_deleted(now.client(), now.clock(), 1);
  owner.structs.moved(now.clock(), owner.end);
  tombstone.set_length(tombstone.length() + 1);
  now.set_origin(now.first());
  now.set_clock(owner.end++);
  owner.values.pop_back();
  owner.values.append_encoded(view_of(from.text()), 1);
  return true;
}

void Engine::integrate_struct(RunningTransaction& transaction, Struct& from, std::uint64_t offset) {
  Resolved place;
  // Also for units that are known: Yjs splits at the origins all the same, and what was split is
  // looked at again for merging.
  if (from.is_item()) place = resolve(transaction, from);
  if (offset >= from.length) return;
  const ClientIndex owner = store.intern(from.id.client);
  if (offset > 0) {
    if (from.is_item()) {
      // The part that is known decides where the rest goes, whatever the update says.
      const Clock known_end = from.id.clock + offset;
      place.left = cut_behind(transaction, store.find(owner, known_end - 1), known_end - 1);
      const Item& known = store[place.left];
      if (place.parent != kNone) place.parent = known.parent;
      place.key = known.key();
      wire::drop_front(from, offset);
    } else {
      from.id.clock += offset;
      from.length -= offset;
    }
  }
  if (place.parent == kNone) return integrate_gc(transaction, owner, from.length);

  const Ref ref = store.take();
  Item& item = store[ref];
  item.set_id({owner, from.id.clock});
  item.parent = place.parent;
  item.set_key(place.key);
  item.left = place.left;
  item.right = place.right;
  if (from.origin) {
    item.set_origin({store.intern(from.origin->client), from.origin->clock});
  }
  if (from.right_origin) {
    item.set_right_origin({store.intern(from.right_origin->client), from.right_origin->clock});
  }
  if (from.kind == StructKind::kType)
    item.set_content(make_type(from.type, std::string(from.text())).index);
  store.set_content(item, from.view());
  integrate(transaction, ref);
}

DeleteSet Engine::apply_deletes(RunningTransaction& transaction, const DeleteSet& deletes) {
  DeleteSet rest;
  for (const auto& [client_id, ranges] : deletes.ranges()) {
    const ClientIndex owner = store.index_of(client_id);
    const Clock known = owner == kNone ? 0 : store.client(owner).end;
    for (const IdSet::Range& range : ranges) {
      if (range.clock >= known) {
        rest.add(client_id, range.clock, range.length);
        continue;
      }
      if (known < range.end()) rest.add(client_id, known, range.end() - known);
      delete_range(transaction, owner, range.clock, std::min(range.end(), known));
    }
  }
  return rest;
}

void Engine::delete_range(RunningTransaction& transaction, ClientIndex owner, Clock clock,
                          Clock end) {
  // Deleting may split structs of this client, so places in its list are found anew by clock.
  while (clock < end) {
    Ref ref = store.find(owner, clock);
    if (!store[ref].deleted) {
      if (store[ref].clock() < clock) ref = split(transaction, ref, clock - store[ref].clock());
      if (end < store[ref].end()) split(transaction, ref, end - store[ref].clock());
      delete_item(transaction, ref);
    }
    clock = store[ref].end();
  }
}

bool Engine::follows(const Update& update) const {
  const auto is_here = [&](ClientId own, const OptionalId& id) {
    return !id || id->client == own || id->clock < store.state(id->client);
  };
  for (const auto& [own, structs] : update.structs) {
    Clock end = store.state(own);
    for (const Struct& item : structs) {
      if (item.id.clock != end || item.kind == StructKind::kSkip || !is_here(own, item.origin) ||
          !is_here(own, item.right_origin) || !is_here(own, item.holder)) {
        return false;
      }
      end += item.length;
    }
  }
  // Both are sorted by descending client.
  auto added = update.structs.begin();
  for (const auto& [own, ranges] : update.deletes.ranges()) {
    while (added != update.structs.end() && added->first > own) ++added;
    const bool adds =
        added != update.structs.end() && added->first == own && !added->second.empty();
    const Clock known =
        adds ? added->second.back().id.clock + added->second.back().length : store.state(own);
    if (!ranges.empty() && ranges.back().end() > known) return false;
  }
  return true;
}

StateVector Engine::unmet(const Update& update) const {
  if (follows(update)) return {};
  Rehearsal rehearsal(store);
  Schedule schedule(rehearsal, update.structs);
  schedule.run();
  StateVector result;
  for (const auto& [client_id, clock] : schedule.missing()) {
    result.set(client_id, rehearsal.state(client_id));
  }
  for (const auto& [client_id, ranges] : update.deletes.ranges()) {
    const Clock known = rehearsal.state(client_id);
    if (!ranges.empty() && ranges.back().end() > known) result.set(client_id, known);
  }
  return result;
}

}  // namespace syncline::crdt
