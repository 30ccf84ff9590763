// Peer: replicates the peer:// objects of one host with other peers.
//
//     Peer peer(environment, random, storage, options);
//     host::Host host(executor, clock, random, peer.storage(), {.replicator = &peer.replicator()});
//     peer.start(host.rooms(), done);
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/function_ref.hpp"
#include "peer/context.hpp"
#include "ssb/node.hpp"
#include "transport/broadcast.hpp"

namespace syncline::room {
class Replicator;
}

namespace syncline::peer {

class FileCatalog;
class Links;
class Objects;

struct Options {
  ssb::KeyPair keys;
  ssb::Key network_key{};
  /// The HOST:PORT to accept other peers on; empty: none.
  std::string gossip = {};
  /// If `gossip` is a wildcard, the hosts under which other machines reach this one.
  std::vector<std::string> hosts = {};
  /// If not empty, the addresses that tickets and other members get in place of those.
  std::vector<ssb::Address> announce = {};
  std::vector<ssb::Address> connect = {};
  std::vector<ssb::Address> pubs = {};
  /// Null: the local network is not searched.
  std::unique_ptr<transport::Broadcast> lan = {};
  StoreOptions store = {};
  /// Dials and accepts no peer, whatever the other options and the stored addresses say.
  bool is_offline = false;
  /// Dials no member's address, and a ticket's issuer only if the ticket names no relay. Most of
  /// those addresses are private ones, which a browser blocks or asks its user about.
  bool prefers_relays = false;
};

/// REQUIRES: the environment and the storage outlive it; it is destroyed right after the host, in
/// the same turn. Thread: the environment's executor.
class Peer {
 public:
  Peer(ssb::Environment environment, Random& random, storage::Storage& storage, Options options);
  ~Peer();
  Peer(const Peer&) = delete;
  Peer& operator=(const Peer&) = delete;

  storage::Storage& storage();
  room::Replicator& replicator();

  /// Reads the store, listens and dials. The host must get no client before `done`. Errors: those
  /// of the storage and of transport::Network::listen().
  void start(table::RoomTable& rooms, Done<> done);

  const ssb::KeyPair& keys() const;
  /// The result of the command `status`.
  Value status() const;
  /// Calls `visit` for each object that this status lists with unsent or rejected edits.
  void visit_unsettled(
      FunctionRef<void(const std::string& url, bool is_unsent, std::uint64_t undone_edits)> visit)
      const;

  // For demonstrations, benchmarks and tests.
  Objects& objects();
  const FileCatalog& files() const;
  Links& links();
  ssb::Node& node();

 private:
  struct Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace syncline::peer
