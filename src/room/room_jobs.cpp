// When a room uses a worker, and how its other work waits meanwhile.
#include <utility>

#include "crdt/inspect.hpp"
#include "room/room.hpp"

namespace syncline::room {

void Room::when_free(std::function<void()> task) {
  const Turn turn(*this);
  jobs_.free() ? task() : jobs_.defer(std::move(task), 0);
}

Handle Room::after(Duration delay, std::function<void()> task) {
  return ports_.executor.after(delay, [weak = weak_from_this(), task = std::move(task)] {
    if (const auto self = weak.lock()) self->when_free(task);
  });
}

void Room::start_job(std::function<void()> job, std::function<void()> done) {
  jobs_.start(std::move(job), [this, done = std::move(done)] {
    const Turn turn(*this);
    done();
  });
}

bool Room::is_large() {
  // It stays large: a snapshot may compress the content to a misleading size.
  if (large_) return true;
  const std::uint64_t structs = unread_units_ > 0 ? unread_units_ : crdt::items_in(*state_.doc);
  return large_ = state_.snapshot_bytes + state_.unfolded_bytes + structs * kStructBytes >=
                  ports_.offload_bytes;
}

void Room::materialize(const bus::Message& message) {
  with_document(
      is_large(), message,
      // Measuring reads all structs, and saves the first write from doing so.
      [this](const bus::Message&) { return capacity_.has_room(*state_.doc, 0); },
      [this](const bus::Message& waiting, bool /*has_room*/) {
        unread_units_ = 0;
        dispatch(waiting);
      });
}

void Room::keep_encoded_state() {
  if (encoded_.empty()) return;
  encoded_timer_ = after(kKeptStateFor, [this] { encoded_ = {}; });
}

}  // namespace syncline::room
