// TemporaryPeer: a peer in this process with one client, for the demo and the benchmarks.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "server/hub_process.hpp"
#include "syncline/syncer.hpp"

namespace syncline::command {

/// Listens on loopback only. Every method throws Error.
class TemporaryPeer {
 public:
  /// Starts the peer, with its key and store in `directory`.
  TemporaryPeer(std::string directory, PeerOptions options);

  void stop();
  /// Starts it again with the same key, store and address.
  void start();

  const std::string& identity() const { return identity_; }
  /// The address for other peers.
  const std::string& address() const { return address_; }
  /// A client that is connected over a WebSocket, as any local program is.
  Syncer& client() { return *client_; }
  detail::LocalPeer& peer() { return process_->peer(); }

  Value status();
  void invite(const std::string& url, const TemporaryPeer& member, const char* role);

 private:
  const std::string directory_;
  PeerOptions options_;
  std::unique_ptr<server::HubProcess> process_;
  std::unique_ptr<Syncer> client_;
  std::string identity_;
  std::string address_;
};

/// Polls `condition`. Throws Error kTimeout, which names `goal`, after a minute.
void wait_until(const std::string& goal, const std::function<bool()>& condition);

}  // namespace syncline::command
