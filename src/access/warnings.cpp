// One check per field of a rule. Each returns the problem as text, or nothing.
#include "access/warnings.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "access/identity_lists.hpp"
#include "access/tuning.hpp"
#include "base/glob.hpp"
#include "base/log.hpp"
#include "bus/address.hpp"
#include "encoding/json.hpp"
#include "syncline/path.hpp"

namespace syncline::access {
namespace {

using Problem = std::optional<std::string>;

/// Warnings per rule set: a client must not be able to fill the hub's log with one request.
constexpr std::size_t kWarningsMax = 20;

constexpr const char* kStraySpace = "has a leading or trailing space; remove it";

class WarningList {
 public:
  enum class Holds : bool { kAll, kFaults };

  explicit WarningList(Holds holds = Holds::kAll) : holds_(holds) {}

  /// Adds a fault.
  void add(const std::string& where, const Value& value, const Problem& problem) {
    if (!problem || ++count_ > kWarningsMax) return;
    list_.push_back(where + ": " + encoding::write_json_short(value) + " " + *problem);
  }
  /// Adds a problem of a rule that may work as its author means it to.
  void add_doubt(const std::string& where, const Value& value, const Problem& problem) {
    if (holds_ == Holds::kAll) add(where, value, problem);
  }
  Warnings take() {
    if (count_ > kWarningsMax)
      list_.push_back(std::to_string(count_ - kWarningsMax) + " more warnings are not shown");
    return std::move(list_);
  }

