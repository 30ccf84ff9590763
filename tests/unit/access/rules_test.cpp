// The JSON form of rule sets: read strictly, printed back.
#include "access/rules.hpp"

#include <gtest/gtest.h>

#include "access/tuning.hpp"

namespace syncline::access {
namespace {

std::string error_of(const char* json) {
  const Result<Rules> result = Rules::parse(Value::parse(json));
  if (result.ok()) return "no error";
  EXPECT_EQ(result.error().code(), Code::kMalformed);
  return result.error().message();
}

TEST(Rules, PresetsAreNames) {
  for (const char* preset : {"owner", "open", "private"}) {
    const Rules rules = Rules::parse(Value(preset)).value();
    EXPECT_EQ(rules.print(), Value(preset));
    EXPECT_FALSE(rules.needs_paths());
  }
  EXPECT_EQ(Rules(), Rules::owner());
  EXPECT_NE(Rules::parse(Value("public")).error().message().find("owner, open, private"),
            std::string::npos);
}

TEST(Rules, ReadTheExampleOfTheSpecification) {
  const Value json = Value::parse(R"({"version": 2, "combine": "deny-overrides", "rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": ["*"]},
      {"effect": "allow", "actions": ["write"], "who": ["owner"]},
      {"effect": "allow", "actions": ["add"], "who": ["subscriber"], "path": ["/messages/*"]},
      {"effect": "allow", "actions": ["change", "remove"], "who": ["creator"],
       "path": ["/messages/*"]},
      {"effect": "deny", "actions": ["write"], "who": ["group:interns"],
       "when": {"time": {"between": ["22:00", "06:00"]}}}]})");
  const Rules rules = Rules::parse(json).value();
  ASSERT_EQ(rules.rules().size(), 5U);
  EXPECT_EQ(rules.rules()[1].actions, kWrite);
  EXPECT_EQ(rules.rules()[2].paths, std::vector<std::string>{"/messages/*"});
  EXPECT_EQ(rules.rules()[3].who[0].kind, Who::Kind::kCreator);
  EXPECT_EQ(rules.rules()[4].effect, Effect::kDeny);
  EXPECT_TRUE(rules.needs_paths());
  EXPECT_EQ(rules.print(), json);
}

TEST(Rules, AreReadAsTheyArePrinted) {
  const Rules rules = Rules::parse(Value::parse(R"({"combine": "first-applicable", "rules": [
      {"effect": "allow", "actions": "write", "who": "hyperty://x/*", "root": "notes"},
      {"effect": "deny", "actions": ["execute:ring", "administer"], "who": ["role:guest", "**"],
       "priority": -3, "name": "guests"}]})"))
                          .value();
  EXPECT_EQ(rules.rules()[0].name, "guests") << "first-applicable asks by priority";
  EXPECT_EQ(rules.name_of(0), "guests");
  EXPECT_EQ(rules.name_of(1), "rule 1") << "a rule keeps the number it was written with";
  EXPECT_EQ(Rules::parse(rules.print()).value(), rules);
}

TEST(Rules, DenyMoreAndAllowLessInSubdocuments) {
  EXPECT_EQ(Rules::closed().for_subdocuments(), Rules::closed());
  const Rules rules = Rules::parse(Value::parse(R"({"combine": "first-applicable", "rules": [
      {"effect": "allow", "actions": "write", "who": "*", "path": "/notes/**"},
      {"effect": "allow", "actions": "read", "who": "*", "priority": 1},
      {"effect": "deny", "actions": "write", "who": "role:guest", "path": "/prices"},
      {"effect": "allow", "actions": "write", "who": "role:guest", "root": "chat"}]})"))
                          .value();
  const Rules expected = Rules::parse(Value::parse(R"({"combine": "first-applicable", "rules": [
      {"effect": "allow", "actions": "read", "who": "*", "priority": 1, "name": "rule 2"},
      {"effect": "deny", "actions": "write", "who": "role:guest", "name": "rule 3"}]})"))
                             .value();
  EXPECT_EQ(rules.for_subdocuments(), expected) << rules.for_subdocuments().print().to_json();
}

