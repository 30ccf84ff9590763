// How the room table deletes an object that does not fit into memory.
#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "room/room.hpp"
#include "table/table.hpp"
#include "table/tuning.hpp"

namespace syncline::room {
namespace {

/// A precondition would need the document.
bool is_unconditional_delete(const bus::Message& message) {
  return std::holds_alternative<bus::Delete>(message.body) && !message.precondition;
}

}  // namespace

void RoomTable::load_without_memory(const std::string& url,
                                    const std::shared_ptr<storage::Stored>& stored) {
  if (const Duration now = ports_.clock.now(); now >= tell_failure_at_) {
    tell_failure_at_ = now + kFailureTold;
    log::warning("room", url + " cannot be loaded: " + no_memory().message());
  }
  if (std::ranges::none_of(loading_.at(url).waiting, is_unconditional_delete))
    return give_up_load(url, no_memory());
  const auto with_head = [this, url, stored](ByteView bytes) {
    const Result<Head> head = Head::decode(bytes);
    if (!head.ok() || head->url != url) return load_damaged(url, no_memory());
    if (!head->parent) return delete_if_asked(*head, stored.get());
    families_.look_up(*head->parent, [this, stored, child = *head](
                                         const Result<Families::Rights>& rights) mutable {
      if (!rights.ok()) return give_up_load(child.url, rights.error());
      if (*rights) child.inherit(*rights);
      delete_if_asked(std::move(child), stored.get());
    });
  };
  if (stored) return with_head(stored->head);
  ports_.storage.list(
      url, {}, 1,
      scope_.bind([this, url, with_head](const Result<std::vector<storage::ListEntry>>& entries) {
        if (!entries.ok()) return fail_load(url, entries.error());
        with_head(entries->empty() ? ByteView() : ByteView(entries->front().head));
      }));
}

void RoomTable::delete_if_asked(Head head, const storage::Stored* stored) {
  const std::string url = head.url;
  if (closing_) return give_up_load(url, shutting_down());
  if (loading_.at(url).outdated) return start_load(url);
  if (!head.restoring.empty()) return give_up_load(url, no_memory());
  // A crash has left the content of a deleted object.
  if (head.deleted_ms) return discard(head, std::nullopt);
  const Outputs none;
  const RoomGate gate(head, none, ports_.clock, ports_.counters, ports_.policy);
  for (Waiting& waiting = loading_.at(url).waiting; !waiting.empty();) {
    bus::Message message = std::move(waiting.front());
    waiting.pop_front();
    const Result<void> allowed =
        is_unconditional_delete(message) ? gate.judge(message) : no_memory();
    if (!allowed.ok()) {
      refuse(message, allowed.error());
      continue;
    }
    if (stored != nullptr && ports_.memory->check_read(stored->snapshot.size()).ok())
      bury_stored(*stored, head, ports_.random);
    head.deleted_ms = ports_.clock.wall_ms();
    head.base_seq = 0;
    record_event(head, EventKind::kDeleted, message.identity);
    return discard(head, std::move(message));
  }
  loading_.erase(url);
}

}  // namespace syncline::room
