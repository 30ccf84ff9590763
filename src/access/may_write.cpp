#include "access/may_write.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "access/identity_lists.hpp"
#include "access/standing.hpp"
#include "access/verdict.hpp"

namespace syncline::access {
namespace {

/// The writes that one path and one action of an allow rule permit.
struct PermittedWrites {
  const Rule& rule;
  /// Empty for a rule without paths.
  const Pattern& path;
  Action action;
};

/// Whether each node that `inner` names is at or below one that `outer` names.
bool encloses_pattern(const Pattern& outer, const Pattern& inner) {
  Pattern::Met met = outer.at_root();
  for (std::size_t i = 0; i < inner.fixed_steps() && met != 0 && !outer.names(met); ++i)
    met = outer.below(met, {.key = inner.keys()[i], .element = inner.is_wildcard(i)});
  return outer.names(met);
}

/// Whether the paths and actions of `deny` take in all of `writes`.
bool covers_writes(const Rule& deny, const PermittedWrites& writes) {
  const auto root_of = [](const Rule& rule) -> std::string_view {
    if (!rule.root.empty()) return rule.root;
    return rule.paths.empty() ? "*" : "data";
  };
  if (root_of(deny) != "*" && root_of(deny) != root_of(writes.rule)) return false;
  if (!deny.actions.contains(writes.action)) return false;
  const bool denies_all = (deny.actions & kWrite) == kWrite;
  // Changing a node includes adding and removing below it.
  if (deny.patterns.empty())
    return denies_all || writes.action != Action::kChange || writes.rule.patterns.empty();
  return std::ranges::any_of(deny.patterns, [&](const Pattern& path) {
    return path == writes.path || (denies_all && encloses_pattern(path, writes.path));
  });
}

/// The write rules of one set that concern a subject, given the object's data.
class CurrentRules {
 public:
  /// `object`: as for Standing. `rules` and `doc` must outlive it. `doc` may be null.
  CurrentRules(const Rules& rules, const Rules& object, const Subject& subject,
               const Circumstances& now, const crdt::Doc* doc)
      : rules_(rules), doc_(doc) {
    const Standing standing(rules, object, subject, now);
    for (std::size_t i = 0; i < rules.rules().size(); ++i) {
      const Rule& rule = rules.rules()[i];
      if ((rule.actions & kWrite).empty()) continue;
      const std::optional<bool> named = names(rule, standing, subject.identity);
      if (named == false) continue;
      const auto read = [&](const DataPointer& at) { return value_for(rule, at); };
      const std::optional<bool> holds =
          rule.when ? rule.when->outcome(now, subject, read) : std::optional(true);
      if (holds == false) continue;
      if (rule.effect == Effect::kAllow)
        allows_.push_back(i);
      else if (named.has_value() && holds.has_value())
        denies_.push_back(i);
    }
  }

  /// The allow rules that may apply to some write, in order.
  const std::vector<std::size_t>& allows() const { return allows_; }

  /// Returns the name of a rule that is sure to deny all of `writes`, in spite of the allow
  /// rules `rivals`. A rule that overrides the first of them overrides them all.
  std::optional<std::string> denial_of(const PermittedWrites& writes,
                                       std::span<const std::size_t> rivals) const {
    for (const std::size_t deny : denies_)
      if ((rivals.empty() || Standing::overrides(rules_, deny, rivals.front())) &&
          covers_writes(rules_.rules()[deny], writes))
        return rules_.name_of(deny);
    return std::nullopt;
  }

 private:
  /// Returns nullopt if the value depends on the write, or there is no document.
  std::optional<Stored> value_for(const Rule& rule, const DataPointer& at) const {
    if (doc_ == nullptr || !at.fits(Pattern())) return std::nullopt;
    const std::vector<std::string>& keys = at.steps().keys();
    Stored value = Stored::root(*doc_, "data");
    std::size_t present = 0;
    for (; present < keys.size(); ++present) {
      value = value.member(keys[present]);
      if (!value.exists()) break;
    }
    // A write that adds the node at the rule's path brings the value with it.
    const auto adds_value = [&](const Pattern& path) {
      const std::size_t steps = path.fixed_steps();
      return present < steps && steps <= keys.size() &&
             std::equal(keys.data(), keys.data() + steps, path.keys().data());
    };
    if (rule.actions.contains(Action::kAdd) && rule.covers_root("data") &&
        std::ranges::any_of(rule.patterns, adds_value))
      return std::nullopt;
    return value;
  }

