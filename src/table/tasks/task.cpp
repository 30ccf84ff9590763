#include "table/tasks/task.hpp"

#include <algorithm>
#include <limits>
#include <set>

#include "base/log.hpp"
#include "room/drawn_random.hpp"
#include "room/eviction.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"
#include "storage/file_space.hpp"
#include "stored/history/archive.hpp"
#include "stored/read_head.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

void Task::run(std::function<void()> ended) {
  ended_ = std::move(ended);
  check(start());
}

void Task::run_locked() {
  is_locked_ = true;
  run([] {});
}

void Task::check(const Step& step) {
  if (!step.ok()) (void)end([&] { fail(step.error()); });
}

Result<void> Task::end(const std::function<void()>& answer) {
  if (is_locked_ && has_written_) locks().announce(url());
  answer();
  if (is_locked_) locks().unlock(url());
  ports().executor.post(std::move(ended_));
  return {};
}

Result<void> Task::lock(Next<> next) {
  context_.locks.lock(url(), then(Next<>([this, next = std::move(next)] {
                        is_locked_ = true;
                        return next();
                      })));
  return {};
}

Result<void> Task::load(const std::string& key, Next<storage::Stored> next) {
  return load_unless_damaged(
      key, [key, next = std::move(next)](std::optional<storage::Stored> stored) {
        return stored ? next(*std::move(stored))
                      : storage::damage_error(key + " is damaged: run `syncline check`");
      });
}

Result<void> Task::load_unless_damaged(const std::string& key,
                                       Next<std::optional<storage::Stored>> next) {
  using Found = std::optional<storage::Stored>;
  ports().storage.load(key, [done = then(Next<Found>([this, next = std::move(next)](Found found) {
                               if (found)
                                 loaded_bytes_ = std::max<std::uint64_t>(loaded_bytes_,
                                                                         stored::size_of(*found));
                               return next(std::move(found));
                             }))](Result<Found> found) mutable {
    if (found.ok() && !*found) found->emplace();
    if (!found.ok() && found.error().reason() == storage::kDamaged) found = Found();
    done(std::move(found));
  });
  return {};
}

Result<void> Task::list(const std::string& glob, Next<Keys> next) {
  ports().storage.list(glob, {}, std::numeric_limits<std::size_t>::max(), then(std::move(next)));
  return {};
}

Result<void> Task::load_head(const std::string& object, Next<stored::Head> next) {
  stored::read_head(ports().storage, object,
                    then(Next<std::optional<stored::Head>>([next = std::move(next)](auto head) {
                      return next(std::move(head).value_or(stored::Head()));
                    })));
  return {};
}

Result<void> Task::list_files(const stored::Head& object, Next<stored::FileStore::Records> next) {
  if (!object.has_files) return next({});
  stored::FileStore(ports().storage, object.origin()).list(then(std::move(next)));
  return {};
}

Result<void> Task::list_history(const stored::Head& object, Next<Keys> next) {
  if (!object.history) return next({});
  return list(stored::history_prefix(object.origin().incarnation) + "*", std::move(next));
}

Result<void> Task::append(Records records, Next<> next) {
  if (records.empty()) return next();
  has_written_ = true;
  std::set<std::string> attachments;
  for (const storage::Record& record : records)
    if (storage::is_attachment_key(record.object)) attachments.insert(record.object);
  ports().storage.append(std::move(records),
                         [&store = ports().storage, attachments, done = then(std::move(next))](
                             const Result<storage::Ticket>& stored) mutable {
                           // A cluster takes no further append to a key until it is loaded again.
                           if (!stored.ok() && stored.error().reason() == storage::kClusterFault)
                             for (const std::string& key : attachments)
                               store.load(key, [](const auto&) {});
                           done(stored);
                         });
  return {};
}

Result<void> Task::fold(std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from, Next<> next) {
  if (upto == 0) return next();
  ports().storage.fold(url(), upto, std::move(snapshot), keep_from, then(std::move(next)));
  return {};
}

void Task::start_job(std::function<void(Random&)> job, std::function<void()> done) {
  auto on_worker = [job = std::move(job),
                    random = room::DrawnRandom(ports().random.next())]() mutable { job(random); };
  room::after_eviction(ports(), {}, kRewriteCopies * loaded_bytes_, job_,
                       [this, on_worker = std::move(on_worker), done = std::move(done)]() mutable {
                         job_ = run_job(ports().workers, ports().executor, std::move(on_worker),
                                        std::move(done));
                       });
}

storage::Record Task::head_record(const stored::Head& head, std::uint64_t seq) const {
  return {.object = url(),
          .seq = seq,
          .kind = storage::RecordKind::kHead,
          .time_ms = ports().clock.wall_ms(),
          .bytes = head.encode()};
}

storage::Record Task::reset_record(const stored::Head& head) const {
  return {.object = url(), .kind = storage::RecordKind::kReset, .bytes = head.encode()};
}

void Task::replace_notices(const stored::Head& before, const stored::Head& after) const {
  const bus::Address directory(bus::kRooms);
  for (const auto& [identity, notice] : room::notices_of(before))
    send_internal(ports().bus, directory, NoticeRemoved{identity, notice});
  if (after.deleted_ms) return;
  for (const auto& [identity, notice] : room::notices_of(after))
    if (!std::holds_alternative<bus::Offer>(notice) || after.is_on_offer(ports().clock.wall_ms()))
      send_internal(ports().bus, directory, NoticeAdded{identity, notice});
}

// ---- RequestTask

Result<void> RequestTask::finish(Value reply) {
  const bus::RequestId request = bus::request_of(message_.body);
  bus::Body body = std::holds_alternative<bus::Delete>(message_.body)
                       ? bus::Body(bus::Done{.request = request})
                       : bus::ValueReply{.request = request, .value = std::move(reply)};
  return end(
      [&] { ports().bus.send({.from = url(), .to = message_.from, .body = std::move(body)}); });
}

Result<void> RequestTask::refuse(const Error& error, const std::string& rule) {
  return end([&] { ports().bus.refuse(message_, error, rule); });
}

void RequestTask::fail(const Error& error) {
  ports().counters.rejected(error.reason());
  if (error.code() != Code::kInternal || storage::is_no_space_for_files(error))
    return ports().bus.refuse(message_, error);
  // The storage's message may name a path.
  log::error("room", url() + ": maintenance failed: " + error.message());
  ports().bus.refuse(message_,
                     storage::storage_error("the storage failed at " + url() +
                                            ": see the hub's log, and repeat the request"));
}

}  // namespace syncline::table
