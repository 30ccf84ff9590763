#include "server/cluster_backup.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "adapters/sqlite/sqlite_storage.hpp"
#include "server/cluster_copier.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"
#include "stored/files/file_store.hpp"

namespace syncline::server {
namespace {

/// An attachment may be newer than its object but not older, so it is listed and copied afterwards.
/// A file is whole only if its record was the same before and after its parts were copied.
enum class CopyStep : std::uint8_t { kObjects, kAttachments, kFileRecords };

CopyStep step_of(const std::string& key) {
  if (storage::is_file_record_key(key)) return CopyStep::kFileRecords;
  return storage::is_attachment_key(key) ? CopyStep::kAttachments : CopyStep::kObjects;
}

/// Returns a record that makes a hub erase the parts of the file.
Bytes incomplete_file(ByteView listed) {
  const auto record = stored::FileRecord::decode(listed);
  return record.ok() && *record ? stored::FileRecord{.url = (*record)->url}.encode() : Bytes();
}

/// Whether `key` belongs to a file that has been deleted, or was never complete.
bool is_of_deleted_file(ClusterCopier& copier, const std::string& key) {
  if (!storage::is_file_key(key)) return false;
  const auto entry =
      copier.last(copier.streams().topics_of(stored::FileKey::parse(key).record()).index);
  if (!entry) return true;
  const Result<cluster::IndexRecord> listed = cluster::decode_index(entry->bytes);
  if (!listed.ok() || !listed->head) return false;
  const auto record = stored::FileRecord::decode(*listed->head);
  return record.ok() && !(*record && (*record)->complete);
}

/// Throws unless the cluster exists and is whole.
void require_readable(ClusterCopier& copier, const std::string& name) {
  const std::string failure = "cannot read the cluster \"" + name + "\": ";
  // A mistyped name must not replace a good backup with an empty one.
  const auto hubs = copier.ask<std::optional<cluster::StreamEntry>>([&](auto& broker, auto done) {
    broker.last({cluster::kHubsStream, cluster::Topic::kAll}, done);
  });
  if (!hubs.ok()) throw Error(hubs.error().code(), failure + hubs.error().message());
  for (const cluster::StreamSpec& stream : cluster::all_streams()) {
    const auto checked = copier.ask<cluster::StreamUsage>(
        [&](auto& broker, auto done) { broker.check(stream, done); });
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
                                                       const CopyProgress& progress,
                                                       const adapters::KeySelection& select) {
  ClusterCopier copier(nats);
  require_readable(copier, nats.cluster_name);
  const auto target =
      adapters::SqliteStorage::open_file(database, copier.executor(), {}).take_or_throw();
  std::vector<adapters::DamagedObject> damaged;
  const auto copy = [&](const storage::ListEntry& listed) {
    cluster::read_object(
        copier.streams(), listed.object,
        [&, listed, done = copier.begin_copy().take_or_throw()](
            Result<std::optional<storage::Stored>> stored) {
          const std::string& url = listed.object;
          if (stored.ok() && *stored) {
            if (storage::is_file_record_key(url) && (*stored)->head != listed.head)
              (*stored)->head = incomplete_file(listed.head);
            return store_object(*target, url, std::move(**stored), Existing::kNone, done);
          }
          if (!stored.ok() && stored.error().reason() != storage::kDamaged)
            return done(stored.error());
          damaged.push_back({url, stored.ok() ? "its log is missing" : stored.error().message()});
          done({});
        });
  };
  std::size_t started = 0;
  std::vector<storage::ListEntry> all;
  for (const CopyStep step : {CopyStep::kObjects, CopyStep::kAttachments, CopyStep::kFileRecords}) {
    if (step != CopyStep::kFileRecords) all = copier.list(std::numeric_limits<std::size_t>::max());
    if (select) all = select(std::move(all));
    for (const storage::ListEntry& entry : all) {
      if (step_of(entry.object) != step) continue;
      progress(std::min(started++, all.size()), all.size());
      copy(entry);
    }
    copier.wait_for_copies(0).or_throw();
  }
  std::erase_if(damaged, [&](const auto& key) { return is_of_deleted_file(copier, key.url); });
  return damaged;
}

}  // namespace syncline::server
