// Code that a C++ programmer writes without reading the manual. It must not include described.hpp.
#include <array>
#include <list>
#include <map>
#include <set>
#include <unordered_map>

#include "object_support.hpp"
#include "syncline/nlohmann_json.hpp"
#include "syncline/observer.hpp"
#include "syncline/set.hpp"

namespace syncline::test {
namespace {

static_assert(std::ranges::input_range<Node>);
static_assert(!std::is_constructible_v<Value, std::vector<char>>);
static_assert(!std::is_constructible_v<Value, std::u16string>);
static_assert(!std::is_constructible_v<Value, std::map<int, int>>);

TEST(Everyday, LoopsOverListsAndMaps) {
  const DataObject board = DataObject::local({{"list", {1, 2, 3}}, {"map", {{"b", 2}, {"a", 1}}}});
  for (auto& element : board["list"]) element = element.as<int>() * 10;
  EXPECT_EQ(board["list"], Value::array({10, 20, 30}));
  EXPECT_EQ(std::ranges::count_if(board["list"], [](const Node& n) { return n == 20; }), 1);
  std::string seen;
  for (const auto& [key, node] : board["map"].items()) seen += key + node.get().to_json();
  for (const auto& [key, node] : board.items()) seen += key;
  EXPECT_EQ(seen, "a1b2listmap");
  EXPECT_EQ(message_of([&] { board["map"].begin(); }),
            "/map is a map, not a list: iterate over its items()");
  EXPECT_EQ(code_of([&] { board["none"].begin(); }), Code::kNotFound);
}

TEST(Everyday, ComparesAndPrintsNodes) {
  const DataObject board = DataObject::local({{"a", 1}, {"b", 1}, {"s", "x"}, {"null", nullptr}});
  EXPECT_TRUE(board["a"] == 1 && 1 == board["a"] && board["a"] != 2 && board["a"] != "1");
  EXPECT_TRUE(board["s"] == "x" && board["s"] == std::string("x"));
  EXPECT_TRUE(board["a"] == board["b"] && board["a"] != board["s"]);
  EXPECT_TRUE(board["null"] == nullptr && board["none"] != nullptr);
  std::ostringstream out;
  out << board["s"] << board["none"];
  EXPECT_EQ(out.str(), "\"x\"undefined");
}

TEST(Everyday, IndexesValues) {
  Value plan = Value::parse(R"({"steps":[{"title":"saw"}]})");
  EXPECT_EQ(plan["steps"][0]["title"], "saw");
  plan["steps"][0]["title"] = "paint";
  EXPECT_EQ(std::as_const(plan)[std::string("steps")][std::size_t{0}]["title"].string(), "paint");
  const Value& kept = Value(plan)["steps"][0];
  EXPECT_EQ(kept["title"], "paint");
  EXPECT_EQ(code_of([&] { plan["none"]; }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { plan["steps"][-1]; }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { plan["steps"][1]; }), Code::kNotFound);
  EXPECT_EQ(code_of([&] { plan[0]; }), Code::kSchema);
}

TEST(Everyday, AssignsAndReadsContainers) {
  using Scores = std::map<std::string, std::vector<int>>;
  using Sparse = std::vector<std::optional<double>>;
  const Scores scores{{"ann", {1, 2}}, {"ben", {}}};
  const DataObject board = DataObject::local({{"scores", scores}});
  board["tags"] = std::set<std::string>{"b", "a"};
  board["at"] = std::array{1.5, 2.0};
  board["flags"] = std::vector<bool>{true, false};
  board["sparse"] = Sparse{1, std::nullopt};
  board["rows"].push_back(std::list<int>{4});
  board["maybe"] = std::optional<int>(3);
  EXPECT_EQ(board.get(), Value::parse(R"({"scores":{"ann":[1,2],"ben":[]},"tags":["a","b"],
      "at":[1.5,2],"flags":[true,false],"sparse":[1,null],"rows":[[4]],"maybe":3})"));
  EXPECT_EQ(board["scores"].as<Scores>(), scores);
  EXPECT_EQ((board["at"].as<std::array<double, 2>>()), (std::array{1.5, 2.0}));
  EXPECT_EQ(board["tags"].as<std::set<std::string>>().size(), 2u);
  EXPECT_EQ(board["sparse"].as<Sparse>(), (Sparse{1, std::nullopt}));
  EXPECT_EQ((board.get()["scores"].as<std::unordered_map<std::string, Value>>().size()), 2u);
  board["maybe"] = std::optional<int>();
  EXPECT_FALSE(board["maybe"].exists());
}

TEST(Everyday, AssigningAContainerKeepsConcurrentChangesToOtherParts) {
  using Names = std::vector<std::string>;
  Replica alice("alice", 1);
  Replica bob("bob", 2);
  alice.object["names"] = Names{"a", "b", "c"};
  alice.object["votes"] = std::map<std::string, int>{{"x", 1}, {"y", 1}, {"z", 1}};
  ship(alice, bob);
  alice.object["names"] = Names{"a", "c"};
  alice.object["votes"] = std::map<std::string, int>{{"x", 2}, {"y", 1}};
  EXPECT_EQ(alice.syncer.updates.size(), 2u);
  bob.object["names"].push_back("d");
  bob.object["votes"]["y"] = 5;
  ship(alice, bob);
  EXPECT_EQ(bob.object.get(), Value::parse(R"({"names":["a","c","d"],"votes":{"x":2,"y":5}})"));
}

TEST(Everyday, AWrongTypeNamesThePathAndBothTypes) {
  const DataObject board = DataObject::local({{"n", 1}, {"rows", {{"a", {1, "two"}}}}});
  EXPECT_EQ(message_of([&] { board["n"].as<std::string>(); }),
            "/n: expected a string, found the number 1");
  EXPECT_EQ(message_of([&] { board["rows"].as<std::map<std::string, std::vector<int>>>(); }),
            "/rows/a/1: expected an integer, found the string \"two\"");
  EXPECT_EQ(message_of([&] { board["n"].items(); }), "/n is a number, not a map: it has no keys");
  EXPECT_EQ(message_of([&] { Set(board["n"]).size(); }), "/n is a number, not a set");
  EXPECT_EQ(message_of([&] { board["n"].get().items(); }), "expected an array, found the number 1");
  EXPECT_EQ(code_of([&] { board["rows"]["a"].as<std::array<int, 3>>(); }), Code::kSchema);
  EXPECT_EQ(code_of([] { Value(1).set("a", 1); }), Code::kSchema);
}

TEST(Everyday, AnEmptyDataObjectThrowsUntilItIsAssigned) {
  DataObject board;
  EXPECT_FALSE(board);
  EXPECT_EQ(code_of([&] { board["a"] = 1; }), Code::kUnavailable);
  EXPECT_EQ(code_of([&] { board.url(); }), Code::kUnavailable);
  board = DataObject::local();
  board["a"] = 1;
  EXPECT_TRUE(board && board["a"] == 1);
}

TEST(Everyday, ConvertsNlohmannJson) {
  const auto json = nlohmann::ordered_json::parse(
      R"({"z":1,"a":[true,null,1.5,"é",{}],"big":9007199254740993,"below":-3})");
  const DataObject board = DataObject::local();
  board["plan"] = json;
  EXPECT_EQ(board["plan"]["big"].as<std::int64_t>(), 9007199254740993);
  EXPECT_EQ(board["plan"].as<nlohmann::ordered_json>().dump(), json.dump());
  const nlohmann::json copy = board.get();
  EXPECT_EQ(copy["plan"]["a"][2], 1.5);
  EXPECT_EQ(copy.get<Value>(), board.get());
  EXPECT_EQ(to_value(nlohmann::json::binary({1, 2})), Value(Value::Binary{1, 2}));
}

TEST(Everyday, AReleasedHandleKeepsItsCallback) {
  const DataObject board = DataObject::local();
  int errors = 0;
  board.on_observer_error([&](const std::exception_ptr&) { ++errors; }).release();
  board.observe([](const Changes&) { throw 1; }).release();
  Observer collector([](const Reports&) {});
  collector.observe(board).release();
  board["a"] = 1;
  EXPECT_EQ(errors, 1);
  EXPECT_TRUE(collector.deliver());
}

}  // namespace
}  // namespace syncline::test