 private:
  const Holds holds_;
  Warnings list_;
  std::size_t count_ = 0;
};

bool has_stray_space(std::string_view text) {
  // The last three come with pasted text: no-break space, zero-width space, BOM.
  constexpr std::array<std::string_view, 7> kSpaces{" ",        "\t",           "\r",          "\n",
                                                    "\xc2\xa0", "\xe2\x80\x8b", "\xef\xbb\xbf"};
  return std::ranges::any_of(kSpaces, [&](std::string_view space) {
    return text.starts_with(space) || text.ends_with(space);
  });
}

/// For names that are compared literally: methods, groups, roles and roots.
Problem name_problem(std::string_view name) {
  if (has_stray_space(name)) return kStraySpace;
  if (name.find('*') != std::string_view::npos)
    return "is compared literally, and * is not a wildcard here; write the exact name";
  return std::nullopt;
}

Problem path_problem(const std::string& path) {
  if (path == "/") return "matches only the empty key \"\"; omit path to cover the whole object";
  if (path.ends_with('/'))
    return "has a trailing slash and matches only the empty key \"\"; remove the slash";
  for (const std::string& step : parse_pointer(path)) {
    if (step.empty()) return "has a double slash and matches only the empty key \"\"; remove one";
    if (has_stray_space(step)) return "has a key with a leading or trailing space; remove it";
  }
  return std::nullopt;
}

bool is_number(const std::string& step) {
  return !step.empty() && step.find_first_not_of("0123456789") == std::string::npos;
}

Problem index_problem(const std::string& path) {
  for (const std::string& step : parse_pointer(path))
    // Longer numbers are more likely keys, such as years and ids.
    if (step.size() <= 2 && is_number(step))
      return "matches the map key \"" + step + "\" but no list element; use * for list elements";
  return std::nullopt;
}

void check_path(const std::string& where, const std::string& shown, const std::string& path,
                WarningList& out) {
  const Problem fault = path_problem(path);
  fault ? out.add(where, shown, fault) : out.add_doubt(where, shown, index_problem(path));
}

Problem root_problem(const std::string& root) {
  if (root == "*") return std::nullopt;
  if (root.starts_with('/')) return "looks like a path; use path, or remove the slash";
  for (const char* const kind : {":map", ":array", ":text", ":xml"})
    if (root.ends_with(kind)) return "has a kind; write only the root's name";
  return name_problem(root);
}

/// `identity`: an identity or a glob of identities, in canonical form.
Problem identity_problem(std::string_view identity) {
  const std::size_t separator = identity.find("://");
  if (separator == std::string_view::npos) return std::nullopt;
  const std::string_view scheme = identity.substr(0, separator);
  if (has_stray_space(scheme)) return kStraySpace;
  if (scheme.empty() || !glob_match(scheme, "hyperty"))
    return "has an unknown scheme and never matches; identities start with hyperty://";
  const std::string_view rest = identity.substr(separator + 3);
  const std::size_t slash = rest.find('/');
  if (rest.substr(0, slash).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-._~:[]*") !=
      std::string_view::npos)
    return "has a space or another invalid character in its domain and never matches; remove it";
  if (slash == std::string_view::npos) {
    if (rest.find("**") != std::string_view::npos) return std::nullopt;
    return "never matches, because * does not match a slash; append /**";
  }
  for (std::size_t begin = 0; begin <= rest.size();) {
    const std::size_t end = std::min(rest.find('/', begin), rest.size());
    const std::string_view step = rest.substr(begin, end - begin);
    if (step.empty()) return "has a trailing or double slash and never matches; remove the slash";
    if (step == "." || step == "..") return "has a . or .. segment and never matches; remove it";
    const Result<std::string> decoded = bus::percent_decode(step);
    if (decoded.ok() && has_stray_space(*decoded)) return kStraySpace;
    if (decoded.ok() && (decoded->ends_with(',') || decoded->ends_with(';')))
      return "ends with a separator; write several identities as a JSON array";
    begin = end + 1;
  }
  return std::nullopt;
}

void check_subject(const Who& who, const Rule& rule, const Policy* policy, const std::string& where,
                   WarningList& out) {
  if (who.kind == Who::Kind::kIdentity) out.add(where, who.text, identity_problem(who.text));
  if (who.kind == Who::Kind::kCreator && (rule.actions & kWrite).empty() && !rule.reads_part())
    out.add(
        where, "creator",
        "matches only add, change, remove and write, and read with a path; did you mean owner?");
  if (who.kind == Who::Kind::kSubscriber && rule.actions == ActionSet{Action::kSubscribe})
    out.add(where, "subscriber", "never matches the action subscribe; name who may subscribe");
  if (who.kind != Who::Kind::kGroup && who.kind != Who::Kind::kRole) return;
  const bool group = who.kind == Who::Kind::kGroup;
  if (policy != nullptr && (group ? policy->groups() : policy->roles()).contains(who.text)) return;
  const std::string kind = group ? "group" : "role";
  if (const Problem problem = name_problem(who.text))
    out.add(where, kind + ":" + who.text, problem);
  else if (policy != nullptr)
    out.add_doubt(
        where, kind + ":" + who.text,
        "is not defined in the hub's configuration and matches only tokens that list it; " +
            ("check the spelling or define the " + kind));
}

/// A quoted number may equal a string, such as an ID, but is no bound for numbers.
Problem quoted_problem(std::string_view attribute, std::string_view op, const std::string& text) {
  if ((attribute != "new" && !attribute.starts_with(kDataPrefix)) || op == "like")
    return std::nullopt;
  if (op == "equals" || op == "in") {
    // DataCheck compares the type of what `at:` finds.
    if (attribute != "new" || (text != "true" && text != "false")) return std::nullopt;
    return "is a string and never matches a boolean; remove the quotes";
  }
  const Result<Value> unquoted = encoding::parse_json(text);
  if (!unquoted.ok() || !unquoted->is_number()) return std::nullopt;
  return "is a string and never matches a number; remove the quotes";
}

Problem operand_problem(std::string_view attribute, std::string_view op, const Value& operand) {
  if (!operand.is_string()) return std::nullopt;
  const std::string& text = operand.string();
  if (has_stray_space(text)) return kStraySpace;
  if (attribute == "domain" && text.find_first_of("/@ ,") != std::string::npos)
    return "is not a domain and never matches; write only the host, such as example.org";
  if (Problem problem = quoted_problem(attribute, op, text)) return problem;
  if (op != "like" && text.find('*') != std::string::npos)
    return "is compared literally; use {\"like\": ...} for wildcards";
  return std::nullopt;
}

void check_test(const std::string& attribute, std::string_view op, const Value& operand,
                const std::string& where, WarningList& out) {
  if (!operand.is_array()) return out.add(where, operand, operand_problem(attribute, op, operand));
  const Value::Array& items = operand.items();
  for (const Value& item : items) out.add(where, item, operand_problem(attribute, op, item));
  if (attribute == "date" && op == "between" && items[0].string() > items[1].string())
    out.add(where, operand, "ends before it starts and never matches; swap the dates");
}

/// Takes an attribute, an object with its operators, and their place in the rule.
using VisitTests = FunctionRef<void(const std::string&, const Value&, const std::string&)>;

/// REQUIRES: Condition::parse accepted `condition`.
void each_attribute(const Value& condition, const std::string& where, VisitTests visit) {
  for (const auto& [name, value] : condition.members()) {
    const std::string here = where + "." + name;
    if (name == "not") {
      each_attribute(value, here, visit);
    } else if (name == "all" || name == "any") {
      for (const Value& item : value.items()) each_attribute(item, here, visit);
    } else {
      const char* const implied = value.is_array() ? "in" : "equals";
      visit(name, value.is_object() ? value : Value::object({{implied, value}}), here);
    }
  }
}

/// Whether the operators of `weekday` hold on some day.
bool matches_some_weekday(const Value& tests) {
  constexpr std::int64_t kDayMs = 86'400'000;
  const Condition condition = Condition::parse(Value::object({{"weekday", tests}}), "").value();
  for (std::int64_t day = 0; day < 7; ++day)
    if (condition.holds({.now_ms = day * kDayMs}, {})) return true;
  return false;
}

/// For the operators of one attribute, whose bounds are strings or numbers.
Problem range_problem(std::string_view attribute, const Value& tests) {
  const auto ascends = [](const Value& a, const Value& b) {
    return a.kind() == b.kind() &&
           (a.is_string() ? a.string() < b.string() : a.number() < b.number());
  };
  // Ranges of times wrap around, and check_test() reports those of dates.
  const bool is_time = attribute == "time";
  const Value* const range = is_time || attribute == "date" ? nullptr : tests.find("between");
  const Value* const low = tests.find("greater_than");
  const Value* const high = tests.find("less_than");
  if (attribute == "weekday")
    return matches_some_weekday(tests)
               ? Problem()
               : "never matches; weeks run from Monday to Sunday, and only between wraps around";
  if (is_time &&
      ((low != nullptr && low->string() >= (high != nullptr ? high->string() : "23:59")) ||
       (high != nullptr && high->string() == "00:00")))
    return "never matches; days run from 00:00 to 23:59, and only between wraps around";
  if ((range != nullptr && range->items()[0] != range->items()[1] &&
       !ascends(range->items()[0], range->items()[1])) ||
      (low != nullptr && high != nullptr && !ascends(*low, *high)))
    return "never matches; use two numbers or two strings, with the smaller as the lower bound";
  return std::nullopt;
}

void check_condition(const Rule& rule, const std::string& where, WarningList& out) {
  each_attribute(rule.when->print(), where,
                 [&](const std::string& name, const Value& tests, const std::string& here) {
                   for (const auto& [op, operand] : tests.members())
                     check_test(name, op, operand, here, out);
                   out.add(here, tests, range_problem(name, tests));
                 });
  if (rule.tests_new() && rule.actions == ActionSet{Action::kRemove})
    out.add(where, "new", "never matches, because a removal has no new value; use at:POINTER");
  // In an addition `at:` reads the new value, and a rule with both tests a transition.
  if (rule.effect != Effect::kDeny || !rule.actions.contains(Action::kChange) || rule.tests_new())
    return;
  for (const DataPointer& at : rule.when->pointers())
    if (rule.covers_root("data") && std::ranges::count(rule.patterns, at.steps()) > 0)
      out.add_doubt(where, at.text(),
                    "reads the value before a change; use \"new\" to test the written value");
}

bool names_number(const Pattern& path) {
  return path.fixed_steps() == path.keys().size() && std::ranges::any_of(path.keys(), is_number);
}

/// Compares the rules with the values that their pointers find.
class DataCheck {
 public:
  enum class Values : bool { kLeftOut, kQuoted };

