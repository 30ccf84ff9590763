// RoomEvents: what a room tells the table that holds it. It includes none of the room's parts.
#pragma once

#include <string>
#include <vector>

#include "room/members/invitations.hpp"
#include "room/subdocuments.hpp"

namespace syncline::room {

class ListTopics;
class Room;
struct RoomServices;

/// Hears of a room's life. None of these may destroy the room before it returns.
class RoomEvents {
 public:
  virtual ~RoomEvents() = default;
  /// Nobody is subscribed and nothing is under way (any more).
  virtual void on_idle(Room& room) = 0;
  /// The log failed: what is in memory is ahead of it and must be forgotten. Everybody was told.
  virtual void on_failed(Room& room, const Error& error) = 0;
  /// The object was deleted, durably. Everybody was told.
  virtual void on_deleted(Room& room) = 0;
  /// An unwritten Yjs room gives way to an object that is being created.
  virtual void on_replaced(Room& room) = 0;
  /// Someone was invited, offered the object, or said no to, durably.
  virtual void on_notice(const std::string& identity, const Notice& notice) = 0;
  /// What someone was asked or told is over, durably.
  virtual void on_notice_over(const std::string& identity, const Notice& notice) = 0;
  /// The rooms of these subdocuments are to have its rights, unless they are somebody's own.
  /// `by`: who names them there.
  virtual void on_subdocuments(const Room& room, const std::vector<std::string>& urls,
                               const Namer& by) = 0;
  /// It has other rights, and so have its subdocuments.
  virtual void on_rights(const Room& room) = 0;
  /// A bus::Maintain has passed the gate.
  virtual void on_maintenance(const RoomServices& room, const bus::Message& message) = 0;
  /// The live lists that want to hear of changes. They outlive the room.
  virtual ListTopics& list_topics() = 0;
};

}  // namespace syncline::room
