// The syncer against a host that the test speaks for.
#include "storage/memory.hpp"
#include "syncer_fixture.hpp"

namespace syncline::sync {
namespace {

TEST_F(SyncerTest, SaysWhoItIsBeforeAnythingElse) {
  const auto hello = host_.take<bus::Hello>();
  ASSERT_TRUE(hello);
  EXPECT_EQ(hello->identity, kAlice);
  EXPECT_EQ(hello->version, bus::kProtocolVersion);
  EXPECT_FALSE(syncer_->connected());
  EXPECT_EQ(hello->features.back(), bus::release_feature());
  host_.say(bus::Welcome{.request = hello->request, .features = {std::string(bus::kMoves)}});
  EXPECT_TRUE(syncer_->connected());
}

TEST_F(SyncerTest, RefusesAHubThatChecksNoMoves) {
  std::string reason;
  syncer_->copies().create(kBoard, Value::object(), {},
                           [&](const Result<Object>& made) { reason = made.error().reason(); });
  host_.say(bus::Welcome{.request = host_.take<bus::Hello>()->request});
  EXPECT_FALSE(syncer_->connected());
  EXPECT_EQ(reason, "version");
}

TEST_F(SyncerTest, CreatesAnObjectWithItsFirstStateAndSendsLaterChanges) {
  create(Value::object({{"title", "Plan"}}));
  EXPECT_EQ(room_value(), Value::object({{"title", "Plan"}}));
  EXPECT_EQ(board_->owner(), kAlice);
  (*board_)["title"] = "Plan B";
  EXPECT_EQ(board_->unacknowledged(), 1u);
  ASSERT_TRUE(accept_update());
  EXPECT_EQ(room_value(), Value::object({{"title", "Plan B"}}));
  host_.say(bus::Ack{.channel = 1, .upto = last_sequence_, .seq = 2});
  EXPECT_EQ(board_->unacknowledged(), 0u);
}

TEST_F(SyncerTest, AppliesWhatTheRoomRelaysAndKnowsWhoWroteIt) {
  create();
  std::vector<Change> heard;
  const Handle watching = board_->observe([&](const Changes& changes) { heard = changes; });
  host_.say(bus::Updated{.channel = 1,
                         .seq = 2,
                         .first = 2,
                         .parts = {{.by = "hyperty://x/bob", .update = change_in_room("a", 1)}}});
  EXPECT_EQ(board_->get(), Value::object({{"a", 1}}));
  ASSERT_EQ(heard.size(), 1u);
  EXPECT_EQ(heard[0].by, "hyperty://x/bob");
  EXPECT_FALSE(heard[0].local);
}

TEST_F(SyncerTest, RepeatsACreateWhoseAnswerWasLostAndThenLooksWhatHappenedMeanwhile) {
  host_.welcome();
  std::optional<DataObject> board;
  syncer_->copies().create(kBoard, Value::object({{"a", 1}}), {},
                           [&](Result<Object> object) { board.emplace(*object); });
  const auto first = host_.take<bus::Create>();
  ASSERT_TRUE(first);
  ASSERT_TRUE(room_.apply_update_v1(first->state).ok());
  host_.hang_up();
  reconnect();
  const auto second = host_.take<bus::Create>();
  ASSERT_TRUE(second);
  EXPECT_EQ(second->nonce, first->nonce);
  EXPECT_EQ(second->state, first->state);
  change_in_room("b", 2);
  host_.say(created(second->request));
  ASSERT_TRUE(board);
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  EXPECT_FALSE(subscribe->since);
  host_.say(subscribed(*subscribe, 2));
  EXPECT_EQ(board->get(), Value::object({{"a", 1}, {"b", 2}}));
}

TEST_F(SyncerTest, ResumesByPositionAndSendsUnacknowledgedChangesAgain) {
  create();
  (*board_)["a"] = 1;
  ASSERT_TRUE(host_.take<bus::Update>());  // Lost with the connection.
  host_.hang_up();
  EXPECT_FALSE(syncer_->connected());
  (*board_)["b"] = 2;  // Offline.
  const SharedBytes theirs = change_in_room("c", 3);
  reconnect();
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  EXPECT_EQ(subscribe->since, (bus::Position{.incarnation = "i", .seq = 1}));
  bus::Subscribed answer = subscribed(*subscribe, 2);
  answer.complete = true;
  answer.missing = {{.by = "hyperty://x/bob", .update = theirs}};
  host_.say(answer);
  ASSERT_TRUE(accept_update());
  EXPECT_EQ(last_sequence_, 1u);
  ASSERT_TRUE(accept_update());
  EXPECT_EQ(last_sequence_, 2u);
  EXPECT_FALSE(accept_update());
  const Value all = Value::object({{"a", 1}, {"b", 2}, {"c", 3}});
  EXPECT_EQ(room_value(), all);
  EXPECT_EQ(board_->get(), all);
  host_.say(bus::Ack{.channel = 1, .upto = 2, .seq = 4});
  EXPECT_EQ(board_->unacknowledged(), 0u);
}

TEST_F(SyncerTest, SendsWhatARoomLostEvenAfterItWasAcknowledged) {
  create();
  (*board_)["a"] = 1;
  const auto update = host_.take<bus::Update>();
  ASSERT_TRUE(update);
  host_.say(bus::Ack{.channel = 1, .upto = update->sequence, .durable = false, .seq = 2});
  host_.hang_up();  // The room forgets it: it was in memory only.
  reconnect();
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  host_.say(subscribed(*subscribe, 1));
  const auto again = host_.take<bus::Update>();
  ASSERT_TRUE(again);
  EXPECT_TRUE(again->relayed);
  ASSERT_TRUE(room_.apply_update_v1(*again->update).ok());
  EXPECT_EQ(room_value(), Value::object({{"a", 1}}));
}

TEST_F(SyncerTest, AnAcknowledgementDoesNotPassWhatHasNotArrived) {
  create();
  (*board_)["a"] = 1;
  ASSERT_TRUE(accept_update());
  // Somebody's deletion has number 2, and state vectors would not show that it is missing.
  host_.say(bus::Ack{.channel = 1, .upto = last_sequence_, .first = 3, .seq = 3});
  EXPECT_EQ(board_->unacknowledged(), 0u);
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  EXPECT_EQ(subscribe->since, (bus::Position{.incarnation = "i", .seq = 1}));
}

TEST_F(SyncerTest, ClosesAGapBySubscribingFromWhereItStood) {
  create();
  change_in_room("a", 1);  // Its Updated got lost.
  const SharedBytes second = change_in_room("b", 2);
  host_.say(bus::Updated{.channel = 1, .seq = 3, .first = 3, .parts = {{.update = second}}});
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  EXPECT_EQ(subscribe->since, (bus::Position{.incarnation = "i", .seq = 1}));
  host_.say(subscribed(*subscribe, 3));
  EXPECT_EQ(board_->get(), room_value());
  // And goes on from there.
  host_.say(bus::Updated{
      .channel = 1, .seq = 4, .first = 4, .parts = {{.update = change_in_room("c", 3)}}});
  EXPECT_EQ(board_->get(), room_value());
  EXPECT_FALSE(host_.take<bus::Subscribe>());
}

TEST_F(SyncerTest, WhatStandsOnSomethingThatTheRoomHasLostIsUndoneAndNotAskedForForEver) {
  create(Value::object({{"a", 1}}));
  // Somebody's changes: the first arrives, the second does not, and the third stands on it. Then an
  // old backup of the room is put back, which has none of them.
  crdt::Doc theirs({.client = 88});
  ASSERT_TRUE(theirs.apply_update_v1(room_.encode_state_as_update_v1()).ok());
  const auto change = [&](const std::string& key) {
    const crdt::StateVector before = theirs.state_vector();
    crdt::Map(**theirs.root("data", crdt::TypeKind::kMap)).set(key, Value(2));
    return share(theirs.encode_state_as_update_v1(before));
  };
  host_.say(bus::Updated{.channel = 1, .seq = 2, .first = 2, .parts = {{.update = change("b")}}});
  change("c");
  host_.say(bus::Updated{.channel = 1, .seq = 4, .first = 4, .parts = {{.update = change("d")}}});
  EXPECT_EQ(board_->get(), Value::object({{"a", 1}, {"b", 2}}));
  Changes heard;
  const Handle watching = board_->observe([&](const Changes& changes) { heard = changes; });
  int asked = 0;
  while (const auto subscribe = host_.take<bus::Subscribe>()) {
    ASSERT_LE(++asked, 3) << "it asks for ever";
    host_.say(subscribed(*subscribe, 1));
    executor_.advance(std::chrono::seconds(1));
  }
  EXPECT_EQ(board_->get(), room_value());
  EXPECT_EQ(refused_, std::vector<std::string>{"rebuilt"});
  ASSERT_EQ(heard.size(), 1u);
  EXPECT_EQ(heard[0].type, Change::Type::kDelete);
  EXPECT_EQ(heard[0].cause, "rebuilt") << "nobody deleted it";
}

TEST_F(SyncerTest, AnAnswerToAnEarlierSubscriptionIsNotTakenForThatToTheLast) {
  create();
  (*board_)["a"] = 1;
  const auto update = host_.take<bus::Update>();
  ASSERT_TRUE(update);
  host_.say(bus::UpdateRefused{
      .channel = 1, .sequence = update->sequence, .code = Code::kDenied, .reason = "denied"});
  const auto first = host_.take<bus::Subscribe>();
  // The room could not store something, and begins anew.
  host_.say(bus::Unsubscribed{.channel = 1, .code = Code::kUnavailable, .reason = "storage"});
  executor_.advance(std::chrono::seconds(1));
  const auto second = host_.take<bus::Subscribe>();
  ASSERT_TRUE(first && second);
  bus::Subscribed answer = subscribed(*first, 1);
  answer.channel = 2;
  host_.say(answer);
  answer = subscribed(*second, 1);
  answer.channel = 3;
  host_.say(answer);
  host_.say(bus::Updated{
      .channel = 3, .seq = 2, .first = 2, .parts = {{.update = change_in_room("b", 2)}}});
  EXPECT_EQ(board_->get(), Value::object({{"b", 2}}));
}

TEST_F(SyncerTest, TakesTheSameUpdateTwiceForOne) {
  create();
  const bus::Updated updated{
      .channel = 1, .seq = 2, .first = 2, .parts = {{.update = change_in_room("a", 1)}}};
  host_.say(updated);
  int calls = 0;
  const Handle watching = board_->observe([&](const Changes&) { ++calls; });
  host_.say(updated);
  EXPECT_EQ(calls, 0);
  EXPECT_FALSE(host_.take<bus::Subscribe>());
}

TEST_F(SyncerTest, RebuildsUnderANewClientIdWhenARefusalSaysSo) {
  create(Value::object({{"a", 1}}));
  const crdt::ClientId before = board_->live()->doc().client();
  (*board_)["b"] = 2;
  (*board_)["c"] = 3;
  const auto update = host_.take<bus::Update>();
  ASSERT_TRUE(update);
  std::vector<Change> heard;
  const Handle watching = board_->observe(
      [&](const Changes& changes) { heard.insert(heard.end(), changes.begin(), changes.end()); });
  host_.say(bus::UpdateRefused{.channel = 1,
                               .sequence = update->sequence,
                               .code = Code::kDenied,
                               .reason = "denied",
                               .message = "no",
                               .correction = bus::Correction::kRebuild});
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  ASSERT_TRUE(subscribe->since);
  EXPECT_EQ(subscribe->since->seq, 1u);
  EXPECT_EQ(subscribe->state_vector, crdt::StateVector().encode());
  (*board_)["d"] = 4;
  heard.clear();
  host_.say(subscribed(*subscribe, 1));
  EXPECT_EQ(board_->get(), Value::object({{"a", 1}, {"c", 3}, {"d", 4}}));
  ASSERT_TRUE(accept_update());
  ASSERT_TRUE(accept_update());
  host_.say(bus::Ack{.channel = 1, .upto = 2, .seq = 3});
  EXPECT_EQ(board_->unacknowledged(), 0u);
  EXPECT_EQ(refused_, std::vector<std::string>{"denied"});
  EXPECT_NE(board_->live()->doc().client(), before);
  ASSERT_EQ(heard.size(), 1u);
  for (const Change& change : heard) EXPECT_EQ(change.cause, "refused");
  // A refusal of the other update comes late, and changes nothing.
  host_.say(bus::UpdateRefused{.channel = 1, .sequence = update->sequence + 1});
  EXPECT_FALSE(host_.take<bus::Subscribe>());
  (*board_)["e"] = 5;
  ASSERT_TRUE(accept_update());
  EXPECT_EQ(room_value(), Value::object({{"a", 1}, {"c", 3}, {"d", 4}, {"e", 5}}));
}

TEST_F(SyncerTest, KeepsItsClientIdAndWhatWasNotRefusedWhereTheRoomTookTheRest) {
  create(Value::object({{"a", 1}}));
  const crdt::ClientId before = board_->live()->doc().client();
  (*board_)["b"] = 2;
  (*board_)["c"] = 3;
  ASSERT_TRUE(accept_update());
  const std::uint64_t refused = last_sequence_;
  // In the room nothing is left of it but its ids.
  crdt::Map(**room_.root("data", crdt::TypeKind::kMap)).remove("b");
  host_.say(bus::UpdateRefused{.channel = 1,
                               .sequence = refused,
                               .code = Code::kDenied,
                               .reason = "denied",
                               .message = "no",
                               .paths = {"/b"},
                               .correction = bus::Correction::kRebuild});
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  // It covers what was refused, and says nothing of the rest.
  host_.say(bus::Ack{.channel = 1, .upto = refused, .seq = 1, .epoch = 1});
  host_.say(subscribed(*subscribe, 2));
  EXPECT_EQ(board_->get(), Value::object({{"a", 1}, {"c", 3}}));
  EXPECT_EQ(board_->live()->doc().client(), before);
  EXPECT_EQ(board_->unacknowledged(), 1u);
  EXPECT_EQ(refused_, std::vector<std::string>{"denied"});
  ASSERT_TRUE(accept_update());
  (*board_)["d"] = 4;
  ASSERT_TRUE(accept_update());
  EXPECT_EQ(room_value(), Value::object({{"a", 1}, {"c", 3}, {"d", 4}}));
}

TEST_F(SyncerTest, KeepsAChangeThatTheRoomCouldNotStore) {
  create();
  (*board_)["a"] = 1;
  const auto update = host_.take<bus::Update>();
  ASSERT_TRUE(update);
  host_.say(bus::UpdateRefused{
      .channel = 1, .sequence = update->sequence, .code = Code::kInternal, .reason = "storage"});
  host_.say(bus::Unsubscribed{.channel = 1, .code = Code::kUnavailable, .reason = "storage"});
  EXPECT_EQ(board_->unacknowledged(), 1u);
  executor_.advance(tuning::kRetryFirst);
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  host_.say(subscribed(*subscribe, 1));
  // The room did not resume from the position, so the confirmed deletions go first.
  ASSERT_TRUE(accept_update());
  ASSERT_TRUE(accept_update());
  EXPECT_EQ(room_value(), Value::object({{"a", 1}}));
  EXPECT_TRUE(refused_.empty());
}

TEST_F(SyncerTest, ThrowsAtTheLineThatWritesWhereTheRulesForbidIt) {
  create();
  host_.say(
      bus::Changed{.channel = 1, .epoch = 2, .owner = "hyperty://x/bob", .may_write = "none"});
  try {
    (*board_)["a"] = 1;
    FAIL() << "a forbidden write did not throw";
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), Code::kDenied);
  }
  EXPECT_EQ(board_->get(), Value::object());
  EXPECT_FALSE(host_.take<bus::Update>());
}

