// ConflictResolver: asks the program's conflict hook for one replica, and remembers its answers
// until the replica has carried them out.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crdt/doc.hpp"
#include "object/live_object.hpp"
#include "sync/recovery/recovery.hpp"
#include "syncline/conflict.hpp"

namespace syncline::sync {

/// Thread: its syncer's executor.
class ConflictResolver {
 public:
  /// The values that paths must have after the merge; nullopt removes.
  using Wanted = std::vector<std::pair<Path, std::optional<Value>>>;

  /// `hook` may be empty, and must outlive every call that asks it.
  explicit ConflictResolver(const ConflictHook& hook) : hook_(hook) {}

  bool has_hook() const { return static_cast<bool>(hook_); }
  /// Whether the hook is running. Its writes would be lost with the document.
  bool asking() const { return asking_; }
  /// Calls the hook. An exception is logged and counts as undecided. REQUIRES: has_hook().
  Resolution ask(const Conflict& conflict);
  struct Decision {
    /// To be made again, by value.
    Changes remake;
    Changes report;
    /// The local transactions to report, also if later edits have overwritten their changes.
    std::uint64_t count = 0;
  };
  /// Decides about one group of the rejected edits of a rebase, with the hook if that may be asked.
  Decision decide_rejected(const std::string& url, const Recovery::Outcome& outcome,
                           const RejectedEdits& rejected);
  /// Asks about each path that both `local` and `remote` have changed since `base`. Returns why the
  /// object must stop syncing, if one stays undecided.
  std::optional<Error> weigh(const std::string& url, crdt::Doc& base, crdt::Doc& local,
                             std::unique_ptr<crdt::Doc> remote);

  /// Whether the coming subscription needs no further question.
  bool decided() const { return decided_; }
  void set_decided() { decided_ = true; }
  void want_tree(std::optional<Value> tree) { wanted_ = {{Path(), std::move(tree)}}; }
  /// Makes the local tree win over the room's at the coming subscription.
  void keep_all() { keeps_all_ = true; }
  bool take_keeps_all() { return std::exchange(keeps_all_, false); }
  /// Removes the `changes` at the paths whose value the hook has chosen. They need no report.
  void erase_decided(Changes& changes) const;
  /// Returns the decisions and forgets them.
  Wanted take_wanted();
  /// Carries out the decisions as one edit, and forgets them. Returns whether there were any.
  bool write_wanted(object::LiveObject& live);
  /// Returns the local `update` of `doc`. If it restores the remote content of a list or text, it
  /// also deletes the originals again, since the hub may reject the edits that removed them.
  SharedBytes with_originals(SharedBytes update, const crdt::Doc& doc) const;

  /// Why the object has stopped syncing in this run.
  const std::optional<Error>& held() const { return held_; }
  /// The same, also if it stopped in an earlier run and has not been tried since.
  const std::optional<Error>& undecided() const { return undecided_; }
  void restore(const Error& why) { undecided_ = why; }
  void hold(const Error& why);
  /// Returns whether it was undecided.
  bool release();

 private:
  const ConflictHook& hook_;
  std::optional<Error> held_;
  std::optional<Error> undecided_;
  Wanted wanted_;
  /// The hub's state that `wanted_` was decided against, or null.
  std::unique_ptr<crdt::Doc> remote_;
  bool asking_ = false;
  bool decided_ = false;
  bool keeps_all_ = false;
};

}  // namespace syncline::sync
