// Pins and undo histories while a real hub makes the client replace its document.
#include <gtest/gtest.h>

#include "people.hpp"
#include "support/temporary_directory.hpp"
#include "syncline/described.hpp"
#include "syncline/syncline.hpp"

namespace syncline {
namespace {

/// All cards look alike, so only their identity tells them apart.
const Value kCard{{"notes", ""}};

/// The parameter says whether Bob has a data file.
class References : public testing::TestWithParam<bool> {
 protected:
  SyncerOptions bobs_options() const {
    SyncerOptions options = through(hub_, kBob);
    options.poll = true;
    if (GetParam()) options.data = directory_.path() + "/bob";
    return options;
  }
  void sync() {
    alice_.flush().get();
    bob_.flush().get();
    bob_.catch_up(kBoard).get();
    alice_.catch_up(kBoard).get();
  }

  const test::TemporaryDirectory directory_;
  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
  Syncer alice_{through(hub_, kAlice)};
  const DataObject theirs_ =
      alice_.create(kBoard, {{"cards", Value::array({kCard, kCard, kCard})}}, {.access = "open"})
          .get();
  Syncer bob_{bobs_options()};
  const DataObject ours_ = bob_.subscribe(kBoard).get();
};
INSTANTIATE_TEST_SUITE_P(, References, testing::Bool());

TEST_P(References, FollowTheirCardsAcrossACompaction) {
  int removals = 0;
  const Handle watching = ours_["cards"][0].on_removed([&] { ++removals; });
  const LiveText second = ours_["cards"][1]["notes"].text();
  theirs_["cards"].erase(0);
  theirs_["cards"].insert(0, kCard);
  theirs_["cards"].insert(0, kCard);
  alice_.flush().get();
  alice_.compact(kBoard).get();
  ours_["cards"].push_back(kCard);
  const LiveText unsent = ours_["cards"][3]["notes"].text();
  sync();
  second.insert(0, "second");
  unsent.insert(0, "unsent");
  sync();
  EXPECT_EQ(theirs_["cards"].get(),
            Value::array({kCard, kCard, {{"notes", "second"}}, kCard, {{"notes", "unsent"}}}));
  EXPECT_EQ(removals, 1);
}

TEST_P(References, ADraftFindsItsCardsAcrossACompaction) {
  auto draft = view<std::vector<std::map<std::string, std::string>>>(ours_["cards"]).draft();
  theirs_["cards"][1]["notes"] = "theirs";
  theirs_["cards"].erase(0);
  alice_.flush().get();
  alice_.compact(kBoard).get();
  sync();
  (*draft)[1]["owner"] = "ours";
  draft.commit();
  sync();
  EXPECT_EQ(theirs_["cards"][0].get(), Value::object({{"notes", "theirs"}, {"owner", "ours"}}));
}

TEST_P(References, FollowTheirCardsAcrossARejection) {
  const Handle listening = bob_.on_rejected([](const std::string&, const Error&) {});
  const LiveText second = ours_["cards"][1]["notes"].text();
  theirs_["cards"].insert(0, kCard);
  alice_.flush().get();
  alice_.set_access(kBoard, "owner").get();
  ours_["cards"].insert(0, {{"rejected", true}});
  const Node rejected = ours_["cards"][0].pin();
  sync();
  EXPECT_FALSE(rejected.exists());
  EXPECT_EQ(to_pointer(second.current_path().value()), "/cards/2/notes");
}

TEST_P(References, FollowAContainerThatBothClientsCreated) {
  theirs_["page"] = {{"lines", Value::array()}};
  theirs_["page"]["lines"].push_back({{"text", "theirs"}});
  alice_.flush().get();
  ours_["page"] = {{"lines", Value::array()}};
  ours_["page"]["lines"].push_back({{"text", "ours"}});
  const LiveText line = ours_["page"]["lines"][0]["text"].text();
  sync();
  line.insert(4, "!");
  sync();
  const Value::Array lines = theirs_["page"]["lines"].get().items();
  EXPECT_EQ(lines.size(), 2U);
  EXPECT_EQ(std::ranges::count(lines, Value{{"text", "ours!"}}), 1);
}

/// Bob's first write breaks the schema once it meets Alice's, so his later ones are made again.
class RejectedByTheSchema : public testing::Test {
 protected:
  RejectedByTheSchema() {
    theirs_["one"].push_back("alice");
    alice_.flush().get();
    ours_["one"].push_back("bob");
  }
  static Value card(const char* title, const char* note) {
    return {{"title", title}, {"note", note}};
  }
  void sync() {
    alice_.flush().get();
    bob_.flush().get();
    bob_.catch_up(kBoard).get();
    alice_.catch_up(kBoard).get();
  }

