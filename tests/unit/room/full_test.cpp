// Objects that take as much memory as they may: what is taken still, and what becomes of plain
// clients, who keep what was refused.
#include "room/room.hpp"
#include "room/tuning.hpp"
#include "support.hpp"

namespace syncline::room::testing {
namespace {

class FullObjectTest : public RoomTest {
 protected:
  /// The board, open, and full of what the plain client wrote; its last value was refused.
  void fill() {
    object_bytes_ = std::size_t{2} << 20;
    restart();
    create("open");
    subscribe(plain_);
    plain_.set("small", 1);
    plain_.update(plain_.make(
        [](crdt::Map data) { data.set("plan", crdt::shared(Value::object({{"a", 1}}))); }));
    for (int i = 0; i < 10 && !plain_.has<bus::UpdateRefused>(); ++i) {
      plain_.set("k" + std::to_string(i), std::string(700'000, 'x'));
      run();
    }
    EXPECT_EQ(plain_.take_one<bus::UpdateRefused>().reason, "object_full");
    plain_.inbox.clear();
  }
  /// The answer to a sync step 1: all that it has.
  void answer() {
    plain_.update(plain_.doc().encode_state_as_update_v1(), true);
    run();
  }

  Session plain_{bus_, "session:5", std::string(bus::kAnonymous), 5, true};
};

TEST_F(FullObjectTest, TakesOnlyWhatMakesItSmaller) {
  object_bytes_ = std::size_t{2} << 20;
  restart();
  create();
  int taken = 0;
  for (; taken < 10; ++taken) {
    alice_.set("k" + std::to_string(taken), std::string(700'000, 'x'));
    run();
    if (alice_.has<bus::UpdateRefused>()) break;
  }
  EXPECT_EQ(taken, 2) << "a third would pass the limit";
  const auto refusal = alice_.take_one<bus::UpdateRefused>();
  EXPECT_EQ(refusal.code, Code::kTooLarge);
  EXPECT_EQ(refusal.reason, "object_full");
  const auto edit = [&](std::string op, std::string pointer, Value value = {}) {
    alice_.inbox.clear();
    alice_.send(kBoard, bus::Edit{.request = 900,
                                  .url = kBoard,
                                  .root = "data",
                                  .kind = "map",
                                  .ops = {{std::move(op), std::move(pointer), std::move(value)}}});
    run();
    return alice_.has<bus::Done>();
  };
  const std::string large(700'000, 'y');
  EXPECT_FALSE(edit("set", "/a", large));
  EXPECT_TRUE(edit("set", "/k0", large)) << "it frees what it adds";
  EXPECT_TRUE(edit("delete", "/k1"));
  EXPECT_TRUE(edit("set", "/a", large));
}

TEST_F(FullObjectTest, AValueCanBeOverwrittenNearTheLimit) {
  object_bytes_ = std::size_t{2} << 20;
  restart();
  create();
  for (const char letter : {'a', 'b', 'c', 'd'})
    alice_.set("frame", std::string(1'500'000, letter));
  run();
  EXPECT_FALSE(alice_.has<bus::UpdateRefused>());
  EXPECT_EQ(read(bob_, "/frame").string().front(), 'd');
}

TEST_F(FullObjectTest, AFullObjectCanBeImportedAgainAndALargerOneCannot) {
  object_bytes_ = std::size_t{1} << 18;
  restart();
  create();
  for (int i = 0; !alice_.has<bus::UpdateRefused>(); ++i) {
    alice_.update(alice_.make([&](crdt::Map data) {
      data.set("row" + std::to_string(i),
               crdt::shared(Value::object({{"n", i + 0.1}, {"cells", Value::array({1, "two"})}})));
    }));
    run();
  }
  subscribe(bob_);
  const auto import = [&](const std::string& url) {
    bob_.send(url, bus::Create{
                       .request = 7, .url = url, .state = bob_.doc().encode_state_as_update_v1()});
    run();
  };
  import("comm://example.org/copy");
  EXPECT_TRUE(bob_.has<bus::Created>()) << bob_.names();
  bob_.edit("more", std::string(object_bytes_ / 2, 'x'));
  import("comm://example.org/larger");
  EXPECT_EQ(bob_.take_one<bus::Refused>().reason, "object_full");
}

TEST_F(FullObjectTest, WhatAPlainClientDeletesMakesRoomForTheRest) {
  fill();
  plain_.make([](crdt::Map data) {
    data.set("k0", Value(1));
    data.remove("k1");
  });
  answer();
  EXPECT_FALSE(plain_.has<bus::UpdateRefused>());
  EXPECT_EQ(alice_.json(), plain_.json());
}

TEST_F(FullObjectTest, WhatAPlainClientDeletesIsTakenAlsoWhereTheRestDoesNotFit) {
  fill();
  plain_.make([](crdt::Map data) {
    data.remove("small");
    data.set("more", Value(std::string(700'000, 'y')));
    data.set("k0", Value("another"));
    data.set("plan", crdt::shared(Value::object({{"b", 2}})));
  });
  answer();
  EXPECT_EQ(plain_.take_one<bus::UpdateRefused>().reason, "object_full");
  EXPECT_EQ(read(bob_, "/small").string().substr(0, 7), "refused");
  EXPECT_EQ(read(bob_, "/more").string().substr(0, 7), "refused");
  EXPECT_EQ(read(bob_, "/plan"), Value::object({{"a", 1}}));
  EXPECT_EQ(read(bob_, "/k0").string().substr(0, 7), "xxxxxxx")
      << "what was to replace it is not here";
}

TEST_F(FullObjectTest, APlainClientIsAskedOnceForWhatItsUpdatesLack) {
  fill();
  plain_.set("a", 1);
  plain_.set("b", 2);
  run();
  EXPECT_EQ(plain_.take_all<bus::Lacks>().size(), 1U);
  answer();
  plain_.set("c", 3);
  run();
  EXPECT_FALSE(plain_.has<bus::Lacks>()) << "it did not fit, and would not now";
  for (int i = 0; i < 2; ++i)
    alice_.update(alice_.make([&](crdt::Map data) { data.remove("k" + std::to_string(i)); }));
  run();
  plain_.set("d", 4);
  run();
  EXPECT_EQ(plain_.take_all<bus::Lacks>().size(), 1U);
}

}  // namespace
}  // namespace syncline::room::testing
