// A Syncer that is its own peer, over real sockets.
#include <gtest/gtest.h>

#include <future>

#include "support/temporary_directory.hpp"
#include "syncline/peer_commands.hpp"
#include "syncline/syncer.hpp"

namespace syncline {
namespace {

TEST(SyncerAsPeer, SharesAnObjectByTicketAndKeepsItAcrossARestart) {
  const test::TemporaryDirectory folder;
  Syncer alice{{.peer = PeerOptions{.gossip = "127.0.0.1:0"}}};
  const DataObject board = alice.create("peer://self/board", {{"title", "Plan"}}).get();
  const std::string& url = board.url();
  EXPECT_EQ(url, "peer://" + alice.identity().substr(alice.identity().rfind('/') + 1) + "/board");
  const Value ticket =
      alice.execute(kPeerCommands, "ticket", {{"url", url}, {"role", "writer"}}).get();

  const SyncerOptions options{.data = folder.path(), .peer = PeerOptions{}};
  std::string identity;
  {
    Syncer bob{options};
    identity = bob.identity();
    EXPECT_EQ(bob.execute(kPeerCommands, "join", {{"ticket", ticket}}).get(), Value(url));
  }
  std::promise<std::string> author;
  const Handle observing = board.observe(
      [&](const Changes& changes) { author.set_value(changes.front().by.value_or("")); });
  Syncer bob{options};
  bob.subscribe(url).get()["title"] = "Plan B";
  std::future<std::string> written = author.get_future();
  ASSERT_EQ(written.wait_for(std::chrono::seconds(30)), std::future_status::ready);
  EXPECT_EQ(written.get(), identity);
  EXPECT_EQ(board["title"].get(), Value("Plan B"));
}

TEST(SyncerAsPeer, HasTypedCallsForRolesTicketsAndStatus) {
  Syncer alice{{.peer = PeerOptions{.gossip = "127.0.0.1:0"}}};
  Syncer bob{{.peer = PeerOptions{}}};
  const PeerCommands owner(alice);
  const PeerCommands member(bob);
  const DataObject board = alice.create("peer://self/board", {{"title", "Plan"}}).get();
  const std::string& url = board.url();
  EXPECT_GT(owner.status().get().objects.at(0).unsent, 0U);
  EXPECT_THROW(owner.wait_until_sent(url, std::chrono::milliseconds(1)).get(), Error);

  const std::string spare = owner.ticket(url, {.expires_in = std::chrono::hours(1)}).get();
  EXPECT_EQ(member.join(owner.ticket(url, {.role = PeerRole::kWriter}).get()).get(), url);
  const std::vector<TicketStatus> tickets = owner.tickets(url).get();
  EXPECT_TRUE(tickets.at(0).open && tickets.at(0).expires > std::chrono::system_clock::now());
  EXPECT_EQ(tickets.at(1).used_by, bob.identity());
  owner.cancel_ticket(spare).get();
  EXPECT_EQ(owner.tickets().get().size(), 1U);

  bob.subscribe(url).get()["title"] = "Plan B";
  member.wait_until_sent(url).get();
  alice.catch_up(url).get();
  EXPECT_EQ(board["title"].get(), Value("Plan B"));
  owner.set_role(url, bob.identity(), PeerRole::kOwner).get();
  owner.wait_until_sent(url).get();
  const PeerStatus status = member.status().get();
  EXPECT_EQ(status.objects.at(0).role, PeerRole::kOwner);
  EXPECT_EQ(status.objects.at(0).members.size(), 2U);
  EXPECT_EQ(status.connections.at(0).identity, alice.identity());
  EXPECT_EQ(member.rejected_edits(url).get(), Value::array());
  member.resume_rejected(url).get();
  member.discard_rejected(url).get();
  EXPECT_FALSE(member.export_copy(url).get().empty());
}

TEST(SyncerAsPeer, RejectsOptionsThatContradictIt) {
  EXPECT_THROW(Syncer({.hub = "ws://127.0.0.1:1", .peer = PeerOptions{}}), Error);
  EXPECT_THROW(Syncer({.identity = "hyperty://local/alice", .peer = PeerOptions{}}), Error);
  EXPECT_THROW(Syncer({.peer = PeerOptions{.connect = {"no address"}}}), Error);
}

}  // namespace
}  // namespace syncline
