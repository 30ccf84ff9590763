// WatchedTopics: registers the topics of a hub's lists with every room table, on this hub and on
// others, and passes the tables' notices on to the lists.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "table/internal.hpp"
#include "table/lists/list_rounds.hpp"

namespace syncline::table {

/// Part of LiveLists. Identity. Thread: the executor of its bus.
class WatchedTopics {
 public:
  /// `bus` must outlive it.
  explicit WatchedTopics(bus::Bus& bus) : bus_(bus) {}

  /// Keeps the topic registered until the handle ends. `list`, if any, is touched by its notices.
  /// A request that the directory makes afterwards reaches each table behind the registration.
  Handle watch(const std::string& glob, std::vector<std::string> only, ListRounds* list);
  /// Returns the glob of the notice's topic, or null if that has ended.
  const std::string* pass_on(const TopicChanged& notice);
  /// For hubs that have joined the cluster.
  void register_all();
  /// Handles that end later send nothing.
  void close() { scope_.close(); }

 private:
  /// A glob, and the selected paths.
  using Key = std::pair<std::string, std::vector<std::string>>;
  struct Topic {
    Key key;
    /// Null stands for a cache.
    std::multiset<ListRounds*> lists = {};
  };

  void register_topic(std::uint64_t number);
  void unwatch(std::uint64_t number, ListRounds* list);

  bus::Bus& bus_;
  std::map<std::uint64_t, Topic> topics_;
  std::map<Key, std::uint64_t> numbers_;
  std::uint64_t last_number_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::table
