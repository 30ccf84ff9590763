#include "crdt/redo.hpp"

namespace syncline::crdt {

bool Redo::bring_back(Ref item) {
  if (store_[item].redone) {
    // It is back already. Yjs cuts where its copy begins, and what is cut shows in the bytes.
    copy_of(item);
    return true;
  }
  // The types that must come back first, the outermost last.
  std::vector<Ref> missing{item};
  for (;;) {
    const Ref holder = engine_.type(store_[missing.back()].parent).holder;
    if (holder == kNone || !store_[holder].deleted || store_[holder].redone) break;
    if (!rules_.wanted.contains(holder)) return false;
    missing.push_back(holder);
  }
  for (; !missing.empty(); missing.pop_back()) {
    if (copy(missing.back()) == kNone) return false;
  }
  return true;
}

Ref Redo::copy(Ref ref) {
  TypeIndex parent = store_[ref].parent;
  Ref holder = engine_.type(parent).holder;
  if (holder != kNone && store_[holder].deleted) {
    while (store_[holder].redone) holder = copy_of(holder);
    if (store_[holder].kind != StructKind::kType) return kNone;
    parent = static_cast<TypeIndex>(store_[holder].content());
  }
  const std::optional<Engine::Spot> spot = spot_of(ref, parent);
  return spot ? copy_item(engine_, transaction_, ref, *spot) : kNone;
}

Ref copy_item(Engine& engine, RunningTransaction& transaction, Ref item, const Engine::Spot& spot) {
  const Ref made = engine.new_item(spot);
  copy_content(engine, engine.store[item], engine, engine.store[made]);
  engine.note_redone(item, engine.store[made].first());
  engine.keep(made, true);
  engine.integrate(transaction, made);
  return made;
}

ID latest_copy(Doc& doc, ID id) {
  Engine& engine = engine_of(doc);
  const auto [ref, offset] = engine.follow_redone({engine.store.index_of(id.client), id.clock});
  const ID first = engine.store.id_of(engine.store[ref]);
  return {first.client, first.clock + offset};
}

void forget_deleted(Doc& doc, ID id) {
  Engine& engine = engine_of(doc);
  if (engine.undo_managers == 0 || id.clock >= engine.store.state(id.client)) return;
  const ClientIndex client = engine.store.index_of(id.client);
  const Ref run = engine.store.find(client, id.clock);
  if (!engine.store[run].deleted || engine.store[run].is_gc()) return;
  engine.transact(Origin(), false, [&](RunningTransaction& transaction) {
    const Ref ref = engine.cut_before(transaction, run, id.clock);
    engine.store[engine.cut_behind(transaction, ref, id.clock)].keep = false;
    engine.restructured(transaction);
    transaction.add_deleted(client, id.clock, 1);
    transaction.emptied = true;
  });
}

std::optional<Engine::Spot> Redo::spot_of(Ref ref, TypeIndex parent) {
  const KeyIndex key = store_[ref].key();
  Engine::Spot spot{parent, key, kNone, kNone};
  if (key == kNone) {
    for (Ref left = store_[ref].left; left != kNone && spot.left == kNone;
         left = store_[left].left) {
      spot.left = copied_in(left, parent);
    }
    for (Ref right = ref; right != kNone && spot.right == kNone; right = store_[right].right) {
      spot.right = copied_in(right, parent);
    }
    return spot;
  }
  const Ref last = engine_.type(parent).map.get(key);
  // Without a last value, the map is a new copy, in which nothing of others stands.
  if (store_[ref].right == kNone || rules_.ignore_remote_map_changes ||
      (rules_.undone != nullptr && (last == kNone || rules_.undone->contains(last)))) {
    spot.left = last;
    return spot;
  }
  // After later values only if those go, or came from steps of the same stacks.
  spot.left = ref;
  for (;;) {
    const Ref next = store_[spot.left].right;
    if (next == kNone) break;
    if (!store_[next].redone && !rules_.gives_way(store_.id_of(store_[next]))) return std::nullopt;
    spot.left = next;
    while (store_[spot.left].redone) spot.left = copy_of(spot.left);
    if (store_[spot.left].is_gc()) return std::nullopt;
  }
  // An origin in another type would mislead the others (yjs#757).
  if (store_[spot.left].parent != parent) spot.left = engine_.type(parent).map.get(key);
  return spot;
}

Ref Redo::copied_in(Ref ref, TypeIndex parent) {
  while (store_[ref].parent != parent) {
    if (!store_[ref].redone) return kNone;
    ref = copy_of(ref);
  }
  return ref;
}

void copy_content(const Engine& source, const Item& from, Engine& target, Item& to) {
  // The arena that a content is read from may be the one that grows: copies first.
  switch (from.kind) {
    case StructKind::kString:
      return target.store.set_string(to, std::string(source.store.text(from)));
    case StructKind::kAny: {
      std::vector<Value> values;
      source.store.each_value(from, 0, [&](Value&& value) { values.push_back(std::move(value)); });
      return target.store.set_values(to, values);
    }
    case StructKind::kJson: {
      Content content;
      source.store.each_value(from, 0,
                              [&](const Value& json) { content.json.push_back(json.string()); });
      return target.store.set_content(to, from.kind, from.length(), std::move(content));
    }
    case StructKind::kType: {
      const TypeState& held = source.type(static_cast<TypeIndex>(from.content()));
      to.set_content(target.make_type(held.type_kind, held.name).index);
      return target.store.set_content(to, from.kind, 1, {});
    }
    case StructKind::kBinary:
    case StructKind::kEmbed:
    case StructKind::kFormat:
    case StructKind::kDoc:
      return target.store.set_content(to, from.kind, from.length(),
                                      Content(source.store.box(from)));
    case StructKind::kDeleted:
    case StructKind::kGC:
    case StructKind::kSkip:
      return target.store.set_content(to, StructKind::kDeleted, from.length(), {});
  }
}

}  // namespace syncline::crdt