TEST_F(SyncerTest, ADeletedObjectStaysReadable) {
  create(Value::object({{"a", 1}}));
  host_.say(bus::Deleted{.channel = 1, .url = kBoard});
  EXPECT_EQ((*board_)["a"].as<int>(), 1);
  try {
    (*board_)["a"] = 2;
    FAIL() << "a write to a deleted object did not throw";
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), Code::kGone);
  }
  EXPECT_TRUE(syncer_->copies().urls().empty());
}

TEST_F(SyncerTest, DropsItsCopyWhenTheObjectWasMadeAnewMeanwhile) {
  create(Value::object({{"old", 1}}));
  host_.hang_up();
  (*board_)["old"] = 2;
  reconnect();
  const auto resume = host_.take<bus::Subscribe>();
  ASSERT_TRUE(resume);
  crdt::Doc anew({.client = 88});
  crdt::Map(**anew.root("data", crdt::TypeKind::kMap)).set("new", Value(1));
  const auto answer = [&](const bus::Subscribe& subscribe) {
    bus::Subscribed result = subscribed(subscribe, 1);
    result.position = {.incarnation = "j", .seq = 9};
    result.state_vector = anew.state_vector().encode();
    result.missing = {{.update = share(anew.encode_state_as_update_v1())}};
    return result;
  };
  host_.say(answer(*resume));
  const auto everything = host_.take<bus::Subscribe>();
  ASSERT_TRUE(everything);
  host_.say(answer(*everything));
  EXPECT_EQ(board_->get(), Value::object({{"new", 1}}));
  EXPECT_EQ(refused_, std::vector<std::string>{"recreated"});
  EXPECT_FALSE(host_.take<bus::Update>()) << "old state goes into the new object";
}

