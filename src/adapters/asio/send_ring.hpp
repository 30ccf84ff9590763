// SendRing: sends to many sockets with one system call, where the system offers that.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "base/bytes.hpp"

namespace syncline::adapters {

/// Thread: any, one at a time.
class SendRing {
 public:
  struct Send {
    std::intptr_t socket;
    ByteView bytes;
    /// How many of the bytes the socket took. After an error it is 0, and an ordinary send to the
    /// same socket meets the error again.
    std::size_t sent = 0;
  };

  /// Null where the system has no such call, or forbids it, as most containers do, and if
  /// SYNCLINE_NO_IO_URING is set.
  static std::unique_ptr<SendRing> open();

  virtual ~SendRing() = default;
  /// Does not wait for a socket to take bytes. REQUIRES: each socket occurs once.
  virtual void send(std::span<Send> sends) = 0;
};

}  // namespace syncline::adapters
