// History: answers queries about one object's versions, and moves them from its log to its archive.
//
// It runs one operation at a time, in order. None touches the live document, so writers do not wait
// for them. See docs/internals/decisions/0065-history-in-segments.md.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "base/callback_scope.hpp"
#include "room/history/query.hpp"
#include "room/ports.hpp"
#include "stored/history/archive.hpp"
#include "stored/history/changes.hpp"
#include "stored/history/replay.hpp"
#include "stored/history/settings.hpp"

namespace syncline::room {

/// A callback may destroy it. Identity. Thread: the room's executor.
class History {
 public:
  struct Answer {
    Value value = {};
    /// Set for a revert, which the room carries out.
    stored::PastVersion target = {};
  };
  using Done = std::function<void(Result<Answer>)>;

  /// `ports` and `recent` must outlive it.
  History(const Ports& ports, const stored::Origin& object, stored::RecentChanges& recent);
  History(const History&) = delete;
  History& operator=(const History&) = delete;

  /// Errors: kNotFound "no_version", kConflict "name_taken", kTooLarge, kUnavailable "busy", and
  /// those of the storage and of read_value().
  void ask(HistoryQuery query, Done done);
  /// Fails all open queries at once. A name that is being stored may still be stored.
  void abort_queries(const Error& error);

  /// Whether the recent changes should become a segment, with a checkpoint of `snapshot_bytes`.
  bool segment_due(std::size_t snapshot_bytes) const;
  /// Archives the recent changes before `cut`, and erases expired segments. `checkpoint` is the
  /// room snapshot at `cut`, or null. REQUIRES: the log is durable up to `cut`.
  void archive(stored::RecentChanges::Cut cut, SharedBytes checkpoint, Done done);
  /// Only erases the segments that have expired by `cut`. REQUIRES: as for archive().
  void expire(stored::RecentChanges::Cut cut, Done done);

  /// The configured retention; no limit if the object is not configured.
  stored::Retention retention() const;
  /// Logs that stored bytes are damaged, and returns the error for a client.
  Error damage(const Error& cause) const { return archive_.failure(cause); }
  /// Whether no caller waits. A split may be in progress, and may be abandoned.
  bool idle() const;

 private:
  using Segment = stored::HistoryIndex::Segment;
  /// Continues the running operation. A step that fails ends the operation instead.
  template <typename T>
  using Next = std::function<void(T)>;

  struct Operation {
    std::function<void()> run;
    Done done;
    bool is_query = false;
  };

  // The queue.
  void enqueue(Operation operation);
  void schedule();
  void start();
  void finish(Result<Answer> result);
  template <typename T>
  stored::HistoryArchive::Done<T> or_finish(Next<T> next);
  template <typename T>
  void on_worker(std::function<Result<T>()> job, Next<T> next);
  /// Reads a part whose size the limit in bytes needs, then calls start(). False if there is none.
  bool measure_next();
  /// Replaces the stored index, less the segments that exceed the limit in bytes.
  void store(std::vector<stored::HistoryArchive::Entry> entries, stored::HistoryIndex index,
             std::function<void()> next);
  /// Returns the first version that `retention()` is sure to keep, from the index alone.
  std::uint64_t first_needed(const stored::RecentChanges::Cut& cut) const;

  /// Splits an oversized segment, if there is one, once writes have calmed down.
  void plan_split();
  void split();

  // Finding versions.
  /// The archived segments, followed by the recent changes as one with slot 0.
  std::vector<Segment> segments() const;
  void read_changes(const Segment& segment, Next<SharedBytes> next);
  /// Finds the newest stored version at `time_ms`; 0 if there is none.
  void version_at(std::int64_t time_ms, Next<std::uint64_t> next);
  /// Finds the start of the range of versions that have not expired.
  void find_first(Next<std::uint64_t> next);
  void resolve(const VersionRef& at, std::uint64_t first, Next<std::uint64_t> next);
  void fetch(std::uint64_t version, Next<stored::PastVersion> next);
  /// The same without the snapshot of a name.
  void fetch_from_segment(std::uint64_t version, Next<stored::PastVersion> next);
  void add_checkpoint(stored::HistorySlot slot, const stored::PastVersion& past,
                      Next<stored::PastVersion> next);

  // Queries.
  void list(const HistoryQuery& query, std::uint64_t first);
  /// Appends the versions `from` to `to` to the list in `page`, and finishes with that.
  void list_range(std::uint64_t from, std::uint64_t to, const std::shared_ptr<Value>& page);
  void read(const HistoryQuery& query, stored::PastVersion past);
  /// Searches the kept versions after `after`, and finishes with the IDs that none of them has.
  void search_files(const std::shared_ptr<stored::FileSearch>& search, std::uint64_t after,
                    std::uint64_t first);
  void set_name(std::uint64_t version, const std::string& name);
  void add_name(const stored::PastVersion& past, const std::string& name);

  const Ports& ports_;
  const std::string url_;
  stored::RecentChanges& recent_;
  stored::HistoryArchive archive_;
  /// Stored names beyond this version belong to versions that a restore has lost.
  std::uint64_t named_upto_;
  /// Loaded before the first operation, and again after a failed write.
  std::optional<stored::HistoryIndex> index_;
  /// The first is running.
  std::deque<Operation> queue_;
  CallbackScope scope_;
  /// Set while a split is planned or running. After a failed one it stays set.
  Handle split_timer_;
  Handle job_;
};

}  // namespace syncline::room
