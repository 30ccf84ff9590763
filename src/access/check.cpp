#include "access/check.hpp"

#include <charconv>
#include <span>
#include <utility>
#include <vector>

#include "access/effects.hpp"
#include "access/may_write.hpp"
#include "access/sight.hpp"
#include "access/standing.hpp"
#include "crdt/inspect.hpp"
#include "encoding/json.hpp"
#include "syncline/path.hpp"

namespace syncline::access {
namespace {

constexpr std::size_t kExplainedElements = 5;

std::optional<std::uint64_t> list_index(const std::string& token) {
  std::uint64_t index = 0;
  const char* const end = token.data() + token.size();
  const auto [stop, error] = std::from_chars(token.data(), end, index);
  return error == std::errc() && stop == end ? std::optional(index) : std::nullopt;
}

/// A step into a shared type, and the struct that holds the value there, if any.
struct FoundStep {
  Step step;
  std::optional<crdt::UnitView> unit = {};
};

FoundStep find_element(const crdt::Doc& doc, const crdt::TypeView& list,
                       std::optional<std::uint64_t> index) {
  FoundStep found{.step = {.key = "*", .element = true}};
  if (!index) return found;
  crdt::each_value(doc, list, [&](const crdt::UnitView& unit) {
    if (found.unit || unit.key || unit.kind == crdt::StructKind::kFormat) return;
    if (*index >= unit.length) return void(*index -= unit.length);
    found.step.item = crdt::ID{unit.id.client, unit.id.clock + *index};
    found.unit = unit;
  });
  return found;
}

FoundStep find_step(const crdt::Doc& doc, const crdt::TypeView& type, const std::string& token) {
  const std::optional<std::uint64_t> index = list_index(token);
  const bool is_list = type.kind != crdt::TypeKind::kMap && type.kind != crdt::TypeKind::kUntyped;
  if (is_list && (index || token == "-" || token == "*")) return find_element(doc, type, index);
  const std::optional<crdt::UnitView> unit = crdt::value_at(doc, type, token);
  if (!unit || unit->is_gc() || unit->deleted)
    return {.step = {.key = token, .element = token == "*"}};
  return {.step = {.key = token, .item = crdt::ID{unit->id.client, unit->end() - 1}}, .unit = unit};
}

/// Returns the member or element of `value` that a token of a pointer names.
Stored part_of(const Stored& value, const std::string& token) {
  if (value.kind() != Stored::Kind::kList) return value.member(token);
  const std::vector<Stored> elements = value.elements();
  const std::optional<std::uint64_t> index = list_index(token);
  return index && *index < elements.size() ? elements[*index] : Stored();
}

/// Returns a plain value as JSON.
Value json_in(const Stored& value) {
  if (!value.has_nodes()) return value.scalar().value_or(Value());
  Value json = value.kind() == Stored::Kind::kList ? Value::array() : Value::object();
  for (const auto& [key, member] : value.members())
    json.members().emplace_back(key, json_in(member));
  for (const Stored& element : value.elements()) json.items().push_back(json_in(element));
  return json;
}

/// Makes the write `action` at `steps` in `json`, as far as those lead.
void write_inside(Value& json, std::span<const Step> steps, Action action, const Value& written) {
  if (steps.empty()) return void(json = written);
  const std::string& key = steps.front().key;
  const bool removes = steps.size() == 1 && action == Action::kRemove;
  if (json.is_object() && removes) {
    std::erase_if(json.members(), [&](const Value::Member& member) { return member.first == key; });
  } else if (json.is_object()) {
    if (json.find(key) == nullptr) json.set(key, Value::object());
    write_inside(json[key], steps.subspan(1), action, written);
  } else if (json.is_array()) {
    Value::Array& items = json.items();
    const std::size_t index =
        std::min<std::uint64_t>(list_index(key).value_or(items.size()), items.size());
    if (index == items.size()) items.push_back(Value::object());
    if (removes) return void(items.erase(items.begin() + static_cast<std::ptrdiff_t>(index)));
    write_inside(items[index], steps.subspan(1), action, written);
  }
}

/// Asks the rules about the writes at one target.
class WriteCheck {
 public:
  WriteCheck(const PathVerdict& verdict, const Authors& authors, const CheckedData& data)
      : verdict_(verdict), authors_(authors), data_(data) {}

  Check run(ActionSet asked, const Target& target) && {
    const bool exists = target.inside.empty() ? target.exists : target.exists_inside;
    if (asked == kWrite && !target.place.steps.empty())
      asked = {exists ? Action::kChange : Action::kAdd};
    if (!target.inside.empty()) {
      // A plain value is replaced as a whole.
      const bool is_element = target.place.steps.back().element;
      const PathVerdict::Way holder = way_to({target.place, true}, Action::kChange);
      ask(holder, is_element ? Action::kRemove : Action::kChange);
      if (is_element) ask(holder, Action::kAdd);
    }
    for (const Action action : {Action::kAdd, Action::kChange, Action::kRemove}) {
      if (!asked.contains(action)) continue;
      PathVerdict::Way way = way_to(target, action);
      if (action != Action::kRemove) verdict_.note_written(way, data_.added);
      result_.rules_below = exists && action != Action::kAdd && way.looks_below();
      if (is_allowed_) result_.readings = verdict_.readings(way);
      if (!target.inside.empty() && target.place.steps.back().element) {
        ask_in_plain_element(std::move(way), target, action);
        continue;
      }
      ask(way, action);
      ask_below(way, action);
    }
    return std::move(result_);
  }

