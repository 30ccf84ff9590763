// Documents that write hot keys under client IDs of their own.
#include <gtest/gtest.h>

#include <string>

#include "content/tree.hpp"
#include "crdt/inspect.hpp"
#include "crdt/squash.hpp"
#include "random_replica.hpp"
#include "support/document_check.hpp"
#include "support/seeds.hpp"

namespace syncline::crdt {
namespace {

using content::Tree;

class HotKeysTest : public ::testing::Test {
 protected:
  HotKeysTest() {
    doc_.use_hot_keys();
    sending_ = doc_.on_update([this](const Bytes& update, Transaction& transaction) {
      if (!transaction.local()) return;
      updates_.push_back(update);
      EXPECT_FALSE(observer_.apply_update_v1(update).value().pending);
    });
    for (const char* name : kEntities) spawn(name);
  }

  void spawn(const char* name) {
    tree_.set({name}, Value::parse(R"({"x":0,"y":0,"vector":[0,0],"pos":{"x":0}})")).or_throw();
  }
  void move_all() {
    const Value n = ++frame_ + 0.5;
    for (const char* name : kEntities) {
      tree_.set({name, "x"}, n).or_throw();
      tree_.set({name, "y"}, n).or_throw();
      tree_.set({name, "vector", "0"}, n).or_throw();
      tree_.set({name, "vector", "1"}, n).or_throw();
      tree_.set({name, "pos"}, Value::object({{"x", n}})).or_throw();
    }
  }
  void play(int frames, bool in_transactions = true) {
    while (frames-- > 0)
      in_transactions ? doc_.transact([&](Transaction&) { move_all(); }) : move_all();
  }
  std::size_t clients() const { return doc_.state_vector().size(); }
  static Value data_of(Doc& doc) { return open(doc, "data", TypeKind::kMap).to_json(); }

