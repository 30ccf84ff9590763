// What a room tells a partial reader that sends its own messages.
#include "access/view_mark.hpp"
#include "stored/tuning.hpp"
#include "unit/room/support.hpp"

namespace syncline::room::testing {
namespace {

class HiddenTest : public RoomTest {
 protected:
  void SetUp() override {
    create(Value::parse(R"({"version": 1, "combine": "first-applicable", "rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "owner"},
      {"effect": "deny", "actions": ["read", "write"], "who": "*", "path": "/card"},
      {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"}]})"));
    alice_.set("card", "ace");
    run();
    join();
    bob_.take_one<bus::Subscribed>();
  }
  void join() {
    bob_.sequence = 0;
    bob_.send(kBoard, bus::Subscribe{.request = 1,
                                     .url = kBoard,
                                     .state_vector = bob_.doc().state_vector().encode(),
                                     .takes_partial = true});
    run();
  }
  void open_all() {
    alice_.send(kBoard, bus::SetAccess{.request = 2, .url = kBoard, .access = "open"});
    run();
  }
};

TEST_F(HiddenTest, AResentStateDoesNotDeleteWhatWasMasked) {
  bob_.edit("mine", 1);
  bob_.update(bob_.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  EXPECT_EQ(alice_.json(), R"({"card":"ace","mine":1})");
  EXPECT_EQ(access::view_of_copy(alice_.doc().state_vector()), access::kWholeView);
}

TEST_F(HiddenTest, APartialStateIsRejectedInAnotherView) {
  const Bytes partial = bob_.doc().encode_state_as_update_v1();
  open_all();
  EXPECT_EQ(bob_.take_one<bus::Unsubscribed>().reason, bus::kViewChanged);
  join();
  EXPECT_EQ(bob_.take_one<bus::Refused>().reason, bus::kViewChanged);
  alice_.update(partial, true);
  run();
  EXPECT_EQ(alice_.take_one<bus::UpdateRefused>().reason, "partial_copy");
  EXPECT_EQ(read(alice_, "/card"), "ace");
}

TEST_F(HiddenTest, AGuessAtAHiddenValueGetsTheSameAnswerIfItIsRight) {
  std::vector<std::string> answers;
  for (const char* guess : {"ace", "two"}) {
    Session forger(bus_, "session:9", kBob, 1);
    bob_.update(forger.edit("card", guess));
    run();
    answers.push_back(bob_.names());
    bob_.inbox.clear();
  }
  EXPECT_EQ(answers[0], answers[1]);
}

TEST_F(HiddenTest, ARejectionNamesNoKeyInsideAHiddenValue) {
  alice_.send(kBoard, bus::Edit{.request = 3,
                                .url = kBoard,
                                .ops = {{"set", "/card", Value::parse(R"({"spades": {}})")}}});
  run();
  Session forger(bus_, "session:9", kBob, 9);
  ASSERT_TRUE(forger.doc().apply_update_v1(alice_.doc().encode_state_as_update_v1()).ok());
  bob_.update(forger.make([](crdt::Map data) {
    const auto inner = [](crdt::Map map, const char* key) {
      return crdt::Map(*std::get<crdt::SharedType*>(*map.get(key)));
    };
    inner(inner(data, "card"), "spades").set("probe", Value(1));
  }));
  run();
  const auto refusal = bob_.take_one<bus::UpdateRefused>();
  EXPECT_EQ(refusal.paths, std::vector<std::string>{"/card"});
  EXPECT_EQ(refusal.message.find("spades"), std::string::npos);
}

TEST_F(HiddenTest, ASlowReaderCatchesUpWithoutHiddenValues) {
  for (const std::size_t changes : {std::size_t{3}, kTailUpdates + 10}) {
    bob_.send(kBoard, bus::Flow{.congested = true});
    for (std::size_t i = 0; i < changes; ++i) alice_.set(i == 1 ? "open" : "card", changes);
    run();
    alice_.set("card", "king");
    run();
    bob_.send(kBoard, bus::Flow{.congested = false});
    run();
    EXPECT_EQ(bob_.json(), Value::object({{"open", changes}}).to_json());
    for (const bus::Updated& updated : bob_.take_all<bus::Updated>())
      for (const bus::Part& part : updated.parts)
        EXPECT_EQ(text_of(*part.update).find("king"), std::string_view::npos);
  }
}

TEST_F(HiddenTest, ChangesOutsideThePartWaitAndArriveWithoutKeyOrAuthor) {
  for (int i = 0; i < 10; ++i) {
    alice_.set("card", i);
    run();
  }
  EXPECT_EQ(bob_.names(), "");
  alice_.set("open", 1);
  run();
  const auto parts = bob_.take_one<bus::Updated>().parts;
  ASSERT_EQ(parts.size(), 2U);
  EXPECT_EQ(parts[0].by, "");
  EXPECT_EQ(bob_.json(), R"({"open":1})");
  EXPECT_EQ(text_of(bob_.doc().encode_state_as_update_v1()).find("card"), std::string_view::npos);

  for (std::size_t i = 0; i < kTailUpdates + 10; ++i) {
    alice_.set("card", i);
    run();
  }
  EXPECT_EQ(bob_.take_all<bus::Updated>().size(), (kTailUpdates + 10) / kWithheldUpdates);
  alice_.set("open", 2);
  run();
  EXPECT_EQ(bob_.json(), R"({"open":2})");
}

TEST_F(HiddenTest, TheSizesOfAnObjectAreThoseOfThePart) {
  const auto sizes = [&](std::string card) {
    alice_.set("card", std::move(card));
    bob_.send(kBoard, bus::Describe{.request = 5, .url = kBoard});
    run();
    const Value about = bob_.take_one<bus::ValueReply>().value;
    return std::pair(about["bytes"], about["content_bytes"]);
  };
  EXPECT_EQ(sizes("two"), sizes(std::string(100, 'x')));
}

TEST_F(HiddenTest, AKeyWhoseHiddenValueWasRemovedCanBeWrittenAgain) {
  alice_.send(kBoard,
              bus::SetAccess{.request = 2, .url = kBoard, .access = Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"},
      {"effect": "deny", "actions": "read", "who": "hyperty://example.org/carol", "path": "/card"}]})")});
  // Yjs would order a value of client 3 before that of client 9.
  Session dealer(bus_, "session:9", kAlice, 9);
  subscribe(dealer);
  Session carol(bus_, "session:3", kCarol, 3);
  carol.send(kBoard, bus::Subscribe{.request = 1, .url = kBoard, .takes_partial = true});
  for (const bool is_edit : {false, true, false}) {
    dealer.set("card", "king");
    dealer.update(dealer.make([](crdt::Map data) { data.remove("card"); }));
    run();
    is_edit ? carol.send(kBoard,
                         bus::Edit{.request = 2, .url = kBoard, .ops = {{"set", "/card", "hers"}}})
            : carol.set("card", "hers");
    run();
    EXPECT_EQ(dealer.json(), R"({"card":"hers"})");
    EXPECT_EQ(carol.json(), "{}");
  }
}

TEST_F(HiddenTest, AGuessInsideAPlainValueGetsTheSameAnswerIfItIsRight) {
  alice_.send(kBoard,
              bus::SetAccess{.request = 2, .url = kBoard, .access = Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"},
      {"effect": "deny", "actions": ["read", "write"], "who": "hyperty://example.org/carol", "path": "/staff/pay"}]})")});
  alice_.set("staff", Value::object({{"pay", 5}}));
  std::vector<std::string> answers;
  for (const unsigned guess : {5U, 6U}) {
    Session carol(bus_, "session:" + std::to_string(guess), kCarol, guess);
    carol.send(kBoard, bus::Subscribe{.request = 1, .url = kBoard, .takes_partial = true});
    run();
    carol.set("staff", Value::object({{"pay", guess}}));
    run();
    answers.push_back(carol.take_one<bus::UpdateRefused>().message);
  }
  EXPECT_EQ(answers[0], answers[1]);
}

TEST_F(HiddenTest, ASessionWithoutTheFeatureIsRejected) {
  Session old(bus_, "session:3", kCarol, 3);
  old.subscribe();
  run();
  const auto refused = old.take_one<bus::Refused>();
  EXPECT_EQ(refused.code, Code::kDenied);
  EXPECT_EQ(refused.reason, "partial_read");
}

TEST_F(HiddenTest, OnlyAHeadWithSuchRulesHasTheFormatThatEarlierVersionsRefuse) {
  EXPECT_EQ(room().head().encode().front(), 12);
  EXPECT_EQ(Head::decode(room().head().encode()).value().rules, room().head().rules);
  open_all();
  EXPECT_EQ(room().head().encode().front(), 7);
}

}  // namespace
}  // namespace syncline::room::testing
