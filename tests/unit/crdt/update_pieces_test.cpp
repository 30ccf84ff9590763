// Updates split into pending pieces, and updates without their pending part.
#include <gtest/gtest.h>

#include "crdt/pending_structs.hpp"
#include "crdt/update_stream.hpp"
#include "random_replica.hpp"
#include "support/seeds.hpp"

namespace syncline::crdt {
namespace {

void expect_same_content(Doc& actual, Doc& expected) {
  EXPECT_EQ(actual.state_vector(), expected.state_vector());
  EXPECT_EQ(actual.delete_set(), expected.delete_set());
  for (const auto& [name, kind] : {std::pair{"t", TypeKind::kText},
                                   {"l", TypeKind::kArray},
                                   {"m", TypeKind::kMap},
                                   {"x", TypeKind::kXmlFragment}})
    EXPECT_EQ(open(actual, name, kind).to_json(), open(expected, name, kind).to_json()) << name;
}

/// Brings a document with the state `before` up to `source`, in pieces.
void expect_one_transaction(const Bytes& before, const Doc& source, std::size_t piece_bytes) {
  Doc whole({.client = 98, .cleanup = false});
  Doc pieced({.client = 99, .cleanup = false});
  ASSERT_TRUE(whole.apply_update_v1(before).ok());
  ASSERT_TRUE(pieced.apply_update_v1(before).ok());
  const Bytes missing = source.encode_state_as_update_v1(whole.state_vector());
  ASSERT_TRUE(whole.apply_update_v1(missing).ok());
  const std::vector<Bytes> pieces = split_into_pending_pieces(missing, piece_bytes).value();
  for (const Bytes& piece : pieces) {
    const Applied applied = pieced.apply_update_v1(piece, {}, Relay::kYes).value();
    if (&piece == &pieces.back()) break;
    ASSERT_TRUE(applied.update.empty()) << "a piece before the last changed the document";
  }
  EXPECT_FALSE(pieced.has_pending());
  expect_same_content(pieced, whole);
}

TEST(UpdatePieces, ChangeNothingUntilTheLastOneArrives) {
  test::for_each_seed(1, [](std::uint64_t seed) {
    Chance chance(seed);
    std::vector<std::unique_ptr<Replica>> replicas;
    for (ClientId client = 1; client <= 3; ++client)
      replicas.push_back(std::make_unique<Replica>(client * 1000, chance.one_in(2)));
    Bytes earlier;
    for (int round = 0; round < 80; ++round) {
      if (round == 30) earlier = replicas[0]->doc.encode_state_as_update_v1();
      Replica& one = *replicas[chance.pick(replicas.size())];
      one.edit(chance);
      Replica& other = *replicas[chance.pick(replicas.size())];
      if (!chance.one_in(3)) continue;
      ASSERT_TRUE(other.doc.apply_update_v1(one.doc.encode_state_as_update_v1()).ok());
    }
    for (const auto& replica : replicas)
      expect_one_transaction({0, 0}, replica->doc, 20 + chance.pick(400));
    expect_one_transaction(earlier, replicas[0]->doc, 20 + chance.pick(400));
  });
}

TEST(UpdatePieces, EveryEarlierStructDependsOnTheUpdate) {
  test::for_each_seed(1, [](std::uint64_t seed) {
    Chance chance(seed);
    Replica replica(1, true);
    for (int round = 0; round < 80; ++round) replica.edit(chance);
    const Bytes state = replica.doc.encode_state_as_update_v1();
    std::vector<Bytes> pieces = split_into_pending_pieces(state, 10 * state.size()).value();
    pieces.pop_back();
    for (const Bytes& piece : pieces) {
      const Update update = decode_update_v1(piece).value();
      for (const Struct& item : update.structs.at(1))
        EXPECT_TRUE(item.kind == StructKind::kSkip || item.origin || item.right_origin ||
                    item.holder);
    }
  });
}

TEST(UpdatePieces, ALargeRootMapIsSpreadOverAllPieces) {
  Doc doc({.client = 1});
  Map map(open(doc, "m", TypeKind::kMap));
  for (int i = 0; i < 100; ++i) map.set(std::to_string(i), Value(std::string(200, 'v')));
  const std::vector<Bytes> pieces =
      split_into_pending_pieces(doc.encode_state_as_update_v1(), 1000).value();
  for (const Bytes& piece : pieces) EXPECT_LE(piece.size(), 1000U);
  expect_one_transaction({0, 0}, doc, 1000);
}

TEST(UpdatePieces, SplitLongTextsAndListsButNoSingleValue) {
  Doc doc({.client = 1});
  Text text(open(doc, "t", TypeKind::kText));
  std::string faces;
  for (int i = 0; i < 2500; ++i) faces += "😀";
  text.insert(0, "x" + faces);
  std::vector<Input> numbers;
  for (int i = 0; i < 10'000; ++i) numbers.emplace_back(Value(i));
  ASSERT_TRUE(Array(open(doc, "l", TypeKind::kArray)).push(std::move(numbers)).ok());
  Map(open(doc, "m", TypeKind::kMap)).set("one value", Value(std::string(3000, 'y')));
  const Bytes state = doc.encode_state_as_update_v1();
  const std::vector<Bytes> pieces = split_into_pending_pieces(state, 1000).value();
  EXPECT_LT(pieces.size(), 3 * state.size() / 1000);
  EXPECT_EQ(std::ranges::count_if(pieces, [](const Bytes& piece) { return piece.size() > 1000; }),
            1);
  expect_one_transaction({0, 0}, doc, 1000);
}

TEST(DropPending, KeepsTheContentThatADocumentWithAGapShows) {
  test::for_each_seed(1, [](std::uint64_t seed) {
    Chance chance(seed);
    Replica author(1000, true);
    Doc reader({.client = 98, .cleanup = false});
    const Handle relay = author.doc.on_update([&](const Bytes& update, Transaction&) {
      if (chance.one_in(20)) return;
      ASSERT_TRUE(reader.apply_update_v1(update).ok());
    });
    for (int round = 0; round < 40; ++round) author.edit(chance);
    Update update = decode_update_v1(reader.encode_state_as_update_v1()).value();
    Doc imported({.client = 99, .cleanup = false});
    drop_pending(update, imported);
    EXPECT_FALSE(imported.apply_update_v1(encode_update_v1(update)).value().pending);
    expect_same_content(imported, reader);
  });
}

}  // namespace
}  // namespace syncline::crdt
