// Syncers and a host in one process: the whole path of a change, and what is refused on it.
#include "host/host.hpp"

#include <gtest/gtest.h>

#include <set>

#include "bus/tuning.hpp"
#include "host/tuning.hpp"
#include "room/room.hpp"
#include "unit/sync/hyperties.hpp"
#include "unit/sync/raw_client.hpp"

namespace syncline::host {

using namespace sync;  // the fixtures

namespace {

class HostTest : public HypertiesTest {
 protected:
  Code subscribe_code(Hyperty& who) {
    const auto result = try_subscribe(who);
    return result.ok() ? Code{} : result.error().code();
  }
  static std::vector<std::string> invited_to(const Hyperty& who) {
    std::vector<std::string> urls;
    for (const bus::Invitation& invitation : who.invitations) urls.push_back(invitation.url);
    return urls;
  }
};

TEST_F(HostTest, TheThreeFlowsOfTheSeed) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  sequence_.clear();
  const DataObject mine = create(*alice, Value::object({{"title", "Plan"}}), {.access = "open"});
  const DataObject theirs = subscribe(*bob);
  EXPECT_EQ(theirs.get(), mine.get());
  EXPECT_EQ(theirs.owner(), kAlice);
  EXPECT_EQ(sequence_, (std::vector<std::string>{"alice -> create", "alice <- created",
                                                 "bob -> subscribe", "bob <- subscribed"}))
      << "create and share";

  sequence_.clear();
  std::vector<Change> heard;
  const Handle bob_watches = theirs.observe([&](const Changes& changes) { heard = changes; });
  mine["title"] = "Plan B";
  settle();
  EXPECT_EQ(theirs["title"].as<std::string>(), "Plan B");
  ASSERT_EQ(heard.size(), 1u);
  EXPECT_EQ(heard[0].by, kAlice);
  EXPECT_EQ(sequence_,
            (std::vector<std::string>{"alice -> update", "bob <- updated", "alice <- ack"}));

  const Handle alice_watches = mine.observe([&](const Changes& changes) { heard = changes; });
  theirs["steps"].push_back("buy timber");
  settle();
  EXPECT_EQ(mine.get(), theirs.get());
  EXPECT_EQ(heard.back().by, kBob);
  EXPECT_EQ(mine.unacknowledged() + theirs.unacknowledged(), 0u);
}

TEST_F(HostTest, ACreationThatTakesMinutesDoesNotTimeOut) {
  const auto alice = hyperty(kAlice);
  host_.bus().hold_object_messages();
  std::optional<bool> created;
  alice->syncer->copies().create("comm://example.org/slow", Value::object(), {},
                                 [&](const auto& result) { created = result.ok(); });
  for (int second = 0; second < 300; ++second) executor_.advance(std::chrono::seconds(1));
  EXPECT_EQ(created, std::nullopt);
  host_.bus().release_object_messages();
  settle();
  EXPECT_EQ(created, true);
}

TEST_F(HostTest, ByDefaultOnlyTheOwnerWrites) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  const DataObject mine = create(*alice, Value::object({{"n", 1}}));
  const DataObject theirs = subscribe(*bob);
  EXPECT_FALSE(theirs.may_write());
  EXPECT_THROW(theirs["n"] = 2, Error);
  EXPECT_EQ(theirs.get(), mine.get());
}

