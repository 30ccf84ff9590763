// Compaction in a room, and how a room reports growth.
#include "base/log.hpp"
#include "bus/incarnation.hpp"
#include "room/tuning.hpp"
#include "stored/tuning.hpp"
#include "support.hpp"

namespace syncline::room::testing {
namespace {

class CompactionTest : public RoomTest {
 protected:
  /// Overwrites two keys in turn, as a Yjs client does.
  void churn(Session& session, int updates) {
    for (int i = 0; i < updates && !session.has<bus::UpdateRefused>(); ++i) {
      session.update(session.make([&](crdt::Map data) {
        for (int n = 0; n < 100; ++n) data.set(n % 2 == 0 ? "a" : "b", Value(n));
      }));
      run();
    }
  }
  void request_compaction(std::uint64_t mode = bus::Compact::kNow) {
    admin_.send(kBoard, bus::Compact{.request = 1, .url = kBoard, .mode = mode});
    run();
  }
  Value compact() {
    request_compaction();
    return admin_.take_one<bus::ValueReply>().value;
  }
  Value describe() {
    admin_.send(kBoard, bus::Describe{.request = 2, .url = kBoard});
    run();
    return admin_.take_one<bus::ValueReply>().value;
  }
  Value id_map(const std::string& from) {
    admin_.send(kBoard, bus::IdMapRequest{.request = 3, .url = kBoard, .incarnation = from});
    run();
    return admin_.take_one<bus::ValueReply>().value;
  }
  void limit_objects_to(std::size_t bytes) {
    object_bytes_ = bytes;
    restart();
  }
  static double number(const Value& object, const char* name) {
    return object.find(name)->number();
  }

  Session admin_{bus_, "session:8", kAlice, 8};
  Session plain_{bus_, "session:9", kBob, 9, true};
  const Value churned_ = Value::object({{"a", 98}, {"b", 99}});
};

TEST_F(CompactionTest, ShrinksTheObjectAndItsStorageAndEndsSubscriptions) {
  create();
  churn(alice_, 20);
  const Value before = describe();
  EXPECT_GT(number(before, "bytes"), 100 * number(before, "content_bytes"));

  const Value sizes = compact();
  EXPECT_EQ(number(sizes, "bytes_before"), number(before, "bytes"));
  EXPECT_LT(number(sizes, "bytes_after"), 50);
  EXPECT_EQ(alice_.take_one<bus::Unsubscribed>().reason, "compacted");
  EXPECT_EQ(counters_.compactions, 1U);
  // Only the time of the last edit is left.
  ASSERT_EQ(storage_.stored(kBoard)->tail.size(), 1U);
  EXPECT_EQ(storage_.stored(kBoard)->tail[0].bytes, Holders::record_for(0));
  EXPECT_LT(storage_.stored(kBoard)->snapshot.size(), 300U);
  restart();
  EXPECT_EQ(read(admin_), churned_);
  EXPECT_EQ(bus::compactions_of(room().head().incarnation), 1U);
}

TEST_F(CompactionTest, NeedsTheRightToAdminister) {
  create("open");
  bob_.send(kBoard, bus::Compact{.request = 1, .url = kBoard});
  run();
  EXPECT_EQ(bob_.take_one<bus::Refused>().code, Code::kDenied);
  request_compaction(3);
  EXPECT_EQ(admin_.take_one<bus::Refused>().code, Code::kMalformed);
}

TEST_F(CompactionTest, KeepsCreatorsRulesAndSchema) {
  const Value rules = Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "add"], "who": "*"},
      {"effect": "allow", "actions": ["administer"], "who": "owner"},
      {"effect": "allow", "actions": ["change", "remove"], "who": "creator", "path": "/*"}]})");
  alice_.send(kBoard,
              bus::Create{.request = 1,
                          .url = kBoard,
                          .schema = Value::parse(R"({"additionalProperties": {"type": "number"}})"),
                          .access = rules});
  run();
  subscribe(bob_);
  alice_.set("hers", 1);
  bob_.set("his", 1);
  run();
  compact();
  restart();
  const auto outcome = [&](const char* pointer, const Value& value) {
    bob_.inbox.clear();
    bob_.send(kBoard, bus::Edit{.request = 9, .url = kBoard, .ops = {{"set", pointer, value}}});
    run();
    return bob_.has<bus::Done>() ? "done" : bob_.take_one<bus::Refused>().reason;
  };
  EXPECT_EQ(outcome("/his", 2), "done");
  EXPECT_EQ(outcome("/hers", 2), "denied");
  EXPECT_EQ(outcome("/his", "text"), "schema");
}

