// What a data file holds of an object: entries, snapshots, and what is left of damaged ones.
#include "sync/queue/kept.hpp"

#include <gtest/gtest.h>

#include "object/live_object.hpp"

namespace syncline::sync {
namespace {

crdt::Map tree(crdt::Doc& doc) {
  return crdt::Map(**doc.root(object::kDataRoot, crdt::TypeKind::kMap));
}

Value json(crdt::Doc& doc) {
  return (*doc.root(object::kDataRoot, crdt::TypeKind::kMap))->to_json();
}

/// The update that setting a member makes.
SharedBytes set(crdt::Doc& doc, const std::string& key, const Value& value) {
  const crdt::StateVector before = doc.state_vector();
  tree(doc).set(key, value);
  return share(doc.encode_state_as_update_v1(before));
}

class KeptTest : public ::testing::Test {
 protected:
  void write(const JournalEntry& entry) {
    stored_.tail.push_back({.object = "comm://x/o",
                            .seq = ++seq_,
                            .kind = storage::RecordKind::kUpdate,
                            .author = {},
                            .time_ms = 0,
                            .bytes = encode_entry(entry)});
  }
  Kept read() {
    stored_.head = facts_.encode();
    Result<Kept> kept = read_kept(stored_);
    EXPECT_TRUE(kept.ok()) << kept.error().message();
    return *std::move(kept);
  }
  /// Puts a snapshot in the place of the journal.
  void fold() {
    Kept kept = read();
    kept.fold();
    stored_.snapshot = kept.encode_snapshot();
    stored_.upto = kept.seq;
    stored_.tail.clear();
  }

