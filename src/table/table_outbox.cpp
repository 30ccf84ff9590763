// How the room table edits an object's event outbox, whether the object is loaded or not.
#include <memory>
#include <utility>

#include "room/room.hpp"
#include "table/table.hpp"

namespace syncline::room {

void RoomTable::record_event(Head& head, EventKind kind, const std::string& author) const {
  if (ports_.recorder != nullptr) ports_.recorder->record(head.url, kind, author, head.outbox);
}

void RoomTable::edit_outbox(const std::string& url, const OutboxEdit& edit, const Edited& done) {
  Executor& executor = ports_.executor;
  if (closing_) return executor.post([done] { done(shutting_down()); });
  if (!is_open(url)) return edit_stored_outbox(url, edit, done);
  // A load that fails or a room that ends drops the task. The call then starts over.
  const auto again = std::make_shared<Handle>(
      [&executor, retry = scope_.bind([this, url, edit, done] { edit_outbox(url, edit, done); })] {
        executor.post(retry);
      });
  with_room(url, [&executor, again, edit, done](Room& room) {
    room.edit_outbox(edit, [&executor, again, done] {
      again->release();
      executor.post([done] { done({}); });
    });
  });
}

void RoomTable::edit_stored_outbox(const std::string& url, const OutboxEdit& edit,
                                   const Edited& done) {
  // Requests wait as they do during a load, so no room can write the metadata meanwhile.
  loading_.try_emplace(url);
  const std::function<void(const Result<void>&)> finish =
      scope_.bind([this, url, done](const Result<void>& result) {
        resume_requests(url);
        done(result);
      });
  ports_.storage.load(
      url,
      scope_.bind([this, url, edit, finish](const Result<std::optional<storage::Stored>>& loaded) {
        if (!loaded.ok()) return finish(loaded.error());
        const std::optional<storage::Stored>& stored = *loaded;
        Result<Head> head = stored ? Head::decode(stored->head) : Result<Head>(Head());
        if (!head.ok()) return finish(head.error());
        if (stored && !stored->tail.empty()) head->outbox.extend_to(stored->tail.back().time_ms);
        if (!edit(head->outbox) || !stored) return finish({});
        ports_.storage.append({{.object = url,
                                .seq = last_seq(*stored),
                                .kind = storage::RecordKind::kHead,
                                .author = {},
                                .time_ms = ports_.clock.wall_ms(),
                                .bytes = head->encode()}},
                              [finish](const Result<storage::Ticket>& appended) {
                                finish(appended.ok() ? Result<void>() : appended.error());
                              });
      }));
}

}  // namespace syncline::room
