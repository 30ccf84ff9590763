#include "cluster/streams.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/file_space.hpp"

namespace syncline::cluster {

template <typename T>
void Streams::run(Lane& lane, Duration patience, std::function<void(Done<T>)> attempt,
                  Done<T> done) {
  ++open_;
  enqueue(std::make_shared<Operation<T>>(
      Operation<T>{lane, patience, std::move(attempt), std::move(done)}));
}

template <typename T>
void Streams::enqueue(std::shared_ptr<Operation<T>> operation) {
  operation->lane.waiting.push_back([this, operation] {
    if (!operation->deadline) operation->deadline = clock_.now() + operation->patience;
    operation->attempt(scope_.bind(
        [this, operation](Result<T> result) { attempted(operation, std::move(result)); }));
  });
  start_waiting(operation->lane);
}

template <typename T>
void Streams::attempted(const std::shared_ptr<Operation<T>>& operation, Result<T> result) {
  --operation->lane.running;
  start_waiting(operation->lane);
  const bool passing = !result.ok() && result.error().code() == Code::kUnavailable;
  if (passing && clock_.now() < *operation->deadline) {
    executor_.after(kRetryDelay, scope_.bind([this, operation] { enqueue(operation); })).release();
    return;
  }
  --open_;
  operation->done(std::move(result));
}

void Streams::start_waiting(Lane& lane) {
  while (lane.running < lane.limit && !lane.waiting.empty()) {
    const auto start = std::move(lane.waiting.front());
    lane.waiting.pop_front();
    ++lane.running;
    start();
  }
}

void Streams::cancel() {
  scope_.cancel();
  open_ = 0;
  file_bytes_in_flight_ = 0;
  for (Lane* const lane : {&appends_, &lookups_, &reads_}) *lane = {lane->limit};
}

void Streams::append(Topic topic, Bytes bytes, std::optional<std::uint64_t> expected,
                     IfFull if_full, Done<std::uint64_t> done) {
  const auto append = std::make_shared<Append>(
      Append{std::move(topic),
             std::move(bytes),
             {.expected = expected, .id = name_ + '-' + std::to_string(++last_id_)},
             clock_.now()});
  // NATS detects a repeated ID only within kPatience. Later, only `expected` prevents a duplicate.
  run<std::uint64_t>(
      appends_, expected ? patience_ : kPatience,
      [this, append, if_full](Done<std::uint64_t> attempt_done) {
        if (if_full != IfFull::kUseReserve && append->attempts == 0)
          if (const Result<void> spent = spend(append->bytes.size(), if_full); !spent.ok())
            return executor_.post([done = std::move(attempt_done), spent] { done(spent.error()); });
        if (++append->attempts == 1)
          return broker_.append(append->topic, append->bytes, append->options,
                                std::move(attempt_done));
        repeat(append, attempt_done);
      },
      [this, append, if_full, done = std::move(done)](Result<std::uint64_t> stored) {
        if (if_full == IfFull::kRejectEarly && append->attempts > 0)
          file_bytes_in_flight_ -= append->bytes.size();
        if (stored.ok()) append_durations_.add(clock_.now() - append->started);
        if (stored.ok() || stored.error().code() != Code::kInternal || append->attempts == 0)
          return done(std::move(stored));
        if (on_full_) on_full_(append->topic.stream, append->bytes.size(), stored.error());
        // An attempt that timed out may be what filled the stream.
        done(append->attempts == 1 ? stored.error() : fault(stored.error().message()));
      });
}

void Streams::repeat(const std::shared_ptr<Append>& append, const Done<std::uint64_t>& done) {
  const auto on_stored = [this, append, done](const Result<std::uint64_t>& stored) {
    if (stored.ok() || stored.error().code() != Code::kConflict) return done(stored);
    // A server may check `expected` before the ID, so the conflict may be with an earlier attempt.
    broker_.last(append->topic, [append, done, stored](const auto& newest) {
      if (!newest.ok()) return done(newest.error());
      *newest && (*newest)->id == append->options.id ? done((*newest)->sequence) : done(stored);
    });
  };
  broker_.append(append->topic, append->bytes, append->options, scope_.bind(on_stored));
}

void Streams::set_file_space(FileSpace space) {
  space.total -= std::min(space.total, file_bytes_in_flight_);
  space.allowance -= std::min(space.allowance, file_bytes_in_flight_);
  file_space_ = space;
}

Result<void> Streams::spend(std::size_t bytes, IfFull if_full) {
  const bool is_file = if_full == IfFull::kRejectEarly;
  if (is_file && !has_space_for_file(bytes)) return storage::no_space_for_files();
  if (!allowance_.ok()) return allowance_.error();
  std::uint64_t& allowance = is_file ? file_space_.allowance : *allowance_;
  if (allowance == 0) {
    on_used_up_();
    return fault("this hub cannot find out how much space NATS has left");
  }
  allowance -= std::min<std::uint64_t>(allowance, bytes);
  if (is_file) {
    file_space_.total -= bytes;
    file_bytes_in_flight_ += bytes;
  }
  return {};
}

void Streams::last(Topic topic, Done<std::optional<StreamEntry>> done) {
  run<std::optional<StreamEntry>>(
      lookups_, patience_,
      [this, topic = std::move(topic)](Done<std::optional<StreamEntry>> attempt_done) {
        broker_.last(topic, std::move(attempt_done));
      },
      std::move(done));
}

void Streams::purge(Topic topic, std::uint64_t below) {
  purge(std::move(topic), below, [](const Result<void>&) {});
}

void Streams::purge(Topic topic, std::uint64_t below, Done<void> done) {
  run<void>(
      lookups_, patience_,
      [this, topic = std::move(topic), below](Done<void> attempt_done) {
        broker_.purge(topic, below, std::move(attempt_done));
      },
      std::move(done));
}

void Streams::read(Topic topic, std::uint64_t from, std::uint64_t upto,
                   Done<std::vector<StreamEntry>> done) {
  const auto entries = std::make_shared<std::vector<StreamEntry>>();
  const auto take = [entries](StreamEntry& entry) {
    entries->push_back(std::move(entry));
    return true;
  };
  visit(std::move(topic), from, upto, take,
        [entries, done = std::move(done)](const Result<void>& read) {
          read.ok() ? done(std::move(*entries)) : done(read.error());
        });
}

void Streams::visit(Topic topic, std::uint64_t from, std::uint64_t upto,
                    std::function<bool(StreamEntry&)> take, Done<void> done) {
  read_more(std::make_shared<Reading>(
      Reading{std::move(topic), from, upto, std::move(take), std::move(done)}));
}

void Streams::read_more(const std::shared_ptr<Reading>& reading) {
  run<EntryBatch>(
      reads_, patience_,
      [this, reading](Done<EntryBatch> attempt_done) {
        read_batch(reading->topic, reading->from, std::move(attempt_done));
      },
      [this, reading](Result<EntryBatch> batch) {
        if (!batch.ok()) return reading->done(batch.error());
        if (batch->entries.empty()) return reading->done({});
        reading->from = batch->entries.back().sequence + 1;
        if (!std::ranges::all_of(batch->entries, reading->take)) return reading->done({});
        // A later entry may have replaced one that was asked for, so the replica is read to its
        // end.
        if (batch->more || reading->from <= reading->upto) return read_more(reading);
        reading->done({});
      });
}

void Streams::read_batch(const Topic& topic, std::uint64_t from, Done<EntryBatch> done) {
  const auto on_last = [from, done](const Result<std::optional<StreamEntry>>& newest) {
    if (!newest.ok()) return done(newest.error());
    if (!*newest || (*newest)->sequence < from) return done(EntryBatch{});
    done(fault("a NATS replica lags behind"));
  };
  broker_.read(
      topic, from,
      scope_.bind([this, topic, on_last, done = std::move(done)](Result<EntryBatch> batch) {
        if (!batch.ok() || !batch->entries.empty()) return done(std::move(batch));
        broker_.last(topic, on_last);
      }));
}

}  // namespace syncline::cluster
