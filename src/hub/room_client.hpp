// Sends requests to one room directly over the bus, without a session or a replica.
//
// Messages pass the room's gate as a session's do. Preconditions and object versions exist only on
// this way.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "access/verifier.hpp"
#include "base/callback_scope.hpp"
#include "base/executor.hpp"
#include "bus/bus.hpp"
#include "host/session.hpp"

namespace syncline::hub {

/// Thread: its executor.
class RoomClient {
 public:
  using OnReply = std::function<void(Result<bus::Body>)>;

  /// The request id that callers put into their messages.
  static constexpr bus::RequestId kRequest = 1;

  /// `executor` and `bus` must outlive it. REQUIRES: `address` is free; `url` is canonical,
  /// bus::kRooms or bus::kLists.
  RoomClient(Executor& executor, bus::Bus& bus, bus::Address address, access::Verified caller,
             std::string url);
  /// Ends any subscription, list or upload. A pending reply is dropped.
  ~RoomClient();
  RoomClient(const RoomClient&) = delete;
  RoomClient& operator=(const RoomClient&) = delete;

  /// Calls `on_reply` in a later turn with the final reply, or with the error if the room rejects
  /// the request. `precondition` may be null. REQUIRES: the previous request has its reply.
  void send(bus::Body request, std::shared_ptr<const bus::Precondition> precondition,
            OnReply on_reply, std::uint64_t unpaid_bytes = 0);

 private:
  void post(bus::Body body, std::shared_ptr<const bus::Precondition> precondition,
            std::uint64_t unpaid_bytes = 0);
  void receive(bus::Body body);
  void finish(Result<bus::Body> reply);

  Executor& executor_;
  bus::Bus& bus_;
  const bus::Address address_;
  const access::Verified caller_;
  const std::string url_;
  host::SessionGate gate_;
  Handle attached_;
  OnReply on_reply_;
  bool subscribed_ = false;  ///< or about to be
  bool has_uploaded_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::hub