TEST_F(CompactionTest, AnOldStateCannotComeBackEvenAfterDeletion) {
  create("open");
  subscribe(plain_);
  churn(plain_, 1);
  compact();
  compact();
  restart();
  plain_.inbox.clear();
  plain_.subscribe();
  run();
  EXPECT_EQ(plain_.take_one<bus::Refused>().reason, "compacted");

  const Bytes old_state = plain_.doc().encode_state_as_update_v1();
  Session relay(bus_, "session:10", kBob, 10, true);
  subscribe(relay);
  subscribe(bob_);
  for (Session* session : {&relay, &bob_}) {
    session->update(old_state, true);
    run();
    EXPECT_EQ(session->take_one<bus::UpdateRefused>().reason, "compacted");
  }

  admin_.send(kBoard, bus::Delete{.request = 5, .url = kBoard});
  run();
  create("open");
  Session late(bus_, "session:11", kBob, 11, true);
  subscribe(late);
  late.update(old_state, true);
  run();
  EXPECT_EQ(late.take_one<bus::UpdateRefused>().code, Code::kGone);
}

TEST_F(CompactionTest, AcknowledgesEarlierUpdatesAndRejectsLaterOnes) {
  create();
  storage_.hold();
  alice_.set("before", 1);
  request_compaction();
  alice_.set("after", 1);
  run();
  EXPECT_EQ(alice_.names(), "");
  storage_.release();
  run();
  EXPECT_EQ(alice_.names(), "ack unsubscribed update_refused ");
  admin_.inbox.clear();
  EXPECT_EQ(read(admin_), Value::object({{"before", 1}}));
}

TEST_F(CompactionTest, AFailedWriteLeavesTheOldState) {
  create();
  churn(alice_, 2);
  const std::string incarnation = room().head().incarnation;
  storage_.hold();
  request_compaction();
  storage_.fail();
  storage_.release();
  run();
  EXPECT_EQ(admin_.take_all<bus::Refused>().back().reason, "storage");
  EXPECT_EQ(alice_.take_one<bus::Unsubscribed>().reason, "storage");
  EXPECT_EQ(read(admin_), churned_);
  EXPECT_EQ(room().head().incarnation, incarnation);
}

TEST_F(CompactionTest, TheLogAloneHoldsTheNewState) {
  create();
  churn(alice_, 2);
  storage_.fail_folds(true);
  compact();
  subscribe(admin_);
  admin_.set("later", true);
  run();
  restart();
  EXPECT_EQ(read(bob_), Value::object({{"a", 98}, {"b", 99}, {"later", true}}));
}

TEST_F(CompactionTest, WorksForAnObjectInMemory) {
  create("owner", false);
  churn(alice_, 2);
  compact();
  subscribe(admin_);
  subscribe(bob_);
  admin_.set("a", 1);
  run();
  EXPECT_EQ(bob_.json(), R"({"a":1,"b":99})");
}

TEST_F(CompactionTest, TellsAnUnknownIncarnationFromAForgottenOne) {
  create();
  churn(alice_, 1);
  const std::string first = room().head().incarnation;
  compact();
  const std::string second = room().head().incarnation;
  for (std::size_t i = 0; i < kIdMaps; ++i) compact();
  EXPECT_EQ(id_map(second).find("map")->kind(), Value::Kind::kBinary);
  const Value current = room().head().incarnation;
  EXPECT_EQ(id_map(first), Value::object({{"incarnation", current}, {"map", nullptr}}));
  EXPECT_EQ(id_map(first + ".7.00000000"),
            Value::object({{"incarnation", current}, {"map", nullptr}, {"restored", true}}));
}