TEST_F(HostTest, SubscribersAddAnyNumberOfEntriesThatOnlyTheyChange) {
  const auto alice = hyperty(kAlice);
  const Value topics =
      Value::parse(R"({"topics": {"boats": {"threads": {"sails": {"messages": []}}}}})");
  create(*alice, topics, {.access = Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": "add", "who": "subscriber",
       "path": "/topics/*/threads/*/messages/*"},
      {"effect": "allow", "actions": ["change", "remove"], "who": "creator",
       "path": "/topics/*/threads/*/messages/*"}]})")});
  const auto messages = [](const DataObject& object) {
    return object["topics"]["boats"]["threads"]["sails"]["messages"];
  };
  constexpr int kEntries = 10'000;
  const auto carol = hyperty(kCarol);
  const DataObject seen = subscribe(*carol);
  // In the middle bob's program starts anew.
  for (const int from : {0, kEntries / 2}) {
    const auto bob = hyperty(kBob);
    const DataObject theirs = subscribe(*bob);
    theirs.transact([&] {
      for (int n = from; n < from + kEntries / 2; ++n)
        messages(theirs).push_back(Value::object({{"n", n}}));
    });
    settle();
    messages(theirs)[0]["n"] = -1 - from;
    settle();
    EXPECT_TRUE(bob->refused.empty()) << "also what he wrote in an earlier run is his";
  }
  std::set<int> numbers;
  const Value all = messages(seen).get();
  for (const Value& one : all.items()) numbers.insert(one.find("n")->as<int>());
  EXPECT_EQ(all.items().size(), std::size_t{kEntries});
  EXPECT_EQ(numbers.size(), std::size_t{kEntries}) << "none is lost, none is there twice";
  try {
    messages(seen)[1].remove();
    settle();
    EXPECT_EQ(carol->refused, std::vector<std::string>{"denied"});
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), Code::kDenied);
  }
  EXPECT_EQ(messages(seen).size(), std::size_t{kEntries});
}

TEST_F(HostTest, AForgedWriteIsRefusedAndNobodyElseSeesAnything) {
  const auto alice = hyperty(kAlice);
  const auto carol = hyperty(kCarol);
  const DataObject mine = create(*alice, Value::object({{"n", 1}}));
  const DataObject watched = subscribe(*carol);
  int calls = 0;
  const Handle watching = watched.observe([&](const Changes&) { ++calls; });

  test::RawClient bob(executor_, connector_, kBob);
  bob.say(bus::Subscribe{.request = 2, .url = kBoard});
  const auto subscribed = bob.take<bus::Subscribed>();
  ASSERT_TRUE(subscribed);
  EXPECT_EQ(subscribed->may_write, "none");
  crdt::Doc doc({.client = 4711});
  ASSERT_TRUE(doc.apply_update_v1(*subscribed->missing.at(0).update).ok());
  const crdt::StateVector before = doc.state_vector();
  crdt::Map(**doc.root("data", crdt::TypeKind::kMap)).set("n", Value(666));
  for (const bool relayed : {false, true}) {
    bob.say(bus::Update{.channel = subscribed->channel,
                        .sequence = relayed ? 2u : 1u,
                        .update = share(doc.encode_state_as_update_v1(before)),
                        .relayed = relayed});
    const auto refused = bob.take<bus::UpdateRefused>();
    ASSERT_TRUE(refused);
    EXPECT_EQ(refused->code, Code::kDenied);
    EXPECT_FALSE(refused->rule.empty());
  }
  settle();
  EXPECT_EQ(mine.get(), Value::object({{"n", 1}}));
  EXPECT_EQ(watched.get(), mine.get());
  EXPECT_EQ(calls, 0);
}

TEST_F(HostTest, PrivateObjectsAreForTheInvitedWhoHearOfThem) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  const auto carol = hyperty(kCarol);
  const DataObject mine = create(*alice, Value::object(), {.access = "private", .invite = {kBob}});
  EXPECT_EQ(invited_to(*bob), std::vector<std::string>{kBoard});
  EXPECT_NO_THROW(subscribe(*bob));
  EXPECT_EQ(subscribe_code(*carol), Code::kDenied);
  EXPECT_TRUE(done([&](auto then) { alice->syncer->calls().invite(kBoard, kCarol, then); }).ok());
  EXPECT_EQ(invited_to(*carol), std::vector<std::string>{kBoard});
  EXPECT_NO_THROW(subscribe(*carol));
}

TEST_F(HostTest, WhoeverWasAwayHearsOfAnInvitationLater) {
  const auto alice = hyperty(kAlice);
  create(*alice, Value::object(), {.access = "private", .invite = {kBob}});
  const auto bob = hyperty(kBob);
  settle();
  EXPECT_EQ(invited_to(*bob), std::vector<std::string>{kBoard});
}

