// What live lists cost while time passes, and how the index recovers from a gap.
#include "storage/memory.hpp"
#include "support.hpp"
#include "table/lists/live_lists.hpp"
#include "table/lists/reader_index.hpp"
#include "table/tuning.hpp"

namespace syncline::room::testing {
namespace {

/// The clock starts at 22:13.
Value read_at_night(const std::string& effect, const std::string& who) {
  return Value::parse(
      R"({"rules": [{"effect": "allow", "actions": ["read", "subscribe"], "who": "owner"},
      {"when": {"time": {"between": ["22:20", "22:30"]}}, "actions": ["read"], "effect": ")" +
      effect + R"(", "who": ")" + who + R"("}]})");
}

class TimedList : public RoomTest, public ::testing::WithParamInterface<std::tuple<bool, bool>> {
 protected:
  /// Bob lists an object of his own. Alice creates the board before or after that.
  void watch_beside(const Value& access) {
    const auto [is_durable, exists_before] = GetParam();
    const std::string own = "comm://example.org/own";
    bob_.send(own, bus::Create{.request = 1, .url = own, .access = "private"});
    run();
    if (exists_before) create(access, is_durable);
    bob_.send(std::string(bus::kLists),
              bus::WatchList{.request = 2, .list = 1, .glob = "comm://example.org/*", .limit = 10});
    run();
    if (!exists_before) create(access, is_durable);
    advance(std::chrono::seconds(1));
    EXPECT_EQ(bob_.take_one<bus::ListChanged>().entries.size(), 1U);
  }
  std::uint64_t examined_in_an_hour() {
    const std::uint64_t before = counters_.list_examined;
    advance(std::chrono::hours(1));
    return counters_.list_examined - before;
  }

  LiveLists lists_{ports(), *directory_};
};
INSTANTIATE_TEST_SUITE_P(Objects, TimedList,
                         ::testing::Combine(::testing::Bool(), ::testing::Bool()));

TEST_P(TimedList, FollowsARuleAboutItsCaller) {
  watch_beside(read_at_night("allow", kBob));
  advance(std::chrono::minutes(10));
  EXPECT_EQ(bob_.take_one<bus::ListChanged>().entries.at(0).url, kBoard);
  advance(std::chrono::minutes(10));
  EXPECT_EQ(bob_.take_one<bus::ListChanged>().removed.at(0), kBoard);
}

TEST_P(TimedList, IgnoresARuleAboutAnotherUser) {
  watch_beside(read_at_night("allow", kCarol));
  EXPECT_EQ(examined_in_an_hour(), 0U);
}

TEST_P(TimedList, IgnoresADenialOfWhatItsCallerNeverReads) {
  watch_beside(read_at_night("deny", "*"));
  EXPECT_EQ(examined_in_an_hour(), 0U);
}

TEST_F(RoomTest, StaysLoadedOnlyIfMoreThanAListHasUsedIt) {
  create();
  restart();
  const bus::Inspect entry{.request = 1, .url = kBoard, .op = "entry"};
  bob_.send(kBoard, entry);
  advance(std::chrono::milliseconds(1));
  EXPECT_EQ(bob_.take_one<bus::ValueReply>().request, 1U);
  EXPECT_EQ(table_->loaded(), 0U);
  read(bob_);
  bob_.send(kBoard, entry);
  advance(kIdleBeforeUnload / 2);
  EXPECT_EQ(table_->loaded(), 1U);
}

TEST(ReaderIndex, IsRebuiltAfterMoreChangesThanTheJournalHolds) {
  test::TestExecutor executor;
  storage::MemoryStorage storage(executor);
  ReaderIndex index(storage);
  const auto update = [&] {
    index.update([](const Result<void>& updated) { EXPECT_TRUE(updated.ok()); });
    executor.run();
    return index.is_ready();
  };
  const auto store = [&](const char* owner, std::size_t padding) {
    Head head{.url = kBoard, .owner = owner, .rules = access::Rules::closed()};
    head.nonce.resize(padding, 'n');
    storage.append({{.object = kBoard, .kind = storage::RecordKind::kHead, .bytes = head.encode()}},
                   [](const auto&) {});
  };
  const auto found = [&](const char* who) { return index.candidates({who}, "", "", 10).size(); };
  store(kAlice, 0);
  EXPECT_FALSE(update());
  ASSERT_TRUE(update());
  EXPECT_EQ(found(kAlice), 1U);
  store(kBob, storage::HeadJournal::kBytesMax);
  EXPECT_FALSE(update());
  ASSERT_TRUE(update());
  EXPECT_EQ(found(kAlice), 0U);
  EXPECT_EQ(found(kBob), 1U);
}

}  // namespace
}  // namespace syncline::room::testing
