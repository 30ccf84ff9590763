#include "room/lists/list_notices.hpp"

#include <algorithm>
#include <utility>

namespace syncline::room {

void ListNotices::publish_changes() {
  const std::uint64_t after = std::exchange(seq_, room_.state.seq);
  // A room that Yjs clients have opened becomes an object with its first write.
  const bool is_new = std::exchange(stored_, room_.state.stored) != room_.state.stored;
  const bool concerns_all = std::exchange(entry_changed_, false) || is_new;
  // A list that opens before the change is durable may not find it in the storage.
  if (concerns_all)
    room_.when_durable([this, head = timed_head(room_.state.head)] {
      for (const ListTopics::Topic& topic : topics_.matching(room_.url()))
        room_.subscribers.send(topics_.notice(*topic, room_.url(), head));
    });
  if (topics_.empty()) return sights_.clear();
  // The directory tells a list about all rules but those that a subdocument inherits.
  const Bytes inherited = room_.state.head.parent ? timed_head(room_.state.head) : Bytes();
  decltype(sights_) sights;
  for (const ListTopics::Topic& topic : topics_.matching(room_.url())) {
    if (!concerns_all && concerns(topic, after))
      room_.log.outputs().push(topics_.notice(*topic, room_.url(), inherited));
    if (auto known = sights_.extract(topic))
      sights.insert(std::move(known));
    else if (topic->selection)
      sights.emplace(topic, room_.views.share(topic->selection));
  }
  sights_ = std::move(sights);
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