  static Warnings run(const Rules& rules, const crdt::Doc& doc, Values values) {
    if (std::ranges::none_of(rules.rules(), &Rule::reads_data)) return {};
    DataCheck data(doc, values);
    for (const Rule& rule : rules.rules()) data.check(rule);
    return data.out_.take();
  }

  /// Finds the paths that name an element of one of the document's lists by its index.
  static Warnings find_indexes(const Rules& rules, const crdt::Doc& doc) {
    DataCheck data(doc, Values::kLeftOut);
    for (const Rule& rule : rules.rules())
      for (std::size_t i = 0; i < rule.paths.size(); ++i)
        if (rule.covers_root("data") && names_number(rule.patterns[i]) &&
            data.first_problem(data.data_, rule.patterns[i], 0,
                               [](const Stored&) { return Problem(); }))
          data.out_.add("rule " + std::to_string(rule.number) + ", path", rule.paths[i],
                        "leads into a list by an index and never matches; use * for list elements");
    return data.out_.take();
  }

 private:
  DataCheck(const crdt::Doc& doc, Values values)
      : data_(Stored::root(doc, "data")), values_(values) {}

  std::string found(const Value& value) const {
    return values_ == Values::kQuoted ? "finds " + encoding::write_json_short(value) + ", which "
                                      : "finds a value that ";
  }

