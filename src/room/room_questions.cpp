// Questions to the owner: methods that are carried out, and subscriptions that the rules leave
// open.
//
// The room only passes them on: to the newest session of the owner that said it handles them. Each
// request gets one answer: the owner's, or an error when nobody is there, goes away, or is silent.
#include <utility>

#include "room/room.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

constexpr const char* kSubscribe = "subscribe";

}  // namespace

void Room::handle(const bus::Message& message, const bus::HandleActions& request) {
  Member* member = subscribers_.find(message.from);
  if (member == nullptr) return refuse(message, unsubscribed(url()));
  if (request.actions.size() > kHandled)
    return refuse(message, Error(Code::kTooLarge, "a session can handle at most " +
                                                      std::to_string(kHandled) + " actions"));
  member->handles = {request.actions.begin(), request.actions.end()};
  // Also with none left: it may have been asked something.
  handlers_.insert(member->id);
  if (request.request != 0) say(message.from, bus::Done{.request = request.request});
}

const Member* Room::handler_of(const std::string& action) const {
  // The newest has the largest id.
  for (auto each = handlers_.rbegin(); each != handlers_.rend(); ++each) {
    const Member& member = *subscribers_.find(*each);
    if (member.handles.contains(action) &&
        state_.head.subject(member.identity, member.token.get()).acts_as_owner())
      return &member;
  }
  return nullptr;
}

void Room::execute(const bus::Message& message, const bus::Execute& request) {
  std::string action = "execute:" + request.method;
  const Member* handler = handler_of(action);
  if (handler == nullptr)
    return refuse(message,
                  Error(Code::kUnavailable, "no_handler",
                        "the owner of " + url() + " has no connected handler for the method \"" +
                            request.method + "\""));
  ask(*handler, message, std::move(action), request.parameters);
}

/// Somebody would like to subscribe whom only an invitation could let in.
void Room::knock(const bus::Message& message, const Error& denied) {
  const Member* handler = handler_of(kSubscribe);
  const bool invited = state_.head.find_invited(message.identity) != nullptr;
  if (handler == nullptr || invited) return refuse(message, denied, gate_.rule(message));
  ask(*handler, message, kSubscribe, nullptr);
}

void Room::ask(const Member& handler, const bus::Message& message, std::string action,
               Value value) {
  const std::uint64_t id = ++last_question_;
  say(message.from, bus::Provisional{.request = bus::request_of(message.body)});
  say(handler.session,
      bus::Asked{
          .question = id, .action = action, .by = message.identity, .value = std::move(value)});
  Handle timeout = after(kAskedFor, [this, id] {
    if (const auto question = close_question(id))
      refuse(question->request,
             Error(Code::kTimeout, "the owner of " + url() + " did not answer in time"));
  });
  questions_.emplace(id, Question{message, std::move(action), handler.id, std::move(timeout)});
}

std::optional<Room::Question> Room::close_question(std::uint64_t id) {
  auto node = questions_.extract(id);
  if (node.empty()) return std::nullopt;
  return std::move(node.mapped());
}

void Room::answer(const bus::Message& message, const bus::Answer& answer) {
  const Member* member = subscribers_.find(message.from);
  const auto found = questions_.find(answer.question);
  // Too late, or asked of somebody else.
  if (member == nullptr || found == questions_.end() || found->second.handler != member->id) return;
  const bus::Message request = close_question(answer.question)->request;
  if (!answer.ok) return refuse(request, Error(answer.code, answer.reason, answer.message));
  if (std::holds_alternative<bus::Subscribe>(request.body)) return admit(request);
  say(request.from,
      bus::ValueReply{.request = bus::request_of(request.body), .value = answer.value});
}

/// Being let in is being invited, so that it lasts.
void Room::admit(const bus::Message& message) {
  // Since the question was asked they may have been kicked, or denied by new rules.
  if (const Result<void> asks = gate_.ask(message); !asks.ok())
    return refuse(message, asks.error(), gate_.rule(message));
  const Result<void> listed = enlist({message.identity, state_.head.owner, false});
  if (!listed.ok()) return refuse(message, listed.error());
  log_head(state_.head.owner);
  rights_changed(message);
  subscribe(message, std::get<bus::Subscribe>(message.body));
}

void Room::give_up_questions(MemberId handler) {
  std::vector<std::uint64_t> open;
  for (const auto& [id, question] : questions_)
    if (question.handler == handler) open.push_back(id);
  for (const std::uint64_t id : open)
    refuse(close_question(id)->request, Error(Code::kUnavailable, "handler_gone",
                                              url() + ": the session that was handling the request "
                                                      "has left, or no longer owns the object"));
}

}  // namespace syncline::room