TEST_F(HostTest, DeletingEndsAllCopiesAndTheUrlIsGone) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  const DataObject mine = create(*alice, Value::object({{"n", 1}}), {.access = "open"});
  const DataObject theirs = subscribe(*bob);
  EXPECT_FALSE(done([&](auto then) { bob->syncer->copies().remove(kBoard, then); }).ok());
  EXPECT_TRUE(done([&](auto then) { alice->syncer->copies().remove(kBoard, then); }).ok());
  EXPECT_EQ(theirs["n"].as<int>(), 1);
  EXPECT_THROW(theirs["n"] = 2, Error);
  EXPECT_THROW(mine["n"] = 2, Error);
  EXPECT_EQ(subscribe_code(*bob), Code::kGone);
  const DataObject again = create(*alice, Value::object({{"n", 3}}));
  EXPECT_EQ(subscribe(*bob)["n"].as<int>(), 3);
}

TEST_F(HostTest, AnUrlIsTakenOnce) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  create(*alice, Value::object());
  try {
    create(*bob, Value::object());
    FAIL() << "created twice";
  } catch (const Error& error) {
    EXPECT_EQ(error.reason(), "exists");
  }
  EXPECT_EQ(ask<Object>([&](auto then) {
              bob->syncer->copies().create("no url", Value::object(), {}, then);
            })
                .error()
                .code(),
            Code::kMalformed);
}

TEST_F(HostTest, AnswersWithoutACopy) {
  const auto alice = hyperty(kAlice);
  create(*alice, Value::object({{"list", Value::array({1, 2})}}));
  Syncer& syncer = *alice->syncer;
  EXPECT_EQ(
      *ask<Value>([&](auto then) { syncer.calls().read(kBoard, {.pointer = "/list/1"}, then); }),
      Value(2));
  EXPECT_TRUE(ask<bus::Edited>([&](auto then) {
                syncer.calls().edit(kBoard, {}, {{.op = "set", .pointer = "/done", .value = true}},
                                    then);
              }).ok());
  EXPECT_EQ(
      *ask<Value>([&](auto then) { syncer.calls().read(kBoard, {.pointer = "/done"}, then); }),
      Value(true));
  const Value about = *ask<Value>([&](auto then) { syncer.calls().describe(kBoard, then); });
  EXPECT_EQ(*about.find("owner"), Value(kAlice));
  const auto entries = ask<std::vector<bus::Entry>>(
      [&](auto then) { syncer.calls().list("comm://**", "", 10, then); });
  ASSERT_EQ(entries->size(), 1u);
  EXPECT_EQ(entries->at(0).url, kBoard);
  const auto state = ask<Bytes>([&](auto then) { syncer.calls().fetch(kBoard, then); });
  crdt::Doc copy({.client = 1});
  EXPECT_FALSE(copy.apply_update_v1(*state)->pending);
  EXPECT_EQ((*copy.root("data", crdt::TypeKind::kMap))->to_json(),
            Value::object({{"list", Value::array({1, 2})}, {"done", true}}));
}

TEST_F(HostTest, ImportsADocumentIntoAnObjectAndAsOne) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  crdt::Doc document({.client = 31});
  crdt::Map(**document.root("data", crdt::TypeKind::kMap)).set("imported", Value(1));
  const Bytes bytes = document.encode_state_as_update_v1();
  const DataObject mine = create(*alice, Value::object({{"own", 1}}));
  const DataObject theirs = subscribe(*bob);
  ASSERT_TRUE(alice->syncer->copies().import(kBoard, bytes).ok());
  settle();
  EXPECT_EQ(theirs.get(), Value::object({{"own", 1}, {"imported", 1}}));
  EXPECT_EQ(bob->syncer->copies().import(kBoard, bytes).error().code(), Code::kDenied);

  const auto made = ask<Object>([&](auto then) {
    bob->syncer->copies().create_from("comm://example.org/other", bytes, {}, then);
  });
  ASSERT_TRUE(made.ok()) << made.error().message();
  EXPECT_EQ(DataObject(*made).get(), Value::object({{"imported", 1}}));
}

