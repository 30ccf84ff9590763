// What a reader gets of a document, under rules and selections.
#include "access/mask.hpp"

#include <gtest/gtest.h>

#include "access/authorship.hpp"
#include "access/check.hpp"
#include "content/tree.hpp"

namespace syncline::access {
namespace {

constexpr const char* kReader = "hyperty://x/me";

Rules read_rules(const std::string& combine, const std::string& list) {
  return Rules::parse(Value::parse(R"({"combine": ")" + combine + R"(", "rules": [)" + list + "]}"))
      .take_or_throw();
}

std::string read_rule(const std::string& effect, const std::string& path,
                      const std::string& who = "*") {
  return R"({"actions": "read", "effect": ")" + effect + R"(", "who": ")" + who + "\"" +
         (path.empty() ? "}" : R"(, "path": ")" + path + "\"}");
}

/// Returns the reader's copy of `content`. It must be the same for shared types and plain values.
Value masked_content(const char* content, const Rules& rules, const Value& only = {}) {
  const auto sight =
      Sight::of(rules, {.identity = kReader}, {}, parse_selection(only).take_or_throw());
  const Value members = Value::parse(content);
  std::vector<Value> results;
  for (const bool is_plain : {false, true}) {
    crdt::Doc doc({.client = 1});
    crdt::Map data(*doc.root("data", crdt::TypeKind::kMap).value());
    if (!is_plain) content::fill_map(data, members).or_throw();
    if (is_plain)
      for (const auto& [key, value] : members.members()) data.set(key, value);
    const Authorship authors;
    const Bytes masked = Mask(*sight, doc, authors).apply(doc.encode_state_as_update_v1()).update;
    EXPECT_EQ(text_of(masked).find("secret"), std::string_view::npos);
    crdt::Doc copy({.client = 2});
    EXPECT_FALSE(copy.apply_update_v1(masked).value().pending);
    EXPECT_EQ(copy.state_vector().get(1), doc.state_vector().get(1));
    EXPECT_EQ(view_of_copy(copy.state_vector()), sight->mark());
    results.push_back(copy.root("data", crdt::TypeKind::kMap).value()->to_json());
  }
  EXPECT_EQ(results[0], results[1]);
  return results[0];
}

Rules denying_reads(const std::string& path) {
  return read_rules("deny-overrides", read_rule("allow", "") + "," + read_rule("deny", path));
}

TEST(Mask, RemovesHiddenMembersAtAnyDepth) {
  EXPECT_EQ(masked_content(R"({"a": {"pin": {"secret": 1}, "b": [{"pin": "secret", "c": 1}]}})",
                           denying_reads("/**/pin")),
            Value::parse(R"({"a": {"b": [{"c": 1}]}})"));
}

TEST(Mask, KeepsTheElementsOfAListWithoutTheirContent) {
  EXPECT_EQ(masked_content(R"({"list": ["secret", {"secret": 1}, ["secret"]]})",
                           denying_reads("/list/*")),
            Value::parse(R"({"list": [null, {}, []]})"));
}

TEST(Mask, ShowsOnlyTheContainersOnTheWayToAnAllowedPath) {
  const Rules rules = read_rules("deny-overrides", read_rule("allow", "/players/*/name"));
  EXPECT_EQ(
      masked_content(
          R"({"players": {"a": {"name": "A", "x": "secret"}, "b": "secret"}, "c": ["secret"]})",
          rules),
      Value::parse(R"({"players": {"a": {"name": "A"}}})"));
  EXPECT_TRUE(decide(rules, {.identity = kReader}, Action::kRead).allow);
}

TEST(Mask, OpensAPathInsideAHiddenOneOnlyIfItsRuleWouldWin) {
  const char* const content = R"({"hand": {"count": 1, "cards": ["secret"]}})";
  const std::string list = read_rule("allow", "/hand/count") + "," + read_rule("deny", "/hand");
  EXPECT_EQ(masked_content(content, read_rules("first-applicable", list)),
            Value::parse(R"({"hand": {"count": 1}})"));
  EXPECT_EQ(masked_content(content, read_rules("deny-overrides", list)), Value::object());
}

TEST(Mask, SelfIsTheKeyAtTheLastWildcard) {
  const Rules rules = read_rules("deny-overrides", read_rule("allow", "/*/*/cards", "self"));
  EXPECT_EQ(masked_content(R"({"hyperty://x/me": {"hyperty://x/you": {"cards": "secret"}},
                               "t": {"hyperty://x/me": {"cards": 1, "other": "secret"}}})",
                           rules),
            Value::parse(R"({"hyperty://x/me": {}, "t": {"hyperty://x/me": {"cards": 1}}})"));
  EXPECT_FALSE(decide(rules, {.identity = std::string(bus::kAnonymous)}, Action::kRead).allow);
}

