// is_unchanged() beside a comparison of the JSON forms.
#include "crdt/unchanged.hpp"

#include <gtest/gtest.h>

#include "crdt/copy.hpp"
#include "random_replica.hpp"
#include "support/seeds.hpp"

namespace syncline::crdt {
namespace {

TEST(Unchanged, NeverHoldsForOtherContent) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
    Chance chance(seed);
    Replica replica(1, chance.one_in(2));
    for (int step = 0; step < 200; ++step) {
      const std::unique_ptr<Doc> before = copy_of(replica.doc, {.client = 2});
      for (std::size_t edits = chance.pick(4); edits > 0; --edits) replica.edit(chance);
      for (const auto& [name, kind] : replica.doc.roots()) {
        const SharedType& from = open(*before, name, kind);
        const SharedType& to = open(replica.doc, name, kind);
        ASSERT_EQ(is_unchanged(from, to), is_unchanged(to, from));
        ASSERT_TRUE(!is_unchanged(from, to) || from.to_json() == to.to_json());
      }
    }
  });
}

/// Writes one record, always under the same IDs.
struct DocWithRecord {
  DocWithRecord(const std::string& key, const Value& value, const std::string& notes) {
    const NewType record{
        .kind = TypeKind::kMap,
        .entries = {{key, value}, {"notes", NewType{.kind = TypeKind::kText, .text = notes}}}};
    EXPECT_TRUE(Array(list).insert(0, {record}).ok());
  }

  Doc doc{{.client = 1}};
  SharedType& list = open(doc, "l", TypeKind::kArray);
};

TEST(Unchanged, ComparesTheContentUnderEqualIds) {
  const DocWithRecord one("id", 1, "abc");
  EXPECT_TRUE(is_unchanged(one.list, DocWithRecord("id", 1, "abc").list));
  EXPECT_FALSE(is_unchanged(one.list, DocWithRecord("key", 1, "abc").list));
  EXPECT_FALSE(is_unchanged(one.list, DocWithRecord("id", 2, "abc").list));
  EXPECT_FALSE(is_unchanged(one.list, DocWithRecord("id", 1, "abd").list));
}

TEST(Unchanged, IgnoresDeletedItemsButNotFormats) {
  Doc doc({.client = 1});
  Text text(open(doc, "t", TypeKind::kText));
  text.insert(0, "abc");
  const std::unique_ptr<Doc> before = copy_of(doc, {.client = 2});
  text.insert(0, "x");
  text.remove(0, 1);
  EXPECT_TRUE(is_unchanged(open(*before, "t", TypeKind::kText), text.type()));
  ASSERT_TRUE(text.format(0, 3, Value::object({{"bold", true}})).ok());
  EXPECT_FALSE(is_unchanged(open(*before, "t", TypeKind::kText), text.type()));
}

}  // namespace
}  // namespace syncline::crdt
