// The options of a syncer, and the hooks through which its program hears of it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/function_ref.hpp"
#include "bus/file_proof.hpp"
#include "sync/link.hpp"
#include "sync/queue/journal.hpp"
#include "syncline/conflict.hpp"

namespace syncline::sync {

struct SyncerHooks {
  std::function<void(const bus::Invitation&)> on_invitation;
  /// Somebody would like this identity to own an object.
  std::function<void(const bus::Offer&)> on_offer;
  /// An invitation or offer of this identity was declined. Called at each connection until
  /// heard() is called.
  std::function<void(const bus::Declined&)> on_declined;
  /// A local write was refused; the object was rebuilt without it.
  std::function<void(const std::string& url, const Error& error)> on_rejected;
  /// What others wrote does not keep to the object's schema. It stands: the room decides.
  std::function<void(const std::string& url, const Error& error)> on_violation;
  /// An object is followed no more: deleted, or access was taken away.
  std::function<void(const std::string& url, const Error& why)> on_ended;
  /// The host can be reached (null), or cannot any more.
  std::function<void(const Error* down)> on_connection;
  /// A quota or a full tenant delays this syncer's work. Without it, that is a warning.
  std::function<void(const Error& why)> on_throttled;
  /// An import left something out.
  std::function<void(const std::string& warning)> on_warning;
};

/// What a peer has of an object that other peers lack.
struct HostWork {
  std::string url;
  bool is_unsent = false;
  /// The number of edits that a demotion or a kick has undone.
  std::uint64_t undone_edits = 0;
};
/// The ID of the rejected edit that stands for those.
inline constexpr std::uint64_t kUndoneEditsId = 1;

struct Options {
  LinkOptions link;
  /// False: requests fail with the first attempt to connect that fails (commands); true: they
  /// wait for a connection as long as for an answer.
  bool wait_for_host = true;
  SyncerHooks hooks;
  /// Where objects, queues and rejected edits are kept; null: in memory only. Must outlive the
  /// syncer.
  storage::Storage* storage = nullptr;
  /// Asked before edits are merged, rejected or renamed; null: never. REQUIRES: storage.
  ConflictHook on_conflict;
  /// Runs long work that touches nothing shared, while other threads may use the syncer but not
  /// destroy it. Null: such work is done in place.
  std::function<void(FunctionRef<void()>)> unlocked = {};
  /// Whether typed forms in written values name kinds.
  bool typed_forms = true;
  /// Whether a write that reorders a plain list fails.
  bool strict_lists = true;
  /// Whether `storage` is lost when the program ends.
  bool is_storage_volatile = false;
  /// Whether updates wait behind one that is unacknowledged for tuning::kSlowAck, and are merged.
  bool merge_when_slow = false;
  /// Whether the settled copies in `storage` start closed.
  bool load_on_demand = false;
  StorageHooks storage_hooks = {};
  /// For a host that is a peer: returns the objects whose work it has not settled with others.
  std::function<std::vector<HostWork>()> host_work = nullptr;
  /// Null: files cannot be attached.
  bus::Sha256 sha256 = nullptr;

  bool has_data_file() const { return storage != nullptr && !is_storage_volatile; }
};

}  // namespace syncline::sync
