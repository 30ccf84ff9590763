// ObjectState: one object in memory, and how it is made from what a storage keeps of it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "access/authorship.hpp"
#include "base/executor.hpp"
#include "crdt/doc.hpp"
#include "object/schema_guard.hpp"
#include "storage/storage.hpp"
#include "stored/compaction_history.hpp"
#include "stored/head.hpp"
#include "stored/history/changes.hpp"
#include "stored/memory/share.hpp"
#include "stored/tail.hpp"

namespace syncline::stored {

/// 64 bits as text.
std::string draw_incarnation(Random& random);

/// Movable; owns the document.
struct ObjectState {
  Head head;
  /// Null only in a past version.
  std::unique_ptr<MemoryShare> memory;
  /// Null if it belongs to none.
  std::shared_ptr<Tenant> tenant;
  /// As last passed to weigh_head().
  std::size_t head_bytes = 0;
  std::unique_ptr<crdt::Doc> doc;
  /// Of objects with a schema.
  std::unique_ptr<object::SchemaGuard> guard;
  access::Authorship authorship;
  CompactionHistory compactions;
  Tail tail;
  /// Null unless the head has a history mark.
  std::unique_ptr<RecentChanges> recent;
  /// Of the newest update.
  std::uint64_t seq = 0;
  /// The time of the last edit; 0 if the log does not have it.
  std::int64_t changed_ms = 0;
  /// The owner of the object that it has its rights from is not the one in its stored head.
  bool owner_changed = false;
  /// Nothing was written since it was loaded.
  bool just_loaded = false;

  /// The number of the next update. After a load it is far beyond the last, by chance: what came
  /// after a backup that was put back had numbers, too, and none is ever given out twice
  /// (docs/internals/decisions/0013-recovery-after-a-restore.md).
  std::uint64_t next_seq(Random& random);

  // What a load would have to read: when to fold.
  std::uint64_t folded_upto = 0;
  std::size_t snapshot_bytes = 0;
  std::size_t unfolded_bytes = 0;
  std::uint64_t unfolded_updates = 0;
  /// The storage knows the object (a plain client's empty room is first stored with its first
  /// update).
  bool stored = false;
  /// Only Yjs clients that may not write have opened it. They wait in it for the first writer.
  bool placeholder = false;

  void set_tenant(std::shared_ptr<Tenant> its_tenant);
  /// Charges the tenant's memory for a head that is encoded in `bytes`. Returns its growth.
  std::int64_t weigh_head(std::size_t bytes);
  bool fold_due() const;
  /// Holds the document to the head's schema from here on, if there is one. kMalformed where the
  /// schema cannot be compiled.
  Result<void> guard_schema();
  /// Takes back what was applied since guard->keep(): the document is made anew without it.
  /// REQUIRES: guard.
  void take_back(Random& random);
  /// Replaces the document by `before`, its copy from before a write that was not sent.
  void go_back_to(std::unique_ptr<crdt::Doc> before);
  /// Replaces the document by a copy without tombstones, and updates the authorship, the holders
  /// and `compactions`. The caller then changes the incarnation.
  void compact(Random& random, std::size_t object_bytes);
  /// The same, but it returns the new IDs and leaves `compactions` to the caller.
  crdt::IdMap::Runs rewrite(Random& random, std::size_t object_bytes);
  /// Whether a copy that has `client`'s units below `end` has some that a compaction has replaced.
  bool is_retired(crdt::ClientId client, crdt::Clock end = 1) const;
};

/// An object that does not exist yet.
ObjectState make_state(Head head, Random& random, MemoryBudget* memory = nullptr);

/// kMalformed where something stored is damaged; kUnavailable where a newer version wrote it, or
/// no_memory().
Result<ObjectState> load_state(const storage::Stored& stored, Random& random,
                               MemoryBudget* memory = nullptr,
                               std::shared_ptr<Tenant> tenant = nullptr);
/// The same without the guard of its schema and its recent history, so nothing may write to it.
Result<ObjectState> load_to_read(const storage::Stored& stored, Random& random,
                                 MemoryBudget* memory, std::shared_ptr<Tenant> tenant = nullptr);

/// The client IDs that have written in an object.
struct Writers {
  crdt::StateVector clocks;
  /// Those from before its compactions.
  std::vector<crdt::ClientId> retired;
};
Writers writers_of(const ObjectState& state);
/// The same without materializing the document. None if the snapshot is damaged or too large.
Writers writers_of(const storage::Stored& stored, const Head& head, Random& random,
                   MemoryBudget* memory);

/// The bytes of its snapshot and its log.
std::size_t size_of(const storage::Stored& stored);
/// The newest sequence number that was ever given out for a stored object.
std::uint64_t last_seq(const storage::Stored& stored);

/// The snapshot that a fold stores: authorship, holders of client ids, compactions, and document.
Bytes encode_snapshot(const ObjectState& state);

/// Returns `snapshot` with another name for one author and holder, or nullopt if it lacks `from`.
/// Error: kMalformed.
Result<std::optional<Bytes>> rename_in_snapshot(ByteView snapshot, const std::string& from,
                                                const std::string& to);

/// Returns a record without effect, which keeps `changed_ms` in a log that a fold has emptied.
storage::Record time_record(const ObjectState& state);

/// What a history keeps of one version.
struct PastState {
  /// Null unless it was rebuilt.
  std::unique_ptr<MemoryShare> memory;
  std::unique_ptr<crdt::Doc> doc;
  /// Empty for some versions that earlier releases have archived.
  access::Authorship authorship;
};
Bytes snapshot_of_past(const PastState& past);
/// Returns an empty document for no bytes. Errors: as load_state().
Result<PastState> past_of_snapshot(ByteView snapshot);

}  // namespace syncline::stored
