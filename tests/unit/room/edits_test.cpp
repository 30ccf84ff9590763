// Reads and edits by JSON pointer, made by the room itself.
#include "room/write/edits.hpp"

#include <gtest/gtest.h>

#include "crdt/inspect.hpp"
#include "encoding/tuning.hpp"

namespace syncline::room {
namespace {

using namespace stored;

class EditsTest : public ::testing::Test {
 protected:
  Result<Bytes> edit(std::vector<bus::EditOp> ops, std::string root = "data",
                     std::string kind = "map") {
    std::unique_ptr<crdt::Doc> earlier;
    Result<Bytes> update = apply_edit(
        *doc_, bus::Edit{.root = std::move(root), .kind = std::move(kind), .ops = std::move(ops)},
        {.earlier = &earlier});
    if (earlier) doc_ = std::move(earlier);
    return update;
  }
  std::string json(std::string pointer = "", std::string root = "data", std::string kind = "") {
    const Result<Value> value = read_value(
        *doc_,
        bus::Read{.root = std::move(root), .kind = std::move(kind), .pointer = std::move(pointer)});
    return value.ok() ? value->to_json() : "error: " + value.error().message();
  }

  std::unique_ptr<crdt::Doc> doc_ = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 7});
};

TEST_F(EditsTest, SetsReadsAndDeletes) {
  const Result<Bytes> update = edit({{"set", "/title", "Plan"},
                                     {"set", "/steps", Value::array()},
                                     {"set", "/steps/-", Value::object({{"done", false}})}});
  ASSERT_TRUE(update.ok()) << update.error().message();
  EXPECT_EQ(json(), R"({"title":"Plan","steps":[{"done":false}]})");
  EXPECT_EQ(json("/steps/0/done"), "false");
  crdt::Doc copy({.client = 8});
  ASSERT_TRUE(copy.apply_update_v1(*update).ok());
  EXPECT_EQ(copy.state_vector(), doc_->state_vector());
  ASSERT_TRUE(edit({{"delete", "/steps/0", {}}}).ok());
  EXPECT_EQ(json("/steps"), "[]");
}

TEST_F(EditsTest, WhatIsNotThereCannotBeDeleted) {
  ASSERT_TRUE(edit({{"set", "/list", Value::array({1})}}).ok());
  for (const char* nowhere : {"/nothing", "/list/-", "/list/1", "/no/where"}) {
    const Result<Bytes> update = edit({{"delete", nowhere, {}}});
    ASSERT_FALSE(update.ok()) << nowhere;
    EXPECT_EQ(update.error().code(), Code::kNotFound) << update.error().message();
  }
}

TEST_F(EditsTest, AreAllOrNothing) {
  ASSERT_TRUE(edit({{"set", "/a", 1}}).ok());
  const crdt::StateVector before = doc_->state_vector();
  const Result<Bytes> update = edit({{"set", "/a", 2}, {"set", "/no/where", 3}});
  ASSERT_FALSE(update.ok());
  EXPECT_EQ(update.error().code(), Code::kNotFound);
  EXPECT_NE(update.error().message().find("operation 2 of 2"), std::string::npos);
  EXPECT_EQ(doc_->state_vector(), before);
  EXPECT_EQ(json(), R"({"a":1})");
}

TEST_F(EditsTest, ThatChangeNothingMakeNoUpdate) {
  ASSERT_TRUE(edit({{"set", "/a", 1}}).ok());
  EXPECT_TRUE(edit({{"set", "/a", 1}}).value().empty());
  EXPECT_TRUE(edit({}).value().empty());
}

