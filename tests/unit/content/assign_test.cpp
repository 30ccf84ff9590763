// Assignments of JSON: which elements stay, how values are stored, and what a second writer keeps.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <random>
#include <sstream>

#include "content/equal_parts.hpp"
#include "content/tree.hpp"
#include "content/typed_form.hpp"
#include "support/seeds.hpp"
#include "support/source_path.hpp"

namespace syncline::content {
namespace {

Path path_of(std::string_view pointer) { return to_path(parse_pointer(pointer)); }

struct Document {
  explicit Document(std::string_view initial, crdt::ClientId client = 1) : doc({.client = client}) {
    fill_map(Map(root), Value::parse(initial)).or_throw();
  }

  Result<void> try_set(std::string_view pointer, std::string_view json,
                       Grain grain = Grain::kFine) {
    return tree.set(path_of(pointer), Value::parse(json), {.grain = grain});
  }
  void set(std::string_view pointer, std::string_view json, Grain grain = Grain::kFine) {
    try_set(pointer, json, grain).or_throw();
  }
  Element at(std::string_view pointer) const { return tree.require(path_of(pointer))->element; }
  SharedType& type(std::string_view pointer) const { return *std::get<SharedType*>(at(pointer)); }
  /// "plain", or the kind of the shared type.
  std::string kind(std::string_view pointer) const {
    return std::holds_alternative<Value>(at(pointer)) ? "plain" : kind_name(type(pointer).kind());
  }
  Bytes state() const { return doc.encode_state_as_update_v1(); }
  void receive(const Document& other) { doc.apply_update_v1(other.state()).value(); }

  Doc doc;
  SharedType& root = *doc.root("data", TypeKind::kMap).value();
  Tree tree{root};
};

TEST(Assign, FollowsTheSharedTable) {
  std::stringstream text;
  text << std::ifstream(syncline::test::source_path("tests/conformance/assignments.json")).rdbuf();
  const Value table = Value::parse(text.str());
  Value::Array examples = table["cases"].items();
  std::ranges::copy(table["grids"].items(), std::back_inserter(examples));
  ASSERT_GE(examples.size(), 50U);
  for (const Value& example : examples) {
    SCOPED_TRACE(example["name"].string());
    Document document(Value::object({{"list", example["before"]}}).to_json());
    const std::vector<ID> before = element_ids(document.type("/list"));
    document.set("/list", example["after"].to_json());

    Value::Array stays;
    for (const ID id : element_ids(document.type("/list"))) {
      const auto old = std::ranges::find(before, id);
      stays.push_back(old == before.end() ? Value() : Value(old - before.begin()));
    }
    EXPECT_EQ(document.type("/list").to_json(), example["after"]);
    EXPECT_EQ(Value(stays), example["stays"]);
  }
}

constexpr std::string_view kNotebook = R"({
  "cells": {"$type": "array", "values": [
    {"$type": "map", "entries": {"id": "a", "source": {"$type": "text", "delta": [{"insert": "x"}]},
                                 "outputs": {"$type": "array", "values": [{"text": "1"}]}}},
    {"$type": "map", "entries": {"id": "b", "source": {"$type": "text", "delta": []},
                                 "outputs": {"$type": "array", "values": []}}}]},
  "shapes": {"$type": "array", "values": [{"key": "s1", "val": {"x": 1, "tags": ["t"]}}]},
  "body": {"$type": "xml-fragment", "children": [{"$type": "xml-element", "name": "p"}]}})";

TEST(Assign, WritingBackWhatWasReadChangesNothing) {
  Document document(kNotebook);
  const Bytes before = document.state();
  document.set("", document.root.to_json().to_json());
  document.set("/cells", to_typed(document.at("/cells")).to_json());
  EXPECT_EQ(document.state(), before);
}

TEST(Assign, APlainRecordStaysPlain) {
  Document document(kNotebook);
  document.set("/shapes", R"([{"key": "s1", "val": {"x": 2, "tags": []}}, {"key": "s2"}])");
  document.set("/shapes/0/val/x", "3");
  document.tree.push_back(path_of("/shapes/0/val/tags"), "u").or_throw();
  document.tree.push_back({"shapes"}, {{"key", "s3"}}).or_throw();
  EXPECT_EQ(to_typed(document.at("/shapes")), Value::parse(R"({"$type": "array", "values": [
      {"key": "s1", "val": {"x": 3, "tags": ["u"]}}, {"key": "s2"}, {"key": "s3"}]})"));
}

TEST(Assign, NoRecordMovesForTheSakeOfPlainOnesThatChange) {
  Document document(R"({"l": {"$type": "array", "values": [
      {"key": "footer"}, {"key": "a", "n": 1}, {"key": "b", "n": 1}]}})");
  const ID footer = element_id(document.type("/l"), 0);
  document.set("/l", R"([{"key": "a", "n": 0}, {"key": "b", "n": 0}, {"key": "footer"}])");
  EXPECT_EQ(element_id(document.type("/l"), 2), footer);
}

