// Editors' documents through a hub: undo, access rules, the data file and rejected edits.
#include <gtest/gtest.h>

#include "people.hpp"
#include "support/temporary_directory.hpp"
#include "syncline/syncline.hpp"

namespace syncline {
namespace {

using namespace std::chrono_literals;

class Editors : public ::testing::Test {
 protected:
  Editors() {
    page_.root("quill").text().insert(0, "one two\n");
    const LiveXml body = page_.root("xml").xml();
    body.insert_element(0, "p").insert_text(0, "first");
    body.insert_element(1, "p").insert_text(0, "second");
    alice_.flush().get();
  }
  Syncer bob(bool online = true) const {
    return Syncer({.identity = kBob,
                   .hub = online ? through(hub_, kBob).hub : "ws://127.0.0.1:1",
                   .data = directory_.file("bob.db")});
  }
  /// Makes Bob edit every kind of content while he is offline.
  void edit_offline() const {
    bob().subscribe(kBoard).get();
    Syncer away = bob(false);
    const DataObject page = away.subscribe(kBoard).get();
    const LiveText quill = page.root("quill").text();
    quill.format(4, 3, {{"bold", true}});
    quill.insert_embed(3, {{"image", "a.png"}});
    const LiveXml body = page.root("xml").xml();
    body[1][0].text().insert(6, "!", {{"em", Value::object()}});
    body[1].set_attribute("align", "right");
    body.insert_element(2, "h1", {{"id", 1}}).insert_text(0, "new");
    page["notes"].text().insert(0, "note", {{"bold", true}});
  }
  /// Shifts every index that Bob's edits have.
  void edit_meanwhile() {
    page_.root("quill").text().insert(0, "zero ");
    page_.root("xml").xml().insert_element(0, "hr");
    alice_.flush().get();
  }
  void expect_both() {
    alice_.catch_up(kBoard).get();
    EXPECT_EQ(delta_to_value(page_.root("quill").text().delta()), Value::parse(R"([
        {"insert":"zero one"}, {"insert":{"image":"a.png"}}, {"insert":" "},
        {"insert":"two","attributes":{"bold":true}}, {"insert":"\n"}])"));
    EXPECT_EQ(page_.root("xml").xml().string(),
              R"(<hr></hr><p>first</p><p align="right">second<em>!</em></p><h1 id="1">new</h1>)");
    EXPECT_EQ(page_["notes"].text().delta(),
              (TextDelta{{.insert = "note", .attributes = {{"bold", true}}}}));
  }

