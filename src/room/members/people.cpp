#include "room/members/people.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "access/decide.hpp"
#include "access/policy.hpp"
#include "access/tuning.hpp"
#include "access/warnings.hpp"
#include "bus/address.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"
#include "room/creation.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

using ChangedRights = PeopleChange::Rights;

/// Parses an identity that is not anonymous. `action` completes "anonymous sessions cannot".
Result<std::string> named_identity(const std::string& text, const char* action) {
  if (access::is_group(text))
    return Error(Code::kMalformed, std::string("a group cannot ") + action +
                                       "; it can only be set as a member, or removed");
  SYNCLINE_TRY_ASSIGN(identity, bus::identity_url(text));
  if (access::is_anonymous(identity))
    return Error(Code::kMalformed, std::string("anonymous sessions cannot ") + action);
  return identity;
}

void withdraw(PeopleChange& change, const std::string& identity, Notice notice) {
  change.changed = true;
  change.notices.push_back({identity, std::move(notice), true});
}

void withdraw_offer(stored::Head& head, PeopleChange& change) {
  if (const std::optional<stored::Offered> offered = std::exchange(head.offered, std::nullopt))
    withdraw(change, offered->to, bus::Offer{.url = head.url});
}

/// Withdraws an offer from or to `identity`.
void withdraw_offer_of(stored::Head& head, PeopleChange& change, const std::string& identity) {
  if (head.offered && (head.offered->to == identity || head.offered->from == identity))
    withdraw_offer(head, change);
}

/// For a change of rights. Only the former rights may have allowed the offer.
void withdraw_others_offer(stored::Head& head, PeopleChange& change, const Requester& by) {
  if (head.offered && head.offered->from != head.owner && head.offered->from != by.identity)
    withdraw_offer(head, change);
}

void withdraw_invitation(stored::Head& head, PeopleChange& change, const std::string& identity) {
  head.invited.erase(identity);
  withdraw(change, identity, bus::Invitation{.url = head.url});
}

/// Removes the notice that `by` has declined `what`, if there is one.
void withdraw_decline(stored::Head& head, PeopleChange& change, std::string_view what,
                      std::string_view by) {
  const auto found = std::ranges::find_if(
      head.declined, [&](const stored::Declined& one) { return one.what == what && one.by == by; });
  if (found == head.declined.end()) return;
  withdraw(change, found->to, head.told(*found));
  head.declined.erase(found);
}

/// The old owner stays among the invited, unless they `leave`.
Result<PeopleChange> give_to(stored::Head& head, const std::string& identity, bool leave) {
  PeopleChange change{.changed = true, .rights = ChangedRights::kAfterReply};
  const bool owned = !access::is_anonymous(head.owner);
  if (owned && !leave) SYNCLINE_TRY(add_invited(head, {head.owner, identity, false}));
  head.leave_parent();
  if (owned && leave) withdraw_invitation(head, change, head.owner);
  head.owner = identity;
  head.kicked.erase(identity);
  ++head.epoch;
  withdraw_offer(head, change);
  return change;
}

Result<PeopleChange> invite(stored::Head& head, const Requester& by, const std::string& identity) {
  SYNCLINE_TRY(add_invited(head, {identity, by.identity, true}));
  // The rules may name the invited.
  PeopleChange change{.changed = true, .rights = ChangedRights::kBeforeReply};
  withdraw_decline(head, change, bus::kInvitation, identity);
  change.notices.push_back({identity, bus::Invitation{.url = head.url, .from = by.identity}});
  return change;
}

bool is_known_role(const std::string& role, const access::Rules& rules,
                   const access::Policy* policy) {
  return role == "viewer" || rules.names_member(role) ||
         (policy != nullptr && policy->rules().names_member(role));
}

