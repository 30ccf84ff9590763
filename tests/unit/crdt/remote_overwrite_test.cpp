// Updates in which each of many clients replaces the value of its own key.
#include <gtest/gtest.h>

#include <random>

#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "support/document_check.hpp"

namespace syncline::crdt {
namespace {

constexpr ClientId kFirstKeyClient = 100;

/// Appends the next value of a key of the root "data", written under that key's client ID.
void write_key(Update& update, std::size_t key, Clock clock, const Value& value) {
  const ClientId client = kFirstKeyClient + key;
  Struct item{.id = {client, clock}, .length = 1, .kind = StructKind::kAny, .has_key = true};
  item.set_values({value});
  if (clock == 0) {
    item.set_root("data");
    item.set_key("k" + std::to_string(key));
  } else {
    item.origin = ID{client, clock - 1};
    update.deletes.add(client, clock - 1, 1);
  }
  update.structs[client].push_back(std::move(item));
}

Update frame_of_keys(std::size_t keys, Clock clock) {
  Update update;
  for (std::size_t key = 0; key < keys; ++key)
    write_key(update, key, clock, 0.1 * static_cast<double>(clock + key));
  return update;
}

TEST(RemoteOverwrite, InPlaceGivesTheSameBytesAsTheGeneralPath) {
  constexpr std::size_t kKeys = 20;
  std::mt19937 random(1);
  Doc in_place({.client = 1});
  Doc general({.client = 1});
  const Handle observing =
      general.root("data", TypeKind::kMap).value()->observe([](const Event&, Transaction&) {});
  std::vector<Clock> clocks(kKeys);
  for (int frame = 0; frame < 200; ++frame) {
    Update update;
    for (std::size_t key = 0; key < kKeys; ++key) {
      for (auto writes = random() % 3; writes > 0; --writes)
        write_key(update, key, clocks[key]++, std::string(random() % 40, 'v'));
    }
    // Some keys are also removed, or set by another client.
    if (const std::size_t key = random() % 200; key < kKeys && clocks[key] > 0)
      update.deletes.add(kFirstKeyClient + key, clocks[key] - 1, 1);
    if (const std::size_t key = random() % 400; key < kKeys) {
      for (Doc* doc : {&in_place, &general})
        Map(*doc->root("data", TypeKind::kMap).value()).set("k" + std::to_string(key), Value(1));
    }
    ASSERT_TRUE(in_place.unmet(update).empty());
    ASSERT_EQ(in_place.apply(update, {}, Relay::kYes).update,
              general.apply(update, {}, Relay::kYes).update);
    ASSERT_EQ(in_place.encode_state_as_update_v1(), general.encode_state_as_update_v1());
  }
  EXPECT_EQ(test::DocumentCheck::of(in_place), "");
}

TEST(RemoteOverwrite, MemoryStaysFlatWithAndWithoutObservers) {
  constexpr std::size_t kKeys = 12;
  for (const bool observed : {false, true}) {
    Doc doc({.client = 1});
    SharedType& data = *doc.root("data", TypeKind::kMap).value();
    const Handle observing = observed ? data.observe([](const Event&, Transaction&) {}) : Handle();
    for (Clock clock = 0; clock < 400; ++clock) {
      doc.apply(frame_of_keys(kKeys, clock));
      const StructStore& store = engine_of(doc).store;
      ASSERT_LE(store.items().taken(), 2 * kKeys);
      ASSERT_LE(store.client(0).values.bytes(), 2 * tuning::kValuesWaste);
    }
    EXPECT_EQ(items_in(doc), 2 * kKeys);
    EXPECT_EQ(*data.to_json().find("k1"), Value(0.1 * 400));
  }
}

TEST(RemoteOverwrite, AnUpdateOfManyClientsReportsTheOneThatSkipsAClock) {
  Doc doc({.client = 1});
  doc.apply(frame_of_keys(20, 0));
  Update update = frame_of_keys(10, 1);
  write_key(update, 15, 2, 0);
  StateVector missing;
  missing.set(kFirstKeyClient + 15, 1);
  EXPECT_EQ(doc.unmet(update), missing);
}

}  // namespace
}  // namespace syncline::crdt
