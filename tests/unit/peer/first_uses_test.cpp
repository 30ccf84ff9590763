// Peers that use a collection or a text for the first time create the same container.
#include <fstream>
#include <sstream>

#include "crdt/derived_containers.hpp"
#include "support/source_path.hpp"
#include "syncline/counter.hpp"
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

using PeerFirstUses = PeersFixture;

TEST(DerivedContainers, HaveTheIdsOfTheSharedTable) {
  std::stringstream text;
  text << std::ifstream(source_path("tests/conformance/derived_ids.json")).rdbuf();
  const Value table = Value::parse(text.str());
  const std::map<std::string, crdt::TypeKind> kinds{{"map", crdt::TypeKind::kMap},
                                                    {"text", crdt::TypeKind::kText},
                                                    {"xml", crdt::TypeKind::kXmlFragment}};
  ASSERT_FALSE(table["cases"].items().empty());
  for (const Value& example : table["cases"].items()) {
    crdt::Doc doc({.client = 7});
    crdt::SharedType* map = doc.root("data", crdt::TypeKind::kMap).value();
    if (example.find("nested") != nullptr) map = crdt::Map(*map).set("inner", crdt::NewType());
    const std::string& key = example["key"].string();
    for (const Value& value : example["values"].items()) crdt::Map(*map).set(key, value);
    if (example.find("deleted") != nullptr) crdt::Map(*map).remove(key);
    EXPECT_EQ(crdt::create_derived(*map, key, kinds.at(example["kind"].string()))->id().client,
              example["client"].as<std::uint64_t>());
  }
}

TEST(DerivedContainers, LeaveAnIdThatIsInUse) {
  crdt::Doc doc({.client = 7});
  crdt::SharedType& root = *doc.root("data", crdt::TypeKind::kMap).value();
  const crdt::ClientId client = crdt::derived_client_id(root, "votes", crdt::TypeKind::kMap);
  doc.apply_update_v1(update_setting("title", "Plan", client)).value();
  EXPECT_EQ(crdt::create_derived(root, "votes", crdt::TypeKind::kMap), nullptr);
  EXPECT_EQ(root.to_json(), Value::object({{"title", "Plan"}}));
}

TEST_F(PeerFirstUses, MergeAfterARebaseOfTheQueue) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  const DataObject ours = alice.subscribe(url);
  const DataObject theirs = bob.subscribe(url);
  isolate(bob);
  Counter(theirs["votes"]).add(1);
  theirs["title"].text().insert(0, "Our ");

  // This map reaches Alice's room first, so her client's yields, and its later edits are reapplied.
  alice.client().calls().edit(url, {}, {{"set", "/labels", Value::object({{"a", 1}})}},
                              [](const auto&) {});
  ours["labels"] = Value::object({{"b", 2}});
  Counter(ours["votes"]).add(2);
  ours["title"].text().erase(1, 1);
  ours["title"].text().insert(3, "!");
  world.run_for(1s);
  settle();
  EXPECT_EQ(ours["labels"].get(), Value::object({{"a", 1}, {"b", 2}}));
  EXPECT_EQ(Counter(ours["votes"]).value(), 3);
  EXPECT_EQ(ours["title"].get(), Value("Our Pan!"));
  EXPECT_EQ(theirs.get(), ours.get());
}

TEST_F(PeerFirstUses, MergeIfTheContainerArrivesWhileItIsQueued) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  const DataObject ours = alice.subscribe(url);
  const DataObject theirs = bob.subscribe(url);
  // The client backs off while the disk is full.
  alice.disk.set_full(true);
  ours["labels"] = Value::object({{"b", 2}});
  Counter(ours["votes"]).add(2);
  ours["title"].text().insert(4, "!");
  world.run_for(60s);
  alice.disk.set_full(false);
  theirs["labels"] = Value::object({{"a", 1}});
  Counter(theirs["votes"]).add(1);
  theirs["title"].text().insert(0, "Our ");
  world.run_for(60s);
  EXPECT_EQ(ours["labels"].get(), Value::object({{"a", 1}, {"b", 2}}));
  EXPECT_EQ(Counter(ours["votes"]).value(), 3);
  EXPECT_EQ(ours["title"].get(), Value("Our Plan!"));
  EXPECT_EQ(theirs.get(), ours.get());
}

}  // namespace
}  // namespace syncline::test
