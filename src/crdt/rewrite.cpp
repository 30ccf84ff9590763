#include "crdt/rewrite.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "crdt/pending_structs.hpp"
#include "crdt/redo.hpp"

namespace syncline::crdt {
namespace {

/// About the size of an encoded ID.
constexpr std::size_t kEncodedIdBytes = 7;
/// A struct's info byte, parent flag and length.
constexpr std::size_t kStructHeaderBytes = 3;

/// Whether a list item would become one struct with the live item before it.
bool joins_left(const StructStore& store, const Item& item) {
  if (item.kind != StructKind::kString && item.kind != StructKind::kAny) return false;
  Ref left = item.left;
  while (left != kNone && store[left].deleted) left = store[left].left;
  return left != kNone && store[left].kind == item.kind;
}

/// The encoded size of a live item, without text and values, which the arenas hold.
std::size_t encoded_overhead(const Engine& engine, const Item& item) {
  const StructStore& store = engine.store;
  if (item.key() == kNone && joins_left(store, item)) return 0;
  const TypeState& parent = engine.type(item.parent);
  std::size_t bytes = kStructHeaderBytes;
  if (item.key() == kNone) {
    bytes += kEncodedIdBytes;
  } else {
    bytes += engine.key_text(item.key()).size() + 1 +
             (parent.is_root() ? parent.name.size() + 1 : kEncodedIdBytes);
  }
  if (item.kind == StructKind::kType) {
    bytes += engine.type(static_cast<TypeIndex>(item.content())).name.size();
  } else if (item.kind == StructKind::kBinary || item.kind == StructKind::kEmbed ||
             item.kind == StructKind::kFormat || item.kind == StructKind::kDoc) {
    const Content& content = store.box(item);
    bytes += content.text.size() + content.bytes.size();
    for (const std::string& json : content.json) bytes += json.size();
  }
  return bytes;
}

/// Applies the whole structs of `from` that begin below `kept` to `to`, with their deletions.
void keep_structs(const Doc& from, Doc& to, const StateVector& kept) {
  Update update;
  for (const auto& [client, clock] : kept.clocks()) {
    const Clock end = std::min(clock, clock_of(from, client));
    if (end > 0)
      update.structs[client] =
          structs_of(from, {client, 0}, unit_at(from, {client, end - 1})->end());
  }
  if (update.structs.empty()) return;
  update.deletes = from.delete_set();
  drop_pending(update, to);
  to.apply(std::move(update));
}

/// Whether `item` is not kept, and may have split a surrogate pair of the kept text before it. The
/// halves became U+FFFD, and a copy that has only the kept structs needs the same split.
bool splits_kept_pair(const StructStore& store, const Item& item, const StateVector& kept) {
  const auto is_kept = [&](const Item& one) {
    return one.end() <= kept.get(store.id_of(one).client);
  };
  if (item.left == kNone) return false;
  const Item& left = store[item.left];
  return left.kind == StructKind::kString && !left.deleted &&
         store.text(left).ends_with("\xEF\xBF\xBD") && is_kept(left) && !is_kept(item);
}

}  // namespace

void rewrite(const Doc& from, Doc& to, const StateVector& kept,
             FunctionRef<void(const IdRange& units, ID copy)> copied) {
  const Engine& source = engine_of(const_cast<Doc&>(from));
  Engine& target = engine_of(to);
  // Pairs of an old type and its copy. Types nest as deep as an update says, hence no recursion.
  std::vector<std::pair<TypeIndex, TypeIndex>> waiting;
  for (const TypeIndex index : source.roots()) {
    const TypeState& root = source.type(index);
    SYNCLINE_CHECK(to.root(root.name, root.type_kind).ok(), "the new document has no roots yet");
    waiting.emplace_back(index, target.root(root.name).index);
  }
  keep_structs(from, to, kept);
  const StateVector same = to.state_vector();
  for (const auto& [client, clock] : same.clocks())
    all_parts(to, IdRange{client, 0, clock}, [&](const UnitView* unit, const IdRange& part) {
      if (!unit->deleted && !unit->is_gc()) copied(part, {part.client, part.clock});
      return true;
    });

  target.change([&](RunningTransaction& transaction) {
    // Returns the item of `to` that ends like `ref`. If it is not there yet, it goes to `spot`.
    const auto copy = [&](Ref ref, const Engine::Spot& spot) {
      const Item& old = source.store[ref];
      const IdRange units = source.store.range_of(old);
      Ref made = kNone;
      if (old.deleted) {
        made = target.new_item(spot);
        target.store.set_content(target.store[made], StructKind::kDeleted, 1, {});
        target.integrate(transaction, made);
        return made;
      }
      if (const Clock last = old.end() - 1; last < same.get(units.client)) {
        made = target.store.find(target.store.index_of(units.client), last);
        target.cut_behind(transaction, made, last);
      } else {
        made = target.new_item(spot);
        copy_content(source, old, target, target.store[made]);
        target.integrate(transaction, made);
        copied(units, target.store.id_of(target.store[made]));
      }
      if (old.kind == StructKind::kType)
        waiting.emplace_back(old.content(), target.store[made].content());
      return made;
    };
    for (std::size_t next = 0; next < waiting.size(); ++next) {
      const auto [old_type, new_type] = waiting[next];
      const TypeState& type = source.type(old_type);
      Ref left = kNone;
      for (Ref ref = type.first; ref != kNone; ref = source.store[ref].right) {
        const Item& old = source.store[ref];
        if (old.deleted && !splits_kept_pair(source.store, old, same)) continue;
        const Ref right = left == kNone ? target.type(new_type).first : target.store[left].right;
        left = copy(ref, {new_type, kNone, left, right});
      }
      for (const KeyMap::Entry& entry : type.map.entries()) {
        if (source.store[entry.item].deleted) continue;
        const KeyIndex key = target.intern_key(source.key_text(entry.key));
        copy(entry.item, {new_type, key, target.type(new_type).map.get(key), kNone});
      }
    }
  });
}

std::size_t count_tombstones(const Doc& doc, ClientId client, Clock end) {
  std::size_t count = 0;
  all_parts(doc, IdRange{client, 0, end}, [&count](const UnitView* unit, const IdRange&) {
    if (unit != nullptr && (unit->deleted || unit->is_gc())) ++count;
    return true;
  });
  return count;
}

Usage usage_of(const Doc& doc) {
  const Engine& engine = engine_of(const_cast<Doc&>(doc));
  Usage usage;
  for (const auto& [id, index] : engine.store.clients()) {
    const Client& client = engine.store.client(index);
    usage.content_bytes +=
        client.text.size() - client.text_wasted + client.values.bytes() - client.values_wasted;
  }
  std::vector<bool> has_content;
  engine.store.items().each([&](const Item& item) {
    if (item.deleted) {
      usage.tombstone_bytes += sizeof(Item);
    } else if (!item.is_gc()) {  // A free slot reads as a live GC.
      usage.content_bytes += encoded_overhead(engine, item);
      if (item.client() >= has_content.size()) has_content.resize(item.client() + std::size_t{1});
      has_content[item.client()] = true;
    }
  });
  usage.dead_clients = engine.store.clients().size() -
                       static_cast<std::size_t>(std::ranges::count(has_content, true));
  return usage;
}

}  // namespace syncline::crdt
