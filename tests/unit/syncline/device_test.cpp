// change(), hold() and the steps of a list, through the public API.
#include <gtest/gtest.h>

#include <syncline/syncline.hpp>

#include "people.hpp"
#include "support/temporary_directory.hpp"

namespace syncline {
namespace {

/// Alice has three open issues.
class Device : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const std::string& url : urls_)
      alice_.create(url, {{"title", "Roof"}, {"status", "open"}}, {.access = "open"}).get();
  }

  SyncerOptions bob(bool is_online) const {
    return {.identity = kBob,
            .hub = is_online ? "ws://" + hub_.address() : "ws://127.0.0.1:1",
            .data = directory_.file("bob.db")};
  }
  void keep_all() {
    Syncer online(bob(true));
    const LiveList list = online.watch_list(glob_, {.keep = true}).get();
    while (list.kept() < urls_.size()) online.save().get();
  }
  Value statuses_at_hub() {
    Value::Array all;
    for (const ListEntry& entry : alice_.read_list(glob_, {.only = {"/status"}}).get().entries)
      all.push_back(entry.value["status"]);
    return all;
  }
  static void close_issue(const DataObject& issue) { issue["status"] = "done"; }

  const std::string glob_ = "comm://example.org/issues/*";
  const std::vector<std::string> urls_{"comm://example.org/issues/a", "comm://example.org/issues/b",
                                       "comm://example.org/issues/c"};
  const test::TemporaryDirectory directory_;
  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
  Syncer alice_{through(hub_, kAlice)};
};

TEST_F(Device, ChangeAllWorksOfflineAndSparesTheOthersIfOneFails) {
  keep_all();
  {
    Syncer offline(bob(false));
    const LiveList open = offline.watch_list(glob_, {.where = {{"/status", "open"}}}).get();
    EXPECT_TRUE(open.complete() && !open.confirmed());
    const auto all_but_the_first = [this](const DataObject& issue) {
      close_issue(issue);
      if (issue.url() == urls_[0]) throw std::domain_error("not this one");
    };
    const std::vector<ChangeFailure> failures =
        offline.change_all({urls_[0], urls_[1], kBoard, urls_[2]}, all_but_the_first).get();
    ASSERT_EQ(failures.size(), 2U);
    EXPECT_EQ(failures[0].error.code(), Code::kInternal);
    EXPECT_EQ(failures[1].error.code(), Code::kUnavailable);
    EXPECT_EQ(open.entries().size(), 1U);
    EXPECT_EQ(reason([&] { offline.change(kBoard, close_issue).get(); }), "unavailable");
  }
  Syncer(bob(true)).flush().get();
  EXPECT_EQ(statuses_at_hub(), Value::array({"open", "done", "done"}));
}

TEST_F(Device, ChangeNeedsNoDataFile) {
  Syncer online(through(hub_, kBob));
  online.change(urls_[1], close_issue).get();
  online.flush().get();
  EXPECT_EQ(statuses_at_hub(), Value::array({"open", "done", "open"}));
}

TEST_F(Device, ACopyHasItsHoldersPathsAndEndsWithTheLastOne) {
  Syncer online(bob(true));
  Hold first = online.hold(urls_[0], {.only = {"/title"}}).get();
  EXPECT_EQ(first.object.get(), Value({{"title", "Roof"}}));
  Hold second = online.hold(urls_[0], {.only = {"/status"}}).get();
  EXPECT_EQ(first.object.get(), Value({{"title", "Roof"}, {"status", "open"}}));
  online.unsubscribe(urls_[0]).get();
  first.handle.reset();
  close_issue(second.object);
  second.handle.reset();
  online.flush().get();
  EXPECT_EQ(reason([&] { second.object["status"] = "open"; }), "unsubscribed");
  EXPECT_EQ(statuses_at_hub(), Value::array({"done", "open", "open"}));
}

TEST_F(Device, AHoldMayOutliveItsSyncer) {
  const Hold held = Syncer(bob(true)).hold(urls_[0]).get();
  EXPECT_EQ(held.object["title"].get(), "Roof");
}

TEST_F(Device, AnObserverGetsAllEntriesAndThenTheStepsOfEachChange) {
  keep_all();
  Syncer offline(bob(false));
  const LiveList list = offline.watch_list(glob_, {.order = {"/status"}}).get();
  std::vector<std::vector<EntryChange>> calls;
  const Handle observing = list.observe_diff([&](const auto& steps) { calls.push_back(steps); });
  offline.change(urls_[0], [](const DataObject& issue) { issue["title"] = "Door"; }).get();
  offline.change(urls_[2], close_issue).get();
  list.close();
  ASSERT_EQ(calls.size(), 2U);
  EXPECT_EQ(calls[0].size(), 3U);
  ASSERT_EQ(calls[1].size(), 1U);
  const EntryChange& step = calls[1][0];
  EXPECT_TRUE(step.type == EntryChange::Type::kChanged && step.from == 2U && step.to == 0U);
  EXPECT_EQ(step.entry.url, urls_[2]);
}

}  // namespace
}  // namespace syncline
