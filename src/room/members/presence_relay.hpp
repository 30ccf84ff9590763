// PresenceRelay: passes awareness states and events to a room's subscribers. Neither is stored.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/seldom.hpp"
#include "room/members/presence.hpp"
#include "room/members/presence_batch.hpp"
#include "room/services.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor, inside a turn.
class PresenceRelay {
 public:
  /// `room` must outlive it.
  explicit PresenceRelay(const RoomServices& room) : room_(room) {}

  const Presence& states() const { return *presence_; }

  void receive(const bus::Message& message, const bus::Presence& frame);
  void receive(const bus::Message& message, const bus::Event& event);
  /// Sends all states to `member`.
  void send_to(const Member& member) const;
  /// Removes the states of a session that has left.
  void remove(const bus::Address& session);

  // For a replicator. The other host `identity` holds its states as a session does.
  void add_remote(const std::string& identity, std::span<const crdt::PresenceState> states);
  void remove_remote(const std::string& identity);
  void relay_remote(bus::Event event);

 private:
  /// Adds changes to the batch that is relayed at the end of the executor's turn.
  void relay(const bus::Address& sender, std::vector<crdt::PresenceState> changed);
  void flush();

  const RoomServices& room_;
  Seldom<Presence> presence_;
  /// Null if there is nothing to relay.
  std::unique_ptr<PresenceBatch> batch_;
};

}  // namespace syncline::room
