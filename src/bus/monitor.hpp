// Lets a hub follow requests to its objects, and their replies.
#pragma once

#include "bus/message.hpp"

namespace syncline::bus {

/// Thread: the executor of its bus.
class Monitor {
 public:
  /// The first of the numbers that a monitor may give requests. No frame can carry one.
  static constexpr RequestId kFirstNumber = RequestId{1} << 63;

  /// Sees each request that the bus is about to deliver to an object of its own shard and hub. It
  /// may replace the request's number.
  virtual void delivering(Message& message) = 0;
  /// Sees each message with such a number before it is routed, and puts the sender's back. That is
  /// a reply, or the request again after it has waited.
  virtual void routing(Message& message) = 0;

 protected:
  ~Monitor() = default;
};

}  // namespace syncline::bus
