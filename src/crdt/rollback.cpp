#include "crdt/rollback.hpp"

#include "crdt/engine.hpp"
#include "crdt/wire.hpp"

namespace syncline::crdt {
namespace {

/// Repeats the marks that undo has left on the items of `from`, as far as `to` has them.
void copy_undo_marks(const Engine& from, Engine& to) {
  to.change([&](RunningTransaction& transaction) {
    for (const auto& [id, index] : from.store.clients()) {
      const StructList& structs = from.store.client(index).structs;
      const Clock end = to.store.state(id);
      structs.each(structs.first(), [&, own = to.store.index_of(id)](Ref ref) {
        const Item& item = from.store[ref];
        if (item.clock() >= end) return false;
        if (!item.keep && !item.redone) return true;
        if (item.end() < end) to.clean_start(transaction, own, item.end());
        const Ref same = to.clean_start(transaction, own, item.clock());
        to.store[same].keep = item.keep;
        if (item.redone) {
          const ID copy = from.store.id_of(from.redone_of(ref));
          to.note_redone(same, {to.store.index_of(copy.client), copy.clock});
        }
        return true;
      });
    }
  });
}

/// Gives back its `value` to the unit `id`, which ends a run of tombstones and its client's units.
void restore(Update& update, ID id, const Value& value) {
  std::vector<Struct>& structs = update.structs.at(id.client);
  if (const std::uint64_t earlier = structs.back().length - 1; earlier > 0) {
    Struct unit = structs.back();
    wire::drop_front(unit, earlier);
    wire::drop_back(structs.back(), 1);
    structs.push_back(std::move(unit));
  }
  structs.back().kind = StructKind::kAny;
  structs.back().set_values({value});
}

}  // namespace

Rollback::Rollback(Doc& doc) : doc_(doc) {
  Engine& engine = engine_of(doc);
  engine.overwritten = &overwritten_;
  // The caret would go on erasing in place.
  engine.typing.forget_caret();
  open_ = &engine.open();
}

void Rollback::close() {
  Engine& engine = engine_of(doc_);
  engine.overwritten = nullptr;
  engine.close();
}

std::unique_ptr<Doc> Rollback::earlier_copy() const {
  engine_of(doc_).settle();
  const Transaction& open = *open_;
  if (open.deletes().empty() && open.before() == doc_.state_vector()) return nullptr;
  Snapshot before = doc_.snapshot();
  before.state = open.before();
  for (const auto& [client, ranges] : open.deletes().ranges())
    for (const IdSet::Range& range : ranges)
      before.deletes.remove(client, range.clock, range.length);

  auto copy = std::make_unique<Doc>(doc_.options());
  Engine& engine = engine_of(*copy);
  // What is deleted and still has content is kept for undo.
  engine.options.gc = false;
  engine.options.cleanup = false;
  Update state = engine_of(doc_).extract(before);
  for (const auto& [id, value] : overwritten_) restore(state, id, value);
  engine.apply(std::move(state), {}, Relay::kNo);
  copy_undo_marks(engine_of(doc_), engine);
  engine.options = doc_.options();
  engine.set_client(doc_.client());
  return copy;
}

}  // namespace syncline::crdt
