// Rewriting a document, its ID map, and reapplying updates on the result.
#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

#include "crdt/inspect.hpp"
#include "crdt/reapply.hpp"
#include "crdt/rewrite.hpp"
#include "random_replica.hpp"
#include "support/document_check.hpp"
#include "support/seeds.hpp"

namespace syncline::crdt {
namespace {

const IdSet kNoMarks;

struct Rewritten {
  Rewritten(const Doc& from, ClientId client, const StateVector& kept = {})
      : doc({.client = client, .cleanup = false}) {
    IdMap::Runs runs;
    rewrite(from, doc, kept, [&](const IdRange& units, ID copy) {
      runs[units.client].push_back({units.clock, units.length, copy});
    });
    ids = IdMap(from.state_vector(), std::move(runs));
  }

  Doc doc;
  IdMap ids;
};

/// All roots that a Replica edits, with the text's formats.
Value content_of(Doc& doc) {
  Value::Array delta;
  for (const TextPart& part : Text(open(doc, "t", TypeKind::kText)).delta())
    delta.push_back(Value::array({to_json(part.content), part.attributes}));
  return Value::array({open(doc, "l", TypeKind::kArray).to_json(),
                       open(doc, "m", TypeKind::kMap).to_json(),
                       XmlFragment(open(doc, "x", TypeKind::kXmlFragment)).string(), delta});
}

/// Halves of surrogate pairs become U+FFFD on the wire, so documents are compared after it.
Value content_as_sent(const Doc& doc) {
  Doc copy({.client = 99, .cleanup = false});
  copy.apply_update_v1(doc.encode_state_as_update_v1()).value();
  return content_of(copy);
}

TEST(Rewrite, KeepsAllContentAndNoTombstone) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    Chance chance(seed);
    Replica replica(1, true);
    for (int step = 0; step < 150; ++step) replica.edit(chance);
    Doc hub({.client = 2, .cleanup = false});
    hub.apply_update_v1(replica.doc.encode_state_as_update_v1()).value();
    Rewritten compacted(hub, 3);
    EXPECT_EQ(content_of(compacted.doc), content_of(hub));
    EXPECT_EQ(compacted.doc.subdocs().size(), hub.subdocs().size());
    EXPECT_TRUE(compacted.doc.delete_set().empty());
    EXPECT_EQ(test::DocumentCheck::of(compacted.doc), "");
    EXPECT_EQ(IdMap::decode(compacted.ids.encode()).value(), compacted.ids);
  });
}

TEST(Rewrite, KeptStructsMergeWithACopyThatHasOnlyThem) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    Chance chance(seed);
    Replica author(chance.one_in(2) ? 1 : 10, true);
    for (int step = 0; step < 40; ++step) author.edit(chance);
    const Bytes fixed = author.doc.encode_state_as_update_v1();
    const StateVector kept = author.doc.state_vector();
    Replica user(5, true);
    user.doc.apply_update_v1(fixed).value();
    for (int step = 0; step < 80; ++step) (chance.one_in(4) ? author : user).edit(chance);
    Doc hub({.client = 2, .cleanup = false});
    // As in Yjs, a split after a lone surrogate changes the next character in the author's copy.
    // So the hub must get these structs as they were first sent.
    hub.apply_update_v1(fixed).value();
    for (const Replica* one : {&author, &user})
      hub.apply_update_v1(one->doc.encode_state_as_update_v1()).value();

    Rewritten compacted(hub, 3, kept);
    EXPECT_EQ(test::DocumentCheck::of(compacted.doc), "");
    EXPECT_EQ(content_of(compacted.doc), content_of(hub));
    EXPECT_TRUE(compacted.doc.state_vector().covers(kept));
    EXPECT_EQ(compacted.doc.state_vector().get(5), 0U);
    Doc page({.client = 6, .cleanup = false});
    page.apply_update_v1(fixed).value();
    page.apply_update_v1(compacted.doc.encode_state_as_update_v1(kept)).value();
    EXPECT_EQ(content_as_sent(page), content_as_sent(hub));
  });
}

TEST(Rewrite, ARemovedInsertionStillSplitsAKeptSurrogatePair) {
  Doc page({.client = 1});
  Text(open(page, "t", TypeKind::kText)).insert(0, "a😀b");
  const StateVector kept = page.state_vector();
  Doc hub({.client = 2});
  hub.apply_update_v1(page.encode_state_as_update_v1()).value();
  Text text(open(hub, "t", TypeKind::kText));
  text.insert(2, "x");
  text.remove(2, 1);

  const Rewritten once(hub, 3, kept);
  const Rewritten twice(once.doc, 4, kept);
  page.apply_update_v1(twice.doc.encode_state_as_update_v1(kept)).value();
  EXPECT_EQ(open(page, "t", TypeKind::kText).to_json(), Value("a\uFFFD\uFFFDb"));
  EXPECT_EQ(content_of(page), content_of(hub));
}

