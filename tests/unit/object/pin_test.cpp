// Pinned nodes and live texts stay with their records.
#include <gtest/gtest.h>

#include <list>
#include <random>

#include "object_support.hpp"
#include "support/seeds.hpp"
#include "syncline/counter.hpp"
#include "syncline/ordered_list.hpp"

namespace syncline {
namespace {

using test::code_of;

Value card(const std::string& title) { return {{"title", title}, {"notes", ""}}; }

struct Pins : testing::Test {
  Pins() {
    cards = Value::array({card("a"), card("b"), card("c")});
    ship(ann, bob);
  }
  /// Bob makes a change, and Ann receives it.
  template <typename Change>
  void remotely(const Change& change) {
    ship(ann, bob);
    change(bob.object["cards"]);
    ship(bob, ann);
  }
  static std::unique_ptr<crdt::Doc> doc_with(const Value& content) {
    auto doc = test::Replica::make_doc(77);
    content::Tree(object::open_root(*doc, "data")).set({}, content).or_throw();
    return doc;
  }

  test::Replica ann{"ann", 1};
  test::Replica bob{"bob", 2};
  const Node cards = ann.object["cards"];
};

TEST_F(Pins, ATextTypesIntoItsCardAfterARemoteInsert) {
  const LiveText notes = cards[1]["notes"].text();
  remotely([](const Node& list) { list.insert(0, card("new")); });
  notes.insert(0, "mine");
  EXPECT_EQ(cards[2].get(), (Value{{"title", "b"}, {"notes", "mine"}}));
  EXPECT_EQ(cards[1].get(), card("a"));
  EXPECT_EQ(to_pointer(notes.current_path().value()), "/cards/2/notes");
}

TEST_F(Pins, ATextOfARemovedCardThrows) {
  const LiveText notes = cards[1]["notes"].text();
  remotely([](const Node& list) { list.erase(1); });
  EXPECT_EQ(code_of([&] { notes.insert(0, "mine"); }), Code::kNotFound);
  EXPECT_EQ(cards.get(), Value::array({card("a"), card("c")}));
  EXPECT_FALSE(notes.current_path());
}

TEST_F(Pins, ATextDoesNotGoOnToTheRecordThatReplacesItsOwn) {
  ann.object["open"] = {{"id", 1}, {"notes", "one"}};
  const LiveText notes = ann.object["open"]["notes"].text();
  remotely([](const Node& list) { list.object()["open"] = {{"id", 2}, {"notes", "two"}}; });
  EXPECT_EQ(code_of([&] { notes.insert(0, "x"); }), Code::kNotFound);
  EXPECT_EQ(ann.object["open"]["notes"], "two");
}

TEST_F(Pins, AStringInAListIsFollowedWhenAnyClientMakesItAText) {
  const Node lines = ann.object["lines"];
  lines = Value::array({"one", "two"});
  const LiveText first = lines[0].text();
  const LiveText second = lines[1].text();
  first.insert(0, ">");
  remotely([](const Node& list) {
    list.object()["lines"][1].text().insert(3, "!");
    list.object()["lines"].insert(0, "zero");
  });
  first.insert(0, ">");
  second.insert(0, "<");
  EXPECT_EQ(lines.get(), Value::array({"zero", ">>one", "<two!"}));
}

TEST_F(Pins, AnXmlTextStaysWithItsParagraph) {
  const LiveXml body = ann.object.root("body").xml();
  const LiveText line = body.insert_element(0, "p").insert_text(0, "first");
  const LiveXml paragraph = body[0].pin();
  body.insert_element(0, "h1").insert_text(0, "title");
  line.insert(5, "!");
  paragraph.set_attribute("n", 1);
  EXPECT_EQ(body.string(), "<h1>title</h1><p n=\"1\">first!</p>");
}

TEST_F(Pins, NodesAndCollectionsBelowAPinFollowIt) {
  const Node b = cards[1].pin();
  const Node title = b["title"];
  const Counter votes(b["votes"]);
  const OrderedList steps(b["steps"]);
  steps.push_back("first");
  remotely([](const Node& list) { list.erase(0); });
  title = "B";
  votes.add(2);
  steps.push_back("second");
  EXPECT_EQ(cards[0]["title"], "B");
  EXPECT_EQ(Counter(cards[0]["votes"]).value(), 2);
  EXPECT_EQ(OrderedList(cards[0]["steps"]).values(), (std::vector<Value>{"first", "second"}));
  EXPECT_EQ(cards[1].get(), card("c"));
}

TEST_F(Pins, APinKeepsAnElementThatIsAssignedThroughItButNotOneThatItRemoves) {
  const Node numbers = ann.object["numbers"];
  numbers = Value::array({1, 2, 3});
  const Node second = numbers[1].pin();
  int removals = 0;
  const Handle watching = second.on_removed([&] { ++removals; });
  second = 20;
  numbers.insert(0, 0);
  second = 200;
  EXPECT_EQ(numbers.get(), Value::array({0, 1, 200, 3}));
  EXPECT_EQ(removals, 0);
  second.remove();
  second.remove();
  EXPECT_EQ(numbers.get(), Value::array({0, 1, 3}));
  EXPECT_FALSE(second.exists());
  EXPECT_EQ(removals, 1);
}

TEST_F(Pins, ARemovalIsReportedOnce) {
  const Node b = cards[1].pin();
  std::vector<std::string> removed;
  const Handle of_b = b.on_removed([&] { removed.emplace_back("b"); });
  const Handle of_c = cards[2].on_removed([&] { removed.emplace_back("c"); });
  const Handle of_title = cards[0]["title"].on_removed([&] { removed.emplace_back("title"); });
  remotely([](const Node& list) {
    list.erase(1);
    list.insert(1, card("other"));
    list.insert(0, card("first"));
  });
  cards[1]["title"].remove();
  cards.erase(2);
  const Handle late = b.on_removed([&] { removed.emplace_back("late"); });
  EXPECT_EQ(removed, (std::vector<std::string>{"b", "title", "late"}));
  EXPECT_EQ(b["title"].value_or("none"), "none");
  EXPECT_EQ(code_of([&] { b["title"] = "x"; }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { (void)cards[9].pin(); }), Code::kNotFound);
}

TEST_F(Pins, AnObserverHearsOfItsCardOnly) {
  std::vector<std::string> paths;
  const Handle watching = cards[1].pin().observe([&](const Changes& changes) {
    for (const Change& change : changes) paths.push_back(to_pointer(change.path));
  });
  ann.object.transact([&] {
    cards[1]["title"] = "b1";
    cards.insert(0, card("new"));
    cards[1]["title"] = "a1";
    cards[2]["notes"] = "b2";
  });
  remotely([](const Node& list) {
    list.erase(0, 2);
    list[0]["title"] = "b3";
    list[1]["title"] = "c1";
  });
  cards.erase(0);
  cards[0]["title"] = "c2";
  EXPECT_EQ(paths, (std::vector<std::string>{"/cards/1/title", "/cards/2/notes", "/cards/0/title",
                                             "/cards"}));
}

TEST_F(Pins, WithoutIdsAReplacedDocumentIsSearchedForEqualRecords) {
  const Node a = cards[0].pin();
  const Node b = cards[1].pin();
  ann.live->replace(doc_with({{"cards", Value::array({card("a2"), card("x"), card("b")})}}), "new");
  EXPECT_FALSE(a.exists());
  EXPECT_EQ(to_pointer(b.current_path().value()), "/cards/2");
}

TEST_F(Pins, ACardThatIsMadeAgainAfterARebuildIsNotReportedAsRemoved) {
  const Node b = cards[1].pin();
  std::vector<std::string> removed;
  const Handle of_b = b.on_removed([&] { removed.emplace_back("b"); });
  const Handle of_c = cards[2].on_removed([&] { removed.emplace_back("c"); });
  Handle remaking =
      ann.live->replace_and_remake(doc_with({{"cards", Value::array({card("a")})}}), "refused");
  cards.insert(0, card("b"));
  remaking.reset();
  EXPECT_EQ(to_pointer(b.current_path().value()), "/cards/0");
  EXPECT_EQ(removed, std::vector<std::string>{"c"});
}

TEST(PinsAtRandom, EachPinKeepsItsCardOrReportsItsRemoval) {
  test::for_each_seed(2, [&](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    test::Replica ann("ann", 1);
    test::Replica bob("bob", 2);
    ann.object["cards"] = Value::array();
    ship(ann, bob);
    struct Held {
      Node node;
      int number;
      int removals = 0;
      Handle watching = {};
    };
    std::list<Held> held;
    for (int step = 0; step < 150; ++step) {
      const Node list = (random() % 2 == 0 ? ann : bob).object["cards"];
      const std::size_t size = list.size();
      const auto edit = [&] {
        if (size > 0 && random() % 3 == 0) return list.erase(random() % size);
        list.insert(random() % (size + 1), {{"number", step}});
      };
      if (random() % 8 == 0) {
        code_of([&] {
          list.object().transact([&] {
            edit();
            throw Error(Code::kSchema, "no");
          });
        });
      } else {
        edit();
      }
      if (random() % 4 == 0) ship(ann, bob);
      if (random() % 4 == 0) ship(bob, ann);
      const Node cards = ann.object["cards"];
      if (cards.size() > 0 && random() % 3 == 0) {
        const Node pinned = cards[random() % cards.size()].pin();
        Held& one = held.emplace_back(Held{pinned, pinned["number"].as<int>()});
        one.watching = pinned.on_removed([&one] { ++one.removals; });
      }
      const Value::Array all = cards.get().items();
      for (const Held& one : held) {
        const bool is_there = std::ranges::count(all, Value{{"number", one.number}}) == 1;
        ASSERT_EQ(one.node["number"].value_or(-1), is_there ? one.number : -1);
        ASSERT_EQ(one.removals, is_there ? 0 : 1);
      }
    }
  });
}

}  // namespace
}  // namespace syncline
