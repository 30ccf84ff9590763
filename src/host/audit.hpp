// Audit: logs each administrative request to this shard's objects, with its caller and outcome.
//
// It follows the bus of the object, so every route and protocol gives one line, on the hub that
// owns the object. See docs/internals/decisions/0147-audit-lines.md.
#pragma once

#include <map>
#include <string>

#include "base/log_throttle.hpp"
#include "bus/bus.hpp"

namespace syncline::host {

/// Identity. Thread: the executor.
class Audit final : private bus::Monitor {
 public:
  /// Both must outlive it.
  Audit(Executor& executor, bus::Bus& bus);
  /// Logs the open requests as `unknown`.
  ~Audit();
  Audit(const Audit&) = delete;
  Audit& operator=(const Audit&) = delete;

 private:
  struct Open {
    /// The sender's. It may have given others the same number.
    bus::RequestId request = 0;
    bus::Address url;
    std::string action;
    /// The fields behind the outcome.
    std::string fields;
    /// Empty once it was logged as `unknown`.
    Handle deadline;
  };

  void delivering(bus::Message& message) override;
  void routing(bus::Message& message) override;
  void log_reply(const Open& open, const bus::Body& reply);

  Executor& executor_;
  bus::Bus& bus_;
  log::Throttle rejections_;
  bus::RequestId next_number_ = kFirstNumber;
  std::map<bus::RequestId, Open> open_;
};

}  // namespace syncline::host
