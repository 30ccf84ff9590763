// One Scuttlebutt identity on the network: it listens, dials, and serves methods.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/executor.hpp"
#include "ssb/address.hpp"
#include "ssb/connection.hpp"
#include "ssb/crypto.hpp"
#include "ssb/tuning.hpp"
#include "transport/stream.hpp"

namespace syncline::ssb {

/// The interfaces that a node runs on. They must outlive it.
struct Environment {
  Executor& executor;
  const Clock& clock;
  transport::Network& network;
  Crypto& crypto;
};

struct NodeOptions {
  KeyPair keys;
  Key network_key{};
  /// Decides whether a peer that dialed us and proved its key may connect. Empty: every peer may.
  /// The keys that dial() was given are always accepted.
  std::function<bool(const PublicKey&)> accept;
  /// Decides whether a peer that `accept` rejects may connect as a guest. Empty: none may. A guest
  /// can call only the methods for guests, and is not reported or listed as a connection.
  std::function<bool(const PublicKey&)> accept_guest = {};
  /// The largest binary frame, and so the largest log entry. A larger one closes the connection.
  std::size_t frame_bytes_max = tuning::kFrameBytesMax;
};

/// Each callback may be empty.
struct NodeEvents {
  std::function<void(Connection&)> on_connected;
  /// Runs after the connection's calls and streams have ended.
  std::function<void(Connection&)> on_disconnected;
};

/// Keeps at most one connection to each key; a replaced connection is reported as disconnected
/// before its successor is reported. Pings silent peers and drops dead ones. Logs connections and
/// rejected handshakes. Destroying it closes every connection without running a callback.
///
/// REQUIRES: the handles that it returns end before it does. Thread: its executor.
class Node {
 public:
  Node(Environment environment, NodeOptions options);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  const Environment& environment() const;
  const NodeOptions& options() const;

  /// Accepts peers on HOST:PORT and returns the address, with the chosen port for port 0. Errors:
  /// those of transport::Network::listen().
  Result<Address> listen(const std::string& endpoint);

  /// Keeps a connection to `address` while the handle lives, and redials with back-off. It does not
  /// dial while that key is connected, and never dials its own key. Ending the handle leaves an
  /// open connection open. `on_failure` runs after each failed attempt, and may end the handle.
  Handle dial(const Address& address, std::function<void(const Error&)> on_failure = {});

  /// Reports the connections that open and close from now on, to watchers in order of this call.
  Handle watch(NodeEvents events);

  /// Serves a method while the handle lives. REQUIRES: it is not served already.
  Handle serve_call(const std::string& method, CallHandler handler);
  Handle serve_stream(const std::string& method, StreamType type, StreamHandler handler);

  /// The same for guests. Their connection is valid until its calls and streams have ended.
  Handle serve_guest_call(const std::string& method, CallHandler handler);
  Handle serve_guest_stream(const std::string& method, StreamHandler handler);

  /// Returns the connection to `peer`, or null.
  Connection* find(const PublicKey& peer) const;
  std::vector<Connection*> connections() const;

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace syncline::ssb
