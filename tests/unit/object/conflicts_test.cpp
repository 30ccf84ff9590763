// Where two histories meet, and changes made anew on a tree that moved on.
#include "object/conflicts.hpp"

#include <gtest/gtest.h>

#include "object/difference.hpp"
#include "object/resume/remake.hpp"
#include "object/resume/replacements.hpp"
#include "object_support.hpp"

namespace syncline::object {
namespace {

/// A document with this tree, its strings at `texts` live.
std::unique_ptr<crdt::Doc> document(const Value& tree, const std::vector<std::string>& texts = {}) {
  auto doc = test::Replica::make_doc(1);
  crdt::SharedType* const root = *doc->root(kDataRoot, crdt::TypeKind::kMap);
  content::Tree edit(*root);
  EXPECT_TRUE(edit.set({}, tree).ok());
  for (const std::string& text : texts) EXPECT_TRUE(edit.make_text({text}).ok());
  return doc;
}

crdt::SharedType& root_of(crdt::Doc& doc) { return **doc.root(kDataRoot, crdt::TypeKind::kMap); }

Changes changes(const Value& from, const Value& to, const std::vector<std::string>& texts = {}) {
  const auto before = document(from, texts);
  const auto after = document(to, texts);
  return difference(root_of(*before), root_of(*after));
}

/// The tree that `now` becomes when what led from `from` to `to` is made on it.
Value remade(const Value& from, const Value& to, const Value& now,
             const std::vector<std::string>& texts = {}) {
  const auto doc = document(now, texts);
  content::Tree tree(root_of(*doc));
  for (const Change& change : changes(from, to, texts))
    EXPECT_TRUE(remake(Write(change), tree).ok());
  return root_of(*doc).to_json();
}

TEST(Conflicts, EditsOfDifferentPlacesAreNone) {
  const Value base = {{"a", 1}, {"b", {{"x", 1}, {"y", 1}}}};
  const Changes ours = changes(base, {{"a", 2}, {"b", {{"x", 2}, {"y", 1}}}});
  const Changes theirs = changes(base, {{"a", 1}, {"b", {{"x", 1}, {"y", 2}}}});
  EXPECT_TRUE(common_places(ours, theirs).empty());
}

TEST(Conflicts, AreTheOuterOfTwoPlacesOneWithinTheOther) {
  const Value base = {{"a", {{"x", 1}, {"y", 1}}}};
  const Changes ours = changes(base, {{"a", {{"x", 2}, {"y", 2}}}});
  const Changes theirs = changes(base, {{"a", 7}});
  EXPECT_EQ(common_places(ours, theirs), (std::vector<Path>{{"a"}}));
  EXPECT_EQ(common_places(theirs, ours), (std::vector<Path>{{"a"}}));
}

TEST(Conflicts, AListIsOnePlace) {
  const Value base = {{"list", Value::array({1, 2, 3})}};
  const Changes ours = changes(base, {{"list", Value::array({0, 1, 2, 3})}});
  const Changes theirs = changes(base, {{"list", Value::array({1, 2, 3, 4})}});
  EXPECT_EQ(common_places(ours, theirs), (std::vector<Path>{{"list"}}));
}

TEST(Conflicts, WhatIsThereMayBeNothing) {
  const auto doc = document({{"a", {{"x", 1}}}});
  EXPECT_EQ(value_at(root_of(*doc), {"a", "x"}), Value(1));
  EXPECT_EQ(value_at(root_of(*doc), {"b"}), std::nullopt);
}

TEST(Remake, SetsAndRemovesMembers) {
  EXPECT_EQ(remade({{"a", 1}, {"b", 1}}, {{"a", 2}, {"c", 3}}, {{"a", 9}, {"b", 1}, {"d", 4}}),
            Value::object({{"a", 2}, {"c", 3}, {"d", 4}}));
}

TEST(Remake, MergesANewListButNotANewPosition) {
  const auto parse = [](std::string_view json) { return Value::parse(json); };
  EXPECT_EQ(remade(Value::object(), parse(R"({"at": [9, 9], "ids": [9]})"),
                   parse(R"({"at": [7, 7], "ids": [7]})")),
            parse(R"({"at": [9, 9], "ids": [7, 9]})"));
}

TEST(Remake, ASpliceFollowsWhatItRemoves) {
  EXPECT_EQ(remade({{"l", Value::array({1, 2, 3})}}, {{"l", Value::array({1, 9, 3})}},
                   {{"l", Value::array({0, 0, 1, 2, 3})}}),
            Value::object({{"l", Value::array({0, 0, 1, 9, 3})}}));
}

TEST(Remake, ASpliceWhoseTargetIsGoneOnlyInserts) {
  EXPECT_EQ(remade({{"l", Value::array({1, 2, 3})}}, {{"l", Value::array({1, 9, 3})}},
                   {{"l", Value::array({1})}}),
            Value::object({{"l", Value::array({1, 9})}}));
}

TEST(Remake, TextsAreEditedInPlace) {
  EXPECT_EQ(remade({{"t", "one two three"}}, {{"t", "one 2 three"}},
                   {{"t", "zero \U0001F600 one two three"}}, {"t"}),
            Value::object({{"t", "zero \U0001F600 one 2 three"}}));
}

TEST(Remake, AMarkedReplacementIsNeverInsertedBesideAChangedElement) {
  const auto replace = [](const Value& old, const Value& next, const char* now) {
    const auto splice = [](Value removed, Value inserted) {
      Change change;
      change.type = Change::Type::kSplice;
      change.path = {"list"};
      change.removed = std::move(removed);
      change.inserted = std::move(inserted);
      return Write(change);
    };
    Writes edit{splice(Value::array({old}), Value::array()),
                splice(Value::array(), Value::array({next}))};
    join_replacements(edit, Join::kRequired);
    EXPECT_EQ(edit.size(), 1U);
    const auto doc = document({{"list", Value::parse(now)}});
    content::Tree tree(root_of(*doc));
    const Result<void> result = remake(edit.front(), tree);
    return (result.ok() ? "" : "failed: ") + root_of(*doc).to_json()["list"].to_json();
  };
  EXPECT_EQ(replace("b", "c", R"(["z","b"])"), R"(["z","c"])");
  EXPECT_EQ(replace("b", "c", R"(["a","z"])"), R"(failed: ["a","z"])");
  EXPECT_EQ(replace(2, 3, "[1,50]"), "[3,50]");
}

TEST(Remake, MarkedReplacementsOverwriteSeveralNumbersOfAPosition) {
  const Value rest = Value::parse(R"({"at":[20]})");
  Writes edit = to_writes(changes(Value::parse(R"({"at":[10,20,30]})"), rest));
  for (const Change& insertion : changes(rest, Value::parse(R"({"at":[7,20,9]})")))
    edit.emplace_back(insertion);
  join_replacements(edit, Join::kRequired);
  const auto doc = document(Value::parse(R"({"at":[1,2,3]})"));
  content::Tree tree(root_of(*doc));
  for (const Write& change : edit) ASSERT_TRUE(remake(change, tree).ok());
  EXPECT_EQ(root_of(*doc).to_json(), Value::parse(R"({"at":[7,2,9]})"));
}

TEST(Remake, SaysWhereTheParentIsGone) {
  const auto doc = document({{"b", 1}});
  content::Tree tree(root_of(*doc));
  const Changes made = changes({{"a", {{"x", 1}}}}, {{"a", {{"x", 2}}}});
  ASSERT_EQ(made.size(), 1u);
  const Result<void> result = remake(Write(made[0]), tree);
  ASSERT_FALSE(result.ok());
  EXPECT_EQ(result.error().code(), Code::kNotFound);
}

TEST(Conflicts, AnAddedMapOrListIsRemadeWhereThereIsNoneOfItsKind) {
  for (const char* json : {R"({"a":{"b":[1]}})", R"({"a":["x"]})", R"({"a":{}})", R"({"a":[]})"}) {
    const Value added = Value::parse(json);
    for (const char* now : {"{}", R"({"a":null})", R"({"a":7})"})
      EXPECT_EQ(remade(Value::object(), added, Value::parse(now)), added) << now;
  }
}

}  // namespace
}  // namespace syncline::object
