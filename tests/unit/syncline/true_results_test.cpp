// A call of a syncer with default options succeeds only if it has done its job.
#include <gtest/gtest.h>

#include <optional>
#include <syncline/syncline.hpp>

#include "people.hpp"
#include "support/temporary_directory.hpp"
#include "syncline/closing.hpp"

namespace syncline {
namespace {

class TrueResults : public testing::Test {
 protected:
  SyncerOptions bob(bool has_data = false) const {
    SyncerOptions options = through(*hub_, kBob);
    if (has_data) options.data = directory_.file("bob.db");
    // It learns of no new rules before it writes.
    options.poll = true;
    return options;
  }
  void write_too_late(Syncer& syncer) {
    alice_->set_access(kBoard, "open").get();
    const DataObject copy = syncer.subscribe(kBoard).get();
    syncer.catch_up(kBoard).get();
    alice_->set_access(kBoard, "owner").get();
    copy["title"] = "late";
  }

  const test::TemporaryDirectory directory_;
  std::optional<HubProcess> hub_{HubProcessOptions{.hub = {.listen = "127.0.0.1:0"}}};
  std::optional<Syncer> alice_{through(*hub_, kAlice)};
  const DataObject board_ =
      alice_->create(kBoard, {{"title", "Trip"}, {"text", "gate 12"}}, {.access = "open"}).get();
};

TEST_F(TrueResults, FlushesThatWaitTogetherFailOnceForARejectionThatNothingHas) {
  Syncer syncer(bob());
  write_too_late(syncer);
  Pending<Unit> first = syncer.flush();
  EXPECT_EQ(reason([&] { syncer.flush().get(); }), "denied");
  EXPECT_EQ(reason([&] { first.get(); }), "denied");
  EXPECT_EQ(reason([&] { syncer.flush().get(); }), "none");
  EXPECT_EQ(reason([&] { close_syncer(syncer); }), "none");
}

TEST_F(TrueResults, ASignOutFailsOnceForARejectionThatNothingHas) {
  Syncer syncer(bob());
  write_too_late(syncer);
  EXPECT_EQ(reason([&] { syncer.sign_out(); }), "rejected_edits");
  EXPECT_EQ(reason([&] { syncer.sign_out(); }), "none");
}

TEST_F(TrueResults, AFlushThatWasGivenUpLeavesTheRejectionToTheNext) {
  Syncer syncer(bob());
  write_too_late(syncer);
  (void)syncer.flush();
  syncer.catch_up(kBoard).get();
  EXPECT_EQ(reason([&] { syncer.flush().get(); }), "denied");
}

TEST_F(TrueResults, FlushSucceedsIfACallbackOrADataFileHasTheRejection) {
  Syncer listening(bob());
  int heard = 0;
  const Handle handle = listening.on_rejected([&](const std::string&, const Error&) { ++heard; });
  write_too_late(listening);
  listening.flush().get();
  EXPECT_EQ(heard, 1);

  Syncer storing(bob(true));
  write_too_late(storing);
  storing.flush().get();
  EXPECT_EQ(storing.rejected().size(), 1U);
}

TEST_F(TrueResults, ClosingReportsOnlyTheWritesThatAreLost) {
  Syncer rejected(bob());
  write_too_late(rejected);
  EXPECT_EQ(reason([&] { close_syncer(rejected); }), "denied");

  alice_->set_access(kBoard, "open").get();
  Syncer dropping(bob());
  Syncer storing(bob(true));
  const std::vector copies{dropping.subscribe(kBoard).get(), storing.subscribe(kBoard).get()};
  alice_.reset();
  hub_.reset();
  for (const DataObject& copy : copies) copy["title"] = "unsent";
  EXPECT_EQ(reason([&] { close_syncer(dropping); }), "unsent_edits");
  EXPECT_EQ(reason([&] { close_syncer(storing); }), "none");
}

TEST_F(TrueResults, SaveNeedsADataFile) {
  EXPECT_EQ(reason([&] { alice_->save().get(); }), "malformed");
}

TEST_F(TrueResults, ASignOutEmptiesOpenAndClosedLists) {
  Syncer syncer(bob(true));
  const std::vector lists{syncer.watch_list("**", {.count = true}).get(),
                          syncer.watch_list("**").get()};
  lists[1].close();
  for (const LiveList& list : lists) ASSERT_EQ(list.entries().size(), 1U);
  syncer.sign_out();
  for (const LiveList& list : lists) EXPECT_TRUE(list.entries().empty());
  EXPECT_EQ(lists[0].total(), std::nullopt);
}

TEST_F(TrueResults, OnlyTrimsAWholeStoredCopyOnlyAfterForget) {
  const SubscribeOptions preview{.only = {"/title"}};
  Syncer(bob(true)).subscribe(kBoard).get();
  Syncer syncer(bob(true));
  const DataObject copy = syncer.subscribe(kBoard, preview).get();
  syncer.catch_up(kBoard).get();
  EXPECT_EQ(copy.get(), board_.get());

  syncer.flush().get();
  syncer.forget(kBoard).get();
  EXPECT_EQ(syncer.subscribe(kBoard, preview).get().get(), Value({{"title", "Trip"}}));
}

TEST_F(TrueResults, AnOutdatedMigrationChangesNothing) {
  SyncerOptions options = through(*hub_, kAlice);
  options.app_version = 3;
  Syncer admin(options);
  const Value third = Value::parse(R"({"required": ["title"]})");
  const auto migrate = [&](const Value& schema, std::uint64_t minimum) {
    return reason([&] { admin.set_schema(kBoard, schema, {.min_app_version = minimum}).get(); });
  };
  EXPECT_EQ(migrate(third, 3), "none");
  EXPECT_EQ(migrate(nullptr, 2), "newer_version");
  EXPECT_EQ(admin.subscribe(kBoard).get().schema(), third);
  for (const std::uint64_t minimum : {3U, 0U, 2U}) EXPECT_EQ(migrate(third, minimum), "none");
}

}  // namespace
}  // namespace syncline
