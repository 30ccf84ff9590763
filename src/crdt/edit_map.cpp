// Local changes of maps, and what all local changes share: making items of what the caller gives.
#include "crdt/engine.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

bool truthy(const Value& value) {
  switch (value.kind()) {
    case Value::Kind::kBool:
      return value.boolean();
    case Value::Kind::kNumber:
      return value.number() < 0 || value.number() > 0;
    case Value::Kind::kBigInt:
      return value.bigint().value != 0;
    case Value::Kind::kString:
      return !value.string().empty();
    case Value::Kind::kNull:
    case Value::Kind::kUndefined:
      return false;
    case Value::Kind::kBinary:
    case Value::Kind::kArray:
    case Value::Kind::kObject:
      break;
  }
  return true;
}

namespace {

/// A new subdocument's options as Yjs writes them: the three that others learn of, where they
/// differ from the defaults, in this order.
Value subdoc_options(const Value& given) {
  Value::Object written;
  const auto option = [&](const char* name) {
    const Value* value = given.find(name);
    return value == nullptr || value->is_undefined() ? nullptr : value;
  };
  if (const Value* gc = option("gc"); gc != nullptr && !truthy(*gc)) {
    written.emplace_back("gc", false);
  }
  if (const Value* load = option("autoLoad"); load != nullptr && truthy(*load)) {
    written.emplace_back("autoLoad", true);
  }
  if (const Value* meta = option("meta"); meta != nullptr && !meta->is_null()) {
    written.emplace_back("meta", *meta);
  }
  return written;
}

}  // namespace

SharedType* Engine::insert_input(RunningTransaction& transaction, const Spot& spot, Input&& input,
                                 Ref& made, ClientIndex writer) {
  if (auto* new_type = std::get_if<Boxed<NewType>>(&input.content)) {
    return insert_type(transaction, spot, std::move(**new_type), made, writer);
  }
  made = writer == kNone ? new_item(spot) : new_item(spot, writer);
  Item& item = store[made];
  if (auto* boxed = std::get_if<Boxed<Subdoc>>(&input.content)) {
    Subdoc& subdoc = **boxed;
    Content content;
    content.text = std::move(subdoc.guid);
    content.values.push_back(subdoc_options(subdoc.options));
    store.set_content(item, StructKind::kDoc, 1, std::move(content));
  } else if (const auto& value = std::get<Value>(input.content);
             value.kind() == Value::Kind::kBinary) {
    Content content;
    content.bytes = value.binary();
    store.set_content(item, StructKind::kBinary, 1, std::move(content));
  } else {
    store.set_values(item, std::span(&value, 1));
  }
  integrate(transaction, made);
  return nullptr;
}

TypeState* Engine::insert_type(RunningTransaction& transaction, const Spot& spot, NewType&& made,
                               Ref& ref, ClientIndex writer) {
  ref = writer == kNone ? new_item(spot) : new_item(spot, writer);
  TypeState& state = make_type(made.kind, std::move(made.name));
  Item& item = store[ref];
  item.kind = StructKind::kType;
  item.set_content(state.index);
  item.set_length(1);
  item.countable = true;
  integrate(transaction, ref);
  // First content, in Yjs's order: children or text, then attributes.
  if (!made.values.empty()) {
    insert_values(transaction, {state.index, kNone, kNone, kNone}, std::move(made.values));
  }
  if (!made.text.empty()) insert_plain(transaction, state, 0, made.text);
  if (!made.delta.empty()) {
    // Yjs logs what it refuses here and goes on.
    [[maybe_unused]] const auto done = apply_delta(transaction, state, std::move(made.delta));
  }
  for (auto& [key, value] : made.entries) {
    const Spot entry{state.index, intern_key(key), state.map.get(intern_key(key)), kNone};
    Ref unused = kNone;
    insert_input(transaction, entry, std::move(value), unused);
  }
  return &state;
}

