// What of an update a room takes.
#include "room/write/judgement.hpp"
#include "access/authorship.hpp"
#include "room/tuning.hpp"

#include <gtest/gtest.h>

namespace syncline::room {
namespace {

using namespace stored;

using Outcome = Judgement::Outcome;

constexpr const char* kAlice = "hyperty://example.org/alice";
constexpr const char* kBob = "hyperty://example.org/bob";

/// A replica that makes updates.
struct Author {
  explicit Author(crdt::ClientId client) : doc({.client = client}) {}
  crdt::Update all() const {
    return crdt::decode_update_v1(doc.encode_state_as_update_v1()).value();
  }
  crdt::Update set(const std::string& key, Value value) {
    Bytes update;
    const Handle listening =
        doc.on_update([&](const Bytes& bytes, crdt::Transaction&) { update = bytes; });
    crdt::Map(*doc.root("data", crdt::TypeKind::kMap).value()).set(key, std::move(value));
    return crdt::decode_update_v1(update).value();
  }
  crdt::Doc doc;
};

class JudgementTest : public ::testing::Test {
 protected:
  Judgement judged(crdt::Update update, std::string_view who, bool relayed = false,
                   bool plain = false) {
    return judge(
        std::move(update), doc_, head_, authorship_,
        {.identity = who,
         .verdict = access::decide_writes(head_.rules, head_.subject(who, nullptr, nullptr)),
         .relayed = relayed,
         .plain = plain,
         .whole = whole_});
  }
  void take(const Judgement& judgement, std::string_view who) {
    ASSERT_EQ(judgement.outcome, Outcome::kTaken);
    authorship_.record(judgement.update, doc_.state_vector(), who);
    doc_.apply(judgement.update);
    for (const crdt::ClientId client : judgement.held) head_.holders.add(client, who);
  }

  crdt::Doc doc_{{.client = 99}};
  Head head_ = [] {
    Head head;
    head.url = "comm://example.org/board";
    head.owner = kAlice;
    head.rules = access::Rules::open();
    return head;
  }();
  access::Authorship authorship_;
  bool whole_ = false;
  Author one_{1};
  Author two_{2};
};

TEST_F(JudgementTest, TakesWhatIsAllowedAndSaysWhoHoldsItsIds) {
  const Judgement judgement = judged(one_.set("a", 1), kBob);
  EXPECT_EQ(judgement.outcome, Outcome::kTaken);
  EXPECT_EQ(judgement.held, std::vector<crdt::ClientId>{1});
}

TEST_F(JudgementTest, RefusesTheWholeOfWhatIsDenied) {
  head_.rules = access::Rules::owner();
  const Judgement judgement = judged(one_.set("a", 1), kBob);
  ASSERT_EQ(judgement.outcome, Outcome::kRefused);
  EXPECT_EQ(judgement.refusal->code, Code::kDenied);
  EXPECT_EQ(judgement.refusal->rule, "default");
  EXPECT_EQ(judgement.refusal->correction, bus::Correction::kRebuild);
  EXPECT_NE(judgement.refusal->message.find("bob may not write comm://example.org/board"),
            std::string::npos)
      << judgement.refusal->message;
  EXPECT_TRUE(doc_.state_vector().empty());
}

TEST_F(JudgementTest, WhatIsKnownIsNothingNewWhateverTheRights) {
  const crdt::Update update = one_.set("a", 1);
  take(judged(update, kAlice), kAlice);
  head_.rules = access::Rules::owner();
  EXPECT_EQ(judged(update, kBob).outcome, Outcome::kNothingNew);
  // A reader's step 2 carries every deletion it knows.
  take(judged(one_.set("a", 2), kAlice), kAlice);
  const Bytes full = doc_.encode_state_as_update_v1();
  EXPECT_EQ(judged(crdt::decode_update_v1(full).value(), kBob, true).outcome, Outcome::kNothingNew);
}

TEST_F(JudgementTest, ADeletionIsAWrite) {
  take(judged(one_.set("a", 1), kAlice), kAlice);
  head_.rules = access::Rules::owner();
  crdt::Update deletion;
  deletion.deletes.add(1, 0, 1);
  EXPECT_EQ(judged(deletion, kBob).outcome, Outcome::kRefused);
  EXPECT_EQ(judged(deletion, kAlice).outcome, Outcome::kTaken);
}

TEST_F(JudgementTest, AnIdBelongsToWhoeverBroughtItLive) {
  take(judged(one_.set("a", 1), kAlice), kAlice);
  const crdt::Update next = one_.set("b", 2);
  for (const std::string_view thief : {std::string_view(kBob), bus::kAnonymous}) {
    const Judgement judgement = judged(next, thief);
    ASSERT_EQ(judgement.outcome, Outcome::kRefused);
    EXPECT_EQ(judgement.refusal->code, Code::kConflict);
    EXPECT_EQ(judgement.refusal->reason, "client_id_taken");
  }
  EXPECT_EQ(judged(next, kAlice).outcome, Outcome::kTaken);
}

/// Everything but one path is everybody's.
access::Rules locking(const std::string& locked = "/locked") {
  const std::string deny =
      R"({"effect": "deny", "actions": "write", "who": "*", "path": ")" + locked + R"("})";
  return access::Rules::parse(
             Value::parse(R"({"rules": [{"effect": "allow", "actions": "write", "who": "*"},)" +
                          deny + "]}"))
      .value();
}

TEST_F(JudgementTest, KeepsNothingOfAWholeUpdateWithADeniedWrite) {
  head_.rules = locking();
  one_.set("a", 1);
  one_.set("locked", 1);
  EXPECT_EQ(judged(one_.all(), kBob).outcome, Outcome::kTaken);

  whole_ = true;
  const Judgement judgement = judged(one_.all(), kBob);
  ASSERT_EQ(judgement.outcome, Outcome::kRefused);
  EXPECT_EQ(judgement.refusal->paths, std::vector<std::string>{"/locked"});
  EXPECT_EQ(judgement.refusal->correction, bus::Correction::kRebuild);
  EXPECT_TRUE(judgement.refusal->deletes.empty());
  EXPECT_TRUE(judgement.refused.empty());
  EXPECT_TRUE(judgement.held.empty());
  EXPECT_FALSE(judged(two_.set("b", 1), kBob).refusal);
}

class DeniedInsertionTest : public JudgementTest {
 protected:
  DeniedInsertionTest() {
    const Value rules = Value::parse(R"({"version": 2, "rules": [
        {"effect": "allow", "actions": "write", "who": "*"},
        {"effect": "deny", "actions": "add", "who": "*", "path": "/*/*/s", "when": {"new": "bad"}}]})");
    head_.rules = access::Rules::parse(rules).value();
    whole_ = true;
    take(judged(one_.all(), kBob), kBob);
  }

