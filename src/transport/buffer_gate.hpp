// Lets a server's owner limit the memory of the buffers for incoming messages.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>

#include "base/bytes.hpp"

namespace syncline::transport {

/// Whether a buffer of this size may be allocated now. An empty gate allows all.
using BufferGate = std::function<bool(std::size_t bytes)>;

/// The reason with which a connection closes when its gate refuses a buffer.
inline constexpr const char* kNoBufferReason =
    "the hub has too little memory for this message: try again later";

/// Gives `buffer` a capacity of at least `bytes`, by doubling it up to `bytes_max`. False if the
/// gate refuses that.
inline bool grow_buffer(Bytes& buffer, std::size_t bytes, std::size_t bytes_max,
                        const BufferGate& gate) {
  if (bytes <= buffer.capacity()) return true;
  const std::size_t capacity = std::max(bytes, std::min(2 * buffer.capacity(), bytes_max));
  if (gate && !gate(capacity)) return false;
  buffer.reserve(capacity);
  return true;
}

}  // namespace syncline::transport
