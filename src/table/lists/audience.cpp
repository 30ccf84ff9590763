#include "table/lists/audience.hpp"

#include <algorithm>
#include <utility>

#include "access/standing.hpp"

namespace syncline::table {
namespace {

using WhoKind = access::Who::Kind;

constexpr const char* kAllCallers = "*";
/// They act as the owner of an object that has none.
constexpr const char* kCallersWithoutToken = "no token";

std::string identity_name(const std::string& identity) { return "identity:" + identity; }
std::string group_name(std::string_view group) {
  return std::string(access::kGroupPrefix).append(group);
}
std::string role_name(const std::string& role) { return "role:" + role; }

Audience without_duplicates(Audience names) {
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

/// The subjects of the rules that allow `action`, whatever their paths and conditions.
std::vector<const access::Who*> allowed_subjects(const access::Rules& rules,
                                                 access::Action action) {
  std::vector<const access::Who*> subjects;
  for (const access::Rule& rule : rules.rules())
    if (rule.effect == access::Effect::kAllow && rule.actions.contains(action))
      for (const access::Who& who : rule.who) subjects.push_back(&who);
  return subjects;
}

/// The same for reading, with `subscriber` resolved. The hub's rules can only deny.
std::vector<const access::Who*> possible_readers(const access::Rules& rules) {
  const auto is_subscriber = [](const access::Who* who) {
    return who->kind == WhoKind::kSubscriber;
  };
  std::vector<const access::Who*> readers = allowed_subjects(rules, access::Action::kRead);
  if (std::erase_if(readers, is_subscriber) > 0)
    for (const access::Who* const who : allowed_subjects(rules, access::Action::kSubscribe))
      if (!is_subscriber(who)) readers.push_back(who);
  return readers;
}

bool might_be(const access::Standing& standing, const access::Who& who) {
  return who.kind == WhoKind::kCreator || who.kind == WhoKind::kSelf || who.kind == WhoKind::kAt ||
         who.kind == WhoKind::kSubscriber ||
         standing.is(who.kind == WhoKind::kMember ? access::Who{WhoKind::kInvited, {}} : who,
                     access::Action::kRead);
}

bool has_timed_read_rule(const access::Rules& rules, const access::Standing& standing) {
  return std::ranges::any_of(rules.rules(), [&](const access::Rule& rule) {
    return rule.when && rule.when->depends_on_time() &&
           (rule.actions.contains(access::Action::kRead) ||
            rule.actions.contains(access::Action::kSubscribe)) &&
           std::ranges::any_of(rule.who,
                               [&](const access::Who& who) { return might_be(standing, who); });
  });
}

}  // namespace

Audience audience_of(const stored::Head& head) {
  Audience names;
  bool has_invited = false;
  for (const access::Who* const who : possible_readers(head.rules)) {
    if (who->kind == WhoKind::kOwner)
      names.push_back(access::is_anonymous(head.owner) ? kCallersWithoutToken
                                                       : identity_name(head.owner));
    else if (who->kind == WhoKind::kInvited || who->kind == WhoKind::kMember)
      has_invited = true;
    else if (who->kind == WhoKind::kGroup)
      names.push_back(group_name(who->text));
    else if (who->kind == WhoKind::kRole)
      names.push_back(role_name(who->text));
    else if (who->kind == WhoKind::kIdentity && who->text.find('*') == std::string::npos)
      names.push_back(identity_name(who->text));
    else
      return {kAllCallers};
  }
  if (has_invited)
    for (const stored::Invited& one : head.all_invited())
      names.push_back(access::is_group(one.identity) ? one.identity : identity_name(one.identity));
  return without_duplicates(std::move(names));
}

Audience audience_of(const ListCaller& caller) {
  Audience names{kAllCallers, identity_name(caller.identity)};
  if (caller.token == nullptr) {
    names.emplace_back(kCallersWithoutToken);
  } else {
    for (const std::string& group : caller.token->groups) names.push_back(group_name(group));
    for (const std::string& role : caller.token->roles) names.push_back(role_name(role));
  }
  if (const access::Policy* const policy = caller.policy) {
    for (const std::string_view group : policy->groups_of(caller.identity))
      names.push_back(group_name(group));
    for (const auto& [role, members] : policy->roles())
      if (policy->has({WhoKind::kRole, role}, caller.identity)) names.push_back(role_name(role));
  }
  return without_duplicates(std::move(names));
}

bool reads_by_time(const stored::Head& head, const ListCaller& caller) {
  if (head.deleted_ms || !head.rules.depends_on_time()) return false;
  access::Subject subject = head.subject(caller.identity, caller.token, caller.policy);
  if (subject.grant == access::Role::kNone || subject.grant == access::Role::kAdmin) return false;
  subject.owner = subject.acts_as_owner();
  const access::Circumstances any_time{.hub = caller.policy};
  const access::Standing standing(head.rules, head.rules, subject, any_time);
  return has_timed_read_rule(head.rules, standing) &&
         std::ranges::any_of(possible_readers(head.rules),
                             [&](const access::Who* who) { return might_be(standing, *who); });
}

bool policy_reads_by_time(const ListCaller& caller) {
  if (caller.policy == nullptr) return false;
  access::Subject subject{.identity = caller.identity, .owner = true, .invited = true};
  if (caller.token != nullptr) {
    subject.groups = caller.token->groups;
    subject.roles = caller.token->roles;
  }
  const access::Rules& rules = caller.policy->rules();
  const access::Circumstances any_time{.hub = caller.policy};
  return has_timed_read_rule(rules, access::Standing(rules, rules, subject, any_time));
}

}  // namespace syncline::table