  static crdt::Input row(const char* s) { return crdt::NewType{.entries = {{"s", s}}}; }

  /// Expects that the room records the IDs of the new insertions, or nothing.
  void expect_correction(bus::Correction correction) {
    const Judgement judgement = judged(one_.all(), kBob);
    ASSERT_TRUE(judgement.refusal);
    EXPECT_EQ(judgement.refusal->reason, "denied");
    EXPECT_EQ(judgement.refusal->correction, correction);
    EXPECT_EQ(judgement.refused.empty(), correction == bus::Correction::kRebuild);
  }

  crdt::Map data_{*one_.doc.root("data", crdt::TypeKind::kMap).value()};
  crdt::Array rows_{*data_.set("rows", crdt::NewType{.kind = crdt::TypeKind::kArray})};
  crdt::Text text_{*data_.set("text", crdt::NewType{.kind = crdt::TypeKind::kText})};
};

TEST_F(DeniedInsertionTest, RecordsTheIdsOfElementsOnlyIfAllAreDenied) {
  ASSERT_TRUE(rows_.push({row("bad"), row("bad")}).ok());
  expect_correction(bus::Correction::kDeletes);
  ASSERT_TRUE(rows_.push({row("good")}).ok());
  expect_correction(bus::Correction::kRebuild);
  whole_ = false;
  expect_correction(bus::Correction::kDeletes);
}

TEST_F(DeniedInsertionTest, RecordsNoIdsOfCharactersBesideADeniedEmbed) {
  ASSERT_TRUE(text_.insert_embed(0, row("bad")).ok());
  expect_correction(bus::Correction::kDeletes);
  text_.insert(1, "good");
  expect_correction(bus::Correction::kRebuild);
}

TEST_F(JudgementTest, WhoeverMayWriteEverythingBringsBackWhatTheRoomLost) {
  take(judged(one_.set("a", 1), kAlice), kAlice);
  const crdt::Update lost = one_.set("b", 2);
  EXPECT_EQ(judged(lost, kBob, true).outcome, Outcome::kTaken);
  head_.rules = locking();
  const Judgement judgement = judged(lost, kBob, true);
  ASSERT_EQ(judgement.outcome, Outcome::kRefused);
  EXPECT_EQ(judgement.refusal->reason, "client_id_taken");
}

