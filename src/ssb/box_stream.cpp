#include "ssb/box_stream.hpp"

#include <algorithm>
#include <string>

namespace syncline::ssb {
namespace {

/// The length of the body, in two big-endian bytes, and its MAC.
using BoxHeader = std::array<std::uint8_t, 2 + kMacBytes>;

/// Returns `nonce` and increments it as a big-endian number. libsodium's increment is
/// little-endian.
Nonce next_nonce(Nonce& nonce) {
  const Nonce current = nonce;
  for (auto byte = nonce.rbegin(); byte != nonce.rend(); ++byte)
    if (++*byte != 0) break;
  return current;
}

Error altered_box() {
  return {Code::kUnauthenticated, "box stream authentication failed: the data was altered"};
}

}  // namespace

void BoxWriter::write(ByteView plain, Bytes& out) {
  while (!plain.empty()) {
    const std::size_t size = std::min(plain.size(), kBoxBytesMax);
    const Nonce header_nonce = next_nonce(keys_.nonce);
    const Bytes body = crypto_.secretbox(plain.first(size), next_nonce(keys_.nonce), keys_.key);
    BoxHeader header = {static_cast<std::uint8_t>(size >> 8), static_cast<std::uint8_t>(size)};
    std::copy_n(body.begin(), kMacBytes, header.begin() + 2);
    const Bytes boxed_header = crypto_.secretbox(header, header_nonce, keys_.key);
    out.insert(out.end(), boxed_header.begin(), boxed_header.end());
    out.insert(out.end(), body.begin() + kMacBytes, body.end());
    plain = plain.subspan(size);
  }
}

void BoxWriter::finish(Bytes& out) {
  const Bytes goodbye = crypto_.secretbox(BoxHeader{}, next_nonce(keys_.nonce), keys_.key);
  out.insert(out.end(), goodbye.begin(), goodbye.end());
}

Result<void> BoxReader::read(ByteView bytes, Bytes& plain) {
  while (!finished_) {
    const std::size_t missing = kMacBytes + body_bytes_.value_or(sizeof(BoxHeader)) - box_.size();
    const ByteView part = bytes.first(std::min(missing, bytes.size()));
    box_.insert(box_.end(), part.begin(), part.end());
    bytes = bytes.subspan(part.size());
    if (part.size() < missing) break;
    SYNCLINE_TRY(body_bytes_ ? open_body(plain) : open_header());
  }
  return {};
}

Result<void> BoxReader::open_header() {
  const auto header = crypto_.open_secretbox(box_, next_nonce(keys_.nonce), keys_.key);
  if (!header) return altered_box();
  finished_ = std::ranges::equal(*header, BoxHeader{});
  const std::size_t size = std::size_t{(*header)[0]} << 8 | (*header)[1];
  if (size > kBoxBytesMax)
    return Error(Code::kTooLarge, "box stream chunk of " + std::to_string(size) +
                                      " bytes exceeds the limit of 4096");
  body_bytes_ = size;
  box_.assign(header->begin() + 2, header->end());
  return {};
}

Result<void> BoxReader::open_body(Bytes& plain) {
  const auto body = crypto_.open_secretbox(box_, next_nonce(keys_.nonce), keys_.key);
  if (!body) return altered_box();
  plain.insert(plain.end(), body->begin(), body->end());
  body_bytes_.reset();
  box_.clear();
  return {};
}

}  // namespace syncline::ssb
