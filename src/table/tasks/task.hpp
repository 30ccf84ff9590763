// MaintenanceTask: one request that works on the storage, as a chain of asynchronous steps.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "stored/files/file_store.hpp"
#include "stored/object_state.hpp"
#include "table/tasks/maintenance.hpp"

namespace syncline::room {

struct TaskContext {
  const Ports& ports;
  ObjectLocks& locks;
  bus::Message message;
};

/// Identity. Thread: the executor of its ports.
class MaintenanceTask {
 public:
  explicit MaintenanceTask(TaskContext context) : context_(std::move(context)) {}
  virtual ~MaintenanceTask() = default;

  /// Answers the request, and then posts `ended`.
  void run(std::function<void()> ended);

 protected:
  /// A step returns an error, which ends the task, or the result of a call that takes a Next, or
  /// that of finish().
  using Step = Result<void>;
  template <typename... T>
  using Next = std::function<Step(T...)>;
  using Keys = std::vector<storage::ListEntry>;
  using Records = std::vector<storage::Record>;

  virtual Step start() = 0;
  Step finish(Value reply);

  /// The lock lasts until the task ends.
  Step lock(Next<> next);
  /// A missing key has an empty head.
  Step load(const std::string& key, Next<storage::Stored> next);
  /// The same, with nullopt for a damaged key.
  Step load_unless_damaged(const std::string& key, Next<std::optional<storage::Stored>> next);
  Step list(const std::string& glob, Next<Keys> next);
  /// A missing object gives a head without a URL.
  Step read_head(const std::string& object, Next<Head> next);
  Step list_files(const Head& object, Next<FileStore::Records> next);
  Step list_history(const Head& object, Next<Keys> next);
  Step append(Records records, Next<> next);
  Step fold(std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from, Next<> next);
  /// Runs `job` on a worker. It must own all that it uses, because the task may be destroyed.
  template <typename T>
  Step compute(std::function<Result<T>(Random&)> job, Next<T> next);
  /// Returns a callback for a Result, which fails the task or passes the value to `next`.
  template <typename... T>
  auto then(Next<T...> next);

  storage::Record head_record(const Head& head, std::uint64_t seq) const;
  /// Replaces the invitations, offers and declines that the directory knows.
  void replace_notices(const Head& before, const Head& after) const;

  const Ports& ports() const { return context_.ports; }
  const bus::Message& message() const { return context_.message; }
  const std::string& url() const { return context_.message.to; }
  bool flag(std::string_view name) const { return argument(message(), name) == Value(true); }
  bool is_locked() const { return is_locked_; }

 private:
  void start_job(std::function<void(Random&)> job, std::function<void()> done);
  /// Ends the task if `step` has failed.
  void check(const Step& step);
  void end();

  const TaskContext context_;
  std::function<void()> ended_;
  bool is_locked_ = false;
  CallbackScope scope_;
  Handle job_;
};

template <typename... T>
auto MaintenanceTask::then(Next<T...> next) {
  return scope_.bind([this, next = std::move(next)](auto&& result) {
    if (!result.ok()) return check(result.error());
    if constexpr (sizeof...(T) == 0)
      check(next());
    else
      check(next(*std::forward<decltype(result)>(result)));
  });
}

template <typename T>
MaintenanceTask::Step MaintenanceTask::compute(std::function<Result<T>(Random&)> job,
                                               Next<T> next) {
  const auto result = std::make_shared<std::optional<Result<T>>>();
  start_job([result, job = std::move(job)](Random& random) { result->emplace(job(random)); },
            [result, done = then(std::move(next))]() mutable { done(std::move(**result)); });
  return {};
}

std::shared_ptr<MaintenanceTask> usage_report(const TaskContext& context, const ObjectState& state);
/// `object`: the one whose rules have allowed it.
std::shared_ptr<MaintenanceTask> history_erasure(const TaskContext& context, Origin object);
std::shared_ptr<MaintenanceTask> identity_erasure(const TaskContext& context);
/// Begins or commits a restore.
std::shared_ptr<MaintenanceTask> object_restore(const TaskContext& context);
std::shared_ptr<MaintenanceTask> attachment_restore(const TaskContext& context);
std::shared_ptr<MaintenanceTask> restore_abort(const TaskContext& context);

}  // namespace syncline::room