TEST_F(SyncerTest, FlushWaitsForWhatWasWrittenBefore) {
  create();
  (*board_)["a"] = 1;
  bool flushed = false;
  syncer_->flush([&](Result<void> result) { flushed = result.ok(); });
  executor_.run();
  EXPECT_FALSE(flushed);
  (*board_)["b"] = 1;  // Not waited for.
  host_.say(bus::Ack{.channel = 1, .upto = 1, .seq = 2});
  EXPECT_TRUE(flushed);
}

TEST_F(SyncerTest, CatchingUpWaitsForWhatOthersWrote) {
  create();
  change_in_room("a", 1);  // It is told late.
  bool caught_up = false;
  syncer_->copies().catch_up(kBoard, [&](const Result<void>& result) { caught_up = result.ok(); });
  executor_.run();
  EXPECT_FALSE(caught_up);
  const auto describe = host_.take<bus::Describe>();
  ASSERT_TRUE(describe);
  host_.say(bus::ValueReply{.request = describe->request, .value = Value::object({{"seq", 2}})});
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  EXPECT_FALSE(caught_up);
  bus::Subscribed answer = subscribed(*subscribe, 2);
  answer.complete = true;
  host_.say(answer);
  executor_.run();
  EXPECT_TRUE(caught_up);
  EXPECT_EQ(board_->get(), room_value());
}

