// RoomServices: what all parts of one room work with.
#pragma once

#include <string>

#include "room/gate.hpp"
#include "room/job_queue.hpp"
#include "room/members/subscribers.hpp"
#include "room/members/views.hpp"
#include "room/state/room_log.hpp"

namespace syncline::room {

enum class Life { kOpen, kClosing, kDeleted, kReplaced, kFailed };

/// The reason for rejecting the state of a partial copy from another reader.
inline constexpr const char* kPartialCopy = "partial_copy";

/// The error for a state or an update from before a compaction.
Error outdated_copy(const std::string& url, Code code);

/// The error for a state of a copy that has another part of the object than its sender gets now.
Error other_view(const std::string& url, const char* reason);

/// Refers to fields of the room. Thread: the room's executor.
struct RoomServices {
  const Ports& ports;
  const Life& life;
  stored::ObjectState& state;
  RoomLog& log;
  Subscribers& subscribers;
  const RoomGate& gate;
  JobQueue& jobs;
  Views& views;

  const std::string& url() const { return state.head.url; }
  /// Why a room that is not open rejects requests.
  Error ended() const;

  /// Appends the head to the log.
  void log_head(const std::string& author) const;

  // Each of these takes effect once everything that was decided so far is durable.
  /// Lets subscribers see the epoch of the head.
  void release_epoch() const;
  void send(const bus::Address& to, bus::Body body) const;
  void refuse(const bus::Message& request, const Error& error, std::string rule = {}) const;
  void when_durable(std::function<void()> action) const {
    log.outputs().push(ActionOutput{std::move(action)});
  }
};

}  // namespace syncline::room
