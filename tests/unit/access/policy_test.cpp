// A hub's policy: who is in which group and has which role, and what rules make of that.
#include "access/policy.hpp"

#include <gtest/gtest.h>

#include "access/verdict.hpp"
#include "subjects.hpp"

namespace syncline::access {
namespace {

constexpr const char* kIda = "hyperty://example.org/ida";

Policy policy(const char* json) { return Policy::parse(Value::parse(json)).value(); }

TEST(Policy, SaysWhoIsInAGroupAndWhoHasARole) {
  const Policy hub = policy(R"({
      "groups": {"interns": ["hyperty://example.org/ida", "hyperty://interns.example.org/*"],
                 "everyone": "hyperty://**", "nobody": []},
      "roles": {"editor": ["hyperty://example.org/bob"]}})");
  const Who interns{Who::Kind::kGroup, "interns"};
  const Who everyone{Who::Kind::kGroup, "everyone"};
  const Who editor{Who::Kind::kRole, "editor"};
  EXPECT_TRUE(hub.has(interns, kIda));
  EXPECT_TRUE(hub.has(interns, "hyperty://interns.example.org/max"));
  EXPECT_FALSE(hub.has(interns, kBob));
  EXPECT_TRUE(hub.has(editor, kBob));
  EXPECT_FALSE(hub.has(editor, kIda));
  EXPECT_FALSE(hub.has({Who::Kind::kGroup, "nobody"}, kIda));
  EXPECT_FALSE(hub.has({Who::Kind::kRole, "interns"}, kIda)) << "a group is no role";
  EXPECT_TRUE(hub.has(everyone, kBob));
  EXPECT_FALSE(hub.has(everyone, bus::kAnonymous)) << "nobody in particular is in no group";
}

TEST(Policy, DecidesForRulesThatNameGroupsAndRoles) {
  const Policy hub = policy(R"({"groups": {"interns": "hyperty://example.org/ida"},
                                "roles": {"editor": "hyperty://example.org/*"}})");
  const Rules rules = Rules::parse(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "write"], "who": "role:editor"},
      {"effect": "deny", "actions": "write", "who": "group:interns"}]})"))
                          .value();
  const Circumstances now{.hub = &hub};
  EXPECT_TRUE(decide(rules, subject(kIda), Action::kRead, {}, now).allow);
  EXPECT_FALSE(decide(rules, subject(kIda), Action::kRead).allow) << "without a policy";
  EXPECT_EQ(decide_writes(rules, subject(kIda), now).rule, "rule 2");
  EXPECT_EQ(decide_writes(rules, subject(kBob), now).verdict, Verdict::kAll);
}

TEST(Policy, SubscriberIsWhoeverBothTheHubAndTheObjectLetIn) {
  const Policy keeps_out = policy(R"({"groups": {"interns": "hyperty://example.org/ida"},
      "access": {"rules": [{"effect": "deny", "actions": "subscribe", "who": "group:interns"}]}})");
  const Rules open = Rules::parse(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": "subscribe", "who": "*"},
      {"effect": "allow", "actions": "write", "who": "subscriber"}]})"))
                         .value();
  EXPECT_EQ(decide_writes(open, subject(kIda), {.hub = &keeps_out}).verdict, Verdict::kNone);
  EXPECT_EQ(decide_writes(open, subject(kBob), {.hub = &keeps_out}).verdict, Verdict::kAll);
  const Policy stops = policy(R"({"access": {"rules": [
      {"effect": "deny", "actions": "write", "who": "subscriber"}]}})");
  EXPECT_EQ(decide_writes(open, subject(kBob), {.hub = &stops}).verdict, Verdict::kNone);
}

TEST(Policy, WhoeverIsDeniedToReadCannotSubscribe) {
  const Rules rules = Rules::parse(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "deny", "actions": "read", "who": "hyperty://example.org/ida"}]})"))
                          .value();
  EXPECT_FALSE(decide(rules, subject(kIda), Action::kSubscribe).allow);
  EXPECT_TRUE(decide(rules, subject(kBob), Action::kSubscribe).allow);
}

TEST(Policy, NeedsAVersionIfTheEffectOfARuleDependsOnIt) {
  for (const char* const dependent :
       {R"({"effect": "deny", "actions": "write", "who": "*", "path": "/a/*/b"})",
        R"({"effect": "deny", "actions": "write", "who": "*", "root": "notes"})",
        R"({"effect": "allow", "actions": ["add", "remove"], "who": "*"})"}) {
    const Value plain =
        Value::parse(R"({"effect": "deny", "actions": "write", "who": "anonymous"})");
    Value set = Value::object({{"rules", Value::array({plain, Value::parse(dependent)})}});
    const auto parse = [&] { return Policy::parse(Value::object({{"access", set}})); };
    EXPECT_NE(parse().error().message().find("rule 2 depends"), std::string::npos) << dependent;
    for (const int version : {1, 2}) {
      set.set("version", version);
      EXPECT_EQ(parse()->rules().version(), version);
    }
  }
}

TEST(Policy, ThatIsMisspeltIsMalformed) {
  const auto error = [](const char* json) {
    const Result<Policy> parsed = Policy::parse(Value::parse(json));
    EXPECT_FALSE(parsed.ok()) << json;
    return parsed.ok() ? std::string() : parsed.error().message();
  };
  EXPECT_NE(error(R"({"group": {}})").find("groups, roles or access"), std::string::npos);
  EXPECT_NE(error(R"({"groups": ["interns"]})").find("must be an object"), std::string::npos);
  EXPECT_NE(error(R"({"groups": {"interns": "ida"}})").find("groups, interns"), std::string::npos);
  EXPECT_NE(error(R"({"roles": {"editor": ["owner"]}})").find("roles, editor"), std::string::npos);
  error(R"({"access": {"rules": [{}]}})");
  error(R"([])");
}

}  // namespace
}  // namespace syncline::access
