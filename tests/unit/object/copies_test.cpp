// A struct that is copied from a view and assigned back, while another client writes.
#include <gtest/gtest.h>

#include <algorithm>

#include "object_support.hpp"
#include "syncline/described.hpp"

namespace syncline::test {
namespace {

struct Card {
  std::string title;
  int cost = 0;
};
BOOST_DESCRIBE_STRUCT(Card, (), (title, cost))

struct Kanban {
  std::string name;
  std::vector<Card> cards;
};
BOOST_DESCRIBE_STRUCT(Kanban, (), (name, cards))

struct Labels {
  std::vector<std::string> tags;
};
BOOST_DESCRIBE_STRUCT(Labels, (), (tags))

class ViewCopies : public ::testing::Test {
 protected:
  ViewCopies() {
    ours_ = Kanban{"Fence", {{"buy"}, {"saw"}, {"paint"}}};
    ship(alice_, bob_);
  }
  /// Exchanges all changes, and returns the name and each card's title and cost.
  std::string merged() {
    ship(alice_, bob_);
    ship(bob_, alice_);
    EXPECT_EQ(alice_.object.get(), bob_.object.get());
    const auto board = theirs_.as<Kanban>();
    std::string text = board.name + ":";
    for (const Card& card : board.cards) text += " " + card.title + std::to_string(card.cost);
    return text;
  }

