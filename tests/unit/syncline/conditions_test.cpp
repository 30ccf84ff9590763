// Syncer::edit and DataObject::update.
#include <gtest/gtest.h>

#include <set>

#include "people.hpp"

namespace syncline {
namespace {

Value next_number(const std::optional<Value>& last) { return last ? last->number() + 1 : 1; }

TEST(ConditionalWrites, EachNumberIsDrawnOnceAndIsInTheCopy) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  Syncer bob(through(hub, kBob));
  const DataObject hers = alice.create(kBoard, Value::object(), {.access = "open"}).get();
  const DataObject his = bob.subscribe(kBoard).get();
  std::vector<Pending<Value>> drawn;
  for (int i = 0; i < 10; ++i)
    for (const DataObject& desk : {hers, his}) drawn.push_back(desk.update("/next", next_number));
  std::set<int> numbers;
  for (Pending<Value>& one : drawn) numbers.insert(one.get().as<int>());
  EXPECT_EQ(numbers.size(), 20U);

  // Alice may have drawn last. An assignment before her write arrives would be concurrent with it.
  EXPECT_EQ(his.update("/next", [](const auto&) { return std::nullopt; }).get(), 20);
  ASSERT_EQ(his["next"], 20);
  his["next"] = 100;
  EXPECT_EQ(his.update("/next", next_number).get(), 101);
  EXPECT_EQ(his["next"], 101);
  EXPECT_EQ(his.update("/next", [](const auto&) { return std::nullopt; }).get(), 101);
  const auto fails = [](const auto&) -> Value { throw Error(Code::kConflict, "sold_out", ""); };
  EXPECT_EQ(reason([&] { his.update("/next", fails).get(); }), "sold_out");
}

TEST(ConditionalWrites, AnEditReturnsItsResultsOrFails) {
  Syncer alice({.identity = kAlice});
  const DataObject job = alice.create(kBoard, {{"worker", nullptr}}).get();
  const std::vector<EditOperation> claim{{.op = "test", .pointer = "/worker", .value = nullptr},
                                         {.op = "set", .pointer = "/worker", .value = "ann"},
                                         {.op = "increment", .pointer = "/tries"}};
  EXPECT_EQ(alice.edit(kBoard, claim).get().results.back(), 1);
  EXPECT_EQ(job["worker"], "ann");
  EXPECT_EQ(reason([&] { alice.edit(kBoard, claim).get(); }), "test_failed");
  EXPECT_EQ(reason([&] { alice.edit(kBoard, claim, {.as = "docx"}).get(); }), "malformed");
}

TEST(ConditionalWrites, UpdateFailsWithoutAHub) {
  EXPECT_EQ(reason([] { DataObject::local().update("/n", next_number).get(); }), "unavailable");
  std::optional<HubProcess> hub(std::in_place, HubProcessOptions{.hub = {.listen = "127.0.0.1:0"}});
  std::optional<Syncer> alice(std::in_place, through(*hub, kAlice));
  const DataObject desk = alice->create(kBoard).get();
  hub.reset();
  EXPECT_THROW(desk.update("/n", next_number).get(), Error);
  Pending<Value> unfinished = desk.update("/n", next_number);
  alice.reset();
  EXPECT_THROW(unfinished.get(), Error);
  EXPECT_THROW(desk.update("/n", next_number).get(), Error);
  EXPECT_FALSE(desk["n"].exists());

  Syncer peer({.peer = PeerOptions()});
  const DataObject shared = peer.create("peer://self/desk").get();
  EXPECT_EQ(reason([&] { shared.update("/n", next_number).get(); }), "needs_hub");
}

}  // namespace
}  // namespace syncline
