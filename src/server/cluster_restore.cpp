#include "server/cluster_restore.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "adapters/openssl/hmac.hpp"
#include "adapters/sqlite/maintenance.hpp"
#include "server/cluster_copier.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"
#include "stored/read_head.hpp"

namespace syncline::server {
namespace {

/// The subjects and headers of an object's entries in its log and in the index.
constexpr std::uint64_t kEntryOverheadBytes = 600;

struct BackupSummary {
  /// Objects and their attachments.
  std::size_t entries = 0;
  /// About what they take in NATS.
  std::uint64_t bytes = 0;
  /// A hash of their content.
  Bytes fingerprint = {0};
};

/// Continues the hash `before` with an object.
Bytes hash_object(Bytes before, const storage::Stored& stored) {
  const auto add = [&before](ByteView bytes) { before = adapters::hmac_sha256(before, bytes); };
  add(stored.head);
  add(stored.snapshot);
  for (const storage::Record& record : stored.tail)
    if (record.seq > stored.upto) add(record.bytes);
  return before;
}

/// Reads the whole backup before anything is written. Throws.
BackupSummary verify_backup(const std::string& backup) {
  BackupSummary summary;
  const auto verify = [&](const std::string& url, const storage::Stored& stored) -> Result<void> {
    if (url.find("://") == std::string::npos && !storage::is_attachment_key(url))
      return Error(Code::kConflict, backup + " has the data of a client or peer, not of a hub");
    ++summary.entries;
    summary.bytes += kEntryOverheadBytes + 2 * stored.head.size() + stored.snapshot.size();
    for (const storage::Record& record : stored.tail)
      summary.bytes += record.author.size() + record.bytes.size();
    summary.fingerprint = hash_object(std::move(summary.fingerprint), stored);
    return {};
  };
  const adapters::Findings findings = adapters::check_database(backup, verify).take_or_throw();
  if (!findings.problems.empty() ||
      !std::ranges::all_of(findings.damaged, &adapters::DamagedObject::as_written))
    throw storage::damage_error("the backup " + backup +
                                " is damaged, so nothing was restored: run `syncline check " +
                                backup + "`");
  return summary;
}

/// Clustered NATS servers stop altogether at their limit. Throws.
void require_space(ClusterCopier& copier, std::uint64_t bytes) {
  const auto log = copier.ask<cluster::StreamUsage>(
      [&](auto& broker, auto done) { broker.check(cluster::all_streams().back(), done); });
  // A stream with a limit of its own rejects what does not fit.
  if (log.ok() && log->limit) return;
  const auto free = copier.ask<std::optional<std::uint64_t>>(
      [&](auto& broker, auto done) { broker.measure_free_space(done); });
  if (free.ok() && *free && **free < bytes)
    throw Error(Code::kTooLarge, "the backup needs about " + std::to_string(bytes) +
                                     " bytes, but NATS has " + std::to_string(**free) +
                                     " left, so nothing was restored");
}

bool has_running_hubs(ClusterCopier& copier) {
  const auto records =
      copier
          .await<std::vector<cluster::StreamEntry>>([&](auto done) {
            copier.streams().read({cluster::kHubsStream, cluster::Topic::kAll}, 1, 0, done);
          })
          .take_or_throw();
  return std::ranges::any_of(records, [](const cluster::StreamEntry& entry) {
    const Result<cluster::HubRecord> hub = cluster::decode_hub(entry.bytes);
    return hub.ok() && hub->threads > 0;
  });
}

/// Stores the restore marker, and returns its sequence. Throws unless the restore may begin.
std::uint64_t begin_restore(ClusterCopier& copier, const std::string& name,
                            const Bytes& fingerprint) {
  const auto conflict = [&name](const std::string& has, const std::string& remedy) {
    return Error(Code::kConflict, "the cluster \"" + name + "\" has " + has +
                                      ", so nothing was restored: " + remedy);
  };
  const std::string start_anew =
      "restore under another --cluster-name, or delete its NATS streams first";
  const cluster::Topic topic = cluster::restore_marker();
  const std::optional<cluster::StreamEntry> earlier = copier.last(topic);
  if (!copier.list(1).empty()) {
    if (!earlier) throw conflict("objects", start_anew);
    if (earlier->bytes != fingerprint)
      throw conflict("an unfinished restore of another backup", "finish that one, " + start_anew);
  }
  const std::uint64_t sequence =
      copier
          .await<std::uint64_t>([&](auto done) {
            copier.streams().append(topic, fingerprint, earlier ? earlier->sequence : 0,
                                    cluster::IfFull::kReject, done);
          })
          .take_or_throw();
  // Checked after the marker is stored, so that no hub can join unnoticed.
  if (!has_running_hubs(copier)) return sequence;
  if (!earlier)
    copier.ask<void>([&](auto& broker, auto done) { broker.purge(topic, sequence + 1, done); })
        .or_throw();
  throw conflict("running hubs", "stop them first");
}

Result<void> finish_restore(ClusterCopier& copier, std::uint64_t marker) {
  SYNCLINE_TRY(copier.wait_for_copies(0));
  copier.streams().purge(cluster::restore_marker(), marker + 1);
  copier.executor().run_until([&] { return copier.streams().idle(); }, Duration::max());
  if (copier.last(cluster::restore_marker()))
    return Error(Code::kConflict, "cannot mark the restore as finished");
  return {};
}

}  // namespace

ClusterRestore copy_to_cluster(const adapters::NatsOptions& nats, const std::string& backup,
                               const CopyProgress& progress) {
  const BackupSummary summary = verify_backup(backup);
  ClusterCopier copier(nats);
  copier.ask<void>([&](auto& broker, auto done) { broker.prepare(cluster::all_streams(), done); })
      .or_throw();
  const Existing existing =
      copier.last(cluster::restore_marker()) ? Existing::kDiscard : Existing::kNone;
  if (existing == Existing::kNone) require_space(copier, summary.bytes);
  const std::uint64_t marker = begin_restore(copier, nats.cluster_name, summary.fingerprint);
  std::set<std::string> present;
  for (storage::ListEntry& entry : copier.list(std::numeric_limits<std::size_t>::max()))
    present.insert(std::move(entry.object));

  ClusterRestore restore;
  std::size_t started = 0;
  const auto copy = [&](const std::string& url, storage::Stored stored) -> Result<void> {
    stored::drop_offer(url, stored.head);
    progress(started++, summary.entries);
    SYNCLINE_TRY_ASSIGN(done, copier.begin_copy());
    if (!present.contains(url)) {
      store_object(copier.storage(), url, stored, existing, done);
      return {};
    }
    // An object is listed before its snapshot is stored.
    cluster::read_object(
        copier.streams(), url,
        [&, url, stored, finish = done](const Result<std::optional<storage::Stored>>& found) {
          if (!found.ok() || !*found || hash_object({0}, **found) != hash_object({0}, stored))
            return store_object(copier.storage(), url, stored, existing, finish);
          if (!storage::is_attachment_key(url)) ++restore.resumed;
          finish({});
        });
    return {};
  };
  Result<adapters::Findings> findings = adapters::check_database(backup, copy);
  const Result<void> finished = findings.ok() ? finish_restore(copier, marker) : findings.error();
  if (!finished.ok()) {
    (void)copier.wait_for_copies(0);
    throw Error(Code::kInternal, finished.error().message() +
                                     "; the restore is not finished, and no hub serves it: repeat "
                                     "the command to resume");
  }
  restore.findings = *std::move(findings);
  return restore;
}

}  // namespace syncline::server
