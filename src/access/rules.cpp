// Rule sets: the presets, and the JSON form read strictly, so that a misspelt rule is an error and
// never a hole.
#include "access/rules.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

#include "access/tuning.hpp"
#include "bus/address.hpp"
#include "encoding/json.hpp"
#include "syncline/path.hpp"

namespace syncline::access {
namespace {

constexpr std::array<std::string_view, kActions> kNames{
    "read",   "subscribe", "add",   "change",   "remove",     "invite",  "transfer",
    "delete", "execute",   "event", "presence", "administer", "history", "delete_file"};

constexpr std::array<std::string_view, 3> kCombines{"deny-overrides", "allow-overrides",
                                                    "first-applicable"};

constexpr std::string_view kMemberPrefix = "member:";
constexpr std::size_t kMemberRoleBytesMax = 32;

struct Word {
  std::string_view text;
  Who::Kind kind;
};
constexpr std::array<Word, 7> kWords{{{"*", Who::Kind::kAnyone},
                                      {"owner", Who::Kind::kOwner},
                                      {"creator", Who::Kind::kCreator},
                                      {"self", Who::Kind::kSelf},
                                      {"subscriber", Who::Kind::kSubscriber},
                                      {"invited", Who::Kind::kInvited},
                                      {"anonymous", Who::Kind::kUnnamed}}};

Result<std::string> text_of(const Value& value, const std::string& where) {
  if (!value.is_string()) return malformed(where, "must be a string", value);
  if (value.string().size() > kRuleTextBytesMax)
    return malformed(where, "is longer than " + std::to_string(kRuleTextBytesMax) + " bytes");
  return value.string();
}

/// A list of strings; a single string is a list of one.
Result<std::vector<std::string>> texts_of(const Value& value, const std::string& where) {
  std::vector<std::string> out;
  if (!value.is_array()) {
    SYNCLINE_TRY_ASSIGN(text, text_of(value, where));
    out.push_back(std::move(text));
    return out;
  }
  if (value.items().empty()) return malformed(where, "must not be an empty list");
  if (value.items().size() > kRuleListMax)
    return malformed(where, "has more than " + std::to_string(kRuleListMax) + " entries");
  for (const Value& item : value.items()) {
    SYNCLINE_TRY_ASSIGN(text, text_of(item, where));
    out.push_back(std::move(text));
  }
  return out;
}

Result<void> read_action(const std::string& text, Rule& rule, const std::string& where) {
  if (text == "write") {
    rule.actions.add(kWrite);
    return {};
  }
  constexpr std::string_view kMethod = "execute:";
  if (text.starts_with(kMethod) && text.size() > kMethod.size()) {
    rule.actions.add(Action::kExecute);
    rule.methods.push_back(text.substr(kMethod.size()));
    return {};
  }
  const auto found = std::find(kNames.begin(), kNames.end(), text);
  if (found == kNames.end())
    return malformed(where, "unknown action \"" + text +
                                "\"; expected one of read, subscribe, add, change, remove, "
                                "write, invite, transfer, delete, execute[:METHOD], event, "
                                "presence, administer, history, delete_file");
  rule.actions.add(static_cast<Action>(found - kNames.begin()));
  return {};
}

Result<Who> read_who(const std::string& text, const std::string& where) {
  for (const Word& word : kWords)
    if (text == word.text) return Who{word.kind, {}};
  if (text.starts_with("group:") && text.size() > 6) return Who{Who::Kind::kGroup, text.substr(6)};
  if (text.starts_with("role:") && text.size() > 5) return Who{Who::Kind::kRole, text.substr(5)};
  if (text.starts_with(kMemberPrefix)) {
    std::string role = text.substr(kMemberPrefix.size());
    if (const Result<void> valid = check_member_role(role); !valid.ok())
      return malformed(where, valid.error().message());
    return Who{Who::Kind::kMember, std::move(role)};
  }
  if (text.starts_with(kDataPrefix)) return Who{Who::Kind::kAt, text};
  if (text.find("://") != std::string::npos || text == "**") {
    const bool glob = text.find('*') != std::string::npos;
    Result<std::string> spelt = glob ? bus::url_glob(text) : bus::identity_url(text);
    if (!spelt.ok()) return malformed(where, spelt.error().message());
    return Who{Who::Kind::kIdentity, *std::move(spelt)};
  }
  return malformed(where,
                   "unknown subject \"" + text +
                       "\"; expected owner, creator, self, subscriber, invited, anonymous, *, "
                       "member:ROLE, group:NAME, role:NAME, at:POINTER or an identity "
                       "(hyperty://DOMAIN/NAME, with * and ** as wildcards)");
}

std::string print_who(const Who& who) {
  for (const Word& word : kWords)
    if (who.kind == word.kind) return std::string(word.text);
  if (who.kind == Who::Kind::kGroup) return "group:" + who.text;
  if (who.kind == Who::Kind::kRole) return "role:" + who.text;
  if (who.kind == Who::Kind::kMember) return std::string(kMemberPrefix) + who.text;
  return who.text;
}

/// Reads one field of a rule. Every field is known or an error.
Result<void> read_field(const std::string& field, const Value& value, Rule& rule,
                        const std::string& rule_name) {
  const std::string where = rule_name + ", " + field;
  if (field == "effect") {
    SYNCLINE_TRY_ASSIGN(text, text_of(value, where));
    if (text != "allow" && text != "deny") return malformed(where, "must be allow or deny", value);
    rule.effect = text == "allow" ? Effect::kAllow : Effect::kDeny;
  } else if (field == "actions") {
    SYNCLINE_TRY_ASSIGN(texts, texts_of(value, where));
    for (const std::string& text : texts) SYNCLINE_TRY(read_action(text, rule, where));
    // Plain `execute` beside `execute:METHOD` means every method.
    if (std::find(texts.begin(), texts.end(), "execute") != texts.end()) rule.methods.clear();
  } else if (field == "who") {
    SYNCLINE_TRY_ASSIGN(who, parse_who(value, where));
    rule.who = std::move(who);
    for (const Who& one : rule.who) {
      if (one.kind != Who::Kind::kAt) continue;
      Result<DataPointer> pointer = DataPointer::parse(one.text);
      if (!pointer.ok()) return malformed(where, pointer.error().message());
      rule.who_at.push_back(*std::move(pointer));
    }
  } else if (field == "path") {
    SYNCLINE_TRY_ASSIGN(texts, texts_of(value, where));
    for (const std::string& text : texts) {
      Result<Pattern> pattern = Pattern::parse(text);
      if (!pattern.ok()) return malformed(where, pattern.error().message());
      rule.paths.push_back(text);
      rule.patterns.push_back(*std::move(pattern));
    }
  } else if (field == "root") {
    SYNCLINE_TRY_ASSIGN(text, text_of(value, where));
    if (text.empty()) return malformed(where, "must be the name of a root or *", value);
    rule.root = text;
  } else if (field == "priority") {
    if (!value.is_number() || std::trunc(value.number()) != value.number() ||
        std::abs(value.number()) > kPriorityMax)
      return malformed(where, "must be an integer between -1000000 and 1000000", value);
    rule.priority = static_cast<std::int64_t>(value.number());
  } else if (field == "name") {
    SYNCLINE_TRY_ASSIGN(text, text_of(value, where));
    rule.name = text;
  } else if (field == "when") {
    SYNCLINE_TRY_ASSIGN(condition, Condition::parse(value, where));
    rule.when = std::move(condition);
  } else {
    return malformed(rule_name, "unknown field \"" + field +
                                    "\"; expected one of name, effect, actions, who, path, root, "
                                    "when, priority");
  }
  return {};
}

Result<void> check_pointers(const Rule& rule, int version, const std::string& rule_name) {
  for (const DataPointer& pointer : rule.pointers()) {
    const std::string quoted = "\"" + pointer.text() + "\" ";
    if (version < 2) return malformed(rule_name, quoted + "needs \"version\": 2 in the rule set");
    if ((rule.actions & kWrite) != rule.actions)
      return malformed(rule_name, quoted +
                                      "applies to add, change, remove and write only; reading and "
                                      "the other actions cannot depend on data");
    const auto fits = [&](const Pattern& path) { return pointer.fits(path); };
    if (rule.patterns.empty() ? !fits(Pattern()) : !std::ranges::all_of(rule.patterns, fits))
      return malformed(rule_name, quoted +
                                      "has more * than a path of the rule has before any **; each "
                                      "stands for what that path's * has matched");
  }
  return {};
}

Result<void> check_new(const Rule& rule, int version, const std::string& rule_name) {
  if (!rule.tests_new()) return {};
  if (version < 2) return malformed(rule_name, R"("new" needs "version": 2 in the rule set)");
  if ((rule.actions & kWrite) != rule.actions)
    return malformed(rule_name, "\"new\" applies to add, change, remove and write only");
  if (rule.paths.empty())
    return malformed(rule_name, "\"new\" needs a path that names the value, as in /orders/*/sum");
  return {};
}

Result<int> read_version(const Value& rules, int implied) {
  const Value* const version = rules.find("version");
  if (version == nullptr) return implied;
  if (*version == Value(1)) return 1;
  if (*version == Value(2)) return 2;
  return malformed("version", "must be 1 or 2", *version);
}

Result<Rule> read_rule(const Value& value, std::size_t number, int version) {
  const std::string rule_name = "rule " + std::to_string(number);
  if (!value.is_object()) return malformed(rule_name, "must be an object", value);
  Rule rule;
  // Before what is missing: that may only be misspelt.
  for (const auto& [field, member] : value.members())
    SYNCLINE_TRY(read_field(field, member, rule, rule_name));
  for (const char* field : {"effect", "actions", "who"})
    if (!value.find(field))
      return malformed(rule_name, std::string("missing required field \"") + field + "\"");
  const bool narrow = !rule.paths.empty() || !rule.root.empty();
  constexpr ActionSet kByPath{Action::kRead, Action::kAdd, Action::kChange, Action::kRemove};
  if (narrow && (rule.actions & kByPath) != rule.actions)
    return malformed(rule_name,
                     "path and root apply to read, add, change, remove and write only; "
                     "move the other actions to a separate rule");
  if (rule.asks(Who::Kind::kSelf) &&
      (rule.patterns.empty() || !std::ranges::all_of(rule.patterns, &Pattern::has_wildcard)))
    return malformed(rule_name,
                     "the subject self needs a path with * where the identity is the key, as in "
                     "/hands/*");
  SYNCLINE_TRY(check_pointers(rule, version, rule_name));
  SYNCLINE_TRY(check_new(rule, version, rule_name));
  // What names every node of every root says no more than a rule without path and root.
  if (rule.paths == std::vector<std::string>{"/**"} && rule.root == "*" && !rule.tests_new()) {
    rule.paths.clear();
    rule.patterns.clear();
  }
  if (rule.root == "*" && rule.paths.empty()) rule.root.clear();
  return rule;
}

Value print_rule(const Rule& rule) {
  Value out = Value::object();
  if (!rule.name.empty()) out.set("name", rule.name);
  out.set("effect", rule.effect == Effect::kAllow ? "allow" : "deny");
  Value::Array actions;
  const bool write = (rule.actions & kWrite) == kWrite;
  for (std::size_t i = 0; i < kActions; ++i) {
    const Action action = static_cast<Action>(i);
    if (!rule.actions.contains(action)) continue;
    if (write && kWrite.contains(action)) {
      if (action == Action::kAdd) actions.emplace_back("write");
    } else if (action == Action::kExecute && !rule.methods.empty()) {
      for (const std::string& method : rule.methods) actions.emplace_back("execute:" + method);
    } else {
      actions.emplace_back(kNames[i]);
    }
  }
  out.set("actions", std::move(actions));
  Value::Array who;
  for (const Who& one : rule.who) who.emplace_back(print_who(one));
  out.set("who", std::move(who));
  if (!rule.paths.empty()) {
    Value::Array paths(rule.paths.begin(), rule.paths.end());
    out.set("path", std::move(paths));
  }
  if (!rule.root.empty()) out.set("root", rule.root);
  if (rule.when) out.set("when", rule.when->print());
  if (rule.priority != 0) out.set("priority", rule.priority);
  return out;
}

Rule allow(ActionSet actions, std::vector<Who> who) {
  Rule rule;
  rule.actions = actions;
  rule.who = std::move(who);
  return rule;
}

/// The rules of a preset, numbered.
std::vector<Rule> numbered(std::vector<Rule> rules) {
  for (std::size_t i = 0; i < rules.size(); ++i) rules[i].number = i + 1;
  return rules;
}

std::vector<Rule> owner_rules(std::vector<Who> readers) {
  return {allow({Action::kRead, Action::kSubscribe, Action::kPresence, Action::kEvent,
                 Action::kExecute},
                std::move(readers)),
          allow({Action::kAdd, Action::kChange, Action::kRemove, Action::kInvite, Action::kTransfer,
                 Action::kDelete, Action::kAdminister},
                {Who{Who::Kind::kOwner, {}}})};
}

std::vector<Rule> open_rules() {
  std::vector<Rule> rules = owner_rules({Who{}});
  rules.push_back(allow(kWrite, {Who{}}));
  return rules;
}

std::vector<Rule> members_rules() {
  std::vector<Rule> rules = Rules::closed().rules();
  rules.push_back(allow({Action::kAdd, Action::kChange, Action::kRemove, Action::kHistory},
                        {Who{Who::Kind::kMember, "editor"}}));
  return rules;
}

}  // namespace

Result<void> check_member_role(std::string_view role) {
  if (role == "owner")
    return Error(Code::kMalformed,
                 "invalid role \"owner\": an object has one owner, which only a transfer changes");
  if (!role.empty() && role.size() <= kMemberRoleBytesMax &&
      role.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == std::string_view::npos)
    return {};
  return Error(Code::kMalformed, "invalid role " + encoding::write_json_short(std::string(role)) +
                                     ": expected 1 to " + std::to_string(kMemberRoleBytesMax) +
                                     " of the characters a-z, 0-9, _ and -");
}

Result<std::vector<Who>> parse_who(const Value& value, const std::string& where) {
  SYNCLINE_TRY_ASSIGN(texts, texts_of(value, where));
  std::vector<Who> out;
  for (const std::string& text : texts) {
    SYNCLINE_TRY_ASSIGN(who, read_who(text, where));
    out.push_back(std::move(who));
  }
  return out;
}

std::string_view name(Action action) { return kNames[static_cast<std::size_t>(action)]; }

// Made once, and shared by all objects that have them. Never destroyed: a program's syncer may
// outlive what is static here.
Rules Rules::owner() {
  static const Rules& preset =
      *new Rules("owner", Combine::kDenyOverrides, numbered(owner_rules({Who{}})));
  return preset;
}

Rules Rules::open() {
  static const Rules& preset = *new Rules("open", Combine::kDenyOverrides, numbered(open_rules()));
  return preset;
}

Rules Rules::closed() {
  static const Rules& preset =
      *new Rules("private", Combine::kDenyOverrides,
                 numbered(owner_rules({Who{Who::Kind::kOwner, {}}, Who{Who::Kind::kInvited, {}}})));
  return preset;
}

Rules Rules::members() {
  static const Rules& preset =
      *new Rules("members", Combine::kDenyOverrides, numbered(members_rules()));
  return preset;
}

Result<Rules> Rules::parse(const Value& value, int implied_version) {
  if (value.is_string()) {
    if (value.string() == "owner") return owner();
    if (value.string() == "open") return open();
    if (value.string() == "private") return closed();
    if (value.string() == "members") return members();
    return Error(Code::kMalformed, "unknown access preset \"" + value.string().substr(0, 40) +
                                       "\"; expected owner, open, private, members, or a rule set");
  }
  if (!value.is_object())
    return Error(
        Code::kMalformed,
        "access must be a preset (owner, open, private, members) or an object with rules, got " +
            encoding::write_json_short(value));
  SYNCLINE_TRY_ASSIGN(version, read_version(value, implied_version));
  Combine combine = Combine::kDenyOverrides;
  std::vector<Rule> rules;
  for (const auto& [field, member] : value.members()) {
    if (field == "combine") {
      SYNCLINE_TRY_ASSIGN(text, text_of(member, "combine"));
      const auto found = std::find(kCombines.begin(), kCombines.end(), text);
      if (found == kCombines.end())
        return malformed("combine", "must be deny-overrides, allow-overrides or first-applicable",
                         member);
      combine = static_cast<Combine>(found - kCombines.begin());
    } else if (field == "rules") {
      if (!member.is_array()) return malformed("rules", "must be a list", member);
      if (member.items().size() > kRulesMax)
        return malformed("rules", "has more than " + std::to_string(kRulesMax) + " rules");
      std::size_t patterns = 0;
      for (const Value& item : member.items()) {
        SYNCLINE_TRY_ASSIGN(rule, read_rule(item, rules.size() + 1, version));
        patterns += rule.patterns.size() + rule.pointers().size();
        if (patterns > kPatternsMax)
          return malformed("rules",
                           "have more than " + std::to_string(kPatternsMax) + " paths in total");
        rule.number = rules.size() + 1;
        rules.push_back(std::move(rule));
      }
    } else if (field != "version") {
      return malformed("the rule set",
                       "unknown field \"" + field + "\"; expected combine or rules, or version");
    }
  }
  if (!value.find("rules")) return malformed("the rule set", "missing required field \"rules\"");
  std::ranges::stable_sort(rules, {}, &Rule::priority);
  return Rules("", combine, std::move(rules), version);
}

Result<void> Rules::check_subjects() const {
  std::size_t subjects = 0;
  std::size_t glob_bytes = 0;
  for (const Rule& rule : *rules_) {
    subjects += rule.who.size();
    for (const Who& who : rule.who)
      if (who.text.find('*') != std::string::npos) glob_bytes += who.text.size();
  }
  if (subjects <= kSubjectsMax && glob_bytes <= kSubjectGlobBytesMax) return {};
  return malformed("rules", "name more than " + std::to_string(kSubjectsMax) +
                                " subjects in total, or have more than " +
                                std::to_string(kSubjectGlobBytesMax) +
                                " bytes of identity globs; use a group instead");
}

Value Rules::print() const {
  if (!preset_.empty()) return preset_;
  Value::Array rules(rules_->size());
  for (const Rule& rule : *rules_) rules[rule.number - 1] = print_rule(rule);
  Value out = Value::object({{"version", version_}});
  out.set("combine", kCombines[static_cast<std::size_t>(combine_)]);
  out.set("rules", std::move(rules));
  return out;
}

Value Rules::expand() const {
  std::vector<Rule> named = *rules_;
  for (std::size_t i = 0; i < named.size(); ++i) named[i].name = name_of(i);
  // Both versions agree on a preset, and its expansion is where users begin their own sets.
  return Rules("", combine_, std::move(named), preset_.empty() ? version_ : 2).print();
}

bool Rule::asks(Who::Kind kind) const {
  return std::ranges::any_of(who, [kind](const Who& one) { return one.kind == kind; });
}

std::vector<DataPointer> Rule::pointers() const {
  std::vector<DataPointer> all = who_at;
  if (when) all.insert(all.end(), when->pointers().begin(), when->pointers().end());
  return all;
}

bool Rules::needs_paths() const {
  return std::ranges::any_of(*rules_, [](const Rule& rule) {
    const ActionSet writes = rule.actions & kWrite;
    if (writes.empty()) return false;
    return writes != kWrite || rule.asks(Who::Kind::kCreator) || !rule.everywhere() ||
           rule.reads_data();
  });
}

bool Rules::reads_parts() const { return std::ranges::any_of(*rules_, &Rule::reads_part); }

bool Rules::names_member(std::string_view role) const {
  return std::ranges::any_of(*rules_, [role](const Rule& rule) {
    return std::ranges::any_of(rule.who, [role](const Who& who) {
      return who.kind == Who::Kind::kMember && (role.empty() || who.text == role);
    });
  });
}

const Rule* Rules::find_version_dependent() const {
  const auto found = std::ranges::find_if(*rules_, [](const Rule& rule) {
    const ActionSet writes = rule.actions & kWrite;
    return !writes.empty() &&
           (writes != kWrite || (rule.effect == Effect::kDeny && !rule.everywhere()));
  });
  return found == rules_->end() ? nullptr : &*found;
}

bool Rules::depends_on_time() const {
  return std::ranges::any_of(
      *rules_, [](const Rule& rule) { return rule.when && rule.when->depends_on_time(); });
}

Rules Rules::for_subdocuments() const {
  const auto is_elsewhere_too = [](const Rule& rule) {
    return rule.everywhere() && !rule.reads_data() && !(rule.when && rule.when->asks_schema());
  };
  if (std::ranges::all_of(*rules_, is_elsewhere_too)) return *this;
  // Subscribing alone shows everything, unless reading is denied.
  const bool opens_parts = std::ranges::any_of(
      *rules_, [](const Rule& rule) { return rule.reads_part() && rule.effect == Effect::kAllow; });
  std::vector<Rule> kept;
  for (const Rule& rule : *rules_) {
    const bool whole = is_elsewhere_too(rule);
    if (!whole && rule.effect == Effect::kAllow) continue;
    Rule& one = kept.emplace_back(rule);
    one.name = name_of(static_cast<std::size_t>(&rule - rules_->data()));
    if (opens_parts && rule.effect == Effect::kAllow && !rule.actions.contains(Action::kRead))
      one.actions.remove(Action::kSubscribe);
    if (one.actions.empty()) kept.pop_back();
    if (whole) continue;
    if (rule.asks(Who::Kind::kSelf) || rule.asks(Who::Kind::kAt) ||
        (rule.reads_part() && rule.asks(Who::Kind::kCreator)))
      one.who = {Who{}};
    one.who_at.clear();
    one.paths.clear();
    one.patterns.clear();
    one.root.clear();
    one.when.reset();
  }
  // As they are written, so that they are numbered anew.
  std::ranges::sort(kept, {}, &Rule::number);
  for (std::size_t i = 0; i < kept.size(); ++i) kept[i].number = i + 1;
  std::ranges::stable_sort(kept, {}, &Rule::priority);
  return Rules("", combine_, std::move(kept), version_);
}

std::string Rules::name_of(std::size_t index) const {
  const Rule& rule = (*rules_)[index];
  if (!rule.name.empty()) return rule.name;
  return (preset_.empty() ? "" : preset_ + ": ") + "rule " + std::to_string(rule.number);
}

void add_version(Value& access) {
  if (access.is_object() && access.find("version") == nullptr) access.set("version", 2);
}

void complete_new_rules(Value& access, bool has_token) {
  if (access.is_null()) access = has_token ? "members" : "owner";
  add_version(access);
}

}  // namespace syncline::access
