#include "access/decide.hpp"

#include <algorithm>

#include "access/standing.hpp"
#include "base/glob.hpp"

namespace syncline::access {
namespace {

/// What a grant of `reader` leaves of an object's rules.
constexpr ActionSet kReaderActions{Action::kRead, Action::kSubscribe, Action::kPresence,
                                   Action::kHistory};

Decision answer(const Rules& rules, const Subject& subject, Action action, std::string_view method,
                const Circumstances& now) {
  if (now.hub != nullptr) {
    const Rules& own = now.hub->rules();
    const auto narrowed = Standing(own, rules, subject, now).decide(action, method);
    if (narrowed && own.rules()[*narrowed].effect == Effect::kDeny)
      return {false, "hub: " + own.name_of(*narrowed)};
  }
  const auto rule = Standing(rules, rules, subject, now).decide(action, method);
  if (!rule && action == Action::kHistory && subject.grant != Role::kReader)
    return answer(rules, subject, Action::kAdminister, {}, now);
  if (!rule) return {false, "default"};
  return {rules.rules()[*rule].effect == Effect::kAllow, rules.name_of(*rule)};
}

}  // namespace

bool Standing::may_hold(const Rule& rule) const {
  return !rule.when || rule.when_reads_data() || rule.when->holds(now_, subject_);
}

Standing::Match Standing::match(const Rule& rule, Action action) const {
  if (!may_hold(rule)) return Match::kNo;
  // Where rules name roles, removing a member must also end its rights as a creator.
  const auto is_outsider = [&] {
    return action == Action::kChange && rule.effect == Effect::kAllow && !may_subscribe() &&
           rules_.names_member();
  };
  bool creator = false;
  for (const Who& who : rule.who) {
    if (who.kind == Who::Kind::kCreator && is_outsider()) continue;
    if (who.kind == Who::Kind::kCreator || who.kind == Who::Kind::kAt) {
      creator = !is_anonymous(subject_.identity);
    } else if (is(who, action)) {
      return Match::kYes;
    }
  }
  return creator ? Match::kCreator : Match::kNo;
}

bool Standing::matches_self(const Rule& rule) const {
  return rule.asks(Who::Kind::kSelf) && !is_anonymous(subject_.identity) && may_hold(rule);
}

bool Standing::overrides(const Rules& rules, std::size_t index, std::size_t other) {
  if (rules.combine() == Combine::kFirstApplicable) return index < other;
  return (rules.combine() == Combine::kAllowOverrides) ==
         (rules.rules()[index].effect == Effect::kAllow);
}

std::optional<std::size_t> Standing::opening_part(std::optional<std::size_t> whole,
                                                  Action action) const {
  for (std::size_t i = 0; i < rules_.rules().size(); ++i) {
    const Rule& rule = rules_.rules()[i];
    if (rule.reads_part() && rule.effect == Effect::kAllow &&
        (!whole || overrides(rules_, i, *whole)) &&
        (match(rule, action) != Match::kNo || matches_self(rule)))
      return i;
  }
  return std::nullopt;
}

bool Standing::is(const Who& who, Action action) const {
  const auto among = [&](const std::vector<std::string>& names) {
    return std::find(names.begin(), names.end(), who.text) != names.end() ||
           (now_.hub != nullptr && now_.hub->has(who, subject_.identity));
  };
  switch (who.kind) {
    case Who::Kind::kAnyone:
      return true;
    case Who::Kind::kOwner:
      return subject_.owner;
    case Who::Kind::kCreator:
    case Who::Kind::kSelf:
    case Who::Kind::kAt:
      return false;
    case Who::Kind::kSubscriber:
      return action != Action::kSubscribe && may_subscribe();
    case Who::Kind::kInvited:
      return subject_.invited;
    case Who::Kind::kMember:
      return who.text == subject_.member_role ||
             std::ranges::count(subject_.group_roles, who.text) > 0;
    case Who::Kind::kUnnamed:
      return is_anonymous(subject_.identity);
    case Who::Kind::kIdentity:
      return glob_match(who.text, subject_.identity);
    case Who::Kind::kGroup:
      return among(subject_.groups);
    case Who::Kind::kRole:
      return among(subject_.roles);
  }
  return false;
}

bool Standing::may_subscribe() const {
  if (!may_subscribe_)
    may_subscribe_ = answer(object_, subject_, Action::kSubscribe, {}, now_).allow;
  return *may_subscribe_;
}

std::optional<std::size_t> Standing::decide(Action action, std::string_view method) const {
  const auto decide_as = [&](Action asked) {
    return deciding(rules_, [&](std::size_t i) {
      const Rule& rule = rules_.rules()[i];
      if (!rule.actions.contains(asked) || !rule.everywhere() || rule.when_reads_data())
        return false;
      if (asked == Action::kExecute && !rule.methods.empty() &&
          std::find(rule.methods.begin(), rule.methods.end(), method) == rule.methods.end())
        return false;
      return match(rule, action) == Match::kYes;
    });
  };
  if (action != Action::kRead && action != Action::kSubscribe && action != Action::kHistory)
    return decide_as(action);
  std::optional<std::size_t> read = decide_as(Action::kRead);
  const auto is_denied = [&] { return read && rules_.rules()[*read].effect == Effect::kDeny; };
  if (!read || is_denied())
    if (const auto part = opening_part(read, action)) read = part;
  // The other two show the content as well.
  return action == Action::kRead || is_denied() ? read : decide_as(action);
}

Decision decide(const Rules& rules, const Subject& subject, Action action, std::string_view method,
                const Circumstances& now) {
  switch (subject.grant) {
    case Role::kNone:
      return {false, "grant"};
    case Role::kAdmin:
      return {true, "grant"};
    case Role::kReader:
      if (!kReaderActions.contains(action)) return {false, "grant"};
      return answer(rules, subject, action, method, now);
    case Role::kWriter:
      return answer(rules, subject, action, method, now);
    case Role::kOwner: {
      Subject as_owner = subject;
      as_owner.owner = true;
      return answer(rules, as_owner, action, method, now);
    }
  }
  return {false, "default"};
}

std::string explain(const Decision& decision, const Subject& subject, std::string_view action,
                    std::string_view object) {
  std::string out = is_anonymous(subject.identity) ? "an anonymous session" : subject.identity;
  out += decision.allow ? " may " : " may not ";
  out += action;
  out += " ";
  out += object;
  if (decision.rule == "default") return out + ": no rule of the object allows it";
  if (decision.rule == kHiddenParts) return out + ": its rules hide a part of it";
  if (decision.rule == "grant")
    return out + ": its token grants " + std::string(name(subject.grant)) + " there";
  return out + (decision.allow ? ": allowed by " : ": denied by ") + decision.rule;
}

}  // namespace syncline::access
