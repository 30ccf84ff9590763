#include "peer/object/role_change.hpp"

#include "peer/tuning.hpp"

namespace syncline::peer {

Error household_error(const std::string& url, const std::string& household) {
  return {Code::kConflict, "household",
          url + " has the members of its household: use the URL " + household};
}

Result<void> check_may_grant(const std::string& url, const Membership& membership,
                             const PublicKey& by, Role role) {
  if (membership.deleted()) return Error(Code::kGone, url + " was deleted");
  if (membership.is_child()) return household_error(url, membership.household());
  if (membership.role_of(by) != Role::kOwner)
    return Error(Code::kDenied, "only an owner of " + url + " can change its members");
  if (role == Role::kOwner && by != membership.founder())
    return Error(Code::kDenied, "only the founder of " + url + " can name or remove an owner");
  return {};
}

Result<void> check_role_change(const std::string& url, const Membership& membership,
                               const PublicKey& by, const PublicKey& member, Role role) {
  SYNCLINE_TRY(check_may_grant(url, membership, by, Role::kReader));
  if (member == membership.founder())
    return Error(Code::kConflict, "owner",
                 identity_of(member) + " is the founder of " + url + ", and stays its owner");
  const Role before = membership.role_of(member);
  if (before != role) SYNCLINE_TRY(check_may_grant(url, membership, by, std::max(before, role)));
  if (before == Role::kNone && role == Role::kNone && !membership.is_former(member))
    return Error(Code::kNotFound, identity_of(member) + " is not a member of " + url);
  if (before == Role::kNone && role != Role::kNone &&
      membership.members().size() >= tuning::kMembersMax)
    return Error(Code::kTooLarge,
                 "an object can have at most " + std::to_string(tuning::kMembersMax) + " members");
  return {};
}

Result<void> change_role(Author& author, const Ledger& ledger, const RoleChange& change,
                         FunctionRef<void(Entry)> add) {
  const auto& [member, role, ticket] = change;
  const Membership& membership = ledger.membership();
  const Role before = membership.role_of(member);
  SYNCLINE_TRY(check_role_change(author.url(), membership, author.key(), member, role));
  // Removing a former member again also ends the grants that this peer has not seen.
  if (before == role && role != Role::kNone && ticket == nullptr) return {};
  // A former co-owner may have passed the keys on, so its demotion starts with a removal.
  const bool removes = role == Role::kNone || (before == Role::kOwner && role < before);
  if (removes) add(author.revoke(ledger, member, Role::kReader));
  if (role == Role::kNone) return {};
  SYNCLINE_TRY_ASSIGN(grant, author.grant(membership, member, role, ticket));
  add(std::move(grant));
  if (role < before && !removes) add(author.revoke(ledger, member, Role::kWriter));
  return {};
}

}  // namespace syncline::peer
