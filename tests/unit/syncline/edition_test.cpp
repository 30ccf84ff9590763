// The option edition, forget(), and the names that go with them.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <syncline/described.hpp>
#include <syncline/syncline.hpp>

#include "people.hpp"
#include "support/temporary_directory.hpp"

namespace syncline {
namespace {

struct EditionTally {
  std::vector<int> counts{1};
};
BOOST_DESCRIBE_STRUCT(EditionTally, (), (counts))

/// Alice owns the board, and Bob is an editor with a data file.
class Edition : public ::testing::Test {
 protected:
  enum class Link { kOnline, kOffline };
  using Urls = std::vector<std::string>;

  void SetUp() override { alice_.set_member(kBoard, kBob, "editor").get(); }

  SyncerOptions bob(int edition, Link link = Link::kOnline) const {
    return {.identity = kBob,
            .hub = link == Link::kOnline ? "ws://" + hub_.address() : "ws://127.0.0.1:1",
            .data = directory_.file("bob.db"),
            .load_on_demand = true,
            .edition = edition};
  }
  void store_copy() { Syncer(bob(1)).subscribe(kBoard).get(); }
  /// Leaves an unsent edit in Bob's file, with the copy closed.
  void edit_offline(const char* title) {
    Syncer offline(bob(1, Link::kOffline));
    offline.subscribe(kBoard).get()["title"] = title;
    offline.unsubscribe(kBoard).get();
  }
  /// Leaves a copy, a rejected edit and an unsent edit in Bob's file.
  void store_all_kinds() {
    store_copy();
    edit_offline("rejected");
    alice_.set_member(kBoard, kBob, "viewer").get();
    {
      Syncer online(bob(1));
      online.flush().get();
      ASSERT_EQ(online.rejected().size(), 1U);
    }
    alice_.set_member(kBoard, kBob, "editor").get();
    edit_offline("unsent");
  }
  void expect_nothing_stored() {
    Syncer again(bob(1));
    EXPECT_EQ(again.objects().get(), Urls());
    EXPECT_TRUE(again.rejected().empty());
    again.flush().get();
    EXPECT_EQ(on_hub(), initial_);
  }
  Value on_hub() {
    alice_.catch_up(kBoard).get();
    return board_.get();
  }
  static void throw_after(const DataObject& object, const std::function<void()>& writes) {
    const auto body = [&] {
      writes();
      throw std::domain_error("no stock");
    };
    EXPECT_THROW(object.transact(body), std::domain_error);
  }

