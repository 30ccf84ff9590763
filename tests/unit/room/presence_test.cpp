// Presence: y-protocols' clock rules, and whose a state is.
#include "room/members/presence.hpp"

#include <gtest/gtest.h>

#include "bus/address.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

using States = std::vector<crdt::PresenceState>;

class PresenceTest : public ::testing::Test {
 protected:
  States receive(const std::string& session, const std::string& identity, States states) {
    return presence_.receive(session, identity, states, now_).changed;
  }
  /// The first frame of a Yjs provider's connection.
  Presence::Received connect(const std::string& session, const crdt::PresenceState& own,
                             Presence::Returning returning = Presence::Returning::kIfKnown) {
    now_ += std::chrono::seconds(1);
    return presence_.receive(session, "a", {&own, 1}, now_, returning);
  }
  States states() const { return presence_.states(now_); }

  Duration now_{0};
  Presence presence_;
};

TEST_F(PresenceTest, TakesNewerClocksOnly) {
  EXPECT_EQ(receive("s1", "a", {{1, 1, "{}"}}), (States{{1, 1, "{}"}}));
  EXPECT_EQ(receive("s1", "a", {{1, 1, "{\"x\":1}"}}), States{});
  EXPECT_EQ(receive("s1", "a", {{1, 3, "{\"x\":1}"}}), (States{{1, 3, "{\"x\":1}"}}));
  EXPECT_EQ(receive("s1", "a", {{1, 2, "{}"}}), States{});
  EXPECT_EQ(states(), (States{{1, 3, "{\"x\":1}"}}));
}

TEST_F(PresenceTest, AClientThatMissedARaisedClockIsSeenWhenItReturns) {
  connect("yjs", {1, 1, "1"});
  connect("ann", {2, 1, "2"}, Presence::Returning::kSyncApi);
  now_ += std::chrono::seconds(1);
  presence_.leave("yjs", now_);
  ASSERT_EQ(connect("yjs again", {1, 1, "1"}).changed, (States{{1, 2, "1"}, {2, 2, "2"}}));
  presence_.leave("ann", now_);
  EXPECT_EQ(connect("ann again", {2, 2, "2"}, Presence::Returning::kSyncApi).changed,
            (States{{2, 3, "2"}}));
}

TEST_F(PresenceTest, AnEchoOfTheSameClockChangesNothing) {
  receive("s1", "a", {{1, 1, "{}"}});
  EXPECT_EQ(receive("s2", "b", {{1, 1, "{}"}}), States{});
  EXPECT_EQ(receive("s2", "b", {{1, 1, "null"}}), States{});
  EXPECT_EQ(presence_.leave("s2", now_), States{});
  EXPECT_EQ(presence_.leave("s1", now_), (States{{1, 1, "null"}}));
}

TEST_F(PresenceTest, NullRemoves) {
  receive("s1", "a", {{1, 1, "{}"}, {2, 1, "{}"}});
  EXPECT_EQ(receive("s1", "a", {{1, 2, "null"}}), (States{{1, 2, "null"}}));
  EXPECT_EQ(receive("s1", "a", {{2, 1, "null"}}), (States{{2, 1, "null"}})) << "its own";
  EXPECT_TRUE(states().empty());
  EXPECT_EQ(receive("s1", "a", {{9, 1, "null"}}), States{}) << "never there";
}

TEST_F(PresenceTest, AnIdOfAnotherIdentityCannotBeRaised) {
  receive("s1", "a", {{1, 1, "{}"}});
  EXPECT_EQ(receive("s2", "b", {{1, 2, "{\"evil\":1}"}}), States{});
  EXPECT_EQ(receive("s2", "b", {{1, 2, "null"}}), States{});
  EXPECT_EQ(states(), (States{{1, 1, "{}"}}));
}

TEST_F(PresenceTest, AnIdOfTheSameIdentityChangesHands) {
  receive("s1", "a", {{1, 1, "{}"}});
  EXPECT_EQ(receive("s2", "a", {{1, 2, "{}"}}), (States{{1, 2, "{}"}}));
  EXPECT_EQ(presence_.leave("s1", now_), States{});
  EXPECT_EQ(presence_.leave("s2", now_), (States{{1, 2, "null"}}));
}

