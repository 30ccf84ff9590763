// What the WebSockets of a process share when its servers run on several threads.
#pragma once

#include <atomic>
#include <cstddef>
#include <utility>

#include "transport/buffer_gate.hpp"
#include "transport/compressed_parts.hpp"

namespace syncline::transport {

/// Thread: any, if it has a lock.
struct WebSocketTotals {
  explicit WebSocketTotals(CompressedParts::Lock lock = {}) : compressed(std::move(lock)) {}

  std::atomic<std::size_t> connections = 0;
  /// Bytes of large messages that have not arrived completely.
  std::atomic<std::size_t> begun_bytes = 0;
  CompressedParts compressed;
  /// Set before the first connection. A refusal closes the connection with 1013.
  BufferGate gate;
};

}  // namespace syncline::transport
