// Restores and erasures, with a crash after each of their commits.
#include "bus/maintenance.hpp"

#include "history_support.hpp"
#include "stored/files/file_store.hpp"
#include "stored/stored_codec.hpp"
#include "stored/tuning.hpp"
#include "table/files/file_sweep.hpp"
#include "table/tuning.hpp"

namespace syncline::room::testing {
namespace {

namespace maintenance_op = bus::maintenance_op;

class MaintenanceTest : public HistoryFixture {
 protected:
  /// Leaves a snapshot, an archived and named version 2, and version 3 in the log.
  MaintenanceTest() {
    create("open");
    subscribe(bob_);
    bob_.set("title", "secret");
    run();
    name(2, "first");
    compact();
    put("title", "Plan");
  }

  /// Returns the reply, and adds the disk's state after each commit to `crashes_`.
  Value maintain(const char* op, Value arguments = {}, const storage::Stored& stored = {}) {
    storage_.hold();
    admin_.send(kBoard,
                bus::Maintain{3, kBoard, op, std::move(arguments), share(encode_stored(stored))});
    for (int commits = 0; commits < 100 && admin_.inbox.empty(); ++commits) {
      run();
      crashes_.push_back(storage_.contents());
      storage_.release_now();
    }
    storage_.release();
    run();
    return admin_.take_one<bus::ValueReply>().value;
  }

  void restore(const storage::Contents& backup) {
    const Value options = Value::parse(R"({"replace": true, "files": []})");
    const storage::Stored object = *backup.load(kBoard);
    if (maintain(maintenance_op::kRestoreBegin, options, object)["history"] == Value(true))
      for (const storage::ListEntry& part : backup.list("~**", {}, 100))
        maintain(maintenance_op::kRestorePut, Value::object({{"key", part.object}}),
                 *backup.load(part.object));
    maintain(maintenance_op::kRestoreCommit, options, object);
  }

  void restart_on(const storage::Contents& disk) {
    storage_.restore(disk);
    restart();
  }

  /// Runs `job`, and repeats it on each state that a crash during that run could leave.
  void with_crashes(const std::function<void()>& job) {
    crashes_.clear();
    job();
    for (const storage::Contents& disk : std::exchange(crashes_, {})) {
      restart_on(disk);
      job();
    }
  }

  bool stores(std::string_view text) const {
    return std::ranges::any_of(storage_.contents().list("", {}, 100), [&](const auto& key) {
      return text_of(encode_stored(*storage_.stored(key.object))).find(text) !=
             std::string_view::npos;
    });
  }

  Origin origin() const { return Head::decode(storage_.stored(kBoard)->head)->origin(); }

  void remove_board() {
    admin_.send(kBoard, bus::Delete{4, kBoard});
    run();
    admin_.take_one<bus::Done>();
  }