  /// Whether a subject of `rule` is `identity`; nullopt if that depends on the write.
  std::optional<bool> names(const Rule& rule, const Standing& standing,
                            const std::string& identity) const {
    const auto is_subject = [&](const Who& who) { return standing.is(who, Action::kChange); };
    if (std::ranges::any_of(rule.who, is_subject)) return true;
    if (is_anonymous(identity)) return false;
    bool depends = rule.asks(Who::Kind::kCreator) || rule.asks(Who::Kind::kSelf);
    for (const DataPointer& at : rule.who_at) {
      const std::optional<Stored> value = value_for(rule, at);
      if (value && names_identity(*value, identity)) return true;
      depends = depends || !value;
    }
    return depends ? std::nullopt : std::optional(false);
  }

  const Rules& rules_;
  const crdt::Doc* const doc_;
  std::vector<std::size_t> allows_;
  /// The deny rules that apply to every write at their paths.
  std::vector<std::size_t> denies_;
};

/// Returns the name of a hub-wide rule, if those deny `subject` every write.
std::optional<std::string> hub_write_ban(const Rules& rules, const Subject& subject,
                                         const Circumstances& now, const crdt::Doc* doc) {
  if (now.hub == nullptr || subject.grant == Role::kAdmin) return std::nullopt;
  const CurrentRules hub(now.hub->rules(), rules, subject, now, doc);
  const Rule everywhere;
  const Pattern whole_root;
  std::optional<std::string> ban;
  for (const Action action : {Action::kAdd, Action::kChange, Action::kRemove}) {
    ban = hub.denial_of({everywhere, whole_root, action}, hub.allows());
    if (!ban) break;
  }
  return ban;
}

}  // namespace

Decision decide_any_write(const Rules& rules, Subject subject, const Circumstances& now,
                          const crdt::Doc& doc) {
  subject.owner = subject.acts_as_owner();
  const CurrentRules own(rules, rules, subject, now, &doc);
  const Policy no_policy;
  const CurrentRules hub((now.hub != nullptr ? *now.hub : no_policy).rules(), rules, subject, now,
                         &doc);
  const std::vector<Pattern> whole_root(1);
  Decision denied{false, "default"};
  for (const std::size_t allow : own.allows()) {
    const Rule& rule = rules.rules()[allow];
    for (const Pattern& path : rule.patterns.empty() ? whole_root : rule.patterns) {
      for (const Action action : {Action::kAdd, Action::kChange, Action::kRemove}) {
        if (!rule.actions.contains(action)) continue;
        const PermittedWrites writes{rule, path, action};
        if (const auto of_hub = hub.denial_of(writes, hub.allows()))
          denied.rule = "hub: " + *of_hub;
        else if (const auto of_object = own.denial_of(writes, {&allow, 1}))
          denied.rule = *of_object;
        else
          return {true, rules.name_of(allow)};
      }
    }
  }
  return denied;
}

std::optional<Decision> file_deletion_rule(const Rules& rules, Subject subject,
                                           const Circumstances& now, const crdt::Doc* doc) {
  subject.owner = subject.acts_as_owner();
  Decision decision = decide(rules, subject, Action::kDeleteFile, {}, now);
  // A rule may be named "default" too.
  if (decision.rule == "default" &&
      !Standing(rules, rules, subject, now).decide(Action::kDeleteFile))
    return std::nullopt;
  if (decision.allow)
    if (const auto ban = hub_write_ban(rules, subject, now, doc))
      return Decision{false, "hub: " + *ban};
  return decision;
}

Decision decide_file_deletion(const Rules& rules, const Subject& subject, const Circumstances& now,
                              const crdt::Doc* doc) {
  if (auto ruled = file_deletion_rule(rules, subject, now, doc)) return *std::move(ruled);
  const WriteVerdict writes = decide_writes(rules, subject, now);
  if (writes.verdict == Verdict::kByPath)
    return decide(rules, subject, Action::kAdminister, {}, now);
  return {writes.verdict == Verdict::kAll, writes.rule};
}

}  // namespace syncline::access
