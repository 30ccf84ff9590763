// The secret handshake (version 1): two peers prove their keys and agree on session keys.
//
//   client                                            server
//     hello: one-time key a, under the network key  ->
//                                                   <-  hello: one-time key b
//     its identity A and a signature, encrypted     ->
//                                                   <-  a signature by B, encrypted
//
// The client must know B in advance. The server reveals nothing to a client that it rejects.
#pragma once

#include <functional>
#include <optional>

#include "base/result.hpp"
#include "ssb/box_stream.hpp"
#include "ssb/crypto.hpp"

namespace syncline::ssb {

struct HandshakeOptions {
  Key network_key{};
  KeyPair keys;
  /// A fresh random X25519 secret.
  Key one_time_secret{};
  /// The key of the server, for a client. Empty for a server.
  std::optional<PublicKey> server;
  /// For a server: whether the client may connect. Empty: every client may.
  std::function<bool(const PublicKey&)> accept;
};

struct HandshakeOutcome {
  PublicKey peer{};
  StreamKeys send;
  StreamKeys receive;
};

/// A pure state machine for either role. It wipes its secrets when it is destroyed.
class Handshake {
 public:
  Handshake(const Crypto& crypto, HandshakeOptions options);
  ~Handshake();
  Handshake(const Handshake&) = delete;
  Handshake& operator=(const Handshake&) = delete;

  /// The first bytes to send. A server has none.
  Bytes opening() const;
  /// The size of the next message from the peer; 0 once the handshake is complete.
  std::size_t expected_bytes() const;
  bool hello_received() const { return step_ != Step::kHello; }
  /// Handles a message of expected_bytes() and returns the answer, which may be empty. After an
  /// error, close the connection without an answer: kUnauthenticated, or kDenied by `accept`.
  Result<Bytes> receive(ByteView message);
  /// REQUIRES: the handshake is complete.
  HandshakeOutcome outcome() const;

 private:
  enum class Step { kHello, kClientAuth, kServerAccept, kDone };

  Bytes hello() const;
  Result<void> receive_hello(ByteView message);
  Result<Bytes> authenticate();
  Result<Bytes> receive_client_auth(ByteView message);
  Result<Bytes> receive_server_accept(ByteView message);

  /// Computes a Diffie-Hellman secret and adds it to `secrets_`.
  Result<void> mix(const Key& secret, const std::optional<Key>& other_public);
  Result<void> mix_identity(const Key& other_public);
  Key box_key() const;
  /// The text that a side signs: the network key, `middle`, and the hash of the first secret.
  Bytes statement(ByteView middle) const;

  const Crypto& crypto_;
  HandshakeOptions options_;
  const Key one_time_public_;
  Step step_ = Step::kHello;
  Key peer_one_time_{};
  PublicKey peer_{};
  /// The network key, followed by the secrets ab, aB and Ab as they become known.
  Bytes secrets_;
  /// The client's signature and key.
  Bytes client_auth_;
};

}  // namespace syncline::ssb