  Replica alice_{"alice", 1};
  Replica bob_{"bob", 2};
  const View<Kanban> ours_{alice_.object["board"]};
  const Node theirs_ = bob_.object["board"];
};

TEST_F(ViewCopies, ChangesThatArriveAfterTheCopyStay) {
  Kanban copy = ours_;
  theirs_["cards"].erase(0);
  theirs_["cards"][0]["cost"] = 5;
  theirs_["cards"].push_back({{"title", "rest"}, {"cost", 0}});
  ship(bob_, alice_);
  copy.name = "Gate";
  copy.cards[2].cost = 7;
  ours_ = copy;
  EXPECT_EQ(merged(), "Gate: saw5 paint7 rest0");
}

TEST_F(ViewCopies, AReplacementFindsItsRivalAtAnotherIndex) {
  const View<Labels> labels{alice_.object["labels"]};
  labels = Labels{{"a", "b", "c"}};
  ship(alice_, bob_);
  Labels copy = labels;
  const Node tags = bob_.object["labels"]["tags"];
  tags[2] = "theirs";
  tags.push_back("added");
  tags.erase(1);
  ship(bob_, alice_);
  copy.tags[2] = "ours";
  labels = copy;
  EXPECT_EQ(alice_.object["labels"]["tags"].get(), Value::array({"a", "ours", "added"}));
}

TEST_F(ViewCopies, ACopyKeepsItsBaseThroughLaterReads) {
  Kanban copy = ours_;
  theirs_["cards"].push_back({{"title", "rest"}, {"cost", 0}});
  ship(bob_, alice_);
  for (int frame = 0; frame < 20; ++frame) EXPECT_EQ(ours_.get().cards.size(), 4U);
  copy.name = "Gate";
  ours_ = copy;
  EXPECT_EQ(merged(), "Gate: buy0 saw0 paint0 rest0");
}

TEST_F(ViewCopies, AVariableThatWasReadAgainHasTheLaterBase) {
  Kanban copy = ours_;
  theirs_["cards"].push_back({{"title", "rest"}, {"cost", 0}});
  ship(bob_, alice_);
  copy = ours_;
  copy.cards.pop_back();
  ours_ = copy;
  EXPECT_EQ(merged(), "Fence: buy0 saw0 paint0");
}

TEST_F(ViewCopies, OneCopyIsAssignedManyTimes) {
  Kanban copy = ours_;
  for (const char* title : {"x", "y"}) {
    theirs_["cards"].insert(0, {{"title", title}, {"cost", 0}});
    ship(bob_, alice_);
    copy.cards.pop_back();
    ++copy.cards[0].cost;
    ours_ = copy;
  }
  EXPECT_EQ(merged(), "Fence: y0 x0 buy2");
}

TEST_F(ViewCopies, AConcurrentEditOfAKeptCardStays) {
  Kanban copy = ours_;
  std::erase_if(copy.cards, [](const Card& card) { return card.title != "saw"; });
  ours_ = copy;
  theirs_["cards"][1]["cost"] = 5;
  theirs_["cards"][0]["cost"] = 9;
  EXPECT_EQ(merged(), "Fence: saw5");
}

TEST_F(ViewCopies, AnElementIsFoundAfterItsIndexChanged) {
  const View<Card> second(alice_.object["board"]["cards"][1]);
  Card card = second;
  theirs_["cards"].erase(0);
  ship(bob_, alice_);
  card.cost = 3;
  second = card;
  EXPECT_EQ(merged(), "Fence: saw3 paint0");
}

TEST_F(ViewCopies, AssigningARemovedElementFails) {
  const View<Card> second(alice_.object["board"]["cards"][1]);
  Card card = second;
  theirs_["cards"].erase(1);
  ship(bob_, alice_);
  card.cost = 3;
  EXPECT_EQ(code_of([&] { second = card; }), Code::kNotFound);
  EXPECT_EQ(merged(), "Fence: buy0 paint0");
}

TEST_F(ViewCopies, AnotherRecordGetsNoEditOfTheOneThatItReplaces) {
  Kanban copy = ours_;
  theirs_["cards"][0]["cost"] = 5;
  ship(bob_, alice_);
  copy.cards[0] = {"dig"};
  ours_ = copy;
  EXPECT_EQ(merged(), "Fence: dig0 saw0 paint0");
}

TEST_F(ViewCopies, EditsOfALiveTextMerge) {
  theirs_["name"].text().insert(5, " plan");
  ship(bob_, alice_);
  Kanban copy = ours_;
  theirs_["name"].text().insert(10, " two");
  ship(bob_, alice_);
  copy.name = "Gate plan";
  ours_ = copy;
  EXPECT_EQ(merged(), "Gate plan two: buy0 saw0 paint0");
}

TEST_F(ViewCopies, ACopyOverwritesThisClientsOwnLaterWrites) {
  const Kanban copy = ours_;
  alice_.object["board"]["name"] = "Gate";
  alice_.object["board"]["cards"].erase(0);
  ours_ = copy;
  EXPECT_EQ(merged(), "Fence: buy0 saw0 paint0");
}

TEST_F(ViewCopies, ReplacingDiscardsConcurrentEdits) {
  alice_.object["board"].replace(to_value(Kanban{"New", {}}));
  theirs_["cards"].push_back({{"title", "rest"}, {"cost", 0}});
  EXPECT_EQ(merged(), "New:");
}

TEST_F(ViewCopies, TheWriterObservesOneRecordAndOthersTheDifference) {
  Transcript own(alice_.object);
  Transcript other(bob_.object);
  Value cards = theirs_["cards"].get();
  cards[1]["cost"] = 4;
  alice_.object["board"]["cards"] = cards;
  ship(alice_, bob_);
  ASSERT_EQ(own.last.size(), 1U);
  EXPECT_EQ(own.last[0].path, (Path{"board", "cards"}));
  ASSERT_EQ(other.last.size(), 1U);
  EXPECT_EQ(other.last[0].path, (Path{"board", "cards", std::size_t{1}, "cost"}));
}

TEST_F(ViewCopies, ShowingAStringAsATextWritesNothing) {
  const LiveText name = theirs_["name"].text();
  EXPECT_EQ(name.string(), "Fence");
  EXPECT_EQ(name.size(), 5U);
  EXPECT_EQ(name.delta(), (TextDelta{{.insert = "Fence"}}));
  EXPECT_TRUE(bob_.take().empty());
}

}  // namespace
}  // namespace syncline::test
