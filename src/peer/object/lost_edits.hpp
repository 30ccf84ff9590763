// LostEdits: this peer's edits inside values that another peer has concurrently removed or
// replaced. docs/internals/decisions/0108-lost-edits.md has the design.
#pragma once

#include <deque>
#include <memory>
#include <set>
#include <utility>

#include "base/function_ref.hpp"
#include "peer/object/loss_finder.hpp"
#include "peer/object/room_view.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class LostEdits {
 public:
  /// The arguments must outlive it.
  LostEdits(const Context& context, const Ledger& ledger, const RoomView& view)
      : context_(context), ledger_(ledger), view_(view) {}

  /// Finds what the ledger's unshown entries lose, and logs a warning. If `need_payloads` returns
  /// false, is_waiting() holds until a later call.
  void check(FunctionRef<bool()> need_payloads);
  bool is_waiting() const { return !unchecked_.empty(); }
  /// Follows each Ledger::take_applied().
  void note_shown() { frontier_ = ledger_.frontier(); }
  /// Frees the copy of the object. Also required when a shown entry is no longer applied.
  void drop_copy() { finder_.reset(); }

  /// The latest losses, oldest first, as the command `lost` returns them.
  Value list() const;

 private:
  /// Whether an author of `entries` may have lacked another applied entry.
  bool detect_concurrency(const std::vector<const Entry*>& entries);
  bool is_own(const LogId& log) const;
  void report(const std::vector<Loss>& losses);

  const Context& context_;
  const Ledger& ledger_;
  const RoomView& view_;

  std::set<Hash> frontier_;
  /// Until then, the room may write without the last entry of another peer.
  Duration room_lags_until_ = Duration::min();
  std::set<Hash> unchecked_;
  /// Null until entries are concurrent.
  std::unique_ptr<LossFinder> finder_;

  /// Each with its size as JSON.
  std::deque<std::pair<Value, std::size_t>> losses_;
  std::size_t bytes_ = 0;
  Duration silent_until_ = Duration::min();
};

}  // namespace syncline::peer
