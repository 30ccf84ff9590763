// Which entries count, without a network.
#include "peer/object/ledger.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <random>

#include "adapters/sodium/sodium_crypto.hpp"
#include "peer/object/author.hpp"
#include "peer/object/intake.hpp"
#include "simulation/random.hpp"
#include "support/seeds.hpp"

namespace syncline::peer {
namespace {

constexpr std::size_t kKeepAll = ~std::size_t{0};

/// One peer's entries and keys.
struct Holder {
  Holder(ssb::Crypto& its_crypto, std::uint8_t seed)
      : crypto(its_crypto),
        keys(crypto.key_pair({seed})),
        url(resolve_self("peer://self/a", crypto.key_pair({1}).public_key)),
        ledger(crypto.key_pair({1}).public_key),
        author(crypto, keys, url) {}

  Entry add(const Entry& entry) {
    author.learn_keys(entry, ledger);
    ledger.add(entry);
    ledger.settle();
    return entry;
  }
  Entry write() { return add(author.write(ledger, view_of("update"))); }
  Intake receive(std::vector<Entry> entries) {
    return take_in(crypto, url, ledger, std::move(entries), {}, [this](Entry entry) {
      author.learn_keys(entry, ledger);
      ledger.add(std::move(entry));
    });
  }
  std::vector<Entry> entries() const {
    std::vector<Entry> copies;
    for (const Entry* entry : ledger.entries()) copies.push_back(*entry);
    return copies;
  }
  void learn_from(const Holder& other) { receive(other.entries()); }
  std::vector<Hash> applied() const {
    std::vector<Hash> hashes;
    for (const Entry* entry : ledger.applied()) hashes.push_back(entry->hash);
    return hashes;
  }
  bool applies(const Entry& entry) const { return std::ranges::count(applied(), entry.hash) == 1; }

  ssb::Crypto& crypto;
  const ssb::KeyPair keys;
  const std::string url;
  Ledger ledger;
  Author author;
};

class Counting : public ::testing::Test {
 protected:
  Counting() {
    owner.add(owner.author.create());
    owner.add(
        owner.author.grant(owner.ledger.membership(), bob.keys.public_key, Role::kWriter).value());
    owner.add(owner.author.grant(owner.ledger.membership(), carol.keys.public_key, Role::kWriter)
                  .value());
    owner.add(owner.author.grant(owner.ledger.membership(), reader.keys.public_key, Role::kReader)
                  .value());
    for (Holder* member : {&bob, &carol, &reader}) member->learn_from(owner);
  }

  Entry kick(const Holder& member) {
    return owner.add(owner.author.revoke(owner.ledger, member.keys.public_key, Role::kReader));
  }
  /// Another entry by Bob at the position of `entry`.
  Entry twin_of(const Entry& entry) {
    return sign_entry(*crypto, bob.keys, {*entry.as<Data>()}, view_of("another payload"));
  }

