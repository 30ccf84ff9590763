// The state behind a public Doc, and the conversion between public handles and the engine's types.
#pragma once

#include <limits>
#include <memory>

#include "crdt/engine.hpp"
#include "syncline/doc.hpp"

namespace syncline::doc::internal {

/// Shared by a Doc and its handles. It outlives the document, so that handles can tell.
struct State : std::enable_shared_from_this<State> {
  /// Null once the Doc is destroyed.
  std::unique_ptr<crdt::Doc> doc;
  /// The document's engine, for the calls of every keystroke.
  crdt::Engine* engine = nullptr;
  /// Called just before the document is destroyed.
  crdt::Listeners<> closing;
};

[[noreturn]] void throw_gone(const char* message);
/// Throws kTooLarge for a value that no peer could decode.
void check_depth(const Value& value);
/// Throws kConflict "inside" in a transaction. `action` names the call.
void require_no_transaction(crdt::Doc& doc, const char* action);
/// Decodes a snapshot for reading `doc`. Throws as Doc::restore.
crdt::Snapshot readable_snapshot(crdt::Doc& doc, const Snapshot& snapshot);
Kind public_kind(crdt::TypeKind kind);
/// An empty type of that kind.
crdt::NewType new_type(Kind kind);

struct Access {
  static constexpr std::uint32_t kRootSlot = std::numeric_limits<std::uint32_t>::max();

  static State& state(const SharedType& handle) { return *handle.state_; }

  /// Returns nullptr if the type is gone. This runs for every keystroke, so it must not make the
  /// engine catch up with deferred typing, as crdt::state_of does.
  static crdt::SharedType* find(const SharedType& handle) {
    if (handle.state_->doc == nullptr) return nullptr;
    if (handle.slot_ == kRootSlot) return static_cast<crdt::SharedType*>(handle.type_);
    crdt::Engine& engine = *static_cast<crdt::Engine*>(handle.type_);
    crdt::TypeState* const type = engine.find_type(handle.slot_);
    const bool same = type != nullptr && type->holder_id == crdt::ID{handle.client_, handle.clock_};
    return same && !engine.is_deleted(*type) ? type : nullptr;
  }

  static crdt::SharedType& get(const SharedType& handle) {
    crdt::SharedType* const type = find(handle);
    if (type == nullptr) [[unlikely]]
      throw_gone("the shared type was deleted, or its document was destroyed");
    return *type;
  }

  static SharedType wrap(State& state, crdt::SharedType& type) {
    const crdt::TypeState& inside = crdt::as_it_is(type);
    SharedType handle;
    handle.state_ = state.shared_from_this();
    handle.type_ = inside.is_root() ? static_cast<void*>(&type) : &inside.engine;
    handle.slot_ = inside.is_root() ? kRootSlot : inside.index;
    handle.client_ = inside.holder_id.client;
    handle.clock_ = inside.holder_id.clock;
    return handle;
  }

  static Element wrap(State& state, const crdt::Element& element) {
    const auto* type = std::get_if<crdt::SharedType*>(&element);
    return type != nullptr ? Element(wrap(state, **type)) : Element(crdt::to_json(element));
  }
};

}  // namespace syncline::doc::internal