TEST_F(EditsTest, AStringOntoALiveTextEditsItUnlessReplaced) {
  ASSERT_TRUE(edit({{"text", "/notes", "hello"}}).ok());
  ASSERT_TRUE(edit({{"set", "/notes", "hullo"}}).ok());
  const crdt::Clock edited = doc_->state_vector().get(7);
  EXPECT_EQ(json("/notes"), "\"hullo\"");
  crdt::SharedType* root = doc_->find_root("data");
  const auto is_live = [&] {
    return std::holds_alternative<crdt::SharedType*>(*crdt::Map(*root).get("notes"));
  };
  EXPECT_TRUE(is_live());
  ASSERT_TRUE(edit({{"replace", "/notes", "hullo"}}).ok());
  EXPECT_FALSE(is_live());
  EXPECT_EQ(json("/notes"), "\"hullo\"");
  EXPECT_GT(doc_->state_vector().get(7), edited);
  ASSERT_TRUE(edit({{"text", "/notes", "live again"}}).ok());
  EXPECT_TRUE(is_live());
  EXPECT_EQ(json("/notes"), "\"live again\"");
}

TEST_F(EditsTest, LiveTextsStandInListsToo) {
  ASSERT_TRUE(edit({{"set", "/l", Value::array({"a", "b"})}}).ok());
  ASSERT_TRUE(edit({{"text", "/l/-", "c"}, {"text", "/l/0", "A"}}).ok());
  EXPECT_EQ(json("/l"), R"(["A","b","c"])");
  ASSERT_TRUE(edit({{"replace", "/l/0", 1}}).ok());
  EXPECT_EQ(json("/l"), R"([1,"b","c"])");
}

TEST_F(EditsTest, OtherRootsHaveTheirOwnKind) {
  ASSERT_TRUE(edit({{"set", "", "hi"}}, "t", "text").ok());
  ASSERT_TRUE(edit({{"set", "/-", 1}}, "l", "array").ok());
  EXPECT_EQ(json("", "t"), "\"hi\"");
  EXPECT_EQ(json("/0", "l"), "1");
  EXPECT_EQ(edit({{"set", "/a", 1}}, "t", "map").error().code(), Code::kSchema);
  EXPECT_EQ(describe_roots(*doc_), Value::object({{"t", "text"}, {"l", "array"}}));
}

TEST_F(EditsTest, WhatARootHoldsTellsItsKind) {
  crdt::Doc other({.client = 9});
  crdt::Text(*other.root("t", crdt::TypeKind::kText).value()).insert(0, "hi");
  ASSERT_TRUE(crdt::Array(*other.root("l", crdt::TypeKind::kArray).value())
                  .insert(0, {Value("a"), Value(1)})
                  .ok());
  crdt::Map(*other.root("m", crdt::TypeKind::kMap).value()).set("a", Value(1));
  crdt::Array emptied(*other.root("e", crdt::TypeKind::kArray).value());
  ASSERT_TRUE(emptied.insert(0, {Value(1)}).ok());
  ASSERT_TRUE(emptied.remove(0, 1).ok());
  ASSERT_TRUE(doc_->apply_update_v1(other.encode_state_as_update_v1()).ok());
  const Value roots =
      Value::object({{"t", "text"}, {"l", "array"}, {"m", "map"}, {"e", "unknown"}});
  EXPECT_EQ(describe_roots(*doc_), roots);
  EXPECT_EQ(json("", "t"), "\"hi\"");
  EXPECT_EQ(json("", "l"), R"(["a",1])");
  EXPECT_EQ(json("", "m"), R"({"a":1})");
  EXPECT_EQ(json("", "t", "array").front(), '[') << "reading decides nothing";
  EXPECT_NE(json("", "e").find("kind is unknown"), std::string::npos);
  EXPECT_EQ(edit({{"set", "/-", 1}}, "e", "").error().code(), Code::kMalformed);
  ASSERT_TRUE(edit({{"set", "/-", 2}}, "l", "").ok());
  EXPECT_EQ(json("", "l"), R"(["a",1,2])");
}

TEST_F(EditsTest, ARootIsEditedAsWhatItIs) {
  ASSERT_TRUE(edit({{"set", "", "a"}}, "t", "text").ok());
  ASSERT_TRUE(edit({{"set", "", "b"}}, "t", "").ok());
  EXPECT_EQ(json("", "t"), R"("b")");
  ASSERT_TRUE(edit({{"set", "/-", 1}}, "l", "array").ok());
  ASSERT_TRUE(edit({{"delete", "/0", {}}}, "l", "").ok());
  EXPECT_EQ(json("", "l"), "[]");
  EXPECT_TRUE(rehearse_edit(*doc_, {.root = "l", .kind = "", .ops = {{"set", "/-", 1}}}).ok());
  EXPECT_FALSE(rehearse_edit(*doc_, {.root = "l", .kind = "", .ops = {{"set", "/a", 1}}}).ok());
}

