// Journal: one kept object in the storage: writes down what happens to a replica, as it happens.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/backoff.hpp"
#include "base/executor.hpp"
#include "storage/storage.hpp"
#include "sync/queue/kept.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {

/// What a data file offers beyond the storage interface. Each may be empty.
struct StorageHooks {
  /// Starts the appends that it delays.
  std::function<void()> hurry = {};
  /// Returns the name under which it lists an object whose URL it cannot decrypt.
  std::function<std::string(const std::string& url)> stored_name = {};
};

/// What journals are built on. All outlive them.
struct JournalPorts {
  Executor& executor;
  Clock& clock;
  storage::Storage& storage;
  StorageHooks hooks = {};
  /// Whether `storage` only stands in for a data file. A RecordTable then stores nothing.
  bool is_volatile = false;
};

/// Entries reach the storage in the order of the calls, those of one call all or none. While the
/// storage fails they wait here and are tried again, so that the journal never has a hole.
/// Identity; owned by shared_ptr, since storage and timers call back. Thread: the executor.
class Journal : public std::enable_shared_from_this<Journal> {
 public:
  /// Of an object without a copy or a rejected edit. Its first write replaces what is stored.
  Journal(JournalPorts ports, std::string url);
  /// Of one that was loaded: `kept` was read from `stored`.
  Journal(JournalPorts ports, std::string url, const Kept& kept, const storage::Stored& stored);

  const std::string& url() const { return url_; }
  const Facts& facts() const { return facts_; }
  /// The number of its last entry, which each change of the content raises.
  std::uint64_t seq() const { return seq_; }
  /// Whether it holds a copy, and not only the rejected edits of one that has ended.
  bool has_copy() const { return known_ && facts_.followed; }

  /// Whether a start has nothing to send or report, once the appends that were made are stored.
  bool is_at_rest() const;

  /// Folds the journal of a copy that is being closed, if that makes it much shorter.
  void fold_if_loose();

  /// Appends the entries.
  void write(std::vector<JournalEntry> entries);
  /// The same, and the facts, if they are others than before.
  void write(std::vector<JournalEntry> entries, Facts facts);
  /// Writes to two journals at once: all or none of it survives a crash.
  struct Writing {
    Journal& journal;
    std::vector<JournalEntry> entries;
    Facts facts;
  };
  static void write_both(Writing one, Writing other);

  /// While one lives, what is written is only gathered; the end of the outermost one appends it:
  /// all of it survives a crash, or none.
  class Batch {
   public:
    /// `journal`: null makes a batch of nothing.
    explicit Batch(std::shared_ptr<Journal> journal);
    ~Batch();
    Batch(const Batch&) = delete;
    Batch& operator=(const Batch&) = delete;

   private:
    std::shared_ptr<Journal> journal_;
  };

  /// A number for an edit that is listed as rejected next.
  std::uint64_t next_rejected() { return ++last_rejected_; }

  /// Whether everything written so far would survive power loss.
  bool is_saved() const { return durable_ == written_; }
  /// Calls `done` once everything written so far would survive power loss, or with the error when
  /// it could not be stored now (it is tried again all the same).
  void saved(std::function<void(Result<void>)> done);

  /// What is kept, as a restart would find it. `done` comes in a later turn.
  void recall(std::function<void(Result<Kept>)> done);

 private:
  void stage(std::vector<JournalEntry> entries, Facts facts);
  void stage_head(storage::RecordKind kind, Facts facts);
  void track(const JournalEntry& entry);
  void count_reset(std::size_t state_bytes);
  void append();
  /// What is staged and not on its way, now counted as on its way.
  std::vector<storage::Record> take_staged();
  void appended(std::size_t records, const Result<storage::Ticket>& result);
  void hurry_if_awaited() const;
  void try_again();
  void finish_saved();
  Result<Kept> complete(const std::optional<storage::Stored>& stored) const;
  void fold_if_long();
  void begin_fold();
  void fold(Result<Kept> kept, std::size_t covered);

  const JournalPorts ports_;
  const std::string url_;
  Facts facts_;
  std::uint64_t seq_ = 0;
  std::uint64_t last_rejected_ = 0;
  bool known_ = false;
  /// What the entries amount to: the newest queued update or 0, the rejected edits, the position.
  std::uint64_t last_queued_ = 0;
  std::set<std::uint64_t> rejected_;
  std::uint64_t position_ = 0;

  /// Not durable yet, the first `appended_` of them on their way.
  std::deque<storage::Record> unsaved_;
  std::size_t appended_ = 0;
  /// Durable since the oldest of the recalls that are under way asked the storage, which may have
  /// read before.
  std::deque<storage::Record> saved_meanwhile_;
  int recalls_ = 0;
  int batches_ = 0;
  bool failing_ = false;
  Backoff backoff_{tuning::kRetryFirst, tuning::kRetryMost};
  Handle retry_;
  std::uint64_t written_ = 0;  ///< records ever written
  std::uint64_t durable_ = 0;  ///< of those, durable
  std::deque<std::pair<std::uint64_t, std::function<void(Result<void>)>>> waiting_;

  /// The size of the snapshot, or of the state that has replaced it.
  std::size_t snapshot_bytes_ = 0;
  /// The size of the snapshot's document without compression, which the cost of a fold follows.
  std::size_t document_bytes_ = 0;
  std::size_t tail_bytes_ = 0;
  std::size_t resets_ = 0;
  bool folding_ = false;
};

}  // namespace syncline::sync
