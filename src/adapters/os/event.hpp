// Event: a flag that a program can wait on together with its other handles.
#pragma once

#include <chrono>
#include <memory>

#include "base/result.hpp"
#include "syncline/handle.hpp"

namespace syncline::adapters::os {

/// Thread: any.
class Event {
 public:
  /// Error: kInternal if the process has no handle left.
  static Result<std::unique_ptr<Event>> create();
  ~Event();
  Event(const Event&) = delete;
  Event& operator=(const Event&) = delete;

  /// Readable, or on Windows signaled, while the flag is set.
  NativeHandle handle() const { return waitable_; }
  /// REQUIRES: the flag is not set.
  void set();
  void reset();
  /// Returns when the flag is set, after `timeout`, or after a signal.
  void wait(std::chrono::milliseconds timeout) const;

 private:
  Event(NativeHandle waitable, NativeHandle settable) : waitable_(waitable), settable_(settable) {}

  const NativeHandle waitable_;
  /// The same, unless the event is a pipe.
  const NativeHandle settable_;
};

}  // namespace syncline::adapters::os
