// Streams: the broker's stream operations, with retries and a limit on the requests in flight.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "cluster/broker.hpp"
#include "cluster/records.hpp"
#include "cluster/tuning.hpp"
#include "room/counters.hpp"

namespace syncline::cluster {

/// What an append does when only the reserve is left (reserve.hpp).
enum class IfFull {
  kReject,
  kUseReserve,
  /// For files, which are rejected while edits still have space.
  kRejectEarly,
};

/// The bytes that files may still use. Value type.
struct FileSpace {
  /// If they spread over all streams.
  std::uint64_t total = std::numeric_limits<std::uint64_t>::max();
  /// Until the next reading of the sizes, whichever streams they go to.
  std::uint64_t allowance = std::numeric_limits<std::uint64_t>::max();
};

/// Every operation is retried for `patience`, and then fails with fault(). Thread: the executor.
class Streams {
 public:
  using OnFull = std::function<void(const std::string& stream, std::size_t bytes, const Error&)>;

  /// The references must outlive it. `name` must be unique in the cluster, and never be reused.
  Streams(Executor& executor, const Clock& clock, Broker& broker, std::string name,
          Duration patience = kPatience)
      : executor_(executor),
        clock_(clock),
        broker_(broker),
        name_(std::move(name)),
        patience_(patience) {}

  Executor& executor() { return executor_; }
  ObjectTopics topics_of(const std::string& url) const { return ObjectTopics(broker_.digest(url)); }

  /// Stores `bytes` at most once. Only the error {kInternal, "storage"} means that they were not
  /// stored: after kConflict, an earlier attempt may have been the cause.
  void append(Topic topic, Bytes bytes, std::optional<std::uint64_t> expected, IfFull if_full,
              Done<std::uint64_t> done);
  void last(Topic topic, Done<std::optional<StreamEntry>> done);
  /// Returns the topic's entries from sequence `from` up to `upto`, and possibly later ones.
  void read(Topic topic, std::uint64_t from, std::uint64_t upto,
            Done<std::vector<StreamEntry>> done);
  /// The same, but passes each entry to `take`, and ends early if that returns false.
  void visit(Topic topic, std::uint64_t from, std::uint64_t upto,
             std::function<bool(StreamEntry&)> take, Done<void> done);
  /// A failure only leaves garbage until the next purge, so it is not reported.
  void purge(Topic topic, std::uint64_t below);
  void purge(Topic topic, std::uint64_t below, Done<void> done);

  /// Ends all operations without calling back.
  void cancel();
  bool idle() const { return open_ == 0; }
  /// `on_full` is told of each append that a stream rejects.
  void set_on_full(OnFull on_full) { on_full_ = std::move(on_full); }
  /// Limits the appends with IfFull::kReject until the next call; an error rejects them all. One
  /// append may exceed the allowance. Later ones call `on_used_up`, and wait. Unlimited at first.
  void set_allowance(Result<std::uint64_t> bytes) { allowance_ = std::move(bytes); }
  /// The same for IfFull::kRejectEarly. The appends in flight count against it.
  void set_file_space(FileSpace space);
  bool has_space_for_file(std::uint64_t bytes) const { return bytes < file_space_.total; }
  /// Calls `on_used_up`, because space was freed.
  void request_allowance() const { on_used_up_(); }
  void set_on_used_up(std::function<void()> on_used_up) { on_used_up_ = std::move(on_used_up); }
  const room::Durations& append_durations() const { return append_durations_; }

 private:
  struct Lane {
    std::size_t limit;
    std::size_t running = 0;
    std::deque<std::function<void()>> waiting = {};
  };
  template <typename T>
  struct Operation {
    Lane& lane;
    Duration patience;
    std::function<void(Done<T>)> attempt;
    Done<T> done;
    std::optional<Duration> deadline = {};
  };
  struct Append {
    Topic topic;
    Bytes bytes;
    AppendOptions options;
    Duration started;
    int attempts = 0;
  };
  struct Reading {
    Topic topic;
    std::uint64_t from;
    std::uint64_t upto;
    std::function<bool(StreamEntry&)> take;
    Done<void> done;
  };

  template <typename T>
  void run(Lane& lane, Duration patience, std::function<void(Done<T>)> attempt, Done<T> done);
  template <typename T>
  void enqueue(std::shared_ptr<Operation<T>> operation);
  template <typename T>
  void attempted(const std::shared_ptr<Operation<T>>& operation, Result<T> result);
  static void start_waiting(Lane& lane);
  /// Makes a further attempt, which also succeeds if an earlier one has stored the newest entry.
  void repeat(const std::shared_ptr<Append>& append, const Done<std::uint64_t>& done);
  /// Takes `bytes` from the allowance. Error: fault() if that is used up.
  Result<void> spend(std::size_t bytes, IfFull if_full);
  void read_more(const std::shared_ptr<Reading>& reading);
  /// Fails instead of returning an empty batch from a replica that lags.
  void read_batch(const Topic& topic, std::uint64_t from, Done<EntryBatch> done);

  Executor& executor_;
  const Clock& clock_;
  Broker& broker_;
  const std::string name_;
  const Duration patience_;
  Lane appends_{kAppendsInFlight};
  Lane lookups_{kLookupsInFlight};
  Lane reads_{kReadsInFlight};
  std::size_t open_ = 0;
  std::uint64_t last_id_ = 0;
  OnFull on_full_;
  Result<std::uint64_t> allowance_ = std::numeric_limits<std::uint64_t>::max();
  FileSpace file_space_;
  std::uint64_t file_bytes_in_flight_ = 0;
  std::function<void()> on_used_up_ = [] {};
  room::Durations append_durations_;
  CallbackScope scope_;
};

}  // namespace syncline::cluster
