// The services and settings that all parts of a peer share.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "base/executor.hpp"
#include "base/log_throttle.hpp"
#include "peer/names.hpp"
#include "peer/object/entry.hpp"
#include "peer/tuning.hpp"
#include "peer/warnings.hpp"
#include "storage/storage.hpp"

namespace syncline::table {
class RoomTable;
}

namespace syncline::peer {

class Object;

template <typename T = void>
using Done = std::function<void(Result<T>)>;

struct StoreOptions {
  /// Whether to store the objects of other peers without being a member.
  bool relay = false;
  /// If not empty, only the objects of these founders are stored without being asked for.
  std::set<PublicKey> allow = {};
  std::size_t quota_bytes = tuning::kQuotaBytes;
  std::size_t checkpoint_entries = tuning::kCheckpointEntries;
  std::size_t checkpoint_bytes = tuning::kCheckpointBytes;

  bool allows(const PublicKey& founder) const { return allow.empty() || allow.contains(founder); }
};

struct Context {
  Executor& executor;
  const Clock& clock;
  Random& random;
  ssb::Crypto& crypto;
  storage::Storage& storage;
  const ssb::KeyPair keys;
  const StoreOptions options;
  /// Set when the peer starts.
  table::RoomTable* rooms = nullptr;
  /// Logs what other peers send wrongly.
  log::Throttle rejections{executor, "peer"};
  Warnings warnings = {};
  /// Set while pubs carry the entries. A feed repeats old entries, so checkpoints forget none.
  bool uses_pubs = false;
  /// If an object has own changes that no other peer has, returns how far each own log was sent.
  std::function<std::optional<std::map<LogId, Sequence>>(const Object&)> sent_if_unsent =
      [](const Object&) { return std::nullopt; };
  /// Gives an object and the others of its household the same members and keys.
  std::function<void(Object&)> share_members = [](Object&) {};
  /// Set if this peer dials and accepts no other.
  bool is_offline = false;
  /// See Options::prefers_relays.
  bool prefers_relays = false;

  const PublicKey& self() const { return keys.public_key; }
};

}  // namespace syncline::peer
