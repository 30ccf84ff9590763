// Decoded structs: their packed content, and reading updates without keeping them.
#include <gtest/gtest.h>

#include <random>

#include "crdt/doc.hpp"
#include "crdt/memory_estimate.hpp"
#include "crdt/update_stream.hpp"
#include "crdt/wire.hpp"

namespace syncline::crdt {
namespace {

void add_table_rows(Doc& doc, int count) {
  Array rows(*doc.root("rows", TypeKind::kArray).value());
  for (int i = 0; i < count; ++i) {
    const Value row = Value::object({{"id", i}, {"name", "row é " + std::to_string(i)}});
    ASSERT_TRUE(rows.push({shared(row)}).ok());
  }
}

TEST(Struct, KeepsNamesAndContentOfAnySize) {
  for (const std::size_t size : {0U, 1U, 5U, 6U, 7U, 20U, 21U, 127U, 128U, 20'000U}) {
    const std::string root(size, 'r');
    const std::string key(size, 'k');
    const std::string text(size, 't');
    Struct item;
    item.set_text(text);
    EXPECT_FALSE(item.root() || item.key());
    item.set_key(key);
    item.set_root(root);
    const Struct copy = item;
    item.set_root(std::nullopt);
    EXPECT_EQ(copy.root(), root);
    EXPECT_EQ(copy.key(), key);
    EXPECT_EQ(copy.text(), text);
    EXPECT_FALSE(item.root());
    EXPECT_EQ(item.key(), key);
    EXPECT_EQ(item.text(), text);
  }
}

TEST(Struct, ValuesAreCutAtTheirBoundaries) {
  Struct item{.id = {1, 0}, .length = 4, .kind = StructKind::kAny};
  item.set_values({1, Value::array({2, "two"}), "three", 4.5});
  wire::drop_front(item, 1);
  wire::drop_back(item, 1);
  EXPECT_EQ(Value(item.content().values), Value::array({Value::array({2, "two"}), "three"}));
  EXPECT_EQ(item.origin, (ID{1, 0}));
}

TEST(Struct, OnlyValuesThatWouldBeWrittenTheSameAreCopiedUnread) {
  encoding::Writer sample;
  sample.any(Value::object({{"a", Value::array({0, -0.0, 64, 1.5, 0.1, 3e9, true, nullptr})},
                            {"b", "é"},
                            {"c", Value::Binary{1}},
                            {"d", Value::BigInt{1}}}));
  ASSERT_TRUE(encoding::Reader(sample.bytes()).skip_canonical_any());
  std::mt19937 random(1);
  for (int round = 0; round < 20'000; ++round) {
    Bytes bytes(sample.bytes().begin(), sample.bytes().end());
    for (int i = 0; i <= round % 2; ++i)
      bytes[random() % bytes.size()] = static_cast<std::uint8_t>(random() % 4 == 0 ? 0 : random());
    encoding::Reader full(bytes);
    encoding::Writer rewritten;
    rewritten.any(full.any());
    const bool same = !full.failed() && std::ranges::equal(rewritten.bytes(), full.since(0));
    encoding::Reader skipping(bytes);
    ASSERT_EQ(skipping.skip_canonical_any(), same) << "round " << round;
    ASSERT_EQ(skipping.position(), same ? full.position() : 0) << "round " << round;
    ASSERT_FALSE(skipping.failed());
  }
}

TEST(Struct, ValuesInAnotherEncodingAreRewritten) {
  // The values 7, 1 as a float32, and 8 in the root "a".
  const Bytes odd{1, 1, 5, 0, 8, 1, 1, 'a', 3, 125, 7, 124, 0x3f, 0x80, 0, 0, 125, 8, 0};
  const Bytes usual{1, 1, 5, 0, 8, 1, 1, 'a', 3, 125, 7, 125, 1, 125, 8, 0};
  EXPECT_EQ(encode_update_v1(decode_update_v1(odd).value()), usual);
  Doc doc({.client = 1});
  ASSERT_TRUE(doc.apply_update_v1(odd).ok());
  EXPECT_EQ(doc.encode_state_as_update_v1(), usual);
}

TEST(UpdateOutline, HasTheClocksDeletionsAndSizeOfAnUpdate) {
  Doc doc({.client = 1});
  add_table_rows(doc, 20);
  ASSERT_TRUE(Array(*doc.find_root("rows")).remove(3, 1).ok());
  const Bytes bytes = doc.encode_state_as_update_v1();
  const Update whole = decode_update_v1(bytes).value();

  const UpdateOutline outline = outline_update_v1(bytes, {}).value();
  EXPECT_EQ(outline.update.structs.at(1).size(), 1U);
  EXPECT_EQ(state_vector_of(outline.update), doc.state_vector());
  EXPECT_EQ(outline.update.deletes, whole.deletes);
  EXPECT_EQ(outline.bytes_added, bytes_added(whole));
  EXPECT_EQ(outline_update_v1(bytes, doc.state_vector())->bytes_added, 0U);

  const ByteView cut = ByteView(bytes).first(bytes.size() / 2);
  EXPECT_EQ(outline_update_v1(cut, {}).error().message(), decode_update_v1(cut).error().message());
}

TEST(StoredState, EncodesTheSameUpdateBeforeAndAfterMaterializing) {
  Doc doc({.client = 1});
  add_table_rows(doc, 20);
  Map settings(*doc.root("settings", TypeKind::kMap).value());
  for (int i = 0; i < 6; ++i) settings.set(i % 2 == 0 ? "x" : "y", Value(i));
  Text notes(*doc.root("notes", TypeKind::kText).value());
  notes.insert(0, "bold 😀", Value::object({{"bold", true}}));
  notes.remove(1, 2);

  Doc loaded({.client = 2});
  ASSERT_TRUE(loaded.load_stored_state(doc.encode_stored_state()).ok());
  const Bytes converted = loaded.encode_state_as_update_v1();
  EXPECT_EQ(converted, doc.encode_state_as_update_v1());
  EXPECT_GT(loaded.bytes(), 0U);  // Materializes it.
  EXPECT_EQ(loaded.encode_state_as_update_v1(), converted);
}

}  // namespace
}  // namespace syncline::crdt