  const test::TemporaryDirectory directory_;
  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
  Syncer alice_{through(hub_, kAlice)};
  const DataObject theirs_ =
      alice_
          .create(kBoard,
                  {{"one", Value::array()},
                   {"cards", Value::array({card("a", ""), card("b", ""), card("c", "")})}},
                  {.access = "open",
                   .schema = Value::parse(R"({"properties": {"one": {"maxItems": 1}}})")})
          .get();
  Syncer bob_{{.identity = kBob,
               .hub = "ws://" + hub_.address(),
               .data = directory_.path() + "/bob",
               .poll = true}};
  const DataObject ours_ = bob_.subscribe(kBoard).get();
};

TEST_F(RejectedByTheSchema, LaterEditsStayInTheirRecords) {
  const Node pinned = ours_["cards"][2].pin();
  ours_["cards"][0]["note"] = "first";
  pinned["note"] = "last";
  const Node theirs = theirs_["cards"][1].pin();
  theirs_["cards"].insert(0, card("new", ""));
  sync();
  theirs["note"] = "alice";
  pinned["title"] = "C";
  sync();
  EXPECT_EQ(theirs_["cards"].get(), Value::array({card("new", ""), card("a", "first"),
                                                  card("b", "alice"), card("C", "last")}));
}

TEST(RejectedEdits, AreResumedInTheirRecordsAlsoAfterACompaction) {
  const test::TemporaryDirectory directory;
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  const auto card = [](int id, const char* note) { return Value{{"id", id}, {"note", note}}; };
  const Node cards =
      alice
          .create(kBoard, {{"cards", Value::array({card(1, ""), card(2, ""), card(3, "")})}},
                  {.access = "open"})
          .get()["cards"];
  Syncer bob({.identity = kBob,
              .hub = "ws://" + hub.address(),
              .data = directory.path() + "/bob",
              .poll = true});
  const DataObject board = bob.subscribe(kBoard).get();
  alice.set_access(kBoard, "owner").get();
  board.transact([&] {
    board["cards"][0]["note"] = "one";
    board["cards"][2]["note"] = "three";
  });
  bob.flush().get();
  cards[1]["note"] = "alice";
  cards.insert(0, card(0, ""));
  alice.flush().get();
  alice.compact(kBoard).get();
  alice.set_access(kBoard, "open").get();
  bob.catch_up(kBoard).get();
  bob.resume(bob.rejected().at(0)).get();
  bob.flush().get();
  alice.catch_up(kBoard).get();
  EXPECT_EQ(cards.get(),
            Value::array({card(0, ""), card(1, "one"), card(2, "alice"), card(3, "three")}));
}

TEST(UndoSteps, AreLimitedAndReported) {
  const DataObject board = DataObject::local({{"n", 0}});
  const UndoHistory history(board, {.capture_timeout = {}, .steps_max = 2});
  std::vector<std::pair<bool, bool>> menus;
  const Handle watching =
      history.on_change([&] { menus.emplace_back(history.can_undo(), history.can_redo()); });
  for (int n = 1; n <= 3; ++n) board["n"] = n;
  while (history.undo()) {
  }
  EXPECT_EQ(board["n"], 1);
  history.clear();
  EXPECT_EQ(menus, (std::vector<std::pair<bool, bool>>{{true, false},
                                                       {true, false},
                                                       {true, false},
                                                       {true, true},
                                                       {false, true},
                                                       {false, false}}));
}

TEST(UndoSteps, SurviveARollback) {
  const DataObject board = DataObject::local({{"cards", Value::array({{{"n", 1}}})}});
  const UndoHistory history(board, {.capture_timeout = {}});
  board["cards"][0]["n"] = 2;
  board["cards"].erase(0);
  history.undo();
  reason([&] {
    board.transact([&] {
      board["cards"].remove();
      throw Error(Code::kSchema, "no");
    });
  });
  EXPECT_TRUE(history.can_redo());
  EXPECT_TRUE(history.undo());
  EXPECT_EQ(board["cards"].get(), Value::array({{{"n", 1}}}));
  EXPECT_FALSE(history.can_undo());
}

}  // namespace
}  // namespace syncline
