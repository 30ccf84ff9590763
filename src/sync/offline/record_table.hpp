// RecordTable: a small map that is held in memory, and stored under one key of a data file
// (docs/internals/formats.md#tables).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/backoff.hpp"
#include "base/callback_scope.hpp"
#include "sync/queue/journal.hpp"

namespace syncline::sync {

using Finished = std::function<void(Result<void>)>;

/// The head of a table or of a file's part. Versions up to 0.6 read it as the format of an object's
/// metadata, and so refuse the file as newer.
inline constexpr std::uint8_t kLocalFormat = 101;

/// Whether a key of a data file is not that of an object.
inline bool is_own_key(std::string_view key) {
  return key.starts_with("syncline:") && key.find("://") == std::string_view::npos;
}

/// Adds the records that remove a key. The first one overwrites its content.
void add_erasure(const std::string& key, std::vector<storage::Record>& records);

/// The changes of one turn are one append. A failed one is repeated. An empty table has no key.
/// Identity. Thread: the executor.
class RecordTable {
 public:
  /// The rows that were read share the records that they came in.
  struct RowBytes : ByteView {
    SharedBytes owner;
  };
  using Rows = std::map<std::string, RowBytes>;

  /// `format` is the head that it writes, and the newest one that it reads.
  RecordTable(JournalPorts ports, std::string key, std::uint8_t format = kLocalFormat)
      : ports_(std::move(ports)), key_(std::move(key)), format_(format) {}
  /// Appends the changes. It replaces a log that this run has made slow to read.
  ~RecordTable();
  RecordTable(const RecordTable&) = delete;
  RecordTable& operator=(const RecordTable&) = delete;

  /// A damaged table is logged, and starts empty. Errors: those of the disk; kUnavailable for a
  /// newer format. REQUIRES: no change was made.
  void read(Finished done);
  bool was_damaged() const { return was_damaged_; }
  /// The head that read() has found, or 0.
  std::uint8_t stored_format() const { return stored_format_; }
  const std::string& key() const { return key_; }

  const Rows& rows() const { return rows_; }
  /// Returns null if there is no such row.
  Value get(const std::string& name) const;
  void set(const std::string& name, const Value& value);
  void set_bytes(const std::string& name, Bytes bytes);
  void erase(const std::string& name);
  void clear();

  /// Appends the changes now, ahead of what the caller appends next.
  void commit();
  /// Calls back, in a later turn, when the changes so far are durable or could not be stored.
  void save(Finished done);
  bool is_saved() const { return changed_.empty() && open_appends_ == 0 && !is_behind_; }

 private:
  Result<void> decode(storage::Stored stored);
  void note_change(const std::string& name);
  std::vector<storage::Record> take_records();
  void appended(const Result<storage::Ticket>& result);

  const JournalPorts ports_;
  const std::string key_;
  const std::uint8_t format_;
  std::uint8_t stored_format_ = 0;
  Rows rows_;
  std::set<std::string> changed_;
  std::size_t row_bytes_ = 0;
  /// The size of the stored log; 0 if the next append must replace it.
  std::size_t log_bytes_ = 0;
  std::uint64_t seq_ = 0;
  std::size_t open_appends_ = 0;
  /// Whether an append has failed since the last one began.
  bool is_behind_ = false;
  bool was_damaged_ = false;
  bool was_changed_ = false;
  std::vector<Finished> waiting_;
  Backoff backoff_{tuning::kRetryFirst, tuning::kRetryMost};
  Handle next_commit_;
  CallbackScope scope_;
};

}  // namespace syncline::sync
