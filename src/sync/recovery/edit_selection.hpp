// EditSelection: the entries of a queue that a description is about.
#pragma once

#include <span>
#include <unordered_set>

#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// The other entries still count as part of the document. The queue must outlive this, and keep
/// its entries.
class EditSelection {
 public:
  EditSelection(const Queue& queue, FunctionRef<bool(const Outbox::Entry&)> is_selected)
      : queue_(queue) {
    for (const Outbox::Entry& entry : queue)
      if (is_selected(entry)) selected_.insert(&entry);
  }
  EditSelection(const Queue& queue, std::span<const std::size_t> indexes) : queue_(queue) {
    for (const std::size_t index : indexes) selected_.insert(&queue[index]);
  }

  const Queue& queue() const { return queue_; }
  bool has(const Outbox::Entry& entry) const { return selected_.contains(&entry); }

 private:
  const Queue& queue_;
  std::unordered_set<const Outbox::Entry*> selected_;
};

/// Whether `entry` is this client's edit, and was not rejected.
inline constexpr auto is_standing = [](const Outbox::Entry& entry) {
  return !entry.refused && !entry.relayed;
};

}  // namespace syncline::sync