  void check(const Rule& rule) {
    const std::string where = "rule " + std::to_string(rule.number) + ", ";
    for (const DataPointer& at : rule.who_at)
      out_.add(where + "who", at.text(),
               first_problem(data_, at.steps(), 0,
                             [this](const Stored& value) { return subject_problem(value); }));
    if (!rule.when) return;
    each_attribute(rule.when->print(), where + "when",
                   [&](const std::string& name, const Value& tests, const std::string&) {
                     if (!name.starts_with(kDataPrefix)) return;
                     const DataPointer at = DataPointer::parse(name).value();
                     out_.add(where + "when", name,
                              first_problem(data_, at.steps(), 0, [&](const Stored& value) {
                                return comparison_problem(value, tests);
                              }));
                   });
  }

  /// `value` is at the first `depth` steps of `pointer`. A null stands for a value that is not set.
  Problem first_problem(const Stored& value, const Pattern& pointer, std::size_t depth,
                        FunctionRef<Problem(const Stored&)> problem_of) {
    if (!value.exists() || ++visited_ > kWarnedValuesMax) return std::nullopt;
    if (depth == pointer.keys().size()) {
      const std::optional<Value> scalar = value.scalar();
      return scalar && scalar->is_null() ? std::nullopt : problem_of(value);
    }
    const auto below = [&](const Stored& part) {
      return first_problem(part, pointer, depth + 1, problem_of);
    };
    if (!pointer.is_wildcard(depth)) {
      if (value.kind() != Stored::Kind::kList) return below(value.member(pointer.keys()[depth]));
      return "leads into a list by a key or an index and finds nothing; name the list, or use *";
    }
    for (const auto& [key, member] : value.members())
      if (Problem problem = below(member)) return problem;
    for (const Stored& element : value.elements())
      if (Problem problem = below(element)) return problem;
    return std::nullopt;
  }

  Problem entry_problem(const std::optional<Value>& entry) const {
    if (!entry)
      return "finds a value that names no identity; store a string, or a list or set of strings";
    const auto canonical =
        entry->is_string() ? canonical_identities(entry->string()) : std::nullopt;
    const Problem problem =
        canonical ? identity_problem(*canonical) : "is no identity; write hyperty://DOMAIN/NAME";
    if (!problem) return std::nullopt;
    return found(*entry) + *problem;
  }

  Problem subject_problem(const Stored& value) {
    if (value.kind() != Stored::Kind::kList && value.kind() != Stored::Kind::kObject) {
      const std::optional<Value> scalar = value.scalar();
      if (!scalar || !scalar->is_string()) return entry_problem(scalar);
      if (scalar->string().find('*') != std::string::npos)
        return "finds a glob, which matches only in a list or a set";
      return scalar->string().empty() ? std::nullopt : entry_problem(scalar);
    }
    const std::vector<Stored::Member> members = value.members();
    const std::vector<Stored> elements = value.elements();
    visited_ += members.size() + elements.size();
    for (const auto& [key, member] : members) {
      const std::optional<std::string> entry = set_string_of(key);
      if (Problem problem = entry ? entry_problem(Value(*entry)) : entry_problem(std::nullopt))
        return problem;
    }
    for (const Stored& element : elements)
      if (Problem problem = entry_problem(element.scalar())) return problem;
    return std::nullopt;
  }

  Problem comparison_problem(const Stored& value, const Value& tests) const {
    const std::optional<Value> scalar = value.scalar();
    if (!scalar) return "finds an object or a list, which fails every test; name a single value";
    const auto compares = [&](const Value& operand) {
      return operand.is_null() || operand.kind() == scalar->kind();
    };
    for (const auto& [op, operand] : tests.members())
      if (operand.is_array() ? std::ranges::none_of(operand.items(), compares) : !compares(operand))
        return found(*scalar) + "never matches " + encoding::write_json_short(operand) +
               "; use the same type for both";
    return std::nullopt;
  }

