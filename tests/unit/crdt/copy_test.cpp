// copy_of() beside loading the encoded state into a new document.
#include "crdt/copy.hpp"

#include <gtest/gtest.h>

#include "crdt/undo_manager.hpp"
#include "random_replica.hpp"
#include "support/document_check.hpp"
#include "support/seeds.hpp"

namespace syncline::crdt {
namespace {

/// Returns the state with its runs merged. Its deleted content stays, so that a test can see it.
Bytes merged_state(const Doc& doc) {
  Doc loaded({.client = 98, .gc = false, .cleanup = false});
  loaded.load_own_state(doc.encode_state_as_update_v1());
  return loaded.encode_state_as_update_v1();
}

TEST(Copy, EqualsTheLoadedStateAndFollowsLaterUpdates) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
    Chance chance(seed);
    auto source = std::make_unique<Replica>(1, !chance.one_in(3));
    Replica other(2, true);
    // A copy keeps a lone half of a surrogate pair. Encoding makes it U+FFFD, which splits
    // differently.
    source->writes_halves = false;
    std::optional<UndoManager> history;
    if (chance.one_in(2)) history.emplace(source->doc, UndoOptions{.now_ms = [] { return 1; }});
    const auto send = [](const Doc& from, Doc& to) {
      to.load_own_state(from.encode_state_as_update_v1(to.state_vector()));
    };
    for (std::size_t steps = chance.pick(300); steps > 0; --steps) {
      (chance.one_in(3) ? other : *source).edit(chance);
      if (history && chance.one_in(3)) history->stop_capturing();
      if (history && chance.one_in(8)) history->undo();
      if (chance.one_in(5)) send(other.doc, source->doc);
      if (chance.one_in(5)) send(source->doc, other.doc);
    }
    if (chance.one_in(3)) {
      other.edit(chance);
      const StateVector gap = other.doc.state_vector();
      other.edit(chance);
      source->doc.load_own_state(other.doc.encode_state_as_update_v1(gap));
    }

    const DocOptions options{.client = 99, .gc = !chance.one_in(3), .cleanup = false};
    const Bytes state = source->doc.encode_state_as_update_v1();
    const std::unique_ptr<Doc> copy = copy_of(source->doc, options);
    EXPECT_EQ(source->doc.encode_state_as_update_v1(), state);
    EXPECT_EQ(copy->roots(), source->doc.roots());
    history.reset();
    source.reset();
    Doc loaded(options);
    loaded.load_own_state(state);
    for (int round = 0; round < 3; ++round) {
      ASSERT_EQ(test::DocumentCheck::of(*copy), "");
      ASSERT_EQ(merged_state(*copy), merged_state(loaded));
      EXPECT_EQ(copy->has_pending(), loaded.has_pending());
      EXPECT_EQ(copy->subdocs().size(), loaded.subdocs().size());
      for (int edit = 0; edit < 20; ++edit) other.edit(chance);
      send(other.doc, *copy);
      send(other.doc, loaded);
    }
  });
}

TEST(Copy, FindsPositionsAndKeysInLargeTypes) {
  Doc source({.client = 1});
  Array list(open(source, "l", TypeKind::kArray));
  Map map(open(source, "m", TypeKind::kMap));
  for (int n = 0; n < 5'000; ++n) {
    ASSERT_TRUE(list.insert(list.size() / 2, {Value(n)}).ok());
    map.set(std::to_string(n), Value(n));
  }
  const std::unique_ptr<Doc> copy = copy_of(source, {.client = 2});
  Array copied_list(open(*copy, "l", TypeKind::kArray));
  Map copied_map(open(*copy, "m", TypeKind::kMap));
  ASSERT_TRUE(copied_list.remove(1'000, 2'000).ok());
  copied_map.remove("7");
  EXPECT_EQ(to_json(copied_list.get(2'000)), to_json(list.get(4'000)));
  EXPECT_EQ(to_json(*copied_map.get("4999")), Value(4'999));
  EXPECT_EQ(copied_map.keys().size(), 4'999U);
  EXPECT_EQ(list.size(), 5'000U);
  EXPECT_TRUE(map.has("7"));
}

}  // namespace
}  // namespace syncline::crdt