  simulation::SeededRandom random{1};
  const std::unique_ptr<ssb::Crypto> crypto = adapters::make_sodium_crypto(random);
  Holder owner{*crypto, 1};
  Holder bob{*crypto, 2};
  Holder carol{*crypto, 3};
  Holder reader{*crypto, 4};
};

TEST_F(Counting, AnEntryWaitsForThoseThatItNames) {
  const Entry first = bob.write();
  carol.learn_from(bob);
  const Entry second = carol.write();
  reader.receive({second});
  EXPECT_FALSE(reader.applies(second));
  EXPECT_EQ(reader.ledger.missing(), std::set{first.hash});
  reader.receive({first});
  EXPECT_EQ(reader.applied(), (std::vector{first.hash, second.hash}));
}

TEST_F(Counting, ARevocationKeepsTheCutAndWhatAWriterHasShown) {
  const Entry within = bob.write();
  owner.learn_from(bob);
  const Entry seen = bob.write();
  carol.learn_from(bob);
  carol.ledger.take_applied();
  const Entry beyond = bob.write();
  reader.learn_from(bob);
  reader.ledger.take_applied();

  const Entry revocation = kick(bob);
  reader.receive({revocation});
  EXPECT_EQ(reader.applied(), std::vector{within.hash});
  EXPECT_EQ(reader.ledger.retracted(), std::vector{beyond.hash});
  carol.receive({revocation});
  carol.write();
  EXPECT_TRUE(carol.ledger.retracted().empty());
  for (Holder* member : {&owner, &reader}) {
    member->learn_from(carol);
    member->learn_from(bob);
    EXPECT_TRUE(member->applies(seen));
    EXPECT_FALSE(member->applies(beyond));
  }
  EXPECT_EQ(owner.ledger.find(beyond.hash), nullptr) << "an entry that does not count is not kept";
}

TEST_F(Counting, ARevokedMemberCannotReadLaterEntries) {
  const Entry revocation = kick(bob);
  carol.receive({revocation});
  const Entry later = carol.write();
  bob.learn_from(carol);
  reader.learn_from(carol);
  EXPECT_FALSE(bob.applies(later));
  EXPECT_EQ(text_of(*reader.author.decrypt(later)), "update");
}

TEST_F(Counting, ARestoredOwnerReplacesKeysThatRevokedMembersKnow) {
  Holder restored(*crypto, 1);
  restored.learn_from(owner);
  kick(bob);
  restored.add(restored.author.revoke(restored.ledger, carol.keys.public_key, Role::kReader));
  restored.learn_from(owner);
  EXPECT_FALSE(restored.author.safe_key(restored.ledger.membership()));
  restored.add(restored.author.renew_key(restored.ledger.membership()));
  EXPECT_FALSE(restored.author.complete_keys(restored.ledger.membership()));
  const Entry later = restored.write();
  for (Holder* member : {&bob, &carol, &reader}) {
    member->learn_from(restored);
    EXPECT_EQ(member->applies(later), member == &reader);
  }
}

TEST_F(Counting, AForkRevokesTheLogFromThereOn) {
  const Entry before = bob.write();
  const Entry branch = bob.write();
  reader.learn_from(bob);
  reader.receive({twin_of(branch)});
  EXPECT_EQ(reader.applied(), std::vector{before.hash});
  carol.learn_from(reader);
  EXPECT_EQ(carol.applied(), reader.applied());
  EXPECT_EQ(carol.ledger.membership().forks().begin()->second, 2U);
}

TEST_F(Counting, AForkCannotUndoTheCut) {
  const Entry first = bob.write();
  owner.learn_from(bob);
  kick(bob);
  owner.receive({twin_of(first)});
  EXPECT_EQ(owner.ledger.membership().forks().size(), 1U);
  EXPECT_TRUE(owner.applies(first));
}

TEST_F(Counting, ACheckpointPrunesOnlyTheBranchThatItCovers) {
  const Entry covered = bob.write();
  const Entry twin = twin_of(covered);
  owner.receive({covered});
  owner.add(owner.author.checkpoint(owner.ledger, view_of("state"), kKeepAll));
  EXPECT_EQ(owner.ledger.data_entries(), 0U);
  EXPECT_TRUE(owner.ledger.knows(covered.hash));
  carol.receive({twin});
  const Entry dependent = carol.write();
  owner.receive({dependent});
  EXPECT_EQ(owner.ledger.missing(), std::set{twin.hash});
  owner.receive({twin});
  EXPECT_TRUE(owner.applies(dependent));
}

TEST_F(Counting, ConcurrentCheckpointsAreBothAppliedUntilOneCoversThem) {
  Holder restored(*crypto, 1);
  restored.learn_from(owner);
  for (Holder* copy : {&owner, &restored}) {
    copy->write();
    copy->add(copy->author.checkpoint(copy->ledger, view_of("state"), kKeepAll));
    reader.learn_from(*copy);
  }
  EXPECT_EQ(reader.applied().size(), 2U);
  owner.learn_from(restored);
  const Entry merged = owner.add(owner.author.checkpoint(owner.ledger, view_of("state"), kKeepAll));
  reader.learn_from(owner);
  reader.learn_from(restored);
  EXPECT_EQ(reader.applied(), std::vector{merged.hash});
}

TEST_F(Counting, ALogContinuesAfterItsLastEntryInAnOldCheckpointIsForgotten) {
  bob.write();
  owner.learn_from(bob);
  Checkpoint old = owner.ledger.summarize(kKeepAll);
  old.heads.clear();
  old.key = owner.author.safe_key(owner.ledger.membership()).value();
  owner.add(sign_entry(*crypto, owner.keys, {old, owner.url}, view_of("state")));
  owner.write();
  owner.add(owner.author.checkpoint(owner.ledger, view_of("state"), 0));
  const Entry next = bob.write();
  owner.receive({next});
  EXPECT_TRUE(owner.applies(next));
  EXPECT_TRUE(owner.ledger.has_unlinked());
}

TEST_F(Counting, AChangedEntryInsideARunIsRejected) {
  std::vector<Entry> run = {bob.write(), bob.write(), bob.write()};
  Bytes changed = *run[1].bytes;
  changed[run[1].header_bytes - 1] ^= 1;
  run[1] = decode_entry(*crypto, changed).value();
  const Intake intake = reader.receive(run);
  EXPECT_EQ(intake.error->code(), Code::kUnauthenticated);
  EXPECT_EQ(reader.applied(), std::vector{run[0].hash});
}

TEST_F(Counting, NamingAForgedEntryDoesNotMakeItAuthentic) {
  const Entry forged = sign_entry(*crypto, bob.keys, {*carol.write().as<Data>()}, view_of("x"));
  bob.add(forged);
  EXPECT_EQ(reader.receive({forged, bob.write()}).rejected, 1U);
  EXPECT_EQ(reader.receive({forged}).rejected, 1U);
  EXPECT_TRUE(reader.applied().empty());
}

TEST_F(Counting, AReaderCannotWriteAndAWriterCannotGrant) {
  Data data = *bob.write().as<Data>();
  data.log.grant = owner.ledger.membership().grants_of(reader.keys.public_key, Role::kReader)[0];
  EXPECT_EQ(carol.receive({sign_entry(*crypto, reader.keys, {data})}).added, 0U);
  EXPECT_EQ(
      carol
          .receive({bob.author.grant(bob.ledger.membership(), reader.keys.public_key, Role::kWriter)
                        .value()})
          .rejected,
      1U);
}

TEST_F(Counting, TheOrderOfArrivalDoesNotMatter) {
  Holder* const writers[] = {&owner, &bob, &carol};
  std::vector<Entry> all = owner.entries();
  for (int step = 0; step < 60; ++step) {
    Holder& writer = *writers[random.below(3)];
    if (random.chance(0.4)) writer.learn_from(*writers[random.below(3)]);
    if (writer.author.can_write(writer.ledger)) all.push_back(writer.write());
    if (step == 20)
      all.push_back(owner.add(owner.author.checkpoint(owner.ledger, view_of("s"), kKeepAll)));
    if (step == 30) {
      const Entry branch = bob.write();
      all.insert(all.end(),
                 {branch, twin_of(branch), prove_fork(*crypto, branch, twin_of(branch))});
    }
    if (step == 45) all.push_back(kick(bob));
  }
  std::optional<std::vector<Hash>> expected;
  test::for_each_seed(0.3, [&](std::uint64_t seed) {
    std::ranges::shuffle(all, std::mt19937_64(seed));
    Holder fresh(*crypto, 4);
    for (const Entry& entry : all) {
      // Peers do not add an entry that they know to be pruned.
      if (!fresh.ledger.knows(entry.hash)) fresh.add(entry);
    }
    if (!expected) expected = fresh.applied();
    EXPECT_GT(expected->size(), 20U);
    EXPECT_EQ(fresh.applied(), *expected);
  });
}

}  // namespace
}  // namespace syncline::peer