TEST(Assign, ANewElementIsStoredLikeItsSiblings) {
  Document document(kNotebook);
  document.set("/cells/-", R"({"id": "c", "source": "z", "outputs": [{"text": "3"}]})");
  document.set("/cells/1/outputs", R"([{"text": "2"}])");
  EXPECT_EQ(document.kind("/cells/2"), "map");
  EXPECT_EQ(document.kind("/cells/2/source"), "text");
  EXPECT_EQ(document.kind("/cells/2/outputs"), "array");
  EXPECT_EQ(document.kind("/cells/2/outputs/0"), "plain");
  EXPECT_EQ(document.kind("/cells/1/outputs/0"), "plain");
}

TEST(Assign, ANewRecordOfADictionaryIsStoredLikeItsSiblings) {
  Document document(R"({"cards": {"a": {"notes": {"$type": "text", "text": "live"}}}})");
  document.set("/cards/b", R"({"notes": "new", "title": "plain"})");
  EXPECT_EQ(document.kind("/cards/b/notes"), "text");
  EXPECT_EQ(document.kind("/cards/b/title"), "plain");
}

TEST(Assign, TwoEditsOfOneWordMerge) {
  EXPECT_EQ(merge_strings("12D3", "123", "2D"), "2");
  EXPECT_EQ(merge_strings("12D3", "123", "B2D3A"), "B23A");
  EXPECT_EQ(merge_strings("plan", "pan", "(plané)"), "(pané)");
  EXPECT_EQ(merge_strings("a cat", "a dog", "the cat"), "the dog");
}

TEST(Assign, AmongPeersAnyChangeReplacesATuple) {
  Document ann(R"({"position": [0, 0, 0]})", 1), bea("{}", 2);
  bea.receive(ann);
  WriteLog log{.has_hub = false};
  for (const auto& [peer, x] : {std::pair{&ann, 1}, std::pair{&bea, 2}})
    Tree(peer->root, nullptr, {}, Writer(&log))
        .set({"position"}, Value::array({x, 0, 0}))
        .or_throw();
  ann.receive(bea);
  EXPECT_EQ(ann.type("/position").to_json(), Value::array({2, 0, 0}));
}

TEST(Assign, RowsAreReplacedWhereTheRulesForbidEditingThem) {
  Document document(R"({"rows": [["a", "b"], ["c", "d"]]})");
  const SharedType* const rows = &document.type("/rows");
  const Tree::Gate gate = [&](const TreeTouch& touch) -> Result<void> {
    return touch.type == rows ? Result<void>() : Error(Code::kDenied, "a row is sealed");
  };
  const Value wider = Value::parse(R"([["a", "b", ""], ["c", "d", ""]])");
  Tree(document.root, nullptr, gate).set({"rows"}, wider).or_throw();
  EXPECT_EQ(document.type("/rows").to_json(), wider);
}

TEST(Assign, PointsAreEditedWhereTheRulesForbidReplacingThem) {
  Document document(R"({"line": [{"x": 0, "y": 1}, {"x": 2, "y": 3}]})");
  const std::vector<ID> before = element_ids(document.type("/line"));
  const Tree::Gate gate = [](const TreeTouch& touch) -> Result<void> {
    return touch.kind != TreeTouch::Kind::kRemove ? Result<void>()
                                                  : Error(Code::kDenied, "no removals");
  };
  const Value dragged = Value::parse(R"([{"x": 5, "y": 1}, {"x": 7, "y": 3}])");
  WriteLog log;
  Tree(document.root, nullptr, gate, Writer(&log)).set({"line"}, dragged).or_throw();
  EXPECT_EQ(document.type("/line").to_json(), dragged);
  EXPECT_EQ(element_ids(document.type("/line")), before);
}

Value shapes(int count) {
  Value::Array list;
  for (int id = 0; id < count; ++id)
    list.push_back(Value::object({{"id", id}, {"x", 0}, {"tags", Value::array({"new"})}}));
  return list;
}

TEST(EqualParts, AreFoundAroundAChangeOrAnInsertion) {
  Document document(Value::object({{"shapes", shapes(40)}}).to_json());
  const auto differing = [&](const Value& list) {
    const EqualParts equal(&document.type("/shapes"), list);
    std::vector<std::size_t> indexes;
    for (std::size_t i = 0; i < list.items().size(); ++i)
      if (!equal.in(&list).has(i)) indexes.push_back(i);
    return indexes;
  };
  Value changed = shapes(40);
  changed.items()[3]["x"] = 1;
  changed.items()[30]["tags"] = Value::array({"old"});
  EXPECT_EQ(differing(changed), (std::vector<std::size_t>{3, 30}));
  Value longer = shapes(40);
  longer.items().insert(longer.items().begin() + 20, Value::object({{"id", 99}}));
  EXPECT_EQ(differing(longer), std::vector<std::size_t>{20});
}

