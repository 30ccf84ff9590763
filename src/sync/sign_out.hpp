// SignOut: sends what a device has before its data is deleted, and says what that would lose.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sync/rejected_work.hpp"

namespace syncline::sync {

/// The URLs of the objects that have such edits.
struct Losses {
  std::set<std::string> unsent;
  std::set<std::string> rejected;
  /// Why sending has failed, or empty.
  std::string cause;

  /// Fails with kConflict "unsent_edits" or "rejected_edits" if there is one.
  Result<void> require_none() const;
};

/// Identity. Thread: its syncer's executor.
class SignOut {
 public:
  /// All must outlive it.
  SignOut(const Clock& clock, Session& session, Copies& copies, LocalWork& local,
          const RejectedWork& rejected)
      : clock_(clock), session_(session), copies_(copies), local_(local), rejected_(rejected) {}

  /// Connects, and waits until the edits are sent and the hub has answered for each copy. It gives
  /// up when no copy has finished for `timeout`, and never fails: take_losses() has the result.
  void prepare(Duration timeout, Done<void> done);
  /// Returns what would be lost if the storage were deleted now.
  Losses take_losses();

 private:
  /// One prepare(). It ends at `deadline`, unless fewer than `copies` are left by then.
  struct Wait {
    Duration timeout;
    Duration connect_by;
    Duration deadline;
    std::size_t copies;
    /// The closed copies that are still to be compared with the hub.
    std::vector<std::string> closed;
    Done<void> done;
  };

  void poll(const std::shared_ptr<Wait>& wait);
  std::vector<std::string> closed_copies_in_use() const;

  const Clock& clock_;
  Session& session_;
  Copies& copies_;
  LocalWork& local_;
  const RejectedWork& rejected_;
  /// Whether the last prepare() has left no copy behind, until take_losses().
  bool was_in_step_ = false;
};

}  // namespace syncline::sync