  const Stored data_;
  const Values values_;
  WarningList out_;
  std::size_t visited_ = 0;
};

/// Only a deny rule for `read` overrides a rule that allows `subscribe`.
Problem unread_subscriber_problem(const Rules& rules, const Who& who) {
  const auto covers = [&](const Who& reader) {
    return reader == who || reader.kind == Who::Kind::kAnyone ||
           reader.kind == Who::Kind::kSubscriber ||
           (reader.kind == Who::Kind::kInvited && who.kind == Who::Kind::kMember);
  };
  const auto decides_read = [&](const Rule& rule) {
    return rule.actions.contains(Action::kRead) && std::ranges::any_of(rule.who, covers);
  };
  if (std::ranges::any_of(rules.rules(), decides_read)) return std::nullopt;
  return "gives a live copy to a subject that no rule for read names; allow read to the same "
         "subjects, or remove subscribe";
}

void check_rules(const Rules& rules, const Policy* policy, WarningList& out) {
  out.add_doubt("version", 1, version_warning(rules));
  // With a rule for reading a part, `subscribe` is how a client gets that part.
  const bool names_readers =
      !rules.reads_parts() && std::ranges::any_of(rules.rules(), [](const Rule& rule) {
        return rule.effect == Effect::kAllow && rule.actions.contains(Action::kRead);
      });
  for (const Rule& rule : rules.rules()) {
    const std::string where = "rule " + std::to_string(rule.number) + ", ";
    for (const std::string& method : rule.methods)
      out.add(where + "actions", "execute:" + method, name_problem(method));
    for (const Who& who : rule.who) check_subject(who, rule, policy, where + "who", out);
    // A hub-wide rule grants nothing.
    if (rule.effect == Effect::kAllow && rule.actions.contains(Action::kSubscribe) &&
        !rule.actions.contains(Action::kRead) && (policy == nullptr || &policy->rules() != &rules))
      for (const Who& who : rule.who) {
        const Problem problem = unread_subscriber_problem(rules, who);
        names_readers ? out.add(where + "actions", "subscribe", problem)
                      : out.add_doubt(where + "actions", "subscribe", problem);
      }
    for (const std::string& path : rule.paths) check_path(where + "path", path, path, out);
    out.add(where + "root", rule.root, root_problem(rule.root));
    if (rule.when) check_condition(rule, where + "when", out);
    for (const DataPointer& at : rule.pointers())
      check_path(where + "pointer", at.text(), at.text().substr(kDataPrefix.size()), out);
  }
}

void check_members(const Policy::Members& lists, const std::string& field, WarningList& out) {
  for (const auto& [name, members] : lists) {
    if (has_stray_space(name)) out.add(field, name, kStraySpace);
    const std::string where = field + ", " + encoding::write_json_short(name);
    for (const Who& member : members) out.add(where, member.text, identity_problem(member.text));
  }
}

void check_policy(const Policy& policy, WarningList& out) {
  check_members(policy.groups(), "groups", out);
  check_members(policy.roles(), "roles", out);
  check_rules(policy.rules(), &policy, out);
}

}  // namespace

Result<void> refuse(const Warnings& faults) {
  if (faults.empty()) return {};
  return Error(Code::kMalformed, "ineffective_rule", faults.front());
}

Warnings faults_of(const Rules& rules) {
  WarningList out(WarningList::Holds::kFaults);
  check_rules(rules, nullptr, out);
  return out.take();
}

Warnings faults_of(const Policy& policy) {
  WarningList out(WarningList::Holds::kFaults);
  check_policy(policy, out);
  return out.take();
}

bool may_name_index(const Rules& rules) {
  return std::ranges::any_of(rules.rules(), [](const Rule& rule) {
    return std::ranges::any_of(rule.patterns, names_number);
  });
}

Warnings index_faults_of(const Rules& rules, const crdt::Doc& doc) {
  return DataCheck::find_indexes(rules, doc);
}

std::optional<std::string> version_warning(const Rules& rules) {
  const Rule* const rule = rules.version() == 1 ? rules.find_version_dependent() : nullptr;
  if (rule == nullptr) return std::nullopt;
  return "may let a write past rule " + std::to_string(rule->number) +
         R"(; review the rules, and set them with "version": 2)";
}

Warnings warnings_of(const Rules& rules, const Policy* policy) {
  WarningList out;
  check_rules(rules, policy, out);
  return out.take();
}

Warnings data_warnings_of(const Rules& rules, const crdt::Doc& doc) {
  return DataCheck::run(rules, doc, DataCheck::Values::kQuoted);
}

void log_data_warnings(std::string_view url, const Rules& rules, const crdt::Doc& doc) {
  for (const std::string& warning : DataCheck::run(rules, doc, DataCheck::Values::kLeftOut))
    log::warning("access", std::string(url) + ": " + warning);
}

Warnings warnings_of(const Policy& policy) {
  WarningList out;
  check_policy(policy, out);
  return out.take();
}

void log_warnings(std::string_view url, const Rules& rules, const Policy* policy) {
  static const Policy kNoPolicy;
  for (const std::string& warning : warnings_of(rules, policy != nullptr ? policy : &kNoPolicy))
    log::warning("access", std::string(url) + ": " + warning);
}

}  // namespace syncline::access
