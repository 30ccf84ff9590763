// Tail: the newest updates of an object's log, in memory, from which clients resume and fan-out is
// cut.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/fifo.hpp"
#include "bus/message.hpp"
#include "crdt/doc.hpp"

namespace syncline::access {
class Sight;
}

namespace syncline::stored {

/// Numbers a member for as long as it is one; 0 for none.
using MemberId = std::uint64_t;

/// What partial subscribers get in place of an update.
struct MaskedUpdate {
  SharedBytes update;
  /// It changes nothing in their part, so it can wait for an update that does.
  bool is_blank = false;
};
/// The keys are only compared, and only with the sights of members that were subscribed when the
/// update was applied.
using MaskedUpdates = std::unordered_map<const access::Sight*, MaskedUpdate>;

/// One integrated update.
struct TailEntry {
  std::uint64_t seq = 0;
  std::string by;
  SharedBytes update;
  MemberId member = 0;  ///< who sent it, and has it
  /// Null if every subscriber gets `update`.
  std::shared_ptr<const MaskedUpdates> masked = nullptr;

  std::size_t bytes() const;
  /// Returns null if subscribers with `sight` get `update`.
  const MaskedUpdate* masked_for(const access::Sight* sight) const;
};

/// Sequence numbers ascend; they jump after each load. Value type.
class Tail {
 public:
  /// `after`: the number that the object stands at when nothing of the tail is there yet.
  explicit Tail(std::uint64_t after) : after_(after) {}
  Tail() = default;

  /// REQUIRES: a number after the last one.
  void push(TailEntry entry);

  /// REQUIRES: !empty().
  void forget_last_author() { entries_.back().by.clear(); }

  /// Whether this log gave the number out, and everything after it, up to the newest, is here.
  bool covers(std::uint64_t seq) const;
  /// The number before the oldest entry.
  std::uint64_t after() const { return after_; }
  /// What numbers `after` + 1 to `upto` brought, as `sight` shows it, and without what `except`
  /// sent and may keep. A blank part names no author. REQUIRES: covers(after).
  std::vector<bus::Part> parts(std::uint64_t after, std::uint64_t upto, MemberId except = 0,
                               const access::Sight* sight = nullptr) const;

  /// The entries after number `after`, oldest first. REQUIRES: covers(after).
  std::span<const TailEntry> since(std::uint64_t after) const;

  /// Returns the number before the oldest entry that an object of `object_bytes` should keep.
  /// Entries after `keep_after` always count as kept.
  std::uint64_t kept_after(std::uint64_t keep_after, std::size_t object_bytes) const;
  /// Drops the entries up to that number.
  void trim(std::uint64_t keep_after, std::size_t object_bytes) {
    drop_upto(kept_after(keep_after, object_bytes));
  }
  /// Drops the entries up to `seq`, a number that this log gave out.
  void drop_upto(std::uint64_t seq);

  bool empty() const { return entries_.empty(); }
  std::size_t size() const { return entries_.size(); }

  std::size_t bytes() const { return bytes_; }

 private:
  Fifo<TailEntry> entries_;
  std::uint64_t after_ = 0;
  std::size_t bytes_ = 0;
};

/// The update of a tail without what was deleted since: whoever comes later does not get to read
/// it. The same bytes where nothing was.
SharedBytes without_deleted(SharedBytes update, const crdt::Doc& doc);

}  // namespace syncline::stored
