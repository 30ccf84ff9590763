// A syncer with a data file and default options: transactions, unsubscribe() and forget().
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

struct StoredTally {
  std::vector<int> counts{1};
};
BOOST_DESCRIBE_STRUCT(StoredTally, (), (counts))

/// Alice owns the board, and Bob is an editor with a data file.
class StoredCopies : public ::testing::Test {
 protected:
  enum class Link { kOnline, kOffline };
  using Urls = std::vector<std::string>;

  void SetUp() override { alice_.set_member(kBoard, kBob, "editor").get(); }

  SyncerOptions bob(Link link = Link::kOnline) const {
    return {.identity = kBob,
            .hub = link == Link::kOnline ? "ws://" + hub_.address() : "ws://127.0.0.1:1",
            .data = directory_.file("bob.db"),
            .load_on_demand = true};
  }
  void store_copy() { Syncer(bob()).subscribe(kBoard).get(); }
  /// Leaves an unsent edit in Bob's file, with the copy closed.
  void edit_offline(const char* title) {
    Syncer offline(bob(Link::kOffline));
    offline.subscribe(kBoard).get()["title"] = title;
    offline.unsubscribe(kBoard).get();
  }
  /// Leaves a copy, a rejected edit and an unsent edit in Bob's file.
  void store_all_kinds() {
    store_copy();
    edit_offline("rejected");
    alice_.set_member(kBoard, kBob, "viewer").get();
    {
      Syncer online(bob());
      online.flush().get();
      ASSERT_EQ(online.rejected().size(), 1U);
    }
    alice_.set_member(kBoard, kBob, "editor").get();
    edit_offline("unsent");
  }
  void expect_nothing_stored() {
    Syncer again(bob());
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

TEST_F(StoredCopies, AFixedOptionWithAnotherValueIsRejectedBeforeAFileIsMade) {
  for (const int edition : {0, 2, -1}) {
    SyncerOptions options = bob();
    options.edition = edition;
    EXPECT_EQ(reason([&] { Syncer{options}; }), "unknown_edition");
  }
  for (const auto option : {&SyncerOptions::strict_defaults, &SyncerOptions::strict_resume,
                            &SyncerOptions::local_first}) {
    SyncerOptions options = bob();
    options.*option = false;
    EXPECT_EQ(reason([&] { Syncer{options}; }), "malformed");
  }
  EXPECT_FALSE(std::filesystem::exists(bob().data));
}

TEST_F(StoredCopies, ReorderingThrowsUnlessTheProgramAllowsIt) {
  const auto reorder = [&](const SyncerOptions& options) {
    Syncer syncer(options);
    const DataObject copy = syncer.subscribe(kBoard).get();
    return reason([&] { copy["cards"] = Value::parse(R"([{"id": "b"}, {"id": "a"}])"); });
  };
  SyncerOptions options = bob();
  EXPECT_EQ(reorder(options), "strict_lists");
  options.strict_lists = false;
  EXPECT_EQ(reorder(options), "none");
}

TEST_F(StoredCopies, SaveNeedsADataFile) {
  EXPECT_EQ(reason([&] { alice_.save().get(); }), "malformed");
  EXPECT_EQ(reason([&] { Syncer({.identity = kBob}).save().get(); }), "malformed");
  EXPECT_EQ(reason([&] { Syncer(bob()).save().get(); }), "none");
}

TEST_F(StoredCopies, AnExceptionLeavesObserversPinsTextsAndUndoAsTheyWere) {
  Syncer syncer(bob());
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

TEST_F(StoredCopies, ACaughtExceptionOfAnInnerTransactionFailsTheOuterOne) {
  Syncer syncer(bob());
  const DataObject copy = syncer.subscribe(kBoard).get();
  const auto outer = [&] {
    copy.transact([&] { copy["first"] = 1; });
    throw_after(copy, [&] { copy["inner"] = 2; });
    copy["last"] = 3;
  };
  EXPECT_THROW(copy.transact(outer), std::domain_error);
  syncer.flush().get();
  EXPECT_EQ(copy.get(), initial_);
  EXPECT_EQ(on_hub(), initial_);
}

TEST_F(StoredCopies, ACaughtErrorOfOneCallDoesNotFailTheTransaction) {
  Syncer syncer(bob());
  const DataObject copy = syncer.subscribe(kBoard).get();
  const auto tally = view<StoredTally>(copy);
  copy.transact([&] {
    EXPECT_THROW(Tree(copy["tree"]).move("absent", std::nullopt, 0), Error);
    EXPECT_THROW(tally[&StoredTally::counts][5] = 1, Error);
    copy["title"] = "Plan B";
  });
  syncer.flush().get();
  EXPECT_EQ(on_hub()["title"], "Plan B");
}

TEST_F(StoredCopies, UnsubscribeWaitsForTheHubAndKeepsTheCopy) {
  {
    Syncer syncer(bob());
    const DataObject copy = syncer.subscribe(kBoard).get();
    copy["title"] = "Plan B";
    syncer.unsubscribe(kBoard).get();
    EXPECT_EQ(on_hub()["title"], "Plan B");
    EXPECT_EQ(copy.ended()->reason(), "unsubscribed");
    syncer.unsubscribe(kBoard).get();
    EXPECT_EQ(syncer.objects().get(), Urls{kBoard});
  }
  EXPECT_EQ(Syncer(bob(Link::kOffline)).subscribe(kBoard).get()["title"], "Plan B");
}

TEST_F(StoredCopies, TheEditsOfAnOfflineUnsubscribeGoOutLater) {
  store_copy();
  edit_offline("Plan B");
  Syncer syncer(bob());
  syncer.flush().get();
  EXPECT_TRUE(syncer.rejected().empty());
  EXPECT_EQ(on_hub()["title"], "Plan B");
}

TEST_F(StoredCopies, AnUnsubscribeThatDeletesTheCopyReportsItsEdits) {
  store_copy();
  Syncer syncer(bob(Link::kOffline));
  syncer.subscribe(kBoard).get()["title"] = "Plan B";
  syncer.unsubscribe(kBoard, {.keep = false}).get();
  EXPECT_EQ(syncer.objects().get(), Urls());
  const std::vector<RejectedEdit> edits = syncer.rejected();
  ASSERT_EQ(edits.size(), 1U);
  EXPECT_EQ(edits[0].changes.at(0).new_value, "Plan B");
}

TEST_F(StoredCopies, UnsubscribeNeedsNoDataFile) {
  Syncer syncer({.identity = kBob, .hub = bob().hub});
  syncer.subscribe(kBoard).get()["title"] = "Plan B";
  syncer.unsubscribe(kBoard).get();
  EXPECT_EQ(syncer.objects().get(), Urls());
  EXPECT_EQ(on_hub()["title"], "Plan B");
}

TEST_F(StoredCopies, AStoredEditOfAFormerMemberIsRejectedAndFailsNoFlush) {
  store_copy();
  edit_offline("Fence");
  alice_.remove_member(kBoard, kBob).get();
  Syncer syncer(bob());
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

TEST_F(StoredCopies, ForgetDeletesAnOpenCopyWithItsEditsAndReportsNothing) {
  store_all_kinds();
  {
    std::atomic<int> reports = 0;
    Syncer syncer(bob(Link::kOffline));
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

TEST_F(StoredCopies, ForgetDeletesAClosedCopy) {
  for (const Link link : {Link::kOnline, Link::kOffline}) {
    store_copy();
    Syncer(bob(link)).forget(kBoard).get();
    expect_nothing_stored();
  }
  store_all_kinds();
  Syncer(bob(Link::kOffline)).forget(kBoard).get();
  expect_nothing_stored();
}

TEST_F(StoredCopies, ForgetDeletesACopyThatAwaitsAnUpgrade) {
  store_copy();
  edit_offline("unsent");
  alice_.set_schema(kBoard, nullptr, {.min_app_version = 2}).get();
  {
    Syncer syncer(bob());
    EXPECT_EQ(reason([&] { syncer.flush().get(); }), "upgrade_required");
    syncer.forget(kBoard).get();
    syncer.flush().get();
  }
  Syncer again(bob());
  EXPECT_EQ(again.objects().get(), Urls());
  EXPECT_TRUE(again.rejected().empty());
}

TEST_F(StoredCopies, AForgottenObjectCanBeOpenedAgainAtOnce) {
  Syncer syncer(bob());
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

TEST_F(StoredCopies, AnObjectThatWasCreatedOfflineAndForgottenNeverArrives) {
  const char* const draft = "comm://example.org/draft";
  {
    Syncer syncer(bob(Link::kOffline));
    syncer.create(draft, {{"n", 1}}).get()["n"] = 2;
    syncer.forget(draft).get();
  }
  expect_nothing_stored();
  EXPECT_EQ(reason([&] { alice_.subscribe(draft).get(); }), "not_found");
}

TEST_F(StoredCopies, ForgetSparesTheOnlyCopyOfAHost) {
  Syncer host({.identity = kBob});
  const DataObject hosted = host.create(kBoard, initial_).get();
  EXPECT_EQ(reason([&] { host.forget(kBoard).get(); }), "malformed");
  EXPECT_FALSE(hosted.ended());
  EXPECT_EQ(reason([&] { alice_.forget("no URL").get(); }), "malformed");
}

TEST_F(StoredCopies, TheSyncStatusCoversClosedCopies) {
  store_all_kinds();
  {
    Syncer offline(bob(Link::kOffline));
    EXPECT_EQ(offline.sync_status(), (SyncStatus{.unsent = 1, .rejected = 1}));
    offline.create("comm://example.org/new").get();
    EXPECT_EQ(offline.sync_status().unsent, 2U);
  }
  Syncer online(bob());
  online.flush().get();
  EXPECT_EQ(online.sync_status(), (SyncStatus{.rejected = 1}));
  online.forget(kBoard).get();
  EXPECT_EQ(online.sync_status(), SyncStatus());
}

TEST_F(StoredCopies, ARejectionNeverPassesThroughSaved) {
  store_copy();
  edit_offline("rejected");
  alice_.set_member(kBoard, kBob, "viewer").get();
  std::vector<SyncStatus> shown;
  SyncerOptions options = bob();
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
