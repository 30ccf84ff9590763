#include "stored/event_outbox.hpp"

#include <algorithm>
#include <utility>

#include "stored/object_state.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {
namespace {

/// 128 random bits as text.
std::string draw_event_id(Random& random) {
  std::string id = draw_incarnation(random);
  return id += draw_incarnation(random);
}

bool merge_change(OutboxEvent& event, const std::string& author, std::int64_t time_ms) {
  event.time_ms = time_ms;
  if (event.authors.size() >= kEventAuthors || std::ranges::count(event.authors, author) > 0)
    return false;
  event.authors.push_back(author);
  return true;
}

}  // namespace

const OutboxEvent* EventOutbox::front(ReceiverId receiver) const {
  const auto found = std::ranges::find(events_, receiver, &OutboxEvent::receiver);
  return found == events_.end() ? nullptr : &*found;
}

bool EventOutbox::add(ReceiverId receiver, EventKind kind, const std::string& author,
                      std::int64_t time_ms, Random& random) {
  std::size_t count = 0;
  for (OutboxEvent& event : events_) {
    if (event.receiver != receiver) continue;
    ++count;
    if (!event.open()) continue;
    if (kind == EventKind::kChanged) return merge_change(event, author, time_ms);
    event.id = draw_event_id(random);
  }
  if (count >= kEventsPerReceiver)
    events_.erase(std::ranges::find(events_, receiver, &OutboxEvent::receiver));
  OutboxEvent event{.receiver = receiver, .kind = kind, .time_ms = time_ms, .authors = {author}};
  if (kind != EventKind::kChanged) event.id = draw_event_id(random);
  events_.push_back(std::move(event));
  return true;
}

bool EventOutbox::seal_front(ReceiverId receiver, Random& random) {
  const auto found = std::ranges::find(events_, receiver, &OutboxEvent::receiver);
  if (found == events_.end() || !found->open()) return false;
  found->id = draw_event_id(random);
  return true;
}

bool EventOutbox::remove(const std::string& id) {
  const auto found = std::ranges::find(events_, id, &OutboxEvent::id);
  if (found == events_.end()) return false;
  events_.erase(found);
  return true;
}

void EventOutbox::rename(const std::string& from, const std::string& to) {
  for (OutboxEvent& event : events_) std::ranges::replace(event.authors, from, to);
}

void EventOutbox::extend_to(std::int64_t time_ms) {
  for (OutboxEvent& event : events_)
    if (event.open()) event.time_ms = std::max(event.time_ms, time_ms);
}

void EventOutbox::write(encoding::Writer& writer) const {
  writer.var_uint(events_.size());
  for (const OutboxEvent& event : events_) {
    writer.var_uint(event.receiver);
    writer.u8(static_cast<std::uint8_t>(event.kind));
    writer.var_string(event.id);
    writer.var_uint(static_cast<std::uint64_t>(std::max<std::int64_t>(event.time_ms, 0)));
    writer.var_uint(event.authors.size());
    for (const std::string& author : event.authors) writer.var_string(author);
  }
}

EventOutbox EventOutbox::read(encoding::Reader& reader) {
  EventOutbox outbox;
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    OutboxEvent& event = outbox.events_.emplace_back();
    event.receiver = reader.var_uint();
    event.kind = static_cast<EventKind>(reader.u8());
    if (event.kind > EventKind::kDeleted) reader.fail("unknown kind of event");
    event.id = reader.var_string();
    event.time_ms = static_cast<std::int64_t>(reader.var_uint());
    for (std::uint64_t authors = reader.var_uint(); authors > 0 && !reader.failed(); --authors)
      event.authors.emplace_back(reader.var_string());
  }
  return outbox;
}

}  // namespace syncline::stored
