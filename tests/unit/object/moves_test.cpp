// What a moved or copied value keeps, and which moves a write declares.
#include "object_support.hpp"

namespace syncline::test {
namespace {

class Moving : public ::testing::Test, public NotingSyncer {
 protected:
  Moving() {
    board_["todo"] = Value::parse(R"([{"id": 1}, {"id": 2}, {"id": 3}])");
    board_["done"] = Value::array();
    for (const Node card : board_["todo"]) {
      card["notes"].text().insert(0, "see", {{"link", card["id"].get()}});
      card["tags"] = Value::array({"a", "b"});
    }
  }
  void on_local_update(SharedBytes) override { declared_ = live_->tentative().moves.size(); }

  static void expect_card(const Node& card, int id) {
    EXPECT_EQ(card["id"], id);
    ASSERT_TRUE(card["notes"].is_text());
    EXPECT_EQ(card["notes"].text().delta().front().attributes, Value::object({{"link", id}}));
  }

  const std::shared_ptr<object::LiveObject> live_ = std::make_shared<object::LiveObject>(
      "comm://example.org/board", "alice", Replica::make_doc(1), nullptr, this);
  const DataObject board_{live_};
  std::size_t declared_ = 0;
};

TEST_F(Moving, ANodeThatIsInsertedAndRemovedInOneTransactionMoves) {
  const Node tag = board_["todo"][1]["tags"][1].pin();
  int calls = 0;
  const Handle observing = tag.observe([&](const Changes&) { ++calls; });
  board_.transact([&] {
    board_["done"].push_back(board_["todo"][1]);
    board_["todo"].erase(1);
  });
  EXPECT_EQ(declared_, 1u);
  expect_card(board_["done"][0], 2);
  calls = 0;
  tag = Value("c");
  EXPECT_EQ(board_["done"][0]["tags"], Value::array({"a", "c"}));
  EXPECT_EQ(calls, 1);
}

TEST_F(Moving, ACopyKeepsItsKindsAndDeclaresNothing) {
  board_["done"].insert(0, board_["todo"][0]);
  board_["current"] = board_["todo"][2];
  board_["todo"].erase(0);
  EXPECT_EQ(declared_, 0u);
  expect_card(board_["done"][0], 1);
  expect_card(board_["current"], 3);
}

TEST_F(Moving, ATransactionPairsARecordByItsKey) {
  board_.transact([&] {
    Value card = board_["todo"][0].get();
    card.set("done", true);
    board_["todo"].erase(0);
    board_["done"].push_back(card);
  });
  EXPECT_EQ(declared_, 1u);
  expect_card(board_["done"][0], 1);
  board_.transact([&] {
    board_["done"].push_back(board_["todo"][0].get());
    board_["todo"].erase(0);
  });
  EXPECT_EQ(declared_, 1u);
  board_.transact([&] {
    board_["todo"].erase(0);
    board_["done"].push_back({{"id", 3}, {"text", "another kind of record"}});
  });
  EXPECT_EQ(declared_, 0u);
}

TEST_F(Moving, AnAssignmentPairsRecordsAcrossLists) {
  Value all = board_.get();
  Value::Array& todo = all["todo"].items();
  const Value first = todo.front();
  todo.erase(todo.begin());
  std::swap(todo[0], todo[1]);
  all.set("archive", Value::object({{"cards", Value::array({first})}}));
  board_.at("") = all;
  EXPECT_EQ(declared_, 2u);
  expect_card(board_["archive"]["cards"][0], 1);
  expect_card(board_["todo"][0], 3);
  expect_card(board_["todo"][1], 2);
}

TEST_F(Moving, ARollbackTakesPinsBack) {
  const Node card = board_["todo"][0].pin();
  const auto move_and_fail = [&] {
    board_["done"].push_back(card);
    board_["todo"].erase(0);
    EXPECT_EQ(card.current_path(), board_["done"][0].path());
    throw std::runtime_error("no");
  };
  EXPECT_THROW(board_.transact(move_and_fail), std::runtime_error);
  EXPECT_EQ(card.current_path(), board_["todo"][0].path());
}

}  // namespace
}  // namespace syncline::test
