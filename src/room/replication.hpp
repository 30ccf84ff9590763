// The interface between rooms and a replicator, which shares their objects with other hosts.
//
// The replicator is the storage of such a room, so it sees every local update. It passes the
// updates of other hosts to Writes::apply_remote().
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "bus/message.hpp"
#include "crdt/awareness_codec.hpp"
#include "crdt/doc.hpp"

namespace syncline::room {

/// Its methods are called inside a room's turn, and must not call the room.
class Replicator {
 public:
  struct FileTotals {
    std::uint64_t files = 0;
    std::uint64_t bytes = 0;
  };

  virtual ~Replicator() = default;
  virtual bool replicates(const std::string& url) const = 0;
  /// The replicator also answers the requests for an object's files.
  virtual FileTotals file_totals(const std::string& url) const = 0;
  /// Reports the awareness states that local sessions have changed or removed.
  virtual void on_presence(const std::string& url, std::span<const crdt::PresenceState> states) = 0;
  virtual void on_event(const std::string& url, const bus::Event& event) = 0;
};

enum class ReplicaEnd {
  kReload,   ///< clients subscribe again and keep their copies
  kRebuild,  ///< their copies hold content that is no longer valid
  kDeleted,
};

/// The updates that could not be merged.
struct Unmerged {
  /// These depend on content that the document lacks, so they must be tried again.
  std::vector<bus::Part> waiting;
  /// The authors of updates that are not valid Yjs updates, which are dropped.
  std::vector<std::string> malformed;
  /// An update has different content under ids that the document already uses.
  bool conflict = false;
};

/// Applies each update that the document can take whole, in order, until none is left that it can.
/// The first content under an id stays. If `changes` is not null, it receives the effect of each
/// update, and the merge stops at a conflict.
Unmerged merge_remote(crdt::Doc& doc, std::vector<bus::Part> updates,
                      std::vector<bus::Part>* changes);

}  // namespace syncline::room