  const Value initial_ = Value::parse(R"({"title": "Plan", "cards": [{"id": "a"}, {"id": "b"}]})");
  const test::TemporaryDirectory directory_;
  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
  Syncer alice_{through(hub_, kAlice)};
  const DataObject board_ = alice_.create(kBoard, initial_, {.access = "members"}).get();
};

TEST_F(Edition, AnUnknownOneIsRejectedBeforeAFileIsMade) {
  for (const int edition : {2, 99, -1}) {
    try {
      const Syncer syncer(bob(edition));
      ADD_FAILURE() << edition;
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Code::kMalformed);
      EXPECT_EQ(error.message(),
                "unknown edition " + std::to_string(edition) + ": the highest known edition is 1");
    }
  }
  EXPECT_FALSE(std::filesystem::exists(bob(1).data));
}

TEST_F(Edition, TheFieldsOnlyTurnMoreOn) {
  const auto reorder = [&](int edition, bool is_strict) {
    SyncerOptions options = bob(edition);
    options.strict_lists = is_strict;
    Syncer syncer(options);
    const DataObject copy = syncer.subscribe(kBoard).get();
    return reason([&] { copy["cards"] = Value::parse(R"([{"id": "b"}, {"id": "a"}])"); });
  };
  EXPECT_EQ(reorder(1, false), "strict_lists");
  EXPECT_EQ(reorder(0, true), "strict_lists");
  EXPECT_EQ(reorder(0, false), "none");
}

TEST_F(Edition, WithoutOneAnExceptionSendsTheEarlierWrites) {
  Syncer syncer(bob(0));
  const DataObject copy = syncer.subscribe(kBoard).get();
  throw_after(copy, [&] { copy["title"] = "half"; });
  syncer.flush().get();
  EXPECT_EQ(on_hub()["title"], "half");
}

TEST_F(Edition, AnExceptionLeavesObserversPinsTextsAndUndoAsTheyWere) {
  Syncer syncer(bob(1));
  const DataObject copy = syncer.subscribe(kBoard).get();
  const UndoHistory history(copy);
  const LiveText title = copy["title"].text();
  title.insert(4, " B");
  history.end_step();
  const Node second = copy["cards"][1].pin();
  syncer.flush().get();
  const Value before = copy.get();
  int calls = 0;
  const Handle observing = copy.observe([&](const Changes&) { ++calls; });

  throw_after(copy, [&] {
    title.erase(0, 4);
    copy["cards"].erase(1);
    copy["cards"].insert(0, Value::object({{"id", "c"}}));
    Counter(copy["votes"]).add(1);
  });
  EXPECT_EQ(copy.get(), before);
  EXPECT_EQ(calls, 0);
  EXPECT_EQ(copy.unacknowledged(), 0U);

  EXPECT_TRUE(history.undo());
  EXPECT_FALSE(history.undo());
  second["done"] = true;
  title.insert(4, "!");
  EXPECT_EQ(calls, 3);
  syncer.flush().get();
  EXPECT_EQ(on_hub(), Value::parse(R"({"title": "Plan!",
                                       "cards": [{"id": "a"}, {"id": "b", "done": true}]})"));
}

TEST_F(Edition, ACaughtExceptionOfAnInnerTransactionFailsTheOuterOne) {
  Syncer syncer(bob(1));
  const DataObject copy = syncer.subscribe(kBoard).get();
  const auto outer = [&] {
    copy.transact_or_roll_back([&] { copy["first"] = 1; });
    throw_after(copy, [&] { copy["inner"] = 2; });
    copy["last"] = 3;
  };
  EXPECT_THROW(copy.transact(outer), std::domain_error);
  syncer.flush().get();
  EXPECT_EQ(copy.get(), initial_);
  EXPECT_EQ(on_hub(), initial_);
}

TEST_F(Edition, ACaughtErrorOfOneCallDoesNotFailTheTransaction) {
  Syncer syncer(bob(1));
  const DataObject copy = syncer.subscribe(kBoard).get();
  const auto tally = view<EditionTally>(copy);
  copy.transact([&] {
    EXPECT_THROW(Tree(copy["tree"]).move("absent", std::nullopt, 0), Error);
    EXPECT_THROW(tally[&EditionTally::counts][5] = 1, Error);
    copy["title"] = "Plan B";
  });
  syncer.flush().get();
  EXPECT_EQ(on_hub()["title"], "Plan B");
}

TEST_F(Edition, UnsubscribeWaitsForTheHubAndKeepsTheCopy) {
  {
    Syncer syncer(bob(1));
    const DataObject copy = syncer.subscribe(kBoard).get();
    copy["title"] = "Plan B";
    syncer.unsubscribe(kBoard).get();
    EXPECT_EQ(on_hub()["title"], "Plan B");
    EXPECT_EQ(copy.ended()->reason(), "unsubscribed");
    syncer.unsubscribe(kBoard).get();
    EXPECT_EQ(syncer.objects().get(), Urls{kBoard});
  }
  EXPECT_EQ(Syncer(bob(0, Link::kOffline)).subscribe(kBoard).get()["title"], "Plan B");
}

TEST_F(Edition, TheEditsOfAnOfflineUnsubscribeGoOutLater) {
  store_copy();
  edit_offline("Plan B");
  Syncer syncer(bob(1));
  syncer.flush().get();
  EXPECT_TRUE(syncer.rejected().empty());
  EXPECT_EQ(on_hub()["title"], "Plan B");
}

TEST_F(Edition, AnUnsubscribeThatDeletesTheCopyReportsItsEdits) {
  for (const int edition : {0, 1}) {
    store_copy();
    Syncer syncer(bob(edition, Link::kOffline));
    syncer.subscribe(kBoard).get()["title"] = "Plan B";
    (edition == 0 ? syncer.unsubscribe(kBoard) : syncer.unsubscribe(kBoard, {.keep = false})).get();
    EXPECT_EQ(syncer.objects().get(), Urls());
    const std::vector<RejectedEdit> edits = syncer.rejected();
    ASSERT_EQ(edits.size(), 1U);
    EXPECT_EQ(edits[0].changes.at(0).new_value, "Plan B");
    syncer.discard(edits[0]).get();
  }
}

TEST_F(Edition, UnsubscribeNeedsNoDataFile) {
  Syncer syncer({.identity = kBob, .hub = bob(1).hub, .edition = 1});
  syncer.subscribe(kBoard).get()["title"] = "Plan B";
  syncer.unsubscribe(kBoard).get();
  EXPECT_EQ(syncer.objects().get(), Urls());
  EXPECT_EQ(on_hub()["title"], "Plan B");
}

TEST_F(Edition, AStoredEditOfAFormerMemberIsRejectedAndFailsNoFlush) {
  for (const int edition : {0, 1}) {
    alice_.set_member(kBoard, kBob, "editor").get();
    store_copy();
    edit_offline("Fence");
    alice_.remove_member(kBoard, kBob).get();
    Syncer syncer(bob(edition));
    syncer.flush().get();
    const std::vector<RejectedEdit> edits = syncer.rejected();
    ASSERT_EQ(edits.size(), 1U);
    EXPECT_EQ(edits[0].why.code(), Code::kDenied);
    EXPECT_EQ(edits[0].changes.at(0).new_value, "Fence");
    syncer.flush().get();
    EXPECT_EQ(reason([&] { syncer.sign_out(); }), "rejected_edits");
    syncer.forget(kBoard).get();
    syncer.sign_out();
  }
}

TEST_F(Edition, ForgetDeletesAnOpenCopyWithItsEditsAndReportsNothing) {
  store_all_kinds();
  {
    std::atomic<int> reports = 0;
    Syncer syncer(bob(0, Link::kOffline));
    const Handle counting =
        syncer.on_rejected([&](const std::string&, const Error&) { ++reports; });
    const DataObject copy = syncer.subscribe(kBoard).get();
    syncer.forget(kBoard).get();
    EXPECT_EQ(copy.ended()->reason(), "unsubscribed");
    EXPECT_TRUE(syncer.rejected().empty());
    EXPECT_EQ(reports, 0);
  }
  expect_nothing_stored();
}

TEST_F(Edition, ForgetDeletesAClosedCopy) {
  for (const Link link : {Link::kOnline, Link::kOffline}) {
    store_copy();
    Syncer(bob(1, link)).forget(kBoard).get();
    expect_nothing_stored();
  }
  store_all_kinds();
  Syncer(bob(1, Link::kOffline)).forget(kBoard).get();
  expect_nothing_stored();
}

TEST_F(Edition, ForgetDeletesACopyThatAwaitsAnUpgrade) {
  store_copy();
  edit_offline("unsent");
  alice_.set_schema(kBoard, nullptr, {.min_app_version = 2}).get();
  {
    Syncer syncer(bob(1));
    EXPECT_EQ(reason([&] { syncer.flush().get(); }), "upgrade_required");
    syncer.forget(kBoard).get();
    syncer.flush().get();
  }
  Syncer again(bob(1));
  EXPECT_EQ(again.objects().get(), Urls());
  EXPECT_TRUE(again.rejected().empty());
}

TEST_F(Edition, AForgottenObjectCanBeOpenedAgainAtOnce) {
  Syncer syncer(bob(1));
  syncer.forget(kBoard).get();
  const DataObject old = syncer.subscribe(kBoard).get();
  std::optional<Pending<Unit>> forgetting;
  old.transact([&] { forgetting = syncer.forget(kBoard); });
  forgetting->get();
  EXPECT_THROW(old["title"] = "late", Error);
  syncer.subscribe(kBoard).get()["title"] = "Plan B";
  syncer.flush().get();
  EXPECT_EQ(on_hub()["title"], "Plan B");
}

TEST_F(Edition, AnObjectThatWasCreatedOfflineAndForgottenNeverArrives) {
  const char* const draft = "comm://example.org/draft";
  {
    Syncer syncer(bob(1, Link::kOffline));
    syncer.create(draft, {{"n", 1}}).get()["n"] = 2;
    syncer.forget(draft).get();
  }
  expect_nothing_stored();
  EXPECT_EQ(reason([&] { alice_.subscribe(draft).get(); }), "not_found");
}

TEST_F(Edition, ForgetSparesTheOnlyCopyOfAHost) {
  Syncer host({.identity = kBob, .edition = 1});
  const DataObject hosted = host.create(kBoard, initial_).get();
  EXPECT_EQ(reason([&] { host.forget(kBoard).get(); }), "malformed");
  EXPECT_FALSE(hosted.ended());
  EXPECT_EQ(reason([&] { alice_.forget("no URL").get(); }), "malformed");
}

TEST_F(Edition, TheSyncStatusCoversClosedCopies) {
  store_all_kinds();
  {
    Syncer offline(bob(1, Link::kOffline));
    EXPECT_EQ(offline.sync_status(), (SyncStatus{.unsent = 1, .rejected = 1}));
    offline.create("comm://example.org/new").get();
    EXPECT_EQ(offline.sync_status().unsent, 2U);
  }
  Syncer online(bob(1));
  online.flush().get();
  EXPECT_EQ(online.sync_status(), (SyncStatus{.rejected = 1}));
  online.forget(kBoard).get();
  EXPECT_EQ(online.sync_status(), SyncStatus());
}

TEST_F(Edition, ARejectionNeverPassesThroughSaved) {
  store_copy();
  edit_offline("rejected");
  alice_.set_member(kBoard, kBob, "viewer").get();
  std::vector<SyncStatus> shown;
  SyncerOptions options = bob(1);
  options.poll = true;
  Syncer online(options);
  const Handle showing =
      online.on_sync_status([&](const SyncStatus& now) { shown.push_back(now); });
  const auto await = [&](const SyncStatus& wanted) {
    while (shown.empty() || shown.back() != wanted) online.catch_up(kBoard).get();
  };
  const DataObject copy = online.subscribe(kBoard).get();
  await({.rejected = 1});
  EXPECT_EQ(std::ranges::count(shown, SyncStatus()), 0);
  online.discard(online.rejected().front()).get();
  await({});

  alice_.set_member(kBoard, kBob, "editor").get();
  online.catch_up(kBoard).get();
  shown.clear();
  copy["title"] = "accepted";
  EXPECT_EQ(online.sync_status().unsent, 1U);
  await({});
  EXPECT_EQ(shown, (std::vector<SyncStatus>{{.unsent = 1}, {}}));
}

}  // namespace
}  // namespace syncline
