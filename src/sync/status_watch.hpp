// StatusWatch: counts a syncer's unsent objects and rejected edits, and reports them.
#pragma once

#include <functional>

#include "base/callback_scope.hpp"
#include "sync/copies/copies.hpp"
#include "sync/offline/stored_requests.hpp"
#include "sync/rejected_entries.hpp"
#include "syncline/sync_status.hpp"

namespace syncline::sync {

/// A closed copy keeps its replica while it has unsent work, unless its deletion is stored.
/// Identity. Thread: its syncer's executor.
class StatusWatch {
 public:
  /// All must outlive it.
  StatusWatch(Executor& executor, const Options& options, const Copies& copies,
              const RejectedEntries& rejected, const StoredRequests& requests)
      : executor_(executor),
        options_(options),
        copies_(copies),
        rejected_(rejected),
        requests_(requests) {}

  SyncStatus current() const;
  /// Calls `listener` in a later turn, and then whenever the status may have changed. It replaces
  /// the previous one.
  void report_to(std::function<void(const SyncStatus&)> listener);
  /// Notes that the status may have changed.
  void touch();
  /// Notes a local write. If nothing was unsent, it is reported without a pause.
  void note_write();

 private:
  void post();
  void report();

  Executor& executor_;
  const Options& options_;
  const Copies& copies_;
  const RejectedEntries& rejected_;
  const StoredRequests& requests_;
  std::function<void(const SyncStatus&)> listener_;
  SyncStatus reported_;
  bool is_due_ = false;
  bool is_posted_ = false;
  Handle pause_;
  Handle next_look_;
  CallbackScope scope_;
};

}  // namespace syncline::sync
