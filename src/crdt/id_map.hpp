// IdMap: the IDs that the units of a document have after a compaction has rewritten it.
// docs/reference/protocol.md specifies the encoding.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "crdt/id.hpp"

namespace syncline::crdt {

/// A unit that never reached the hub is reapplied under its old client ID plus this number, modulo
/// 2^32. The result is the same whether a client follows two compactions one by one or at once.
std::uint32_t client_shift(std::string_view from_incarnation, std::string_view to_incarnation);

/// Covers the units that the old document had. Deleted ones have no new ID. Value type.
class IdMap {
 public:
  /// `length` old units from `clock` on, which have consecutive new IDs from `to` on.
  struct Run {
    Clock clock = 0;
    std::uint64_t length = 0;
    ID to;

    Clock end() const { return clock + length; }
    friend bool operator==(const Run&, const Run&) = default;
  };
  using Runs = std::map<ClientId, std::vector<Run>>;

  IdMap() = default;
  /// `clocks`: the old document's state vector. `runs`: by old client, disjoint, in any order.
  IdMap(StateVector clocks, Runs runs);

  /// The map under which all units up to `clocks` keep their IDs.
  static IdMap identity(const StateVector& clocks);

  const StateVector& clocks() const { return clocks_; }
  /// Returns the parts of `range` that have new IDs, in order.
  std::vector<Run> runs_in(const IdRange& range) const;
  /// Returns the map for this compaction followed by `next`. It also covers the units that clients
  /// have reapplied between the two, with `shift` from client_shift().
  IdMap then(const IdMap& next, std::uint32_t shift) const;

  Bytes encode() const;
  /// Error: kMalformed.
  static Result<IdMap> decode(ByteView bytes);

  friend bool operator==(const IdMap&, const IdMap&) = default;

 private:
  StateVector clocks_;
  /// Each client's runs are sorted and not empty.
  Runs runs_;
};

}  // namespace syncline::crdt
