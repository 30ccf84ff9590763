// Invalid UTF-8, text offsets, and the caches behind reads.
#include <gtest/gtest.h>

#include <random>

#include "object/initial.hpp"
#include "object_support.hpp"
#include "support/seeds.hpp"
#include "syncline/ordered_list.hpp"
#include "syncline/set.hpp"

namespace syncline {
namespace {

const std::string kInvalid = "a\xff\xed\xa0\x80";
const std::string kRepaired = "a\uFFFD\uFFFD";

TEST(InvalidUtf8, BecomesTheSameCharactersInEveryCopy) {
  test::Replica ann("ann", 1);
  test::Replica bob("bob", 2);
  const DataObject board = ann.object;
  const Value nested = Value::object({{kInvalid, Value::array({kInvalid})}});
  test::Transcript heard(board[kInvalid]);
  board[kInvalid] = kInvalid;
  board["nested"] = nested;
  board["list"].push_back(nested);
  board["typed"] = {{"$type", "value"}, {"value", nested}};
  Set(board["set"]).add(kInvalid);
  OrderedList(board["ordered"]).push_back(nested);
  const LiveText text = board["text"].text();
  text.insert(0, kInvalid);
  text.insert(1, kInvalid, nested);
  text.insert_embed(0, nested, nested);
  text.format(0, 2, Value::object({{kInvalid + "x", kInvalid}}));
  const LiveXml element = board.root(kInvalid).xml().insert_element(0, kInvalid, nested);
  element.set_attribute(kInvalid + "x", nested);
  element.insert_text(0, kInvalid);
  ship(ann, bob);

  EXPECT_EQ(board.get(), bob.object.get());
  EXPECT_EQ(text.delta(), bob.object["text"].text().delta());
  EXPECT_EQ(element.string(), bob.object.root(kRepaired).xml()[0].string());
  EXPECT_EQ(element.attributes(), bob.object.root(kRepaired).xml()[0].attributes());
  EXPECT_EQ(board[kRepaired], kRepaired);
  EXPECT_EQ(board.at("/typed/" + kInvalid + "/0"), kRepaired);
  EXPECT_TRUE(Set(bob.object["set"]).contains(kInvalid));
  EXPECT_TRUE(element.attribute(kInvalid + "x"));
  EXPECT_EQ(text.find(kInvalid), text.find(kRepaired));
  EXPECT_EQ(heard.calls.size(), 1U);
  element.remove_attribute(kInvalid);
  EXPECT_FALSE(element.attribute(kRepaired));
}

TEST(InvalidUtf8, IsRepairedInAnInitialValue) {
  crdt::Doc doc({.client = 1});
  object::fill_initial(doc, Value::object({{kInvalid, kInvalid}})).or_throw();
  EXPECT_EQ(object::open_root(doc, "data").to_json(), Value::object({{kRepaired, kRepaired}}));
}

TEST(TextOffsets, ConvertAtAndInsideCharacters) {
  const LiveText text = DataObject::local()["text"].text();
  text.insert(0, "aä😀z");
  text.insert_embed(4, {{"image", "x"}});
  std::vector<std::size_t> units;
  std::vector<std::size_t> bytes;
  for (std::size_t i = 0; i <= 12; ++i) units.push_back(text.to_utf16_offset(i));
  for (std::size_t i = 0; i <= 7; ++i) bytes.push_back(text.to_utf8_offset(i));
  EXPECT_EQ(units, (std::vector<std::size_t>{0, 1, 1, 2, 2, 2, 2, 4, 4, 4, 5, 6, 6}));
  EXPECT_EQ(bytes, (std::vector<std::size_t>{0, 1, 3, 3, 7, 10, 11, 11}));
  EXPECT_EQ(to_utf16_offset(kInvalid, 5), 3U);
}

TEST(PlainValues, AreReadAsTheyAreNow) {
  const DataObject board = DataObject::local();
  Value::Object large;
  for (int i = 0; i < 100; ++i) large.emplace_back(std::to_string(i), Value::array({i}));
  board["plain"] = {{"$type", "value"}, {"value", large}};
  for (int i = 0; i < 100; i += 7) {
    const Node number = board["plain"][std::to_string(i)][0];
    EXPECT_EQ(number, i);
    number = -i - 1;
    EXPECT_EQ(number, -i - 1);
  }
  EXPECT_EQ(board["plain"].size(), 100U);
  EXPECT_FALSE(board["plain"]["100"].exists());
  EXPECT_FALSE(board["plain"]["1"][1].exists());
}

/// Reads the order from the stored positions.
std::vector<std::string> stored_order(const Node& list) {
  std::vector<std::pair<std::string, std::string>> entries;
  for (const auto& [id, entry] : list.value_or(Value::object()).members())
    entries.emplace_back(entry["position"].string(), id);
  std::ranges::sort(entries);
  std::vector<std::string> ids;
  for (const auto& [position, id] : entries) ids.push_back(id);
  return ids;
}

TEST(OrderedLists, KeepTheStoredOrderUnderAnyWrite) {
  test::for_each_seed(2, [&](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    test::Replica ann("ann", 1);
    test::Replica bob("bob", 2);
    ann.object["lists"] = Value::array({Value::object(), Value::object()});
    ship(ann, bob);
    for (int step = 0; step < 150; ++step) {
      test::Replica& writer = random() % 5 == 0 ? bob : ann;
      const Node lists = writer.object["lists"];
      const Node node = lists[random() % 2];
      const OrderedList list(node);
      const std::size_t size = list.size();
      const std::uint64_t choice = size == 0 ? 0 : random() % 9;
      const std::string id = size == 0 ? "" : list.ids()[random() % size];
      if (choice < 3) list.insert(random() % (size + 1), {{"n", step}});
      if (choice == 3) list.move(id, random() % size);
      if (choice == 4) list.erase(id);
      if (choice == 5) list.at(id)["n"] = -step;
      if (choice == 6) node[id]["position"] = std::to_string(random() % 9 + 1);
      if (choice == 7) node[id].remove();
      if (choice == 8) {
        lists.push_back(Value::object());
        writer.object.at("/lists/0").remove();
      }
      ship(writer, &writer == &ann ? bob : ann);
      for (const Node& one : ann.object["lists"])
        ASSERT_EQ(OrderedList(one).ids(), stored_order(one));
    }
  });
}

}  // namespace
}  // namespace syncline
