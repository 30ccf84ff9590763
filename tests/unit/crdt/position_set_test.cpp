// PositionSet against std::set, and the maps that use it.
#include "crdt/position_set.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

#include "crdt/doc.hpp"

namespace syncline::crdt {
namespace {

TEST(PositionSet, FindsTheNextPositionAsASortedSetDoes) {
  for (const std::size_t range : {70U, 5'000U, 300'000U}) {
    std::mt19937 random(1);
    PositionSet positions;
    std::set<std::size_t> model;
    for (int step = 0; step < 5'000; ++step) {
      const std::size_t at = random() % range;
      const auto next = model.lower_bound(at);
      ASSERT_EQ(positions.next(at), next == model.end() ? PositionSet::kEnd : *next);
      if (next != model.end() && random() % 2 == 0) {
        positions.remove(*next);
        model.erase(next);
      } else {
        positions.add(at);
        model.insert(at);
      }
    }
  }
}

TEST(PositionSet, AMapListsAKeyAgainThatWasDeletedAndPassed) {
  Doc doc({.client = 1});
  Map map(**doc.root("data", TypeKind::kMap));
  for (int key = 0; key < 100; ++key) map.set(std::to_string(key), Value(key));
  for (int key = 0; key < 99; ++key) map.remove(std::to_string(key));
  EXPECT_EQ(map.keys(), std::vector<std::string>{"99"});

  Doc other({.client = 2});
  ASSERT_TRUE(other.apply_update_v1(doc.encode_state_as_update_v1()).ok());
  Map(**other.root("data", TypeKind::kMap)).set("3", Value(true));
  ASSERT_TRUE(doc.apply_update_v1(other.encode_state_as_update_v1()).ok());
  map.set("70", Value(true));
  EXPECT_EQ(map.keys(), (std::vector<std::string>{"3", "70", "99"}));
}

}  // namespace
}  // namespace syncline::crdt
