// LocalPeer: a peer on real sockets and a real key file, behind an interface, so that only programs
// that ask for one link it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "host/host.hpp"
#include "sync/options.hpp"
#include "syncline/peer.hpp"
#include "syncline/runtime.hpp"
#include "transport/tunnel_network.hpp"

namespace syncline::peer {
class Peer;
}

namespace syncline::detail {

/// Destroy it under the runtime's executor, after the host and before the storage.
class LocalPeer {
 public:
  virtual ~LocalPeer() = default;
  virtual std::string identity() const = 0;
  /// The host has to be made with these two.
  virtual storage::Storage& storage() = 0;
  virtual room::Replicator& replicator() = 0;
  /// Reads the store and goes online. Blocks; throws Error. REQUIRES: called outside the executor,
  /// before the host has clients.
  virtual void start(host::Host& host) = 0;
  /// As sync::Options::host_work. Under the executor.
  virtual std::vector<sync::HostWork> unsettled_work() = 0;
  /// Calls `use` under the executor. For demonstrations and benchmarks.
  virtual void with_core(const std::function<void(peer::Peer&)>& use) = 0;
};

/// The argument of PeerOptions::make, which throws Error: kMalformed for an invalid option,
/// kInternal if the key file cannot be used.
struct PeerSetup {
  Runtime& runtime;
  storage::Storage& storage;
  /// The directory of the key file. Empty: the peer has a new key, and stores it nowhere.
  std::string directory;
  const PeerOptions& options;
  /// False keeps all entries, for benchmarks.
  bool checkpoints = true;
  /// Lets web pages reach the gossip port over TLS.
  transport::AcceptTls accept_tls = {};
  std::unique_ptr<LocalPeer> made = nullptr;
};

inline std::unique_ptr<LocalPeer> open_peer(PeerSetup setup) {
  setup.options.make(setup);
  return std::move(setup.made);
}

}  // namespace syncline::detail
