// ValueUpdates: reads a value at the hub, and writes a function of it unless it has changed.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "base/callback_scope.hpp"
#include "sync/syncer.hpp"

namespace syncline::sync {

/// Runs the updates of one value in the order of their calls. Identity. Thread: the syncer's.
class ValueUpdates {
 public:
  struct Request {
    std::string url;
    std::string pointer;
    /// May throw Error, which ends the update.
    UpdateFunction function;
    Duration deadline{};
    /// Gets the stored value, or undefined if there is none.
    Done<Value> done;
  };

  /// All must outlive it, but it may be called back by the syncer's destructor.
  ValueUpdates(Syncer& syncer, Executor& executor, Clock& clock, Random& random)
      : syncer_(syncer), executor_(executor), clock_(clock), random_(random) {}

  /// Errors: those of Copies::catch_up() and HubCalls::edit(); kTimeout "deadline".
  void add(Request request);

 private:
  using Key = std::pair<std::string, std::string>;
  struct Update {
    Request request;
    Duration until{};
    unsigned conflicts = 0;
    Handle pause = {};
  };

  Update& running(const Key& key) { return queues_.at(key).front(); }
  void start(const Key& key);
  void read(const Key& key);
  void write(const Key& key, Value before);
  void retry(const Key& key);
  void finish(const Key& key, Result<Value> result);

  Syncer& syncer_;
  Executor& executor_;
  Clock& clock_;
  Random& random_;
  std::map<Key, std::deque<Update>> queues_;
  CallbackScope scope_;
};

}  // namespace syncline::sync
