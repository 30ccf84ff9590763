// HubProcess: a hub on real sockets and a real store, as `syncline hub` and `syncline demo` run it.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "adapters/asio/worker_pool.hpp"
#include "adapters/openssl/tls_server.hpp"
#include "hub/hub.hpp"
#include "server/hub_keys.hpp"
#include "server/settings.hpp"
#include "stored/memory/budget.hpp"
#include "stored/tenants/tenants.hpp"
#include "syncline/local_peer.hpp"
#include "syncline/runtime.hpp"
#include "transport/http_client.hpp"

namespace syncline::server {

struct HubProcessOptions {
  hub::HubOptions hub = {};
  /// The directory of the store; nullopt: in memory only.
  std::optional<std::string> data = std::nullopt;
  /// Makes one thread's part of a cluster, whose storage takes the place of `data`.
  std::function<std::unique_ptr<host::ClusterMember>(Runtime&, std::size_t shard)> cluster = {};
  /// Makes a client for outgoing requests. Only the command has one, since it needs libcurl.
  std::function<std::unique_ptr<transport::HttpClient>(Executor&)> http_client = {};
  /// Threads for rooms and sessions. REQUIRES: at least 1; exactly 1 without `data` or `cluster`.
  std::size_t threads = 1;
  /// Its limits replace those of `hub`. REQUIRES: `http_client`, if it names a URL to call.
  Settings settings = {};
  /// Makes it a peer. REQUIRES: one thread, no keys.
  std::optional<PeerOptions> peer = std::nullopt;
  /// While it lives, SIGHUP, SIGINT and SIGTERM end wait_for_signal() and not the program.
  bool catches_signals = false;
  /// Does with them what is to be done instead, on a thread of the hub's.
  std::function<void(int signal)> on_signal = {};
};

/// Identity. Thread: any; one call at a time.
class HubProcess {
 public:
  /// Opens the store and listens. Throws Error: kConflict (port or directory in use, or a syncer's
  /// copy in it), kDenied (address that others can reach), kInternal (store not usable),
  /// kMalformed.
  explicit HubProcess(HubProcessOptions options);
  /// As stop().
  ~HubProcess();
  HubProcess(const HubProcess&) = delete;
  HubProcess& operator=(const HubProcess&) = delete;

  /// HOST:PORT, with the port that was picked.
  const std::string& address() const { return address_; }

  /// REQUIRES: it is a peer, and not stopped.
  detail::LocalPeer& peer() { return *peer_; }

  /// Waits for SIGHUP, SIGINT or SIGTERM, also one that came before, and returns it. REQUIRES: it
  /// catches signals.
  int wait_for_signal();
  /// Puts everything but the limits in force, also for connected clients; a certificate counts for
  /// new connections. REQUIRES: keys and a certificate only if the hub started with them.
  void apply(const Settings& settings);
  /// Stops accepting, stores what was taken, closes connections with 1012. Idempotent.
  void stop();

 private:
  /// One thread and all that is confined to it.
  struct Thread {
    Runtime runtime{false};
    access::Policy policy;
    stored::HistorySettings history;
    std::unique_ptr<storage::Storage> storage;
    std::unique_ptr<host::ClusterMember> cluster;
    std::unique_ptr<transport::HttpClient> http_client;
    std::unique_ptr<host::Host> host;
    std::unique_ptr<hub::Hub> hub;
    bool stopped = false;
  };

  /// The thread that listens and receives signals.
  Runtime& first() { return threads_.front().runtime; }
  void open_data(const std::string& directory, bool is_peer);
  void open_peer(const HubProcessOptions& options);
  void open(const HubProcessOptions& options);
  void tear_down();

  stored::MemoryBudget memory_;
  host::Quotas quotas_;
  stored::Tenants tenants_;
  std::deque<Thread> threads_;
  HubKeys keys_;
  /// Confined to the first thread.
  std::optional<adapters::TlsNetwork> tls_;
  std::unique_ptr<detail::LocalPeer> peer_;
  adapters::WorkerPool workers_;
  std::deque<int> signalled_;
  std::unique_ptr<adapters::SignalWatch> signals_;
  /// Empty in a cluster, whose hubs could not verify each other's links.
  Bytes default_link_secret_;
  std::string address_;
};

}  // namespace syncline::server
