// DEFLATE (RFC 1951) as permessage-deflate (RFC 7692) uses it, on zlib. Nothing carries over from
// one call to the next, so one Deflater and one Inflater serve all connections of a thread.
#pragma once

#include <cstddef>
#include <memory>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "transport/buffer_gate.hpp"

namespace syncline::transport {

/// The bytes that end every result of Deflater::compress(). A message is sent without its last
/// ones.
inline constexpr std::size_t kDeflateTailBytes = 4;

/// Takes about 260 KB from its first use on.
class Deflater {
 public:
  Deflater();
  ~Deflater();
  Deflater(const Deflater&) = delete;
  Deflater& operator=(const Deflater&) = delete;

  /// Returns whole blocks, none of them final, so results can be joined in any order.
  /// REQUIRES: less than 2 GiB.
  Bytes compress(ByteView bytes);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// Returns `bytes` as uncompressed blocks, which a result of Deflater::compress() may follow.
Bytes stored_blocks(ByteView bytes);

/// Takes about 40 KB from its first use on.
class Inflater {
 public:
  Inflater();
  ~Inflater();
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;

  /// Returns the content of a compressed message. Errors: kMalformed; kTooLarge as soon as more
  /// than `bytes_max` have come out; kUnavailable from `gate`. REQUIRES: less than 4 GiB.
  Result<Bytes> inflate(ByteView message, std::size_t bytes_max, const BufferGate& gate = {});

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace syncline::transport
