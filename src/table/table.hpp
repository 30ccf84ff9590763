// RoomTable: the rooms of one bus and one storage. Loads objects when they are asked for, creates
// them, and forgets them when nobody needs them.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "room/creation.hpp"
#include "room/events.hpp"
#include "table/families.hpp"
#include "table/internal.hpp"
#include "table/lists/table_lists.hpp"
#include "table/memory_watch.hpp"
#include "table/queries/unloaded_reads.hpp"
#include "table/tasks/maintenance.hpp"

namespace syncline::stored {
struct ObjectState;
}

namespace syncline::table {

struct Unloadable;

/// The resolver of its bus, and the receiver at table_address(); one per thread. Identity. Thread:
/// the executor.
class RoomTable final : private room::RoomEvents, private ObjectLocks {
 public:
  explicit RoomTable(room::Ports ports);
  /// Forgets everything at once; what is not durable yet is lost (close() first).
  ~RoomTable() override;
  RoomTable(const RoomTable&) = delete;
  RoomTable& operator=(const RoomTable&) = delete;

  /// Takes nothing any more (503 "shutdown"); `done` is called once everything that was decided is
  /// durable and folded. REQUIRES: called once.
  void close(std::function<void()> done);

  const room::Ports& ports() const { return ports_; }
  room::ListTopics& list_topics() override { return lists_.topics(); }
  /// The hub's policy, or null.
  const access::Policy* policy() const { return ports_.policy; }
  /// The hub's configuration has changed: each room applies the new rights. Lists are
  /// read again only if `has_new_policy`.
  void renew_rights(bool has_new_policy = true);

  /// Forgets what is in memory of `url`, because another hub may have changed the object. Its
  /// members subscribe again, and a load in progress starts over.
  void abandon(const std::string& url, const Error& error);

  /// The objects in memory that can change their hub now.
  std::vector<std::string> movable() const;
  /// Closes and unloads a room, whose members subscribe again. Calls `done`, possibly at once, when
  /// its changes are stored. REQUIRES: it is movable, and gets no more messages.
  void give_away(const std::string& url, std::function<void()> done);

  /// Rooms in memory.
  std::size_t loaded() const { return rooms_.size(); }
  /// nullptr where the object is not in memory.
  const room::Room* find(const std::string& url) const;
  /// Whether the object is in memory or being loaded.
  bool is_open(const std::string& url) const {
    return rooms_.contains(url) || loading_.contains(url);
  }
  /// Runs `task` in a turn of the object's room, after the load if one is in progress. Drops it if
  /// the object is not open or the load fails.
  void with_room(const std::string& url, std::function<void(room::Room&)> task);
  /// Applies `edit` to the object's outbox without loading its document. Calls `done` in a later
  /// turn, when the outbox is durable as `edit` left it. `edit` may be called more than once; for a
  /// missing object it gets an empty outbox. Errors: those of the storage; 503 "shutdown".
  void edit_outbox(const std::string& url, const stored::OutboxEdit& edit, const Edited& done);
  /// See Storage::writable.
  Result<void> writable() const { return ports_.storage.writable(); }

 private:
  class TableGate final : public bus::Gate {
   public:
    Result<void> pass(const bus::Message& message) const override;
  };
  struct Loaded {
    std::shared_ptr<room::Room> room;
    Handle attached;
    Handle idle_timer;
    /// Of MemoryWatch, until the room is used again.
    Handle counted_idle;
    /// Only lists have used it, so it is unloaded as soon as it is idle.
    bool is_only_listed = false;
  };
  using Waiting = std::deque<bus::Message>;
  /// An object that is being loaded, or whose lock a task holds.
  struct Loading {
    Waiting waiting;
    std::vector<std::shared_ptr<const Naming>> named;
    /// Of with_room().
    std::vector<std::function<void(room::Room&)>> tasks;
    /// Of close(), which waits for `holder`, and for subdocuments that were named before.
    std::shared_ptr<void> barrier;
    /// The room that lock() waits for.
    std::shared_ptr<room::Room> closing;
    /// The task that start_task() has given the lock.
    std::shared_ptr<Task> holder;
    /// Why it has no room, until the holder may have changed that.
    std::shared_ptr<const Unloadable> unloadable;
    /// Set by abandon().
    bool outdated = false;
    /// Memory was short, and the load was repeated without the idle rooms.
    bool has_evicted = false;
    /// A large create request among `waiting`, and the result of validating it on a worker.
    const bus::Message* validated = nullptr;
    std::optional<Result<room::Creation>> creation;
    /// The work in progress on a worker. Declared last, because it uses the fields above.
    Handle job;
  };

