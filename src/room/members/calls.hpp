// Calls: method calls and join requests, which the room passes to a session of the object's owner.
//
// Each goes to the newest session that handles its action, and gets one answer: the owner's, or an
// error if there is no handler, or the handler leaves or stays silent.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "room/services.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor.
class Calls {
 public:
  /// `room` must outlive it.
  explicit Calls(const RoomServices& room) : room_(room) {}

  void handle(const bus::Message& message, const bus::HandleActions& request);
  void execute(const bus::Message& message, const bus::Execute& request);
  /// Asks the owner about a subscription that needs an invitation, or rejects it with `denied`.
  void request_join(const bus::Message& message, const Error& denied);
  /// Passes a handler's answer on. If it grants a join request, returns that request instead.
  std::optional<bus::Message> answer(const bus::Message& message, const bus::Answer& answer);

  bool idle() const { return pending_.empty(); }
  /// Fails the pending calls of a member that has left.
  void remove_handler(stored::MemberId id);
  /// Fails the pending calls of the handlers that no longer own the object.
  void drop_former_owners();
  /// Fails all pending calls at once, because the room ends.
  void abort();

 private:
  struct Call {
    bus::Message request;
    stored::MemberId handler = 0;
    Handle timeout;
  };

  bool is_owner(const Member& member) const;
  const Member* handler_of(const std::string& action) const;
  void ask(const Member& handler, const bus::Message& message, std::string action, Value value);
  void fail_calls_to(stored::MemberId handler);

  const RoomServices& room_;
  std::set<stored::MemberId> handlers_;
  std::map<std::uint64_t, Call> pending_;
  std::uint64_t last_id_ = 0;
};

}  // namespace syncline::room
