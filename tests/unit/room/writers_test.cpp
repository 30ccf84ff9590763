// One writer or many: chosen when an object is created, changed while others are subscribed.
#include "room/room.hpp"
#include "stored/tuning.hpp"
#include "support.hpp"

namespace syncline::room::testing {
namespace {

class WritersTest : public RoomTest {
 protected:
  /// Alice gives the board another preset; what the two sessions heard of it is forgotten.
  void convert(const char* preset, const char* bob_may_write) {
    alice_.send(kBoard, bus::SetAccess{.request = ++request_, .url = kBoard, .access = preset});
    run();
    EXPECT_EQ(alice_.take_all<bus::Done>().size(), 1U);
    EXPECT_EQ(alice_.take_one<bus::Changed>().may_write, "all");
    const bus::Changed heard = bob_.take_one<bus::Changed>();
    EXPECT_EQ(heard.access, Value(preset));
    EXPECT_EQ(heard.owner, kAlice);
    EXPECT_EQ(heard.may_write, bob_may_write);
    alice_.inbox.clear();
    bob_.inbox.clear();
  }

 private:
  bus::RequestId request_ = 500;
};

TEST_F(WritersTest, AnObjectOfOneWriterBecomesOneOfMany) {
  create("owner");
  subscribe(bob_);
  const Bytes typed = bob_.edit("b", 1);
  bob_.update(typed);
  run();
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().code, Code::kDenied);
  convert("open", "all");
  bob_.update(typed);
  alice_.set("a", 1);
  run();
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  EXPECT_EQ(read(alice_, "/b"), Value(1));
  EXPECT_EQ(alice_.json(), R"({"a":1,"b":1})");
  EXPECT_EQ(bob_.json(), alice_.json());
}

TEST_F(WritersTest, AnObjectOfManyWritersBecomesOneOfTheOwnerAlone) {
  create("open");
  subscribe(bob_);
  bob_.set("b", 1);
  run();
  EXPECT_EQ(alice_.json(), R"({"b":1})");
  const Bytes delayed = bob_.edit("late", 1);  // made while he might, sent when he may no more
  convert("owner", "none");
  Session carol(bus_, "session:3", kCarol, 3);
  subscribe(carol);
  bob_.update(delayed);
  bob_.update(delayed);
  bob_.update(delayed, true);
  carol.update(delayed, true);
  run();
  EXPECT_EQ(bob_.take_all<bus::UpdateRefused>().size(), 3U) << "replayed and relayed ones too";
  EXPECT_EQ(carol.take_all<bus::UpdateRefused>().size(), 1U);
  alice_.set("a", 1);
  run();
  EXPECT_EQ(read(alice_).to_json().find("late"), std::string::npos);
  EXPECT_EQ(carol.json(), R"({"a":1,"b":1})");
}

TEST_F(WritersTest, TheChoiceSurvivesARestartAndCanBeTakenBack) {
  create("owner");
  subscribe(bob_);
  convert("open", "all");
  restart();
  EXPECT_EQ(read(alice_), Value::object());
  EXPECT_EQ(room().head().rules, access::Rules::open());
  EXPECT_EQ(room().head().epoch, 2U);
  alice_.subscribe();
  subscribe(bob_);
  convert("owner", "none");
  bob_.set("b", 1);
  run();
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().epoch, 3U);
}

/// Alice closes the board to everybody else, on a disk that takes its time; bob is subscribed, and
/// wrote just before.
class ClosingTest : public WritersTest {
 protected:
  void close() {
    create("open");
    subscribe(bob_);
    storage_.hold();
    bob_.set("b", 1);
    alice_.send(kBoard, bus::SetAccess{.request = 1, .url = kBoard, .access = "private"});
    carol_.send(kBoard, bus::Read{.request = 2, .url = kBoard});
    run();
    EXPECT_EQ(alice_.names() + bob_.names() + carol_.names(), "") << "nobody may know of it yet";
  }
  Session carol_{bus_, "session:3", kCarol, 3};
};

TEST_F(ClosingTest, IsFeltWhenItIsStored) {
  close();
  storage_.release();
  run();
  EXPECT_EQ(bob_.take_one<bus::Ack>().upto, 1U) << "what came before is answered before";
  EXPECT_EQ(bob_.take_one<bus::Unsubscribed>().code, Code::kDenied);
  EXPECT_EQ(carol_.take_one<bus::Refused>().code, Code::kDenied);
  EXPECT_EQ(room().members(), 1U);
}

TEST_F(ClosingTest, IsFeltByNobodyWhenItCannotBeStored) {
  close();
  storage_.fail();
  run();
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().reason, "storage");
  EXPECT_EQ(bob_.take_one<bus::Unsubscribed>().reason, "storage") << "or it would wait for ever";
  EXPECT_EQ(carol_.take_one<bus::Refused>().reason, "storage");
  storage_.release();
  subscribe(bob_);
  EXPECT_EQ(read(carol_), Value::object());
}

// Each page that somebody opens has an id of its own.
TEST_F(WritersTest, ManyClientIdsMakeNoLongHeadAndKeepTheirHolders) {
  create("open");
  subscribe(bob_);
  for (crdt::ClientId client = 1000; client < 1000 + 3 * kFoldHolders; ++client) {
    crdt::Doc page({.client = client});
    crdt::Map(**page.root("data", crdt::TypeKind::kMap)).set("n", Value(1));
    bob_.update(page.encode_state_as_update_v1());
    run();
  }
  ASSERT_FALSE(bob_.has<bus::UpdateRefused>());
  EXPECT_LT(storage_.stored(kBoard)->head.size(), 20 * kFoldHolders);
  restart();
  subscribe(alice_);
  for (const crdt::ClientId client : {crdt::ClientId{1000}, 999 + 3 * kFoldHolders}) {
    crdt::Doc thief({.client = client});
    crdt::Map data(**thief.root("data", crdt::TypeKind::kMap));
    data.set("n", Value(1));
    const crdt::StateVector before = thief.state_vector();
    data.set("n", Value(2));
    alice_.update(thief.encode_state_as_update_v1(before));
    run();
    EXPECT_EQ(alice_.take_one<bus::UpdateRefused>().reason, "client_id_taken") << client;
  }
}

}  // namespace
}  // namespace syncline::room::testing
