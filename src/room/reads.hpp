// Reads: answers the requests that change nothing, and keeps the encoded state that joiners share.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "room/members/presence.hpp"
#include "room/services.hpp"
#include "room/state/encoded_state.hpp"

namespace syncline::room {

class Files;

/// Identity. Thread: the room's executor, except where noted.
class Reads {
 public:
  /// `room` must outlive it.
  explicit Reads(const RoomServices& room) : room_(room) {}

  void read(const bus::Message& message);
  void describe(const bus::Message& message, bool has_history, Files& files);
  void id_map(const bus::Message& message, const bus::IdMapRequest& request);
  /// The gate has checked `read`. Facts about other identities need `administer`.
  void inspect(const bus::Message& message, const bus::Inspect& request, const Presence& presence);

  /// Returns the sight for a subscription of a copy that has `theirs`; null for the whole object.
  /// Errors: kMalformed; kDenied if it takes no partial copy; kConflict if it has another view.
  Result<std::shared_ptr<const access::Sight>> sight_of_subscriber(
      const bus::Message& message, const crdt::StateVector& theirs) const;

  /// Whether whole_state() is a job for a worker.
  bool is_whole_state_costly() {
    return !encoded_.is_current(room_.state) && room_.jobs.is_large();
  }
  /// Safe on a worker. Call keep_whole_state() afterwards.
  SharedBytes whole_state() { return encoded_.get(room_.state); }
  /// What a subscriber lacks that has `theirs`, or the log up to `after`. As whole_state().
  std::vector<bus::Part> missing(const crdt::StateVector& theirs,
                                 std::optional<std::uint64_t> after, const access::Sight* sight);
  /// Keeps the encoded state for another kKeptStateFor.
  void keep_whole_state();
  /// Safe on a worker.
  void drop_whole_state() { encoded_ = {}; }
  std::size_t kept_bytes() const { return encoded_.size(); }

 private:
  void reply(const bus::Message& request, Result<Value> value, std::string version = {}) const;
  std::vector<bus::Part> all_missing(const crdt::StateVector& theirs,
                                     std::optional<std::uint64_t> after);
  std::shared_ptr<const access::Sight> sight_of(const bus::Message& request) const {
    return room_.gate.sight(request.identity, request.token.get());
  }

  const RoomServices& room_;
  EncodedState encoded_;
  Handle timer_;
};

}  // namespace syncline::room
