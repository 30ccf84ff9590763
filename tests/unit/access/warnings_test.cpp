// Rules that cannot match stay valid and get a warning; correct rules get none.
#include "access/warnings.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace syncline::access {
namespace {

/// The warnings for one rule that denies writes to all, with `fields` replacing its own.
Warnings rule_warnings(const std::string& fields) {
  const Policy policy =
      Policy::parse(Value::parse(R"({"groups": {"interns": []}, "roles": {"editor": []}})"))
          .value();
  const Value rules = Value::parse(
      R"({"version": 2, "rules": [{"effect": "deny", "actions": "write", "who": "*", )" + fields +
      "}]}");
  return warnings_of(Rules::parse(rules).take_or_throw(), &policy);
}

TEST(RuleWarnings, NameTheRuleTheValueAndTheRemedy) {
  EXPECT_EQ(rule_warnings(R"("path": "/price/")"),
            Warnings{"rule 1, path: \"/price/\" has a trailing slash and matches only the empty "
                     "key \"\"; remove the slash"});
}

TEST(RuleWarnings, NameASubscriberThatNoRuleLetsRead) {
  const auto with_reader = [](const std::string& who) {
    const Value rules = Value::parse(
        R"({"rules": [{"effect": "allow", "actions": "subscribe", "who": "invited"},
                      {"effect": "allow", "actions": "read", "who": ")" +
        who + R"("}]})");
    return warnings_of(Rules::parse(rules).take_or_throw(), nullptr);
  };
  for (const char* const who : {"invited", "*", "subscriber"})
    EXPECT_EQ(with_reader(who), Warnings());
  const Warnings warnings = with_reader("owner");
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_TRUE(warnings[0].starts_with("rule 1, actions: \"subscribe\" gives a live copy"));
}

TEST(RuleWarnings, FindEachKindOfTypo) {
  for (const auto& [fields, cause] : {
           std::pair{R"("path": "/")", "omit path"},
           {R"("path": ["/a", "/a//b"])", "double slash"},
           {R"("path": "/a /b")", "trailing space"},
           {R"("path": "/price\u00a0")", "trailing space"},
           {R"("path": "/items/0/price")", "no list element"},
           {R"("root": "data ")", "trailing space"},
           {R"("root": "/data")", "looks like a path"},
           {R"("root": "doc*")", "not a wildcard"},
           {R"("who": "hyperty://example.org/ida ")", "trailing space"},
           {R"("who": "hyperty://example.org/* ")", "trailing space"},
           {R"("who": " hyperty://example.org/*")", "trailing space"},
           {R"("who": "hyperty://example.org /*")", "in its domain"},
           {R"("who": "hyperty://example.org/ida,")", "separator"},
           {R"("who": "hyperti://example.org/*")", "unknown scheme"},
           {R"("who": "https://**")", "unknown scheme"},
           {R"("who": "hyperty://example.org/*/")", "trailing or double slash"},
           {R"("who": "hyperty://*.example.org")", "append /**"},
           {R"("who": "group:intern")", "define the group"},
           {R"("who": "role:interns")", "define the role"},
           {R"("who": "group: interns")", "trailing space"},
           {R"("who": "group:*")", "not a wildcard"},
           {R"("actions": "execute:*")", "not a wildcard"},
           {R"("actions": "delete", "who": "creator")", "did you mean owner"},
           {R"("actions": "subscribe", "who": "subscriber")", "never matches"},
           {R"("when": {"not": {"domain": "example.org/"}})", "not a domain"},
           {R"("when": {"any": [{"domain": ["a.org", "*.b.org"]}]})", "like"},
           {R"("when": {"schema": {"equals": "board "}})", "trailing space"},
           {R"("when": {"date": {"between": ["2027-01-02", "2027-01-01"]}})", "swap the dates"},
           {R"("path": "/sum", "when": {"new": {"greater_than": "1000"}})", "remove the quotes"},
           {R"("path": "/sum", "when": {"not": {"new": {"less_than": "-1.5"}}})", "the quotes"},
           {R"("path": "/paid", "when": {"new": "true"})", "never matches a boolean"},
           {R"("when": {"at:/sum": {"less_than": "1e3"}})", "never matches a number"},
           {R"("when": {"time": {"greater_than": "22:00", "less_than": "06:00"}})", "between"},
           {R"("when": {"time": {"greater_than": "23:59"}})", "never matches"},
           {R"("when": {"time": {"less_than": "00:00"}})", "never matches"},
           {R"("when": {"weekday": {"greater_than": "fri", "less_than": 1}})", "between"},
           {R"("when": {"weekday": {"greater_than": "sunday"}})", "never matches"},
           {R"("when": {"date": {"greater_than": "2027-01-02", "less_than": "2027-01-01"}})",
            "never matches"},
       }) {
    const Warnings warnings = rule_warnings(fields);
    ASSERT_EQ(warnings.size(), 1U) << fields;
    EXPECT_NE(warnings[0].find(cause), std::string::npos) << warnings[0];
  }
}

TEST(RuleWarnings, LeaveCorrectRulesAlone) {
  for (const char* fields :
       {R"("path": ["", "/**", "/a/*/b", "/first name", "/years/2026", "/a~1"], "root": "*")",
        R"("who": ["**", "hyperty://**", "*://*/ida", "hyperty://*.example.org:80/**"])",
        R"("who": ["hyperty://example.org/Ida Smith", "creator", "group:interns", "role:editor"])",
        R"("actions": ["execute:reset", "subscribe"], "who": "subscriber")",
        R"("path": "/a", "when": {"new": ["1000", true], "at:/day": {"less_than": "2030-01-01"}})",
        R"("when": {"time": {"greater_than": "06:00", "less_than": "22:00"},
                    "weekday": {"between": ["fri", "mon"]}})",
        R"("when": {"domain": {"like": "*.org"}, "weekday": [1, "tue"],
                    "time": {"between": ["22:00", "06:00"]}})"})
    EXPECT_EQ(rule_warnings(fields), Warnings()) << fields;
  for (const Rules& preset : {Rules::owner(), Rules::open(), Rules::closed()})
    EXPECT_EQ(warnings_of(preset, nullptr), Warnings());
}

TEST(RuleWarnings, DoNotGuessGroupsWithoutAPolicy) {
  const Value rules =
      Value::parse(R"({"rules": [{"effect": "deny", "actions": "write", "who": "group:any"}]})");
  EXPECT_EQ(warnings_of(Rules::parse(rules).value(), nullptr), Warnings());
}

TEST(RuleWarnings, CoverAPolicysMembersAndRules) {
  const Warnings warnings = warnings_of(Policy::parse(Value::parse(R"({
      "groups": {"interns": ["hyperty://example.org/ida "]}, "roles": {"editor ": []},
      "access": {"rules": [{"effect": "deny", "actions": "write", "who": "group:intern"}]}})"))
                                            .value());
  ASSERT_EQ(warnings.size(), 3U);
  EXPECT_TRUE(warnings[0].starts_with(R"(groups, "interns": "hyperty://example.org/ida%20" has)"));
  EXPECT_TRUE(warnings[1].starts_with(R"(roles: "editor " has)"));
  EXPECT_TRUE(warnings[2].starts_with(R"(rule 1, who: "group:intern" is not defined)"));
}

TEST(RuleWarnings, AreCutShort) {
  const Warnings warnings = rule_warnings("\"path\": " + Value(Value::Array(25, "/a/")).to_json());
  ASSERT_EQ(warnings.size(), 21U);
  EXPECT_EQ(warnings.back(), "5 more warnings are not shown");
}

}  // namespace
}  // namespace syncline::access
