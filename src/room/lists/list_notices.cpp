#include "room/lists/list_notices.hpp"

#include <algorithm>
#include <utility>

namespace syncline::room {

void ListNotices::publish_changes() {
  const std::uint64_t after = std::exchange(seq_, room_.state.seq);
  // A room that Yjs clients have opened becomes an object with its first write.
  const bool is_new = std::exchange(stored_, room_.state.stored) != room_.state.stored;
  const bool concerns_all = std::exchange(entry_changed_, false) || is_new;
  const bool was_read = std::exchange(is_read_, false);
  // A list that opens before the change is durable may not find it in the storage.
  if (concerns_all) notify_others({}, timed_head(room_.state.head));
  const std::vector<ListTopics::Topic> matching = topics_.matching(room_.url());
  // A query that opens before then may find the old values in a cache, also on a hub whose topics
  // have yet to arrive.
  if (!concerns_all && was_read) notify_others(matching, {});
  if (matching.empty()) return sights_.clear();
  // The directory tells a list about all rules but those that a subdocument inherits.
  const Bytes inherited = room_.state.head.parent ? timed_head(room_.state.head) : Bytes();
  decltype(sights_) sights;
  for (const ListTopics::Topic& topic : matching) {
    // A job delays notify_others(), but a cache must hear of new rights with their author's answer.
    if (topic->follows_reads ? was_read || concerns_all : !concerns_all && concerns(topic, after))
      room_.log.outputs().push(topics_.notice(*topic, room_.url(), inherited));
    if (auto known = sights_.extract(topic))
      sights.insert(std::move(known));
    else if (topic->selection)
      sights.emplace(topic, room_.views.share(topic->selection));
  }
  sights_ = std::move(sights);
}

void ListNotices::notify_others(std::vector<ListTopics::Topic> told, Bytes head) {
  std::ranges::sort(told);
  room_.when_durable([this, told = std::move(told), head = std::move(head)] {
    for (const ListTopics::Topic& topic : topics_.matching(room_.url()))
      if (!std::ranges::binary_search(told, topic))
        room_.subscribers.send(topics_.notice(*topic, room_.url(), head));
  });
}

bool ListNotices::concerns(const ListTopics::Topic& topic, std::uint64_t after) const {
  if (!topic->selection) return false;
  const auto sight = sights_.find(topic);
  const stored::Tail& tail = room_.state.tail;
  if (sight == sights_.end() || after < tail.after()) return true;
  return std::ranges::any_of(tail.since(after), [&](const stored::TailEntry& entry) {
    const stored::MaskedUpdate* const masked = entry.masked_for(sight->second.get());
    return masked == nullptr || !masked->is_blank;
  });
}

}  // namespace syncline::room
