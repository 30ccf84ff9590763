#include "crdt/stored_state.hpp"

#include <lz4frame.h>
#include <zstd.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.hpp"

namespace syncline::crdt {

namespace {

constexpr std::uint8_t kFormat = 1;

// How much a compressed byte can stand for. Frames say how long their content is, and are believed
// up to here.
constexpr std::uint64_t kLz4Most = 255;
constexpr std::uint64_t kZstdMost = ZSTD_BLOCKSIZE_MAX / 4;

/// The output grows in steps, so that its unused pages are never touched.
constexpr std::size_t kOutputStep = std::size_t{1} << 20;
/// Larger content is sealed in place, in blocks of LZ4F_max1MB.
constexpr std::size_t kCopiedBytesMax = std::size_t{4} << 20;
constexpr std::size_t kBlockBytes = std::size_t{1} << 20;

Error damaged(const char* what) {
  return {Code::kMalformed, std::string("a stored document is damaged: ") + what};
}

/// Text that repeats itself in the dictionary is what the update is full of.
void compress(const GatheredUpdate& update, ByteView dictionary, encoding::Writer& out) {
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(),
                                                                     &ZSTD_freeCCtx);
  ZSTD_CCtx_refPrefix(context.get(), dictionary.data(), dictionary.size());
  ZSTD_CCtx_setPledgedSrcSize(context.get(), update.size());
  const std::size_t end = out.size() + ZSTD_compressBound(update.size());
  const auto write = [&](ByteView bytes, ZSTD_EndDirective mode) {
    ZSTD_inBuffer input{bytes.data(), bytes.size(), 0};
    for (bool is_done = false; !is_done;) {
      const std::size_t room = std::min(kOutputStep, end - out.size());
      std::uint8_t* const at = out.room(room);
      ZSTD_outBuffer output{at, room, 0};
      const std::size_t left = ZSTD_compressStream2(context.get(), &output, &input, mode);
      SYNCLINE_CHECK(ZSTD_isError(left) == 0 && room > 0, "memory suffices to compress");
      out.end_at(at + output.pos);
      is_done = mode == ZSTD_e_end ? left == 0 : input.pos == input.size;
    }
  };
  const ByteView own = update.own;
  std::size_t written = 0;
  for (const auto& [offset, bytes] : update.borrowed) {
    write(own.first(offset).subspan(std::exchange(written, offset)), ZSTD_e_continue);
    write(bytes, ZSTD_e_continue);
  }
  write(own.subspan(written), ZSTD_e_end);
}

Result<Bytes> open_frame(ByteView frame) {
  LZ4F_dctx* made = nullptr;
  SYNCLINE_CHECK(LZ4F_isError(LZ4F_createDecompressionContext(&made, LZ4F_VERSION)) == 0,
                 "memory suffices to read");
  const std::unique_ptr<LZ4F_dctx, decltype(&LZ4F_freeDecompressionContext)> context(
      made, &LZ4F_freeDecompressionContext);
  LZ4F_frameInfo_t info{};
  std::size_t header = frame.size();
  if (LZ4F_isError(LZ4F_getFrameInfo(made, &info, frame.data(), &header)) != 0 ||
      info.blockChecksumFlag != LZ4F_blockChecksumEnabled || info.contentSize == 0 ||
      info.contentSize > frame.size() * kLz4Most) {
    return damaged("its header cannot be read");
  }
  Bytes content(info.contentSize);
  std::size_t written = content.size();
  std::size_t read = frame.size() - header;
  const std::size_t more =
      LZ4F_decompress(made, content.data(), &written, frame.data() + header, &read, nullptr);
  if (more != 0 || written != content.size() || header + read != frame.size()) {
    return damaged("checksum mismatch or truncated data");
  }
  return content;
}

/// Replaces the content with its frame block by block, so that no second copy exists.
Bytes seal_in_place(Bytes bytes, LZ4F_preferences_t preferences) {
  LZ4F_cctx* made = nullptr;
  SYNCLINE_CHECK(LZ4F_isError(LZ4F_createCompressionContext(&made, LZ4F_VERSION)) == 0,
                 "memory suffices to compress");
  const std::unique_ptr<LZ4F_cctx, decltype(&LZ4F_freeCompressionContext)> context(
      made, &LZ4F_freeCompressionContext);
  preferences.autoFlush = 1;
  preferences.frameInfo.blockSizeID = LZ4F_max1MB;
  preferences.frameInfo.blockMode = LZ4F_blockIndependent;
  // The content starts this far ahead, so the frame never reaches what is still to be read.
  std::size_t read = 1 + LZ4F_compressFrameBound(bytes.size(), &preferences) - bytes.size();
  bytes.insert(bytes.begin(), read, kFormat);
  std::size_t written = 1;
  Bytes block(LZ4F_compressBound(kBlockBytes, &preferences));
  const auto write = [&](std::size_t size) {
    SYNCLINE_CHECK(LZ4F_isError(size) == 0 && written + size <= read, "a frame keeps its bound");
    std::copy_n(block.data(), size, bytes.data() + std::exchange(written, written + size));
  };
  write(LZ4F_compressBegin(made, block.data(), block.size(), &preferences));
  while (read < bytes.size()) {
    const ByteView next = ByteView(bytes).subspan(read, std::min(kBlockBytes, bytes.size() - read));
    read += next.size();
    write(LZ4F_compressUpdate(made, block.data(), block.size(), next.data(), next.size(), nullptr));
  }
  write(LZ4F_compressEnd(made, block.data(), block.size(), nullptr));
  bytes.resize(written);
  return bytes;
}

}  // namespace

