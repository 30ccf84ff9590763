#include "access/conditions.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <compare>
#include <numeric>
#include <optional>

#include "access/tuning.hpp"
#include "base/ascii.hpp"
#include "base/glob.hpp"
#include "base/iso_time.hpp"
#include "encoding/json.hpp"

namespace syncline::access {
namespace {

constexpr std::int64_t kMinuteMs = 60'000;
constexpr std::int64_t kDayMinutes = 24 * 60;

constexpr std::array<std::string_view, 6> kAttributes{"time",   "weekday", "date",
                                                      "schema", "domain",  "new"};
constexpr std::array<std::string_view, 8> kOperators{"equals",  "in",   "greater_than", "less_than",
                                                     "between", "like", "contains",     "exists"};
constexpr std::array<std::string_view, 7> kWeekdays{"monday", "tuesday",  "wednesday", "thursday",
                                                    "friday", "saturday", "sunday"};

std::int64_t floor_div(std::int64_t a, std::int64_t b) {
  return a / b - (a % b != 0 && (a < 0) != (b < 0) ? 1 : 0);
}

std::string digits(std::int64_t number, std::size_t width) {
  std::string text = std::to_string(number);
  if (text.size() < width) text.insert(0, width - text.size(), '0');
  return text;
}

/// The date of a day since 1970-01-01.
std::string date_of(std::int64_t days) {
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(days))};
  return digits(static_cast<int>(date.year()), 4) + "-" +
         digits(static_cast<unsigned>(date.month()), 2) + "-" +
         digits(static_cast<unsigned>(date.day()), 2);
}

std::string domain_of(std::string_view identity) {
  const std::size_t start = identity.find("://");
  if (start == std::string_view::npos) return {};
  const std::string_view rest = identity.substr(start + 3);
  return std::string(rest.substr(0, rest.find('/')));
}

bool is_pattern(std::string_view text, std::string_view pattern) {
  return text.size() == pattern.size() &&
         std::ranges::equal(text, pattern, [](char letter, char wanted) {
           return wanted == '0' ? letter >= '0' && letter <= '9' : letter == wanted;
         });
}

template <std::size_t N>
std::optional<std::size_t> index_in(const std::array<std::string_view, N>& names,
                                    std::string_view text) {
  const auto found = std::find(names.begin(), names.end(), text);
  if (found == names.end()) return std::nullopt;
  return static_cast<std::size_t>(found - names.begin());
}

/// "monday" or "mon", any case, or 1 (Monday) to 7: as a digit.
std::optional<std::string> weekday_digit(const Value& value) {
  if (value.is_number()) {
    for (int day = 1; day <= 7; ++day)
      if (value.number() == day) return std::to_string(day);
    return std::nullopt;
  }
  if (!value.is_string()) return std::nullopt;
  const std::string text = to_lower(value.string());
  for (std::size_t day = 0; day < kWeekdays.size(); ++day)
    if (text == kWeekdays[day] || text == kWeekdays[day].substr(0, 3))
      return std::to_string(day + 1);
  return std::nullopt;
}

/// Also whether there is such a day: 2026-02-30 is none.
bool is_date(std::string_view text) {
  return is_pattern(text, "0000-00-00") && parse_iso_time(text);
}

/// Only two strings, or two numbers, have an order.
std::partial_ordering order(const Value& a, const Value& b) {
  if (a.is_string() && b.is_string()) return a.string() <=> b.string();
  if (a.is_number() && b.is_number()) return a.number() <=> b.number();
  return std::partial_ordering::unordered;
}

}  // namespace

Error malformed(const std::string& where, const std::string& why) {
  return {Code::kMalformed, "access rules: " + where + ": " + why};
}

Error malformed(const std::string& where, const std::string& why, const Value& got) {
  return malformed(where, why + ", got " + encoding::write_json_short(got));
}

std::int64_t next_minute(std::int64_t now_ms) {
  return (floor_div(now_ms, kMinuteMs) + 1) * kMinuteMs;
}

