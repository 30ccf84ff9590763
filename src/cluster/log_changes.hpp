// LogChanges: finds the objects that any hub has changed lately, by reading the ends of the logs.
// When a hub comes or goes, its notices may be lost, and the queries' cache drops just these.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "base/callback_scope.hpp"
#include "cluster/streams.hpp"
#include "table/queries/query_cache.hpp"

namespace syncline::cluster {

/// One per hub. Identity. Thread: the executor of its streams.
class LogChanges {
 public:
  using Found = std::function<void(table::QueryCache::HasChanged)>;

  /// Both must outlive it.
  LogChanges(Streams& streams, const Clock& clock) : streams_(streams), clock_(clock) {}

  /// Call it regularly while the hub is a member. It notes where the logs end.
  void tick();
  /// Forgets those positions, and ends all searches without calling back.
  void reset();
  /// Covers at least kChangesHorizon. `found` gets null, possibly at once, if the changes are
  /// unknown or too many.
  void find(const Found& found);

 private:
  using Positions = std::array<std::uint64_t, kLogStreams>;
  struct Search;

  void take_positions(Positions taken, std::size_t stream, const Done<Positions>& done);
  void read(const std::shared_ptr<Search>& search, std::size_t stream);

  Streams& streams_;
  const Clock& clock_;
  /// `older_` is a horizon before `newer_`, but for the first.
  std::optional<Positions> older_;
  Positions newer_ = {};
  Duration due_{0};
  CallbackScope scope_;
};

}  // namespace syncline::cluster
