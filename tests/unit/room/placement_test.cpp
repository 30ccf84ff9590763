// Where structs may come to stand, whichever way they come.
#include "room/write/placement.hpp"

#include <gtest/gtest.h>

#include "room/creation.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

using crdt::ID;

constexpr std::size_t kMost = kTypeSteps;

crdt::NewType map() { return {.kind = crdt::TypeKind::kMap}; }
crdt::NewType list() { return {.kind = crdt::TypeKind::kArray}; }

/// Somebody whose lists stand in lists, each behind a sibling, so that its struct names no parent.
struct Nester {
  Nester() { updates.reserve(kMost + 1); }

  /// One more level.
  const Bytes& nest() {
    const Handle listening =
        doc.on_update([&](const Bytes& bytes, crdt::Transaction&) { updates.push_back(bytes); });
    doc.transact([&](crdt::Transaction&) {
      crdt::Array array(*innermost);
      EXPECT_TRUE(array.insert(0, {crdt::Input("sibling")}).ok());
      EXPECT_TRUE(array.insert(1, {crdt::Input(list())}).ok());
    });
    innermost = std::get<crdt::SharedType*>(crdt::Array(*innermost).get(1));
    return updates.back();
  }
  crdt::Update whole() const {
    return crdt::decode_update_v1(doc.encode_state_as_update_v1()).value();
  }

  crdt::Doc doc{{.client = 1}};
  crdt::SharedType* innermost = doc.root("list", crdt::TypeKind::kArray).value();
  std::vector<Bytes> updates;
};

TEST(Placement, ManyUpdatesNestNoDeeperThanOne) {
  Nester author;
  crdt::Doc doc({.client = 99});
  for (std::size_t level = 0; level < kMost; ++level) {
    const crdt::Update update = crdt::decode_update_v1(author.nest()).value();
    ASSERT_TRUE(check_placement(update, doc).ok()) << level;
    doc.apply(update);
  }
  EXPECT_TRUE(check_placement(author.whole(), crdt::Doc({})).ok());
  const crdt::Update deeper = crdt::decode_update_v1(author.nest()).value();
  const Result<void> refused = check_placement(deeper, doc);
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code(), Code::kMalformed);
  EXPECT_EQ(refused.error().reason(), "nested_too_deep");
  EXPECT_FALSE(check_placement(author.whole(), crdt::Doc({})).ok()) << "all at once";
  EXPECT_FALSE(check_placement(author.whole(), doc).ok()) << "with what is there already";
}

TEST(Placement, WhatStandsBesideOthersIsNoDeeper) {
  crdt::Doc author({.client = 1});
  crdt::Array array(*author.root("list", crdt::TypeKind::kArray).value());
  for (std::size_t i = 0; i < 2 * kMost; ++i) ASSERT_TRUE(array.push({crdt::Input(map())}).ok());
  const crdt::Update all = crdt::decode_update_v1(author.encode_state_as_update_v1()).value();
  EXPECT_TRUE(check_placement(all, crdt::Doc({})).ok());
}

crdt::Struct number(ID id, std::uint64_t length = 1) {
  crdt::Struct one{.id = id, .length = length, .kind = crdt::StructKind::kAny};
  one.set_values(std::vector<Value>(length, Value(1)));
  return one;
}

std::string refusal(std::vector<crdt::Struct> structs, const crdt::Doc& doc) {
  crdt::Update update;
  const crdt::ClientId client = structs.front().id.client;
  update.structs[client] = std::move(structs);
  const Result<void> result = check_placement(update, doc);
  return result.ok() ? "" : std::string(result.error().reason());
}

TEST(Placement, NothingStandsBetweenTwoLists) {
  crdt::Doc doc({.client = 1});
  ASSERT_TRUE(
      crdt::Array(**doc.root("one", crdt::TypeKind::kArray)).push({Value(1), Value(2)}).ok());
  ASSERT_TRUE(crdt::Array(**doc.root("two", crdt::TypeKind::kArray)).push({Value(3)}).ok());
  crdt::Struct one = number({2, 0});
  one.origin = ID{1, 0};
  one.right_origin = ID{1, 1};
  EXPECT_EQ(refusal({one}, doc), "");
  one.right_origin = ID{1, 2};
  EXPECT_EQ(refusal({one}, doc), "misplaced");
  crdt::Struct first = number({2, 0});
  first.set_root("two");
  one.id.clock = 1;
  one.right_origin = ID{2, 0};
  EXPECT_EQ(refusal({first, one}, doc), "misplaced") << "where the update itself has the other one";
}

