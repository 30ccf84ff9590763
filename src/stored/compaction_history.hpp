// CompactionHistory: what an object remembers of its compactions, so that it can translate the
// edits of Syncline's clients and turn away Yjs clients that hold an old state.
#pragma once

#include <string>
#include <vector>

#include "crdt/id_map.hpp"
#include "syncline/value.hpp"

namespace syncline::stored {

/// Part of the snapshot. Value type.
class CompactionHistory {
 public:
  bool empty() const { return steps_.empty(); }
  /// Records the compaction of the incarnation `from`, and drops the oldest ID maps past the
  /// limits.
  void add(std::string from, const crdt::IdMap& ids);
  /// Retires the client IDs of another state of the object, with `clocks` and `earlier`.
  void retire(const crdt::StateVector& clocks, const CompactionHistory& earlier);

  /// Whether `client` wrote in an earlier incarnation.
  bool is_retired(crdt::ClientId client) const { return retired_.contains({0, client}); }
  /// The first ID of each run of consecutive retired IDs.
  std::vector<crdt::ClientId> retired_runs() const;
  /// Returns the reply to `id_map` for a copy of the incarnation `from`.
  Value id_map_reply(const std::string& from, const std::string& current) const;

  void write(encoding::Writer& writer) const;
  /// Fails the reader on malformed input.
  static CompactionHistory read(encoding::Reader& reader);

 private:
  struct Step {
    std::string from;
    /// Encoded, which takes a tenth of the memory.
    Bytes ids;
  };

  /// Oldest first. Each leads to the incarnation of the next, and the last to the current one.
  std::vector<Step> steps_;
  /// Client IDs, kept as the clocks of client 0: the IDs of hot keys then form ranges.
  crdt::IdSet retired_;
};

}  // namespace syncline::stored