std::optional<double> number_of(const Value& value) {
  // Adding zero turns -0 into 0.
  if (value.is_number()) return value.number() + 0.0;
  if (value.kind() == Value::Kind::kBigInt) return static_cast<double>(value.bigint().value);
  if (!value.is_object()) return std::nullopt;
  std::vector<double> parts;
  for (const auto& [key, part] : value.members()) {
    if (!part.is_number() || std::isnan(part.number())) return std::nullopt;
    parts.push_back(part.number());
  }
  // The rounding must not depend on the order of the keys.
  std::ranges::sort(parts);
  return std::accumulate(parts.begin(), parts.end(), 0.0);
}

struct Condition::Parser {
  /// Null for a rule's condition.
  const IndexOf* filter = nullptr;
  bool timed = false;
  bool asks_schema = false;
  bool tests_new = false;
  std::size_t nodes = 0;
  std::vector<DataPointer> pointers;

  Result<Node> all_of(const Value& value, const std::string& where, int depth) {
    if (filter != nullptr && value == Value::array()) return Node{.kind = Kind::kAny};
    if (filter != nullptr && !value.is_object())
      return malformed(where, R"(must be an object such as {"/status": "open"})", value);
    if (filter == nullptr && (!value.is_object() || value.members().empty()))
      return malformed(where,
                       "must be an object with time, weekday, date, schema, domain, at:POINTER, "
                       "new, all, any or not",
                       value);
    if (depth > kConditionDepthMax)
      return malformed(where, "is nested too deeply; the limit is " +
                                  std::to_string(kConditionDepthMax) + " levels");
    Node node;
    for (const auto& [name, member] : value.members()) {
      SYNCLINE_TRY_ASSIGN(child, part(name, member, where, depth));
      node.children.push_back(std::move(child));
    }
    return node;
  }

 private:
  /// The attribute whose tests are being read.
  std::size_t pointer_ = 0;
  // Of a filter.
  std::size_t operands_ = 0;
  std::size_t globs_ = 0;

  Error malformed(const std::string& where, const std::string& why) const {
    if (filter == nullptr) return access::malformed(where, why);
    return {Code::kMalformed, "invalid query: " + where + ": " + why};
  }
  Error malformed(const std::string& where, const std::string& why, const Value& got) const {
    return malformed(where, why + ", got " + encoding::write_json_short(got));
  }

  Result<Node> part(const std::string& name, const Value& value, const std::string& where,
                    int depth) {
    if (++nodes > kRuleListMax)
      return malformed(where, "has more than " + std::to_string(kRuleListMax) + " conditions");
    const std::string here = where + "." + name;
    if (name == "not") {
      Node node{.kind = Kind::kNot};
      SYNCLINE_TRY_ASSIGN(child, all_of(value, here, depth + 1));
      node.children.push_back(std::move(child));
      return node;
    }
    if (name == "all" || name == "any") {
      if (!value.is_array() || (value.items().empty() && filter == nullptr))
        return malformed(here, "must be a list of conditions", value);
      Node node{.kind = name == "all" ? Kind::kAll : Kind::kAny};
      for (const Value& item : value.items()) {
        if (++nodes > kRuleListMax)
          return malformed(where, "has more than " + std::to_string(kRuleListMax) + " conditions");
        SYNCLINE_TRY_ASSIGN(child, all_of(item, here, depth + 1));
        node.children.push_back(std::move(child));
      }
      return node;
    }
    if (filter != nullptr) {
      const Result<std::size_t> index = (*filter)(name);
      if (!index.ok()) return malformed(where, index.error().message());
      pointer_ = *index;
      return tests(Attribute::kData, value, here);
    }
    if (name.starts_with(kDataPrefix) && name.size() <= kRuleTextBytesMax) {
      Result<DataPointer> pointer = DataPointer::parse(name);
      if (!pointer.ok()) return malformed(where, pointer.error().message());
      pointer_ = pointers.size();
      pointers.push_back(*std::move(pointer));
      return tests(Attribute::kData, value, here);
    }
    const auto attribute = index_in(kAttributes, name);
    if (!attribute)
      return malformed(where, "unknown condition \"" + name.substr(0, 40) +
                                  "\"; expected one of time, weekday, date, schema, domain, "
                                  "at:POINTER, new, all, any, not");
    return tests(static_cast<Attribute>(*attribute), value, here);
  }

