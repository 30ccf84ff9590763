#include "crdt/shrinking_update.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "crdt/update_codec.hpp"

namespace syncline::crdt {

ShrinkingUpdate::ShrinkingUpdate(const StoredState& stored) {
  const auto size = static_cast<std::size_t>(stored.update_bytes());
  const std::span all(reinterpret_cast<std::uint8_t*>(rest_.extend(size)), size);
  const bool is_inflated = stored.inflate(all);
  SYNCLINE_CHECK(is_inflated, "a stored document whose checksums are right was written here");
  const ByteView columns = all.first(wire::UpdateDecoderV2(all).rest().position());
  if (columns.size() > size / 2) return;
  columns_.assign(columns.begin(), columns.end());
  keep_from(columns.size());
}

void ShrinkingUpdate::attach(encoding::Reader& reader) {
  if (columns_.empty()) return;
  reader = encoding::Reader(view_of(rest_.view()));
  reader_ = &reader;
}

void ShrinkingUpdate::release() {
  // With a fifth at a time, all moves together copy the bytes four times.
  if (reader_ == nullptr || reader_->position() < std::max(kBytesMin, rest_.size()) / 5) return;
  keep_from(reader_->position());
  attach(*reader_);
}

void ShrinkingUpdate::keep_from(std::size_t offset) {
  rest_.overwrite(0, rest_.view().substr(offset));
  rest_.truncate(rest_.size() - offset);
  rest_.shrink_to_fit();
}

}  // namespace syncline::crdt
