#include "room/write/capacity.hpp"

#include <algorithm>

#include "bus/edit_operations.hpp"
#include "crdt/inspect.hpp"
#include "crdt/memory_estimate.hpp"
#include "crdt/rewrite.hpp"
#include "editors/format.hpp"
#include "room/tuning.hpp"
#include "room/write/edits.hpp"
#include "room/write/tenant_space.hpp"
#include "stored/tuning.hpp"

namespace syncline::room {

Error object_full(const std::string& url, std::size_t limit) {
  return {Code::kTooLarge, "object_full",
          url + " would exceed the object size limit of " + std::to_string(limit) +
              " bytes: compact it, delete content, or split it across objects"};
}

Result<void> check_initial_size(const crdt::Update& state, const std::string& url,
                                std::size_t limit) {
  if (crdt::bytes_added(state) <= limit + limit / kImportSlackShare) return {};
  return object_full(url, limit);
}

Error Capacity::error(const std::string& url) const {
  if (is_tenant_full_) return tenant_->refuse();
  return lacks_memory_ ? share_->refuse() : object_full(url, limit());
}

std::optional<std::size_t> Capacity::reserve(const crdt::Doc& doc, const crdt::Update& update) {
  return reserve(doc, crdt::bytes_added(update),
                 [&] { return crdt::bytes_freed(doc, update.deletes); });
}

std::optional<std::size_t> Capacity::reserve(crdt::Doc& doc, const bus::Edit& edit) {
  const std::optional<editors::Format> format = editors::format_of_kind(edit.kind);
  const auto bytes_of = [format](const Value& value) {
    if (!editors::is_textual(format) || !value.is_string()) return crdt::bytes_added(value);
    // The document is one string, but each tag or other markup becomes about one shared type.
    const std::string_view markup = format == editors::Format::kXml ? "<" : "\n|>*_[`";
    const auto nodes = std::ranges::count_if(
        value.string(), [markup](char c) { return markup.find(c) != std::string_view::npos; });
    return crdt::bytes_added(value) +
           static_cast<std::size_t>(nodes) * crdt::bytes_added(Value::object());
  };
  std::size_t added = 0;
  for (const bus::EditOp& op : edit.ops)
    if (op.op != "delete" && bus::may_write(op)) added += bytes_of(op.value);
  // Only trying it shows what a conditional edit frees. That copies the object, if it is this full.
  is_tenant_full_ = tenant_ != nullptr && tenant_->is_exhausted();
  if (added > 0 && (is_tenant_full_ || (bus::is_conditional(edit.ops) && !has_room(doc, added)))) {
    const Result<Bytes> tried = rehearse_edit(doc, edit);
    if (!tried.ok() && tried.error().code() == Code::kTooLarge) return added;
    if (!tried.ok() || tried->empty()) return std::nullopt;
    return reserve(doc, crdt::decode_update_v1(*tried).value());
  }
  return reserve(doc, added, [&] {
    // A replaced value leaves a tombstone, which is about the size of a null.
    const std::size_t tombstone = crdt::bytes_added(Value());
    std::size_t freed = 0;
    for (const bus::EditOp& op : edit.ops) {
      const Result<Value> old = read_value(doc, {.url = edit.url,
                                                 .root = edit.root,
                                                 .kind = format ? edit.kind : "",
                                                 .pointer = op.pointer});
      if (old.ok()) freed += bytes_of(*old) - tombstone;
    }
    return freed;
  });
}

std::optional<std::size_t> Capacity::reserve(const crdt::Doc& doc, std::size_t added) {
  return reserve(doc, added, [] { return std::size_t{0}; });
}

std::optional<std::size_t> Capacity::reserve(const crdt::Doc& doc, std::size_t added,
                                             FunctionRef<std::size_t()> freed) {
  is_tenant_full_ = tenant_ != nullptr && !tenant_->admits(added, freed);
  if (is_tenant_full_) return added;
  if (added > 0 && !has_room(doc, added)) {
    const std::size_t gone = freed();
    if (added > gone && !has_room(doc, added - gone)) return added - gone;
  }
  added_ += added;
  return std::nullopt;
}

bool Capacity::has_room(const crdt::Doc& doc, std::size_t bytes) {
  const auto fits = [&] { return *measured_ + added_ + bytes <= limit(); };
  if (!measured_ || !fits() || added_ >= limit() / stored::kWeighShare) {
    measured_ = doc.bytes();
    added_ = 0;
  }
  lacks_memory_ = fits() && share_ != nullptr && !share_->grow(doc, bytes);
  return fits() && !lacks_memory_;
}

bool Capacity::is_nearly_full(const crdt::Doc& doc) {
  const std::size_t threshold = limit() / 100 * kNearlyFullPercent;
  // Only a change of the answer is worth a measurement.
  if (!measured_ || (*measured_ < threshold && *measured_ + added_ >= threshold)) {
    measured_ = doc.bytes();
    added_ = 0;
  }
  return *measured_ >= threshold;
}

bool Capacity::compaction_pays(const crdt::Doc& doc) {
  const std::size_t structs = crdt::items_in(doc);
  if (structs < recount_at_structs_) return false;
  recount_at_structs_ = structs + structs / 16 + 1;
  const crdt::Usage usage = crdt::usage_of(doc);
  const std::size_t tombstones = usage.tombstone_bytes + usage.dead_clients * kDeadClientBytes;
  return tombstones >= std::min(kAutoCompactBytes, limit() / 8) &&
         (tombstones >= doc.bytes() / 2 || is_nearly_full(doc));
}

}  // namespace syncline::room
