// The counts behind the WebSocket limits of a process whose servers run on several threads.
#pragma once

#include <atomic>
#include <cstddef>

namespace syncline::transport {

/// Thread: any.
struct WebSocketTotals {
  std::atomic<std::size_t> connections = 0;
  /// Bytes of large messages that have not arrived completely.
  std::atomic<std::size_t> begun_bytes = 0;
};

}  // namespace syncline::transport
