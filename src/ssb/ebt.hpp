// Epidemic broadcast trees: replication of many logs through a mesh of peers.
//
// A peer asks one neighbour, its source, to push the entries of a log. The other neighbours send
// only notes, which state how long their copy is. The peer changes its source when a note shows
// that the source has fallen behind. So each entry arrives about once, along a tree that repairs
// itself (Leitão, Pereira and Rodrigues, "Epidemic Broadcast Trees", 2007).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "ssb/ebt_format.hpp"
#include "ssb/logs.hpp"
#include "ssb/node.hpp"

namespace syncline::ssb {

struct EbtCounters {
  std::uint64_t entries_sent = 0;
  std::uint64_t entries_received = 0;  ///< including duplicates and rejected entries
  std::uint64_t duplicates = 0;
  std::uint64_t notes_sent = 0;
};

/// Serves the format's method on the node. advance(), reset() and refresh() call the store only in
/// a later task, so they are safe to call at any point.
///
/// REQUIRES: the node, the store and the format outlive it. Thread: the node's executor.
class Ebt {
 public:
  Ebt(Node& node, Logs& logs, const EbtFormat& format);
  ~Ebt();
  Ebt(const Ebt&) = delete;
  Ebt& operator=(const Ebt&) = delete;

  /// Starts replicating in both directions on `connection`, unless that has begun. One side calls
  /// it, normally the dialer; if both do, the dialer's stream is used. `on_failure` runs if that
  /// stream ends with an error, such as {kNotFound, "unknown_method"} or a closed connection.
  void start(Connection& connection, std::function<void(const Error&)> on_failure = {});

  /// Declares that entries 1 to `sequence` can be read and passed on. Call it for each stored log
  /// at start-up, and whenever local or received entries have become durable. It may jump past
  /// the entries that append() accepted; the source then continues from there.
  void advance(const LogId& log, Sequence sequence);
  /// Declares that the store holds only entries 1 to `sequence`, after a failed write or a
  /// deletion. The rest is fetched again if it is still wanted.
  void reset(const LogId& log, Sequence sequence);
  /// Asks offers() and wants() again for every log whose id starts with `prefix`, including logs
  /// that only a neighbour has. Call it when their answers change. It may cost a note for each such
  /// log and neighbour, so begin the ids of related logs alike.
  void refresh(std::string_view prefix);

  /// The length of `peer`'s copy, if it has stated one on this connection; 0 if it declined.
  std::optional<Sequence> remote_sequence(const PublicKey& peer, const LogId& log) const;
  const EbtCounters& counters() const;

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace syncline::ssb