TEST(Mask, ASelectionNarrowsWhatTheRulesShowAndLeavesNoKeyNames) {
  EXPECT_EQ(
      masked_content(R"({"rooms": {"a": {"n": 1, "pin": "secret"}, "secret": {}}, "secret2": 1})",
                     denying_reads("/**/pin"), Value::array({"/rooms/a"})),
      Value::parse(R"({"rooms": {"a": {"n": 1}}})"));
  EXPECT_EQ(masked_content(R"({"secret": 1})", Rules::open(), Value::array({"notes:"})),
            Value::object());
}

TEST(Sight, IsNullUnlessSomethingMayBeAbsent) {
  EXPECT_EQ(Sight::of(Rules::open(), {.identity = kReader}, {}), nullptr);
  EXPECT_EQ(Sight::of(denying_reads("/a"), {.identity = kReader, .grant = Role::kAdmin}, {}),
            nullptr);
  // Without a path, `creator` has no effect on reading.
  const std::string all = read_rule("allow", "") + "," + read_rule("allow", "/a");
  EXPECT_EQ(Sight::of(read_rules("deny-overrides", all + "," + read_rule("deny", "", "creator")),
                      {.identity = kReader}, {}),
            nullptr);
}

TEST(Sight, IsNullIfEveryHiddenPathIsAllowedFirst) {
  const auto sight = [](const char* combine, const std::string& first) {
    const std::string rest = read_rule("deny", "/a/*") + "," + read_rule("allow", "");
    return Sight::of(read_rules(combine, first + "," + rest), {.identity = kReader}, {});
  };
  EXPECT_EQ(sight("first-applicable", read_rule("allow", "/a/*", kReader)), nullptr);
  EXPECT_NE(sight("deny-overrides", read_rule("allow", "/a/*", kReader)), nullptr);
  for (const std::string& narrower :
       {read_rule("allow", "/a/b"), read_rule("allow", "/a/*", "self"),
        read_rule("allow", "/a/*", "creator"), read_rule("allow", "/a/*", "hyperty://x/you")})
    EXPECT_NE(sight("first-applicable", narrower), nullptr) << narrower;
}

TEST(Sight, KeepsItsMarkThroughChangesThatShowTheSame) {
  const auto mark = [](const Rules& rules, const Value& only) {
    return Sight::of(rules, {.identity = kReader}, {}, parse_selection(only).take_or_throw())
        ->mark();
  };
  const Rules more =
      read_rules("deny-overrides", R"({"effect": "allow", "actions": "write", "who": "*"},)" +
                                       read_rule("allow", "") + "," + read_rule("deny", "/a"));
  EXPECT_EQ(mark(denying_reads("/a"), Value::array({"/x", "/y"})),
            mark(more, Value::array({"/y", "/x"})));
  EXPECT_NE(mark(denying_reads("/a"), {}), mark(denying_reads("/b"), {}));
  EXPECT_NE(mark(denying_reads("/a"), {}), mark(denying_reads("/a"), Value::array()));
}

TEST(Sight, RejectsInvalidSelections) {
  for (const char* only : {R"("/a")", "[1]", R"(["a"])", R"(["/a*"])", R"(["root:a"])"})
    EXPECT_FALSE(parse_selection(Value::parse(only)).ok()) << only;
}

TEST(ReadRules, SelfNeedsAWildcardInEachPath) {
  for (const char* path : {"", "/hands", "/hands/**"})
    EXPECT_THROW(read_rules("deny-overrides", read_rule("allow", path, "self")), Error) << path;
}

TEST(ReadRules, CheckDecidesAtAPath) {
  const auto check_at = [](const std::vector<Step>& steps) {
    return check(denying_reads("/a/b"), {.identity = kReader}, {}, {.actions = {Action::kRead}},
                 {.place = {.root = "data", .steps = steps}}, Authorship());
  };
  EXPECT_TRUE(check_at({{"a"}}).decision.allow);
  EXPECT_TRUE(check_at({{"a"}}).hides_below);
  EXPECT_FALSE(check_at({{"a"}, {"b"}}).decision.allow);
  EXPECT_EQ(check_at({{"a"}, {"b"}}).decision.rule, "rule 2");
}

TEST(ReadRules, APartialReaderGetsNoSubdocument) {
  const std::string subscribing = R"({"effect": "allow", "actions": "subscribe", "who": "*"},)";
  for (const std::string& narrow : {read_rule("allow", "/a"), read_rule("deny", "/a/*", "self"),
                                    read_rule("deny", "/a", "creator")}) {
    const Rules inherited = read_rules("deny-overrides", subscribing + narrow).for_subdocuments();
    EXPECT_FALSE(decide(inherited, {.identity = kReader}, Action::kSubscribe).allow) << narrow;
    EXPECT_TRUE(Rules::parse(inherited.print()).ok()) << narrow;
  }
}

}  // namespace
}  // namespace syncline::access