// One plain value in the place of another leaves a tombstone, and a struct behind it. A key that
// one client sets again and again, a sensor's reading, leaves one tombstone of all the values
// before. Where it is plain that it would end so, that is made at once and nothing is left to tidy
// up, as with keystrokes (typing.cpp): the document is the same to the byte.
bool Engine::overwrite(TypeState& of, std::string_view key, const Value& value, Value* old) {
  constexpr std::size_t kOverwrittenFirst = 8;
  // A document with hot keys has no observer that begins inside a transaction.
  if ((open_ != nullptr && hot_keys == nullptr) || value.kind() == Value::Kind::kBinary)
    return false;
  // Nobody can come between the change and its end who would want to be told what was there.
  if (queued_ != (open_ != nullptr ? 1U : 0U) || callbacks != nullptr || !options.gc ||
      !unobserved(of)) {
    return false;
  }
  const Ref ref = of.map.get(find_key(key));
  if (ref == kNone) return false;
  const Item& now = store[ref];
  if (now.kind != StructKind::kAny || now.length() != 1 || now.deleted || now.keep || now.redone ||
      now.right_origin() != kNowhere) {
    return false;
  }
  const bool again = now.left != kNone && now.continues(store[now.left]);
  if (again) {
    const Item& tombstone = store[now.left];
    const Client& owner = store.client(now.client());
    const bool mine = owner.id == client || (hot_keys != nullptr && hot_keys->owns(now.client()));
    const bool last_of_mine =
        mine && now.end() == owner.end && now.content() + 1 == owner.values.size();
    if (!last_of_mine || tombstone.kind != StructKind::kDeleted || tombstone.keep ||
        tombstone.redone)
      return false;
  } else if (hot_keys != nullptr) {
    return false;  // map_set() chooses the client.
  }
  if (old != nullptr) {
    *old = store.value(now, 0);
    if (*old == value) return false;
  }
  if (overwritten != nullptr && !is_new(now.first())) {
    if (overwritten->empty()) overwritten->reserve(kOverwrittenFirst);
    overwritten->emplace_back(store.id_of(now), old != nullptr ? *old : store.value(now, 0));
  }
  change([&](RunningTransaction& transaction) {
    typing.forget_caret();
    const ClientIndex own = again ? now.client() : store.intern(client);
    if (transaction.in_place == nullptr) transaction.note_in_place(of);
    transaction.touch(own, store.client(own).end);
    transaction.add_deleted(now.client(), now.clock(), 1);
    again ? move_value_on(ref, value) : put_value_behind(of, ref, value);
  });
  return true;
}

void Engine::move_value_on(Ref ref, const Value& value) {
  Item& now = store[ref];
  Item& tombstone = store[now.left];
  Client& owner = store.client(now.client());
  owner.structs.moved(now.clock(), owner.end);
  tombstone.set_length(tombstone.length() + 1);
  now.set_origin(now.first());
  now.set_clock(owner.end++);
  owner.values.pop_back();
  owner.values.push_back(value);
}

void Engine::put_value_behind(TypeState& of, Ref ref, const Value& value) {
  Item& before = store[ref];
  const Ref made = new_item({of.index, before.key(), ref, kNone});
  store.set_values(store[made], std::span(&value, 1));
  Client& owner = store.client(store[made].client());
  owner.structs.append(made, store[made]);
  ++owner.end;
  of.map.set(before.key(), made);
  before.right = made;
  before.deleted = true;
  store.drop_content(before, StructKind::kDeleted);
  store.compact(before.client());
}

SharedType* Engine::map_set(TypeState& of, std::string_view key, Input&& value) {
  const auto* plain = std::get_if<Value>(&value.content);
  if (plain != nullptr && overwrite(of, key, *plain, nullptr)) return nullptr;
  SharedType* made = nullptr;
  change([&](RunningTransaction& transaction) {
    const KeyIndex index = intern_key(key);
    Ref item = kNone;
    const Ref last = of.map.get(index);
    made = insert_input(transaction, {of.index, index, last, kNone}, std::move(value), item,
                        writer_after(last));
  });
  return made;
}

void Engine::map_remove(TypeState& of, std::string_view key) {
  change([&](RunningTransaction& transaction) {
    const Ref ref = of.map.get(find_key(key));
    if (ref != kNone) delete_item(transaction, ref);
  });
}

}  // namespace syncline::crdt
