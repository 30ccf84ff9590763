#include "server/cluster_copy.hpp"

#include <limits>
#include <memory>
#include <utility>

#include "adapters/nats/nats_broker.hpp"
#include "adapters/sqlite/maintenance.hpp"
#include "adapters/sqlite/sqlite_storage.hpp"
#include "cluster/cluster_storage.hpp"
#include "cluster/node.hpp"
#include "storage/contents.hpp"
#include "storage/history_keys.hpp"
#include "syncline/runtime.hpp"

namespace syncline::server {
namespace {

/// Objects that are copied at the same time.
constexpr std::size_t kCopiesInFlight = 16;

/// A connection to a cluster that is not a member of it. Everything runs on the calling thread.
class ClusterCopier {
 public:
  explicit ClusterCopier(const adapters::NatsOptions& nats)
      : broker_(executor_, executor_, nats, self_.inbox()) {
    executor_.run_until([this] { return !broker_.starting(); }, Duration::max());
    broker_.status().or_throw();
    storage_.set_self(self_);
  }

  Executor& executor() { return executor_; }
  cluster::Broker& broker() { return broker_; }
  cluster::Streams& streams() { return streams_; }
  storage::Storage& storage() { return storage_; }

  /// Calls `start` with a callback, and returns what that gets.
  template <typename T, typename Start>
  Result<T> await(Start start) {
    std::optional<Result<T>> result;
    start([&result](Result<T> answer) { result.emplace(std::move(answer)); });
    executor_.run_until([&] { return result.has_value(); }, Duration::max());
    return *std::move(result);
  }

  std::vector<storage::ListEntry> list(std::size_t limit) {
    return await<std::vector<storage::ListEntry>>(
               [&](auto done) { storage_.list({}, {}, limit, done); })
        .take_or_throw();
  }

  /// Waits until another copy may start, and returns the callback that ends it.
  Result<cluster::Done<void>> begin_copy() {
    SYNCLINE_TRY(wait_for_copies(kCopiesInFlight - 1));
    ++copies_;
    return cluster::Done<void>([this](const Result<void>& copied) {
      --copies_;
      if (outcome_.ok()) outcome_ = copied;
    });
  }

  /// Waits until at most `left` copies run, or none after a failure.
  Result<void> wait_for_copies(std::size_t left) {
    executor_.run_until([&] { return copies_ <= (outcome_.ok() ? left : 0); }, Duration::max());
    return outcome_;
  }

