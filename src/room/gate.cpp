#include "room/gate.hpp"

#include <algorithm>
#include <type_traits>

#include "access/may_write.hpp"
#include "bus/files.hpp"
#include "bus/grants.hpp"
#include "bus/maintenance.hpp"
#include "room/members/people.hpp"

namespace syncline::room {
namespace {

bool is_leaving(const bus::Message& message) {
  const auto* const change = std::get_if<bus::SetMember>(&message.body);
  if (change == nullptr || !change->remove) return false;
  const Result<std::string> identity = bus::identity_url(change->identity);
  return identity.ok() && *identity == message.identity;
}

}  // namespace

Result<void> seen(const bus::Message& message) {
  const access::Role role = access::role_on(message.token.get(), message.to);
  const bool creates = std::holds_alternative<bus::Create>(message.body);
  if (creates && role < access::Role::kWriter)
    return Error(Code::kDenied, "denied",
                 message.identity + " may not create " + message.to + ": its token grants " +
                     std::string(access::name(role)) + " there");
  if (role == access::Role::kNone) return missing(message.to);
  return {};
}

std::string rule_of_unseen(const bus::Message& message) {
  return std::string(std::holds_alternative<bus::Create>(message.body) ? "" : bus::kGrantRule);
}

Error missing(const std::string& url) { return {Code::kNotFound, "there is no object at " + url}; }

Error unsubscribed(const std::string& url) {
  return {Code::kUnavailable, "unsubscribed",
          "this session is not subscribed to " + url + ": subscribe again"};
}

Error shutting_down() { return {Code::kUnavailable, "shutdown", "the hub is shutting down"}; }

RoomGate::Question RoomGate::file_question(const std::string& op) {
  using namespace bus::file_op;
  if (op == kAbort) return {.free = true};
  if (op == kDelete) return {.write = true, .action = access::Action::kDeleteFile};
  if (op == kList) return {.action = access::Action::kAdminister};
  if (op == kDescribe || op == kRead)
    return {.action = access::Action::kRead, .or_subscribe = true};
  if (op == kBegin || op == kAttach || op == kWrite || op == kFinish)
    return {.write = true, .action = access::Action::kChange};
  return {.known = false};
}

RoomGate::Question RoomGate::question(const bus::Message& message) {
  using access::Action;
  return std::visit(
      [&message](const auto& body) -> Question {
        using M = std::decay_t<decltype(body)>;
        // Leaving, declining, flow control and a new token need no right; creating what exists is
        // answered by the room with a conflict.
        if constexpr (std::is_same_v<M, bus::Create> || std::is_same_v<M, bus::Unsubscribe> ||
                      std::is_same_v<M, bus::Decline> || std::is_same_v<M, bus::Heard> ||
                      std::is_same_v<M, bus::Flow> || std::is_same_v<M, bus::Hello>)
          return {.free = true};
        else if constexpr (std::is_same_v<M, bus::TakeOver>)
          return {.offered = true};
        else if constexpr (std::is_same_v<M, bus::Transfer>)
          return {.action = body.at_once ? Action::kAdminister : Action::kTransfer};
        else if constexpr (std::is_same_v<M, bus::Invite>)
          return {.action = Action::kInvite};
        else if constexpr (std::is_same_v<M, bus::Subscribe> || std::is_same_v<M, bus::Update> ||
                           std::is_same_v<M, bus::HandleActions> ||
                           std::is_same_v<M, bus::Answer> || std::is_same_v<M, bus::Lacks> ||
                           std::is_same_v<M, bus::IdMapRequest>)
          return {.action = Action::kSubscribe};
        else if constexpr (std::is_same_v<M, bus::Presence>)
          return {.action = Action::kPresence};
        else if constexpr (std::is_same_v<M, bus::Event>)
          return {.action = Action::kEvent};
        else if constexpr (std::is_same_v<M, bus::Read> || std::is_same_v<M, bus::Describe> ||
                           std::is_same_v<M, bus::Inspect>)
          return {.action = Action::kRead};
        else if constexpr (std::is_same_v<M, bus::Edit>)
          return {.write = true, .action = Action::kChange};
        else if constexpr (std::is_same_v<M, bus::History>)
          return {.action = Action::kHistory};
        else if constexpr (std::is_same_v<M, bus::File>)
          return file_question(body.op);
        else if constexpr (std::is_same_v<M, bus::Maintain>)
          return {.free = bus::is_for_operators(message.body), .action = Action::kAdminister};
        else if constexpr (std::is_same_v<M, bus::Delete>)
          return {.action = Action::kDelete};
        else if constexpr (std::is_same_v<M, bus::Execute>)
          return {.action = Action::kExecute, .method = body.method};
        else if constexpr (std::is_same_v<M, bus::SetAccess> || std::is_same_v<M, bus::Kick> ||
                           std::is_same_v<M, bus::Compact> || std::is_same_v<M, bus::SetSchema> ||
                           std::is_same_v<M, bus::SetMember>)
          return {.action = Action::kAdminister};
        else
          return {.known = false};
      },
      message.body);
}

access::Circumstances RoomGate::circumstances() const {
  return head_.circumstances(clock_.wall_ms(), policy_);
}

access::WriteVerdict RoomGate::write_verdict(const std::string& identity,
                                             const access::Token* token) const {
  return access::decide_writes(head_.rules, head_.subject(identity, token, policy_),
                               circumstances());
}

bool RoomGate::may(access::Action action, const std::string& identity,
                   const access::Token* token) const {
  return access::decide(head_.rules, head_.subject(identity, token, policy_), action, {},
                        circumstances())
      .allow;
}

std::shared_ptr<const access::Sight> RoomGate::sight(const std::string& identity,
                                                     const access::Token* token,
                                                     access::Selection selection) const {
  if (!selection && !head_.rules.reads_parts() && !(policy_ && policy_->rules().reads_parts()))
    return nullptr;
  return access::Sight::of(head_.rules, head_.subject(identity, token, policy_), circumstances(),
                           std::move(selection));
}

access::Decision RoomGate::decide(const bus::Message& message, const Question& asked) const {
  const access::Subject subject = head_.subject(message.identity, message.token.get(), policy_);
  const access::Circumstances now = circumstances();
  if (asked.offered) {
    // Again by the owner: the answer to the first time was lost.
    const bool to_them = head_.is_on_offer(now.now_ms) && head_.offered->to == subject.identity;
    if (subject.grant < access::Role::kWriter) return {false, "grant"};
    const bool theirs = !access::is_anonymous(head_.owner) && subject.identity == head_.owner;
    // An offer to oneself must not outlast the right to make it.
    if (to_them && !theirs && head_.offered->from == subject.identity)
      return access::decide(head_.rules, subject, access::Action::kTransfer, {}, now);
    return {theirs || to_them, "default"};
  }
  if (asked.action == access::Action::kDeleteFile)
    if (const auto ruled = access::file_deletion_rule(head_.rules, subject, now, asked.doc))
      return *ruled;
  if (asked.write) {
    // By path: the room judges what exactly.
    const access::WriteVerdict verdict = access::decide_writes(head_.rules, subject, now);
    if (asked.doc != nullptr && verdict.verdict == access::Verdict::kByPath)
      return access::decide_any_write(head_.rules, subject, now, *asked.doc);
    return {verdict.verdict != access::Verdict::kNone, verdict.rule};
  }
  access::Decision decision = access::decide(head_.rules, subject, asked.action, asked.method, now);
  if (asked.or_subscribe && !decision.allow &&
      may(access::Action::kSubscribe, message.identity, message.token.get()))
    decision.allow = true;
  // Past versions have no authorship to apply the rules with.
  if (decision.allow && asked.action == access::Action::kHistory &&
      sight(message.identity, message.token.get()))
    return {false, access::kHiddenParts};
  return decision;
}

Result<void> RoomGate::pass(const bus::Message& message) const {
  SYNCLINE_TRY(seen(message));
  return outputs_.stored() ? ask(message) : Result<void>();
}

Result<void> RoomGate::ask(const bus::Message& message) const {
  Result<void> judged = judge(message);
  return !judged.ok() && knocks(message) ? Result<void>() : judged;
}

bool RoomGate::knocks(const bus::Message& message) const {
  if (!std::holds_alternative<bus::Subscribe>(message.body) || message.plain ||
      access::is_anonymous(message.identity))
    return false;
  access::Subject guest = head_.subject(message.identity, message.token.get(), policy_);
  guest.invited = true;
  return access::decide(head_.rules, guest, access::Action::kSubscribe, {}, circumstances()).allow;
}

Result<void> RoomGate::judge(const bus::Message& message) const {
  return judge(message, question(message));
}

Result<void> RoomGate::judge_with_data(const bus::Message& message, const crdt::Doc& doc) const {
  Question asked = question(message);
  asked.doc = &doc;
  return judge(message, asked);
}

Result<void> RoomGate::judge_as_write(const bus::Message& message, const crdt::Doc& doc) const {
  return judge(message, {.write = true, .action = access::Action::kChange, .doc = &doc});
}

bool RoomGate::reads_data(const bus::Message& message) const {
  const bool writes_file =
      std::holds_alternative<bus::File>(message.body) && question(message).write;
  if (!writes_file && !std::holds_alternative<bus::History>(message.body)) return false;
  // A rule for `delete_file` may allow it to a sender that cannot write.
  if (question(message).action == access::Action::kDeleteFile && policy_ != nullptr &&
      std::ranges::any_of(policy_->rules().rules(), &access::Rule::reads_data))
    return true;
  const access::WriteVerdict verdict = write_verdict(message.identity, message.token.get());
  return verdict.by_path && verdict.by_path->reads_data();
}

bool RoomGate::may_delete_others_files(const bus::Message& message) const {
  const access::Subject subject = head_.subject(message.identity, message.token.get(), policy_);
  return access::decide_file_deletion(head_.rules, subject, circumstances(), nullptr).allow;
}

Result<void> RoomGate::judge_as_subscriber(const bus::Message& message) const {
  return judge(message, {.action = access::Action::kSubscribe});
}

Result<void> RoomGate::judge(const bus::Message& message, const Question& asked) const {
  if (!asked.known)
    return Error(
        Code::kMalformed, "unknown_message",
        "a room does not accept the message \"" + std::string(bus::name_of(message.body)) + "\"");
  // That an object was deleted is told by the room, once that is stored.
  if (asked.free || head_.deleted_ms) return {};
  if (!write_only_.empty() && message.from == write_only_ &&
      std::holds_alternative<bus::Update>(message.body))
    return {};
  const access::Decision decision = decide(message, asked);
  // The right `administer` cannot end a group's rights for one user either.
  if (decision.allow && is_leaving(message) && head_.find_invited(message.identity) == nullptr &&
      !head_.all_invited().groups_of(message.identity, message.token.get(), policy_).empty())
    return check_leaving(head_, message.identity, message.token.get(), policy_);
  if (decision.allow) return {};
  if (asked.write) ++counters_.updates_refused;
  if (const std::string* const why = head_.find_kicked(message.identity))
    return Error(
        Code::kDenied, "kicked",
        message.identity + " was kicked out of " + head_.url + (why->empty() ? "" : ": " + *why));
  if (is_leaving(message))
    return check_leaving(head_, message.identity, message.token.get(), policy_);
  if (asked.offered && decision.rule != "grant")
    return Error(Code::kDenied, "denied",
                 head_.url + " is not currently offered to " + message.identity);
  const std::string_view action = asked.offered                                 ? "take over"
                                  : asked.action == access::Action::kDeleteFile ? "delete files of"
                                  : asked.write                                 ? "write"
                                  : asked.action == access::Action::kEvent      ? "send events to"
                                  : asked.action == access::Action::kHistory
                                      ? "read the history of"
                                      : access::name(asked.action);
  std::string why = access::explain(
      decision, head_.subject(message.identity, message.token.get(), policy_), action, head_.url);
  if (asked.action == access::Action::kHistory && decision.rule == "default")
    why += "; it needs a rule for history or administer, or a grant of the role owner or admin";
  return Error(Code::kDenied, decision.rule == access::kHiddenParts ? kPartialRead : "denied", why);
}

std::string RoomGate::rule(const bus::Message& message) const {
  if (!seen(message).ok()) return rule_of_unseen(message);
  const Question asked = question(message);
  if (!asked.known || asked.free) return {};
  return decide(message, asked).rule;
}

}  // namespace syncline::room