TEST(Rewrite, UsageEstimatesTheRewrittenSize) {
  Doc doc({.client = 4'000'000'000});
  Map data(open(doc, "data", TypeKind::kMap));
  Text text(open(doc, "t", TypeKind::kText));
  for (std::size_t n = 0; n < 2000; ++n) {
    data.set("row" + std::to_string(n % 100), shared(Value::object({{"x", n}, {"name", "row"}})));
    text.insert(n / 2, "ab");
    text.remove(n / 3, 1);
  }
  const Usage usage = usage_of(doc);
  const auto bytes =
      static_cast<double>(Rewritten(doc, 4'000'000'001).doc.encode_state_as_update_v1().size());
  EXPECT_NEAR(static_cast<double>(usage.content_bytes), bytes, bytes / 5);
  EXPECT_GT(usage.tombstone_bytes, 1900U * 40U);
}

TEST(IdMap, RejectsRunsThatAreOutOfBounds) {
  const Bytes valid{1, 9, 1, 5, 4, 1, 1, 3, 0, 0};
  EXPECT_EQ(IdMap::decode(valid).value().runs_in({5, 0, 3}),
            (std::vector<IdMap::Run>{{1, 2, {9, 0}}}));
  // Past the client's end, empty, an unknown target, and before clock 0.
  for (const auto& [at, byte] :
       {std::pair<std::size_t, std::uint8_t>{7, 4}, {7, 0}, {8, 1}, {9, 0x41}}) {
    Bytes invalid = valid;
    invalid[at] = byte;
    EXPECT_FALSE(IdMap::decode(invalid).ok()) << "byte " << at;
  }
  EXPECT_FALSE(IdMap::decode(ByteView(valid).first(9)).ok());
}

TEST(Reapplier, RepeatsRandomEditsOnceAcrossTwoCompactions) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    Chance chance(seed);
    Replica writer(1, true);
    writer.doc.use_hot_keys();
    Doc hub({.client = 2, .cleanup = false});
    std::vector<Bytes> queue;
    const Handle sending =
        writer.doc.on_update([&](const Bytes& update, Transaction&) { queue.push_back(update); });
    for (int step = 0; step < 120; ++step) writer.edit(chance);
    // The hub has some of the queue, whose acknowledgement was lost.
    const std::size_t received = chance.pick(queue.size());
    for (std::size_t i = 0; i < received; ++i) hub.apply_update_v1(queue[i]).value();
    queue.erase(queue.begin(),
                queue.begin() + static_cast<std::ptrdiff_t>(chance.pick(received + 1)));
    const Rewritten first(hub, 3);
    Rewritten second(first.doc, 4);
    const IdMap ids = first.ids.then(second.ids, 1000);

    Doc client({.client = 5, .cleanup = false});
    client.apply_update_v1(second.doc.encode_state_as_update_v1()).value();
    Reapplier reapplier(writer.doc, client, ids, 2000, kNoMarks, nullptr);
    for (const Bytes& update : queue)
      if (const Bytes again = reapplier.reapply(decode_update_v1(update).value()); !again.empty()) {
        EXPECT_FALSE(second.doc.apply_update_v1(again).value().pending);
      }
    const Value content = content_of(second.doc);
    const Value expected = content_as_sent(writer.doc);
    for (const std::size_t root : {0U, 2U})
      EXPECT_EQ(content.items()[root], expected.items()[root]);
    EXPECT_EQ(Map(open(second.doc, "m", TypeKind::kMap)).size(),
              expected.items()[1].members().size());
    EXPECT_EQ(Text(open(second.doc, "t", TypeKind::kText)).size(),
              Text(open(writer.doc, "t", TypeKind::kText)).size());
    IdSet all;
    const StateVector clocks = writer.doc.state_vector();
    for (const auto& [id, clock] : clocks.clocks()) all.add(id, 0, clock);
    EXPECT_TRUE(reapplier.lost(all).empty());

    // A second client with the same queue, as after a restored backup, adds nothing.
    Reapplier again(writer.doc, second.doc, ids, 2000, kNoMarks, nullptr);
    for (const Bytes& update : queue) (void)again.reapply(decode_update_v1(update).value());
    EXPECT_EQ(content_of(second.doc), content);
  });
}

TEST(Reapplier, KeepsFormatsAndReportsWritesWhosePlaceIsGone) {
  Doc writer({.client = 1});
  Map map(open(writer, "m", TypeKind::kMap));
  Text text(open(writer, "t", TypeKind::kText));
  Map gone(*map.set("gone", NewType{}));
  text.insert(0, "plain bold end");
  text.format(6, 4, Value::object({{"bold", true}})).or_throw();
  Doc hub({.client = 2, .cleanup = false});
  hub.apply_update_v1(writer.encode_state_as_update_v1()).value();
  Map(open(hub, "m", TypeKind::kMap)).remove("gone");

  const StateVector sent = writer.state_vector();
  gone.set("note", "keep me");
  text.insert(8, "😀");
  text.format(0, 8, Value::object({{"italic", true}})).or_throw();
  text.insert_embed(5, Value::object({{"image", "a.png"}})).or_throw();
  text.remove(1, 2);

  Rewritten compacted(hub, 3);
  Reapplier reapplier(writer, compacted.doc, compacted.ids, 1000, kNoMarks, nullptr);
  (void)reapplier.reapply(decode_update_v1(writer.encode_state_as_update_v1(sent)).value());
  EXPECT_EQ(content_of(compacted.doc).items()[3], content_of(writer).items()[3]);
  IdSet unsent;
  unsent.add(1, sent.get(1), clock_of(writer, 1) - sent.get(1));
  IdSet note;
  note.add(1, sent.get(1), 1);
  EXPECT_EQ(reapplier.lost(unsent), note);
}

}  // namespace
}  // namespace syncline::crdt
