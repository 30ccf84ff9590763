#include "stored/tail.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "crdt/inspect.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {
namespace {

/// False also if the document lacks a part of the range, which only a damaged log causes.
bool any_deleted(const crdt::Doc& doc, crdt::ID from, crdt::Clock end) {
  return end <= crdt::clock_of(doc, from.client) &&
         !crdt::all_parts(doc, crdt::IdRange{from.client, from.clock, end - from.clock},
                          [](const crdt::UnitView* unit, const crdt::IdRange&) {
                            return unit == nullptr || !unit->deleted;
                          });
}

}  // namespace

std::size_t TailEntry::bytes() const {
  std::size_t all = update->size();
  if (masked)
    for (const auto& [sight, other] : *masked) all += other.update->size();
  return all;
}

const MaskedUpdate* TailEntry::masked_for(const access::Sight* sight) const {
  if (!masked) return nullptr;
  const auto found = masked->find(sight);
  return found != masked->end() ? &found->second : nullptr;
}

void Tail::push(TailEntry entry) {
  SYNCLINE_CHECK(entry.seq > (entries_.empty() ? after_ : entries_.back().seq),
                 "the numbers of a log grow");
  bytes_ += entry.bytes();
  entries_.push_back(std::move(entry));
}

bool Tail::covers(std::uint64_t seq) const {
  return seq == after_ || std::ranges::binary_search(entries_, seq, {}, &TailEntry::seq);
}

std::span<const TailEntry> Tail::since(std::uint64_t after) const {
  SYNCLINE_CHECK(after >= after_, "the tail reaches back far enough");
  return {std::ranges::upper_bound(entries_, after, {}, &TailEntry::seq), entries_.end()};
}

std::vector<bus::Part> Tail::parts(std::uint64_t after, std::uint64_t upto, MemberId except,
                                   const access::Sight* sight) const {
  const std::span<const TailEntry> entries = since(after);
  std::vector<bus::Part> out;
  for (const TailEntry& entry : entries) {
    if (entry.seq > upto) break;
    if (const MaskedUpdate* const masked = entry.masked_for(sight)) {
      out.push_back({masked->is_blank ? std::string() : entry.by, masked->update});
      continue;
    }
    if (except != 0 && entry.member == except) continue;
    if (out.empty()) out.reserve(entries.size());
    out.push_back({entry.by, entry.update});
  }
  return out;
}

SharedBytes without_deleted(SharedBytes bytes, const crdt::Doc& doc) {
  Result<crdt::Update> update = crdt::decode_update_v1(*bytes);
  // Entries that a snapshot covers were loaded from the disk without being decoded.
  if (!update.ok()) return bytes;
  bool changed = false;
  for (auto& [client, structs] : update->structs) {
    const crdt::ID from = structs.front().id;
    const crdt::Clock end = structs.back().id.clock + structs.back().length;
    if (!any_deleted(doc, from, end)) continue;
    structs = crdt::structs_of(doc, from, end);
    changed = true;
  }
  return changed ? share(crdt::encode_update_v1(*update)) : std::move(bytes);
}

void Tail::drop_upto(std::uint64_t seq) {
  while (!entries_.empty() && entries_.front().seq <= seq) bytes_ -= entries_.pop_front().bytes();
  after_ = std::max(after_, seq);
}

std::uint64_t Tail::kept_after(std::uint64_t keep_after, std::size_t object_bytes) const {
  const std::size_t bytes_max = std::clamp(object_bytes, kTailBytesMin, kTailBytes);
  std::uint64_t after = after_;
  std::size_t count = entries_.size();
  std::size_t bytes = bytes_;
  for (const TailEntry& entry : entries_) {
    if (entry.seq > keep_after || (count <= kTailUpdates && bytes <= bytes_max)) break;
    after = entry.seq;
    --count;
    bytes -= entry.bytes();
  }
  return after;
}

}  // namespace syncline::stored
