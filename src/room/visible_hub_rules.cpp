#include "room/visible_hub_rules.hpp"

#include <algorithm>
#include <utility>

#include "access/standing.hpp"
#include "encoding/json.hpp"

namespace syncline::room {
namespace {

/// Whether `token` has its role on `url` for all objects, and so belongs to no tenant.
bool is_hub_wide(const access::Token* token, const std::string& url) {
  if (token == nullptr) return true;
  const access::Role role = access::role_on(token, url);
  return std::ranges::any_of(token->grants, [role](const access::Grant& grant) {
    return grant.role == role && grant.object == "**";
  });
}

bool names_others(const access::Rule& rule, const access::Standing& caller) {
  using Kind = access::Who::Kind;
  const auto is_other = [&](const access::Who& who) {
    return (who.kind == Kind::kIdentity || who.kind == Kind::kGroup || who.kind == Kind::kRole) &&
           !caller.is(who, access::Action::kRead);
  };
  // A condition can name a domain, or compare a value with an identity.
  const std::string when = rule.when ? encoding::write_json(rule.when->print()) : "";
  return std::ranges::any_of(rule.who, is_other) || when.find("\"domain\":") != std::string::npos ||
         when.find("hyperty:") != std::string::npos;
}

}  // namespace

VisibleHubRules::VisibleHubRules(const stored::Head& head, const bus::Message& message,
                                 const access::Circumstances& now)
    : policy_(now.hub) {
  if (policy_ == nullptr || is_hub_wide(message.token.get(), head.url)) return;
  const access::Rules& rules = policy_->rules();
  const access::Subject subject = head.subject(message.identity, message.token.get(), policy_);
  const access::Standing caller(rules, head.rules, subject, now);
  for (std::size_t i = 0; i < rules.rules().size(); ++i)
    if (names_others(rules.rules()[i], caller)) hidden_.insert("hub: " + rules.name_of(i));
}

Value VisibleHubRules::expand() const {
  Value set = policy_ != nullptr ? policy_->rules().expand() : access::Policy().rules().expand();
  Value::Array rules = set.find("rules")->items();
  std::erase_if(rules,
                [this](const Value& rule) { return hides("hub: " + rule["name"].string()); });
  set.set("rules", std::move(rules));
  return set;
}

}  // namespace syncline::room
