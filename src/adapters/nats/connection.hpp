// NatsConnection: one connection to NATS with one subscription, restored whenever it breaks. This
// is the only code that uses nats.c.
//
// A thread of its own does the connecting. nats.c can reconnect too, but it holds the connection's
// lock while it tries a server, which would block the executor, and it gives up on wrong passwords.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "adapters/nats/options.hpp"
#include "base/bytes.hpp"
#include "base/executor.hpp"
#include "base/result.hpp"

namespace syncline::adapters {

struct NatsMessage {
  /// The last token of the subject.
  std::string tag;
  Bytes bytes;
  /// The code of a status message, such as 503 for "no responders"; otherwise 0.
  std::uint64_t status = 0;
  /// The headers Nats-Sequence, Nats-Last-Sequence and Nats-Num-Pending, or 0.
  std::uint64_t sequence = 0;
  std::uint64_t last_sequence = 0;
  std::uint64_t pending = 0;
  /// The last token of the header Nats-Subject.
  std::string stored_tag = {};
};

/// Thread: its executor.
class NatsConnection {
 public:
  using Headers = std::vector<std::pair<const char*, std::string>>;
  struct Events {
    std::function<void(NatsMessage)> on_message;
    /// No reply to an earlier request will arrive.
    std::function<void()> on_lost;
  };

  /// Starts to connect, and subscribes to `subject`. `executor` must outlive it.
  NatsConnection(Executor& executor, NatsOptions options, std::string subject, Events events);
  /// Blocks until an attempt to connect has ended.
  ~NatsConnection();
  NatsConnection(const NatsConnection&) = delete;
  NatsConnection& operator=(const NatsConnection&) = delete;

  /// Whether no attempt to connect has ended yet.
  bool starting() const;
  Result<void> status() const;
  /// Writes the message to the socket. `reply` may be empty.
  Result<void> publish(const std::string& subject, const std::string& reply, const Headers& headers,
                       ByteView bytes);

 private:
  struct State;
  class Dialer;

  const std::shared_ptr<State> state_;
  const std::unique_ptr<Dialer> dialer_;
  std::thread thread_;
};

}  // namespace syncline::adapters