TEST_F(JudgementTest, OfWhatIsRelayedTheWritersOwnIsTaken) {
  head_.rules = locking();
  take(judged(one_.set("a", 1), kAlice), kAlice);
  take(judged(two_.set("b", 1), kBob), kBob);
  two_.doc.apply(one_.set("c", 2));
  two_.set("d", 2);
  const Bytes lost = two_.doc.encode_state_as_update_v1(doc_.state_vector());
  const Judgement judgement = judged(crdt::decode_update_v1(lost).value(), kBob, true);
  ASSERT_EQ(judgement.outcome, Outcome::kTaken);
  EXPECT_TRUE(judgement.update.structs.contains(2));
  EXPECT_FALSE(judgement.update.structs.contains(1));
  EXPECT_EQ(judgement.refusal->reason, "client_id_taken");
}

TEST_F(JudgementTest, WhatSomebodyElseMadeUnderAnIdIsNotTakenForItsOwnersWork) {
  // Bob knows alice's client id before the room does, and uses it, as if he relayed.
  Author forger(1);
  take(judged(forger.set("a", "bob's"), kBob, true), kBob);
  const Judgement judgement = judged(one_.set("a", "alice's"), kAlice);
  ASSERT_EQ(judgement.outcome, Outcome::kRefused) << "her change is not in the object";
  EXPECT_EQ(judgement.refusal->reason, "client_id_taken");
  ASSERT_TRUE(judgement.holder);
  EXPECT_EQ(*judgement.holder, std::pair(crdt::ClientId{1}, std::string(kBob)));
  head_.rules = access::Rules::owner();
  Author stranger(1);
  EXPECT_FALSE(judged(stranger.set("a", "mallory's"), "hyperty://example.org/mallory").holder)
      << "whoever may only read decides nothing";
}

/// A rebuild leaves such a struct in place of a container that has merged with its rival.
crdt::Update collected_unit(crdt::ID id) {
  crdt::Update update;
  update.structs[id.client] = {crdt::Struct{.id = id, .length = 1, .kind = crdt::StructKind::kGC}};
  return update;
}

TEST_F(JudgementTest, ACollectedUnitDiffersFromAnotherWritersItem) {
  take(judged(one_.set("a", "bob's"), kBob, true), kBob);
  const Judgement judgement = judged(collected_unit({1, 0}), kAlice);
  ASSERT_EQ(judgement.outcome, Outcome::kRefused) << "her copy would never get the item";
  EXPECT_EQ(judgement.refusal->reason, "client_id_taken");

  take(judged(one_.set("a", "later"), kBob, true), kBob);
  EXPECT_EQ(judged(collected_unit({1, 0}), kAlice).outcome, Outcome::kRefused)
      << "her copy would collect the tombstone's successor";
}

TEST_F(JudgementTest, AnAuthorMayDeleteAndCollectARelayedItem) {
  take(judged(one_.set("a", 1), kBob, true), kBob);
  crdt::Update update = collected_unit({1, 0});
  update.deletes.add(1, 0, 1);
  EXPECT_EQ(judged(update, kAlice).outcome, Outcome::kTaken);
}

TEST_F(JudgementTest, AnAuthorMayResendARelayedCollectedUnit) {
  take(judged(collected_unit({1, 0}), kBob, true), kBob);
  EXPECT_NE(judged(collected_unit({1, 0}), kAlice).outcome, Outcome::kRefused);
}

TEST_F(JudgementTest, WhatSomebodyElseRelayedIsKnownWhenItsAuthorBringsIt) {
  std::vector<crdt::Update> updates;
  crdt::Text text(*one_.doc.root("text", crdt::TypeKind::kText).value());
  const Handle listening = one_.doc.on_update([&](const Bytes& bytes, crdt::Transaction&) {
    updates.push_back(crdt::decode_update_v1(bytes).value());
  });
  text.insert(0, "a\U0001F600b");
  text.insert(4, "cd");
  text.remove(1, 2);
  one_.set("list", Value::array({1, "two"}));
  const Bytes all = one_.doc.encode_state_as_update_v1();
  take(judged(crdt::decode_update_v1(all).value(), kBob, true), kBob);
  for (const crdt::Update& update : updates)
    EXPECT_NE(judged(update, kAlice).outcome, Outcome::kRefused);
}

