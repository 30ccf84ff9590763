// What hyperties ask and tell each other beside changes, through a host in the same process.
#include "sync/talk.hpp"

#include <optional>

#include "hyperties.hpp"
#include "room/tuning.hpp"

namespace syncline::sync {
namespace {

struct TalkTest : HypertiesTest {
  DataObject create(Value access) {
    return HypertiesTest::create(*alice_, Value::object({{"n", 1}}), {.access = std::move(access)});
  }
  /// The reason of the answer: "ok" where it is no error, "" where there is none yet.
  template <typename T>
  Done<T> into(std::string& reason) {
    return [&reason](const Result<T>& result) {
      EXPECT_EQ(reason, "") << "answered twice";
      reason = result.ok() ? "ok" : std::string(result.error().reason());
    };
  }
  std::string done(const std::function<void(Done<void>)>& start) {
    std::string reason;
    start(into<void>(reason));
    settle();
    return reason;
  }
  std::string subscribe(Hyperty& who) {
    std::string reason;
    who.syncer->copies().subscribe(kBoard, into<Object>(reason));
    settle();
    return reason;
  }

  std::unique_ptr<Hyperty> alice_ = hyperty(kAlice);
  std::unique_ptr<Hyperty> bob_ = hyperty(kBob);
};

TEST_F(TalkTest, AnObjectChangesHandsWhileBothFollowIt) {
  const DataObject board = create("owner");
  std::optional<DataObject> copy;
  bob_->syncer->copies().subscribe(kBoard, [&](auto object) { copy.emplace(*object); });
  settle();
  int heard = 0;
  const Handle watching = board.observe([&](const Changes&) { ++heard; });
  EXPECT_FALSE(copy->may_write());
  EXPECT_EQ(done([&](auto d) { alice_->syncer->calls().transfer(kBoard, bob_->identity, {}, d); }),
            "ok");
  ASSERT_EQ(bob_->offers.size(), 1u);
  EXPECT_EQ(bob_->offers[0].from, alice_->identity);
  EXPECT_EQ(done([&](auto d) { bob_->syncer->calls().take_over(kBoard, d); }), "ok");
  EXPECT_EQ(board.owner(), bob_->identity);
  EXPECT_FALSE(board.may_write());
  EXPECT_THROW(board["n"] = 2, Error);
  (*copy)["n"] = 3;
  settle();
  EXPECT_EQ(board["n"].as<int>(), 3);
  EXPECT_EQ(heard, 1);
}

TEST_F(TalkTest, ADeclinedOfferIsToldWithItsReason) {
  create("owner");
  done([&](auto d) { alice_->syncer->calls().transfer(kBoard, bob_->identity, {}, d); });
  EXPECT_EQ(
      done([&](auto d) { bob_->syncer->calls().decline(kBoard, bus::kOwnership, "no time", d); }),
      "ok");
  ASSERT_EQ(alice_->declined.size(), 1u);
  EXPECT_EQ(alice_->declined[0].reason, "no time");
  EXPECT_EQ(done([&](auto d) { bob_->syncer->calls().take_over(kBoard, d); }), "denied");
}

TEST_F(TalkTest, ANoIsToldToWhoeverWasAwayUntilTheyTakeNote) {
  create("owner");
  done([&](auto d) { alice_->syncer->calls().transfer(kBoard, kBob, {}, d); });
  alice_.reset();
  done([&](auto d) { bob_->syncer->calls().decline(kBoard, bus::kOwnership, "no time", d); });
  for (int connection = 0; connection < 2; ++connection) {
    alice_.reset();
    alice_ = hyperty(kAlice);
    ASSERT_EQ(alice_->declined.size(), 1u) << connection;
    EXPECT_EQ(alice_->declined[0].reason, "no time");
  }
  alice_->syncer->calls().heard(alice_->declined[0]);
  settle();
  alice_.reset();
  alice_ = hyperty(kAlice);
  EXPECT_TRUE(alice_->declined.empty());
}

TEST_F(TalkTest, WhoeverIsKickedIsToldWhy) {
  create("open");
  EXPECT_EQ(subscribe(*bob_), "ok");
  done([&](auto d) { alice_->syncer->calls().kick(kBoard, bob_->identity, "be kind", d); });
  ASSERT_EQ(bob_->ended.size(), 1u);
  EXPECT_NE(bob_->ended[0].find("be kind"), std::string::npos) << bob_->ended[0];
  EXPECT_EQ(subscribe(*bob_), "kicked");
}

TEST_F(TalkTest, AMethodIsAnsweredOnceNowOrLaterOrNever) {
  create("owner");
  std::string answer;
  const auto execute = [&] {
    answer.clear();
    bob_->syncer->calls().execute(kBoard, "add", Value::array({1, 2}), into<Value>(answer));
    settle();
  };
  execute();
  EXPECT_EQ(answer, "no_handler");
  std::vector<Talk::Reply> replies;
  {
    const Handle handling = alice_->syncer->talk(kBoard).handle(
        "execute:add", [&](const bus::Asked& asked, Talk::Reply reply) {
          EXPECT_EQ(asked.by, bob_->identity);
          EXPECT_EQ(asked.value, Value::array({1, 2}));
          replies.push_back(std::move(reply));
        });
    settle();
    execute();
    EXPECT_EQ(answer, "") << "it is asked";
    // Longer than a host may take for what it answers itself.
    executor_.advance(room::kAskedFor - std::chrono::seconds(1));
    replies.at(0)(Value(3));
    settle();
    EXPECT_EQ(answer, "ok");
    execute();
    replies.at(1)(Error(Code::kNotFound, "no_such_step", "there is no step 9"));
    replies.at(1)(Value(3));
    settle();
    EXPECT_EQ(answer, "no_such_step");
    execute();
    executor_.advance(room::kAskedFor);
    EXPECT_EQ(answer, "timeout");
  }
  settle();
  execute();
  EXPECT_EQ(answer, "no_handler");
}

TEST_F(TalkTest, TheOwnerLetsSomebodyIn) {
  create("private");
  EXPECT_EQ(subscribe(*bob_), "denied");
  const Handle deciding = alice_->syncer->talk(kBoard).handle(
      "subscribe", [](const bus::Asked&, const Talk::Reply& reply) { reply(Value()); });
  settle();
  EXPECT_EQ(subscribe(*bob_), "ok");
}

TEST_F(TalkTest, EventsGoToEverybodyElse) {
  create("owner");
  EXPECT_EQ(done([&](auto d) { bob_->syncer->calls().send_event(kBoard, "rang", 1, d); }),
            "unsubscribed");
  subscribe(*bob_);
  std::vector<bus::Event> heard;
  const auto listen = [&](Hyperty& who) {
    return who.syncer->talk(kBoard).listen(
        [&](const bus::Event& event) { heard.push_back(event); });
  };
  const Handle alice_listens = listen(*alice_);
  const Handle bob_listens = listen(*bob_);
  EXPECT_EQ(done([&](auto d) { bob_->syncer->calls().send_event(kBoard, "rang", 1, d); }), "ok");
  ASSERT_EQ(heard.size(), 1u);
  EXPECT_EQ(heard[0].name, "rang");
  EXPECT_EQ(heard[0].by, bob_->identity);
}

TEST_F(TalkTest, PresenceIsSeenByThoseWhoComeLaterAndEndsWithTheSession) {
  create("owner");
  const Value at = Value::object({{"at", "the door"}});
  alice_->syncer->talk(kBoard).presence().set_local_state(at);
  subscribe(*bob_);
  const auto others = [&] {
    std::vector<Value> states;
    const Awareness& awareness = bob_->syncer->talk(kBoard).presence();
    for (const auto& [client, state] : awareness.states()) states.push_back(state);
    return states;
  };
  EXPECT_EQ(others(), std::vector<Value>{at});
  alice_.reset();
  settle();
  EXPECT_TRUE(others().empty());
}

TEST_F(TalkTest, WhatIsHandledAndShownIsSaidAgainOnTheNextChannel) {
  create("owner");
  alice_->syncer->talk(kBoard).presence().set_local_state("here");
  const Handle handling = alice_->syncer->talk(kBoard).handle(
      "execute:n", [](const bus::Asked&, const Talk::Reply& reply) { reply(Value(1)); });
  subscribe(*bob_);
  EXPECT_EQ(done([&](auto d) { alice_->syncer->copies().unsubscribe(kBoard, d); }), "ok");
  EXPECT_TRUE(bob_->syncer->talk(kBoard).presence().states().empty());
  EXPECT_EQ(subscribe(*alice_), "ok");
  std::string answer;
  bob_->syncer->calls().execute(kBoard, "n", {}, into<Value>(answer));
  settle();
  EXPECT_EQ(answer, "ok");
  EXPECT_EQ(bob_->syncer->talk(kBoard).presence().states().size(), 1u);
}

TEST_F(TalkTest, WhatNobodyUsesEndsWithTheCopy) {
  create("open");
  alice_->syncer->talk(kBoard).presence().set_local_state("here");
  const std::size_t timers = executor_.timers();
  const auto visit = [&] {
    EXPECT_EQ(subscribe(*bob_), "ok");
    EXPECT_GT(executor_.timers(), timers) << "bob sees alice";
    EXPECT_EQ(done([&](auto d) { bob_->syncer->copies().unsubscribe(kBoard, d); }), "ok");
  };
  visit();
  EXPECT_EQ(executor_.timers(), timers);
  // Who listens goes on with the next copy.
  int heard = 0;
  Handle watching = bob_->syncer->talk(kBoard).presence().on_change(
      [&](const AwarenessChange&, const Value&) { ++heard; });
  visit();
  EXPECT_GT(heard, 0);
  watching.reset();
  visit();
  EXPECT_EQ(executor_.timers(), timers);
}

TEST_F(TalkTest, AllOfItGoesWithAnObjectThatGetsAnotherUrl) {
  constexpr const char* kOther = "comm://example.org/other";
  storage::MemoryStorage kept(executor_);
  line_.down = true;
  const auto carol = hyperty(kCarol, {.storage = &kept, .on_conflict = [](const Conflict&) {
                                        return Resolution::rename("comm://example.org/other");
                                      }});
  const DataObject hers = HypertiesTest::create(*carol, Value::object());  // offline
  std::vector<std::string> heard;
  const auto listen = [&](const std::string& url) {
    return carol->syncer->talk(url).listen(
        [&heard, url](const bus::Event& event) { heard.push_back(url + " " + event.name); });
  };
  const auto handle = [&](const std::string& url, const std::string& method) {
    return carol->syncer->talk(url).handle(
        "execute:" + method, [](const bus::Asked&, const Talk::Reply& reply) { reply(Value(1)); });
  };
  const Handle at_board = listen(kBoard);
  const Handle one = handle(kBoard, "one");
  carol->syncer->talk(kBoard).presence().set_local_state("here");
  // Somebody may have thought of the other URL before.
  const Handle at_other = listen(kOther);
  Handle two = handle(kOther, "two");

  create("open");  // alice's; she was faster
  line_.down = false;
  executor_.advance(std::chrono::minutes(2));
  ASSERT_EQ(hers.url(), kOther);
  ASSERT_TRUE(ask<Object>([&](auto d) { bob_->syncer->copies().subscribe(kOther, d); }).ok());
  EXPECT_EQ(done([&](auto d) { bob_->syncer->calls().send_event(kOther, "rang", 1, d); }), "ok");
  EXPECT_EQ(heard, (std::vector<std::string>{"comm://example.org/board rang",
                                             "comm://example.org/other rang"}));
  EXPECT_EQ(bob_->syncer->talk(kOther).presence().states().size(), 1u);
  const auto execute = [&](const std::string& url, const std::string& method) {
    std::string answer;
    bob_->syncer->calls().execute(url, method, {}, into<Value>(answer));
    settle();
    return answer;
  };
  EXPECT_EQ(execute(kOther, "one"), "ok");
  EXPECT_EQ(execute(kOther, "two"), "ok");
  two.reset();
  settle();
  EXPECT_EQ(execute(kOther, "two"), "no_handler");
  EXPECT_EQ(execute(kOther, "one"), "ok");
  EXPECT_EQ(execute(kBoard, "one"), "no_handler") << "that is alice's";
}

}  // namespace
}  // namespace syncline::sync
