#include <fstream>
#include <map>
#include <random>

#include "object_support.hpp"
#include "support/seeds.hpp"
#include "support/source_path.hpp"
#include "syncline/tree.hpp"

namespace syncline::test {
namespace {

std::string outline_of(const Tree& tree, Tree::Parent parent = std::nullopt) {
  std::string text;
  std::size_t index = 0;
  for (const std::string& id : tree.children(parent)) {
    EXPECT_EQ(tree.parent(id), parent);
    EXPECT_EQ(tree.index_of(id), index);
    text += (index++ > 0 ? "," : "") + id;
    if (!tree.children(id).empty()) text += "(" + outline_of(tree, id) + ")";
  }
  return text;
}

/// The outline that a new reader of the same entries finds.
std::string fresh_outline(const Node& nodes) {
  return outline_of(Tree(DataObject::local(Value::object({{"nodes", nodes.get()}}))["nodes"]));
}

TEST(NodeTree, ResolvesTheSharedCases) {
  std::stringstream text;
  text << std::ifstream(syncline::test::source_path("tests/conformance/trees.json")).rdbuf();
  const Value table = Value::parse(text.str());
  ASSERT_FALSE(table["cases"].items().empty());
  for (const Value& one : table["cases"].items()) {
    SCOPED_TRACE(one["name"].string());
    const DataObject object = DataObject::local(Value::object({{"nodes", Value::object()}}));
    const Tree tree(object["nodes"]);
    for (const auto& [id, position] : one["positions"].members()) {
      object["nodes"][id] = Value::object({{"position", position}, {"value", 0}});
      outline_of(tree);
    }
    EXPECT_EQ(outline_of(tree), one["tree"].string());
    EXPECT_EQ(fresh_outline(object["nodes"]), one["tree"].string());
  }
}

TEST(NodeTree, RejectsUnknownNodesCyclesAndOtherValues) {
  const DataObject object = DataObject::local(Value::object({{"title", "Plan"}}));
  const Tree tree(object["nodes"]);
  EXPECT_EQ(tree.size(), 0u);
  EXPECT_FALSE(object["nodes"].exists());
  const std::string column = tree.push_back(std::nullopt, {{"name", "To do"}});
  const std::string card = tree.insert(column, 0, {{"name", "Saw"}});
  const auto reason = [](const auto& call) -> std::string {
    try {
      call();
    } catch (const Error& error) {
      return std::string(error.reason());
    }
    return "none";
  };
  EXPECT_EQ(reason([&] { tree.move(column, card, 0); }), "cycle");
  EXPECT_EQ(reason([&] { tree.move(card, card, 0); }), "cycle");
  EXPECT_EQ(reason([&] { tree.move(card, column, 1); }), "not_found");
  EXPECT_EQ(reason([&] { tree.insert("none", 0, 1); }), "not_found");
  EXPECT_EQ(reason([&] { tree.at("none"); }), "not_found");
  EXPECT_EQ(reason([&] { Tree(object["title"]).size(); }), "schema");
  tree.erase(column);
  EXPECT_EQ(object["nodes"].size(), 0u);
}

TEST(NodeTree, ConcurrentEditsConvergeAndHideNoNode) {
  for_each_seed(1, [](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    Replica users[] = {Replica("alice", 1), Replica("bob", 2)};
    users[0].object["nodes"] = Value::object();
    ship(users[0], users[1]);
    for (int step = 0; step < 120; ++step) {
      const std::size_t who = random() % 2;
      const Node nodes = users[who].object["nodes"];
      const Tree tree(nodes);
      const std::vector<std::string> ids = nodes.keys();
      const auto any = [&] {
        const std::size_t at = random() % (ids.size() + 1);
        return at < ids.size() ? Tree::Parent(ids[at]) : std::nullopt;
      };
      const Tree::Parent node = any();
      const Tree::Parent parent = any();
      Tree::Parent above = parent;
      std::optional<std::string> held;
      while (above && above != node) above = held = tree.parent(*above);
      const std::uint64_t choice = random() % 16;
      if (!node || (choice < 3 && ids.size() < 8)) {
        tree.insert(parent, random() % (tree.children(parent).size() + 1), step);
      } else if (choice == 3) {
        tree.erase(*node);
      } else if (choice < 6) {
        ship(users[who], users[1 - who]);
      } else if (!above) {
        std::map<std::string, std::optional<std::string>> parents;
        for (const std::string& id : ids) parents[id] = tree.parent(id);
        parents[std::string(*node)] = parent;
        tree.move(*node, parent, 0);
        // A move changes the parent of no other node, also where it opens a cycle.
        for (const std::string& id : ids) ASSERT_EQ(tree.parent(id), parents[id]);
      }
      const std::string outline = outline_of(tree);
      ASSERT_EQ(outline, fresh_outline(nodes));
      for (const std::string& id : nodes.keys()) ASSERT_NE(outline.find(id), std::string::npos);
    }
    ship(users[0], users[1]);
    ship(users[1], users[0]);
    EXPECT_EQ(outline_of(Tree(users[0].object["nodes"])),
              outline_of(Tree(users[1].object["nodes"])));
  });
}

}  // namespace
}  // namespace syncline::test
