#include "crdt/rollback.hpp"

#include "crdt/engine.hpp"
#include "crdt/succession.hpp"
#include "crdt/wire.hpp"

namespace syncline::crdt {
namespace {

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
  engine.options.cleanup = false;
  Update state = engine_of(doc_).extract(before);
  for (const auto& [id, value] : overwritten_) restore(state, id, value);
  engine.apply(std::move(state), {}, Relay::kNo);
  if (engine_of(doc_).undo_managers > 0) carry_kept_content({doc_, *copy});
  engine.copy_pending(engine_of(doc_));
  engine.options = doc_.options();
  engine.set_client(doc_.client());
  return copy;
}

}  // namespace syncline::crdt