  /// A plain value stands for equals, a list for in.
  Result<Node> tests(Attribute attribute, const Value& value, const std::string& where) {
    timed = timed || attribute <= Attribute::kDate;
    asks_schema = asks_schema || attribute == Attribute::kSchema;
    tests_new = tests_new || attribute == Attribute::kNew;
    if (value.is_array()) return test(attribute, Operator::kIn, value, where);
    if (!value.is_object()) return test(attribute, Operator::kEquals, value, where);
    if (value.members().empty())
      return malformed(where, "has no operator; add one, such as equals");
    Node node;
    for (const auto& [name, operand] : value.members()) {
      const auto op = index_in(kOperators, name);
      if (!op || (filter == nullptr && static_cast<Operator>(*op) > Operator::kLike))
        return malformed(where, "unknown operator \"" + name.substr(0, 40) +
                                    "\"; expected one of equals, in, greater_than, less_than, "
                                    "between, like" +
                                    (filter != nullptr ? ", contains, exists" : ""));
      SYNCLINE_TRY_ASSIGN(child,
                          test(attribute, static_cast<Operator>(*op), operand, where + "." + name));
      node.children.push_back(std::move(child));
    }
    return node;
  }

  Result<Node> test(Attribute attribute, Operator op, const Value& value,
                    const std::string& where) {
    Node node{.kind = Kind::kTest, .attribute = attribute, .op = op};
    if (attribute == Attribute::kData) node.pointer = pointer_;
    const bool list = op == Operator::kIn || op == Operator::kBetween;
    if (list != value.is_array())
      return malformed(where, list ? "must be a list" : "must be a single value", value);
    if (op == Operator::kBetween && value.items().size() != 2)
      return malformed(where, "must be two values, from and to", value);
    if (list) {
      if (filter == nullptr && (value.items().empty() || value.items().size() > kRuleListMax))
        return malformed(where, "must have 1 to " + std::to_string(kRuleListMax) + " values");
      for (const Value& item : value.items()) {
        SYNCLINE_TRY_ASSIGN(text, operand(attribute, op, item, where));
        node.operands.push_back(std::move(text));
      }
    } else {
      SYNCLINE_TRY_ASSIGN(text, operand(attribute, op, value, where));
      node.operands.push_back(std::move(text));
    }
    if (op == Operator::kBetween && attribute == Attribute::kTime &&
        node.operands[0] == node.operands[1])
      return malformed(where, "start and end must differ", value);
    return node;
  }

  /// Checks what only a filter has, or limits.
  Result<void> count_operand(Operator op, const Value& value, const std::string& where) {
    if (++operands_ > kRuleListMax)
      return malformed(where,
                       "the filter has more than " + std::to_string(kRuleListMax) + " values");
    if (value.is_undefined()) return malformed(where, "is undefined; leave it out, or use exists");
    if (value.is_number() && std::isnan(value.number())) return malformed(where, "is NaN");
    if (op == Operator::kExists && !value.is_bool())
      return malformed(where, "must be true or false", value);
    if (op == Operator::kLike && value.is_string() &&
        (++globs_ > kFilterGlobsMax || value.string().size() > kFilterGlobBytesMax))
      return malformed(where, "a filter may have " + std::to_string(kFilterGlobsMax) +
                                  " of these, with " + std::to_string(kFilterGlobBytesMax) +
                                  " bytes each");
    return {};
  }