  // RoomEvents
  void on_idle(room::Room& room) override;
  void on_failed(room::Room& room, const Error& error) override;
  void on_deleted(room::Room& room) override;
  void on_replaced(room::Room& room) override;
  void on_notice(const std::string& identity, const room::Notice& notice) override;
  void on_notice_over(const std::string& identity, const room::Notice& notice) override;
  void on_subdocuments(const room::Room& room, const std::vector<std::string>& urls,
                       const room::Namer& by) override {
    families_.name(room, urls, by);
  }
  void on_rights(const room::Room& room) override { families_.publish(room); }
  void on_maintenance(const room::RoomServices& room, const bus::Message& message) override {
    maintenance_.receive(room, message);
  }

  // ObjectLocks
  void lock(const std::string& url, const std::function<void(Result<void>)>& done) override;
  void unlock(const std::string& url) override;
  void announce(const std::string& url) override;
  bool is_current(const std::string& url) const override {
    return !closing_ && !loading_.at(url).outdated;
  }
  void put_back(bus::Message request) override;
  /// Gives `task` the lock. REQUIRES: the object has no room, and no load or task is running.
  void start_task(const std::string& url, std::shared_ptr<Task> task);
  /// Posts `retry` when the last copy of the result is destroyed, unless it was released.
  std::shared_ptr<Handle> when_dropped(std::function<void()> retry);

  // Loading.
  void resolve(bus::Message message);
  /// Unloads idle rooms first, if `bytes` would not fit beside them.
  void start_load(const std::string& url, std::uint64_t bytes = 0);
  void loaded(const std::string& url, Result<std::optional<storage::Stored>> stored);
  /// Starts a worker on the first large create request that waits, if there is one that is not
  /// validated. `stored` is then passed to loaded() again.
  bool validate_large_create(const std::string& url, std::optional<storage::Stored>& stored);
  /// Decodes the object, on a worker if it is large.
  void decode(const std::string& url, storage::Stored stored);
  void decoded(const std::string& url, Result<stored::ObjectState> state);
  /// `stored` is null if it was not read.
  void load_without_memory(const std::string& url, const Error& error,
                           std::shared_ptr<storage::Stored> stored);
  void load_damaged(const std::string& url, const Error& damage);
  /// Rejects the waiting requests up to the first that may delete the object, and starts that.
  void reject_or_delete(const std::string& url, Unloadable object);
  /// `tombstone`: the head of an object that was deleted; null where there never was one.
  void answer_missing(const std::string& url, Loading loading, std::uint64_t base_seq,
                      const stored::Head* tombstone);
  void give_up_load(const std::string& url, const Error& error);
  void refuse_waiting(const std::string& url, const Error& error);
  /// Takes the object into memory, and answers those who waited for it.
  void finish_load(const std::string& url, stored::ObjectState state);
  bool create(const bus::Message& message, Result<room::Creation> creation, std::uint64_t base_seq,
              const stored::Head* tombstone);
  std::shared_ptr<room::Room> attach(stored::ObjectState state);
  void detach(const std::string& url);
  /// As UnloadedReader::MayRead.
  bool let_query_read(const std::string& url, bool takes_loaded);
  void unload_idle(const stored::Tenant* tenant);
  void look_idle(const std::string& url);
  void forget_if_idle(const std::string& url);

  // Subdocuments.
  void give_rights(const std::string& url, const std::shared_ptr<const Naming>& named);
  /// Continues the load of one that is not stored yet.
  void create_subdocument(const std::string& url);
  /// Finishes the load of one once the rights of its parent are known.
  void load_subdocument(const std::string& url, stored::ObjectState state);

  // At table_address().
  void receive(const bus::Message& message);

  void refuse(const bus::Message& message, const Error& error, std::string rule = {}) {
    ports_.counters.rejected(error.reason());
    ports_.bus.refuse(message, error, std::move(rule));
  }

  const room::Ports ports_;
  TableGate gate_;
  TableLists lists_{ports_};
  std::map<std::string, Loaded> rooms_;
  std::map<std::string, Loading> loading_;
  Families families_;
  Maintenance maintenance_{ports_, *this};
  MemoryWatch memory_{ports_, [this](const stored::Tenant* tenant) { unload_idle(tenant); }};
  UnloadedReader unloaded_{ports_, std::bind_front(&RoomTable::let_query_read, this)};
  bool closing_ = false;
  /// When a log that fails is worth a line again.
  Duration tell_failure_at_{};
  Handle attached_;
  /// Cancels the storage's callbacks.
  CallbackScope scope_;
};

}  // namespace syncline::table
