#include "room/inspection.hpp"

#include <utility>
#include <vector>

#include "access/login.hpp"
#include "bus/address.hpp"
#include "room/tuning.hpp"
#include "room/visible_hub_rules.hpp"

namespace syncline::room {
namespace {

Error invalid_argument(std::string_view field, const std::string& expected) {
  return {Code::kMalformed, "invalid field \"" + std::string(field) + "\": expected " + expected};
}

Result<std::string> text_argument(const Value& arguments, std::string_view field,
                                  std::string otherwise) {
  const Value* const value = arguments.find(field);
  if (value == nullptr) return otherwise;
  if (!value->is_string() || value->string().size() > kInspectTextBytes)
    return invalid_argument(field,
                            "a string of at most " + std::to_string(kInspectTextBytes) + " bytes");
  return value->string();
}

Result<std::vector<std::string>> names_argument(const Value& arguments, std::string_view field) {
  std::vector<std::string> names;
  const Value* const value = arguments.find(field);
  if (value == nullptr) return names;
  Error invalid =
      invalid_argument(field, "an array of at most " + std::to_string(kInspectNames) + " strings");
  if (!value->is_array() || value->items().size() > kInspectNames) return invalid;
  for (const Value& item : value->items()) {
    if (!item.is_string()) return invalid;
    names.push_back(item.string());
  }
  return names;
}

Result<access::Token> assumed_token(const Value& arguments) {
  SYNCLINE_TRY_ASSIGN(grant, text_argument(arguments, "grant", "writer"));
  SYNCLINE_TRY_ASSIGN(groups, names_argument(arguments, "groups"));
  SYNCLINE_TRY_ASSIGN(roles, names_argument(arguments, "roles"));
  const std::optional<access::Role> role = access::role_from(grant);
  if (!role) return invalid_argument("grant", "reader, writer, owner or admin");
  access::Token token{.grants = {}, .groups = std::move(groups), .roles = std::move(roles)};
  if (arguments.find("grant") != nullptr) token.grants.push_back({"**", *role});
  return token;
}

access::Subject inspected_subject(const stored::Head& head, const bus::Message& message,
                                  const Inspection& asked, const access::Policy* policy) {
  const std::string identity = asked.identity.value_or(message.identity);
  if (!asked.token && (identity == message.identity || !message.token))
    return head.subject(identity, message.token.get(), policy);
  // The hub does not know the token of another identity, but it may know its grants.
  access::Token token = asked.token.value_or(access::Token());
  if (token.grants.empty()) {
    const access::Login* const login = policy != nullptr ? policy->login() : nullptr;
    if (login != nullptr && login->has_grants())
      login->add_grants(identity, {}, token, *policy).or_throw();  // fails only with claims
    else
      token.grants.push_back({"**", access::Role::kWriter});
  }
  return head.subject(identity, &token, policy);
}

std::vector<std::string> inspected_actions(const Inspection& asked) {
  if (!asked.action.empty()) return {asked.action};
  std::vector<std::string> all;
  all.reserve(access::kActions);
  for (std::size_t i = 0; i < access::kActions; ++i)
    all.emplace_back(access::name(static_cast<access::Action>(i)));
  return all;
}

Value creator_of(const access::Target& target, const access::Authors& authors) {
  if (!target.exists || target.place.steps.empty()) return nullptr;
  const std::optional<std::string_view> author = authors.author_of(*target.place.steps.back().item);
  return author ? Value(std::string(*author)) : Value(nullptr);
}

}  // namespace

Result<Inspection> Inspection::parse(const bus::Inspect& request) {
  if (request.op == "subscribers") return Inspection{.topic = Topic::kSubscribers};
  if (request.op == "rules") return Inspection{.topic = Topic::kRules};
  if (request.op != "check")
    return invalid_argument("op", "subscribers, rules, hub_rules or check");
  const Value& arguments = request.arguments;
  if (!arguments.is_object()) return invalid_argument("arguments", "an object");
  SYNCLINE_TRY_ASSIGN(action_name, text_argument(arguments, "action", ""));
  SYNCLINE_TRY_ASSIGN(root_name, text_argument(arguments, "root", "data"));
  SYNCLINE_TRY_ASSIGN(pointer, text_argument(arguments, "path", ""));
  Inspection asked{.topic = Topic::kCheck,
                   .action = std::move(action_name),
                   .root = std::move(root_name),
                   .path = std::move(pointer)};
  if (arguments.find("identity") != nullptr) {
    SYNCLINE_TRY_ASSIGN(text, text_argument(arguments, "identity", ""));
    SYNCLINE_TRY_ASSIGN(canonical, bus::identity_url(text));
    asked.identity = std::move(canonical);
  }
  if (const Value* const value = arguments.find("value")) asked.value = *value;
  const auto has = [&](std::string_view field) { return arguments.find(field) != nullptr; };
  if (has("grant") || has("groups") || has("roles")) {
    SYNCLINE_TRY_ASSIGN(assumed, assumed_token(arguments));
    asked.token = std::move(assumed);
  }
  return asked;
}

Value list_subscribers(Subscribers& subscribers, const Presence* presence,
                       const std::string& caller, bool all) {
  Value::Array listed;
  for (const auto& [session, member] : subscribers) {
    if (listed.size() == kInspectSubscribers) break;
    if (!all && member.identity != caller) continue;
    const auto client = presence != nullptr ? presence->own_id(session) : std::nullopt;
    listed.push_back(
        Value::object({{"identity", member.identity},
                       {"protocol", member.plain ? "yjs" : "sync-api"},
                       {"may_write", std::string(access::name(member.verdict.verdict))},
                       {"congested", member.congested},
                       {"client", client ? Value(*client) : Value(nullptr)}}));
  }
  return Value::object(
      {{"count", subscribers.size()}, {"all", all}, {"subscribers", std::move(listed)}});
}

Result<Value> check_access(const stored::ObjectState& state, const access::Circumstances& now,
                           const bus::Message& message, const Inspection& asked,
                           const access::Target& target, bool reads_all) {
  const stored::Head& head = state.head;
  const access::Subject subject = inspected_subject(head, message, asked, now.hub);
  const bool kicked =
      subject.grant == access::Role::kNone && head.find_kicked(subject.identity) != nullptr;
  const std::string path = target.place.print();
  const std::string node = (path.empty() ? "the root" : path) + " of " + head.url;
  const VisibleHubRules hub_rules(head, message, now);
  Value::Array decisions;
  bool rules_below = false;
  const access::CheckedData data{state.doc.get(),
                                 asked.value ? access::Stored(*asked.value) : access::Stored()};
  for (const std::string& word : inspected_actions(asked)) {
    SYNCLINE_TRY_ASSIGN(actions, access::NamedActions::parse(word, "action"));
    access::Check result =
        access::check(head.rules, subject, now, actions, target, state.authorship, data);
    // The rules that decide about the caller itself are named in its errors too.
    if (asked.is_hypothetical(message.identity) && hub_rules.hides(result.decision.rule))
      result.decision.rule = kHiddenHubRule;
    std::erase_if(result.readings, [&](const auto& one) { return hub_rules.hides(one.rule); });
    rules_below = rules_below || result.rules_below || result.hides_below;
    const bool by_path = !(actions.actions & access::kWrite).empty() ||
                         (actions.actions.contains(access::Action::kRead) && !path.empty() &&
                          head.rules.reads_parts());
    const std::string text =
        kicked ? subject.identity + " was kicked out of " + head.url
               : access::explain(result.decision, subject, word, by_path ? node : head.url);
    decisions.push_back(Value::object({{"action", word},
                                       {"allow", result.decision.allow},
                                       {"rule", kicked ? "kicked" : result.decision.rule},
                                       {"message", text}}));
    if (!reads_all || result.readings.empty()) continue;
    Value::Array readings;
    for (const auto& reading : result.readings) readings.emplace_back(access::explain(reading));
    decisions.back().set("data", std::move(readings));
  }
  Value::Object groups;
  for (const auto& [group, is_member] : access::memberships(head.rules, subject, now))
    groups.emplace_back(group, is_member);
  return Value::object(
      {{"identity", subject.identity},
       {"grant", std::string(access::name(subject.grant))},
       {"owner", subject.acts_as_owner()},
       {"invited", subject.invited},
       {"member_role", subject.member_role.empty() ? Value() : Value(subject.member_role)},
       {"group_roles", Value::Array(subject.group_roles.begin(), subject.group_roles.end())},
       {"memberships", std::move(groups)},
       {"node", path},
       {"exists", target.exists},
       {"creator", creator_of(target, state.authorship)},
       {"rules_below", rules_below},
       {"decisions", std::move(decisions)}});
}

}  // namespace syncline::room