 private:
  void ask(const PathVerdict::Way& way, Action action) {
    if (!is_allowed_) return;
    const PathVerdict::Ruling ruling = verdict_.decide(way, action, authors_);
    result_.decision = {ruling.allow, verdict_.name_of(ruling)};
    is_allowed_ = ruling.allow;
  }

  /// Asks about the parts of the added or removed value, as far as that is known.
  void ask_below(const PathVerdict::Way& way, Action action) {
    if (!is_allowed_ || action == Action::kChange || way.depth() == 0) return;
    Effects effects(verdict_, authors_, true);
    const Effects::Answer denial =
        action == Action::kAdd ? effects.add(way, data_.added) : effects.remove(way, value_);
    if (denial) result_.decision = {is_allowed_ = false, verdict_.name_of(denial->ruling)};
  }

  /// Such a write replaces the element, which the two versions judge differently.
  void ask_in_plain_element(PathVerdict::Way way, const Target& target, Action action) {
    if (way.asks_version(1)) {
      PathVerdict::Way first = way_to(target, action, true);
      first.keep_version(1);
      ask(first, action);
      ask_below(first, action);
    }
    if (!way.asks_version(2) || !is_allowed_) return;
    const Decision of_element = result_.decision;
    way.keep_version(2);
    ask(way, action);
    ask_below(way, action);
    if (is_allowed_ || verdict_.denies_only_change(verdict_.decide(way, action, authors_))) return;

    Target list{target.place, true};
    list.place.steps.pop_back();
    way = way_to(list, Action::kChange);
    way.keep_version(2);
    const Step& step = target.place.steps.back();
    const Stored before = data_.doc != nullptr ? Stored::at(*data_.doc, *step.item) : Stored();
    Value json = json_in(before);
    write_inside(json, target.inside, action, json_in(data_.added));
    const Stored after(std::move(json));
    Effects effects(verdict_, authors_, true);
    is_allowed_ = !effects.remove(effects.below(way, step, before), before) &&
                  !effects.add(effects.below(way, step, after), after);
    if (is_allowed_) result_.decision = of_element;
  }

  /// Also sets `value_`. `removes_holder`: the plain value around the target counts as removed.
  PathVerdict::Way way_to(const Target& target, Action action, bool removes_holder = false) {
    PathVerdict::Way way = verdict_.way_into(target.place.root, data_.doc);
    std::size_t left = target.place.steps.size() + target.inside.size();
    const auto go = [&](const Step& step) {
      verdict_.go(way, step, --left == 0 && action == Action::kAdd ? data_.added : value_);
    };
    for (const Step& step : target.place.steps) {
      value_ = step.item && data_.doc != nullptr ? Stored::at(*data_.doc, *step.item) : Stored();
      go(step);
    }
    if (removes_holder) way.enter(Action::kRemove);
    for (const Step& step : target.inside) {
      value_ = part_of(value_, step.key);
      go(step);
    }
    return way;
  }