  Facts facts_{.owner = "hyperty://x/alice",
               .epoch = 3,
               .incarnation = "i",
               .creation = std::nullopt,
               .followed = true};
  storage::Stored stored_;
  std::uint64_t seq_ = 0;
  crdt::Doc mine_{{.client = 1}};
  crdt::Doc theirs_{{.client = 2}};
};

TEST_F(KeptTest, BaseAndQueueAreToldApart) {
  write(Came{.position = 1, .by = "hyperty://x/bob", .update = set(theirs_, "a", 1)});
  write(Made{.number = 1, .relayed = false, .update = set(mine_, "b", 2)});
  write(Made{.number = 2, .relayed = true, .update = set(mine_, "c", 3)});
  write(Settled{.upto = 1, .position = 2});
  for (int round = 0; round < 2; ++round) {
    const Kept kept = read();
    EXPECT_EQ(kept.position, 2u);
    EXPECT_EQ(kept.made, 2u);
    ASSERT_EQ(kept.queue.size(), 1u);
    EXPECT_EQ(kept.queue[0].number, 2u);
    EXPECT_TRUE(kept.queue[0].relayed);
    EXPECT_EQ(json(*base_document(kept, 0)), Value::object({{"a", 1}, {"b", 2}}));
    EXPECT_EQ(json(*local_document(kept, 0)), Value::object({{"a", 1}, {"b", 2}, {"c", 3}}));
    fold();  // And once more from the snapshot.
  }
}

TEST_F(KeptTest, AnAcknowledgementSettlesNoMoreThanItNames) {
  // Six wait and the third is acknowledged: three stay.
  for (std::uint64_t i = 1; i <= 6; ++i)
    write(Made{.number = i, .relayed = false, .update = set(mine_, "k" + std::to_string(i), i)});
  write(Settled{.upto = 3, .position = 4});
  const Kept kept = read();
  ASSERT_EQ(kept.queue.size(), 3u);
  EXPECT_EQ(kept.queue.front().number, 4u);
}

TEST_F(KeptTest, AFirstStateIsTheRoomsOnceItConfirmsIt) {
  facts_.creation = Creation{.nonce = "n", .access = "open", .invite = {"hyperty://x/bob"}};
  write(Began{set(mine_, "a", 1)});
  EXPECT_TRUE(json(*base_document(read(), 0)).members().empty());
  fold();
  EXPECT_EQ(read().facts, facts_);
  EXPECT_EQ(json(*local_document(read(), 0)), Value::object({{"a", 1}}));
  write(Confirmed{.position = 1});
  facts_.creation.reset();
  EXPECT_EQ(json(*base_document(read(), 0)), Value::object({{"a", 1}}));
  EXPECT_FALSE(read().first);
}

TEST_F(KeptTest, WhatIsMissingIsDamage) {
  const auto fails = [&] {
    stored_.head = facts_.encode();
    const Result<Kept> kept = read_kept(stored_);
    return !kept.ok() && kept.error().code() == Code::kMalformed;
  };
  EXPECT_TRUE(fails());  // Nothing but a head.
  write(Came{.position = 1, .by = "hyperty://x/bob", .update = set(theirs_, "a", 1)});
  write(Made{.number = 1, .relayed = false, .update = set(mine_, "b", 2)});
  write(Made{.number = 2, .relayed = false, .update = set(mine_, "c", 3)});
  EXPECT_FALSE(fails());
  const std::vector<storage::Record> all = stored_.tail;
  for (const std::ptrdiff_t lost : {0, 1}) {
    stored_.tail = all;
    stored_.tail.erase(stored_.tail.begin() + lost);
    EXPECT_TRUE(fails()) << "without entry " << lost + 1;
  }
  stored_.tail = all;
  facts_.creation = Creation{.nonce = "n"};
  EXPECT_TRUE(fails());  // It is to be created, and there is no first state.
}

TEST_F(KeptTest, AResetLeavesTheParkedEdits) {
  Change change{.type = Change::Type::kSplice, .path = {"list", std::size_t{2}}};
  change.index = 3;
  change.removed = Value::array({1});
  change.inserted = Value::array({"two", Value::object({{"x", nullptr}})});
  write(Made{.number = 1, .relayed = false, .update = set(mine_, "a", 1)});
  write(RejectedEntry{.id = 1,
                      .why = Error(Code::kConflict, "gap", "what it depends on is missing"),
                      .time_ms = 5,
                      .changes = {change}});
  write(RejectedEntry{.id = 2, .why = Error(Code::kDenied, "no"), .time_ms = 6, .changes = {}});
  write(Released{2});
  const SharedBytes lost = set(mine_, "lost", 1);
  write(RejectedEntry{.id = 3, .why = Error(Code::kDenied, "no"), .changes = {}, .lost = lost});
  write(Reset{.position = 9, .state = set(theirs_, "b", 2)});
  for (int round = 0; round < 2; ++round) {
    const Kept kept = read();
    EXPECT_TRUE(kept.queue.empty());
    EXPECT_EQ(kept.made, 1u);
    EXPECT_EQ(kept.position, 9u);
    EXPECT_EQ(json(*local_document(kept, 0)), Value::object({{"b", 2}}));
    ASSERT_EQ(kept.rejected.size(), 2u);
    ASSERT_TRUE(kept.rejected.at(3).lost);
    EXPECT_EQ(*kept.rejected.at(3).lost, *lost);
    const RejectedEntry& rejected = kept.rejected.at(1);
    EXPECT_EQ(rejected.why.reason(), "gap");
    EXPECT_EQ(rejected.time_ms, 5);
    ASSERT_EQ(rejected.changes.size(), 1u);
    EXPECT_EQ(to_value(rejected.changes[0]), to_value(change));
    EXPECT_FALSE(rejected.lost);
    EXPECT_EQ(kept.last_rejected, 3u);
    fold();
  }
}

TEST_F(KeptTest, AJournalThatAnEarlierVersionFoldedIsReadToo) {
  encoding::Writer second;
  second.var_uint(2);
  second.var_bytes(*set(theirs_, "a", 1));
  second.u8(0);
  for (const std::uint64_t number : {4U, 0U, 0U, 0U, 0U}) second.var_uint(number);
  stored_.snapshot = second.take();
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(read().position, 4u);
    EXPECT_EQ(json(*base_document(read(), 0)), Value::object({{"a", 1}}));
    ASSERT_EQ(base_updates(read()).size(), 1u);
    EXPECT_EQ(base_updates(read())[0].structs.size(), 1u);
    fold();
  }
}

TEST_F(KeptTest, WhatAnEarlierVersionParkedIsReadToo) {
  encoding::Writer third;
  third.var_uint(3);
  third.var_bytes(Bytes());
  for (const std::uint64_t number : {0U, 4U, 0U, 0U, 1U, 1U}) third.var_uint(number);
  stored_.snapshot = third.take();
  const Bytes entry = encode_entry(RejectedEntry{.id = 1, .why = Error(Code::kDenied, "no")});
  stored_.snapshot.insert(stored_.snapshot.end(), entry.begin() + 1, entry.end());
  for (int round = 0; round < 2; ++round) {
    ASSERT_EQ(read().rejected.size(), 1u);
    EXPECT_FALSE(read().rejected.at(1).lost);
    fold();
  }
}

TEST_F(KeptTest, ADamagedSnapshotIsAnError) {
  write(Came{.position = 1, .by = "hyperty://x/bob", .update = set(theirs_, "a", 1)});
  fold();
  stored_.head = facts_.encode();
  stored_.snapshot[stored_.snapshot.size() / 2] ^= 1;
  EXPECT_EQ(read_kept(stored_).error().code(), Code::kMalformed);
}

TEST_F(KeptTest, AnUpdateThatCannotBeDecodedIsAnError) {
  const SharedBytes invalid = share(Bytes{9, 9, 9});
  const std::vector<JournalEntry> entries{
      Began{invalid}, Made{.number = 1, .update = invalid}, Came{.position = 1, .update = invalid},
      Reset{.position = 1, .state = invalid}, RejectedEntry{.id = 1, .lost = invalid}};
  for (const JournalEntry& entry : entries) {
    stored_ = {.head = facts_.encode()};
    seq_ = 0;
    write(entry);
    const Result<Kept> kept = read_kept(stored_);
    ASSERT_FALSE(kept.ok()) << entry.index();
    EXPECT_EQ(kept.error().code(), Code::kMalformed);
  }
}

TEST_F(KeptTest, HintsKeepTheFormatThatEarlierReleasesRead) {
  const std::uint8_t format = facts_.encode().front();
  for (const bool read_only : {false, true})
    for (const std::uint64_t version : {0U, 12U}) {
      facts_.read_only = read_only;
      facts_.schema_app_version = version;
      const Facts read = Facts::decode(facts_.encode()).value();
      EXPECT_EQ(facts_.encode().front(), format);
      EXPECT_EQ(read.read_only, read_only);
      EXPECT_EQ(read.schema_app_version, version);
      EXPECT_FALSE(read.missing);
    }
  EXPECT_EQ((Facts{.missing = true, .read_only = true, .schema_app_version = 12}.encode()),
            Facts{.missing = true}.encode());
}

TEST_F(KeptTest, DamagedBytesAreAnErrorAndNewerOnesSaySo) {
  EXPECT_EQ(Facts::decode(Bytes{}).error().code(), Code::kMalformed);
  EXPECT_EQ(Facts::decode(Bytes{9}).error().code(), Code::kUnavailable);
  Bytes torn = facts_.encode();
  torn.pop_back();
  EXPECT_EQ(Facts::decode(torn).error().code(), Code::kMalformed);
  Kept kept;
  EXPECT_EQ(kept.replay(storage::Record{.object = "o", .seq = 1, .bytes = {5, 1}}).error().code(),
            Code::kMalformed);
  EXPECT_EQ(kept.replay(storage::Record{.object = "o", .seq = 1, .bytes = {99}}).error().code(),
            Code::kUnavailable);
}

}  // namespace
}  // namespace syncline::sync
