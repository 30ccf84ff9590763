// Host: a bus, the rooms behind it and the sessions in front of it. What a hub and a syncer without
// a hub have in common; the rest of a hub is a port to listen on.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/callback_scope.hpp"
#include "base/executor.hpp"
#include "bus/bus.hpp"
#include "host/cluster_member.hpp"
#include "host/file_links.hpp"
#include "host/logins.hpp"
#include "host/quotas.hpp"
#include "host/reconnect_brake.hpp"
#include "host/session.hpp"
#include "host/shard.hpp"
#include "host/tuning.hpp"
#include "host/y_session.hpp"
#include "storage/storage.hpp"
#include "table/directory.hpp"
#include "table/files/file_census.hpp"
#include "table/files/file_sweep.hpp"
#include "table/lists/live_lists.hpp"
#include "table/table.hpp"
#include "transport/connection.hpp"
#include "webhook/ports.hpp"

namespace syncline::host {

class Audit;
class Authorizer;
class SyncApiSession;
class Webhooks;

struct HostOptions {
  /// Who connections may call themselves; null: every identity is taken at its word.
  const access::Verifier* verifier = nullptr;
  /// What holds for all objects here; null: each has its own rules, and nobody is in a group.
  const access::Policy* policy = nullptr;
  /// Which objects have a history; null: none.
  const stored::HistorySettings* history = nullptr;
  /// From an open connection to its hello, or first token. Past it: closed with 4408.
  Duration handshake = tuning::kHelloTimeout;
  /// How long a session may read too slowly. Past it: closed with 1013.
  Duration stalled = tuning::kStalledTimeout;
  /// What an object may take in memory. Past it: 413 "object_full".
  std::size_t object_bytes = room::kObjectBytesMost;
  /// What one conversion may take in memory. Past it: 413.
  std::uint64_t conversion_bytes = room::kConversionBytes;
  room::FileLimits files = {};
  /// Null outside a cluster. The host's storage must be that of the member.
  ClusterMember* cluster = nullptr;
  /// Runs long jobs of rooms; null: they run as tasks of the executor.
  Workers* workers = nullptr;
  /// The hosts of the other threads of this hub, and this one's number among them. Null: it is the
  /// only one. Their storages must share their content, and their other options must be equal.
  std::shared_ptr<ShardGroup> group = {};
  std::size_t shard = 0;
  /// Shares some objects with other hosts; null: none.
  room::Replicator* replicator = nullptr;
  /// Shared by the hosts of all threads; null: none.
  Quotas* quotas = nullptr;
  /// Shared too; null: memory is not limited.
  stored::MemoryBudget* memory = nullptr;
  /// Shared too; null: no tenants.
  stored::Tenants* tenants = nullptr;
  /// Whether administrative requests are logged.
  bool audits = false;
  /// Null: files cannot be attached.
  bus::Sha256 sha256 = nullptr;
};

/// What one host is doing and has done.
struct HostStatistics {
  std::size_t sessions = 0;
  std::size_t objects_loaded = 0;
  room::Counters counters;
  std::uint64_t logins_rejected = 0;
  std::optional<ClusterCounters> cluster = {};
  std::vector<webhook::Counters> webhooks = {};
  /// Of the whole hub; only in the first shard's, and only if quotas are set.
  std::optional<QuotaCounters> quotas = {};
  /// The same, if tenants are.
  std::optional<table::TenantTotals> tenants = {};
  std::uint64_t tenant_rate_refusals = 0;
  /// Of the whole storage; only in the first shard's.
  std::optional<table::FileTotals> files = {};
  std::optional<std::uint64_t> database_bytes = {};
  /// Only in the first shard's.
  std::uint64_t list_bytes = 0;
  std::uint64_t query_cache_bytes = 0;
  /// Of the whole process; only in the first shard's, and only if memory is limited.
  struct Memory {
    std::uint64_t used_bytes = 0;
    std::uint64_t limit_bytes = 0;
    std::uint64_t refused_buffers = 0;
  };
  std::optional<Memory> memory = {};
};

/// Identity. Thread: its executor.
class Host {
 public:
  /// All must outlive the host, what the options name, too.
  Host(Executor& executor, Clock& clock, Random& random, storage::Storage& storage,
       HostOptions options = {});
  ~Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  /// Takes a connection that speaks the sync-api. `outside`: what its URL says of who it is.
  void accept(std::unique_ptr<transport::Connection> connection, access::Claim outside = {});
  /// The same for a connection within this process, to which no quota applies.
  void accept_internal(std::unique_ptr<transport::Connection> connection);
  /// Takes a y-websocket connection. Its session; null where it was refused, and closed. Does not
  /// wait for a key: call fetch_key() first.
  YSession* accept_y(std::unique_ptr<transport::Connection> connection, YRequest request);
  /// Takes a connection of Hocuspocus' provider.
  void accept_hocuspocus(std::unique_ptr<transport::Connection> connection, access::Claim outside);