TEST_F(JudgementTest, ManyIdsThatSomebodyElseBroughtAreComparedEachByItself) {
  constexpr crdt::ClientId kIds = 20'000;
  crdt::Update update;
  for (crdt::ClientId client = 1; client <= kIds; ++client) {
    crdt::Struct one{.id = {client, 0}, .length = 3, .kind = crdt::StructKind::kString};
    one.set_root("text");
    one.set_text("abc");
    update.structs[client] = {one};
    update.deletes.add(client, 1, 1);
  }
  take(judged(update, kBob, true), kBob);
  EXPECT_NE(judged(update, kAlice).outcome, Outcome::kRefused);
  update.structs[1].front().set_text("abX");
  EXPECT_EQ(judged(update, kAlice).refusal->reason, "client_id_taken");
}

TEST_F(JudgementTest, WhatStandsInManyNodesThatGoIsLookedAtOnce) {
  constexpr std::size_t kLevels = 900;
  constexpr std::size_t kBeside = 50;
  std::vector<crdt::ID> holders;
  one_.doc.transact([&](crdt::Transaction&) {
    crdt::Map at(*one_.doc.root("data", crdt::TypeKind::kMap).value());
    for (std::size_t level = 0; level < kLevels; ++level) {
      for (std::size_t i = 0; i < kBeside; ++i) at.set("k" + std::to_string(i), Value(1));
      crdt::SharedType* const next = at.set("in", crdt::NewType{.kind = crdt::TypeKind::kMap});
      holders.push_back(next->id());
      at = crdt::Map(*next);
    }
    at.set("locked", Value(1));
  });
  const Bytes all = one_.doc.encode_state_as_update_v1();
  take(judged(crdt::decode_update_v1(all).value(), kAlice), kAlice);
  // Replaces each of the nested maps, or removes it.
  const auto refused = [&](crdt::StructKind kind) {
    crdt::Update update;
    std::vector<crdt::Struct>& structs = update.structs[2];
    for (const crdt::ID holder : holders) {
      structs.push_back({.id = {2, structs.size()}, .length = 1, .kind = kind, .origin = holder});
      if (kind == crdt::StructKind::kAny) structs.back().set_values({Value(2)});
    }
    return judged(std::move(update), kBob).refused;
  };
  head_.rules = locking();
  EXPECT_TRUE(refused(crdt::StructKind::kAny).empty());
  EXPECT_TRUE(refused(crdt::StructKind::kDeleted).empty());
  head_.rules = locking("/**/locked");
  crdt::IdSet replaced;
  replaced.add(2, 0, kLevels);
  EXPECT_EQ(refused(crdt::StructKind::kAny), replaced);
  EXPECT_EQ(refused(crdt::StructKind::kDeleted), replaced);
}

TEST_F(JudgementTest, ManyDeletionsThatAreRefusedAreCutAtOnce) {
  constexpr crdt::Clock kUnits = 400'000;
  crdt::Struct text{.id = {1, 0}, .length = kUnits, .kind = crdt::StructKind::kString};
  text.set_root("data");
  text.set_text(std::string(kUnits, 'x'));
  take(judged({.structs = {{1, {text}}}, .deletes = {}}, kAlice), kAlice);
  head_.rules = locking("");
  crdt::Update update = two_.set("a", 1);
  for (crdt::Clock clock = 0; clock < kUnits; clock += 2) update.deletes.add(1, clock, 1);
  update.deletes.add(1, kUnits - 1, 1);
  const Judgement judgement = judged(std::move(update), kBob);
  ASSERT_TRUE(judgement.refusal);
  EXPECT_TRUE(judgement.update.deletes.empty());
}

TEST_F(JudgementTest, RefusesTheWholeWhereNoMoreRefusedIdsCanBeRemembered) {
  head_.rules = locking();
  take(judged(one_.set("a", 1), kBob), kBob);
  for (crdt::Clock clock = 0; clock < 2 * kRefusedRanges; clock += 2)
    head_.refused.add(7, clock, 1);
  Judgement judgement = judged(one_.set("locked", 2), kBob);
  ASSERT_EQ(judgement.outcome, Outcome::kRefused);
  EXPECT_EQ(judgement.refusal->paths, std::vector<std::string>{"/locked"});
  EXPECT_EQ(judgement.refusal->correction, bus::Correction::kRebuild);
  EXPECT_TRUE(judgement.refused.empty());
  take(judged(two_.set("b", 1), kAlice), kAlice);  // Nothing is refused of it.

  // What continues a range takes no more room.
  head_.refused.remove(7, 0, 1);
  head_.refused.add(2, 0, 1);
  judgement = judged(two_.set("locked", 2), kAlice);
  ASSERT_EQ(judgement.outcome, Outcome::kTaken);
  EXPECT_TRUE(judgement.refused.contains({2, 1}));
}

