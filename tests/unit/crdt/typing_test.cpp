// Changes made in place (src/crdt/typing.hpp) beside the same changes made struct by struct: an
// observed text goes the general way, and both documents have to be the same to the byte.
#include <gtest/gtest.h>

#include <functional>
#include <limits>
#include <random>
#include <tuple>
#include <utility>

#include "../../support/document_check.hpp"
#include "../../support/seeds.hpp"
#include "crdt/doc.hpp"
#include "crdt/event.hpp"

namespace syncline::crdt {
namespace {

constexpr const char* kPieces[] = {"a",  "b",    "cd",           "xyz",           "é",
                                   "😀", "中文", "\xED\xA0\xBD", "a\xED\xB8\x80", ""};

/// Who hears of the document that is changed in place.
enum class Heard { kByNobody, kInFormat1, kInBoth };

struct Side {
  explicit Side(bool gc) : doc({.client = 7, .gc = gc}) {
    listening = doc.on_update([this](const Bytes& update, Transaction& transaction) {
      made.push_back(update);
      if (looks) seen = {transaction.before(), transaction.after(), transaction.deletes()};
    });
    listening_v2 =
        doc.on_update_v2([this](const Bytes& update, Transaction&) { made_v2.push_back(update); });
    Map(*doc.root("m", TypeKind::kMap).value()).set("nested", NewType{.kind = TypeKind::kText});
  }
  Text text(bool nested) {
    if (!nested) return Text(*doc.root("t", TypeKind::kText).value());
    const auto element = Map(*doc.root("m", TypeKind::kMap).value()).get("nested");
    return Text(*std::get<SharedType*>(*element));
  }

  Doc doc;
  std::vector<Bytes> made;
  std::vector<Bytes> made_v2;
  /// Whether whoever hears of a change looks at what it did.
  bool looks = false;
  std::tuple<StateVector, StateVector, DeleteSet> seen;
  Handle listening;
  Handle listening_v2;
};

/// One random session of somebody who mostly goes on where they are.
class Session {
 public:
  Session(std::uint64_t seed, Heard heard)
      : random_(seed),
        heard_(heard),
        gc_(below(4) != 0),
        in_place_(gc_),
        by_struct_(gc_),
        other_({.client = 5}),
        follower_({.client = 11, .gc = gc_}),
        observed_follower_({.client = 12, .gc = gc_}) {
    watching_.push_back(observed_follower_.root("t", TypeKind::kText)
                            .value()
                            ->observe([](const Event&, Transaction&) {}));
    watching_.push_back(observed_follower_.root("m", TypeKind::kMap)
                            .value()
                            ->observe_deep([](std::span<const Event>, Transaction&) {}));
    watching_.push_back(by_struct_.text(false).type().observe([](const Event&, Transaction&) {}));
    watching_.push_back(by_struct_.text(true).type().observe([](const Event&, Transaction&) {}));
    if (heard == Heard::kByNobody) in_place_.listening = {};
    if (heard != Heard::kInBoth) in_place_.listening_v2 = {};
  }

  void run(int steps) {
    for (int i = 0; i < steps && !::testing::Test::HasFailure(); ++i) step();
    EXPECT_EQ(test::DocumentCheck::of(in_place_.doc), "");
  }

 private:
  struct Edit {
    bool nested;
    std::size_t at;
    std::size_t removed;
    const char* inserted;
  };

  std::uint64_t below(std::uint64_t bound) { return random_() % bound; }

  Edit next_edit() {
    Edit edit{below(8) == 0, 0, 0, nullptr};
    // Asked of the other document, since whoever asks has the structs catch up with the caret.
    const std::size_t size = by_struct_.text(edit.nested).size();
    if (below(6) == 0) caret_ = below(size + 1);
    caret_ = std::min(caret_, size);
    edit.at = caret_;
    switch (below(5)) {
      case 0:
        edit.removed = std::min<std::size_t>(caret_, 1 + below(2));
        edit.at = caret_ -= edit.removed;
        break;
      case 1:
        edit.removed = std::min<std::size_t>(size - caret_, 1 + below(below(8) == 0 ? 200 : 3));
        break;
      default:
        break;
    }
    if (edit.removed == 0)
      edit.inserted = kPieces[below(6) < 5 ? below(4) : below(std::size(kPieces))];
    return edit;
  }

  static void apply(Side& side, const Edit& edit) {
    if (edit.removed > 0) side.text(edit.nested).remove(edit.at, edit.removed);
    if (edit.inserted != nullptr) side.text(edit.nested).insert(edit.at, edit.inserted);
  }

