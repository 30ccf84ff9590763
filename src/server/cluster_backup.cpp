#include "server/cluster_backup.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "adapters/sqlite/sqlite_storage.hpp"
#include "server/cluster_copier.hpp"
#include "storage/contents.hpp"
#include "storage/history_keys.hpp"

namespace syncline::server {
namespace {

/// Throws unless the cluster exists and is whole.
void require_readable(ClusterCopier& copier, const std::string& name) {
  const std::string failure = "cannot read the cluster \"" + name + "\": ";
  // A mistyped name must not replace a good backup with an empty one.
  const auto hubs = copier.await<std::optional<cluster::StreamEntry>>(
      [&](auto done) { copier.broker().last({cluster::kHubsStream, cluster::Topic::kAll}, done); });
  if (!hubs.ok()) throw Error(hubs.error().code(), failure + hubs.error().message());
  for (const cluster::StreamSpec& stream : cluster::all_streams()) {
    const auto checked =
        copier.await<cluster::StreamUsage>([&](auto done) { copier.broker().check(stream, done); });
    if (!checked.ok() && checked.error().code() == Code::kNotFound)
      throw Error(Code::kNotFound, failure + checked.error().message());
  }
  if (copier.last(cluster::restore_marker()))
    throw Error(Code::kConflict,
                failure + "its restore is not finished; repeat the same `syncline restore`");
}

}  // namespace

std::vector<adapters::DamagedObject> copy_from_cluster(const adapters::NatsOptions& nats,
                                                       const std::string& database,
                                                       const CopyProgress& progress) {
  ClusterCopier copier(nats);
  require_readable(copier, nats.cluster_name);
  const auto target =
      adapters::SqliteStorage::open_file(database, copier.executor(), {}).take_or_throw();
  std::vector<adapters::DamagedObject> damaged;
  const auto copy = [&](const std::string& url) {
    cluster::read_object(
        copier.streams(), url,
        [&, url, done = copier.begin_copy().take_or_throw()](
            Result<std::optional<storage::Stored>> stored) {
          if (stored.ok() && *stored)
            return store_object(*target, url, std::move(**stored), Existing::kNone, done);
          if (!stored.ok() && stored.error().reason() != storage::kDamaged)
            return done(stored.error());
          damaged.push_back({url, stored.ok() ? "its log is missing" : stored.error().message()});
          done({});
        });
  };
  std::size_t started = 0;
  // A history may be newer than its object but not older, so it is listed and copied afterwards.
  for (const bool histories : {false, true}) {
    const std::vector<storage::ListEntry> all =
        copier.list(std::numeric_limits<std::size_t>::max());
    for (const storage::ListEntry& entry : all) {
      if (storage::is_history_key(entry.object) != histories) continue;
      progress(std::min(started++, all.size()), all.size());
      copy(entry.object);
    }
    copier.wait_for_copies(0).or_throw();
  }
  return damaged;
}

}  // namespace syncline::server