TEST_F(JudgementTest, NobodyUsesUpTheRefusedIdsOfAll) {
  head_.rules = locking();
  take(judged(one_.set("a", 1), kBob), kBob);
  take(judged(two_.set("b", 1), kAlice), kAlice);
  authorship_.record(7, 0, 2 * kRefusedRangesOfOne, kBob);
  for (crdt::Clock clock = 0; clock < 2 * kRefusedRangesOfOne; clock += 2)
    head_.refused.add(7, clock, 1);
  EXPECT_EQ(judged(one_.set("locked", 2), kBob).outcome, Outcome::kRefused);
  EXPECT_EQ(judged(two_.set("locked", 2), kAlice).outcome, Outcome::kTaken);
}

TEST_F(JudgementTest, AnonymousSessionsHoldNothing) {
  const Judgement judgement = judged(one_.set("a", 1), bus::kAnonymous);
  EXPECT_TRUE(judgement.held.empty());
  take(judgement, bus::kAnonymous);
  EXPECT_EQ(judged(one_.set("b", 1), kBob).held, std::vector<crdt::ClientId>{1});
}

TEST_F(JudgementTest, RelayedStructsAreTakenAndNotHeld) {
  const Judgement judgement = judged(one_.set("a", 1), kBob, true);
  EXPECT_EQ(judgement.outcome, Outcome::kTaken);
  EXPECT_TRUE(judgement.held.empty());
}

TEST_F(JudgementTest, APlainClientsStepTwoIsCutQuietly) {
  head_.rules = locking();
  take(judged(one_.set("a", 1), kAlice), kAlice);
  // Somebody's replica holds a newer change of alice's, and one of its own.
  two_.doc.apply(one_.set("b", 2));
  two_.doc.apply_update_v1(doc_.encode_state_as_update_v1()).value();
  two_.set("c", 3);
  const Bytes full = two_.doc.encode_state_as_update_v1();
  const Judgement judgement = judged(crdt::decode_update_v1(full).value(), kBob, true, true);
  ASSERT_EQ(judgement.outcome, Outcome::kTaken);
  EXPECT_FALSE(judgement.update.structs.contains(1));
  EXPECT_TRUE(judgement.update.structs.contains(2));
  head_.rules = access::Rules::owner();
  for (const bool relayed : {false, true})
    EXPECT_EQ(judged(crdt::decode_update_v1(full).value(), kBob, relayed, true).outcome,
              Outcome::kRefused);
}

TEST_F(JudgementTest, WhatDependsOnTheUnknownWaits) {
  const crdt::Update first = one_.set("a", 1);
  const crdt::Update second = one_.set("a", 2);
  EXPECT_EQ(judged(second, kBob).outcome, Outcome::kWaits);
  crdt::Update deletion;
  deletion.deletes.add(1, 0, 1);
  EXPECT_EQ(judged(deletion, kBob).outcome, Outcome::kWaits);
  take(judged(first, kBob), kBob);
  EXPECT_EQ(judged(second, kBob).outcome, Outcome::kTaken);
}

TEST_F(JudgementTest, RefusedIdsAreRefusedAgain) {
  head_.refused.add(1, 0, 1);
  const Judgement judgement = judged(one_.set("a", 1), kAlice);
  ASSERT_TRUE(judgement.refusal);
  EXPECT_EQ(judgement.refusal->reason, "depends_on_refused");
  EXPECT_EQ(judgement.update.structs.at(1).front().kind, crdt::StructKind::kGC);
  EXPECT_EQ(judged(two_.set("a", 1), kAlice).outcome, Outcome::kTaken);
}

TEST_F(JudgementTest, RefusesWhatWouldNestTooDeep) {
  crdt::SharedType* innermost = one_.doc.root("data", crdt::TypeKind::kMap).value();
  for (std::size_t level = 0; level <= kTypeSteps; ++level)
    innermost = crdt::Map(*innermost).set("in", crdt::NewType{.kind = crdt::TypeKind::kMap});
  const Bytes full = one_.doc.encode_state_as_update_v1();
  const Judgement judgement = judged(crdt::decode_update_v1(full).value(), kAlice);
  ASSERT_EQ(judgement.outcome, Outcome::kRefused);
  EXPECT_EQ(judgement.refusal->reason, "nested_too_deep");
}

TEST_F(JudgementTest, AnEmptyUpdateIsNothingNew) {
  EXPECT_EQ(judged({}, kBob).outcome, Outcome::kNothingNew);
  head_.rules = access::Rules::owner();
  EXPECT_EQ(judged({}, kBob).outcome, Outcome::kNothingNew);
}

}  // namespace
}  // namespace syncline::room
