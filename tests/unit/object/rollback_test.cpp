// DataObject::transact.
#include <gtest/gtest.h>

#include <random>
#include <stdexcept>

#include "object_support.hpp"
#include "support/seeds.hpp"
#include "syncline/ordered_list.hpp"

namespace syncline {
namespace {

/// Runs `writes` in a transaction that then fails.
template <typename Writes>
void fail_after(const DataObject& object, const Writes& writes) {
  const auto body = [&] {
    writes();
    throw std::runtime_error("invalid");
  };
  EXPECT_THROW(object.transact(body), std::runtime_error);
}

struct RollingBack : testing::Test {
  RollingBack() {
    board.at("") = {{"n", 1}, {"cards", Value::array({{{"title", "a"}}})}};
    board["notes"].text().insert(0, "hello");
    ship(ann, bob);
  }
  test::Replica ann{"ann", 1};
  test::Replica bob{"bob", 2};
  const DataObject board = ann.object;
};

TEST_F(RollingBack, NothingStaysIsSentOrIsObserved) {
  const Value before = board.get();
  test::Transcript heard(board);
  fail_after(board, [&] {
    board["n"] = 2;
    board["cards"].erase(0);
    board["notes"].text().assign("help");
    board.root("other").text().insert(0, "x");
    OrderedList(board["steps"]).push_back(1);
    EXPECT_EQ(board["n"], 2);
  });
  EXPECT_EQ(board.get(), before);
  EXPECT_EQ(board.roots(), std::vector<std::string>{"data"});
  EXPECT_EQ(OrderedList(board["steps"]).size(), 0U);
  EXPECT_TRUE(heard.calls.empty());
  EXPECT_TRUE(ann.take().empty());
}

TEST_F(RollingBack, ValuesThatWereOverwrittenInPlaceComeBack) {
  for (int n = 2; n <= 20; ++n) board["n"] = n;
  const LiveText notes = board["notes"].text();
  notes.erase(4, 1);

  fail_after(board, [&] {
    board["n"] = 21;
    board["n"] = 22;
    notes.erase(3, 1);
    notes.insert(3, "p");
    notes.insert(4, "!");
  });

  EXPECT_EQ(board["n"], 20);
  EXPECT_EQ(board["notes"], "hell");
  board["n"] = 23;
  ship(ann, bob);
  EXPECT_EQ(bob.object.get(), board.get());
}

TEST_F(RollingBack, WithoutAnExceptionItIsOneChange) {
  test::Transcript heard(board);
  board.transact([&] {
    board["n"] = 2;
    board["m"] = 3;
  });
  EXPECT_EQ(heard.calls.size(), 1U);
  EXPECT_EQ(ann.take().size(), 1U);
}

TEST_F(RollingBack, ConcurrentEditsCursorsAndPinsInWhatItRemovedSurvive) {
  const RelativePosition cursor = board["notes"].text().cursor(2);
  const Node card = board["cards"][0].pin();
  bob.object["cards"][0]["done"] = true;
  bob.object["notes"].text().insert(0, ">");
  std::optional<Node> unborn;
  fail_after(board, [&] {
    card = {{"id", 9}};
    board["cards"].erase(0);
    board["notes"].remove();
    board["cards"].push_back({{"title", "b"}});
    unborn.emplace(board["cards"][0].pin());
  });
  ship(bob, ann);
  board["cards"].push_back({{"title", "c"}});
  EXPECT_EQ(card.get(), (Value{{"title", "a"}, {"done", true}}));
  EXPECT_EQ(board["notes"].text().index_of(cursor), 3U);
  EXPECT_FALSE(unborn.value().exists());
}

TEST_F(RollingBack, ANestedFailureFailsTheOuterCall) {
  const auto outer = [&] {
    board["n"] = 2;
    fail_after(board, [&] { board["m"] = 3; });
  };
  EXPECT_THROW(board.transact(outer), std::runtime_error);
  EXPECT_EQ(board["n"], 1);
}

/// A copy that rolls transactions back must equal one that never made them.
TEST(RollingBackAtRandom, LeavesNoTraceInTheUpdates) {
  test::for_each_seed(2, [&](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    test::Replica ann("ann", 1);
    test::Replica bob("bob", 2);
    const auto edit = [&](const DataObject& object) {
      const LiveText text = object["text"].text();
      const std::size_t at = random() % (text.size() + 1);
      switch (random() % 6) {
        case 0:
          return text.erase(at, 2);
        case 1:
          return text.format(at, 2, {{"bold", true}});
        case 2:
          return text.insert(at, "aä😀");
        case 3:
          return object["list"].push_back({{"n", random() % 9}});
        case 4:
          return object["list"][0].remove();
        default:
          object["hot"] = random() % 1000;
      }
    };
    for (int step = 0; step < 120; ++step) {
      const Value before = ann.object.get();
      if (step > 0 && random() % 3 == 0) {
        fail_after(ann.object, [&] {
          for (std::uint64_t left = random() % 5; left > 0; --left) edit(ann.object);
        });
        ASSERT_EQ(ann.object.get(), before);
      }
      edit(ann.object);
      ship(ann, bob);
      if (random() % 4 == 0) edit(bob.object);
      ship(bob, ann);
      ASSERT_EQ(ann.object.get(), bob.object.get());
    }
    EXPECT_EQ(ann.object["text"].text().delta(), bob.object["text"].text().delta());
  });
}

}  // namespace
}  // namespace syncline
