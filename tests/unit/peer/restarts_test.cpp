// What a restart keeps: saved edits, and the way to the other members.
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

class PeerRestarts : public PeersFixture {
 protected:
  std::string save() {
    return outcome_of(
        alice.request<void>([](sync::Syncer& client, auto done) { client.save_at_host(done); }));
  }
  void move_alice_and_write() {
    settle();
    ++alice.port;
    restart(alice);
    alice.set(url, "n", 1).or_throw();
    settle();
  }
};

TEST_F(PeerRestarts, SaveFailsWhileTheDiskIsFullAndThenSurvivesACrash) {
  alice.subscribe(url)["n"] = 1;
  alice.disk.set_full(true);
  EXPECT_EQ(save(), "storage");
  EXPECT_EQ(save(), "storage");
  alice.disk.set_full(false);
  settle();
  alice.subscribe(url)["m"] = 2;
  EXPECT_EQ(save(), "ok");
  restart(alice);
  EXPECT_EQ(alice.get(url).value(), Value::object({{"title", "Plan"}, {"n", 1}, {"m", 2}}));
}

TEST_F(PeerRestarts, AFounderAtAnotherPortDialsTheHolderOfATicket) {
  SimulatedPeer& bob = start("bob", {});
  bob.command("join", ticket_of(alice, "writer")).value();
  move_alice_and_write();
  EXPECT_EQ(member_at(bob, "n"), Value(1));
}

TEST_F(PeerRestarts, AFounderAtAnotherPortDialsAnInvitedMember) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  move_alice_and_write();
  EXPECT_EQ(member_at(bob, "n"), Value(1));
}

TEST_F(PeerRestarts, AMemberThatDoesNotListenLearnsTheNewPortFromAnother) {
  SimulatedPeer& bob = start("bob", {});
  SimulatedPeer& carol = add("carol");
  carol.listens = false;
  carol.start();
  for (SimulatedPeer* const peer : {&bob, &carol})
    peer->command("join", ticket_of(alice, "writer")).value();
  move_alice_and_write();
  bob.crash();
  alice.set(url, "n", 2).or_throw();
  settle();
  EXPECT_EQ(member_at(carol, "n"), Value(2));
}

}  // namespace
}  // namespace syncline::test
