#include "sync/value_updates.hpp"

#include <algorithm>

#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

Error missed_deadline(const ValueUpdates::Request& request) {
  return {Code::kTimeout, "deadline",
          "the update of " + request.pointer + " in " + request.url +
              " wrote nothing before its deadline, because other writes came first"};
}

Result<std::optional<Value>> call(const UpdateFunction& function, const Value& before) try {
  return function(before.is_undefined() ? std::nullopt : std::optional(before));
} catch (const Error& error) {
  return error;
} catch (const std::exception& error) {
  return Error(Code::kInternal, std::string("the update function threw: ") + error.what());
} catch (...) {
  return Error(Code::kInternal, "the update function threw");
}

}  // namespace

void ValueUpdates::add(Request request) {
  const Key key(request.url, request.pointer);
  const Duration until = clock_.now() + request.deadline;
  std::deque<Update>& queue = queues_[key];
  queue.push_back({std::move(request), until});
  if (queue.size() == 1) start(key);
}

void ValueUpdates::start(const Key& key) {
  syncer_.copies().catch_up(key.first, scope_.bind([this, key](const Result<void>& caught_up) {
    caught_up.ok() ? read(key) : finish(key, caught_up.error());
  }),
                            0);
}

void ValueUpdates::read(const Key& key) {
  syncer_.calls().edit(key.first, {}, {{.op = "get", .pointer = key.second}},
                       scope_.bind([this, key](Result<bus::Edited> read) {
                         if (!read.ok()) return finish(key, read.error());
                         write(key, std::move(read->result.results.front()));
                       }));
}

void ValueUpdates::write(const Key& key, Value before) {
  const auto& [url, pointer] = key;
  Result<std::optional<Value>> after = call(running(key).request.function, before);
  if (!after.ok()) return finish(key, after.error());
  std::vector<bus::EditOp> ops{{.op = "test", .pointer = pointer, .value = std::move(before)}};
  if (*after) ops.push_back({.op = "set", .pointer = pointer, .value = **std::move(after)});
  ops.push_back({.op = "get", .pointer = pointer});
  syncer_.calls().edit(
      url, {}, std::move(ops), scope_.bind([this, key](Result<bus::Edited> edited) {
        if (edited.ok()) return finish(key, std::move(edited->result.results.back()));
        edited.error().reason() == bus::kTestFailed ? retry(key) : finish(key, edited.error());
      }));
}

void ValueUpdates::retry(const Key& key) {
  Update& update = running(key);
  const Duration longest =
      std::min<Duration>(tuning::kUpdatePauseFirst * (1U << std::min(update.conflicts++, 16U)),
                         tuning::kUpdatePauseMost);
  const Duration pause(random_.next() % static_cast<std::uint64_t>(longest.count()));
  if (clock_.now() + pause >= update.until) return finish(key, missed_deadline(update.request));
  update.pause = executor_.after(pause, [this, key] { read(key); });
}

void ValueUpdates::finish(const Key& key, Result<Value> result) {
  const auto queue = queues_.find(key);
  const Done<Value> done = std::move(queue->second.front().request.done);
  queue->second.pop_front();
  if (queue->second.empty()) {
    queues_.erase(queue);
  } else {
    // The syncer may be in its destructor.
    queue->second.front().pause = executor_.after({}, [this, key] { start(key); });
  }
  done(std::move(result));
}

}  // namespace syncline::sync
