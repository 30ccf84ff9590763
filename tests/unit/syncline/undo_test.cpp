// UndoHistory while another client writes.
#include <gtest/gtest.h>

#include "syncline/tree.hpp"
#include "syncline/undo_history.hpp"
#include "unit/object/object_support.hpp"

namespace syncline::test {
namespace {

/// The parameter is Alice's client ID, which decides her races with Bob.
class SharedUndo : public ::testing::TestWithParam<crdt::ClientId> {
 protected:
  SharedUndo() {
    his_.root("data") =
        Value::parse(R"({"title": "Plan", "cells": ["-", "-"], "rows": [{"label": "a"}]})");
    exchange();
  }
  void exchange() {
    ship(alice_, bob_);
    ship(bob_, alice_);
  }
  /// Returns a member after Alice's undo has reached Bob.
  std::string undone(const char* member) {
    exchange();
    history_.undo();
    exchange();
    EXPECT_EQ(hers_.get(), his_.get());
    return his_[member].exists() ? his_[member].get().to_json() : "missing";
  }

  Replica alice_{"alice", GetParam()};
  Replica bob_{"bob", 2};
  const DataObject hers_ = alice_.object;
  const DataObject his_ = bob_.object;
  UndoHistory history_{hers_, {.capture_timeout = std::chrono::hours(1)}};
};

TEST_P(SharedUndo, ATreeFollowsAnUndoWithoutANewIndex) {
  const Tree tree(hers_["nodes"]);
  const std::string group = tree.push_back(std::nullopt, "group");
  const std::string shape = tree.push_back(group, "shape");
  const std::vector<std::function<void()>> edits{[&] { tree.move(shape, std::nullopt, 0); },
                                                 [&] { tree.erase(group); },
                                                 [&] { tree.push_back(group, "other"); }};
  for (const auto& edit : edits) {
    history_.end_step();
    edit();
    history_.undo();
    EXPECT_FALSE(hers_.live()->orders().empty());
    EXPECT_EQ(tree.children(), std::vector{group});
    EXPECT_EQ(tree.children(group), std::vector{shape});
  }
  history_.redo();
  EXPECT_EQ(tree.children(group).size(), 2U);
}

TEST_P(SharedUndo, ARacedOverwriteLeavesAValue) {
  hers_["title"] = "Hers";
  his_["title"] = "His";
  EXPECT_EQ(undone("title"), GetParam() > 2 ? R"("Plan")" : R"("His")");
}

TEST_P(SharedUndo, ALaterReplacementStaysAlone) {
  hers_["cells"][0] = "X";
  exchange();
  his_["cells"][0] = "O";
  EXPECT_EQ(undone("cells"), R"(["O","-"])");
}

TEST_P(SharedUndo, AReplacedRecordComesBackAsAReplacement) {
  hers_["rows"][0] = Value::object({{"id", 2}});
  exchange();
  const Handle marking = alice_.live->doc().on_update(
      [&](const Bytes&, crdt::Transaction&) { EXPECT_FALSE(alice_.live->tentative().empty()); });
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(undone("rows"), R"([{"label":"a"}])");
    history_.redo();
    EXPECT_EQ(hers_["rows"].get().to_json(), R"([{"id":2}])");
  }
}

TEST_P(SharedUndo, ARestoredRecordHasEveryMember) {
  hers_["rows"].erase(0);
  his_["rows"][0]["label"] = "b";
  EXPECT_EQ(undone("rows"), R"([{"label":"a"}])");
}

TEST_P(SharedUndo, ACreatedListKeepsAnotherClientsElements) {
  hers_["tags"].push_back("hers");
  exchange();
  his_["tags"].push_back("his");
  EXPECT_EQ(undone("tags"), R"(["his"])");
}

TEST_P(SharedUndo, ACreatedListGoesIfItIsEmpty) {
  hers_["tags"].push_back("hers");
  EXPECT_EQ(undone("tags"), "missing");
}

TEST_P(SharedUndo, AConvertedStringKeepsAnotherClientsTyping) {
  hers_["title"].text().insert(0, "Her ");
  exchange();
  his_["title"].text().insert(8, " B");
  EXPECT_EQ(undone("title"), R"("Plan B")");
}

TEST_P(SharedUndo, ASchemaViolationKeepsTheRedoSteps) {
  const Value schema = Value::parse(R"({"properties": {"title": {"type": "string"}}})");
  alice_.live->set_schema(schema::Schema::compile(schema).value());
  hers_["rows"].push_back(Value::object({{"label", "b"}}));
  history_.end_step();
  hers_["rows"].erase(0);
  history_.undo();
  history_.undo();
  EXPECT_THROW(hers_["title"] = 1, Error);
  EXPECT_THROW(hers_.transact([&] { hers_["rows"].erase(0), hers_["title"] = 1; }), Error);
  EXPECT_FALSE(history_.can_undo());
  EXPECT_TRUE(history_.redo());
  EXPECT_EQ(hers_["rows"].get().to_json(), R"([{"label":"a"},{"label":"b"}])");
  EXPECT_TRUE(history_.redo());
  EXPECT_EQ(undone("rows"), R"([{"label":"a"},{"label":"b"}])");
}

INSTANTIATE_TEST_SUITE_P(Clients, SharedUndo, ::testing::Values(1, 3));

}  // namespace
}  // namespace syncline::test
