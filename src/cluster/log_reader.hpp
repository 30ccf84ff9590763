// Reads one object from its log and its snapshots.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/streams.hpp"
#include "storage/storage.hpp"

namespace syncline::cluster {

/// A commit that holds updates.
struct CommitMark {
  /// The sequence of the log entry before its first chunk.
  std::uint64_t previous = 0;
  /// The seq of its last update.
  std::uint64_t last_seq = 0;
  /// Of its updates.
  std::uint64_t bytes = 0;
};

struct LogContent {
  /// Nullopt if the log has nothing but claims.
  std::optional<storage::Stored> stored;
  /// Oldest first.
  std::vector<CommitMark> commits;
};

/// The part of a log that is not obsolete.
struct LogRange {
  std::uint64_t obsolete_upto = 0;
  /// The sequence of the newest entry.
  std::uint64_t position = 0;
};

/// Gets about the size of a snapshot before it is read. An error fails the read.
using CheckSnapshot = std::function<Result<void>(std::uint64_t bytes)>;

/// Reads `range` of an object that the caller has claimed. Errors: kConflict if the log has later
/// entries, and {kInternal, "damaged"} if an entry is missing or malformed.
void read_log(Streams& streams, const std::string& url, LogRange range, Done<LogContent> done,
              CheckSnapshot check = {});

/// Reads the current state of an object without claiming it. Its owner may write meanwhile.
void read_object(Streams& streams, const std::string& url,
                 Done<std::optional<storage::Stored>> done);

}  // namespace syncline::cluster