Bytes seal_stored_state(Bytes content) {
  LZ4F_preferences_t preferences = LZ4F_INIT_PREFERENCES;
  preferences.frameInfo.blockSizeID = LZ4F_max4MB;
  preferences.frameInfo.blockChecksumFlag = LZ4F_blockChecksumEnabled;
  preferences.frameInfo.contentSize = content.size();
  if (content.size() > kCopiedBytesMax) return seal_in_place(std::move(content), preferences);
  Bytes out(1 + LZ4F_compressFrameBound(content.size(), &preferences));
  out[0] = kFormat;
  const std::size_t size = LZ4F_compressFrame(out.data() + 1, out.size() - 1, content.data(),
                                              content.size(), &preferences);
  SYNCLINE_CHECK(LZ4F_isError(size) == 0, "memory suffices to compress");
  out.resize(1 + size);
  return out;
}

Bytes write_stored_content(const StateVector& state, const std::vector<RootText>& texts,
                           const GatheredUpdate& update) {
  encoding::Writer content;
  content.var_bytes(state.encode());
  content.var_uint(texts.size());
  std::size_t text_bytes = 0;
  for (const RootText& one : texts) {
    content.var_bytes(view_of(one.root));
    content.var_uint(one.length);
    content.var_uint(one.text.size());
    text_bytes += one.text.size();
  }
  const std::size_t texts_at = content.size();
  // The buffer must not move, because it holds the dictionary.
  content.reserve(texts_at + text_bytes + ZSTD_compressBound(update.size()));
  for (const RootText& one : texts) content.raw(view_of(one.text));
  compress(update, content.bytes().subspan(texts_at), content);
  return content.take();
}

Result<StoredState> StoredState::read(ByteView bytes) {
  if (bytes.empty()) return damaged("it is empty");
  if (bytes[0] > kFormat) {
    return Error(Code::kUnavailable,
                 "a document was stored by a newer version of Syncline (format " +
                     std::to_string(bytes[0]) + "): run that version");
  }
  if (bytes[0] != kFormat) return damaged("its format is unknown");
  SYNCLINE_TRY_ASSIGN(content, open_frame(bytes.subspan(1)));
  StoredState state;
  state.content_ = std::move(content);
  SYNCLINE_TRY(state.read_content());
  return state;
}

Result<void> StoredState::read_content() {
  encoding::Reader reader(content_);
  SYNCLINE_TRY_ASSIGN(vector, StateVector::decode(reader.var_bytes()));
  state_vector_ = std::move(vector);
  std::vector<std::uint64_t> sizes;
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    const std::string_view root = text_of(reader.var_bytes());
    roots_.push_back({root, reader.var_uint(), {}});
    sizes.push_back(reader.var_uint());
  }
  const std::size_t begin = reader.position();
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    roots_[i].text = text_of(reader.raw(sizes[i]));
  }
  if (reader.failed()) return reader.error();
  texts_ = ByteView(content_).subspan(begin, reader.position() - begin);
  update_ = ByteView(content_).subspan(reader.position());
  return {};
}

RootText StoredState::text(std::string_view root) const {
  const auto found = std::find_if(roots_.begin(), roots_.end(),
                                  [&](const RootText& one) { return one.root == root; });
  return found == roots_.end() ? RootText{} : *found;
}

std::uint64_t StoredState::update_bytes() const {
  return ZSTD_getFrameContentSize(update_.data(), update_.size());
}

Result<Bytes> StoredState::update() const {
  const std::uint64_t size = update_bytes();
  // Also where it is ZSTD_CONTENTSIZE_UNKNOWN or _ERROR.
  if (size > update_.size() * kZstdMost) return damaged("its update cannot be read");
  Bytes update(size);
  if (!inflate(update)) return damaged("its update cannot be read");
  return update;
}

bool StoredState::inflate(std::span<std::uint8_t> out) const {
  // Making one asks the processor for its features, which takes microseconds in a virtual machine.
  thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(),
                                                                                  &ZSTD_freeDCtx);
  ZSTD_DCtx_reset(context.get(), ZSTD_reset_session_and_parameters);
  ZSTD_DCtx_refPrefix(context.get(), texts_.data(), texts_.size());
  return ZSTD_decompressDCtx(context.get(), out.data(), out.size(), update_.data(),
                             update_.size()) == out.size();
}

}  // namespace syncline::crdt
