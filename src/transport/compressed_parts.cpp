#include "transport/compressed_parts.hpp"

#include "transport/tuning.hpp"

namespace syncline::transport {

SharedBytes CompressedParts::find(const Slice& part) const {
  const Handle locked = lock();
  const auto found = entries_.find({part.bytes.data(), part.bytes.size()});
  if (found == entries_.end()) return nullptr;
  // Another buffer may have the address of one that is gone. Locking its pointer could make this
  // thread the one that frees it.
  const std::weak_ptr<const Bytes>& source = found->second.source;
  const bool is_same = !source.owner_before(part.owner) && !part.owner.owner_before(source);
  return is_same ? found->second.blocks : nullptr;
}

void CompressedParts::add(const Slice& part, SharedBytes blocks) {
  const Handle locked = lock();
  Entry& entry = entries_[{part.bytes.data(), part.bytes.size()}];
  if (entry.blocks) bytes_ -= entry.blocks->size();
  bytes_ += blocks->size();
  entry = {.source = part.owner, .blocks = std::move(blocks)};
  if (bytes_ >= sweep_at_bytes_) remove_expired();
}

void CompressedParts::sweep() {
  const Handle locked = lock();
  remove_expired();
}

std::size_t CompressedParts::bytes() const {
  const Handle locked = lock();
  return bytes_;
}

void CompressedParts::remove_expired() {
  std::erase_if(entries_, [](const auto& entry) { return entry.second.source.expired(); });
  bytes_ = 0;
  for (const auto& [key, entry] : entries_) bytes_ += entry.blocks->size();
  sweep_at_bytes_ = 2 * bytes_ + tuning::kDeflateSweepBytes;
}

}  // namespace syncline::transport
