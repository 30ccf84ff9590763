// What somebody may not know, or take, whatever way they try.
#include "room/members/presence.hpp"
#include "support.hpp"

namespace syncline::room::testing {
namespace {

class SecretsTest : public RoomTest {
 protected:
  /// How one edit is answered: "done", or the reason of the refusal.
  std::string edit(Session& who, std::string op, std::string pointer, Value value = {}) {
    who.send(kBoard, bus::Edit{.request = ++request_,
                               .url = kBoard,
                               .root = "data",
                               .ops = {{std::move(op), std::move(pointer), std::move(value)}}});
    run();
    if (who.has<bus::Refused>()) return who.take_one<bus::Refused>().reason;
    return who.has<bus::Done>() ? (who.inbox.clear(), "done") : who.names();
  }

  bus::RequestId request_ = 700;
};

TEST_F(SecretsTest, WhoeverComesLaterDoesNotReadWhatWasDeletedBefore) {
  create("private");
  const bus::Position begin = alice_.position;
  alice_.set("password", "hunter2");
  alice_.set("password", "******");
  alice_.set("other", "stays");
  run();
  alice_.send(kBoard, bus::Invite{.request = 1, .url = kBoard, .identity = kBob});
  run();
  bob_.send(kBoard, bus::Subscribe{.request = 2, .url = kBoard, .since = begin});
  run();
  const auto answer = bob_.take_one<bus::Subscribed>();
  ASSERT_TRUE(answer.complete) << "it is resumed from the log";
  EXPECT_GT(answer.missing.size(), 1U);
  for (const bus::Part& part : answer.missing)
    EXPECT_EQ(text_of(*part.update).find("hunter2"), std::string_view::npos);
  EXPECT_EQ(bob_.json(), R"({"other":"stays","password":"******"})");
}

TEST_F(SecretsTest, WhoMayOnlyAddDoesNotLearnWhatIsThereFromTheAnswers) {
  create(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "owner"},
      {"effect": "allow", "actions": "add", "who": "*", "path": "/inbox/*"}]})"));
  EXPECT_EQ(edit(alice_, "set", "", Value::object({{"salary", 5000}, {"inbox", Value::object()}})),
            "done");
  for (const int guess : {5000, 5001}) EXPECT_EQ(edit(bob_, "set", "/salary", guess), "denied");
  for (const char* place : {"/salary", "/nothing", "/salary/of/bob"}) {
    EXPECT_EQ(edit(bob_, "delete", place), "denied") << place;
    EXPECT_EQ(edit(bob_, "set", place, 1), "denied") << place;
  }
  EXPECT_EQ(edit(bob_, "set", "/inbox/one", "hello"), "done");
}

TEST_F(SecretsTest, AClientIdStaysWhoseItIsWhileTheyAreAway) {
  create("open");
  subscribe(bob_);
  const crdt::PresenceState here{.client = 2, .clock = 1, .json = "{}"};
  bob_.send(kBoard, bus::Presence{.awareness = share(crdt::encode_presence({&here, 1}))});
  bob_.leave();
  run();
  Session thief(bus_, "session:3", kCarol, 2);
  subscribe(thief);
  thief.set("a", "somebody else's");
  run();
  EXPECT_EQ(thief.take_one<bus::UpdateRefused>().reason, "client_id_taken");
  subscribe(bob_);
  bob_.set("a", "written meanwhile");
  run();
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  EXPECT_EQ(read(alice_, "/a"), Value("written meanwhile"));
}

}  // namespace
}  // namespace syncline::room::testing