// A deny rule for "hyperty://Example.org/bob" once kept nobody out: sessions are of example.org.
TEST(Rules, MeanIdentitiesHoweverTheyAreSpelt) {
  const auto who = [](const std::string& text) -> std::string {
    const Result<std::vector<Who>> read = parse_who(text, "who");
    return read.ok() ? read->front().text : "error: " + read.error().message();
  };
  EXPECT_EQ(who("HYPERTY://Example.org/Bob b"), "hyperty://example.org/Bob%20b");
  EXPECT_EQ(who("hyperty://x/%62ob"), "hyperty://x/bob");
  EXPECT_EQ(who("hyperty://Example.org/*"), "hyperty://example.org/*");
  EXPECT_NE(who("comm://x/bob").find("its scheme is not hyperty"), std::string::npos);
  EXPECT_NE(who("hyperty://x/b?*").find("can match no URL"), std::string::npos);
}

TEST(Rules, RefuseWhatTheyDoNotKnow) {
  EXPECT_EQ(
      error_of(R"({"rules": [{"effect": "allow", "actions": "reed", "who": "*"}]})").substr(0, 44),
      "access rules: rule 1, actions: unknown actio");
  EXPECT_NE(error_of(R"({"rules": [{"effect": "allow", "actions": "read", "who": "bob"}]})")
                .find("rule 1, who: unknown subject \"bob\""),
            std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [{"effect": "allow", "actions": "read", "who": "*",
                                    "wen": {}}]})")
                .find("unknown field \"wen\""),
            std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [{"effect": "allow", "actions": "write", "who": "*",
                                    "path": "/user-*"}]})")
                .find("a * within a step"),
            std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [{"effect": "allow", "actions": "read"}]})")
                .find(R"(missing required field "who")"),
            std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [{"effect": "maybe", "actions": "read", "who": "*"}]})")
                .find(R"(must be allow or deny, got "maybe")"),
            std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [{"effect": "allow", "actions": "subscribe", "who": "*",
                                    "path": "/secret"}]})")
                .find("apply to read, add, change, remove"),
            std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [{"effect": "allow", "actions": "write", "who": "*",
                                    "path": "secret"}]})")
                .find("not a JSON pointer"),
            std::string::npos);
  EXPECT_NE(
      error_of(R"({"rules": [{"effect": "allow", "actions": [], "who": "*"}]})").find("empty list"),
      std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [{"effect": "allow", "actions": "read", "who": "*",
                                    "priority": 1e300}]})")
                .find("integer"),
            std::string::npos);
  EXPECT_NE(error_of(R"({"combine": "or", "rules": []})").find("combine"), std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [], "owner": "me"})").find("unknown field"), std::string::npos);
  EXPECT_NE(error_of("{}").find(R"(missing required field "rules")"), std::string::npos);
  EXPECT_NE(error_of("[]").find("preset"), std::string::npos);
  EXPECT_NE(error_of(R"({"rules": [7]})").find("rule 1: must be an object"), std::string::npos);
}

TEST(Rules, AreBounded) {
  Value::Array many(1001, Value::object({{"effect", "allow"}, {"actions", "read"}, {"who", "*"}}));
  EXPECT_FALSE(Rules::parse(Value::object({{"rules", many}})).ok());
  many.pop_back();
  EXPECT_TRUE(Rules::parse(Value::object({{"rules", many}})).ok());
  const Value long_who = Value::object(
      {{"effect", "allow"}, {"actions", "read"}, {"who", "hyperty://" + std::string(2000, 'x')}});
  EXPECT_FALSE(Rules::parse(Value::object({{"rules", Value::array({long_who})}})).ok());
  const auto with_paths = [](std::size_t each) {
    const Value rule = Value::object({{"effect", "allow"},
                                      {"actions", "write"},
                                      {"who", "*"},
                                      {"path", Value::Array(each, "/notes/**")}});
    return Rules::parse(Value::object({{"rules", Value::array({rule, rule, rule})}}));
  };
  EXPECT_TRUE(with_paths(666).ok());
  EXPECT_NE(with_paths(667).error().message().find("2000 paths"), std::string::npos);
}

TEST(Rules, NameABoundedNumberOfSubjects) {
  const auto naming = [](std::size_t rules, const std::string& who) {
    Value::Array all;
    for (std::size_t i = 0; i < rules; ++i)
      all.push_back(Value::object({{"effect", "allow"},
                                   {"actions", "read"},
                                   {"who", Value::Array(kRuleListMax, Value(who))}}));
    return Rules::parse(Value::object({{"rules", std::move(all)}})).value().check_subjects();
  };
  EXPECT_TRUE(naming(kSubjectsMax / kRuleListMax, "subscriber").ok());
  EXPECT_FALSE(naming(kSubjectsMax / kRuleListMax + 1, "subscriber").ok());
  EXPECT_FALSE(naming(1, "hyperty://example.org/**" + std::string(100, 'a')).ok());
}

}  // namespace
}  // namespace syncline::access