TEST_F(EditsTest, ARootIsNotReadAsWhatItCannotBe) {
  ASSERT_TRUE(edit({{"set", "/title", "Plan"}}).ok());
  ASSERT_TRUE(edit({{"set", "", "hi"}}, "t", "text").ok());
  EXPECT_EQ(json("", "data", "text"), "error: cannot read root \"data\" as text: its kind is map");
  EXPECT_EQ(json("", "data", "array"),
            "error: cannot read root \"data\" as array: its kind is map");
  EXPECT_EQ(json("", "t", "map"),
            "error: cannot read root \"t\" as map: its kind is array, text or xml");
}

TEST_F(EditsTest, TheTreesRootMayHoldSomethingElse) {
  crdt::Doc other({.client = 9});
  crdt::Text(*other.root("data", crdt::TypeKind::kText).value()).insert(0, "hi");
  ASSERT_TRUE(doc_->apply_update_v1(other.encode_state_as_update_v1()).ok());
  EXPECT_EQ(describe_roots(*doc_), Value::object({{"data", "text"}}));
  EXPECT_EQ(json(), "\"hi\"");
  EXPECT_EQ(json("", "data", "map"),
            "error: cannot read root \"data\" as map: its kind is array, text or xml");
}

/// An update that fills root "r" as `kind`, as a Yjs client would.
Bytes root_filled_as(const std::string& kind) {
  crdt::Doc doc({.client = 9});
  if (kind == "map") {
    crdt::Map(*doc.root("r", crdt::TypeKind::kMap).value()).set("a", Value(1));
  } else if (kind == "text") {
    crdt::Text(*doc.root("r", crdt::TypeKind::kText).value()).insert(0, "hi");
  } else if (kind == "array") {
    EXPECT_TRUE(
        crdt::Array(*doc.root("r", crdt::TypeKind::kArray).value()).insert(0, {Value(1)}).ok());
  } else {
    // From Yjs: getXmlFragment("r").insert(0, [new Y.XmlElement("p")]) with client id 9.
    return {1, 1, 9, 0, 7, 1, 1, 'r', 3, 1, 'p', 0};
  }
  return doc.encode_state_as_update_v1();
}

bus::Edit root_edit_as(const std::string& kind) {
  const Value value = kind == "map"     ? Value::object({{"b", 2}})
                      : kind == "array" ? Value::array({2})
                                        : Value("new");
  return {.root = "r", .kind = kind, .ops = {{"set", "", value}}};
}

TEST(RootKinds, AWriteAsAnotherKindThanTheContentShowsIsRejected) {
  for (const std::string actual : {"map", "array", "text", "xml"}) {
    for (const std::string written : {"map", "array", "text"}) {
      SCOPED_TRACE(actual + " written as " + written);
      crdt::Doc doc({.client = 7});
      ASSERT_TRUE(doc.apply_update_v1(root_filled_as(actual)).ok());
      EXPECT_EQ(crdt::check_root_kinds(doc, root_filled_as(written)).ok(), actual == written);
      EXPECT_EQ(rehearse_edit(doc, root_edit_as(written)).ok(), actual == written);
      const Result<Bytes> update = apply_edit(doc, root_edit_as(written));
      ASSERT_EQ(update.ok(), actual == written);
      if (update.ok()) continue;
      EXPECT_EQ(update.error().code(), Code::kSchema);
      EXPECT_NE(update.error().message().find("its kind is " + actual), std::string::npos);
      EXPECT_EQ(doc.state_vector().get(7), 0U);
      EXPECT_EQ(describe_roots(doc), Value::object({{"r", actual}}));
    }
  }
}

