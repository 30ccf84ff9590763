// Rule sets of version 2: their form, and what `at:` reads.
#include <gtest/gtest.h>

#include "access/authorship.hpp"
#include "access/check.hpp"
#include "access/denials.hpp"
#include "access/identity_lists.hpp"
#include "access/warnings.hpp"
#include "content/stored_kind.hpp"
#include "subjects.hpp"

namespace syncline::access {
namespace {

/// A rule that allows Bob to write, with `fields` in place of its own.
Result<Rules> rule_with(const std::string& fields, int version = 2) {
  Value rule = Value::object({{"effect", "allow"}, {"actions", "write"}, {"who", kBob}});
  for (const auto& [name, value] : Value::parse("{" + fields + "}").members())
    rule.set(name, value);
  return Rules::parse(Value::object({{"version", version}, {"rules", Value::array({rule})}}));
}

Check check_bob(const std::string& fields, Action action, const char* pointer, Value added = {}) {
  static crdt::Doc doc({.client = 1});
  if (doc.roots().empty())
    content::fill_map(crdt::Map(*doc.root("data", crdt::TypeKind::kMap).value()), Value::parse(R"({
        "docs": {"a": {"sum": 5, "open": true, "tag": {"$type": "text", "text": "x1"}}, "b": {}},
        "acl": {"a": ["hyperty://example.org/bob"]}})"))
        .or_throw();
  return check(rule_with(fields).value(), subject(kBob), {}, {{action}},
               Target::find(doc, "data", pointer).value(), Authorship(),
               {&doc, Stored(std::move(added))});
}

TEST(DataRules, MistakesAreErrorsThatNameTheRemedy) {
  const std::pair<Result<Rules>, const char*> wrong[] = {
      {rule_with(R"("who": "at:/mods")", 1), "needs \"version\": 2"},
      {rule_with(R"("when": {"at:/open": true})", 1), "needs \"version\": 2"},
      {rule_with(R"("path": "/a", "when": {"new": 1})", 1), "needs \"version\": 2"},
      {rule_with(R"("when": {"new": 1})"), "needs a path"},
      {rule_with(R"("path": "/a", "actions": "read", "when": {"new": 1})"), "and write only"},
      {rule_with("", 3), "must be 1 or 2"},
      {rule_with(R"("who": "at:/mods", "actions": "read")"), "cannot depend on data"},
      {rule_with(R"("who": "at:/a/*/b", "path": "/a")"), "has more *"},
      {rule_with(R"("who": "at:/a/*/b", "path": "/**/*")"), "has more *"},
      {rule_with(R"("who": "at:/a/**")"), "without **"},
      {rule_with(R"("who": "at:mods")"), "start it with a slash"},
      {rule_with(R"("when": {"at:/a": {"less_than": true}})"), "a string or a number"}};
  for (const auto& [rules, words] : wrong) {
    ASSERT_FALSE(rules.ok()) << words;
    EXPECT_NE(rules.error().message().find(words), std::string::npos) << rules.error().message();
  }
}

TEST(DataRules, TheVersionIsAlwaysPrinted) {
  const Rules second = rule_with(R"("who": "at:/mods")").value();
  EXPECT_EQ(Rules::parse(second.print()).value(), second);
  const Rules first = rule_with("", 1).value();
  EXPECT_EQ(Rules::parse(first.print()).value(), first);
  EXPECT_EQ(Rules::members().expand()["version"], 2);
}

TEST(DataRules, AMissingVersionIsTwoUnlessTheSetWasPrinted) {
  const Value set = Value::parse(R"({"rules": []})");
  EXPECT_EQ(Rules::parse(set)->version(), 2);
  EXPECT_EQ(Rules::parse_printed(set)->version(), 1);
}

TEST(DataRules, ConditionsCompareValuesOfOneType) {
  const std::pair<const char*, bool> conditions[] = {
      {R"({"at:/docs/*/sum": {"between": [5, 10]}})", true},
      {R"({"at:/docs/*/sum": {"less_than": 5}})", false},
      {R"({"at:/docs/*/sum": {"greater_than": "1"}})", false},
      {R"({"at:/docs/*/sum": [4, 5], "at:/docs/*/open": true})", true},
      {R"({"at:/docs/*/tag": {"like": "x*"}})", true},
      {R"({"at:/docs/*/missing": null})", false},
      {R"({"not": {"at:/docs/*/missing": 1}})", true}};
  for (const auto& [when, holds] : conditions)
    EXPECT_EQ(check_bob(std::string(R"("path": "/docs/*", "when": )") + when, Action::kChange,
                        "/docs/a/sum")
                  .decision.allow,
              holds)
        << when;
}

TEST(DataRules, AWildcardCarriesItsKeyToAnotherMap) {
  const char* const rule = R"("who": "at:/acl/*", "path": "/docs/*")";
  EXPECT_TRUE(check_bob(rule, Action::kRemove, "/docs/a").decision.allow);
  const Check other = check_bob(rule, Action::kRemove, "/docs/b");
  EXPECT_FALSE(other.decision.allow);
  EXPECT_EQ(explain(other.readings.at(0)), "rule 1 reads at:/acl/* and finds no value");
}

TEST(DataRules, AnEditCannotGrantItselfARight) {
  const char* const owners = R"("who": "at:/docs/*/owner", "path": "/docs/*")";
  EXPECT_TRUE(
      check_bob(owners, Action::kAdd, "/docs/c", Value::object({{"owner", kBob}})).decision.allow);
  EXPECT_FALSE(check_bob(owners, Action::kAdd, "/docs/b/owner", kBob).decision.allow);
  EXPECT_FALSE(check_bob(R"("who": "at:/admin")", Action::kAdd, "/admin", kBob).decision.allow);
  EXPECT_FALSE(check_bob(R"("who": "at:/admin", "path": "/*")", Action::kAdd, "/admin", kBob)
                   .decision.allow);
}

TEST(DataRules, ACheckCoversTheMembersOfAnAddedValue) {
  const Rules set = rules(R"({"version": 2, "rules": [
      {"effect": "allow", "actions": "write", "who": "*"},
      {"name": "managers", "effect": "deny", "actions": "write", "who": "*", "path": "/*/ok"}]})");
  const auto decide_on = [&](const char* key) {
    return check(set, subject(kBob), {}, {{Action::kAdd}}, {{"data", {{.key = "taxi"}}}},
                 Authorship(), {nullptr, Stored(Value::object({{key, 1}}))})
        .decision;
  };
  EXPECT_TRUE(decide_on("sum").allow);
  EXPECT_FALSE(decide_on("ok").allow);
  EXPECT_EQ(decide_on("ok").rule, "managers");
}

TEST(DataRules, ARuleThatTestsEveryNewValueKeepsItsPath) {
  const Rules all = rule_with(R"("path": "/**", "root": "*", "when": {"new": 1})").value();
  EXPECT_EQ(Rules::parse(all.print()).value(), all);
  EXPECT_TRUE(all.for_subdocuments().rules().empty());
}

/// Returns how many entries of `members` are read for three writes of 50 rows each.
std::uint64_t entries_read_for_rows(const Value& members) {
  crdt::Doc doc({.client = 1});
  const auto data_of = [](crdt::Doc& of) {
    return crdt::Map(*of.root("data", crdt::TypeKind::kMap).value());
  };
  content::fill_map(data_of(doc), Value::object({{"members", members}})).or_throw();
  crdt::Doc writer({.client = 2});
  const PathVerdict verdict(rule_with(R"("who": "at:/members")").value(), subject(kBob), {});
  const Authorship authors;
  const std::uint64_t before = identity_entries_read();
  for (int write = 0; write < 3; ++write) {
    for (int row = 0; row < 50; ++row)
      data_of(writer).set(std::to_string(50 * write + row), Value::object({{"sum", 1}}));
    const crdt::Update update =
        crdt::decode_update_v1(writer.encode_state_as_update_v1(doc.state_vector())).value();
    const auto denials =
        find_denials({update, doc, authors, verdict, {}}, trace(update, doc, authors));
    EXPECT_EQ(std::ranges::count_if(denials, [](const auto& denial) { return !denial; }), 50);
    doc.apply(update);
  }
  return identity_entries_read() - before;
}

TEST(DataRules, AListOfIdentitiesIsNotReadForEachRow) {
  Value list = Value::array();
  Value set = Value::object();
  for (int i = 1; i <= 200; ++i) {
    const std::string identity = i == 200 ? kBob : "hyperty://example.org/" + std::to_string(i);
    list.items().emplace_back(identity);
    set.set(set_key_of(identity), identity);
  }
  EXPECT_EQ(entries_read_for_rows(list), 200U);
  EXPECT_EQ(entries_read_for_rows(set), 200U);
  EXPECT_EQ(entries_read_for_rows(Value::object({{"$type", "value"}, {"value", list}})), 3 * 200U);
}

TEST(DataRules, ASubdocumentKeepsTheirDenialsAndDropsTheRest) {
  EXPECT_TRUE(rule_with(R"("who": "at:/mods")")->for_subdocuments().rules().empty());
  const Rules denying = rule_with(R"("who": "at:/muted", "effect": "deny")")->for_subdocuments();
  EXPECT_EQ(denying.rules().at(0).who, std::vector{Who{}});
}

TEST(DataRules, ADeniedMemberGetsAWarningWithoutVersionTwo) {
  const auto warnings = [](const std::string& path, int version) {
    return warnings_of(rule_with(R"("effect": "deny", "path": ")" + path + '"', version).value(),
                       nullptr)
        .size();
  };
  EXPECT_EQ(warnings("/expenses/*/approved", 1), 1U);
  EXPECT_EQ(warnings("/**/approved", 1), 1U);
  EXPECT_EQ(warnings("/expenses/*/approved", 2), 0U);
  EXPECT_EQ(warnings("/title", 1), 1U);
}

}  // namespace
}  // namespace syncline::access
