// TableLists: what lists need of one room table. That is its objects that are not durable, which
// the storage cannot list, and notices of changes for live lists.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "room/lists/list_topics.hpp"
#include "room/ports.hpp"
#include "table/internal.hpp"

namespace syncline::table {

/// Part of a RoomTable. Identity. Thread: the executor of its ports.
class TableLists {
 public:
  /// `ports` must outlive it.
  explicit TableLists(const room::Ports& ports);

  room::ListTopics& topics() { return topics_; }

  /// `head` must stay valid until remove_volatile().
  void add_volatile(const stored::Head& head) { volatile_[head.url] = &head; }
  void remove_volatile(const std::string& url) { volatile_.erase(url); }

  /// Handles ListVolatile, WatchTopic and UnwatchTopic. Returns false for another message.
  bool receive(const bus::Message& message, bool is_closing);

 private:
  std::vector<const stored::Head*> volatile_heads(const std::string& glob) const;
  VolatileListed list_volatile(const ListVolatile& request) const;

  const room::Ports& ports_;
  room::ListTopics topics_;
  std::map<std::string, const stored::Head*> volatile_;
};

}  // namespace syncline::table