  Result<Value> operand(Attribute attribute, Operator op, const Value& value,
                        const std::string& where) {
    if (filter != nullptr) {
      SYNCLINE_TRY(count_operand(op, value, where));
      if (const auto number = number_of(value);
          number && !value.is_object() && op != Operator::kLike)
        return Value(*number);
    }
    if (attribute < Attribute::kNew || value.is_string() || op == Operator::kLike) {
      SYNCLINE_TRY_ASSIGN(text, text_operand(attribute, op, value, where));
      return Value(std::move(text));
    }
    const bool is_equality = op <= Operator::kIn || op > Operator::kLike;
    if (value.is_number() || (is_equality && (value.is_bool() || value.is_null()))) return value;
    return malformed(where,
                     is_equality ? "must be a string, a number, true, false or null"
                                 : "must be a string or a number",
                     value);
  }

  Result<std::string> text_operand(Attribute attribute, Operator op, const Value& value,
                                   const std::string& where) const {
    if (attribute == Attribute::kWeekday) {
      if (auto day = weekday_digit(value); day && op != Operator::kLike) return *day;
      return malformed(where, "must be a weekday: monday or mon, or 1 (Monday) to 7", value);
    }
    if (!value.is_string() || value.string().size() > kRuleTextBytesMax)
      return malformed(
          where, "must be a string of at most " + std::to_string(kRuleTextBytesMax) + " bytes",
          value);
    const std::string& text = value.string();
    if (attribute == Attribute::kDomain) return to_lower(text);
    if (op == Operator::kLike) return text;
    if (attribute == Attribute::kTime &&
        (!is_pattern(text, "00:00") || text > "23:59" || text.substr(3) > "59"))
      return malformed(where, "must be a time of day in UTC, such as \"22:00\"", value);
    if (attribute == Attribute::kDate && !is_date(text))
      return malformed(where, "must be a date such as \"2026-12-24\"", value);
    return text;
  }
};

Result<Condition> Condition::parse(const Value& value, const std::string& where) {
  Parser parser;
  Condition out;
  SYNCLINE_TRY_ASSIGN(root, parser.all_of(value, where, 0));
  out.root_ = std::move(root);
  out.source_ = value;
  out.pointers_ = std::move(parser.pointers);
  out.timed_ = parser.timed;
  out.asks_schema_ = parser.asks_schema;
  out.tests_new_ = parser.tests_new;
  return out;
}

Result<Condition> Condition::parse_filter(const Value& value, IndexOf index_of) {
  Parser parser;
  parser.filter = &index_of;
  Condition out;
  SYNCLINE_TRY_ASSIGN(root, parser.all_of(value, "where", 0));
  out.root_ = std::move(root);
  out.source_ = value;
  return out;
}

bool Condition::matches(const Node& node, std::span<const Value* const> values) {
  const auto child_matches = [values](const Node& child) { return matches(child, values); };
  if (node.kind == Kind::kAll) return std::ranges::all_of(node.children, child_matches);
  if (node.kind == Kind::kAny) return std::ranges::any_of(node.children, child_matches);
  if (node.kind == Kind::kNot) return !child_matches(node.children.front());
  const auto passes = [&node](const Value& one) {
    const std::optional<double> number = number_of(one);
    return number ? test(node, *number) : test(node, one);
  };
  const Value& value = *values[node.pointer];
  if (node.op == Operator::kExists)
    return node.operands[0].boolean() == (!value.is_null() && !value.is_undefined());
  if (node.op != Operator::kContains) return passes(value);
  if (value.is_array()) return std::ranges::any_of(value.items(), passes);
  return value.is_object() && std::ranges::any_of(value.members(), passes, &Value::Member::second);
}

bool Condition::holds(const Circumstances& now, const Subject& subject) const {
  return holds(now, subject, [](const DataPointer&) { return Stored(); });
}

bool Condition::holds(const Circumstances& now, const Subject& subject, ReadData read,
                      const NewValue& written) const {
  return holds(root_, now, subject, read, written);
}