  std::size_t sessions() const { return sessions_.size(); }
  /// Who a claim is of; kUnauthenticated where it proves nothing.
  Result<access::Verified> verify(const access::Claim& claim) { return logins_.verify(claim); }
  /// Fails with kUnavailable while the host cannot store changes or verify tokens.
  Result<void> ready() const;
  /// See access::Verifier::fetch_key().
  Handle fetch_key(const access::Claim& claim, std::function<void()> done) const {
    return ports_.verifier.fetch_key(claim, std::move(done));
  }
  /// Whether connections may call themselves whatever they like.
  bool believes_everybody() const { return &ports_.verifier == &local_; }
  const table::RoomTable& rooms() const { return rooms_; }
  table::RoomTable& rooms() { return rooms_; }
  /// For callers in this process that send requests to rooms without a session.
  bus::Bus& bus() { return bus_; }
  const room::Counters& counters() const { return counters_; }
  // These three are null except on the first shard.
  table::Directory* directory() { return directory_ ? &*directory_ : nullptr; }
  table::LiveLists* live_lists() { return live_lists_ ? &*live_lists_ : nullptr; }
  table::FileSweep* file_sweep() { return file_sweep_ ? &*file_sweep_ : nullptr; }
  ClusterMember* cluster() { return cluster_; }
  /// May be null.
  Quotas* quotas() { return ports_.quotas; }
  Authorizer& authorizer() { return *authorizer_; }
  FileLinks& links() { return links_; }
  Webhooks& webhooks() { return *webhooks_; }
  /// See Shard::post().
  void post(std::size_t shard, std::function<void(Host&)> task) {
    shard_.post(shard, std::move(task));
  }
  /// Calls `done` in a later turn with the statistics of every shard, in their order.
  void collect_statistics(std::function<void(const std::vector<HostStatistics>&)> done);

  /// Call this when the verifier has changed. Closes sessions whose token is now invalid with 4401,
  /// and those whose token now has other rights with 1012.
  void verify_again();

  /// Takes no more connections, lets the rooms finish what they began (what was taken is stored and
  /// acknowledged), closes every connection with 1012, and calls `done` in a later turn.
  /// REQUIRES: called on every shard.
  void shutdown(std::function<void()> done);

 private:
  using SessionId = std::uint64_t;
  /// A call of collect_statistics(). It stays here, so that `done` never reaches another thread.
  struct Collection {
    std::vector<HostStatistics> shards;
    std::function<void(const std::vector<HostStatistics>&)> done;
    std::size_t answers = 0;
  };

  bus::Address address_of(SessionId id) const { return bus_.local_address("session", id); }
  void accept_with(const SessionPorts& ports, std::unique_ptr<transport::Connection> connection,
                   access::Claim outside);
  void sweep_quotas();
  /// The bus::Meter, which charges a write to its tenant.
  Result<void> charge_tenant(const bus::Message& message, std::uint64_t bytes);
  /// Adds this shard's statistics to collection `id` of shard `home`.
  void send_statistics(std::size_t home, std::uint64_t id);
  /// Ends the session called `name`, which session `id` replaces.
  void replace(const std::string& name, SessionId id);
  /// Ends the session called `name` on this shard, if it belongs to `identity`.
  void cut(const std::string& name, const std::string& identity);
  void close_rooms();
  void destroy_later(SessionId id);
  void finish_if_down();
  void finish();
  /// Runs `task` in a turn of its own, if the host is still there then.
  void later(std::function<void()> task);

  Executor& executor_;
  Random& random_;
  const std::shared_ptr<room::Backlog> backlog_ = std::make_shared<room::Backlog>();
  log::Throttle rejections_;
  ReconnectBrake brake_;
  access::LocalVerifier local_;
  Logins logins_;
  FileLinks links_;
  bus::Bus bus_;
  /// Null unless HostOptions::audits.
  const std::unique_ptr<Audit> audit_;
  const std::unique_ptr<Authorizer> authorizer_;
  Shard shard_;
  SessionGate gate_;
  FrameCache frames_;
  room::Counters counters_;
  const std::unique_ptr<Webhooks> webhooks_;
  table::RoomTable rooms_;
  /// On the first shard only.
  std::optional<table::Directory> directory_;
  std::optional<table::LiveLists> live_lists_;
  std::optional<table::FileSweep> file_sweep_;
  std::optional<table::FileCensus> file_census_;
  const SessionPorts ports_;
  /// A copy without quotas.
  SessionPorts internal_ports_ = ports_;
  Handle sweep_timer_;
  SessionId last_session_ = 0;
  std::unordered_map<SessionId, std::unique_ptr<Session>> sessions_;
  /// Those of the sync-api, by name.
  std::unordered_map<std::string, SyncApiSession*> named_;
  std::unordered_map<std::uint64_t, Collection> collections_;
  std::uint64_t last_collection_ = 0;
  std::function<void()> on_shut_down_;
  bool shutting_down_ = false;
  bool rooms_closed_ = false;
  ClusterMember* cluster_ = nullptr;
  Handle in_cluster_;
  bool leaving_cluster_ = false;
  Handle timeout_;
  CallbackScope scope_;
};

}  // namespace syncline::host