  const test::TemporaryDirectory directory_;
  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
  Syncer alice_{through(hub_, kAlice)};
  const DataObject page_ = alice_.create(kBoard, {}, {.access = "open"}).get();
};

TEST_F(Editors, OfflineEditsSurviveARestartAndMerge) {
  edit_offline();
  edit_meanwhile();
  bob().flush().get();
  expect_both();
}

TEST_F(Editors, OfflineEditsSurviveACompaction) {
  edit_offline();
  edit_meanwhile();
  alice_.compact(kBoard).get();
  bob().flush().get();
  expect_both();
}

TEST_F(Editors, RejectedEditsAreStoredAndResumeInTheirPlace) {
  edit_offline();
  alice_.set_access(kBoard, "owner").get();
  {
    Syncer rejected = bob();
    rejected.catch_up(kBoard).get();
    EXPECT_EQ(rejected.subscribe(kBoard).get().root("xml"), "<p>first</p><p>second</p>");
  }
  edit_meanwhile();
  alice_.set_access(kBoard, "open").get();
  Syncer back = bob();
  back.catch_up(kBoard).get();
  ASSERT_FALSE(back.rejected().empty());
  for (const RejectedEdit& edit : back.rejected()) back.resume(edit).get();
  back.flush().get();
  expect_both();
}

TEST_F(Editors, AnEditOfADeletedParagraphStaysParked) {
  edit_offline();
  alice_.set_access(kBoard, "owner").get();
  Syncer back = bob();
  back.catch_up(kBoard).get();
  page_.root("xml").xml().erase(1);
  alice_.flush().get();
  alice_.set_access(kBoard, "open").get();
  back.catch_up(kBoard).get();
  EXPECT_EQ(reason([&] { back.resume(back.rejected().at(0)).get(); }), "not_found");
  EXPECT_EQ(back.rejected().size(), 1u);
}

TEST_F(Editors, RulesApplyToEveryRoot) {
  alice_
      .set_access(kBoard, Value::parse(R"({"rules":[
      {"effect":"allow","actions":["read","subscribe"],"who":"*"},
      {"effect":"allow","actions":["write","administer"],"who":"owner"},
      {"effect":"allow","actions":"add","who":"*","root":"xml","path":"/*"}]})"))
      .get();
  Syncer guest(through(hub_, kBob));
  const DataObject page = guest.subscribe(kBoard).get();
  const LiveXml body = page.root("xml").xml();
  EXPECT_EQ(reason([&] { page.root("quill").text().format(0, 1, {{"bold", true}}); }), "denied");
  EXPECT_EQ(reason([&] { body.erase(0); }), "denied");
  EXPECT_EQ(reason([&] { body[0][0].text().insert(0, "x"); }), "denied");
  page.transact([&] { body.insert_element(2, "p", {{"by", "bob"}}).insert_text(0, "third"); });
  guest.flush().get();
  alice_.catch_up(kBoard).get();
  EXPECT_EQ(page_.root("xml"), R"(<p>first</p><p>second</p><p by="bob">third</p>)");
}

TEST_F(Editors, UndoRevertsOnlyOwnChangesAndIsShared) {
  Syncer other(through(hub_, kBob));
  const DataObject copy = other.subscribe(kBoard).get();
  const LiveText text = page_.root("quill").text();
  const UndoHistory history(page_, {.capture_timeout = 0ms});
  page_["title"] = "Plan";
  copy.root("quill").text().insert(7, "!");
  text.erase(0, 4);
  other.flush().get();
  alice_.catch_up(kBoard).get();
  Changes seen;
  const Handle watching = text.observe([&](const Changes& changes) { seen = changes; });

  EXPECT_TRUE(history.undo());
  EXPECT_EQ(text.string(), "one two!\n");
  EXPECT_TRUE(seen.at(0).local && seen[0].inserted == "one ");
  EXPECT_TRUE(history.undo());
  EXPECT_FALSE(page_["title"].exists() || history.undo());
  page_.transact([&] { EXPECT_EQ(reason([&] { history.redo(); }), "inside"); });
  EXPECT_TRUE(history.redo() && history.can_redo());
  alice_.flush().get();
  other.catch_up(kBoard).get();
  EXPECT_EQ(copy["title"], "Plan");
  EXPECT_EQ(copy.root("quill"), "one two!\n");
}

TEST_F(Editors, UndoIsLimitedToItsScopeAndGroupsQuickChanges) {
  const UndoHistory history(page_.root("xml"), {.capture_timeout = 1h});
  const LiveXml body = page_.root("xml").xml();
  body.erase(0);
  history.end_step();
  for (int i = 0; i < 8; ++i) body[0].set_attribute("n", i);
  page_["title"] = "Plan";
  EXPECT_TRUE(history.undo());
  EXPECT_EQ(body.string(), "<p>second</p>");
  EXPECT_TRUE(history.undo());
  EXPECT_EQ(body.string(), "<p>first</p><p>second</p>");
  EXPECT_EQ(page_["title"], "Plan");
  page_["count"] = 1;
  EXPECT_EQ(reason([&] { UndoHistory{page_["count"]}; }), "schema");
  // A string may be a text that has not been edited yet.
  const UndoHistory typing(page_["title"]);
  page_["title"].text().insert(4, " B");
  EXPECT_TRUE(typing.undo());
  EXPECT_EQ(page_["title"], "Plan");
}

TEST_F(Editors, ARejectionClearsTheHistoryAndTellsObservers) {
  Syncer guest({.identity = kBob, .hub = through(hub_, kBob).hub, .poll = true});
  const DataObject page = guest.subscribe(kBoard).get();
  const LiveText text = page.root("quill").text();
  const UndoHistory history(page);
  alice_.set_access(kBoard, "owner").get();
  text.format(0, 3, {{"bold", true}});
  Changes seen;
  const Handle watching = text.observe([&](const Changes& changes) { seen = changes; });
  guest.catch_up(kBoard).get();
  EXPECT_EQ(to_delta(seen.at(0)), (TextDelta{{.retain = 3, .attributes = {{"bold", nullptr}}}}));
  EXPECT_EQ(seen[0].cause, "refused");
  EXPECT_FALSE(history.can_undo());
  EXPECT_EQ(reason([&] { history.undo(); }), "denied");
}

TEST_F(Editors, ACompactionClearsTheHistoryAndRecordingGoesOn) {
  const LiveText text = page_.root("quill").text();
  const UndoHistory history(page_.root("quill"));
  const RelativePosition cursor = text.cursor(2);
  text.insert(0, "a");
  alice_.flush().get();
  int records = 0;
  const Handle watching = page_.root("xml").observe([&](const Changes&) { ++records; });
  alice_.compact(kBoard).get();
  alice_.catch_up(kBoard).get();
  EXPECT_FALSE(history.can_undo());
  EXPECT_FALSE(text.index_of(cursor));
  EXPECT_EQ(records, 0);
  text.insert(0, "b");
  EXPECT_TRUE(history.undo());
  EXPECT_EQ(text.string(), "aone two\n");
}

}  // namespace
}  // namespace syncline