TEST_F(HostTest, ARefusedChangeIsTakenBackAtItsAuthor) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  const DataObject mine = create(*alice, Value::object({{"n", 1}}), {.access = "open"});
  const DataObject theirs = subscribe(*bob);
  // Someone writes under the client id that bob drew, just before he does.
  test::RawClient forger(executor_, connector_, kCarol);
  forger.say(bus::Subscribe{.request = 2, .url = kBoard});
  const auto subscribed = forger.take<bus::Subscribed>();
  ASSERT_TRUE(subscribed);
  crdt::Doc doc({.client = theirs.live()->doc().client()});
  crdt::Map(**doc.root("data", crdt::TypeKind::kMap)).set("forged", Value(1));
  forger.send(bus::Update{.channel = subscribed->channel,
                          .sequence = 1,
                          .update = share(doc.encode_state_as_update_v1())});
  theirs["a"] = 1;
  theirs["b"] = 1;
  std::vector<std::string> causes;
  const Handle watching = theirs.observe([&](const Changes& changes) {
    for (const Change& change : changes) causes.push_back(change.cause);
  });
  settle();
  EXPECT_EQ(causes, std::vector<std::string>{"refused"}) << "a and b stayed, forged came";
  EXPECT_EQ(theirs.get(), Value::object({{"n", 1}, {"forged", 1}, {"a", 1}, {"b", 1}}));
  EXPECT_EQ(mine.get(), theirs.get());
  theirs["c"] = 1;
  settle();
  EXPECT_EQ(mine.get(), theirs.get());
  EXPECT_TRUE(bob->refused.empty());
}

TEST_F(HostTest, ObjectsMayEndWhileASessionCatchesUp) {
  test::RawClient alice(executor_, connector_, kAlice);
  test::RawClient bob(executor_, connector_, kBob);
  const auto url = [](int i) { return "comm://example.org/" + std::to_string(i); };
  constexpr int kObjects = 5;
  bus::RequestId request = 1;
  for (int i = 0; i < kObjects; ++i) {
    alice.say(bus::Create{.request = ++request, .url = url(i)});
    bob.say(bus::Subscribe{.request = request, .url = url(i)});
  }
  const std::string much(2 * tuning::kCongestedBytes, 'x');
  alice.say(
      bus::Edit{.request = ++request, .url = url(0), .root = "data", .ops = {{"set", "/a", much}}});
  bob.heard.clear();
  bob.send(bus::Read{.request = ++request, .url = url(0), .root = "data"});
  for (int i = 1; i < kObjects; ++i) alice.send(bus::Delete{.request = ++request, .url = url(i)});
  settle();
  for (int i = 1; i < kObjects; ++i) EXPECT_TRUE(bob.take<bus::Deleted>()) << i;
}

TEST_F(HostTest, SaysHelloFirstOrNothing) {
  test::RawClient client(executor_, connector_);
  client.say(bus::List{.request = 9, .glob = ""});
  const auto refused = client.take<bus::Refused>();
  ASSERT_TRUE(refused);
  EXPECT_EQ(refused->request, 9u);
  EXPECT_EQ(refused->code, Code::kUnauthenticated);
  executor_.advance(tuning::kHelloTimeout);
  ASSERT_TRUE(client.closed);
  EXPECT_EQ(client.closed->code, 4408);
  executor_.run();
  EXPECT_EQ(host_.sessions(), 0u);
}

TEST_F(HostTest, AnswersWhatItDoesNotKnowAndClosesOnWhatIsMalformed) {
  test::RawClient client(executor_, connector_, kBob);
  client.send_bytes({99, 7});  // Type 99, request 7.
  const auto refused = client.take<bus::Refused>();
  ASSERT_TRUE(refused);
  EXPECT_EQ(refused->request, 7u);
  EXPECT_EQ(refused->reason, "unknown_message");
  client.say(bus::Ping{.nonce = 5});
  EXPECT_EQ(client.take<bus::Pong>()->nonce, 5u);
  client.say(bus::Update{.channel = 3, .sequence = 1, .update = share({0, 0})});
  EXPECT_EQ(client.take<bus::UpdateRefused>()->reason, "unsubscribed");
  client.send_bytes({1});
  executor_.run();
  ASSERT_TRUE(client.closed);
  EXPECT_EQ(client.closed->code, 4400);
}

