// Recovery gives the same results with and without a data file.
#include "sim/offline.hpp"
#include "sync/tuning.hpp"

namespace syncline::sim {
namespace {

/// The parameter says whether the writer has a data file.
class RecoveryTest : public OfflineTest, public ::testing::WithParamInterface<bool> {
 protected:
  /// Bob creates the object. Alice gets a copy and goes offline.
  void begin(const Value& initial, const Value& schema, const Value& access = "open") {
    start_hub();
    owner_ = &machine(kBob);
    (*owner_)->create(initial, access, schema);
    ASSERT_TRUE(until([&] { return settled(*owner_); }));
    writer_ = &machine(kAlice, nullptr, GetParam());
    (*writer_)->subscribe();
    ASSERT_TRUE(until([&] { return settled(*writer_); }));
    network_.part({writer_->node}, simulation::Partition::kBreak);
    ASSERT_TRUE(until([&] { return !(*writer_)->syncer->connected(); }));
  }
  /// The same, where Bob then takes the only place in the lists `a` and `b`.
  void begin_with_seats() {
    begin(Value::parse(R"({"a":[],"b":[],"notes":[],"cells":["x","y"],"title":"old"})"),
          Value::parse(R"({"properties":{"a":{"maxItems":1},"b":{"maxItems":1}}})"));
    for (const char* list : {"a", "b"}) theirs()[list].push_back("bob");
  }
  void reconnect() {
    ASSERT_TRUE(until([&] { return settled(*owner_); }));
    network_.heal();
    ASSERT_TRUE(until([&] { return settled(*writer_) && ours().get() == theirs().get(); }));
  }
  /// Makes `write` part of an edit that the hub will reject.
  void write_with_seat(const std::function<void()>& write) {
    ours().transact([&] {
      ours()["a"].push_back("alice");
      write();
    });
  }
  const DataObject& ours() const { return *(*writer_)->board; }
  const DataObject& theirs() const { return *(*owner_)->board; }

  Machine* owner_ = nullptr;
  Machine* writer_ = nullptr;
};

TEST_P(RecoveryTest, OnlyTheRejectedEditsOfALongQueueAreUndone) {
  begin_with_seats();
  for (std::size_t n = 0; n < 5 * sync::tuning::kMergeUpdates; ++n) {
    ours()["notes"].push_back(n);
    if (n == 10) ours()["a"].push_back("alice");
    if (n == 100) ours()["b"].push_back("alice");
  }
  const Value notes = ours()["notes"].get();
  reconnect();
  EXPECT_EQ(theirs()["notes"].get(), notes);
  EXPECT_EQ((*writer_)->refused.size(), 2u);
  for (const char* path : {": /a)", ": /b)"})
    EXPECT_NE((*writer_)->messages.find(path), std::string::npos) << (*writer_)->messages;
}

TEST_P(RecoveryTest, AValidWriteSucceedsAtEveryMomentOfARecovery) {
  begin_with_seats();
  ours()["a"].push_back("alice");
  ASSERT_TRUE(until([&] { return settled(*owner_); }));
  network_.heal();
  Value::Array notes;
  while ((*writer_)->refused.empty()) {
    ours()["notes"].push_back(notes.emplace_back(notes.size()));
    const std::uint64_t delivered = network_.messages_delivered();
    ASSERT_TRUE(until([&] { return network_.messages_delivered() > delivered; }));
  }
  reconnect();
  EXPECT_EQ(theirs()["notes"].get(), Value(notes));
}

TEST_P(RecoveryTest, AWriteOverARejectedValueReplacesTheOriginal) {
  begin_with_seats();
  write_with_seat([&] {
    ours()["cells"][0] = "rejected";
    ours()["title"] = "rejected";
  });
  ours()["cells"][0] = "valid";
  ours()["title"].remove();
  reconnect();
  EXPECT_EQ(theirs()["cells"].get(), Value::array({"valid", "y"}));
  EXPECT_FALSE(theirs()["title"].exists());
}

TEST_P(RecoveryTest, AnEditThatWritesInsideARejectedOneIsRejectedWhole) {
  begin_with_seats();
  write_with_seat([&] { ours()["column"] = Value::array({"first"}); });
  ours().transact([&] {
    ours()["cells"][0].remove();
    ours()["column"].push_back("x");
  });
  ours()["title"] = "new";
  reconnect();
  EXPECT_EQ(theirs()["cells"].get(), Value::array({"x", "y"}));
  EXPECT_EQ(theirs()["title"], "new");
  EXPECT_NE((*writer_)->messages.find("/cells"), std::string::npos);
}

TEST_P(RecoveryTest, APinFollowsItsReappliedRecord) {
  begin_with_seats();
  ours()["a"].push_back("alice");
  ours()["notes"].push_back(Value::object({{"text", "ours"}}));
  const syncline::Node pin = ours()["notes"][0].pin();
  theirs()["notes"].push_back(Value::object({{"text", "theirs"}}));
  reconnect();
  EXPECT_EQ(pin["text"], "ours");
}

TEST_P(RecoveryTest, ALostRaceUnderAnAddOnlyRuleIsReported) {
  begin(Value::parse(R"({"claims":{}})"), {}, Value::parse(R"({"rules":[
      {"effect":"allow","actions":["read","subscribe","administer"],"who":"*"},
      {"effect":"allow","actions":"add","who":"*","path":"/claims/*"}]})"));
  ours()["claims"]["job"] = Value::object({{"by", "alice"}});
  theirs()["claims"]["job"] = Value::object({{"by", "bob"}});
  reconnect();
  EXPECT_EQ(ours()["claims"]["job"]["by"], "bob");
  EXPECT_EQ((*writer_)->refused, std::vector<std::string>{"denied"});
}

INSTANTIATE_TEST_SUITE_P(DataFile, RecoveryTest, ::testing::Bool());

TEST_F(OfflineTest, AWriteToAnObjectThatIsBeingDroppedIsRejected) {
  start_hub();
  Machine& bob = machine(kBob);
  bob->create(Value::object({{"theirs", 1}}));
  ASSERT_TRUE(until([&] { return settled(bob); }));
  bool is_decided = false;
  Machine& alice = machine(kAlice, [&](const Conflict&) {
    is_decided = true;
    return Resolution::drop();
  });
  network_.part({alice.node}, simulation::Partition::kBreak);
  alice->create(Value::object({{"ours", 1}}));
  ASSERT_TRUE(until([&] { return alice->board.has_value(); }));
  network_.heal();
  ASSERT_TRUE(until([&] { return is_decided; }));
  (*alice->board)["late"] = 1;
  ASSERT_TRUE(until([&] { return settled(alice); }));
  EXPECT_EQ(at_hub(), Value::object({{"theirs", 1}}));
  EXPECT_EQ(rejected_paths(alice), std::set<Path>{{"late"}});
}

}  // namespace
}  // namespace syncline::sim
