// Removes the subjects of a file's keys or of a tombstone, and tells the catalogs of all hubs.
//
// A catalog follows the index stream, in which a purge leaves no trace. So one subject, the
// journal, lists the records that were erased last. A marker in the index makes the catalogs read
// it. The marker also keeps the index's newest sequence from going back.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/streams.hpp"
#include "storage/attachment_keys.hpp"

namespace syncline::cluster {

/// The URL in the marker. Earlier versions ignore it, as the key of an erased file.
inline constexpr std::string_view kErasureMarkerKey = storage::kFileRecordPrefix;

/// The index entry goes last, so that a sweep finds a key whose erasure has failed.
/// REQUIRES: storage::is_attachment_key(key).
void erase_subjects(Streams& streams, const std::string& key, Done<void> done);

/// Removes an object's entries up to those that its owner knows, so that a former owner spares a
/// successor. The log goes last, since a load writes a missing index entry again.
void erase_object(Streams& streams, const std::string& url, std::uint64_t log_position,
                  std::uint64_t index_position, const Done<void>& done);

struct Erasures {
  /// The keys of files' records, and URLs. With kErasuresKept or more, earlier ones may be missing.
  std::vector<std::string> records;
  /// The sequence of the last entry that was read.
  std::uint64_t position = 0;
};

/// Reads the journal after the sequence `position`.
void read_erasures(Streams& streams, std::uint64_t position, Done<Erasures> done);

}  // namespace syncline::cluster