  void step() {
    switch (below(24)) {
      case 0: {  // somebody else changes something, too
        ASSERT_TRUE(other_.apply_update_v1(in_place_.doc.encode_state_as_update_v1()).ok());
        const StateVector known = other_.state_vector();
        Text text(*other_.root("t", TypeKind::kText).value());
        if (below(2) == 0 && text.size() > 0) {
          const std::size_t at = below(text.size());
          text.remove(at, 1 + below(3));
        }
        const std::size_t at = below(text.size() + 1);
        text.insert(at, kPieces[below(4)]);
        const Bytes update = other_.encode_state_as_update_v1(known);
        ASSERT_TRUE(in_place_.doc.apply_update_v1(update).ok());
        ASSERT_TRUE(by_struct_.doc.apply_update_v1(update).ok());
        break;
      }
      case 1: {  // a transaction of several, and something that is no text between them
        const std::size_t at = caret_;
        std::vector<Edit> edits;
        const bool looks = below(4) == 0;
        by_struct_.doc.transact([&](Transaction& transaction) {
          for (int i = 0; i < 4; ++i) {
            edits.push_back(next_edit());
            apply(by_struct_, edits.back());
          }
          if (looks) seen_ = {transaction.before(), transaction.deletes()};
        });
        in_place_.doc.transact([&](Transaction& transaction) {
          for (const Edit& edit : edits) apply(in_place_, edit);
          if (!looks) return;
          EXPECT_EQ(transaction.before(), seen_.first);
          EXPECT_EQ(transaction.deletes(), seen_.second);
        });
        for (Side* side : {&in_place_, &by_struct_}) {
          Map(*side->doc.root("m", TypeKind::kMap).value())
              .set("n", Value(static_cast<double>(at)));
        }
        break;
      }
      default: {
        const Edit edit = next_edit();
        in_place_.looks = by_struct_.looks = below(8) == 0;
        const bool transacts = below(4) != 0;
        for (Side* side : {&in_place_, &by_struct_}) {
          transacts ? side->doc.transact([&](Transaction&) { apply(*side, edit); })
                    : apply(*side, edit);
        }
      }
    }
    if (heard_ != Heard::kByNobody) {
      ASSERT_EQ(in_place_.made, by_struct_.made);
      ASSERT_EQ(in_place_.seen, by_struct_.seen);
    }
    if (heard_ == Heard::kInBoth) {
      follow();
    } else if (below(8) != 0) {
      // Whoever looks has the structs catch up with the caret.
      return;
    }
    ASSERT_EQ(in_place_.doc.encode_state_as_update_v1(),
              by_struct_.doc.encode_state_as_update_v1());
    ASSERT_EQ(in_place_.text(false).string(), by_struct_.text(false).string());
    ASSERT_EQ(in_place_.text(false).size(), by_struct_.text(false).size());
    if (heard_ != Heard::kInBoth) return;
    ASSERT_EQ(in_place_.made_v2, by_struct_.made_v2);
  }

  /// Two who get every update as it is made; one of them is observed.
  void follow() {
    for (; followed_ < by_struct_.made.size(); ++followed_) {
      const Bytes& update = by_struct_.made[followed_];
      const Relay relay = below(2) == 0 ? Relay::kYes : Relay::kNo;
      const Result<Applied> a = follower_.apply_update_v1(update, {}, relay);
      const Result<Applied> b = observed_follower_.apply_update_v1(update, {}, relay);
      ASSERT_TRUE(a.ok() && b.ok());
      ASSERT_EQ(a->update, b->update);
    }
    ASSERT_EQ(follower_.encode_state_as_update_v1(),
              observed_follower_.encode_state_as_update_v1());
  }

