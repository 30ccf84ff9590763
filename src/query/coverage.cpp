#include "query/coverage.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "access/conditions.hpp"
#include "base/glob.hpp"

namespace syncline::query {
namespace {

/// An attribute with an operator and its operand. `any` and `not` have no operator.
struct Test {
  std::string name;
  std::string op;
  Value operand;

  friend bool operator==(const Test&, const Test&) = default;
};

/// Adds the tests that must all hold.
void add_tests(const Value& where, std::vector<Test>& tests) {
  if (where.is_array()) tests.push_back({"any", "", where});
  if (!where.is_object()) return;
  for (const auto& [name, test] : where.members()) {
    if (name == "all")
      for (const Value& part : test.items()) add_tests(part, tests);
    else if (name == "any" || name == "not")
      tests.push_back({name, "", test});
    else if (!test.is_object())
      tests.push_back({name, test.is_array() ? "in" : "equals", test});
    else
      for (const auto& [op, operand] : test.members()) tests.push_back({name, op, operand});
  }
}

bool implies(const Test& narrow, const Test& wide) {
  if (narrow == wide) return true;
  if (narrow.name != wide.name || narrow.op.empty()) return false;
  // A range holds for all values between two for which it holds.
  const bool is_range = wide.op == "greater_than" || wide.op == "less_than" || wide.op == "between";
  const bool is_bounded = is_range && (narrow.op == "between" || narrow.op == wide.op);
  // A counter is a map, and so may equal a number and contain another.
  const bool is_listed = (narrow.op == "equals" || narrow.op == "in") && wide.op != "contains";
  if (!is_bounded && !is_listed) return false;
  const Result<access::Condition> condition = access::Condition::parse_filter(
      Value::object({{wide.name, Value::object({{wide.op, wide.operand}})}}),
      [](const std::string&) { return Result<std::size_t>(0); });
  const auto holds = [&](const Value& value) {
    return condition.ok() && condition->matches(std::array{&value});
  };
  return narrow.operand.is_array() ? std::ranges::all_of(narrow.operand.items(), holds)
                                   : holds(narrow.operand);
}

bool includes_glob(std::string_view wide, std::string_view narrow) {
  if (wide == narrow) return true;
  const std::size_t open_from = narrow.empty() ? 0 : narrow.find("**");
  const bool is_open = wide.empty() || wide.ends_with("**");
  return (open_from == std::string_view::npos || is_open) &&
         glob_match(wide, narrow.substr(0, open_from));
}

}  // namespace

bool includes(const Scope& kept, const Scope& query) {
  if (!includes_glob(kept.glob, query.glob) || query.after < kept.after) return false;
  std::vector<Test> needed;
  add_tests(kept.where, needed);
  std::vector<Test> made;
  if (!needed.empty()) add_tests(query.where, made);
  return std::ranges::all_of(needed, [&](const Test& wide) {
    return std::ranges::any_of(made, [&](const Test& narrow) { return implies(narrow, wide); });
  });
}

}  // namespace syncline::query