TEST_F(PresenceTest, WhatAnotherTabRelayedIsWhoseItIsOnceTheyCome) {
  receive("bob", "b", {{2, 1, "{}"}});
  EXPECT_EQ(receive("bob", "b", {{1, 1, "{}"}}), (States{{1, 1, "{}"}}));
  EXPECT_EQ(presence_.identity_of(1), nullptr) << "bob only speaks for it";
  EXPECT_EQ(*presence_.identity_of(2), "b");
  receive("alice", "a", {{1, 1, "{}"}});
  ASSERT_NE(presence_.identity_of(1), nullptr);
  EXPECT_EQ(*presence_.identity_of(1), "a");
  EXPECT_EQ(receive("bob", "b", {{1, 2, "{}"}}), States{});
  EXPECT_EQ(presence_.leave("bob", now_), (States{{2, 1, "null"}}));
  EXPECT_EQ(receive("alice", "a", {{1, 2, "{}"}}), (States{{1, 2, "{}"}}));
}

TEST_F(PresenceTest, AnIdStaysWithWhoeverShowedItWhileTheyAreAway) {
  receive("ann", "a", {{1, 1, "{}"}});
  presence_.leave("ann", now_);
  EXPECT_EQ(receive("eve", "e", {{9, 1, "{}"}, {1, 1000, "{\"evil\":1}"}}), (States{{9, 1, "{}"}}));
  EXPECT_EQ(receive("eve again", "e", {{1, 1000, "{\"evil\":1}"}}), States{});
  EXPECT_EQ(receive("another tab of ann's", "a", {{2, 1, "{}"}, {1, 2, "{}"}}).size(), 2U);
  EXPECT_EQ(receive("ann", "a", {{1, 3, "{}"}}), (States{{1, 3, "{}"}}));
}

TEST_F(PresenceTest, WhoeverWasNobodyMayComeBackAsSomebody) {
  receive("s1", std::string(bus::kAnonymous), {{1, 1, "{}"}});
  presence_.leave("s1", now_);
  EXPECT_EQ(receive("s2", "a", {{1, 2, "{}"}}), (States{{1, 2, "{}"}}));
}

TEST_F(PresenceTest, AnEchoAfterTheEndDoesNotBringAStateBack) {
  receive("s1", "a", {{1, 4, "{}"}});
  presence_.leave("s1", now_);
  EXPECT_EQ(receive("s2", "b", {{1, 4, "{}"}}), States{});
  EXPECT_EQ(receive("s3", "a", {{1, 5, "{}"}}), (States{{1, 5, "{}"}}));
}

TEST_F(PresenceTest, WhoeverComesIsNotToldOfThoseWhoWentSilent) {
  receive("frozen", "a", {{1, 1, "{}"}});
  receive("s2", "b", {{2, 1, "{}"}});
  now_ += kPresenceFor / 2;
  receive("s2", "b", {{2, 2, "{}"}});
  EXPECT_EQ(states().size(), 2U);
  now_ += kPresenceFor / 2;
  EXPECT_EQ(states(), (States{{2, 2, "{}"}}));
  EXPECT_EQ(receive("frozen", "a", {{1, 2, "{}"}}).size(), 1U);
  EXPECT_EQ(states().size(), 2U) << "it woke up";
}

TEST_F(PresenceTest, AReconnectRaisesTheClocksThatClientsHaveSeen) {
  EXPECT_FALSE(connect("ann", {1, 4, "1"}).raised);
  connect("bob", {2, 7, "2"});
  presence_.leave("ann", now_);
  connect("cleo", {3, 1, "3"});
  const Presence::Received back = connect("ann again", {1, 4, "1"});
  EXPECT_TRUE(back.raised);
  EXPECT_EQ(back.changed, (States{{1, 5, "1"}, {2, 8, "2"}})) << "Ann has not seen Cleo's clock";
  EXPECT_EQ(receive("bob", "a", {{2, 8, "2"}}), States{}) << "the owner's echo";
  EXPECT_EQ(receive("bob", "a", {{2, 8, "22"}}), (States{{2, 9, "22"}})) << "a concurrent change";
  EXPECT_EQ(receive("bob", "a", {{2, 10, "23"}}), (States{{2, 10, "23"}}));
  EXPECT_EQ(receive("bob", "a", {{2, 10, "24"}}), States{});
}

TEST_F(PresenceTest, AReconnectTakesTheStateOverFromAConnectionThatIsStillOpen) {
  connect("ann", {1, 4, "1"});
  EXPECT_EQ(connect("ann again", {1, 4, "1"}).changed, (States{{1, 5, "1"}}));
  EXPECT_EQ(presence_.leave("ann", now_), States{});
}

TEST_F(PresenceTest, AfterARestartAClientWithContentCountsAsReconnecting) {
  EXPECT_EQ(connect("ann", {1, 4, "1"}, Presence::Returning::kLikely).changed,
            (States{{1, 5, "1"}}));
}