  std::vector<storage::Contents> crashes_;
};

TEST_F(MaintenanceTest, ARepeatedRestoreFinishesOnEveryKindOfTarget) {
  const storage::Contents backup = storage_.contents();
  put("title", "Mistake");
  const storage::Contents live = storage_.contents();
  remove_board();
  const storage::Contents deleted = storage_.contents();
  create();
  const storage::Contents other = storage_.contents();
  const std::vector<std::pair<storage::Contents, std::uint64_t>> targets{
      {{}, 3}, {live, 5}, {deleted, 4}, {other, 4}};
  for (const auto& target : targets) {
    restart_on(target.first);
    with_crashes([&] {
      restore(backup);
      EXPECT_EQ(read(admin_, "/title"), "Plan");
      EXPECT_EQ(read_at("first")["title"], "secret");
      EXPECT_EQ(last_version(), target.second);
    });
  }
}

TEST_F(MaintenanceTest, AnIdMapSaysWhetherItLeadsAcrossARestore) {
  const auto incarnation = [&] { return Head::decode(storage_.stored(kBoard)->head)->incarnation; };
  const auto is_rolled_back = [&](const std::string& from) {
    admin_.send(kBoard, bus::IdMapRequest{.request = 5, .url = kBoard, .incarnation = from});
    run();
    return admin_.take_one<bus::ValueReply>().value.find("rolled_back") != nullptr;
  };
  const storage::Contents backup = storage_.contents();
  const std::string before = incarnation();
  EXPECT_FALSE(is_rolled_back(origin().incarnation));
  put("title", "Mistake");
  restore(backup);
  const std::string after = incarnation();
  compact();
  ASSERT_NE(incarnation(), after);
  EXPECT_TRUE(is_rolled_back(origin().incarnation));
  EXPECT_TRUE(is_rolled_back(before));
  EXPECT_FALSE(is_rolled_back(after));
}

TEST_F(MaintenanceTest, ASweepLeavesThePartsThatARestoreHasJustStored) {
  const std::string part = FileKey{origin().incarnation, "file"}.part(0);
  maintain(maintenance_op::kRestorePut, Value::object({{"key", part}}),
           {.head = {1}, .snapshot = {}, .tail = {{.object = part, .seq = 1, .bytes = {7}}}});
  FileSweep sweep(ports());
  sweep.start();
  run();
  EXPECT_TRUE(storage_.stored(part));
  advance(std::chrono::milliseconds(kRestoredPartsWaitMs) + kFileSweepPause);
  EXPECT_FALSE(storage_.stored(part));
}

TEST_F(MaintenanceTest, ALateErasureOfADeletedObjectLeavesItsRestoredFiles) {
  const storage::Contents backup = storage_.contents();
  const FileStore files(storage_, origin());
  const std::string record = FileKey{origin().incarnation, "file"}.record();
  const auto survives = [&] {
    files.store("file", {.url = kBoard, .complete = true}, [](const auto&) {});
    files.erase_all();
    run();
    return storage_.stored(record).has_value();
  };
  remove_board();
  EXPECT_FALSE(survives());
  maintain(maintenance_op::kRestoreBegin, Value::parse(R"({"files": []})"), *backup.load(kBoard));
  EXPECT_TRUE(survives());
  restore(backup);
  EXPECT_TRUE(survives());
}

TEST_F(MaintenanceTest, TheTimeOfTheLastChangeOutlivesARoomThatEndsDuringItsFold) {
  configure("[]");
  maintain(maintenance_op::kEraseHistory);
  const auto changed_ms = [this] {
    return load_state(*storage_.stored(kBoard), random_)->changed_ms;
  };
  const std::int64_t before = changed_ms();
  ASSERT_GT(before, 0);
  admin_.subscribe();
  table_->with_room(kBoard, [](Room& room) { room.fold([] {}); });
  while (storage_.stored(kBoard)->upto == 0) ASSERT_TRUE(executor_.run_one());
  restart();
  run();
  EXPECT_EQ(changed_ms(), before);
}

TEST_F(MaintenanceTest, ARepeatedErasureOfAnIdentityKeepsAllVersions) {
  ASSERT_TRUE(stores(kBob));
  with_crashes([&] {
    EXPECT_EQ(read(admin_, "/title"), "Plan");
    maintain(maintenance_op::kEraseIdentity, Value::object({{"identity", kBob}}));
    EXPECT_FALSE(stores(kBob));
    put("title", "Later");
    EXPECT_EQ(read_at(2)["title"], "secret");
    EXPECT_EQ(read_at(3)["title"], "Plan");
    EXPECT_EQ(read_at(4)["title"], "Later");
  });
}

TEST_F(MaintenanceTest, AnObjectStaysOnItsHubUntilATaskHasEnded) {
  const std::vector<std::string> board{kBoard};
  ASSERT_EQ(table_->movable(), board);
  // The search for an unknown identity leaves the room open.
  admin_.send(kBoard, bus::Maintain{3, kBoard, maintenance_op::kEraseIdentity,
                                    Value::object({{"identity", "hyperty://a/nobody"}})});
  while (!admin_.has<bus::ValueReply>()) {
    ASSERT_TRUE(table_->movable().empty());
    ASSERT_TRUE(executor_.run_one());
  }
  run();
  EXPECT_EQ(admin_.take_one<bus::ValueReply>().value["changed"], false);
  EXPECT_EQ(table_->movable(), board);
}

TEST_F(MaintenanceTest, ARepeatedErasureOfTheHistoryLeavesOneVersion) {
  ASSERT_TRUE(stores("secret"));
  with_crashes([&] {
    maintain(maintenance_op::kEraseHistory);
    EXPECT_FALSE(stores("secret"));
    EXPECT_EQ(list()["versions"].items().size(), 1U);
    EXPECT_EQ(read_at(last_version())["title"], "Plan");
  });
}

TEST_F(MaintenanceTest, TheTombstoneOfAnEarlierReleasesObjectKeepsOnlyItsRights) {
  const storage::Contents disk = storage_.contents();
  for (const bool is_childless : {true, false}) {
    Head head = Head::decode(disk.load(kBoard)->head).value();
    head.is_childless = is_childless;
    head.holders.add(77, kBob);
    restart_on(disk);
    storage_.append(
        {{.object = kBoard, .kind = storage::RecordKind::kHead, .bytes = head.encode()}},
        [](const auto&) {});
    remove_board();
    EXPECT_FALSE(stores(kBob));
    EXPECT_EQ(stores(kAlice), !is_childless);
    maintain(maintenance_op::kEraseIdentity, Value::object({{"identity", kAlice}}));
    EXPECT_FALSE(stores(kAlice));
  }
}

}  // namespace
}  // namespace syncline::room::testing
