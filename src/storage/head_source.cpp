#include "storage/head_source.hpp"

#include <utility>

#include "storage/attachment_keys.hpp"

namespace syncline::storage {

void HeadJournal::add(const ListEntry& stored) {
  if (has_gap_ || is_attachment_key(stored.object)) return;
  const auto [at, is_new] = heads_.try_emplace(stored.object);
  if (is_new) bytes_ += stored.object.size();
  bytes_ = bytes_ - at->second.size() + stored.head.size();
  at->second = stored.head;
  if (bytes_ > kBytesMax) lose();
}

HeadChanges HeadJournal::take() {
  HeadChanges changes{.has_gap = std::exchange(has_gap_, false)};
  while (!heads_.empty() && changes.heads.size() < kPage) {
    auto taken = heads_.extract(heads_.begin());
    bytes_ -= taken.key().size() + taken.mapped().size();
    changes.heads.push_back({std::move(taken.key()), std::move(taken.mapped())});
  }
  changes.has_more = !heads_.empty();
  return changes;
}

std::vector<ListEntry> heads_in(const std::vector<Record>& records) {
  std::vector<ListEntry> heads;
  for (const Record& record : records)
    if (record.kind != RecordKind::kUpdate && !is_attachment_key(record.object))
      heads.push_back({record.object, record.bytes});
  return heads;
}

}  // namespace syncline::storage