/// Undoing among nested types makes Yjs name such.
TEST(Placement, AnyTwoUnitsOfAListWillDo) {
  crdt::Doc doc({.client = 1});
  ASSERT_TRUE(crdt::Array(**doc.root("one", crdt::TypeKind::kArray)).push({"a", "b", "c"}).ok());
  for (const crdt::Clock right : {0U, 1U}) {
    crdt::Struct one = number({2, 0});
    one.origin = ID{1, 2};
    one.right_origin = ID{1, right};
    EXPECT_EQ(refusal({one}, doc), "") << right;
    one.origin.reset();
    EXPECT_EQ(refusal({one}, doc), "") << right;
  }
}

TEST(Placement, FewStandBetweenUnitsThatNeverWereNeighbours) {
  crdt::Doc doc({.client = 1});
  crdt::Text(**doc.root("text", crdt::TypeKind::kText)).insert(0, std::string(10'000, 't'));
  const auto put = [&](std::uint64_t count) {
    std::vector<crdt::Struct> structs;
    for (crdt::Clock clock = 0; clock < count; ++clock) {
      structs.push_back(number({2, clock}));
      structs.back().origin = ID{1, 0};
      structs.back().right_origin = ID{1, clock + 2};
    }
    return refusal(std::move(structs), doc);
  };
  EXPECT_EQ(put(1000), "");
  EXPECT_EQ(put(9000), "misplaced") << "each is compared with all before it";
}

TEST(Placement, NothingStandsBetweenTwoKeys) {
  crdt::Doc doc({.client = 1});
  crdt::Map map(**doc.root("data", crdt::TypeKind::kMap));
  map.set("a", Value(1));
  map.set("b", Value(1));
  crdt::Struct one = number({2, 0});
  one.origin = ID{1, 0};
  one.right_origin = ID{1, 1};
  EXPECT_EQ(refusal({one}, doc), "misplaced");
}

TEST(Placement, NothingStandsBeforeAValueOfItsKey) {
  crdt::Doc doc({.client = 1});
  crdt::Map(**doc.root("data", crdt::TypeKind::kMap)).set("a", Value(1));
  crdt::Struct one = number({2, 0});
  one.right_origin = ID{1, 0};
  EXPECT_EQ(refusal({one}, doc), "misplaced");
  std::swap(one.origin, one.right_origin);
  EXPECT_EQ(refusal({one}, doc), "");
}

TEST(Placement, WhatIsKnownInPartStandsWhereItStands) {
  Nester author;
  for (std::size_t level = 0; level < kMost; ++level) author.nest();
  ASSERT_TRUE(crdt::Array(*author.innermost).push({Value(1)}).ok());
  const crdt::Clock next = author.doc.state_vector().get(1);
  crdt::Struct known = number({1, next - 1}, 2);
  known.set_root("list");
  crdt::Struct type{.id = {1, next + 1}, .length = 1, .kind = crdt::StructKind::kType};
  type.origin = ID{1, next};
  EXPECT_EQ(refusal({known, type}, author.doc), "nested_too_deep");
}

TEST(Placement, AnObjectDoesNotBeginTooDeepEither) {
  Nester author;
  for (std::size_t level = 0; level < kMost; ++level) author.nest();
  bus::Create request{.url = "comm://example.org/board",
                      .access = "open",
                      .state = author.doc.encode_state_as_update_v1()};
  EXPECT_TRUE(judge_creation(request, "hyperty://example.org/alice", nullptr).ok());
  author.nest();
  request.state = author.doc.encode_state_as_update_v1();
  const auto refused = judge_creation(request, "hyperty://example.org/alice", nullptr);
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().reason(), "nested_too_deep");
}

}  // namespace
}  // namespace syncline::room
