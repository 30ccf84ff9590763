// Flushes: the calls of one syncer that wait for its replicas to settle or to catch up.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "sync/replica.hpp"
#include "sync/session.hpp"

namespace syncline::sync {

class Copies;

/// Identity. Thread: its syncer's executor.
class Flushes {
 public:
  /// Waits until replicas have settled as many changes as they had made when it began.
  struct Flush {
    std::vector<std::pair<std::weak_ptr<Replica>, std::uint64_t>> targets;
    Done<void> done;
    /// Ends where the host cannot be reached: what it lacks is kept.
    bool leaves = false;
    /// Ends when the host cannot store one of the targets.
    bool is_save = false;
    Handle timeout = {};
    /// Why some of them will not.
    std::optional<Error> failed = {};
    /// Forgets those that have, or will not, from the last on.
    bool settled();
  };

  struct CatchUp {
    std::string url;
    std::shared_ptr<Replica> replica;
    std::uint64_t made = 0;
    Done<void> done;
  };

  Flushes(Executor& executor, const Session& session) : executor_(executor), session_(session) {}

  /// Waits for the changes that all copies have made so far.
  void add(const Copies& copies, Done<void> done);
  /// The same, but it fails at on_storage_error().
  void add_save(const Copies& copies, Done<void> done);
  /// Fails the saves that wait for `url`, in a later turn.
  void on_storage_error(const std::string& url);
  /// Waits for as long as it takes.
  void add(Flush flush);
  /// Waits for one replica. Fails with kTimeout if that makes no progress.
  void add_with_timeout(Flush flush);
  /// May call back before it returns.
  void add(CatchUp waiting);
  /// Ends the waits that are over, in a later turn.
  void finish_later();
  void on_down();
  /// Fails all waits at once, and posts nothing from then on.
  void close(const Error& why);

 private:
  void give_up_later(std::list<Flush>::iterator flush, std::optional<std::uint64_t> seq);
  void finish();
  /// Returns nullopt while the call has to wait.
  std::optional<Result<void>> outcome(const CatchUp& waiting) const;

  Executor& executor_;
  const Session& session_;
  std::list<Flush> flushes_;
  std::vector<CatchUp> catching_up_;
  bool finish_posted_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::sync