TEST_F(SyncerTest, UnsubscribingWaitsForWhatWasWritten) {
  create();
  (*board_)["a"] = 1;
  bool done = false;
  syncer_->copies().unsubscribe(kBoard, [&](Result<void> result) { done = result.ok(); });
  EXPECT_FALSE(host_.take<bus::Unsubscribe>());
  host_.say(bus::Ack{.channel = 1, .upto = 1, .seq = 2});
  const auto unsubscribe = host_.take<bus::Unsubscribe>();
  ASSERT_TRUE(unsubscribe);
  host_.say(bus::Done{.request = unsubscribe->request});
  EXPECT_TRUE(done);
  EXPECT_EQ((*board_)["a"].as<int>(), 1);
  EXPECT_THROW((*board_)["a"] = 2, Error);
  EXPECT_TRUE(refused_.empty());
}

TEST_F(SyncerTest, SubscribingDuringAnUnsubscribeKeepsTheCopy) {
  create();
  (*board_)["a"] = 1;
  bool has_left = false;
  syncer_->copies().unsubscribe(kBoard,
                                [&](const Result<void>& result) { has_left = result.ok(); });
  std::optional<DataObject> again;
  syncer_->copies().subscribe(kBoard, [&](Result<Object> object) { again.emplace(*object); });
  host_.say(bus::Ack{.channel = 1, .upto = 1, .seq = 2});
  ASSERT_TRUE(has_left && again);
  EXPECT_FALSE(host_.take<bus::Unsubscribe>());
  (*again)["a"] = 2;
  EXPECT_EQ(again->unacknowledged(), 1U);
}

