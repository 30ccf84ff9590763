#include "stored/history/check.hpp"

#include "storage/attachment_keys.hpp"
#include "stored/history/changes.hpp"
#include "stored/object_state.hpp"

namespace syncline::stored {

void HistoryCheck::add_object(const Head& head) {
  if (head.history && !head.deleted_ms)
    objects_[head.origin().incarnation] = {head.url, head.history->versions};
}

Result<void> HistoryCheck::add_part(const std::string& key, const storage::Stored& stored) {
  SYNCLINE_TRY_ASSIGN(part, HistoryPart::decode(stored));
  if (!part) return {};
  if (part->label.kind == HistoryLabel::Kind::kSnapshot)
    SYNCLINE_TRY(past_of_snapshot(part->content));
  if (part->label.kind == HistoryLabel::Kind::kSegment)
    SYNCLINE_TRY(
        scan_changes(part->content, 0, [](const HistoryChange&, std::uint64_t) { return true; }));
  parts_[key] = {.label = part->label, .index = std::move(part->index)};
  return {};
}

std::vector<std::string> HistoryCheck::missing_parts() const {
  std::vector<std::string> missing;
  for (const auto& [incarnation, object] : objects_) {
    const auto require = [&, &of = incarnation](HistorySlot slot, HistoryLabel label) {
      const auto found = parts_.find(history_key(of, slot));
      if (found == parts_.end() || found->second.label != label)
        missing.push_back(history_key(of, slot));
    };
    if (object.archived > 0) require(kIndexSlot, {});
    const auto stored = parts_.find(history_key(incarnation, kIndexSlot));
    if (stored == parts_.end()) continue;
    HistoryIndex index = stored->second.index;
    index.drop_beyond(object.archived, HistoryMark::kOpen);
    for (const HistoryIndex::Segment& segment : index.segments)
      require(segment.slot, {HistoryLabel::Kind::kSegment, segment.base});
    for (const auto& [version, slot] : index.checkpoints)
      require(slot, {HistoryLabel::Kind::kSnapshot, version});
    for (const auto& [version, named] : index.names)
      require(named.slot, {HistoryLabel::Kind::kSnapshot, version});
  }
  return missing;
}

std::optional<std::string> HistoryCheck::object_of(const std::string& key) const {
  const std::size_t start = storage::kHistoryPrefix.size();
  const auto found = objects_.find(key.substr(start, key.rfind('/') - start));
  return found == objects_.end() ? std::nullopt : std::optional(found->second.url);
}

}  // namespace syncline::stored