  std::mt19937_64 random_;
  Heard heard_;
  bool gc_;
  Side in_place_;
  Side by_struct_;
  Doc other_;
  Doc follower_;
  Doc observed_follower_;
  std::size_t followed_ = 0;
  std::vector<Handle> watching_;
  std::size_t caret_ = 0;
  std::pair<StateVector, DeleteSet> seen_;
};

TEST(Typing, InPlaceIsTheSameAsStructByStruct) {
  const std::uint64_t first = test::unit_seed();
  for (std::uint64_t seed = first; seed < first + 40 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    for (const Heard heard : {Heard::kByNobody, Heard::kInFormat1, Heard::kInBoth})
      Session(seed, heard).run(150);
  }
}

TEST(Typing, WhoeverHearsOfAKeystrokeMayTypeThemselves) {
  Doc doc({.client = 1});
  Doc other({.client = 2});
  Text text(*doc.root("t", TypeKind::kText).value());
  const Handle listening = doc.on_update([&](const Bytes& update, Transaction&) {
    ASSERT_TRUE(other.apply_update_v1(update).ok());
    // At the end of each word, in a transaction of its own, which is told next.
    if (text.string().ends_with("b")) text.insert(text.size(), ". ");
  });
  for (const char* letter : {"a", "b", "a", "a", "b"})
    doc.transact([&](Transaction&) { text.insert(text.size(), letter); });
  EXPECT_EQ(text.string(), "ab. aab. ");
  EXPECT_EQ(Text(*other.root("t", TypeKind::kText).value()).string(), "ab. aab. ");
  EXPECT_EQ(test::DocumentCheck::of(doc), "");
}

TEST(Typing, WhoeverHearsOfAChangeMayApplyAnother) {
  Doc other({.client = 2});
  Text(*other.root("t", TypeKind::kText).value()).insert(0, "other ");
  const Bytes theirs = other.encode_state_as_update_v1();
  Doc doc({.client = 1});
  Text text(*doc.root("t", TypeKind::kText).value());
  bool applied = false;
  const Handle listening = doc.on_update([&](const Bytes&, Transaction&) {
    if (std::exchange(applied, true)) return;
    EXPECT_TRUE(doc.apply_update_v1(theirs, {}, Relay::kYes).ok());
    text.insert(text.size(), "!");
  });
  text.insert(0, "mine");
  EXPECT_EQ(text.size(), 11u);
  EXPECT_EQ(test::DocumentCheck::of(doc), "");
}

TEST(Typing, WhoeverLooksSeesWhatWasTyped) {
  const std::vector<std::pair<const char*, std::function<void(Doc&, const Text&)>>> looks{
      {"size", [](Doc&, const Text& text) { EXPECT_EQ(text.size(), 4u); }},
      {"string", [](Doc&, const Text& text) { EXPECT_EQ(text.string(), "abde"); }},
      {"slice", [](Doc&, const Text& text) { EXPECT_EQ(text.slice(1, 2), "bd"); }},
      {"JSON", [](Doc&, const Text& text) { EXPECT_EQ(text.type().to_json(), Value("abde")); }},
      {"state vector", [](Doc& doc, const Text&) { EXPECT_EQ(doc.state_vector().get(1), 5u); }},
      {"state",
       [](Doc& doc, const Text&) {
         Doc other({.client = 2});
         ASSERT_TRUE(other.apply_update_v1(doc.encode_state_as_update_v1()).ok());
         EXPECT_EQ(Text(*other.root("t", TypeKind::kText).value()).string(), "abde");
       }},
      {"listener", [](Doc& doc, const Text& text) {
         Doc other({.client = 2});
         ASSERT_TRUE(other.apply_update_v1(doc.encode_state_as_update_v1()).ok());
         const Handle listening = doc.on_update([&](const Bytes& update, Transaction&) {
           ASSERT_TRUE(other.apply_update_v1(update).ok());
         });
         Text(text).insert(4, "f");
         EXPECT_EQ(Text(*other.root("t", TypeKind::kText).value()).string(), "abdef");
       }}};
  for (const bool transacts : {true, false}) {
    for (const auto& [name, look] : looks) {
      SCOPED_TRACE(name);
      Doc doc({.client = 1});
      Text text(*doc.root("t", TypeKind::kText).value());
      const auto change = [&](const auto& body) {
        transacts ? doc.transact([&](Transaction&) { body(); }) : body();
      };
      for (const char* letter : {"a", "b", "c"}) {
        change([&] { text.insert(text.size(), letter); });
      }
      change([&] { text.remove(2, 1); });
      change([&] { text.insert(2, "d"); });
      change([&] { text.insert(3, "e"); });
      look(doc, text);
      EXPECT_EQ(test::DocumentCheck::of(doc), "");
    }
  }
}

TEST(Typing, WhatFollowsHalfACharacterIsCutFromItUnchangedWithinTheTransaction) {
  std::vector<Bytes> states;
  for (const bool observed : {false, true}) {
    Doc doc({.client = 1});
    Text text(*doc.root("t", TypeKind::kText).value());
    const Handle observing =
        observed ? text.type().observe([](const Event&, Transaction&) {}) : Handle();
    doc.transact([&](Transaction&) {
      text.insert(0, "\xED\xA0\xBD");
      text.insert(1, "cd");
      text.insert(1, "x");
    });
    EXPECT_EQ(text.size(), 4u);
    states.push_back(doc.encode_state_as_update_v1());
  }
  EXPECT_EQ(states[0], states[1]);
}

TEST(Typing, ErasingGoesOnThroughWhatIsNoText) {
  std::vector<Bytes> states;
  for (const bool observed : {false, true}) {
    Doc doc({.client = 1});
    Text text(*doc.root("t", TypeKind::kText).value());
    const Handle observing =
        observed ? text.type().observe([](const Event&, Transaction&) {}) : Handle();
    text.insert(0, "abcdef");
    ASSERT_TRUE(text.insert_embed(3, Value::object({{"image", "a.png"}}), {}).ok());
    text.remove(1, 5);
    EXPECT_EQ(text.string(), "af");
    states.push_back(doc.encode_state_as_update_v1());
  }
  EXPECT_EQ(states[0], states[1]);
}

TEST(Typing, WhatWasTypedBeforeAnExceptionStandsAndIsTold) {
  Doc doc({.client = 1});
  Text text(*doc.root("t", TypeKind::kText).value());
  int told = 0;
  const Handle listening = doc.on_update([&](const Bytes&, Transaction&) { ++told; });
  text.insert(0, "a");
  const auto throwing = [&](Transaction&) {
    text.insert(1, "b");
    throw Error(Code::kInternal, "the body's");
  };
  EXPECT_THROW(doc.transact(throwing), Error);
  text.insert(2, "c");
  EXPECT_EQ(text.string(), "abc");
  EXPECT_EQ(told, 3);
}

// In a text with an index the second event was looked for without end.
TEST(Typing, AnObserverThatClosesABracketHearsTheSameInShortTextsAndLongOnes) {
  std::vector<std::size_t> heard[2];
  for (const bool indexed : {false, true}) {
    Doc doc({.client = 1});
    Text text(*doc.root("t", TypeKind::kText).value());
    for (int i = 0; i < (indexed ? 100 : 2); ++i) text.insert(0, "x");
    const Handle observing = text.type().observe([&](const Event& event, Transaction&) {
      heard[indexed].push_back(event.delta.size());
      if (heard[indexed].size() == 1) text.insert(1, ")");
    });
    text.insert(0, "(");
    EXPECT_TRUE(text.string().starts_with("()x"));
  }
  EXPECT_EQ(heard[0], heard[1]);
}

// The table of the first one's clocks outlived it, and the next took its clients for noted.
TEST(Typing, TransactionsOfManyPeoplesKeystrokesArePassedOnWhole) {
  Doc doc({.client = 100});
  Doc mirror({.client = 101});
  const Handle passing_on = doc.on_update(
      [&](const Bytes& update, Transaction&) { ASSERT_TRUE(mirror.apply_update_v1(update).ok()); });
  Text(*doc.root("t", TypeKind::kText).value()).insert(0, "0123456789");
  std::vector<std::vector<Bytes>> keystrokes(10);
  for (std::size_t i = 0; i < keystrokes.size(); ++i) {
    Doc author({.client = i + 1});
    ASSERT_TRUE(author.apply_update_v1(doc.encode_state_as_update_v1()).ok());
    const Handle listening = author.on_update(
        [&](const Bytes& update, Transaction&) { keystrokes[i].push_back(update); });
    for (std::size_t n = 0; n < 3; ++n)
      Text(*author.root("t", TypeKind::kText).value()).insert(i + n, "x");
  }
  for (std::size_t n = 0; n < 3; ++n) {
    doc.transact([&](Transaction&) {
      for (const auto& of_one : keystrokes) ASSERT_TRUE(doc.apply_update_v1(of_one[n]).ok());
    });
  }
  EXPECT_EQ(mirror.encode_state_as_update_v1(), doc.encode_state_as_update_v1());
}

TEST(Typing, ErasingPastTheEndErasesTheRest) {
  constexpr std::size_t kAll = std::numeric_limits<std::size_t>::max();
  Doc doc({.client = 1});
  Text text(*doc.root("t", TypeKind::kText).value());
  text.insert(0, "abcd");
  text.insert(2, "xyz");
  text.remove(6, kAll);
  EXPECT_EQ(text.string(), "abxyzc");
  text.remove(1, kAll - 1);
  EXPECT_EQ(text.string(), "a");
  EXPECT_EQ(text.size(), 1u);
  EXPECT_EQ(test::DocumentCheck::of(doc), "");
}

TEST(Typing, AnObserverThatComesWithinTheTransactionHearsAllOfIt) {
  Doc doc({.client = 1});
  Text text(*doc.root("t", TypeKind::kText).value());
  text.insert(0, "abc");
  text.remove(2, 1);
  text.insert(2, "d");
  std::vector<DeltaOp> heard;
  Handle observing;
  doc.transact([&](Transaction&) {
    text.insert(3, "efg");
    text.remove(1, 1);
    observing = text.type().observe([&](const Event& event, Transaction&) { heard = event.delta; });
  });
  ASSERT_EQ(heard.size(), 4u);
  EXPECT_EQ(std::get<Retain>(heard[0]).length, 1u);
  EXPECT_EQ(std::get<Delete>(heard[1]).length, 1u);
  EXPECT_EQ(std::get<Retain>(heard[2]).length, 1u);
  EXPECT_EQ(text.string(), "adefg");
  EXPECT_EQ(test::DocumentCheck::of(doc), "");
}

}  // namespace
}  // namespace syncline::crdt
