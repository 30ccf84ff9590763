// Awareness: the engine's, driven by the program instead of a timer.
#include "crdt/awareness.hpp"

#include "crdt/awareness_codec.hpp"
#include "doc/access.hpp"

namespace syncline::doc {

struct Awareness::Impl final : syncline::Clock {
  Impl(std::uint64_t client, Awareness::Clock function)
      : read_clock(std::move(function)), awareness(client, *this) {}

  Duration now() const override { return read_clock().time_since_epoch(); }
  /// Awareness does not use the time of day.
  std::int64_t wall_ms() const override { return 0; }

  static crdt::Awareness& of(const std::unique_ptr<Impl>& impl) {
    if (impl == nullptr) internal::throw_gone("the awareness was moved from");
    return impl->awareness;
  }

  const Awareness::Clock read_clock;
  crdt::Awareness awareness;
};

Awareness::Awareness(std::uint64_t client_id, Clock clock)
    : impl_(std::make_unique<Impl>(client_id, std::move(clock))) {}

Awareness::~Awareness() = default;
Awareness::Awareness(Awareness&& other) noexcept = default;
Awareness& Awareness::operator=(Awareness&& other) noexcept = default;

Value Awareness::local_state() const {
  const Value* const state = Impl::of(impl_).local_state();
  return state != nullptr ? *state : Value();
}

void Awareness::set_local_state(Value state) {
  if (state.is_undefined()) state = nullptr;
  internal::check_depth(state);
  if (const std::size_t bytes = state.to_json().size(); bytes > crdt::kPresenceStateBytes)
    throw Error(Code::kTooLarge, "an awareness state of " + std::to_string(bytes) +
                                     " bytes exceeds the limit of " +
                                     std::to_string(crdt::kPresenceStateBytes));
  Impl::of(impl_).set_local_state(std::move(state));
}

std::vector<std::pair<std::uint64_t, Value>> Awareness::states() const {
  const auto& all = Impl::of(impl_).states();
  return {all.begin(), all.end()};
}

Bytes Awareness::encode_update() const { return Impl::of(impl_).encode_update(); }

void Awareness::apply_update(ByteView update, const Value& origin) {
  Impl::of(impl_).apply_update(update, origin).or_throw();
}

void Awareness::remove(const std::vector<std::uint64_t>& clients, const Value& origin) {
  Impl::of(impl_).remove_states(clients, origin);
}

void Awareness::tick() { Impl::of(impl_).check(); }

Handle Awareness::on_change(Callback<void(const AwarenessEvent&)> listener) {
  return Impl::of(impl_).on_change(
      [listener = std::move(listener)](const crdt::AwarenessChange& change, const Value& origin) {
        listener({change.added, change.updated, change.removed, origin});
      });
}

Handle Awareness::on_update(Callback<void(const Bytes&, const Value&)> listener) {
  crdt::Awareness& awareness = Impl::of(impl_);
  return awareness.on_update([&awareness, listener = std::move(listener)](
                                 const crdt::AwarenessChange& change, const Value& origin) {
    std::vector<crdt::ClientId> clients = change.added;
    clients.insert(clients.end(), change.updated.begin(), change.updated.end());
    clients.insert(clients.end(), change.removed.begin(), change.removed.end());
    listener(awareness.encode_update(clients), origin);
  });
}

}  // namespace syncline::doc
