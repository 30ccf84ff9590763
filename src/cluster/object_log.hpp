// ObjectLog: the ownership and the writes of one object.
//
// Every log entry names its writer, and states the sequence of the entry before it. The writer of
// the newest entry owns the object while its hub lives. A new owner appends a claim, which makes
// any later append of the former owner fail. See docs/internals/decisions/0060-cluster-log.md.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/callback_scope.hpp"
#include "cluster/log_reader.hpp"
#include "cluster/streams.hpp"

namespace syncline::cluster {

/// What the logs of one thread share.
struct LogContext {
  Streams& streams;
  /// Tells whether another hub lives; may call back at once.
  std::function<void(const std::string& hub, Done<bool>)> is_alive;
  /// Whether this hub's lease is valid now; null: always.
  std::function<bool()> holds_lease = {};
  /// Its hub is empty while this hub is not a member.
  Endpoint self = {};
  std::uint64_t takeovers = 0;
  CheckSnapshot check_snapshot = {};
};

/// How an object without a live owner is claimed.
struct ClaimTerms {
  /// Claims it also if it was never claimed before.
  bool create = false;
  /// Another hub, in whose name the claim is made.
  std::optional<Endpoint> heir = {};
};

/// Runs one operation at a time, in order; appends that wait together become one commit. Callbacks
/// come in later turns, and may destroy the log. Thread: the executor.
class ObjectLog {
 public:
  /// `context` must outlive it.
  ObjectLog(LogContext& context, std::string url);

  /// Returns the owner, after claiming the object if it has no live one. The result is nullopt for
  /// an object that `terms` leave unclaimed.
  void locate(ClaimTerms terms, Done<std::optional<Endpoint>> done);

  // As storage::Storage. These claim the object, and fail if another hub owns it.
  void load(Done<std::optional<storage::Stored>> done);
  void append(std::vector<storage::Record> records, Done<void> done);
  void fold(SnapshotRecord record, Bytes snapshot, Done<void> done);

  /// Gives up the object after the operations that were started before. With `successor`, it
  /// appends a claim in that hub's name. After a failure either hub may own the object.
  void hand_over(std::optional<Endpoint> successor, Done<void> done);
  /// Removes the claim of an object that was never written. REQUIRES: idle().
  void remove_if_blank();
  /// Starts to store the exact sizes in the index. False if it has them. REQUIRES: idle().
  bool index_sizes();
  /// Calls `done` when the operations that were started before have ended.
  void after_earlier(std::function<void()> done);
  /// Gives up the object, and fails all operations at once.
  void lose(const Error& error);

  bool owned() const { return owned_; }
  bool idle() const { return queue_.empty(); }

 private:
  struct Locate {
    ClaimTerms terms;
    Done<std::optional<Endpoint>> done;
  };
  struct Load {
    Done<std::optional<storage::Stored>> done;
  };
  struct Append {
    std::vector<storage::Record> records;
    Done<void> done;
  };
  struct Fold {
    SnapshotRecord record;
    Bytes snapshot;
    Done<void> done;
  };
  struct Erase {
    Done<void> done;
  };
  struct Barrier {
    std::function<void()> done;
  };
  struct IndexSizes {
    Done<void> done;
  };
  struct HandOver {
    std::optional<Endpoint> successor;
    Done<void> done;
  };
  using Operation = std::variant<Locate, Load, Append, Fold, Erase, Barrier, HandOver, IndexSizes>;
  using Operations = std::list<Operation>;

  /// What writes need to know of the content.
  struct Summary {
    bool exists = false;
    Bytes head = {};
    std::uint64_t upto = 0;
    std::vector<CommitMark> commits = {};
    storage::Sizes sizes = {};
  };
  enum class Content {
    kUnread,
    kLoaded,
    /// The log may have changed since the caller loaded it, so its writes must fail.
    kOutdated,
  };

  void enqueue(Operation operation);
  void schedule();
  void start();
  /// Removes the first `count` operations, and schedules the next.
  Operations finish(std::size_t count);
  template <typename Kind, typename... Results>
  void answer(Results... result);
  /// Fails all writes in the queue.
  void fail_writes(const Error& error);
  void report(Operations operations, const Result<void>& result);

  void acquire(const ClaimTerms& terms, Done<std::optional<Endpoint>> done);
  /// Continues acquire() for an object whose newest entry names another owner.
  void take_over(const Endpoint& owner, LogRange range, const std::optional<Endpoint>& heir,
                 const Done<std::optional<Endpoint>>& done);
  void claim(LogRange range, Done<std::optional<Endpoint>> done,
             const std::optional<Endpoint>& heir = {});
  void append_claim(const Endpoint& owner, LogRange range, Done<std::uint64_t> done);
  void release();
  void write_hand_over(const HandOver& request);
  void read(Done<std::optional<storage::Stored>> done);
  void check_index(Done<void> done);

  void erase();
  /// Returns to the state of a log that was never used.
  void forget();
  /// Reports `damage`, unless another hub has erased this key of a file.
  void confirm_damage(const Error& damage, Done<std::optional<storage::Stored>> done);

  void write_appends();
  /// Fails the writes of a commit that began after the position `previous`.
  void abandon_commit(std::uint64_t previous, const Error& error);
  void write_fold(Fold& fold);
  /// Stores a commit from `offset` on. With its last chunk, `obsolete_upto` takes effect.
  void commit(SharedBytes bytes, std::size_t offset, std::uint64_t obsolete_upto, IfFull if_full,
              Done<void> done);
  void write_index(Done<void> done);
  /// Whether the index entry should have the sizes.
  bool has_sizes() const;
  /// Calls `done`, after writing the index entry if its sizes are far off. That may fail unnoticed.
  void update_sizes(const std::function<void()>& done);

  LogContext& context_;
  Streams& streams_;
  const std::string url_;
  const ObjectTopics topics_;
  Operations queue_;
  bool busy_ = false;
  bool owned_ = false;
  /// An append of this log may still arrive, so only a new claim makes the position certain.
  bool unsettled_ = false;
  /// The log has nothing but claims. They count as obsolete, so they can be removed at any time.
  bool blank_ = false;
  LogRange range_;
  Content content_ = Content::kUnread;
  Summary summary_;
  std::uint64_t index_sequence_ = 0;
  std::optional<storage::Sizes> indexed_sizes_;
  CallbackScope scope_;
};

}  // namespace syncline::cluster
