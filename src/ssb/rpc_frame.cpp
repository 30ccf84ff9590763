#include "ssb/rpc_frame.hpp"

#include <limits>
#include <string>

#include "encoding/json.hpp"
#include "encoding/utf16.hpp"
#include "ssb/tuning.hpp"

namespace syncline::ssb {
namespace {

constexpr unsigned kStreamFlag = 0x08;
constexpr unsigned kEndFlag = 0x04;
constexpr unsigned kTypeMask = 0x03;

void put_u32(std::uint8_t* at, std::uint32_t number) {
  for (int shift = 24; shift >= 0; shift -= 8) *at++ = static_cast<std::uint8_t>(number >> shift);
}

std::uint32_t get_u32(ByteView bytes) {
  std::uint32_t number = 0;
  for (const std::uint8_t byte : bytes.first(4)) number = number << 8 | byte;
  return number;
}

}  // namespace

Result<Value> Body::to_value() const {
  if (type == BodyType::kBinary) return Value(Value::Binary(bytes.begin(), bytes.end()));
  if (type == BodyType::kText) return Value(encoding::to_wire_utf8(text_of(bytes)));
  return encoding::parse_json(text_of(bytes), encoding::LargeNumbers::kInfinite);
}

std::array<std::uint8_t, kRpcHeaderBytes> encode_rpc_header(const RpcFrame& frame) {
  SYNCLINE_CHECK(frame.body.bytes.size() <= std::numeric_limits<std::uint32_t>::max(),
                 "a muxrpc body has a 32-bit length");
  std::array<std::uint8_t, kRpcHeaderBytes> header;
  header[0] =
      static_cast<std::uint8_t>((frame.stream ? kStreamFlag : 0) | (frame.end ? kEndFlag : 0) |
                                static_cast<unsigned>(frame.body.type));
  put_u32(&header[1], static_cast<std::uint32_t>(frame.body.bytes.size()));
  put_u32(&header[5], static_cast<std::uint32_t>(frame.request));
  return header;
}

void RpcDecoder::feed(ByteView bytes) {
  buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<std::ptrdiff_t>(consumed_));
  consumed_ = 0;
  buffer_.insert(buffer_.end(), bytes.begin(), bytes.end());
}

Result<std::optional<RpcFrame>> RpcDecoder::next() {
  const ByteView rest = ByteView(buffer_).subspan(consumed_);
  if (rest.empty()) {
    // An idle connection keeps no buffer.
    buffer_ = Bytes();
    consumed_ = 0;
  }
  if (rest.size() < kRpcHeaderBytes) return std::optional<RpcFrame>();

  const unsigned flags = rest[0];
  const std::size_t size = get_u32(rest.subspan(1));
  const auto request = static_cast<std::int32_t>(get_u32(rest.subspan(5)));
  if ((flags & kTypeMask) == kTypeMask || request == std::numeric_limits<std::int32_t>::min())
    return Error(Code::kMalformed, "invalid muxrpc header");
  const auto type = static_cast<BodyType>(flags & kTypeMask);
  const std::size_t limit = type == BodyType::kBinary ? body_bytes_max_ : tuning::kJsonBytesMax;
  if (size > limit)
    return Error(Code::kTooLarge, "muxrpc frame of " + std::to_string(size) +
                                      " bytes exceeds the limit of " + std::to_string(limit));
  if (rest.size() - kRpcHeaderBytes < size) return std::optional<RpcFrame>();

  consumed_ += kRpcHeaderBytes + size;
  return std::optional(RpcFrame{.request = request,
                                .stream = (flags & kStreamFlag) != 0,
                                .end = (flags & kEndFlag) != 0,
                                .body = {type, rest.subspan(kRpcHeaderBytes, size)}});
}

}  // namespace syncline::ssb
