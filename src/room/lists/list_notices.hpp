// ListNotices: tells live lists about the changes of one room that concern them, once those are
// durable.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "room/lists/list_topics.hpp"
#include "room/services.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor.
class ListNotices {
 public:
  /// Both must outlive it.
  ListNotices(const RoomServices& room, const ListTopics& topics)
      : room_(room), topics_(topics), seq_(room.state.seq), stored_(room.state.stored) {}

  /// Notes that the object was created or deleted, or that its rights have changed.
  void entry_changed() { entry_changed_ = true; }
  /// Notes that a query has read the object, and may cache what it got.
  void note_read() { is_read_ = true; }
  /// Queues the notices for what has happened since the last call. REQUIRES: no job is running.
  void publish() {
    if (entry_changed_ || seq_ != room_.state.seq || stored_ != room_.state.stored)
      publish_changes();
  }

 private:
  void publish_changes();
  /// Sends a notice to each matching topic that is not `told`, once the changes are durable.
  void notify_others(std::vector<ListTopics::Topic> told, Bytes head);
  /// Whether an update after number `after` may have changed the topic's selection.
  bool concerns(const ListTopics::Topic& topic, std::uint64_t after) const;

  const RoomServices& room_;
  const ListTopics& topics_;
  std::uint64_t seq_;
  bool stored_;
  bool entry_changed_ = false;
  /// Whether a query may have read the object since the last notice, perhaps before this load.
  bool is_read_ = true;
  /// The sights for which the room has masked every update after `seq_`.
  std::map<ListTopics::Topic, std::shared_ptr<const access::Sight>> sights_;
};

}  // namespace syncline::room