TEST(RootKinds, AnEmptiedRootStillShowsWhetherItIsAMap) {
  for (const std::string actual : {"map", "text"}) {
    crdt::Doc writer({.client = 7});
    ASSERT_TRUE(writer.apply_update_v1(root_filled_as(actual)).ok());
    const Value empty = actual == "map" ? Value::object() : Value("");
    ASSERT_TRUE(
        apply_edit(writer, {.root = "r", .kind = actual, .ops = {{"set", "", empty}}}).ok());
    crdt::Doc loaded({.client = 8});
    ASSERT_TRUE(loaded.apply_update_v1(writer.encode_state_as_update_v1()).ok());
    EXPECT_FALSE(apply_edit(loaded, root_edit_as(actual == "map" ? "text" : "map")).ok()) << actual;
    EXPECT_TRUE(apply_edit(loaded, root_edit_as(actual)).ok()) << actual;
  }
}

TEST_F(EditsTest, AnEditThatWritesNothingDoesNotFixTheKindOfANewRoot) {
  EXPECT_TRUE(edit({{"set", "", ""}}, "r", "text").value().empty());
  EXPECT_FALSE(edit({{"set", "/a/b", 1}}, "r", "map").ok());
  ASSERT_TRUE(doc_->apply_update_v1(root_filled_as("array")).ok());
  EXPECT_TRUE(edit({{"set", "/-", 2}}, "r", "").ok());
  EXPECT_EQ(json("", "r"), "[1,2]");
}

TEST_F(EditsTest, XmlIsProtectedInARootThatWasATextBefore) {
  ASSERT_TRUE(edit({{"set", "", "draft"}}, "r", "text").ok());
  ASSERT_TRUE(edit({{"set", "", ""}}, "r", "text").ok());
  ASSERT_TRUE(doc_->apply_update_v1(root_filled_as("xml")).ok());
  EXPECT_FALSE(edit({{"set", "", "new"}}, "r", "text").ok());
  EXPECT_FALSE(edit({{"set", "", "new"}}, "r", "").ok());
  EXPECT_EQ(json("", "r"), R"("<p></p>")");
}

TEST_F(EditsTest, ALiveTextBeyondTheDepthLimitIsRejected) {
  std::string pointer;
  for (int depth = 0; depth <= encoding::kMaxDepth; ++depth) pointer += "/a";
  EXPECT_EQ(edit({{"text", pointer, "x"}}).error().code(), Code::kTooLarge);
}

TEST_F(EditsTest, AnUnknownRootIsEmptyOrNotThere) {
  EXPECT_EQ(json(), "{}");
  EXPECT_EQ(json("", "x", "array"), "[]");
  EXPECT_NE(json("", "x").find("no root"), std::string::npos);
  EXPECT_NE(json("/a").find("is empty"), std::string::npos);
}

TEST_F(EditsTest, BringNoMoreValuesThanOthersCanWaitFor) {
  const Value many(Value::Array(1'000'000));
  const Result<Bytes> update = edit({{"set", "/many", many}});
  ASSERT_FALSE(update.ok());
  EXPECT_EQ(update.error().code(), Code::kTooLarge);
  EXPECT_EQ(json(), "{}");
}

TEST_F(EditsTest, ErrorsSayWhatIsWrong) {
  EXPECT_EQ(edit({{"set", "title", 1}}).error().code(), Code::kMalformed);
  EXPECT_EQ(edit({{"jump", "/title", 1}}).error().code(), Code::kMalformed);
  EXPECT_EQ(edit({{"text", "/title", 1}}).error().code(), Code::kSchema);
  EXPECT_EQ(edit({{"set", "/a", 1}}, "data", "table").error().code(), Code::kMalformed);
  EXPECT_EQ(edit({{"set", "", 1}}, "x", "xml").error().code(), Code::kSchema);
  EXPECT_EQ(edit({{"set", "/l", Value::array({1})}, {"set", "/l/3", 2}}).error().code(),
            Code::kNotFound);
  EXPECT_NE(json("a").find("must start with"), std::string::npos) << json("a");
  EXPECT_EQ(edit(std::vector<bus::EditOp>(10'001, bus::EditOp{"set", "/a", 1})).error().code(),
            Code::kTooLarge);
}

}  // namespace
}  // namespace syncline::room
