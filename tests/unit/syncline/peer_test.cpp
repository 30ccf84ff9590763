// A Syncer that is its own peer, over real sockets.
#include <gtest/gtest.h>

#include <future>

#include "support/temporary_directory.hpp"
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

TEST(SyncerAsPeer, RejectsOptionsThatContradictIt) {
  EXPECT_THROW(Syncer({.hub = "ws://127.0.0.1:1", .peer = PeerOptions{}}), Error);
  EXPECT_THROW(Syncer({.identity = "hyperty://local/alice", .peer = PeerOptions{}}), Error);
  EXPECT_THROW(Syncer({.peer = PeerOptions{.connect = {"no address"}}}), Error);
}

}  // namespace
}  // namespace syncline
