// Box stream: the encryption of one direction of a connection, in authenticated chunks.
#pragma once

#include <optional>

#include "base/result.hpp"
#include "ssb/crypto.hpp"

namespace syncline::ssb {

/// The key and the first nonce of one direction.
struct StreamKeys {
  Key key{};
  Nonce nonce{};

  friend bool operator==(const StreamKeys&, const StreamKeys&) = default;
};

/// The protocol's limit of one chunk.
inline constexpr std::size_t kBoxBytesMax = 4096;

class BoxWriter {
 public:
  BoxWriter(const Crypto& crypto, const StreamKeys& keys) : crypto_(crypto), keys_(keys) {}
  ~BoxWriter() { crypto_.wipe(keys_.key); }

  /// Appends the chunks that carry `plain` to `out`.
  void write(ByteView plain, Bytes& out);
  /// Appends the goodbye, which proves to the reader that the stream was not cut short.
  void finish(Bytes& out);

 private:
  const Crypto& crypto_;
  StreamKeys keys_;
};

class BoxReader {
 public:
  BoxReader(const Crypto& crypto, const StreamKeys& keys) : crypto_(crypto), keys_(keys) {}
  ~BoxReader() { crypto_.wipe(keys_.key); }

  /// Appends the content of each chunk that `bytes` completes to `plain`. Ignores bytes after the
  /// goodbye. Errors, which end the stream: kUnauthenticated, kTooLarge.
  Result<void> read(ByteView bytes, Bytes& plain);
  bool finished() const { return finished_; }

 private:
  Result<void> open_header();
  Result<void> open_body(Bytes& plain);

  const Crypto& crypto_;
  StreamKeys keys_;
  /// The part of the next box that has arrived. A body starts with the MAC from its header.
  Bytes box_;
  /// Empty while a header is expected.
  std::optional<std::size_t> body_bytes_;
  bool finished_ = false;
};

}  // namespace syncline::ssb