/// Returns an empty name for null. The preset's roles need no rule, so that an object can get its
/// members before it gets the preset.
Result<std::string> read_role(const Value& role, const stored::Head& head,
                              const access::Policy* policy) {
  if (role.is_null()) return std::string();
  if (!role.is_string())
    return Error(Code::kMalformed,
                 "invalid role " + encoding::write_json_short(role) + ": expected a name or null");
  const std::string& name = role.string();
  SYNCLINE_TRY(access::check_member_role(name));
  if (name == "editor" || is_known_role(name, head.rules, policy)) return name;
  return Error(Code::kMalformed,
               "unknown role \"" + name +
                   "\": use editor or viewer, or first set rules that name member:" + name);
}

PeopleChange remove_member(stored::Head& head, const std::string& identity) {
  if (head.find_invited(identity) == nullptr) return {};
  PeopleChange change{.rights = ChangedRights::kBeforeReply};
  head.leave_parent();
  withdraw_offer_of(head, change, identity);
  withdraw_invitation(head, change, identity);
  ++head.epoch;
  return change;
}

Result<PeopleChange> set_group(stored::Head& head, const Requester& by,
                               const bus::SetMember& request) {
  const std::string& group = request.identity;
  if (group == access::kGroupPrefix || group.size() > access::kRuleTextBytesMax ||
      !encoding::is_utf8(group))
    return Error(Code::kMalformed, "invalid group: expected group:NAME, with at most " +
                                       std::to_string(access::kRuleTextBytesMax) +
                                       " bytes of UTF-8");
  const stored::Invited* const known = head.find_invited(group);
  if (request.remove) {
    if (known == nullptr) return PeopleChange();
    head.leave_parent();
    head.invited.erase(group);
  } else {
    SYNCLINE_TRY_ASSIGN(role, read_role(request.role, head, by.policy));
    if (known != nullptr && known->role == role) return PeopleChange();
    if (known == nullptr && head.all_invited().group_count() >= kMemberGroups)
      return Error(Code::kTooLarge, "an object can have at most " + std::to_string(kMemberGroups) +
                                        " groups as members");
    if (known == nullptr) SYNCLINE_TRY(stored::check_invited(head.all_invited(), head.url, 1));
    head.leave_parent();
    head.invited.set({group, by.identity, false, std::move(role)});
  }
  ++head.epoch;
  PeopleChange change{.changed = true, .rights = ChangedRights::kBeforeReply};
  withdraw_others_offer(head, change, by);
  return change;
}

/// The actions that rules of the object or the hub deny to `subject`.
access::ActionSet denied_to(const access::Who& subject, const stored::Head& head,
                            const access::Policy* policy) {
  access::ActionSet denied;
  const auto add = [&](const access::Rules& rules) {
    for (const access::Rule& rule : rules.rules())
      if (rule.effect == access::Effect::kDeny && std::ranges::count(rule.who, subject) > 0)
        denied.add(rule.actions);
  };
  add(head.rules);
  if (policy != nullptr) add(policy->rules());
  return denied;
}

/// Whether a rule denies something to the member's role that it might be allowed without its entry.
bool would_gain_rights(const stored::Invited& member, const stored::Head& head,
                       const access::Policy* policy) {
  using enum access::Who::Kind;
  const access::ActionSet denied = denied_to({kMember, member.role}, head, policy);
  const auto needs_no_entry = [&head](const access::Who& who) {
    if (who.kind == kInvited || who.kind == kMember) return head.invited.group_count() > 0;
    return who.kind != kOwner;
  };
  return std::ranges::any_of(head.rules.rules(), [&](const access::Rule& rule) {
    return rule.effect == access::Effect::kAllow && !(rule.actions & denied).empty() &&
           std::ranges::any_of(rule.who, needs_no_entry);
  });
}

}  // namespace

Result<void> check_leaving(const stored::Head& head, const std::string& identity,
                           const access::Token* token, const access::Policy* policy) {
  const auto denied = [&](const std::string& why) {
    return Error(Code::kDenied, "denied", identity + " may not leave " + head.url + ": " + why);
  };
  const stored::Invited* const member = head.find_invited(identity);
  if (member == nullptr) {
    const auto groups = head.all_invited().groups_of(identity, token, policy);
    return denied(groups.empty() ? "it is not a member"
                                 : "it is a member only through " + groups.front()->identity);
  }
  if (head.parent)
    return denied("its members are those of " + head.parent->url + "; leave that object");
  if (!denied_to({access::Who::Kind::kMember, member->role}, head, policy).empty() ||
      !denied_to({access::Who::Kind::kInvited, {}}, head, policy).empty())
    return denied("a rule restricts it as a member; ask the owner to remove it");
  return {};
}