TEST_F(HostTest, LongFramesComeInPiecesToWhoeverTakesThem) {
  const auto alice = hyperty(kAlice);
  create(*alice, Value::object({{"notes", std::string(3 * bus::kFramePieceBytes, 'n')}}));
  test::RawClient bob(executor_, connector_);
  bob.say(bus::Hello{.request = 1, .identity = kBob, .features = {std::string(bus::kPieces)}});
  EXPECT_TRUE(bob.take<bus::Welcome>());
  bob.say(bus::Subscribe{.request = 2, .url = kBoard, .state_vector = {0}, .live = true});
  Bytes frame;
  for (bool last = false; !last;) {
    const auto piece = bob.take<bus::Piece>();
    ASSERT_TRUE(piece);
    EXPECT_LE(piece->bytes.size(), bus::kFramePieceBytes);
    frame.insert(frame.end(), piece->bytes.begin(), piece->bytes.end());
    last = piece->last;
  }
  const Result<bus::Body> whole = bus::decode(frame);
  ASSERT_TRUE(whole.ok()) << whole.error().message();
  EXPECT_TRUE(std::holds_alternative<bus::Subscribed>(*whole));
}

TEST_F(HostTest, NothingIsTakenFromTheConnectionThatSomebodyHadBefore) {
  const auto alice = hyperty(kAlice);
  const DataObject mine = create(*alice, Value::object(), {.access = "open"});
  const auto greet = [&](test::RawClient& client, const std::string& who, std::string before) {
    client.say(bus::Hello{.request = 1, .identity = who, .session = std::move(before)});
    return client.take<bus::Welcome>()->session;
  };
  test::RawClient first(executor_, connector_);
  const std::string name = greet(first, kBob, "");
  first.say(bus::Subscribe{.request = 2, .url = kBoard});
  const auto subscribed = first.take<bus::Subscribed>();
  ASSERT_TRUE(subscribed);
  crdt::Doc doc({.client = 4711});
  crdt::Map data(**doc.root("data", crdt::TypeKind::kMap));
  std::uint64_t sequence = 0;
  const auto write = [&](const std::string& key) {
    const crdt::StateVector before = doc.state_vector();
    data.set(key, Value(1));
    first.send(bus::Update{.channel = subscribed->channel,
                           .sequence = ++sequence,
                           .update = share(doc.encode_state_as_update_v1(before))});
  };
  // Somebody else who learnt the name ends nothing by it.
  test::RawClient mallory(executor_, connector_);
  greet(mallory, "hyperty://example.org/mallory", name);
  write("a");
  test::RawClient second(executor_, connector_);
  EXPECT_NE(greet(second, kBob, name), name);
  write("late");
  settle();
  EXPECT_EQ(mine.get(), Value::object({{"a", 1}}));
  EXPECT_TRUE(first.closed);
  EXPECT_FALSE(second.closed);
}

TEST_F(HostTest, TakesAnUpdateTwiceForOneAndRefusesOneOutOfOrder) {
  const auto alice = hyperty(kAlice);
  const DataObject mine = create(*alice, Value::object(), {.access = "open"});
  test::RawClient bob(executor_, connector_, kBob);
  bob.say(bus::Subscribe{.request = 2, .url = kBoard});
  const auto subscribed = bob.take<bus::Subscribed>();
  ASSERT_TRUE(subscribed);
  crdt::Doc doc({.client = 4711});
  crdt::Map(**doc.root("data", crdt::TypeKind::kMap)).set("n", Value(1));
  const bus::Update update{.channel = subscribed->channel,
                           .sequence = 1,
                           .update = share(doc.encode_state_as_update_v1())};
  bob.say(update);
  settle();
  EXPECT_EQ(bob.take<bus::Ack>()->upto, 1u);
  bob.say(update);
  settle();
  EXPECT_FALSE(bob.take<bus::UpdateRefused>());
  bus::Update late = update;
  late.sequence = 3;
  bob.say(late);
  EXPECT_EQ(bob.take<bus::UpdateRefused>()->reason, "gap");
  // A new subscription is a new channel, and counts anew.
  bob.say(bus::Subscribe{.request = 3, .url = kBoard});
  settle();
  const auto again = bob.take<bus::Subscribed>();
  ASSERT_TRUE(again);
  EXPECT_NE(again->channel, subscribed->channel);
  bob.say(update);
  EXPECT_EQ(bob.take<bus::UpdateRefused>()->reason, "unsubscribed");
  late = update;
  late.channel = again->channel;
  bob.say(late);
  settle();
  const auto ack = bob.take<bus::Ack>();
  ASSERT_TRUE(ack);
  EXPECT_EQ(ack->upto, 1u);
  EXPECT_EQ(ack->channel, again->channel);
  bob.say(bus::List{.request = 3, .glob = ""});
  EXPECT_EQ(bob.take<bus::Refused>()->reason, "repeated");
}

