// Slows down Yjs clients that reconnect in a tight loop.
//
// y-websocket before 3.1 ignores close codes: it reconnects 100 ms after any connection that had
// opened. Rejecting the HTTP upgrade would make it back off, but would hide the close code from
// newer clients. The brake keeps the close code and sends it late.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>

#include "base/executor.hpp"
#include "transport/connection.hpp"

namespace syncline::host {

/// Identity. Thread: its executor.
class ReconnectBrake {
 public:
  ReconnectBrake(Executor& executor, Clock& clock) : executor_(executor), clock_(clock) {}

  /// Returns `connection` with a close() that is delayed by tuning::kBrakeDelay if connections of
  /// the same `client` and host were rejected repeatedly. The owner is told of the close at once.
  /// REQUIRES: the brake outlives the result.
  std::unique_ptr<transport::Connection> wrap(std::unique_ptr<transport::Connection> connection,
                                              const std::string& client);

 private:
  class Braked;
  struct Delayed {
    std::unique_ptr<transport::Connection> connection;
    Handle timer;
  };

  /// Counts a rejection. Returns whether the client is in a loop.
  bool count(std::size_t client);
  void close_later(std::unique_ptr<transport::Connection> connection, transport::Close close);

  Executor& executor_;
  Clock& clock_;
  /// Rejections in this period, by the hash of the client.
  std::unordered_map<std::size_t, int> rejections_;
  Handle period_;
  std::map<const transport::Connection*, Delayed> delayed_;
};

}  // namespace syncline::host