bool Condition::holds(const Node& node, const Circumstances& now, const Subject& subject,
                      ReadData read, const NewValue& written) const {
  const auto child_holds = [&](const Node& child) {
    return holds(child, now, subject, read, written);
  };
  switch (node.kind) {
    case Kind::kAll:
      return std::ranges::all_of(node.children, child_holds);
    case Kind::kAny:
      return std::ranges::any_of(node.children, child_holds);
    case Kind::kNot:
      if (!written.assumed) return !child_holds(node.children.front());
      return !holds(node.children.front(), now, subject, read, {.assumed = !*written.assumed});
    case Kind::kTest:
      break;
  }
  const std::int64_t minutes = floor_div(now.now_ms, kMinuteMs);
  const std::int64_t days = floor_div(minutes, kDayMinutes);
  switch (node.attribute) {
    case Attribute::kTime: {
      const std::int64_t minute = minutes - days * kDayMinutes;
      return test(node, digits(minute / 60, 2) + ":" + digits(minute % 60, 2));
    }
    case Attribute::kWeekday:
      // 1970-01-01 was a Thursday.
      return test(node, std::to_string((days + 3) - floor_div(days + 3, 7) * 7 + 1));
    case Attribute::kDate:
      return test(node, date_of(days));
    case Attribute::kSchema:
      return test(node, now.schema);
    case Attribute::kDomain:
      return test(node, domain_of(subject.identity));
    case Attribute::kNew:
      return written.scalar ? test(node, *written.scalar) : written.assumed.value_or(false);
    case Attribute::kData: {
      const std::optional<Value> value = read(pointers_[node.pointer]).scalar();
      return value && test(node, *value);
    }
  }
  return false;
}

std::optional<bool> Condition::outcome(const Node& node, const Circumstances& now,
                                       const Subject& subject, ReadKnown read) const {
  if (node.kind == Kind::kTest) {
    std::optional<Stored> value = Stored();
    if (node.attribute == Attribute::kData) value = read(pointers_[node.pointer]);
    if (!value || node.attribute == Attribute::kNew) return std::nullopt;
    return holds(node, now, subject, [&](const DataPointer&) { return *value; });
  }
  const bool decisive = node.kind == Kind::kAny;
  bool is_open = false;
  for (const Node& child : node.children) {
    const std::optional<bool> result = outcome(child, now, subject, read);
    if (!result.has_value())
      is_open = true;
    else if (node.kind == Kind::kNot)
      return !*result;
    else if (*result == decisive)
      return decisive;
  }
  if (is_open) return std::nullopt;
  return !decisive;
}

bool Condition::test(const Node& node, const Value& actual) {
  const std::vector<Value>& operands = node.operands;
  switch (node.op) {
    case Operator::kEquals:
    case Operator::kContains:
      return actual == operands[0];
    case Operator::kIn:
      return std::find(operands.begin(), operands.end(), actual) != operands.end();
    case Operator::kGreater:
      return order(actual, operands[0]) > 0;
    case Operator::kLess:
      return order(actual, operands[0]) < 0;
    case Operator::kBetween: {
      // The end of a span of time is outside it; days are whole. What begins later than it ends
      // goes through midnight, or the weekend.
      const bool from_start = order(actual, operands[0]) >= 0;
      const bool before_end = node.attribute == Attribute::kTime ? order(actual, operands[1]) < 0
                                                                 : order(actual, operands[1]) <= 0;
      const bool cyclic =
          node.attribute == Attribute::kTime || node.attribute == Attribute::kWeekday;
      if (cyclic && order(operands[0], operands[1]) > 0) return from_start || before_end;
      return from_start && before_end;
    }
    case Operator::kLike:
      return actual.is_string() && glob_match(operands[0].string(), actual.string());
    case Operator::kExists:
      break;
  }
  return false;
}

}  // namespace syncline::access
