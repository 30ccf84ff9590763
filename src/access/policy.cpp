#include "access/policy.hpp"

#include <algorithm>

#include "access/tuning.hpp"
#include "base/glob.hpp"
#include "encoding/fields.hpp"
#include "encoding/json.hpp"

namespace syncline::access {
namespace {

Error malformed_policy(const std::string& where, const std::string& why) {
  return {Code::kMalformed, "policy: " + where + ": " + why};
}

}  // namespace

Policy::Policy()
    : rules_(Rules::parse(Value::object({{"rules", Value::Array{}}})).take_or_throw()) {}

Result<Policy::Members> Policy::parse_members(const Value& value, const std::string& what) {
  if (!value.is_object())
    return malformed_policy(what, R"(must be an object, {"NAME": ["hyperty://DOMAIN/NAME", ...]})");
  if (value.members().size() > kMemberListsMax)
    return malformed_policy(
        what, "has more than " + std::to_string(kMemberListsMax) + " names; merge some");
  Members out;
  for (const auto& [name, identities] : value.members()) {
    const std::string where = what + ", " + name;
    std::vector<Who> members;
    if (identities != Value(Value::Array{})) {  // Nobody is in it (any more).
      SYNCLINE_TRY_ASSIGN(read, parse_who(identities, where));
      members = std::move(read);
    }
    for (const Who& member : members)
      if (member.kind != Who::Kind::kIdentity)
        return malformed_policy(where, "members must be identities or globs of identities, got " +
                                           encoding::write_json_short(identities));
    out.emplace(name, std::move(members));
  }
  return out;
}

Result<Policy> Policy::parse(const Value& value) {
  SYNCLINE_TRY(encoding::check_fields(value, "policy", {"groups", "roles", "access"}));
  Policy out;
  for (const auto& [field, member] : value.members()) {
    if (field == "groups") {
      SYNCLINE_TRY_ASSIGN(groups, parse_members(member, field));
      out.groups_ = std::move(groups);
    } else if (field == "roles") {
      SYNCLINE_TRY_ASSIGN(roles, parse_members(member, field));
      out.roles_ = std::move(roles);
    } else {
      SYNCLINE_TRY_ASSIGN(rules, Rules::parse(member));
      // The file may be that of 0.7, where it meant version 1.
      if (const Rule* const rule = rules.find_version_dependent();
          rule != nullptr && member.find("version") == nullptr)
        return malformed_policy(
            field, "needs a version, because the effect of rule " + std::to_string(rule->number) +
                       R"( depends on it: add "version": 2, or 1 for its effect up to 0.7)");
      out.rules_ = std::move(rules);
    }
  }
  for (const auto& [group, members] : out.groups_)
    for (const Who& member : members) {
      if (member.text.find('*') == std::string::npos)
        out.groups_by_identity_.emplace(member.text, group);
      else
        out.groups_by_glob_.emplace_back(member.text, group);
    }
  return out;
}

std::vector<std::string_view> Policy::groups_of(std::string_view identity) const {
  std::vector<std::string_view> names;
  if (is_anonymous(identity)) return names;
  for (auto [at, end] = groups_by_identity_.equal_range(identity); at != end; ++at)
    names.emplace_back(at->second);
  for (const auto& [glob, group] : groups_by_glob_)
    if (glob_match(glob, identity)) names.emplace_back(group);
  return names;
}

bool Policy::has(const Who& named, std::string_view identity) const {
  if (is_anonymous(identity)) return false;
  const Members& lists = named.kind == Who::Kind::kGroup ? groups_ : roles_;
  const auto found = lists.find(named.text);
  return found != lists.end() && std::ranges::any_of(found->second, [&](const Who& member) {
           return glob_match(member.text, identity);
         });
}

}  // namespace syncline::access
