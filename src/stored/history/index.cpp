#include "stored/history/index.hpp"

#include <algorithm>

namespace syncline::stored {

std::uint64_t HistoryIndex::version_named(const std::string& name) const {
  for (const auto& [version, named] : names)
    if (named.name == name) return version;
  return 0;
}

std::vector<HistorySlot> HistoryIndex::slots() const {
  std::vector<HistorySlot> used;
  for (const Segment& segment : segments) used.push_back(segment.slot);
  for (const auto& [version, slot] : checkpoints) used.push_back(slot);
  for (const auto& [version, named] : names) used.push_back(named.slot);
  std::ranges::sort(used);
  return used;
}

HistorySlot HistoryIndex::free_slot() const {
  HistorySlot free = 1;
  for (const HistorySlot used : slots())
    if (used == free) ++free;
  return free;
}

void HistoryIndex::drop_before(std::uint64_t version) {
  const auto kept = std::ranges::lower_bound(segments, version, {}, &Segment::last);
  if (kept == segments.begin()) return;
  checkpoints.erase(checkpoints.begin(), checkpoints.lower_bound(std::prev(kept)->last));
  segments.erase(segments.begin(), kept);
}

void HistoryIndex::drop_to_fit(std::uint64_t bytes) {
  if (segments.empty()) return;
  const auto size_of = [this](HistorySlot slot) -> std::uint64_t {
    const auto found = sizes.find(slot);
    return found != sizes.end() ? found->second : 0;
  };
  const auto checkpoint_at = [&](std::uint64_t version) -> std::uint64_t {
    const auto found = checkpoints.find(version);
    return found != checkpoints.end() ? size_of(found->second) : 0;
  };
  std::uint64_t total = checkpoint_at(segments.back().last);
  for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
    total += size_of(segment->slot) + checkpoint_at(segment->base);
    if (total > bytes && segment != segments.rbegin()) return drop_before(segment->last + 1);
  }
}

void HistoryIndex::drop_beyond(std::uint64_t archived, std::uint64_t last) {
  std::erase_if(segments, [archived](const Segment& segment) { return segment.last > archived; });
  checkpoints.erase(checkpoints.upper_bound(archived), checkpoints.end());
  names.erase(names.upper_bound(last), names.end());
}

void HistoryIndex::write(encoding::Writer& writer) const {
  writer.var_uint(segments.empty() ? 0 : segments.front().base);
  writer.var_uint(segments.size());
  for (const Segment& segment : segments) {
    writer.var_uint(segment.last - segment.base);
    writer.var_uint(static_cast<std::uint64_t>(segment.first_time_ms));
    writer.var_uint(segment.slot);
    writer.u8(segment.oversized ? 1 : 0);
  }
  writer.var_uint(checkpoints.size());
  for (const auto& [version, slot] : checkpoints) {
    writer.var_uint(version);
    writer.var_uint(slot);
  }
  writer.var_uint(names.size());
  for (const auto& [version, named] : names) {
    writer.var_uint(version);
    writer.var_string(named.name);
    writer.var_string(named.by);
    writer.var_uint(static_cast<std::uint64_t>(named.time_ms));
    writer.var_uint(named.slot);
  }
  // Earlier releases stop reading here.
  for (const auto& [slot, bytes] : sizes) {
    writer.var_uint(slot);
    writer.var_uint(bytes);
  }
}

HistoryIndex HistoryIndex::read(encoding::Reader& reader) {
  HistoryIndex index;
  std::uint64_t base = reader.var_uint();
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    index.segments.push_back({.base = base,
                              .last = base + reader.var_uint(),
                              .first_time_ms = static_cast<std::int64_t>(reader.var_uint()),
                              .slot = reader.var_uint(),
                              .oversized = reader.u8() != 0});
    if (index.segments.back().last <= base) reader.fail("a segment is empty");
    base = index.segments.back().last;
  }
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    const std::uint64_t version = reader.var_uint();
    index.checkpoints.emplace(version, reader.var_uint());
  }
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    const std::uint64_t version = reader.var_uint();
    index.names.emplace(version, Named{.name = std::string(reader.var_string()),
                                       .by = std::string(reader.var_string()),
                                       .time_ms = static_cast<std::int64_t>(reader.var_uint()),
                                       .slot = reader.var_uint()});
  }
  while (!reader.at_end() && !reader.failed()) {
    const HistorySlot slot = reader.var_uint();
    index.sizes.emplace(slot, reader.var_uint());
  }
  return index;
}

}  // namespace syncline::stored
