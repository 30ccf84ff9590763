// Documents as they are stored, and asleep until somebody asks for more than their texts.
#include "crdt/stored_state.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "crdt/footprint.hpp"
#include "encoding/base64.hpp"
#include "random_replica.hpp"
#include "support/document_check.hpp"
#include "support/seeds.hpp"

namespace syncline::crdt {
namespace {

Text shared_text(Doc& doc) { return Text(open(doc, "t", TypeKind::kText)); }

bool asleep(Doc& doc) { return as_it_is(open(doc, "t", TypeKind::kText)).engine.asleep != nullptr; }

/// Its text is "Gandalf the Grey", the last word struck out by somebody else.
Bytes some_stored() {
  Doc doc({.client = 5});
  Text text = shared_text(doc);
  text.insert(0, "Gandalf the Gray");
  text.remove(14, 1);
  text.insert(14, "e");
  Map(open(doc, "m", TypeKind::kMap)).set("k", Value(7));
  return doc.encode_stored_state();
}

/// What a document shows, and hands on, is what the one it was stored from does.
void expect_same(Doc& loaded, Doc& stored) {
  EXPECT_EQ(loaded.encode_state_as_update_v2(), stored.encode_state_as_update_v2());
  EXPECT_EQ(loaded.encode_state_as_update_v1(), stored.encode_state_as_update_v1());
  EXPECT_EQ(loaded.state_vector(), stored.state_vector());
  EXPECT_EQ(loaded.delete_set(), stored.delete_set());
  EXPECT_EQ(loaded.has_pending_structs(), stored.has_pending_structs());
  EXPECT_EQ(loaded.has_pending_deletes(), stored.has_pending_deletes());
  EXPECT_EQ(loaded.subdocs().size(), stored.subdocs().size());
  for (const auto& [name, kind] : stored.roots()) {
    EXPECT_EQ(open(loaded, name, kind).to_json(), stored.find_root(name)->to_json());
  }
  EXPECT_EQ(loaded.encode_stored_state(), stored.encode_stored_state());
  EXPECT_EQ(test::DocumentCheck::of(loaded), "");
}

TEST(StoredState, LoadsToTheSameDocument) {
  test::for_each_seed(2, [](std::uint64_t seed) {
    SCOPED_TRACE("SYNCLINE_SEED=" + std::to_string(seed));
    Chance chance(seed);
    const bool gc = !chance.one_in(4);
    std::vector<std::unique_ptr<Replica>> replicas;
    for (std::size_t i = 0, count = 1 + chance.pick(3); i < count; ++i) {
      replicas.push_back(std::make_unique<Replica>(1 + chance.pick(3) * 1000 + i, gc));
    }
    // Of somebody's changes some are lost, so that others wait for them.
    Doc heard({.client = 50, .gc = gc, .cleanup = false});
    std::vector<Handle> listening;
    for (const auto& replica : replicas) {
      listening.push_back(replica->doc.on_update([&](const Bytes& update, Transaction&) {
        if (chance.one_in(40)) return;
        EXPECT_TRUE(heard.apply_update_v1(update).ok());
      }));
    }
    for (std::size_t steps = chance.pick(80); steps > 0; --steps) {
      Replica& replica = *replicas[chance.pick(replicas.size())];
      replica.edit(chance);
      if (chance.one_in(3)) {
        Replica& other = *replicas[chance.pick(replicas.size())];
        const Bytes missing = replica.doc.encode_state_as_update_v1(other.doc.state_vector());
        ASSERT_TRUE(other.doc.apply_update_v1(missing).ok());
      }
    }
    for (Doc* doc : {&heard, &replicas[0]->doc}) {
      // A document that was loaded once: joining runs and collecting are over.
      Doc settled({.client = 60, .gc = gc, .cleanup = false});
      ASSERT_TRUE(settled.apply_update_v2(doc->encode_state_as_update_v2()).ok());
      Doc loaded({.client = 70, .gc = gc});
      ASSERT_TRUE(loaded.load_stored_state(settled.encode_stored_state()).ok());
      EXPECT_EQ(loaded.state_vector(), settled.state_vector());
      EXPECT_EQ(shared_text(loaded).string(), shared_text(settled).string());
      EXPECT_EQ(shared_text(loaded).size(), shared_text(settled).size());
      EXPECT_TRUE(asleep(loaded));
      expect_same(loaded, settled);
      // From the document itself, the same comes.
      Doc directly({.client = 70, .gc = gc});
      ASSERT_TRUE(directly.load_stored_state(doc->encode_stored_state()).ok());
      expect_same(directly, settled);
    }
  });
}

TEST(StoredState, SleepsWhileOnlyItsTextsAreRead) {
  Doc doc({.client = 6});
  ASSERT_TRUE(doc.load_stored_state(some_stored()).ok());
  EXPECT_EQ(shared_text(doc).string(), "Gandalf the Grey");
  EXPECT_EQ(shared_text(doc).size(), 16u);
  EXPECT_EQ(Text(open(doc, "no such", TypeKind::kText)).size(), 0u);
  EXPECT_EQ(doc.state_vector().get(5), 18u);
  EXPECT_EQ(doc.client(), 6u);
  EXPECT_TRUE(asleep(doc));
  EXPECT_EQ(Map(open(doc, "m", TypeKind::kMap)).size(), 1u);
  EXPECT_FALSE(asleep(doc));
  EXPECT_EQ(shared_text(doc).string(), "Gandalf the Grey");
}

TEST(StoredState, AnEditWakesItAndTellsOfNothingElse) {
  Doc doc({.client = 6});
  ASSERT_TRUE(doc.load_stored_state(some_stored()).ok());
  Text text = shared_text(doc);
  std::vector<Bytes> updates;
  const Handle listening =
      doc.on_update([&](const Bytes& update, Transaction&) { updates.push_back(update); });
  text.insert(16, "!");
  EXPECT_EQ(text.string(), "Gandalf the Grey!");
  ASSERT_EQ(updates.size(), 1u);
  EXPECT_EQ(decode_update_v1(updates[0])->structs.size(), 1u);
}

TEST(StoredState, TakesAnotherClientIdWhereItsOwnIsTaken) {
  Doc doc({.client = 5});
  ASSERT_TRUE(doc.load_stored_state(some_stored()).ok());
  EXPECT_NE(doc.client(), 5u);
}

TEST(StoredState, IsTheSameWheneverItsRootsWereOpened) {
  Doc from({.client = 5});
  Text text = shared_text(from);
  text.insert(0, "bold");
  ASSERT_TRUE(text.format(0, 4, Value::object({{"b", true}})).ok());
  ASSERT_TRUE(text.format(0, 4, Value::object({{"b", Value()}})).ok());
  const Bytes stored = from.encode_stored_state();
  Doc before({.client = 6});
  shared_text(before);
  ASSERT_TRUE(before.load_stored_state(stored).ok());
  Doc after({.client = 6});
  ASSERT_TRUE(after.load_stored_state(stored).ok());
  EXPECT_FALSE(after.has_pending());
  shared_text(after);
  EXPECT_EQ(before.encode_state_as_update_v1(), after.encode_state_as_update_v1());
  EXPECT_EQ(before.encode_state_as_update_v1(), from.encode_state_as_update_v1());
}

TEST(StoredState, AnyDamageIsFoundAndLeavesTheDocumentEmpty) {
  const Bytes stored = some_stored();
  Doc doc({.client = 6});
  const auto refused = [&](const Bytes& bytes) {
    return !doc.load_stored_state(bytes).ok() && doc.state_vector().empty() && doc.roots().empty();
  };
  for (std::size_t at = 0; at < stored.size(); ++at) {
    EXPECT_TRUE(refused(Bytes(stored.begin(), stored.begin() + static_cast<std::ptrdiff_t>(at))));
    for (int bit = 0; bit < 8; ++bit) {
      Bytes damaged = stored;
      damaged[at] ^= static_cast<std::uint8_t>(1 << bit);
      EXPECT_TRUE(refused(damaged)) << "bit " << bit << " of byte " << at;
    }
  }
  Bytes longer = stored;
  longer.push_back(0);
  EXPECT_TRUE(refused(longer));
  ASSERT_TRUE(doc.load_stored_state(stored).ok());
  EXPECT_EQ(shared_text(doc).string(), "Gandalf the Grey");
}

TEST(StoredState, OfTheFirstFormatIsReadForEver) {
  const auto stored = encoding::from_base64(
      "AQQiTRh4QFUAAAAAAAAA4VMAAADyKgMBBQ4BAXQMDmFiY/CfmIB4YmMgYWJjKLUv/SA1qQEAAAACRQMDBQAAAQoHBACB"
      "AIQAxBQPdGFiYygAATMA8AIBAwYDAQEAAQIBBAABBQEDAYUkRRwAAAAA");
  Doc doc({.client = 6});
  ASSERT_TRUE(doc.load_stored_state(stored.value()).ok());
  EXPECT_EQ(shared_text(doc).string(), "abc😀xbc abc");
  EXPECT_EQ(shared_text(doc).slice(0, 12), "abc😀xbc abc");
  EXPECT_FALSE(asleep(doc));
}

TEST(StoredState, OfANewerVersionIsUnavailable) {
  Bytes stored = some_stored();
  stored[0] = 2;
  EXPECT_EQ(StoredState::read(stored).error().code(), Code::kUnavailable);
}

TEST(StoredState, LargeValuesOfSeveralClientsAreReadAgain) {
  Doc from({.client = 5});
  shared_text(from).insert(0, "a dictionary");
  std::uint64_t noise = 1;
  for (std::size_t i = 0; i < 300; ++i) {
    if (i % 100 == 99) from.set_client(i);
    std::string value(i % 3 == 0 ? i : 400 * i, ' ');
    for (char& letter : value)
      letter = static_cast<char>((noise = noise * 48271 % 2147483647) % 128);
    Map(*from.root("data", TypeKind::kMap).value())
        .set("ü" + std::to_string(i % 280), Value(value));
  }
  const Bytes stored = from.encode_stored_state();
  EXPECT_TRUE(StoredState::read(stored).value().update().value() ==
              from.encode_state_as_update_v2());
  Doc doc({.client = 6});
  ASSERT_TRUE(doc.load_stored_state(stored).ok());
  EXPECT_EQ(encoded_size(doc), from.encode_state_as_update_v1().size());
  EXPECT_TRUE(doc.encode_state_as_update_v2() == from.encode_state_as_update_v2());
}

TEST(StoredState, OfManyMegabytesIsReadAgain) {
  Doc from({.client = 5});
  std::string words;
  for (std::uint64_t i = 0; words.size() < (std::size_t{9} << 20); ++i)
    words += std::to_string(i * i) + " ";
  shared_text(from).insert(0, words);
  Doc doc({.client = 6});
  ASSERT_TRUE(doc.load_stored_state(from.encode_stored_state()).ok());
  EXPECT_EQ(shared_text(doc).string(), words);
  EXPECT_EQ(doc.encode_state_as_update_v1(), from.encode_state_as_update_v1());
}

}  // namespace
}  // namespace syncline::crdt