  static constexpr const char* kEntities[] = {"a", "b", "c"};
  Doc doc_{{.client = 1}};
  Doc observer_{{.client = 2}};
  Tree tree_{open(doc_, "data", TypeKind::kMap)};
  std::vector<Bytes> updates_;
  Handle sending_;
  int frame_ = 0;
};

TEST_F(HotKeysTest, OverwritesOfKeysElementsAndNestedValuesAddNoStructs) {
  for (const bool in_transactions : {true, false}) {
    play(10, in_transactions);
    const std::size_t structs = items_in(doc_);
    play(100, in_transactions);
    EXPECT_EQ(items_in(doc_), structs);
    EXPECT_EQ(doc_.encode_state_as_update_v1(), observer_.encode_state_as_update_v1());
    EXPECT_EQ(test::DocumentCheck::of(doc_), "");
  }
}

TEST_F(HotKeysTest, ShortRunsAddOneClientIdAndALongRunBecomesFlat) {
  /// Returns how many structs the last of the run's `frames` added.
  const auto run = [&](ClientId client, int frames) {
    Doc next({.client = client});
    next.use_hot_keys();
    next.apply_update_v1(observer_.encode_state_as_update_v1()).value();
    Map data(open(next, "data", TypeKind::kMap));
    std::size_t structs = 0;
    for (int frame = 0; frame < frames; ++frame) {
      structs = items_in(next);
      for (const char* key : {"p", "q", "r", "s"}) data.set(key, Value(frame));
    }
    observer_.apply_update_v1(next.encode_state_as_update_v1()).value();
    return items_in(next) - structs;
  };
  for (ClientId client = 100; client < 110; ++client) run(client, 10);
  const std::size_t before = observer_.state_vector().size();
  for (ClientId client = 200; client < 220; ++client) run(client, 10);
  EXPECT_EQ(observer_.state_vector().size(), before + 20);
  EXPECT_EQ(run(300, 1100), 0U);
}

TEST_F(HotKeysTest, KeysThatAreNotHotGetNoClientId) {
  play(3);
  for (int n = 0; n < 50; ++n) tree_.set({"only"}, n).or_throw();
  EXPECT_EQ(clients(), 1U);
  play(1);
  EXPECT_EQ(clients(), 1U + 15U);
}

TEST_F(HotKeysTest, AKeyKeepsItsIdAfterAnotherWriter) {
  play(10);
  Tree(open(observer_, "data", TypeKind::kMap)).set({"a", "x"}, "theirs").or_throw();
  doc_.apply_update_v1(observer_.encode_state_as_update_v1()).value();
  const std::size_t before = clients();
  play(10);
  EXPECT_EQ(clients(), before);
  EXPECT_EQ(data_of(observer_), data_of(doc_));
}

TEST_F(HotKeysTest, TheIdsOfDeletedMapsAreReused) {
  play(10);
  const std::size_t before = clients();
  for (int round = 0; round < 20; ++round) {
    for (const char* name : kEntities) spawn(name);
    play(6);
  }
  EXPECT_LE(clients(), 3 * before);
}

TEST_F(HotKeysTest, AnIdThatAnotherDocumentWritesUnderIsGivenUp) {
  play(10);
  const auto entity = Map(open(doc_, "data", TypeKind::kMap)).get("a");
  const ClientId hot = Map(*std::get<SharedType*>(*entity)).entry_id("x")->client;
  ASSERT_TRUE(doc_.writes_under(hot));
  Update theirs;
  theirs.structs[hot].push_back({.id = {hot, clock_of(doc_, hot)}, .length = 1});
  observer_.apply(theirs);
  doc_.apply(theirs);
  const Clock clock = clock_of(doc_, hot);
  play(10);
  EXPECT_FALSE(doc_.writes_under(hot));
  EXPECT_EQ(clock_of(doc_, hot), clock);
}

TEST_F(HotKeysTest, AReplacementNeverReusesClocksThatMayHaveBeenSent) {
  play(10);
  const Bytes earlier = doc_.encode_state_as_update_v1();
  tree_.set({"a", "x"}, "dropped").or_throw();
  for (const DroppedWrites dropped : {DroppedWrites::kUnsent, DroppedWrites::kMaybeSent}) {
    Doc next({.client = 3});
    next.load_own_state(earlier);
    next.continue_hot_keys(doc_, dropped);
    std::size_t continued = 0;
    const StateVector clocks = next.state_vector();
    for (const auto& [client, clock] : clocks.clocks()) continued += next.writes_under(client);
    // Of the 15 keys, the last one is alone under the main ID.
    EXPECT_EQ(continued, dropped == DroppedWrites::kUnsent ? 14U : 13U);
  }
}

TEST_F(HotKeysTest, SquashingMergedFramesLeavesAboutOneFrame) {
  play(10);
  Doc copy({.client = 3});
  copy.apply_update_v1(doc_.encode_state_as_update_v1()).value();
  updates_.clear();
  play(100);
  const Bytes squashed = squash_update_v1(merge_updates_v1(updates_).value());
  EXPECT_LT(squashed.size(), 2 * updates_.back().size());
  copy.apply_update_v1(squashed).value();
  EXPECT_EQ(copy.encode_state_as_update_v1(), doc_.encode_state_as_update_v1());
}

/// As in Yjs, half a surrogate pair stays in its author's text, and reaches others as U+FFFD.
Value without_texts(Doc& doc) {
  Value map = open(doc, "m", TypeKind::kMap).to_json();
  std::erase_if(map.members(), [](const Value::Member& member) {
    return member.second.is_string() || member.second.is_object();
  });
  return map;
}

TEST(HotKeys, RandomEditsOfSeveralDocumentsConvergeAlsoWhenSquashed) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    Chance chance(seed);
    Replica replicas[] = {{1, true}, {2, true}};
    std::vector<Bytes> unsent[2];
    std::vector<Handle> sending;
    for (std::size_t i = 0; i < 2; ++i) {
      replicas[i].doc.use_hot_keys();
      sending.push_back(replicas[i].doc.on_update([&, i](const Bytes& update, Transaction& made) {
        if (made.local()) unsent[i].push_back(update);
      }));
    }
    const auto send = [&](std::size_t from) {
      if (unsent[from].empty()) return;
      const Bytes merged = merge_updates_v1(std::exchange(unsent[from], {})).value();
      EXPECT_FALSE(
          replicas[1 - from].doc.apply_update_v1(squash_update_v1(merged)).value().pending);
    };
    for (int step = 0; step < 60; ++step) {
      const std::size_t who = chance.one_in(6) ? 1 : 0;
      Map map(open(replicas[who].doc, "m", TypeKind::kMap));
      replicas[who].doc.transact([&](Transaction&) {
        for (std::size_t left = chance.pick(8); left > 0; --left) {
          if (chance.one_in(3)) replicas[who].edit(chance);
          map.set("k" + std::to_string(chance.pick(3)), Value(chance.pick(100)));
        }
      });
      if (chance.one_in(8)) send(chance.pick(2));
    }
    while (!unsent[0].empty() || !unsent[1].empty())
      for (std::size_t i = 0; i < 2; ++i) send(i);
    EXPECT_EQ(replicas[0].doc.snapshot(), replicas[1].doc.snapshot());
    EXPECT_EQ(without_texts(replicas[0].doc), without_texts(replicas[1].doc));
    EXPECT_EQ(test::DocumentCheck::of(replicas[0].doc), "");
  });
}

}  // namespace
}  // namespace syncline::crdt