TEST_F(PresenceTest, ReportsStatesOverTheLimit) {
  States many;
  for (std::uint64_t client = 0; client <= kPresenceStatesOfSession; ++client)
    many.push_back({client, 1, "1"});
  EXPECT_TRUE(presence_.receive("s1", "a", many, now_).over_limit);
  EXPECT_FALSE(connect("s2", {999, 1, "1"}).over_limit);
}

TEST_F(PresenceTest, IsBounded) {
  std::uint64_t client = 0;
  for (int session = 0; client < crdt::kPresenceEntries; ++session) {
    States many;
    for (std::size_t i = 0; i < kPresenceStatesOfSession; ++i) many.push_back({client++, 1, "{}"});
    EXPECT_EQ(receive("s" + std::to_string(session), "a", many).size(), many.size());
  }
  EXPECT_EQ(receive("another", "a", {{client, 1, "{}"}}), States{});
}

TEST_F(PresenceTest, FitsIntoOneMessageForWhoeverComes) {
  const std::string large = '"' + std::string(crdt::kPresenceStateBytes - 2, 'x') + '"';
  const std::uint64_t fit = kPresenceBytes / large.size();
  const auto say = [&](std::uint64_t client, std::uint64_t clock, const std::string& json) {
    const std::string name = "s" + std::to_string(client);
    return receive(name, name, {{client, clock, json}}).size();
  };
  for (std::uint64_t client = 0; client < 2 * fit; ++client)
    EXPECT_EQ(say(client, 1, large), client < fit ? 1U : 0U) << client;
  EXPECT_EQ(say(9999, 1, "{}"), 0U);
  EXPECT_EQ(say(0, 2, "{}"), 1U) << "a smaller one takes its place";
  EXPECT_EQ(say(1, 2, "null"), 1U);
  EXPECT_EQ(say(9999, 2, large), 1U);
  EXPECT_EQ(say(10000, 1, large), 0U);
  presence_.leave("s9999", now_);
  EXPECT_EQ(say(10000, 2, large), 1U);
}

TEST_F(PresenceTest, NobodyFillsARoomAlone) {
  const std::string large = '"' + std::string(crdt::kPresenceStateBytes - 2, 'x') + '"';
  const std::uint64_t fit = kPresenceBytesOfSession / large.size();
  States many;
  for (std::uint64_t client = 0; client < 2 * fit; ++client) many.push_back({client, 1, large});
  EXPECT_EQ(receive("s1", "a", many).size(), fit);
  EXPECT_EQ(receive("s1", "a", {{0, 2, "{}"}}).size(), 1U) << "a smaller one takes its place";
  EXPECT_EQ(receive("s1", "a", {{0, 3, large}}).size(), 1U);
  EXPECT_EQ(receive("s1", "a", {{1, 2, large + " "}}), States{}) << "a larger one does not";
  EXPECT_EQ(receive("s2", "b", many).size(), fit) << "others are not in its way";
  many.clear();
  for (std::uint64_t client = 100; client < 1000; ++client) many.push_back({client, 1, "1"});
  EXPECT_EQ(receive("s3", "c", many).size(), kPresenceStatesOfSession);
  presence_.leave("s3", now_);
  EXPECT_EQ(receive("s4", "c", many).size(), kPresenceStatesOfSession);
}

TEST(PresenceCodec, IsYProtocols) {
  const States states{{1, 2, "{}"}, {300, 1, "null"}};
  const Bytes bytes{2, 1, 2, 2, '{', '}', 0xac, 2, 1, 4, 'n', 'u', 'l', 'l'};
  EXPECT_EQ(crdt::encode_presence(states), bytes);
  EXPECT_EQ(crdt::decode_presence(bytes).value(), states);
  for (std::size_t length = 0; length < bytes.size(); ++length)
    EXPECT_FALSE(crdt::decode_presence(ByteView(bytes).first(length)).ok()) << length;
}

TEST(PresenceCodec, RefusesWhatWouldBreakOthers) {
  EXPECT_FALSE(crdt::decode_presence(Bytes{1, 1, 1, 1, '{'}).ok()) << "no JSON";
  EXPECT_FALSE(crdt::decode_presence(Bytes{0, 0}).ok()) << "bytes after the last state";
  const crdt::PresenceState huge{1, 1, '"' + std::string(crdt::kPresenceStateBytes, 'x') + '"'};
  EXPECT_FALSE(crdt::decode_presence(crdt::encode_presence({&huge, 1})).ok());
}

}  // namespace
}  // namespace syncline::room
