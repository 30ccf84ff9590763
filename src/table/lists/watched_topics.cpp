#include "table/lists/watched_topics.hpp"

#include <optional>

namespace syncline::table {

Handle WatchedTopics::watch(const std::string& glob, std::vector<std::string> only,
                            ListRounds* list) {
  const auto [known, is_new] = numbers_.try_emplace({glob, std::move(only)}, last_number_ + 1);
  const std::uint64_t number = known->second;
  if (is_new) topics_.emplace(++last_number_, Topic{known->first});
  Topic& topic = topics_.at(number);
  topic.lists.insert(list);
  if (is_new) register_topic(number);
  return Handle(scope_.bind([this, number, list] { unwatch(number, list); }));
}

void WatchedTopics::unwatch(std::uint64_t number, ListRounds* list) {
  Topic& topic = topics_.at(number);
  topic.lists.erase(topic.lists.find(list));
  if (!topic.lists.empty()) return;
  numbers_.erase(topic.key);
  topics_.erase(number);
  for (const bus::Address& table : all_tables(bus_))
    send_internal(bus_, table, UnwatchTopic{number});
}

const std::string* WatchedTopics::pass_on(const TopicChanged& notice) {
  const auto found = topics_.find(notice.topic);
  if (found == topics_.end()) return nullptr;
  Topic& topic = found->second;
  std::optional<stored::Head> timed;
  if (notice.depends_on_time)
    if (Result<stored::Head> head = stored::Head::decode(notice.head); head.ok())
      timed = *std::move(head);
  for (ListRounds* const list : topic.lists) {
    if (list == nullptr) continue;
    list->touch(notice.url);
    if (timed && reads_by_time(*timed, list->caller())) list->watch_clock();
  }
  return &topic.key.first;
}

void WatchedTopics::register_all() {
  for (const auto& [number, topic] : topics_) register_topic(number);
}

void WatchedTopics::register_topic(std::uint64_t number) {
  const Key key = topics_.at(number).key;
  for (const bus::Address& table : all_tables(bus_))
    send_internal(bus_, table, WatchTopic{number, key.first, key.second});
}

}  // namespace syncline::table