TEST_F(CompactionTest, ARepeatedCreateGetsTheIncarnationOfItsState) {
  create();
  const std::string first = room().head().incarnation;
  compact();
  alice_.inbox.clear();
  alice_.send(kBoard, bus::Create{.request = 101, .url = kBoard, .nonce = "n1"});
  run();
  EXPECT_EQ(alice_.take_one<bus::Created>().position.incarnation, first);
}

TEST_F(CompactionTest, AFullObjectIsReportedOnceAndCanBeCompacted) {
  std::vector<std::string> warnings;
  log::install([&](log::Level level, std::string_view, std::string_view line) {
    if (level == log::Level::kWarning) warnings.emplace_back(line);
  });
  limit_objects_to(100'000);
  create();
  churn(alice_, 15);
  EXPECT_EQ(counters_.objects_nearly_full, 0U);
  churn(alice_, 100);
  log::install({});
  EXPECT_EQ(alice_.take_one<bus::UpdateRefused>().reason, "object_full");
  EXPECT_EQ(counters_.objects_nearly_full, 1U);
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_NE(warnings[0].find("syncline compact comm://example.org/board"), std::string::npos);

  compact();
  EXPECT_EQ(counters_.objects_nearly_full, 0U);
  subscribe(admin_);
  churn(admin_, 1);
  EXPECT_TRUE(admin_.has<bus::Ack>());
}

TEST_F(CompactionTest, AnObjectThatOptedInIsCompactedOnlyForItsTombstones) {
  limit_objects_to(400'000);
  create();
  request_compaction(bus::Compact::kAutoOn);
  restart();
  EXPECT_EQ(*describe().find("auto_compact"), Value(true));
  subscribe(alice_);
  alice_.sequence = 0;
  for (int i = 0; i < 200; ++i) alice_.set("k" + std::to_string(i), i);
  run();
  churn(alice_, 5);
  EXPECT_EQ(counters_.compactions, 0U);
  churn(alice_, 20);
  EXPECT_EQ(counters_.compactions, 1U);
  EXPECT_EQ(read(admin_, "/k199"), Value(199));
}

TEST_F(CompactionTest, TheClientIdsOfPastWritersCauseACompaction) {
  limit_objects_to(400'000);
  create();
  request_compaction(bus::Compact::kAutoOn);
  for (int load = 0; load < 20; ++load) {
    restart();
    admin_.send(kBoard, bus::Edit{.request = 9, .url = kBoard, .ops = {{"set", "/x", load}}});
    run();
  }
  EXPECT_EQ(counters_.compactions, 1U);
  EXPECT_EQ(read(admin_, "/x"), Value(19));
}

TEST_F(CompactionTest, EditsWithoutAReplicaStayFlatAndKeepTheirAuthor) {
  create("open");
  subscribe(bob_);
  const auto edit_frames = [&](int frames) {
    for (int n = 0; n < frames; ++n)
      for (const char* pointer : {"/x", "/y"})
        admin_.send(kBoard,
                    bus::Edit{.request = 9, .url = kBoard, .ops = {{"set", pointer, n + 0.5}}});
    run();
    return number(describe(), "bytes");
  };
  const double early = edit_frames(20);
  EXPECT_LT(edit_frames(200), early + 10);
  EXPECT_EQ(bob_.json(), R"({"x":199.5,"y":199.5})");
  EXPECT_EQ(bob_.take_all<bus::Updated>().back().parts.back().by, kAlice);
}

TEST_F(CompactionTest, TheStateThatJoinersShareDoesNotGrowWithTheJoins) {
  create();
  alice_.doc().use_hot_keys();
  alice_.set("padding", std::string(kKeptStateBytesMin, 'x'));
  const auto size_after_frames = [&] {
    churn(alice_, static_cast<int>(kStateChunkUnits) / 40);
    return number(describe(), "bytes");
  };
  size_after_frames();
  const double early = size_after_frames();
  size_after_frames();
  EXPECT_LT(size_after_frames(), early + 10);
}

}  // namespace
}  // namespace syncline::room::testing
