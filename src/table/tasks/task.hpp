// Task: work on the stored form of one object, as a chain of asynchronous steps. Before it writes
// to the object's own key, it must hold the lock, so that no room and no other task writes
// meanwhile.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "stored/files/file_store.hpp"
#include "stored/tombstone.hpp"
#include "table/internal.hpp"
#include "table/tasks/maintenance.hpp"

namespace syncline::table {

class Families;

struct TaskContext {
  const room::Ports& ports;
  ObjectLocks& locks;
  std::string url;
};

/// Identity. Thread: the executor of its ports.
class Task {
 public:
  explicit Task(TaskContext context) : context_(std::move(context)) {}
  virtual ~Task() = default;

  /// Posts `ended` when the task has answered.
  void run(std::function<void()> ended);
  /// The same for a task that takes over the lock from its caller.
  void run_locked();

 protected:
  /// A step returns an error, which ends the task, or the result of a call that takes a Next, or
  /// that of end().
  using Step = Result<void>;
  template <typename... T>
  using Next = std::function<Step(T...)>;
  using Keys = std::vector<storage::ListEntry>;
  using Records = std::vector<storage::Record>;

  virtual Step start() = 0;
  /// Reports the error of a step.
  virtual void fail(const Error& error) = 0;
  /// Calls `answer`, and then releases the lock.
  Step end(const std::function<void()>& answer);

  /// The lock lasts until the task ends.
  Step lock(Next<> next);
  /// A missing key has an empty head.
  Step load(const std::string& key, Next<storage::Stored> next);
  /// The same, with nullopt for a damaged key.
  Step load_unless_damaged(const std::string& key, Next<std::optional<storage::Stored>> next);
  Step list(const std::string& glob, Next<Keys> next);
  /// A missing object gives a head without a URL.
  Step load_head(const std::string& object, Next<stored::Head> next);
  Step list_files(const stored::Head& object, Next<stored::FileStore::Records> next);
  Step list_history(const stored::Head& object, Next<Keys> next);
  Step append(Records records, Next<> next);
  Step fold(std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from, Next<> next);
  /// Runs `job` on a worker. It must own all that it uses, because the task may be destroyed.
  template <typename T>
  Step compute(std::function<Result<T>(Random&)> job, Next<T> next);
  /// Returns a callback for a Result, which fails the task or passes the value to `next`.
  template <typename... T>
  auto then(Next<T...> next);

  storage::Record head_record(const stored::Head& head, std::uint64_t seq) const;
  /// Replaces all that is stored under the URL.
  storage::Record reset_record(const stored::Head& head) const;
  /// Replaces the invitations, offers and declines that the directory knows.
  void replace_notices(const stored::Head& before, const stored::Head& after) const;

  const room::Ports& ports() const { return context_.ports; }
  ObjectLocks& locks() const { return context_.locks; }
  const std::string& url() const { return context_.url; }
  bool is_locked() const { return is_locked_; }

 private:
  void start_job(std::function<void(Random&)> job, std::function<void()> done);
  /// Ends the task if `step` has failed.
  void check(const Step& step);

  const TaskContext context_;
  std::function<void()> ended_;
  bool is_locked_ = false;
  bool has_written_ = false;
  /// Of the largest key so far.
  std::uint64_t loaded_bytes_ = 0;
  CallbackScope scope_;
  Handle job_;
};

/// A task that answers a message.
class RequestTask : public Task {
 public:
  RequestTask(TaskContext context, bus::Message message)
      : Task(std::move(context)), message_(std::move(message)) {}

 protected:
  Step finish(Value reply);
  /// Unlike the error of a step, `error` is not taken for a failure of the storage.
  Step refuse(const Error& error, const std::string& rule = {});

  const bus::Message& message() const { return message_; }
  bool flag(std::string_view name) const { return argument(message_, name) == Value(true); }
  stored::Deleter deleter() const {
    return {message_.identity, ports().clock.wall_ms(), ports().recorder};
  }

 private:
  void fail(const Error& error) override;

  const bus::Message message_;
};

template <typename... T>
auto Task::then(Next<T...> next) {
  return scope_.bind([this, next = std::move(next)](auto&& result) {
    if (!result.ok()) return check(result.error());
    if constexpr (sizeof...(T) == 0)
      check(next());
    else
      check(next(*std::forward<decltype(result)>(result)));
  });
}

template <typename T>
Task::Step Task::compute(std::function<Result<T>(Random&)> job, Next<T> next) {
  const auto result = std::make_shared<std::optional<Result<T>>>();
  start_job([result, job = std::move(job)](Random& random) { result->emplace(job(random)); },
            [result, done = then(std::move(next))]() mutable { done(std::move(**result)); });
  return {};
}

// ---- the tasks that Maintenance queues

std::shared_ptr<Task> usage_report(const TaskContext& context, const bus::Message& message,
                                   const stored::ObjectState& state);
/// `object`: the one whose rules have allowed it.
std::shared_ptr<Task> history_erasure(const TaskContext& context, const bus::Message& message,
                                      stored::Origin object);
std::shared_ptr<Task> identity_erasure(const TaskContext& context, const bus::Message& message);
/// Begins or commits a restore.
std::shared_ptr<Task> object_restore(const TaskContext& context, const bus::Message& message);
std::shared_ptr<Task> attachment_restore(const TaskContext& context, const bus::Message& message);
std::shared_ptr<Task> tombstone_restore(const TaskContext& context, const bus::Message& message);
std::shared_ptr<Task> tombstone_purge(const TaskContext& context, const bus::Message& message);

// ---- the tasks that a table starts with the lock

/// An object that is stored, but cannot get a room.
struct Unloadable {
  /// What its requests get.
  Error error;
  /// For the writers that its tombstone remembers. May be null.
  std::shared_ptr<const storage::Stored> stored = {};
};
Error being_restored(const std::string& url);

/// `message`: an unconditional bus::Delete, or a bus::Create that replaces the object.
std::shared_ptr<Task> deletion(const TaskContext& context, const bus::Message& message,
                               Unloadable object, Families& families);
std::shared_ptr<Task> outbox_edit(const TaskContext& context, stored::OutboxEdit edit, Edited done);
/// Stores the head of a subdocument that no client has opened yet.
std::shared_ptr<Task> subdocument_creation(const TaskContext& context, Naming naming, Edited done);

}  // namespace syncline::table