 private:
  adapters::PollExecutor executor_;
  adapters::SystemRandom random_;
  /// It has no lease, so any hub takes its objects over at once.
  const cluster::Endpoint self_{cluster::draw_process_name(random_), 0};
  adapters::NatsBroker broker_;
  cluster::Streams streams_{executor_, executor_, broker_, self_.inbox()};
  cluster::ClusterStorage storage_{
      streams_, {.is_alive = [](const std::string&, const auto& done) { done(false); }}};
  std::size_t copies_ = 0;
  Result<void> outcome_;
};

void store_object(storage::Storage& target, const std::string& url, storage::Stored stored,
                  const cluster::Done<void>& done) {
  std::vector<storage::Record> records = std::move(stored.tail);
  const std::uint64_t seq = std::max(stored.upto, records.empty() ? 0 : records.back().seq);
  records.push_back({.object = url,
                     .seq = seq,
                     .kind = storage::RecordKind::kHead,
                     .bytes = std::move(stored.head)});
  target.append(std::move(records),
                [&target, url, done, upto = stored.upto, snapshot = std::move(stored.snapshot)](
                    const Result<storage::Ticket>& appended) mutable {
                  if (!appended.ok()) return done(appended.error());
                  upto == 0 ? done({}) : target.fold(url, upto, std::move(snapshot), 0, done);
                });
}

/// Returns the problems of the objects that are damaged.
std::vector<std::string> copy_out(ClusterCopier& copier, const std::string& database) {
  const auto target =
      adapters::SqliteStorage::open_file(database, copier.executor(), {}).take_or_throw();
  std::vector<std::string> damaged;
  const auto copy = [&](const storage::ListEntry& entry) {
    cluster::read_object(copier.streams(), entry.object,
                         [&, url = entry.object, done = copier.begin_copy().take_or_throw()](
                             Result<std::optional<storage::Stored>> stored) {
                           if (stored.ok() && *stored)
                             return store_object(*target, url, std::move(**stored), done);
                           if (!stored.ok() && stored.error().reason() != storage::kDamaged)
                             return done(stored.error());
                           damaged.push_back(stored.ok() ? "the log of " + url + " is missing"
                                                         : stored.error().message());
                           done({});
                         });
  };
  // A history may be newer than its object but not older, so it is listed and copied afterwards.
  for (const bool histories : {false, true}) {
    for (const storage::ListEntry& entry : copier.list(std::numeric_limits<std::size_t>::max()))
      if (storage::is_history_key(entry.object) == histories) copy(entry);
    copier.wait_for_copies(0).or_throw();
  }
  return damaged;
}

/// Throws unless the cluster has neither objects nor hubs.
void require_unused(ClusterCopier& copier, const std::string& name) {
  const std::string cluster_name = "the cluster \"" + name + "\"";
  if (!copier.list(1).empty())
    throw Error(Code::kConflict, cluster_name +
                                     " has objects, so nothing was restored: restore under another "
                                     "--cluster-name, or delete its NATS streams first");
  const auto hubs = copier.await<std::vector<cluster::StreamEntry>>([&](auto done) {
    copier.streams().read({cluster::kHubsStream, cluster::Topic::kAll}, 1, 0, done);
  });
  if (!hubs.ok()) throw hubs.error();
  for (const cluster::StreamEntry& entry : *hubs)
    if (const auto hub = cluster::decode_hub(entry.bytes); hub.ok() && hub->threads > 0)
      throw Error(Code::kConflict,
                  cluster_name + " has running hubs, so nothing was restored: stop them first");
}

/// Reads the whole backup before anything is written. Throws.
void verify_backup(const std::string& backup) {
  const auto verify = [&](const std::string& url, const storage::Stored&) -> Result<void> {
    if (url.find("://") != std::string::npos || storage::is_history_key(url)) return {};
    return Error(Code::kConflict, backup + " has the data of a client or peer, not of a hub");
  };
  const adapters::Findings findings = adapters::check_database(backup, verify).take_or_throw();
  if (!findings.problems.empty() ||
      !std::ranges::all_of(findings.damaged, &adapters::DamagedObject::as_written))
    throw storage::damage_error("the backup " + backup +
                                " is damaged, so nothing was restored: run `syncline check " +
                                backup + "`");
}

}  // namespace

std::vector<std::string> copy_from_cluster(const adapters::NatsOptions& nats,
                                           const std::string& database) {
  ClusterCopier copier(nats);
  // A mistyped name must not replace a good backup with an empty one.
  const auto hubs = copier.await<std::optional<cluster::StreamEntry>>(
      [&](auto done) { copier.broker().last({cluster::kHubsStream, cluster::Topic::kAll}, done); });
  if (!hubs.ok())
    throw Error(hubs.error().code(),
                "cannot read the cluster \"" + nats.cluster_name + "\": " + hubs.error().message());
  return copy_out(copier, database);
}

adapters::Findings copy_to_cluster(const adapters::NatsOptions& nats, const std::string& backup) {
  verify_backup(backup);
  ClusterCopier copier(nats);
  copier.await<void>([&](auto done) { copier.broker().prepare(cluster::all_streams(), done); })
      .or_throw();
  require_unused(copier, nats.cluster_name);
  const auto restore = [&](const std::string& url, const storage::Stored& stored) -> Result<void> {
    SYNCLINE_TRY_ASSIGN(done, copier.begin_copy());
    store_object(copier.storage(), url, stored, done);
    return {};
  };
  const Result<adapters::Findings> findings = adapters::check_database(backup, restore);
  const Result<void> copied = copier.wait_for_copies(0);
  if (!findings.ok() || !copied.ok())
    throw Error(Code::kInternal, (findings.ok() ? copied.error() : findings.error()).message() +
                                     "; the restore is incomplete: delete the cluster's NATS "
                                     "streams and try again");
  return *findings;
}

}  // namespace syncline::server
