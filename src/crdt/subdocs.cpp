// Tracks the subdocuments that a document names. An item holds only their guid and options.
#include "crdt/engine.hpp"

namespace syncline::crdt {

Subdoc Engine::subdoc_of(const Item& item) const {
  const Content& content = store.box(item);
  return {content.text, content.values[0], store.id_of(item)};
}

std::vector<Subdoc> Engine::subdocs() const {
  std::vector<Subdoc> result;
  for (const ID id : *subdocs_) {
    const ClientIndex of = store.index_of(id.client);
    if (of == kNone || id.clock >= store.client(of).end) continue;
    const Item& item = store[store.find(of, id.clock)];
    if (item.kind == StructKind::kDoc && !item.deleted) result.push_back(subdoc_of(item));
  }
  return result;
}

void Engine::add_subdoc(const Item& item) { subdocs_.make().insert(store.id_of(item)); }

void Engine::remove_subdoc(RunningTransaction& transaction, const Item& item) {
  if (!transaction.adds(item)) ++transaction.subdocs_removed;
  subdocs_.make().erase(store.id_of(item));
}

}  // namespace syncline::crdt
