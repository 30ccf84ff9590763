// Back-pressure for one connection: decides when the host stops reading from it.
#pragma once

#include <cstddef>

#include "room/state/backlog.hpp"
#include "transport/connection.hpp"

namespace syncline::host {

/// Pauses a connection while its writes wait for the disk. A connection that writes little, such as
/// a typist's, is not paused because of another connection's flood. Thread: the session's executor.
class Intake {
 public:
  /// Both must outlive the intake.
  Intake(room::Backlog& backlog, transport::Connection& connection)
      : backlog_(backlog), connection_(connection) {}

  /// Reports that a message of `bytes` was passed on to a room.
  void wrote(std::size_t bytes);
  /// Pauses or resumes for a reason of the session's own.
  void hold(bool held);
  /// Pauses or resumes because of a quota.
  void throttle(bool throttled);

 private:
  void update();

  room::Backlog& backlog_;
  transport::Connection& connection_;
  /// What the connection wrote since the backlog became full.
  std::size_t bytes_ = 0;
  Handle waiting_;
  bool held_ = false;
  bool throttled_ = false;
  bool paused_ = false;
};

}  // namespace syncline::host
