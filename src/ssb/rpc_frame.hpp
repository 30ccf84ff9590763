// The frames of muxrpc: a 9-byte header and a body.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::ssb {

enum class BodyType : std::uint8_t { kBinary = 0, kText = 1, kJson = 2 };

/// The content of one frame. It does not own its bytes.
struct Body {
  BodyType type = BodyType::kBinary;
  ByteView bytes;

  /// Decodes JSON; text becomes a string and binary a Value::Binary. Error: kMalformed.
  Result<Value> to_value() const;
};

struct RpcFrame {
  /// Positive in frames of the caller, negative in those of the callee, 0 in the goodbye.
  std::int32_t request = 0;
  bool stream = false;
  bool end = false;  ///< ends a stream, or carries an error
  Body body;
};

inline constexpr std::size_t kRpcHeaderBytes = 9;

std::array<std::uint8_t, kRpcHeaderBytes> encode_rpc_header(const RpcFrame& frame);

/// Splits a byte stream into frames. It allocates for the bytes that arrived, not for the length
/// that a header declares.
class RpcDecoder {
 public:
  explicit RpcDecoder(std::size_t body_bytes_max) : body_bytes_max_(body_bytes_max) {}

  void feed(ByteView bytes);
  /// Returns the next complete frame, whose body is valid until the next call of either method.
  /// Errors, which end the stream: kMalformed, kTooLarge.
  Result<std::optional<RpcFrame>> next();

 private:
  const std::size_t body_bytes_max_;
  Bytes buffer_;
  std::size_t consumed_ = 0;
};

}  // namespace syncline::ssb