Result<void> add_invited(stored::Head& head, stored::Invited invited) {
  const stored::Invited* const known = head.find_invited(invited.identity);
  if (known == nullptr) SYNCLINE_TRY(stored::check_invited(head.all_invited(), head.url, 1));
  if (known != nullptr) invited.role = known->role;
  head.leave_parent();
  head.kicked.erase(invited.identity);
  head.invited.erase(invited.identity);
  head.invited.set(std::move(invited));
  return {};
}

std::optional<std::string> unknown_role_warning(const stored::Head& head,
                                                const access::Policy* policy) {
  std::set<std::string_view> seen{""};
  for (const stored::Invited& member : head.all_invited())
    if (seen.insert(member.role).second && !is_known_role(member.role, head.rules, policy))
      return "no rule names member:" + member.role + ", the role of " + member.identity +
             "; change that role, or set rules that name it" +
             (member.role == "editor" ? ", such as the preset \"members\"" : "");
  return std::nullopt;
}

void note_membership_change(stored::Head& head, const access::Policy* policy) {
  if (head.rules.names_member() || (policy != nullptr && policy->rules().names_member()))
    ++head.epoch;
}

Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Invite& request) {
  SYNCLINE_TRY_ASSIGN(identity, named_identity(request.identity, "be invited"));
  Result<PeopleChange> change = invite(head, by, identity);
  if (change.ok()) note_membership_change(head, by.policy);
  return change;
}

Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::SetMember& request) {
  if (access::is_group(request.identity)) return set_group(head, by, request);
  SYNCLINE_TRY_ASSIGN(identity, named_identity(request.identity, "be members"));
  if (request.remove) return remove_member(head, identity);
  SYNCLINE_TRY_ASSIGN(role, read_role(request.role, head, by.policy));
  const stored::Invited* const known = head.find_invited(identity);
  if (known != nullptr && known->role == role) return PeopleChange();
  // A member that could not subscribe learns of its new role only by an invitation.
  const bool has_access =
      known != nullptr &&
      access::decide(head.rules, head.subject(identity, nullptr, by.policy),
                     access::Action::kSubscribe, {}, head.circumstances(by.now_ms, by.policy))
          .allow;
  Result<PeopleChange> change =
      has_access ? PeopleChange{.changed = true, .rights = ChangedRights::kBeforeReply}
                 : invite(head, by, identity);
  if (!change.ok()) return change;
  head.leave_parent();
  stored::Invited member = *head.find_invited(identity);
  member.role = std::move(role);
  head.invited.set(std::move(member));
  // Only its former role may have allowed the offer.
  if (head.offered && head.offered->from == identity && identity != head.owner)
    withdraw_offer(head, *change);
  ++head.epoch;
  return change;
}

Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Kick& request) {
  SYNCLINE_TRY_ASSIGN(identity, named_identity(request.identity,
                                               access::is_group(request.identity)
                                                   ? "be kicked"
                                                   : "be kicked: change the access rules instead"));
  if (identity == head.owner)
    return Error(Code::kConflict, "owner",
                 identity + " owns " + head.url + ": transfer ownership first");
  if (head.all_kicked().size() >= kKicked || request.reason.size() > kReasonBytes)
    return Error(Code::kTooLarge, "an object can ban at most " + std::to_string(kKicked) +
                                      " identities, each with a reason of at most " +
                                      std::to_string(kReasonBytes) + " bytes");
  PeopleChange change{.rights = ChangedRights::kBeforeReply};
  head.leave_parent();
  withdraw_offer_of(head, change, identity);
  head.kicked.insert_or_assign(identity, request.reason);
  withdraw_invitation(head, change, identity);
  note_membership_change(head, by.policy);
  return change;
}

Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Transfer& request) {
  SYNCLINE_TRY(head.check_epoch(request.if_epoch));
  PeopleChange change;
  if (request.to.empty()) {
    withdraw_offer(head, change);
    return change;
  }
  SYNCLINE_TRY_ASSIGN(to, named_identity(request.to, "own objects"));
  if (to == head.owner) return change;
  if (request.at_once) return give_to(head, to, request.leave);
  if (head.is_on_offer(by.now_ms)) {
    if (head.offered->to != to)
      return Error(Code::kConflict, "pending",
                   head.url + " is already offered to " + head.offered->to +
                       ": withdraw that offer first, or wait for the answer");
    if (head.offered->leave == request.leave) return change;
  }
  // The parent's rights must not change the object while it is on offer.
  head.leave_parent();
  withdraw_offer(head, change);
  withdraw_decline(head, change, bus::kOwnership, to);
  head.offered = stored::Offered{to, by.identity, by.now_ms + kOfferedForMs, request.leave};
  change.changed = true;
  change.notices.push_back({to, head.offer()});
  return change;
}

Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::TakeOver& /*request*/) {
  if (by.identity == head.owner) return PeopleChange();
  return give_to(head, by.identity, head.offered->leave);
}

Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Decline& request) {
  if (request.reason.size() > kReasonBytes)
    return Error(Code::kTooLarge,
                 "a reason can have at most " + std::to_string(kReasonBytes) + " bytes");
  const bool ownership = request.what == bus::kOwnership;
  if (!ownership && request.what != bus::kInvitation)
    return Error(
        Code::kMalformed,
        "\"" + request.what + "\" cannot be declined: expected \"ownership\" or \"invitation\"");
  const stored::Invited* const invited = head.find_invited(by.identity);
  std::string asked_by;
  if (ownership && head.offered && head.offered->to == by.identity) asked_by = head.offered->from;
  if (!ownership && invited != nullptr && invited->pending) asked_by = invited->from;
  PeopleChange change;
  if (asked_by.empty()) return change;
  if (ownership) {
    withdraw_offer(head, change);
  } else if (would_gain_rights(*invited, head, by.policy)) {
    // The invitation ends, but the role stays.
    head.invited.set({by.identity, asked_by, false, invited->role});
    withdraw(change, by.identity, bus::Invitation{.url = head.url});
  } else {
    if (head.offered && head.offered->from == by.identity && by.identity != head.owner)
      withdraw_offer(head, change);
    withdraw_invitation(head, change, by.identity);
    change.rights = ChangedRights::kBeforeReply;
    note_membership_change(head, by.policy);
  }
  if (head.declined.size() >= kDeclined)
    withdraw_decline(head, change, head.declined.front().what, head.declined.front().by);
  head.declined.push_back({asked_by, request.what, by.identity, request.reason});
  change.notices.push_back({asked_by, head.told(head.declined.back())});
  return change;
}

Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Heard& request) {
  const auto is_theirs = [&](const stored::Declined& one) {
    return one.to == by.identity && one.what == request.what && one.by == request.by;
  };
  PeopleChange change;
  if (std::ranges::any_of(head.declined, is_theirs))
    withdraw_decline(head, change, request.what, request.by);
  return change;
}

Result<PeopleChange> change_rules(stored::Head& head, const Requester& by,
                                  const bus::SetAccess& request, const crdt::Doc& doc) {
  SYNCLINE_TRY(head.check_epoch(request.if_epoch));
  SYNCLINE_TRY_ASSIGN(rules, rules_for(request.access, head.owner));
  SYNCLINE_TRY(access::refuse(access::faults_of(rules)));
  SYNCLINE_TRY(access::refuse(access::index_faults_of(rules, doc)));
  head.leave_parent();
  head.rules = std::move(rules);
  access::log_warnings(head.url, head.rules, by.policy);
  ++head.epoch;
  PeopleChange change{.changed = true, .rights = ChangedRights::kAfterReply};
  withdraw_others_offer(head, change, by);
  return change;
}

}  // namespace syncline::room