  const PathVerdict& verdict_;
  const Authors& authors_;
  const CheckedData& data_;
  /// What is stored at the target.
  Stored value_;
  Check result_;
  bool is_allowed_ = true;
};

Check check_write(const Rules& rules, Subject subject, const Circumstances& now, ActionSet asked,
                  const Target& target, const Authors& authors, const CheckedData& data) {
  // With any other role, the grant alone decides about writes.
  if (subject.grant != Role::kWriter && subject.grant != Role::kOwner)
    return {.decision = decide(rules, subject, Action::kChange, {}, now)};
  subject.owner = subject.acts_as_owner();
  const PathVerdict verdict(rules, subject, now);
  return WriteCheck(verdict, authors, data).run(asked, target);
}

Check check_read(const Rules& rules, Subject subject, const Circumstances& now,
                 const Target& target, const Authors& authors) {
  Check result{.decision = decide(rules, subject, Action::kRead, {}, now)};
  if (!result.decision.allow || subject.grant == Role::kAdmin) return result;
  subject.owner = subject.acts_as_owner();
  const PathVerdict verdict = PathVerdict::of_reads(rules, subject, now);
  if (verdict.verdict() == Verdict::kAll) return result;
  const PathVerdict::Way way = verdict.way_to(target.place);
  const Shown shown = verdict.shown(way, authors);
  result.hides_below = shown == Shown::kPassage || shown == Shown::kSome;
  // A passage keeps the rule that opens a part.
  const PathVerdict::Ruling ruling = verdict.decide(way, Action::kRead, authors);
  if (shown == Shown::kNone || (ruling.allow && ruling.rule >= 0))
    result.decision = {ruling.allow, verdict.name_of(ruling)};
  return result;
}

}  // namespace

Result<NamedActions> NamedActions::parse(const std::string& word, std::string_view what) {
  // The parser of rules knows every name.
  const Value rule = Value::object({{"effect", "allow"}, {"actions", word}, {"who", "*"}});
  Value::Array list;
  list.push_back(rule);
  const Result<Rules> parsed = Rules::parse(Value::object({{"rules", std::move(list)}}));
  if (parsed.ok()) {
    const Rule& only = parsed->rules().front();
    return NamedActions{only.actions, only.methods.empty() ? "" : only.methods.front()};
  }
  std::string expected;
  for (std::size_t i = 0; i < kActions; ++i)
    expected.append(name(static_cast<Action>(i))).append(", ");
  return Error(Code::kMalformed, "invalid " + std::string(what) + " \"" + word.substr(0, 40) +
                                     "\": expected " + expected + "write or execute:METHOD");
}

Result<Target> Target::find(const crdt::Doc& doc, const std::string& root,
                            std::string_view pointer) {
  std::vector<std::string> tokens;
  try {
    tokens = parse_pointer(pointer);
  } catch (const Error& error) {
    return error;
  }
  crdt::TypeView type{.root = root, .kind = crdt::kind_of_root(doc, root)};
  Target target{.place = {.root = root}, .exists = true};
  bool is_type = true;
  Stored plain;
  for (const std::string& token : tokens) {
    if (!target.exists) {
      target.place.steps.push_back({.key = token, .element = token == "*" || token == "-"});
      continue;
    }
    if (!is_type) {
      if (target.inside.empty()) plain = Stored::at(doc, *target.place.steps.back().item);
      target.inside.push_back({.key = token,
                               .element = plain.kind() == Stored::Kind::kList,
                               .item = target.place.steps.back().item});
      plain = part_of(plain, token);
      target.exists_inside = plain.exists();
      continue;
    }
    const FoundStep found = find_step(doc, type, token);
    // Characters and embedded values are no nodes: an edit there changes the text.
    if (found.unit && found.step.element && found.unit->kind != crdt::StructKind::kType &&
        crdt::in_text(type.kind, found.unit->kind))
      break;
    target.place.steps.push_back(found.step);
    target.exists = found.unit.has_value();
    is_type = found.unit && found.unit->kind == crdt::StructKind::kType;
    if (is_type) type = {.holder = found.step.item, .kind = found.unit->type};
  }
  return target;
}

Check check(const Rules& rules, const Subject& subject, const Circumstances& now,
            const NamedActions& asked, const Target& target, const Authors& authors,
            const CheckedData& data) {
  if (!(asked.actions & kWrite).empty())
    return check_write(rules, subject, now, asked.actions, target, authors, data);
  if (asked.actions.contains(Action::kRead))
    return check_read(rules, subject, now, target, authors);
  if (asked.actions.contains(Action::kDeleteFile))
    return {.decision = decide_file_deletion(rules, subject, now, data.doc)};
  if (asked.actions.contains(Action::kHistory) && Sight::of(rules, subject, now))
    return {.decision = {false, kHiddenParts}};
  for (std::size_t i = 0; i < kActions; ++i)
    if (const auto action = static_cast<Action>(i); asked.actions.contains(action))
      return {.decision = decide(rules, subject, action, asked.method, now)};
  return {.decision = {false, "default"}};
}

std::string explain(const PathVerdict::Reading& reading) {
  const auto text = [](const Stored& value) -> std::string {
    if (const std::optional<Value> scalar = value.scalar())
      return encoding::write_json_short(*scalar);
    return value.exists() ? "an object or a list" : "no value";
  };
  std::string shown = text(reading.value);
  if (reading.value.kind() == Stored::Kind::kList) {
    const std::vector<Stored> elements = reading.value.elements();
    shown = "[";
    for (std::size_t i = 0; i < std::min(elements.size(), kExplainedElements); ++i)
      shown += (i > 0 ? ", " : "") + text(elements[i]);
    shown += elements.size() > kExplainedElements ? ", ...]" : "]";
  }
  return reading.rule + " reads " + reading.pointer + " and finds " + shown;
}

std::map<std::string, bool> memberships(const Rules& rules, const Subject& subject,
                                        const Circumstances& now) {
  const Standing standing(rules, rules, subject, now);
  std::map<std::string, bool> found;
  for (const Rule& rule : rules.rules())
    for (const Who& who : rule.who) {
      const bool group = who.kind == Who::Kind::kGroup;
      if (group || who.kind == Who::Kind::kRole)
        found.emplace((group ? "group:" : "role:") + who.text, standing.is(who, Action::kRead));
    }
  return found;
}

}  // namespace syncline::access
