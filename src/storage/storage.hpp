// The storage port: one append-only log of decided updates, the newest head and a folded snapshot,
// per object.
//
// Rooms write here before anybody may observe what they decided (output commit). Asynchronous: an
// append gets a ticket at once, and the ticket becomes durable later, with others (group commit).
// Implementations: MemoryStorage here, adapters/sqlite, cluster, and the simulator's disk;
// tests/unit/storage/storage_suite.hpp checks all of them against this contract.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace syncline::storage {

class HeadSource;
class RowStore;

enum class RecordKind : std::uint8_t {
  kUpdate = 1,
  kHead = 2,
  /// A head that also discards the object's snapshot and log without decoding them. It removes a
  /// damaged object. Sequence numbers may restart after it.
  kReset = 3,
  /// Removes an attachment's key (attachment_keys.hpp) or a loaded tombstone, and is not stored
  /// itself. It must be the key's only record in its append. A cluster may list an erased part of a
  /// file until its record is erased too.
  kErase = 0,
};

/// One entry of an object's log. Head and update of one decision go in one append.
struct Record {
  std::string object;  ///< URL in canonical form
  std::uint64_t seq =
      0;  ///< the object's sequence number; a head carries that of the last update before it
  RecordKind kind = RecordKind::kUpdate;
  std::string author;        ///< identity the room recorded; only updates keep it
  std::int64_t time_ms = 0;  ///< wall clock, for people; only updates keep it
  Bytes bytes;               ///< update v1 as integrated and re-encoded, or the head's encoding

  friend bool operator==(const Record&, const Record&) = default;
};

/// Names one append; larger is later. Tickets become durable in order.
using Ticket = std::uint64_t;

/// What is stored of one object.
struct Stored {
  Bytes head;              ///< the newest head; empty when none was written
  Bytes snapshot;          ///< empty when nothing was folded yet
  std::uint64_t upto = 0;  ///< the snapshot covers every seq up to this one
  std::vector<Record>
      tail;  ///< the updates after `upto`, oldest first, preceded by those kept from before it

  friend bool operator==(const Stored&, const Stored&) = default;
};

/// The `reason` of errors that a cluster causes. Their messages may be shown to clients.
inline constexpr const char* kClusterFault = "cluster";

/// The bytes that one key holds besides its head.
struct Sizes {
  std::uint64_t snapshot = 0;
  /// The updates after the snapshot, and those that it covers but that are still kept.
  std::uint64_t log = 0;
  std::uint64_t folded = 0;

  static Sizes of(const Stored& stored) {
    Sizes sizes{.snapshot = stored.snapshot.size()};
    for (const Record& record : stored.tail)
      (record.seq > stored.upto ? sizes.log : sizes.folded) += record.bytes.size();
    return sizes;
  }

  friend bool operator==(const Sizes&, const Sizes&) = default;
};

struct ListEntry {
  std::string object;
  Bytes head;
  /// Set only by Storage::measure().
  std::optional<Sizes> sizes = {};

  friend bool operator==(const ListEntry&, const ListEntry&) = default;
};

/// What Storage::scrub() removes. Each includes the one before it.
enum class Scrub : std::uint8_t {
  /// Earlier heads, and dropped records and snapshots.
  kContent,
  /// The names of authors that no record has. Finding those reads all records.
  kAuthors,
};

/// Thread: calls and callbacks happen on the executor that the storage was made for. Callbacks
/// never come from inside the call itself. Those of appends come in order of the calls; any other
/// one comes after those of the appends made before its call. A callback may destroy the storage; a
/// destroyed storage calls nobody back.
///
/// A cluster's storage gives these guarantees of order, atomicity and shared failure for each
/// object separately. Any of its calls may also fail with {kUnavailable, kClusterFault}. The
/// outcome of such an append is unknown, and the object takes no append until it is loaded again.
/// A hub's database also shares failures only within an object.
class Storage {
 public:
  virtual ~Storage() = default;

  /// Adds the records, all or none, in order. `on_durable` gets the ticket once they would survive
  /// power loss, or the error {kInternal, "storage"} (disk full, I/O) when none of them was stored.
  /// After a failed fsync that is not known, and the error has_unknown_outcome() (contents.hpp).
  ///
  /// A failed append takes with it every append made before its failure is reported, so that a log
  /// never has a hole: all of them are reported failed, one right after the other. An append made
  /// from inside these reports is a new one, and may succeed. So a room that hears of one failure
  /// treats all its open appends as failed.
  ///
  /// REQUIRES: the seq of an object's updates never goes back, not even when it is created anew
  /// after a deletion.
  virtual Ticket append(std::vector<Record> records,
                        std::function<void(Result<Ticket>)> on_durable) = 0;

  /// Reads what is stored; nullopt where there is no such object. Sees every append made before the
  /// call. Errors: {kInternal, "damaged"} if a part of this object is lost or fails its checksum,
  /// {kInternal, "storage"} if the disk cannot be read.
  virtual void load(const std::string& object,
                    std::function<void(Result<std::optional<Stored>>)> done) = 0;

  /// Stores `snapshot` as the object's state up to and including `upto`; then drops the updates it
  /// covers, but for those with seq > `keep_from` (the tail kept for resuming clients). Durable
  /// when `done` reports success; otherwise nothing changed. A fold made after an append that
  /// failed, and before that was reported, fails too: its snapshot may hold what was not stored.
  /// Errors: kNotFound (no such object), kConflict (a later fold is stored), {kInternal,
  /// "storage"}.
  virtual void fold(const std::string& object, std::uint64_t upto, Bytes snapshot,
                    std::uint64_t keep_from, std::function<void(Result<void>)> done) = 0;

  /// Objects in byte order of their URL, those after `after`, at most `limit`, whose URL matches
  /// `glob` (base/glob.hpp; empty: all). Sees every append made before the call.
  virtual void list(const std::string& glob, const std::string& after, std::size_t limit,
                    std::function<void(Result<std::vector<ListEntry>>)> done) = 0;

  /// As list(), with the sizes that the storage knows without reading the content. A cluster's may
  /// be behind by a sixteenth or 4 KiB, and it has none for the keys of files.
  virtual void measure(const std::string& glob, const std::string& after, std::size_t limit,
                       std::function<void(Result<std::vector<ListEntry>>)> done) {
    list(glob, after, limit, std::move(done));
  }

  /// Starts to remove from the storage's files what earlier calls have replaced or dropped.
  virtual void scrub(Scrub /*what*/) {}
  /// The size of the storage's files; nullopt if it has none of its own.
  virtual std::optional<std::uint64_t> database_bytes() const { return std::nullopt; }

  /// Null if the storage does not track its heads. Lists then scan it.
  virtual HeadSource* head_source() { return nullptr; }
  /// Null if it keeps no rows. Queries then load each object.
  virtual RowStore* row_store() { return nullptr; }

  /// Fails while the store is known to reject writes, for example on a full disk. Does not wait for
  /// the writes in progress. The message names no path, so it may be shown to clients.
  virtual Result<void> writable() const { return {}; }

  /// Whether `bytes` more of files would leave the reserve for edits (file_space.hpp). A cluster
  /// knows that only roughly, and may still fail the append of a part with no_space_for_files().
  virtual bool has_space_for_file(std::uint64_t /*bytes*/) const { return true; }
};

}  // namespace syncline::storage
