#include "transport/deflate.hpp"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <new>

#include "base/check.hpp"
#include "transport/tuning.hpp"

namespace syncline::transport {
namespace {

/// Negative: blocks without zlib's header and checksum.
constexpr int kRawWindowBits = -15;
constexpr int kMemoryLevel = 8;
constexpr std::array<std::uint8_t, kDeflateTailBytes> kDeflateTail{0x00, 0x00, 0xFF, 0xFF};
/// The flag of z_stream::data_type for a stream that stands between two blocks.
constexpr int kBetweenBlocks = 128;
constexpr std::size_t kStoredBlockBytesMax = 0xFFFF;
constexpr std::size_t kFirstOutputBytes = 256;
/// A large message may not be compressed at all, so its buffer starts near its size.
constexpr std::size_t kGuessedGainBytesMax = std::size_t{256} << 10;
constexpr std::size_t kOutputStepBytesMax = std::size_t{16} << 20;

Error invalid_deflate() { return {Code::kMalformed, "a compressed message is invalid"}; }

}  // namespace

struct Deflater::State {
  State() {
    if (deflateInit2(&stream, tuning::kCompressionLevel, Z_DEFLATED, kRawWindowBits, kMemoryLevel,
                     Z_DEFAULT_STRATEGY) != Z_OK)
      throw std::bad_alloc();
  }
  ~State() { deflateEnd(&stream); }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  z_stream stream{};
};

Deflater::Deflater() = default;
Deflater::~Deflater() = default;

Bytes Deflater::compress(ByteView bytes) {
  if (!state_) state_ = std::make_unique<State>();
  z_stream& stream = state_->stream;
  deflateReset(&stream);
  stream.next_in = bytes.data();
  stream.avail_in = static_cast<uInt>(bytes.size());
  // The bound leaves out the empty block that a flush adds.
  Bytes blocks(deflateBound(&stream, stream.avail_in) + 16);
  stream.next_out = blocks.data();
  stream.avail_out = static_cast<uInt>(blocks.size());
  const int code = deflate(&stream, Z_SYNC_FLUSH);
  SYNCLINE_CHECK(code == Z_OK && stream.avail_out > 0, "zlib exceeded its bound");
  return {blocks.data(), stream.next_out};
}

Bytes stored_blocks(ByteView bytes) {
  Bytes blocks;
  while (!bytes.empty()) {
    const ByteView block = bytes.first(std::min(bytes.size(), kStoredBlockBytesMax));
    blocks.push_back(0);
    for (const std::size_t length : {block.size(), ~block.size()}) {
      blocks.push_back(static_cast<std::uint8_t>(length));
      blocks.push_back(static_cast<std::uint8_t>(length >> 8));
    }
    blocks.insert(blocks.end(), block.begin(), block.end());
    bytes = bytes.subspan(block.size());
  }
  return blocks;
}

struct Inflater::State {
  State() {
    if (inflateInit2(&stream, kRawWindowBits) != Z_OK) throw std::bad_alloc();
  }
  ~State() { inflateEnd(&stream); }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  z_stream stream{};
};

Inflater::Inflater() = default;
Inflater::~Inflater() = default;

Result<Bytes> Inflater::inflate(ByteView message, std::size_t bytes_max, const BufferGate& gate) {
  if (!state_) state_ = std::make_unique<State>();
  z_stream& stream = state_->stream;
  inflateReset(&stream);
  const std::size_t likely = message.size() + std::min(3 * message.size(), kGuessedGainBytesMax);
  Bytes content;
  std::size_t size = 0;
  // Where nothing is left of the message between two streams, the tail has no block to end.
  bool between_streams = true;
  const std::array<ByteView, 2> inputs{message, kDeflateTail};
  for (const ByteView& input : inputs) {
    if (&input == &inputs.back() && between_streams) break;
    stream.next_in = input.data();
    stream.avail_in = static_cast<uInt>(input.size());
    while (stream.avail_in > 0) {
      if (size == content.size()) {
        const std::size_t step =
            std::clamp(std::max(size, likely), kFirstOutputBytes, kOutputStepBytesMax);
        const std::size_t bytes = size + std::min(step - 1, bytes_max - size) + 1;
        if (!grow_buffer(content, bytes, bytes_max, gate))
          return Error(Code::kUnavailable, kNoBufferReason);
        content.resize(bytes);
      }
      stream.next_out = content.data() + size;
      stream.avail_out = static_cast<uInt>(content.size() - size);
      const int code = ::inflate(&stream, Z_SYNC_FLUSH);
      size = content.size() - stream.avail_out;
      if (size > bytes_max) return Error(Code::kTooLarge, "the message exceeds the size limit");
      if (code != Z_OK && code != Z_STREAM_END) return invalid_deflate();
      // A sender may flush with a final block: RFC 7692 section 7.2.3.4.
      between_streams = code == Z_STREAM_END;
      if (between_streams) inflateReset(&stream);
    }
  }
  if (!between_streams && (stream.data_type & kBetweenBlocks) == 0) return invalid_deflate();
  content.resize(size);
  return content;
}

}  // namespace syncline::transport
