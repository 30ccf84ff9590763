#include "room/members/calls.hpp"
#include "bus/requests.hpp"

#include <utility>

namespace syncline::room {
namespace {

constexpr const char* kJoinAction = "subscribe";

}  // namespace

void Calls::handle(const bus::Message& message, const bus::HandleActions& request) {
  Member* const member = room_.subscribers.find(message.from);
  if (member == nullptr) return room_.refuse(message, unsubscribed(room_.url()));
  if (request.actions.size() > kHandled)
    return room_.refuse(message, Error(Code::kTooLarge, "a session can handle at most " +
                                                            std::to_string(kHandled) + " actions"));
  member->handles = {request.actions.begin(), request.actions.end()};
  // Also without actions: it may have pending calls.
  handlers_.insert(member->id);
  if (request.request != 0) room_.send(message.from, bus::Done{.request = request.request});
}

bool Calls::is_owner(const Member& member) const {
  return room_.state.head.subject(member.identity, member.token.get(), room_.ports.policy)
      .acts_as_owner();
}

const Member* Calls::handler_of(const std::string& action) const {
  // The newest has the largest ID.
  for (auto each = handlers_.rbegin(); each != handlers_.rend(); ++each) {
    const Member& member = *room_.subscribers.find(*each);
    if (member.handles.contains(action) && is_owner(member)) return &member;
  }
  return nullptr;
}

void Calls::execute(const bus::Message& message, const bus::Execute& request) {
  if (request.deadline_ms != 0 &&
      std::cmp_greater(room_.ports.clock.wall_ms(), request.deadline_ms))
    return room_.refuse(message, bus::missed_deadline());
  std::string action = "execute:" + request.method;
  const Member* const handler = handler_of(action);
  if (handler == nullptr)
    return room_.refuse(
        message, Error(Code::kUnavailable, "no_handler",
                       "the owner of " + room_.url() +
                           " has no connected handler for the method \"" + request.method + "\""));
  ask(*handler, message, std::move(action), request.parameters);
}

void Calls::request_join(const bus::Message& message, const Error& denied) {
  const Member* const handler = handler_of(kJoinAction);
  const bool invited = room_.state.head.find_invited(message.identity) != nullptr;
  if (handler == nullptr || invited) return room_.refuse(message, denied, room_.gate.rule(message));
  ask(*handler, message, kJoinAction, nullptr);
}

void Calls::ask(const Member& handler, const bus::Message& message, std::string action,
                Value value) {
  const std::uint64_t id = ++last_id_;
  const auto* const method = std::get_if<bus::Execute>(&message.body);
  room_.send(message.from, bus::Provisional{.request = bus::request_of(message.body)});
  room_.send(handler.session,
             bus::Asked{.question = id,
                        .action = std::move(action),
                        .by = message.identity,
                        .value = std::move(value),
                        .deadline_ms = method != nullptr ? method->deadline_ms : 0});
  Handle timeout = room_.jobs.after(kAskedFor, [this, id] {
    if (const auto call = pending_.extract(id))
      room_.refuse(call.mapped().request, Error(Code::kTimeout, "the owner of " + room_.url() +
                                                                    " did not answer in time"));
  });
  pending_.emplace(id, Call{message, handler.id, std::move(timeout)});
}

std::optional<bus::Message> Calls::answer(const bus::Message& message, const bus::Answer& answer) {
  const Member* const member = room_.subscribers.find(message.from);
  const auto found = pending_.find(answer.question);
  if (member == nullptr || found == pending_.end() || found->second.handler != member->id)
    return std::nullopt;
  bus::Message request = std::move(pending_.extract(found).mapped().request);
  if (!answer.ok) {
    room_.refuse(request, Error(answer.code, answer.reason, answer.message));
  } else if (std::holds_alternative<bus::Subscribe>(request.body)) {
    return request;
  } else {
    room_.send(request.from,
               bus::ValueReply{.request = bus::request_of(request.body), .value = answer.value});
  }
  return std::nullopt;
}

void Calls::remove_handler(stored::MemberId id) {
  if (handlers_.erase(id) != 0) fail_calls_to(id);
}

void Calls::drop_former_owners() {
  for (const stored::MemberId id : handlers_)
    if (!is_owner(*room_.subscribers.find(id))) fail_calls_to(id);
}

void Calls::fail_calls_to(stored::MemberId handler) {
  std::erase_if(pending_, [&](const auto& entry) {
    const Call& call = entry.second;
    if (call.handler != handler) return false;
    room_.refuse(call.request, Error(Code::kUnavailable, "handler_gone",
                                     room_.url() + ": the session that was handling the request "
                                                   "has left, or no longer owns the object"));
    return true;
  });
}

void Calls::abort() {
  handlers_.clear();
  for (const auto& [id, call] : std::exchange(pending_, {}))
    room_.subscribers.send(
        call.request.from,
        bus::Refused{.request = bus::request_of(call.request.body),
                     .code = Code::kUnavailable,
                     .reason = "handler_gone",
                     .message = room_.url() +
                                ": the session that was handling the request has unsubscribed"});
}

}  // namespace syncline::room