TEST(Assign, ChecksThePartsThatDifferInALongList) {
  Document document(Value::object({{"shapes", shapes(40)}}).to_json());
  Value list = shapes(40);
  list.items()[7]["tags"].items().emplace_back(Value::BigInt{1});
  const Bytes before = document.state();
  EXPECT_EQ(document.tree.set({"shapes"}, list).error().code(), Code::kSchema);
  EXPECT_EQ(document.state(), before);
}

TEST(Assign, AMovedElementKeepsItsKindsAndFormats) {
  Document document(kNotebook);
  document.set("/cells/0/source",
               R"({"$type": "text", "delta": [{"insert": "x", "attributes": {"bold": true}}]})");
  const Value before = to_typed(document.at("/cells"));
  Value::Array cells = document.type("/cells").to_json().items();
  std::ranges::reverse(cells);
  document.set("/cells", Value(cells).to_json());
  EXPECT_EQ(to_typed(document.at("/cells/0")), before["values"][1]);
  EXPECT_EQ(to_typed(document.at("/cells/1")), before["values"][0]);
}

TEST(Assign, ReplacingDiscardsTheStoredKinds) {
  Document document(kNotebook);
  document.set("/cells/0", R"({"id": "a", "source": "x"})", Grain::kReplace);
  document.set("/body", R"("text")", Grain::kReplace);
  EXPECT_EQ(document.kind("/cells/0/source"), "plain");
  EXPECT_EQ(document.kind("/body"), "plain");
}

TEST(Assign, AValueThatCannotHaveItsKindChangesNothing) {
  Document document(kNotebook);
  const Bytes before = document.state();
  const Result<void> xml = document.try_set("", R"({"cells": [], "body": "<p>new</p>"})");
  ASSERT_FALSE(xml.ok());
  EXPECT_EQ(xml.error().code(), Code::kSchema);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "/body", xml.error().message());

  const Result<void> typed =
      document.try_set("/cells", R"([{"id": "a", "source": {"$type": "text", "delta": 5}}])");
  ASSERT_FALSE(typed.ok());
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "/cells/0/source", typed.error().message());
  EXPECT_EQ(document.state(), before);
}

TEST(Assign, TheTypeMemberOfAnotherFormatIsData) {
  const std::string json =
      R"({"a":{"$type":"app.post","n":1},"b":{"$type":"text","colour":"red"}})";
  Document document("{}");
  document.set("", json);
  EXPECT_EQ(document.root.to_json().to_json(), json);
}

TEST(Assign, ARecordOfAnotherKindIsReplaced) {
  Document document(R"({"cells": [{"id": 1, "cell_type": "code", "source": "x"}]})");
  const ID before = element_id(document.type("/cells"), 0);
  document.set("/cells", R"([{"id": 1, "cell_type": "markdown", "source": "x"}])");
  EXPECT_NE(element_id(document.type("/cells"), 0), before);
}

TEST(Assign, AConcurrentEditNeverReachesAnotherRecord) {
  for (const char* pointer : {"/cards/0", "/current"}) {
    Document ours(R"({"cards": [{"id": 1, "title": "a"}], "current": {"id": 1, "title": "a"}})");
    Document theirs("{}", 2);
    theirs.receive(ours);
    theirs.set(std::string(pointer) + "/note", R"("about a")");
    ours.set(pointer, R"({"id": 2, "title": "b"})");
    ours.receive(theirs);
    EXPECT_EQ(to_json(ours.at(pointer)).to_json(), R"({"id":2,"title":"b"})");
  }
}

Value random_value(std::mt19937_64& random, int depth) {
  const auto kind = random() % (depth == 0 ? 3 : 6);
  if (kind == 0) return static_cast<int>(random() % 3);
  if (kind == 1) return std::string(random() % 3, static_cast<char>('a' + random() % 3));
  if (kind == 2) return random() % 2 == 0 ? Value() : Value(true);
  Value made = kind == 3 ? Value::array() : Value::object();
  for (auto count = random() % 5; count > 0; --count) {
    if (made.is_array())
      made.items().push_back(random_value(random, depth - 1));
    else
      made.set(std::array{"id", "key", "a", "b"}[random() % 4], random_value(random, depth - 1));
  }
  return made;
}

TEST(Assign, GivesAnyValueAndThenWritesNothing) {
  test::for_each_seed(1, [](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    Document document("{}");
    for (int step = 0; step < 30; ++step) {
      const std::string json =
          Value::array({random_value(random, 3), random_value(random, 3), random_value(random, 3)})
              .to_json();
      const bool is_plain = random() % 8 == 0;
      document.set("/list", is_plain ? R"({"$type": "array", "values": )" + json + "}" : json);
      ASSERT_EQ(to_json(document.at("/list")), Value::parse(json));
      const Bytes before = document.state();
      document.set("/list", json);
      ASSERT_EQ(document.state(), before);
    }
  });
}

}  // namespace
}  // namespace syncline::content
