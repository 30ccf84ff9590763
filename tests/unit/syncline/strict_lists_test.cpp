// SyncerOptions::strict_lists. The Python client's tests try more ways to reorder.
#include <gtest/gtest.h>

#include <algorithm>

#include "people.hpp"
#include "syncline/described.hpp"
#include "syncline/ordered_list.hpp"

namespace syncline {
namespace {

struct StrictCard {
  int id = 0;
  std::string title;
};
BOOST_DESCRIBE_STRUCT(StrictCard, (), (id, title))

struct StrictBoard {
  std::vector<StrictCard> todo;
  std::vector<StrictCard> done;
  std::vector<std::string> tags;
  std::vector<int> position;
};
BOOST_DESCRIBE_STRUCT(StrictBoard, (), (todo, done, tags, position))

struct StrictLists : testing::Test {
  void expect_rejected(const std::function<void()>& write) const {
    const Value before = board.get();
    const Node pinned = todo[0].pin();
    const Handle observing = board.observe([](const Changes&) { ADD_FAILURE() << "observed"; });
    EXPECT_EQ(reason(write), "strict_lists");
    EXPECT_EQ(board.get(), before);
    EXPECT_EQ(pinned.get(), before["todo"][0]);
  }
  void expect_rolled_back(const std::function<void()>& writes) const {
    expect_rejected([&] { board.transact(writes); });
  }

  Syncer alice{{.identity = kAlice, .strict_lists = true}};
  StrictBoard initial{{{1, "saw"}, {2, "sand"}, {3, "paint"}}, {}, {"c", "b", "a"}, {1, 2, 3, 4}};
  DataObject board = alice.create(kBoard, to_value(initial)).get();
  Node todo = board["todo"];
};

TEST_F(StrictLists, AnAlgorithmThatReordersADraftOrCopyIsRejected) {
  const std::vector<void (*)(StrictBoard&)> changes{
      [](StrictBoard& copy) { std::ranges::sort(copy.todo, {}, &StrictCard::title); },
      [](StrictBoard& copy) { std::ranges::reverse(copy.tags); },
      [](StrictBoard& copy) { std::ranges::rotate(copy.todo, copy.todo.begin() + 1); },
      [](StrictBoard& copy) { std::swap(copy.todo[0], copy.todo[2]); },
      [](StrictBoard& copy) { std::swap(copy.todo, copy.done); }};
  const View<StrictBoard> typed = view<StrictBoard>(board);
  for (const auto change : changes) {
    Draft<StrictBoard> draft = typed.draft();
    draft->position[0] = 9;
    change(*draft);
    expect_rejected([&] { draft.commit(); });
    expect_rejected([&] { typed.set(*draft); });
    expect_rejected([&] { typed = *draft; });
  }
}

TEST_F(StrictLists, AMoveInTwoWritesRollsItsTransactionBack) {
  for (const char* const list : {"todo", "done", "missing"})
    expect_rolled_back([&] {
      board[list].push_back(todo[0]);
      todo.erase(0);
    });
  for (const Node& list : {todo, board["tags"]}) {
    const Value first = list[0].get();
    expect_rolled_back([&] {
      list.erase(0);
      list.push_back(first);
    });
    expect_rolled_back([&] {
      list[0] = list[2].get();
      list[2] = first;
    });
  }
}

TEST_F(StrictLists, ASwapOfNodesIsRejectedAtItsFirstWrite) {
  expect_rejected([&] { todo[0] = todo[2]; });
  expect_rolled_back([&] {
    todo.erase(1);
    todo[0] = todo[1];
  });
}

TEST_F(StrictLists, AnUpdateThatReordersIsRejected) {
  const auto reversed = [](std::optional<Value> list) {
    std::ranges::reverse(list->items());
    return list;
  };
  expect_rejected([&] { board.update("/todo", reversed).get(); });
}

TEST_F(StrictLists, ARecordMayReturnToItsIndex) {
  board.transact([&] {
    const Value card = todo[1].get();
    todo.erase(1);
    todo.insert(1, card);
  });
  EXPECT_EQ(board.get(), to_value(initial));
}

TEST_F(StrictLists, OtherWritesWork) {
  Draft<StrictBoard> draft = view<StrictBoard>(board).draft();
  std::erase_if(draft->todo, [](const StrictCard& card) { return card.id == 2; });
  draft->todo.insert(draft->todo.begin(), {4, "buy"});
  draft->position = {2, 1, 3, 4};
  draft.commit();
  EXPECT_EQ(board.get(), to_value(*draft));
  board.transact([&] {
    OrderedList(board["ordered"]).push_back(todo[0]);
    todo.erase(0);
  });
  EXPECT_EQ(todo.size(), 2U);
}

}  // namespace
}  // namespace syncline