TEST_F(SyncerTest, AnEndedCopyIsFreedThoughItsObserverHoldsIt) {
  create();
  const auto witness = std::make_shared<int>();
  const Handle observing = board_->observe([copy = *board_, witness](const Changes&) {});
  syncer_->copies().unsubscribe(kBoard, [](const Result<void>&) {});
  executor_.run();
  EXPECT_EQ(witness.use_count(), 1);
  EXPECT_EQ(board_->owner(), kAlice);
  EXPECT_THROW((*board_)["a"] = 2, Error);
}

TEST_F(SyncerTest, UnsubscribingTellsWhatIsLost) {
  create();
  (*board_)["a"] = 1;
  host_.hang_up();
  std::optional<Result<void>> done;
  syncer_->copies().unsubscribe(kBoard, [&](const Result<void>& result) { done = result; });
  executor_.advance(tuning::kRequestTimeout);
  ASSERT_TRUE(done);
  ASSERT_FALSE(done->ok());
  EXPECT_EQ(done->error().code(), Code::kTimeout);
  EXPECT_TRUE(syncer_->copies().urls().empty());
}

TEST_F(SyncerTest, UnsubscribingEndsASubscriptionThatIsAskedForAnew) {
  create();
  host_.say(bus::Unsubscribed{.channel = 1, .code = Code::kUnavailable, .reason = "storage"});
  executor_.advance(tuning::kRetryFirst);
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  syncer_->copies().unsubscribe(kBoard, [](const Result<void>&) {});
  executor_.run();
  EXPECT_TRUE(syncer_->copies().urls().empty());
  bus::Subscribed answer = subscribed(*subscribe, 1);
  answer.channel = 2;
  host_.say(answer);
  const auto unsubscribe = host_.take<bus::Unsubscribe>();
  ASSERT_TRUE(unsubscribe);
  EXPECT_EQ(unsubscribe->channel, 2u);
}

