// Plain Yjs clients in front of a host: y-websocket's frames, byte by byte.
#include "host/y_session.hpp"

#include <gtest/gtest.h>

#include "crdt/awareness_codec.hpp"
#include "host/tuning.hpp"
#include "unit/sync/raw_client.hpp"
#include "unit/sync/y_client.hpp"

namespace syncline::host {

using namespace sync;  // the fixtures

namespace {

TEST_F(YSessionTest, AnswersTheFirstStepOfAnEmptyRoomAsYjsDoes) {
  const auto one = client();
  one->send({0, 0, 1, 0});
  EXPECT_EQ(one->take(), (Bytes{0, 0, 1, 0})) << "our own step 1";
  EXPECT_EQ(one->take(), (Bytes{0, 1, 2, 0, 0})) << "step 2, always";
  EXPECT_TRUE(one->take().empty());
}

TEST_F(YSessionTest, AClientThatSendsNoStep1GetsTheStateBeforeAnyUpdate) {
  const auto writer = client();
  writer->sync();
  writer->update(entry(1, "a"));
  const auto silent = client();
  executor_.advance(tuning::kYFirstStep);
  writer->update(entry(2, "b"));
  silent->take(y::Sync::kStep1);
  EXPECT_EQ(silent->take(y::Sync::kStep2), entry(1, "a"));
  EXPECT_EQ(silent->take(y::Sync::kUpdate), entry(2, "b"));
}

TEST_F(YSessionTest, RelaysUpdatesToTheOthersOnceTheyAreStored) {
  const auto one = client();
  const auto two = client();
  one->sync();
  two->sync();
  const Bytes update = entry(1, "a");
  one->update(update);
  EXPECT_EQ(two->take(y::Sync::kUpdate), update);
  EXPECT_TRUE(one->take().empty()) << "an echo";
  // Whoever comes later gets it in step 2, and the state vector says so.
  const auto three = client();
  three->step1();
  EXPECT_EQ(*crdt::StateVector::decode(three->take(y::Sync::kStep1)),
            crdt::state_vector_of(*crdt::decode_update_v1(update)));
  EXPECT_EQ(three->take(y::Sync::kStep2), update);
}

TEST_F(YSessionTest, TakesWhatAClientWroteOffline) {
  const auto one = client();
  const auto two = client();
  two->sync();
  one->sync();
  const Bytes update = entry(1, "a");
  one->update(update, y::Sync::kStep2);
  EXPECT_EQ(two->take(y::Sync::kUpdate), update);
  two->step1();
  EXPECT_EQ(two->take(y::Sync::kStep2), update) << "a later step 1 is answered by step 2 alone";
}

TEST_F(YSessionTest, SharesOneObjectWithSyncApiClients) {
  const auto one = client();
  one->sync();
  one->update(entry(1, "a"));
  const auto alice = hyperty(kAlice);
  EXPECT_EQ(*ask<Value>([&](auto done) { alice->syncer->calls().read(kRoom, {}, done); }),
            Value::object({{"a", 1}}));
}

TEST_F(YSessionTest, SharesAwarenessAndRemovesItWithItsClient) {
  const auto one = client();
  const auto two = client();
  one->send(awareness(7, 1, R"({"name":"one"})"));  // y-websocket sends it before it is synced.
  one->sync();
  two->sync();
  EXPECT_EQ(two->take(), awareness(7, 1, R"({"name":"one"})"));
  one->send(awareness(7, 2, R"({"name":"uno"})"));
  EXPECT_EQ(two->take(), awareness(7, 2, R"({"name":"uno"})"));
  one->hang_up();
  EXPECT_EQ(two->take(), awareness(7, 2, "null"));
}

TEST_F(YSessionTest, KeepsQuietClientsAlive) {
  const auto one = client();
  one->sync();
  executor_.advance(tuning::kYKeepAlive);
  EXPECT_EQ(one->take(), (Bytes{1, 1, 0}));
  executor_.advance(tuning::kYKeepAlive - std::chrono::seconds(1));
  EXPECT_TRUE(one->take().empty());
  executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(one->take(), (Bytes{1, 1, 0}));
}

TEST_F(YSessionTest, AnswersACheckOnceWhatCameBeforeIsStored) {
  const Bytes check{102, 1, 7};
  const auto one = client();
  one->sync();
  one->send(check);
  EXPECT_EQ(one->take(), check) << "nothing is under way";
  one->update(entry(1, "a"));
  one->send(check);
  EXPECT_EQ(one->take(), check);
  storage_.fail_appends(Error(Code::kUnavailable, "the disk is full"));
  one->update(entry(2, "b"));
  one->send(check);
  EXPECT_TRUE(one->take().empty());
}

TEST_F(YSessionTest, AChecksAnswerWaitsForWhatTheClientWroteOffline) {
  const Bytes check{102, 1, 7};
  const Bytes offline = entry(1, "a");
  const auto one = client();
  one->step1(crdt::state_vector_of(*crdt::decode_update_v1(offline)));
  one->send(check);
  one->take(y::Sync::kStep1);
  one->take(y::Sync::kStep2);
  EXPECT_TRUE(one->take().empty());
  one->update(offline, y::Sync::kStep2);
  EXPECT_EQ(one->take(), check);
}

TEST_F(YSessionTest, AClientWhoseWritesAreLeftOutHearsThatTheHubIsAliveAndNoMore) {
  test::RawClient alice(executor_, connector_, kAlice);
  alice.say(bus::Create{.request = 2, .url = "comm://example.org/board"});
  ASSERT_TRUE(alice.take<bus::Created>());
  const auto bob = client(kBob, "comm://example.org/board", false);
  bob->sync();
  bob->update(entry(5, "forged"), y::Sync::kStep2);
  bob->send({102, 1, 7});
  EXPECT_EQ(bob->take().at(0), 2) << "permission denied";
  EXPECT_EQ(bob->take(), y::encode_alive());
}

TEST_F(YSessionTest, ClosesOnWhatCannotBeRead) {
  const auto one = client();
  one->send({0, 9});
  EXPECT_EQ(closed(*one), 4400);
  const auto two = client();
  two->sync();
  two->update({1, 2, 3});
  EXPECT_EQ(closed(*two), 4400);
  executor_.run();
  EXPECT_EQ(host_.sessions(), 0u);
}

TEST_F(YSessionTest, UnknownObjectsAndDeletedOnesAre4404) {
  const auto one = client(kBob, "comm://example.org/nothing", false);
  one->step1();
  EXPECT_EQ(closed(*one), 4404);

  test::RawClient alice(executor_, connector_, kAlice);
  alice.say(bus::Create{.request = 2, .url = "comm://example.org/board"});
  ASSERT_TRUE(alice.take<bus::Created>());
  const auto two = client(kBob, "comm://example.org/board", false);
  two->sync();
  alice.say(bus::Delete{.request = 3, .url = "comm://example.org/board"});
  EXPECT_EQ(closed(*two), 4404);
  const auto three = client(kBob, "comm://example.org/board", false);
  three->step1();
  EXPECT_EQ(closed(*three), 4404);
}

TEST_F(YSessionTest, AForbiddenLiveUpdateClosesAndAForbiddenStep2IsLeftOut) {
  test::RawClient alice(executor_, connector_, kAlice);
  alice.say(bus::Create{.request = 2, .url = "comm://example.org/board"});
  const auto created = alice.take<bus::Created>();
  ASSERT_TRUE(created);
  const auto bob = client(kBob, "comm://example.org/board", false);
  bob->sync();
  bob->update(entry(5, "forged"), y::Sync::kStep2);
  EXPECT_EQ(closed(*bob), 0);
  EXPECT_FALSE(alice.take<bus::Updated>());
  bob->update(entry(5, "forged"));
  EXPECT_EQ(closed(*bob), 4403);
  EXPECT_FALSE(alice.take<bus::Updated>());
}

// y-indexeddb sends it on every load, as an update like any other.
TEST_F(YSessionTest, WhatAReadersPageKeptOfEarlierVisitsDoesNotCloseIt) {
  test::RawClient alice(executor_, connector_, kAlice);
  alice.say(bus::Create{.request = 2, .url = "comm://example.org/board"});
  ASSERT_TRUE(alice.take<bus::Created>());
  const auto bob = client(kBob, "comm://example.org/board", false);
  bob->step1();
  bob->send(awareness(6, 1, "{}"));
  bob->update(entry(5, "of an earlier visit"));
  EXPECT_EQ(closed(*bob), 0);
  bob->update(entry(6, "of this one"));
  EXPECT_EQ(closed(*bob), 4403);
  EXPECT_FALSE(alice.take<bus::Updated>());
}

TEST_F(YSessionTest, AnAwarenessFrameThatNamesNobodySaysNothingOfTheClientsId) {
  test::RawClient alice(executor_, connector_, kAlice);
  alice.say(bus::Create{.request = 2, .url = "comm://example.org/board"});
  ASSERT_TRUE(alice.take<bus::Created>());
  const auto bob = client(kBob, "comm://example.org/board", false);
  bob->step1();
  bob->send(y::encode_awareness(crdt::encode_presence({})));
  bob->send(awareness(6, 1, "{}"));
  bob->update(entry(5, "of an earlier visit"));
  EXPECT_EQ(closed(*bob), 0);
  bob->update(entry(6, "of this one"));
  EXPECT_EQ(closed(*bob), 4403);
}

TEST_F(YSessionTest, WhatDoesNotFitClosesOnceAndIsLeftOutOfStep2) {
  storage::MemoryStorage storage(executor_);
  Host small(executor_, executor_, random_, storage, {.object_bytes = 400});
  const auto join = [&] {
    auto one = std::make_unique<YClient>(executor_, small, YRequest{.url = kRoom, .create = true});
    one->sync();
    return one;
  };
  const auto one = join();
  one->update(entry(1, "a"));
  EXPECT_EQ(closed(*one), 0);
  const Bytes large = entry(2, "b", std::string(400, 'x'));
  one->update(large);
  EXPECT_EQ(closed(*one), transport::kCloseTooLarge);
  const auto again = join();
  again->update(large, y::Sync::kStep2);
  EXPECT_EQ(closed(*again), 0);
}

TEST_F(YSessionTest, WhatBreaksTheSchemaClosesWhateverWayItComes) {
  test::RawClient alice(executor_, connector_, kAlice);
  const std::string url = "comm://example.org/strict";
  alice.say(bus::Create{.request = 2,
                        .url = url,
                        .schema = Value::parse(R"({"additionalProperties": false})"),
                        .access = "open"});
  ASSERT_TRUE(alice.take<bus::Created>());
  for (const y::Sync step : {y::Sync::kUpdate, y::Sync::kStep2}) {
    const auto bob = client(kBob, url, false);
    bob->sync();
    bob->update(entry(5, "unknown"), step);
    EXPECT_EQ(closed(*bob), 4400);
    EXPECT_NE(bob->closed->reason.find("/unknown"), std::string::npos) << bob->closed->reason;
  }
  EXPECT_FALSE(alice.take<bus::Updated>());
}

TEST_F(YSessionTest, WhatWasDeletedDoesNotComeBackWithAnOldCopy) {
  test::RawClient alice(executor_, connector_, kAlice);
  const std::string url = "comm://example.org/board";
  alice.say(bus::Create{.request = 2, .url = url, .access = "open"});
  ASSERT_TRUE(alice.take<bus::Created>());
  const Bytes old = entry(5, "old");
  const auto bob = client(kBob, url, false);
  bob->sync();
  bob->update(old);
  for (bus::RequestId request = 3; request < 7; request += 2) {
    alice.say(bus::Delete{.request = request, .url = url});
    alice.say(bus::Create{.request = request + 1, .url = url, .access = "open"});
  }
  const auto again = client(kBob, url, false);
  again->sync();
  again->update(old, y::Sync::kStep2);
  EXPECT_EQ(closed(*again), 4404);
  const auto anew = client(kBob, url, false);
  EXPECT_TRUE(crdt::decode_update_v1(anew->sync())->empty());
  anew->update(entry(6, "new"), y::Sync::kStep2);
  EXPECT_EQ(closed(*anew), 0);
}

TEST_F(YSessionTest, AClientIdOfSomeoneElseCloses) {
  const auto one = client(kAlice);
  one->sync();
  one->update(entry(1, "a"));
  const auto two = client(kBob);
  crdt::Doc doc({.client = 1});
  crdt::Map map(**doc.root("data", crdt::TypeKind::kMap));
  map.set("a", Value(1));
  map.set("b", Value(1));
  two->sync();
  two->update(doc.encode_state_as_update_v1());
  EXPECT_EQ(closed(*two), 4409);
}

/// Two updates of client 1, of which the second needs the first.
std::vector<Bytes> two_keystrokes() {
  crdt::Doc doc({.client = 1});
  std::vector<Bytes> updates;
  const Handle listening =
      doc.on_update([&](const Bytes& update, crdt::Transaction&) { updates.push_back(update); });
  crdt::Text text(**doc.root("text", crdt::TypeKind::kText));
  text.insert(0, "a");
  text.insert(1, "b");
  return updates;
}

TEST_F(YSessionTest, ClosesAClientWhoseDependencyDoesNotArrive) {
  for (const bool answers : {true, false}) {
    const auto editor = client();
    editor->sync();
    editor->update(two_keystrokes()[1]);
    if (answers) editor->update(two_keystrokes()[1], y::Sync::kStep2);
    editor->update(entry(answers ? 7 : 8, "independent"));
    executor_.advance(std::chrono::seconds(9));
    EXPECT_EQ(closed(*editor), 0);
    executor_.advance(std::chrono::seconds(1));
    ASSERT_EQ(closed(*editor), 4424);
    EXPECT_TRUE(editor->closed->reason.starts_with("missing_dependency"));
  }
  EXPECT_EQ(crdt::decode_update_v1(client()->sync()).value().structs.size(), 2U);
}

TEST_F(YSessionTest, KeepsAClientWhoseDependencyArrivesLateFromItsAuthor) {
  const auto editor = client();
  const auto author = client();
  editor->sync();
  author->sync();
  editor->update(two_keystrokes()[1]);
  executor_.advance(std::chrono::seconds(9));
  author->update(two_keystrokes()[0]);
  executor_.advance(std::chrono::seconds(12));
  EXPECT_EQ(closed(*editor), 0);
  EXPECT_EQ(crdt::state_vector_of(crdt::decode_update_v1(client()->sync()).value()).get(1), 2U);
}

TEST_F(YSessionTest, KeepsAClientWhoseCacheHasPendingStructs) {
  const auto editor = client();
  editor->sync();
  editor->update(two_keystrokes()[1], y::Sync::kStep2);
  executor_.advance(std::chrono::seconds(12));
  EXPECT_EQ(closed(*editor), 0);
}

TEST_F(YSessionTest, AsksForWhatAnUpdateDependsOn) {
  const auto one = client();
  one->sync();
  crdt::Doc doc({.client = 1});
  crdt::Map map(**doc.root("data", crdt::TypeKind::kMap));
  map.set("a", Value(1));
  const crdt::StateVector before = doc.state_vector();
  map.set("b", Value(1));
  one->update(*crdt::diff_update_v1(doc.encode_state_as_update_v1(), before));
  EXPECT_TRUE(crdt::StateVector::decode(one->take(y::Sync::kStep1))->empty());
  one->update(doc.encode_state_as_update_v1(), y::Sync::kStep2);
  const auto two = client();
  EXPECT_EQ(crdt::state_vector_of(*crdt::decode_update_v1(two->sync())), doc.state_vector());
}

TEST_F(YSessionTest, AStoreThatFailsSendsClientsAwayToComeBack) {
  const auto one = client();
  one->sync();
  one->update(entry(1, "a"));
  storage_.fail_appends(Error(Code::kInternal, "storage", "the disk is full"));
  one->update(entry(2, "b"));
  EXPECT_EQ(closed(*one), transport::kCloseTryLater);
  storage_.fail_appends(std::nullopt);
  const auto again = client();
  EXPECT_EQ(again->sync(), entry(1, "a"));
}

TEST_F(YSessionTest, StoresUpdatesThatArriveBeforeTheRoomIsOpenEvenIfTheClientLeaves) {
  for (const bool with_step1 : {true, false}) {
    const std::string url = with_step1 ? "yjs://local/a" : "yjs://local/b";
    const auto writer = client({}, url);
    if (with_step1) writer->queue(y::encode_sync(y::Sync::kStep1, Bytes{0}));
    writer->queue(y::encode_sync(y::Sync::kUpdate, entry(1, "a")));
    writer->hang_up();
    EXPECT_EQ(host_.sessions(), 0U);
    EXPECT_EQ(client({}, url)->sync(), entry(1, "a")) << url;
  }
}

TEST_F(YSessionTest, PausesAClientThatSendsTooMuchBeforeTheRoomIsOpen) {
  const auto writer = client();
  const Bytes large = entry(1, "a", std::string(tuning::kYEarlyBytesMax, 'x'));
  writer->update(large);
  EXPECT_TRUE(writer->link->paused);
  executor_.advance(tuning::kYFirstStep);
  EXPECT_FALSE(writer->link->paused);
  EXPECT_EQ(client()->sync(), large);
}

TEST_F(YSessionTest, WarnsOnceOfAnOversizedAwarenessStateAndStaysOpen) {
  const auto one = client();
  one->sync();
  const std::string huge = '"' + std::string(crdt::kPresenceStateBytes, 'x') + '"';
  one->send(awareness(7, 1, huge));
  one->send(awareness(7, 2, huge));
  EXPECT_NE(text_of(one->take()).find("exceeds the limit of 65536"), std::string::npos);
  EXPECT_TRUE(one->take().empty());
  EXPECT_EQ(closed(*one), 0);
}

TEST_F(YSessionTest, AnswersAQueryOfAwareness) {
  const auto one = client();
  one->sync();
  one->send(awareness(7, 1, "{}"));
  one->send({3});
  EXPECT_EQ(one->take(), awareness(7, 1, "{}"));
}

TEST_F(YSessionTest, LeavesOutAnotherAuthorsUpdateWithoutClosing) {
  crdt::Doc doc({.client = 1});
  crdt::Map map(**doc.root("data", crdt::TypeKind::kMap));
  map.set("a", Value(1));
  const Bytes first = doc.encode_state_as_update_v1();
  map.set("a", Value(2));
  const Bytes second = doc.encode_state_as_update_v1(*crdt::StateVector::decode(Bytes{1, 1, 1}));
  const auto ann = client(kAlice);
  ann->sync();
  ann->send(awareness(1, 1, "{}"));
  ann->update(first);
  const auto bob = client(kBob);
  bob->sync();
  bob->send(awareness(2, 1, "{}"));
  const auto reader = hyperty(kAlice);
  const auto stored = [&] {
    return *ask<Value>([&](auto done) { reader->syncer->calls().read(kRoom, {}, done); });
  };
  bob->update(second);
  bob->update(second, y::Sync::kStep2);
  EXPECT_EQ(closed(*bob), 0);
  EXPECT_EQ(stored(), Value::object({{"a", 1}})) << "neither the new value nor the deletion";
  ann->update(second);
  EXPECT_EQ(stored(), Value::object({{"a", 2}}));
}

TEST_F(YSessionTest, RelayingAnUnknownAuthorDoesNotLockThatAuthorOut) {
  crdt::Doc doc({.client = 1});
  crdt::Map map(**doc.root("data", crdt::TypeKind::kMap));
  map.set("a", Value(1));
  const auto bob = client(kBob);
  bob->sync();
  bob->send(awareness(2, 1, "{}"));
  bob->update(doc.encode_state_as_update_v1());
  map.set("b", Value(1));
  const auto ann = client(kAlice);
  ann->sync();
  ann->update(doc.encode_state_as_update_v1());
  EXPECT_EQ(closed(*ann), 0);
  EXPECT_EQ(client()->sync(), doc.encode_state_as_update_v1());
}

TEST_F(YSessionTest, DelaysTheCloseForAClientThatIsRejectedInALoop) {
  for (const char* identity : {"no identity", kBob}) {
    const auto rejected = [&] {
      auto one = client(identity, "comm://example.org/nothing", false);
      one->step1();
      return one;
    };
    const std::uint16_t code = closed(*rejected());
    EXPECT_GE(code, 4400);
    for (int i = 1; i < tuning::kBrakeAfter; ++i) EXPECT_EQ(closed(*rejected()), code);
    const auto looping = rejected();
    EXPECT_EQ(closed(*looping), 0);
    EXPECT_EQ(host_.sessions(), 0U);
    executor_.advance(tuning::kBrakeDelay);
    EXPECT_EQ(closed(*looping), code);
    executor_.advance(tuning::kBrakePeriod);
    EXPECT_EQ(closed(*rejected()), code);
  }
}

TEST_F(YSessionTest, AnIdentityThatIsNoneIsSentAway) {
  const auto one = client("bob");
  EXPECT_EQ(closed(*one), 4400);
}

}  // namespace
}  // namespace syncline::host
