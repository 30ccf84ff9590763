// The encoding of a series of versions, and RecentChanges: the versions that are not archived yet.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "access/identity_table.hpp"
#include "base/function_ref.hpp"
#include "base/result.hpp"
#include "storage/storage.hpp"
#include "stored/history/mark.hpp"

namespace syncline::stored {

/// One step of a history. It refers to the bytes that it was read from.
struct HistoryChange {
  enum class Kind : std::uint8_t {
    kUpdate = 1,      ///< a version; `bytes` are an update
    kBaseline = 2,    ///< a version; `bytes` are a room snapshot
    kCompaction = 3,  ///< no version; `bytes` are a room snapshot with equal content and new IDs
  };

  Kind kind = Kind::kUpdate;
  std::string_view by;
  std::int64_t time_ms = 0;
  ByteView bytes;

  bool is_version() const { return kind != Kind::kCompaction; }
};

/// Calls `visit` with each of the encoded `changes` and the number of the newest version after it,
/// until it returns false. `base` is the number of versions before them. Error: kMalformed.
Result<void> scan_changes(ByteView changes, std::uint64_t base,
                          FunctionRef<bool(const HistoryChange&, std::uint64_t version)> visit);

/// The changes after the archived ones. They are durable as records of the object's log. Value
/// type.
class RecentChanges {
 public:
  /// The end of the changes at one moment.
  struct Cut {
    std::uint64_t versions = 0;
    std::uint64_t seq = 0;
    std::int64_t time_ms = 0;
    std::size_t bytes = 0;
    /// The carried updates, which only a checkpoint at this cut preserves.
    std::size_t carried = 0;

    /// Records in `mark` that the archive has the changes up to here.
    void mark_archived(HistoryMark& mark) const;
  };

  /// Takes the records of `log` that `mark` covers.
  RecentChanges(const HistoryMark& mark, std::span<const storage::Record> log);

  /// `seq`: of the change's log record. Times are raised so that they never decrease.
  void add(std::uint64_t seq, const HistoryChange& change);
  /// Passes over a log record that is no change.
  void skip(std::uint64_t seq) { seq_ = seq; }
  /// Takes an update that is no version, but that later updates may depend on. It is stored as a
  /// part of the next version.
  void carry(std::uint64_t seq, ByteView update);
  std::size_t carried() const { return carried_.size(); }

  Cut cut();
  /// Forgets the changes before `archived`. REQUIRES: it is the result of the latest cut().
  void drop(const Cut& archived);

  /// The number of archived versions.
  std::uint64_t base() const { return base_; }
  /// The number of the newest version; 0 if there is none.
  std::uint64_t last() const { return last_; }
  /// Of the newest log record that belongs to the history.
  std::uint64_t seq() const { return seq_; }
  /// Of version base() + 1. REQUIRES: last() > base().
  std::int64_t first_time_ms() const { return first_time_ms_; }
  bool has_compaction() const { return has_compaction_; }
  ByteView bytes() const { return encoded_.bytes(); }

 private:
  void encode(std::uint64_t seq, const HistoryChange& change);
  /// Updates the fields that describe the encoded changes.
  void count(HistoryChange::Kind kind, std::int64_t time_ms);

  encoding::Writer encoded_;
  std::vector<Bytes> carried_;
  access::IdentityTable authors_;
  /// Of the newest change; it saves a lookup while one author writes.
  access::IdentityTable::Number author_ = 0;
  std::uint64_t base_;
  std::uint64_t last_;
  std::uint64_t seq_;
  std::int64_t time_ms_;
  std::int64_t first_time_ms_ = 0;
  bool has_compaction_ = false;
};

}  // namespace syncline::stored