TEST_F(SyncerTest, TwoWhoSubscribeGetOneCopy) {
  host_.welcome();
  std::vector<Object> objects;
  const auto keep = [&](Result<Object> object) { objects.push_back(*object); };
  syncer_->copies().subscribe(kBoard, keep);
  syncer_->copies().subscribe("comm://EXAMPLE.org/board", keep);
  const auto subscribe = host_.take<bus::Subscribe>();
  ASSERT_TRUE(subscribe);
  EXPECT_FALSE(host_.take<bus::Subscribe>());
  host_.say(subscribed(*subscribe, 1));
  syncer_->copies().subscribe(kBoard, keep);
  executor_.run();
  ASSERT_EQ(objects.size(), 3u);
  EXPECT_EQ(objects[0], objects[1]);
  EXPECT_EQ(objects[0], objects[2]);
}

TEST_F(SyncerTest, PassesInvitationsOn) {
  host_.welcome();
  host_.say(bus::Invitation{.url = kBoard, .from = "hyperty://x/bob"});
  EXPECT_EQ(invitations_, std::vector<std::string>{kBoard});
}

TEST_F(SyncerTest, HandlesOutliveTheSyncer) {
  create(Value::object({{"a", 1}}));
  syncer_.reset();
  EXPECT_EQ((*board_)["a"].as<int>(), 1);
  EXPECT_THROW((*board_)["a"] = 2, Error);
}

}  // namespace
}  // namespace syncline::sync
