// Awareness: who else is here and what they are doing (name, cursor, selection), the client's side
// of y-protocols' awareness (source: awareness.js 1.0).
//
// Each client has one state, a JSON object, and a clock that grows with it; states are sent whole,
// never stored, and forgotten when nothing was heard of them for half a minute. Bytes in, bytes
// out: whoever owns one sends what on_update names and hands it what arrives. The hub's side, with
// owners, is room/members/presence.hpp; the bytes are the same.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/executor.hpp"
#include "base/result.hpp"
#include "crdt/id.hpp"
#include "crdt/listeners.hpp"
#include "syncline/value.hpp"

namespace syncline::crdt {

/// Whose states changed.
struct AwarenessChange {
  std::vector<ClientId> added;
  std::vector<ClientId> updated;
  std::vector<ClientId> removed;

  bool empty() const { return added.empty() && updated.empty() && removed.empty(); }
  friend bool operator==(const AwarenessChange&, const AwarenessChange&) = default;
};

/// Thread: its executor. Not copyable.
class Awareness {
 public:
  /// Hears of a change and where it came from: "local" for this client's own, "timeout" for states
  /// that went silent, else what apply_update or remove_states were given.
  using Listener = std::function<void(const AwarenessChange& change, const Value& origin)>;

  /// Begins with the empty object as its own state. REQUIRES: executor and clock outlive it.
  Awareness(ClientId client, Executor& executor, const syncline::Clock& clock);
  /// The same without a timer: the owner calls check().
  Awareness(ClientId client, const syncline::Clock& clock);
  Awareness(const Awareness&) = delete;
  Awareness& operator=(const Awareness&) = delete;

  ClientId client() const { return client_; }
  /// This client's state; nullptr where it has none.
  const Value* local_state() const;
  /// Null takes the state away: send that before leaving.
  void set_local_state(Value state);

  /// Everybody's states, this client's included.
  const std::map<ClientId, Value>& states() const { return states_; }

  /// Takes what another client or the server sent. On error (kMalformed) nothing changed.
  Result<void> apply_update(ByteView update, const Value& origin);
  /// The states of these clients, null for those that left; those never heard of are left out.
  Bytes encode_update(std::span<const ClientId> clients) const;
  /// Everybody's states.
  Bytes encode_update() const;
  /// Takes these for gone, for instance when the connection they came through closed.
  void remove_states(std::span<const ClientId> clients, const Value& origin);
  /// The same for other clients, which may return with the clocks that they had.
  void forget(std::span<const ClientId> clients, const Value& origin);

  /// Renews the own state, takes silent ones away.
  void check();

  /// Calls `listener` when a state became another.
  Handle on_change(Listener listener) { return changes_.add(std::move(listener)); }
  /// Whether a listener of on_change is left.
  bool watched() const { return !changes_.empty(); }
  /// Calls `listener` also when a state was only renewed: what is to be sent on. After on_change.
  Handle on_update(Listener listener) { return updates_.add(std::move(listener)); }

 private:
  struct Heard {
    std::uint64_t clock = 0;
    Duration at{};
  };

  void check_later(Executor& executor);
  /// `renewed`: those of `change.updated` whose state is the same.
  void tell(const AwarenessChange& change, const std::vector<ClientId>& renewed,
            const Value& origin);
  void forget_some();

  ClientId client_;
  const syncline::Clock& clock_;
  std::map<ClientId, Value> states_;
  /// Also of those that left: what arrives late is old.
  std::map<ClientId, Heard> heard_;
  Listeners<const AwarenessChange&, const Value&> changes_;
  Listeners<const AwarenessChange&, const Value&> updates_;
  Handle checking_;
};

}  // namespace syncline::crdt