TEST_F(HostTest, ForgetsASessionThatLeftWhileItsObjectWasLoaded) {
  const auto alice = hyperty(kAlice);
  create(*alice, Value::object(), {.access = "open"});
  alice->syncer.reset();
  executor_.advance(std::chrono::minutes(2));  // The room is unloaded.
  {
    test::RawClient bob(executor_, connector_, kBob);
    bob.send(bus::Subscribe{.request = 2, .url = kBoard});
    bob.hang_up();
  }
  settle();
  EXPECT_EQ(host_.sessions(), 0u);
  const room::Room* const room = host_.rooms().find(kBoard);
  ASSERT_NE(room, nullptr);
  EXPECT_EQ(room->members(), 0u);
}

TEST_F(HostTest, KeepsAnObjectAcrossUnloading) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  create(*alice, Value::object({{"n", 1}}));
  alice->syncer.reset();
  executor_.advance(std::chrono::minutes(2));
  EXPECT_EQ(host_.rooms().loaded(), 0u);
  EXPECT_EQ(subscribe(*bob).get(), Value::object({{"n", 1}}));
}

TEST_F(HostTest, ShutsDownInOrder) {
  const auto alice = hyperty(kAlice);
  const DataObject mine = create(*alice, Value::object());
  test::RawClient bob(executor_, connector_, kBob);
  mine["n"] = 1;
  for (int turn = 0; turn < 2; ++turn) executor_.run_one();  // The room has it, the store not yet.
  bool down = false;
  host_.shutdown([&] { down = true; });
  settle();
  EXPECT_EQ(mine.unacknowledged(), 0u) << "what was taken is acknowledged";
  ASSERT_TRUE(bob.closed);
  EXPECT_EQ(bob.closed->code, transport::kCloseRestart);
  EXPECT_TRUE(down);
  EXPECT_FALSE(alice->syncer->connected());
}

// "Create, else subscribe": the copy that was there heard nothing from then on.
TEST_F(HostTest, ARefusedCreateLeavesWhoeverFollowsTheObjectAlone) {
  const auto alice = hyperty(kAlice);
  const auto bob = hyperty(kBob);
  const DataObject mine = create(*alice, Value::object({{"n", 0}}), {.access = "open"});
  const DataObject theirs = subscribe(*bob);
  EXPECT_EQ(try_create(*alice, Value::object()).error().reason(), "exists");
  theirs["n"] = 1;
  settle();
  EXPECT_EQ(mine.get().to_json(), R"({"n":1})");
  EXPECT_TRUE(done([&](auto told) { alice->syncer->copies().catch_up(kBoard, told); }).ok());
}

TEST_F(HostTest, ARefusedCreateEndsNoSubscriptionThatWasAskedForMeanwhile) {
  const auto bob = hyperty(kBob);
  const DataObject theirs = create(*bob, Value::object({{"n", 0}}), {.access = "open"});
  const auto alice = hyperty(kAlice);
  theirs["n"] = 1;  // The room answers once this is stored: both at a time.
  alice->syncer->copies().create(kBoard, Value::object(), {}, [](const auto&) {});
  const DataObject mine = subscribe(*alice);
  theirs["n"] = 2;
  settle();
  EXPECT_EQ(mine.get(), theirs.get());
}

}  // namespace
}  // namespace syncline::host
