// TlsTunnel: connects nats.c to a server with `handshake_first`.
//
// Such a server expects TLS before it sends its greeting, which nats.c supports only from 3.9 on.
// The tunnel makes the handshake, and relays between the server and one connection on loopback.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "adapters/nats/options.hpp"

namespace syncline::adapters {

/// The reason of an error for which the server has made the handshake, with an invalid certificate.
inline constexpr const char* kInvalidCertificate = "invalid_certificate";

/// Relays on a thread of its own. Identity. Thread: any.
class TlsTunnel {
 public:
  /// Blocks until the server has greeted. Errors: kUnavailable (no answer in time), kDenied (the
  /// handshake failed).
  static Result<std::unique_ptr<TlsTunnel>> open(const NatsOptions& options,
                                                 const NatsServer& server,
                                                 std::chrono::milliseconds timeout);
  virtual ~TlsTunnel() = default;

  /// HOST:PORT on loopback.
  virtual const std::string& address() const = 0;
  /// The client must have this in its first line, or nothing is relayed. Another program on the
  /// machine could otherwise use this one's client certificate.
  virtual const std::string& password() const = 0;
};

}  // namespace syncline::adapters
