// The awareness protocol of y-protocols, which shares names and cursors. Include syncline/doc.hpp.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/doc_types.hpp"

namespace syncline::doc {

/// The clients whose states changed.
struct AwarenessEvent {
  std::vector<std::uint64_t> added;
  std::vector<std::uint64_t> updated;
  std::vector<std::uint64_t> removed;
  /// "local", "timeout", or the value that was passed to apply_update() or remove().
  Value origin;
};

/// One JSON state for each client. States are sent whole and are not part of the document.
/// Movable; calls on a moved-from one throw kGone. Thread: one at a time.
class Awareness {
 public:
  using Clock = std::function<std::chrono::steady_clock::time_point()>;

  /// Starts with an empty object as the local state. Pass Doc::client_id(), which editors expect.
  explicit Awareness(std::uint64_t client_id, Clock clock = std::chrono::steady_clock::now);
  ~Awareness();
  Awareness(Awareness&& other) noexcept;
  Awareness& operator=(Awareness&& other) noexcept;

  /// Returns null if there is none.
  Value local_state() const;
  /// Null tells the others that this client has left. Throws kTooLarge above 64 KiB of JSON.
  void set_local_state(Value state);
  /// Returns all states, including the local one, by ascending client ID.
  std::vector<std::pair<std::uint64_t, Value>> states() const;

  /// Encodes all states, for a peer that has just connected.
  Bytes encode_update() const;
  /// Throws kMalformed, and changes nothing then.
  void apply_update(ByteView update, const Value& origin = {});
  /// Removes the states of clients whose connection has closed.
  void remove(const std::vector<std::uint64_t>& clients, const Value& origin = {});
  /// Renews the local state every 15 s, and removes states that were not renewed for 30 s. Call it
  /// every few seconds.
  void tick();

  /// Calls `listener` when a state has changed.
  Handle on_change(Callback<void(const AwarenessEvent&)> listener);
  /// Calls `listener` with an update to send, for every change and renewal.
  Handle on_update(Callback<void(const Bytes& update, const Value& origin)> listener);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace syncline::doc
