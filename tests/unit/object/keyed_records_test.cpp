// KeyIndex against a walk of the whole object.
#include "object/resume/keyed_records.hpp"

#include <random>
#include <set>

#include "object_support.hpp"

namespace syncline::test {
namespace {

std::multiset<std::string> places_of(std::span<const object::ListedElement> elements) {
  std::multiset<std::string> places;
  for (const object::ListedElement& one : elements)
    places.insert(to_pointer(one.list->path()) + "/" + std::to_string(one.index));
  return places;
}

TEST(KeyIndex, FindsWhatAWalkFindsAfterEveryEdit) {
  for (std::uint32_t seed = 0; seed < 20; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937 random(seed);
    Replica alice("alice", 1);
    alice.object["rows"] = Value::array();
    alice.object["inner"] = {{"rows", Value::array()}};
    for (int step = 0; step < 100; ++step) {
      const Node rows = random() % 2 == 0 ? alice.object["rows"] : alice.object["inner"]["rows"];
      const Value record = {{"id", random() % 5}};
      const std::size_t index = random() % (rows.size() + 1);
      if (index == rows.size() || random() % 3 == 0) {
        rows.insert(index, record);
      } else if (random() % 2 == 0) {
        rows.erase(index);
      } else {
        rows[index]["id"] = record["id"];
      }
      // These are no elements of a list in this root.
      alice.object["member"] = record;
      alice.object.root("other").push_back(record);
      crdt::SharedType& root = object::open_root(alice.live->doc(), "data");
      const std::string identity = "id:" + std::to_string(random() % 5);
      ASSERT_EQ(places_of(alice.live->resume_memory().keys.find(root, identity)),
                places_of(object::ElementIndex(root).find(identity)));
    }
  }
}

TEST(KeyIndex, FindsPlainValuesAsYjsProgramsWriteThem) {
  crdt::Doc doc({.client = 1});
  crdt::SharedType& rows = object::open_root(doc, "rows", crdt::TypeKind::kArray);
  for (const int id : {6, 7, 8})
    crdt::Array(rows).push({crdt::Input(Value{{"id", id}})}).or_throw();
  EXPECT_EQ(places_of(object::KeyIndex().find(rows, "id:7")), std::multiset<std::string>{"/1"});
}

}  // namespace
}  // namespace syncline::test
