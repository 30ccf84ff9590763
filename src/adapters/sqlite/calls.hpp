// The calls of a SqliteStorage on their way to its two threads, and the answers on their way back.
// Callbacks themselves stay on the executor; threads name them by number.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "base/executor.hpp"
#include "storage/pending_appends.hpp"
#include "storage/row_store.hpp"

namespace syncline::adapters {

struct Caller;

struct AppendCall {
  Caller* caller;
  storage::Ticket ticket;
  std::uint64_t generation;  ///< PendingAppends::generation() at the call
  std::vector<storage::Record> records;
  std::chrono::steady_clock::time_point called;
};

struct FoldCall {
  Caller* caller;
  std::uint64_t call;
  std::uint64_t generation;
  std::string object;
  std::uint64_t upto;
  Bytes snapshot;
  std::uint64_t keep_from;
};

/// From the reader, which met a damaged page.
struct RepairCall {
  int repairs_seen;             ///< Fresh::repairs before the read
  std::promise<bool> repaired;  ///< whether reading again may help
};

struct ScrubCall {
  storage::Scrub what;
};

struct LoadCall {
  const Caller* caller;
  std::uint64_t call;
  std::uint64_t after;  ///< the number of the write it must see
  std::string object;
};

struct SmallCall {
  const Caller* caller;
  std::uint64_t call;
  std::uint64_t after;
  std::vector<std::string> urls;
};

struct RowsCall : SmallCall {};

struct ListCall {
  const Caller* caller;
  std::uint64_t call;
  std::uint64_t after;
  std::string glob;
  std::string after_object;  ///< moves on with the last one looked at
  std::size_t limit;
  std::vector<storage::ListEntry> found = {};  ///< so far
  /// If set, only these objects are examined. In ascending order.
  std::optional<std::vector<std::string>> among = {};
  /// Whether the entries get their sizes. REQUIRES: no `among`.
  bool measures = false;
};

/// A queue from the executor to one thread. Thread: any.
template <typename Call>
class CallQueue {
 public:
  void push(Call call) {
    {
      const std::lock_guard lock(mutex_);
      calls_.push_back(std::move(call));
    }
    // Outside the lock, or the woken thread would at once wait for it.
    changed_.notify_one();
  }
  void stop() {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    changed_.notify_one();
  }
  /// Waits for calls and takes all there are; none: stopped, and nothing is left.
  std::vector<Call> take() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return stopped_ || !calls_.empty(); });
    return std::exchange(calls_, {});
  }
  /// Like take(), but also returns none once `deadline` has passed.
  std::vector<Call> take_until(std::chrono::steady_clock::time_point deadline) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, deadline, [this] { return stopped_ || !calls_.empty(); });
    return std::exchange(calls_, {});
  }
  /// Takes what there is.
  std::vector<Call> take_now() {
    const std::lock_guard lock(mutex_);
    return std::exchange(calls_, {});
  }
  bool stopped() {
    const std::lock_guard lock(mutex_);
    return stopped_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<Call> calls_;
  bool stopped_ = false;
};

using WriteCall = std::variant<AppendCall, FoldCall, RepairCall, ScrubCall, storage::SmallPage>;
using ReadCall = std::variant<LoadCall, SmallCall, RowsCall, ListCall>;

enum class WriteState : std::uint8_t {
  kWritable,
  kFailing,  ///< a write failed, and no trial write has succeeded since
  kStopped,  ///< every write fails until the file is reopened
};
/// Set by the writer, read by the executor.
using Health = std::atomic<WriteState>;

/// How many writes are carried out, whatever became of them. Thread: any.
class Progress {
 public:
  void advance(std::uint64_t count) {
    const std::lock_guard lock(mutex_);
    done_ += count;
    changed_.notify_all();
  }
  void wait_for(std::uint64_t number) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return done_ >= number; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::uint64_t done_ = 0;
};

/// Callbacks of one kind that wait for their answer. Thread: the executor.
template <typename Answer>
class Waiting {
 public:
  using Callback = std::function<void(Result<Answer>)>;

  void add(std::uint64_t call, Callback done) { callbacks_.emplace(call, std::move(done)); }
  void answer(std::uint64_t call, Result<Answer> result) {
    const auto found = callbacks_.find(call);
    if (found == callbacks_.end()) return;
    const Callback done = std::move(found->second);
    callbacks_.erase(found);
    done(std::move(result));
  }
  void clear() { callbacks_.clear(); }

 private:
  std::unordered_map<std::uint64_t, Callback> callbacks_;
};

/// All callbacks of a storage. Thread: the executor; posted answers hold a weak pointer to it.
struct Callbacks {
  storage::PendingAppends appends;
  Waiting<void> folds;
  Waiting<std::optional<storage::Stored>> loads;
  Waiting<std::vector<storage::ListEntry>> lists;
  Waiting<storage::SmallPage> pages;
  Waiting<std::vector<Bytes>> rows;
};

/// One SqliteStorage, as the reader and the writer see it. Several can share a file.
struct Caller {
  /// Runs `answer` on the storage's executor, unless the storage is gone. Thread: any.
  void report(std::function<void(Callbacks&)> answer) const {
    executor.post(task_for(std::move(answer)));
  }
  std::function<void()> task_for(std::function<void(Callbacks&)> answer) const {
    return [weak = callbacks, answer = std::move(answer)] {
      if (const auto alive = weak.lock()) answer(*alive);
    };
  }

  /// Whether a write to `key` must fail, because an append failed that was not reported before
  /// `generation`. Thread: the writer.
  bool follows_failure(const std::string& key, std::uint64_t generation) const {
    if (generation > failed_generation) return false;
    const auto failed = failed_keys.find(key);
    return !fails_by_key || (failed != failed_keys.end() && generation <= failed->second);
  }

  Executor& executor;
  const std::weak_ptr<Callbacks> callbacks;
  /// See SqliteStorage::Options.
  const bool fails_by_key;
  /// The last generation that a failure has ended, and the same for each key. Thread: the writer.
  std::uint64_t failed_generation = 0;
  std::unordered_map<std::string, std::uint64_t> failed_keys = {};
};

}  // namespace syncline::adapters
