// HistoryRecorder: a room's part in its history. It starts and stops recording, archives before a
// fold, and passes requests on.
#pragma once

#include <functional>
#include <memory>

#include "room/services.hpp"

namespace syncline::room {

class History;
class Writes;

/// Identity. Thread: the room's executor.
class HistoryRecorder {
 public:
  /// The arguments must outlive it.
  HistoryRecorder(const RoomServices& room, Writes& writes);
  ~HistoryRecorder();

  /// Whether the configuration asks for a history.
  bool is_configured() const;
  /// Notes that the configuration may have changed.
  void reconfigure() { is_current_ = false; }
  /// Starts or stops recording as configured. Returns false if that needs record_baseline().
  bool follow_configuration();
  /// Records the current state as a version, then calls `next` with `message`. REQUIRES: as for
  /// JobQueue::run().
  void record_baseline(const bus::Message& message, std::function<void(const bus::Message&)> next);

  /// Archives recent changes if that is due, then stores a fold's `snapshot`.
  void store_snapshot(Bytes snapshot);
  void ask(const bus::Message& message, const bus::History& request);
  /// Fails all open requests at once, because the room ends.
  void abort();
  bool idle() const;

 private:
  /// REQUIRES: the head has a history mark.
  History& history();

  const RoomServices& room_;
  Writes& writes_;
  /// Recording is as configured.
  bool is_current_ = false;
  /// Null until it is needed.
  std::unique_ptr<History> history_;
};

}  // namespace syncline::room
