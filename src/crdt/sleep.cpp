// Documents that were stored: written, read back, and asleep until their structs are asked for.
#include <algorithm>

#include "base/check.hpp"
#include "crdt/engine.hpp"
#include "crdt/stored_state.hpp"
#include "crdt/update_stream.hpp"

namespace syncline::crdt {

Bytes Engine::encode_stored() const {
  std::vector<std::string> texts;
  texts.reserve(roots_.size());
  std::vector<RootText> roots;
  for (const TypeIndex index : roots_) {
    const TypeState& root = type(index);
    if (root.length == 0) continue;
    texts.push_back(text_of(root));
    roots.push_back({root.name, root.length, texts.back()});
  }
  // Whoever was opened first: the bytes are the same.
  std::sort(roots.begin(), roots.end(),
            [](const RootText& a, const RootText& b) { return a.root < b.root; });
  Bytes content =
      write_stored_content(store.state_vector(), roots, gather_state(UpdateFormat::kV2));
  texts.clear();
  return seal_stored_state(std::move(content));
}

Bytes Engine::encode_asleep_v1() const {
  const Result<Bytes> update = asleep->update();
  SYNCLINE_CHECK(update.ok(), "a stored document whose checksums are right was written here");
  return convert_own_state_v2_to_v1(*update);
}

Result<void> Engine::load_stored(ByteView bytes) {
  const bool unheard = callbacks == nullptr && update_listeners.empty() &&
                       update_v2_listeners->empty() &&
                       std::all_of(roots_.begin(), roots_.end(),
                                   [&](TypeIndex index) { return unobserved(type(index)); });
  SYNCLINE_CHECK(
      unheard && !in_transaction() && !asleep && store.items().size() == 0 && !has_pending(),
      "a stored document is loaded into an empty one that nobody observes");
  SYNCLINE_TRY_ASSIGN(stored, StoredState::read(bytes));
  asleep = std::make_unique<const StoredState>(std::move(stored));
  unused_ = nullptr;
  // It is to find out now that its client id is taken, as with any update.
  if (asleep->state_vector().get(client) > 0) wake();
  return {};
}

void Engine::wake() {
  const std::unique_ptr<const StoredState> stored = std::move(asleep);
  // Roots that were opened meanwhile are opened once their content is there, so that nothing
  // depends on when that was.
  std::vector<TypeKind> kinds;
  for (const TypeIndex index : roots_) {
    kinds.push_back(std::exchange(type(index).type_kind, TypeKind::kUntyped));
  }
  if (!load_shrinking(*stored)) {
    const Result<Bytes> update = stored->update();
    // What came in many updates may be past what one may hold.
    SYNCLINE_CHECK(
        update.ok() && apply(*update, UpdateFormat::kV2, {}, Relay::kNo, wire::Bounds::kOwn).ok(),
        "a stored document whose checksums are right is one that was written here");
  }
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (kinds[i] != TypeKind::kUntyped) type(roots_[i]).open(kinds[i]);
  }
}

}  // namespace syncline::crdt
