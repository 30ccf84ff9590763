// The routes of a ticket, its life cycle, and how its holders find each other.
#include "peer/network/ticket.hpp"
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

using PeerTickets = PeersFixture;

TEST_F(PeerTickets, ATicketIsListedExpiresAndCanBeCancelled) {
  const Value tickets[] = {ticket_of(alice, "writer"), ticket_of(alice, "reader", 60),
                           ticket_of(alice, "reader"), ticket_of(alice, "owner", 60)};
  SimulatedPeer& bob = start("bob", {});
  SimulatedPeer& eve = start("eve", {});
  bob.command("join", tickets[3]).value();
  const auto states = [&] {
    std::string all;
    const Value listed = alice.command("tickets").take_or_throw();
    for (const Value& ticket : listed.items()) all += ticket["state"].string() + " ";
    return all;
  };
  EXPECT_EQ(states(), "open open open used ");
  alice.command("cancel", tickets[0]).value();
  const Value id = alice.command("tickets").value()[1]["id"];
  alice.command("cancel", Value::object({{"ticket", id}})).value();
  EXPECT_EQ(outcome_of(alice.command("cancel", tickets[0])), "not_found");
  restart(alice);
  world.run_for(61s);
  EXPECT_EQ(states(), "expired used ");
  for (const Value& ticket : tickets) EXPECT_EQ(outcome_of(eve.command("join", ticket)), "denied");
  EXPECT_EQ(role_at(alice, bob), "owner");
  EXPECT_THROW(ticket_of(alice, "reader", -1), Error);
  EXPECT_EQ(alice.command("cancel", tickets[3]).value(), Value(bob.identity()));
}

TEST_F(PeerTickets, AnAbandonedConnectionIsNotLoggedAsRejected) {
  simulation::StreamNetwork sockets{network, add("bob").node};
  const Handle dialing =
      sockets.connect(alice.address().endpoint(), [](const auto& stream) { stream.value(); });
  world.run_for(1s);
  EXPECT_TRUE(logged("during the handshake"));
  EXPECT_FALSE(logged("rejected a connection"));
}

TEST_F(PeerTickets, ATicketUsesAnExistingConnectionAfterTheOwnerHasMoved) {
  const Value ticket = ticket_of(alice, "writer");
  alice.port = 9009;
  restart(alice);
  SimulatedPeer& bob = start("bob", {});
  EXPECT_EQ(outcome_of(bob.command("join", ticket)), "unavailable");
  bob.connect = {alice.address()};
  alice.connect = {bob.address()};
  restart(alice);
  restart(bob);
  settle();
  EXPECT_EQ(bob.command("join", ticket).take_or_throw(), Value(url));
}

TEST_F(PeerTickets, ATicketWorksThroughARelayThatKnowsOnlyTheOwner) {
  alice.listens = false;
  SimulatedPeer& relay = use_relay({.allow = {alice.keys.public_key}});
  const Value ticket = ticket_of(alice, "writer");
  SimulatedPeer& bob = add("bob");
  bob.listens = false;
  bob.start();
  const std::string own = bob.create("own", Value::object());
  alice.crash();
  EXPECT_EQ(outcome_of(bob.command("join", ticket)), "unavailable");
  alice.start();
  world.run_for(1s);
  EXPECT_EQ(bob.command("join", ticket).take_or_throw(), Value(url));
  EXPECT_EQ(outcome_of(start("eve", {}).command("join", ticket)), "denied");

  alice.crash();
  restart(bob);
  bob.set(url, "n", 1).or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(bob)), "ok");
  bob.crash();
  alice.start();
  settle();
  EXPECT_EQ(member_at(alice, "n"), Value(1));
  EXPECT_FALSE(relay.disk_contains(own) || logged(own))
      << "the relay is offered only the joined object";
}

TEST_F(PeerTickets, ATicketWaitsForARelayThatIsStillConnecting) {
  use_relay();
  for (const bool listens : {true, false}) {
    alice.listens = listens;
    restart(alice);
    ASSERT_TRUE(alice.process->core.node().connections().empty());
    const Value ticket = ticket_of(alice, "writer");
    EXPECT_EQ(peer::decode_ticket(ticket["ticket"].string()).value().relays, alice.connect);
  }
}

TEST_F(PeerTickets, ATicketLeavesOutARelayThatDoesNotAnswer) {
  network.part({&use_relay().node}, simulation::Partition::kStall);
  restart(alice);
  const Value ticket = ticket_of(alice, "writer");
  EXPECT_TRUE(peer::decode_ticket(ticket["ticket"].string()).value().relays.empty());
  alice.listens = false;
  restart(alice);
  EXPECT_EQ(outcome_of(alice.command("ticket", Value::object({{"url", url}}))), "conflict");
}

TEST_F(PeerTickets, MembersSyncWithEachOtherWhileTheOwnerIsOff) {
  SimulatedPeer& bob = start("bob", {});
  SimulatedPeer& carol = add("carol");
  carol.listens = false;
  carol.start();
  for (SimulatedPeer* peer : {&carol, &bob})
    peer->command("join", ticket_of(alice, "writer")).value();
  settle();
  EXPECT_EQ(carol.process->core.node().connections().size(), 1U);
  alice.crash();
  restart(carol);
  bob.set(url, "bob", 1).or_throw();
  carol.set(url, "carol", 2).or_throw();
  settle();
  for (SimulatedPeer* peer : {&bob, &carol})
    EXPECT_EQ(peer->get(url).value(), Value::object({{"title", "Plan"}, {"bob", 1}, {"carol", 2}}));
}

TEST_F(PeerTickets, BehindAForwardedPortJoinUsesTheConnectOrAnnouncedAddress) {
  alice.announce = {{"inner", 1, alice.keys.public_key}};
  restart(alice);
  const Value ticket = ticket_of(alice, "writer");
  EXPECT_EQ(peer::decode_ticket(ticket["ticket"].string()).value().addresses, alice.announce);
  EXPECT_FALSE(start("carol", {}).command("join", ticket).ok());
  EXPECT_EQ(start("bob", {alice.address()}).command("join", ticket).value(), Value(url));
}

TEST_F(PeerTickets, ARemovedMemberJoinsWithANewTicketOverSeveralRoutes) {
  SimulatedPeer& bob = start("bob", {use_relay().address(), alice.address()});
  for (int round = 0; round < 10; ++round) {
    const Value ticket = ticket_of(alice, "writer");
    ASSERT_EQ(outcome_of(bob.command("join", ticket)), "ok") << round;
    bob.set(url, "round", round).or_throw();
    settle();
    alice.kick(url, bob).or_throw();
    settle();
    EXPECT_EQ(outcome_of(bob.command("join", ticket)), "denied");
  }
}

TEST_F(PeerTickets, TicketsCostTheirSizeAndTheOldestStaysValid) {
  const Value oldest = ticket_of(alice, "writer");
  for (int n = 0; n < 1200; ++n) ticket_of(alice, "reader");
  for (int n = 0; n < 1500; ++n) alice.command("cancel", ticket_of(alice, "reader")).value();
  const storage::Stored stored = *alice.disk.durable().load("peer:tickets");
  std::size_t bytes = 0;
  for (const storage::Record& record : stored.tail) bytes += record.bytes.size();
  EXPECT_LT(bytes, 1201 * 300U);
  restart(alice);
  EXPECT_EQ(alice.command("tickets", Value::object()).value().items().size(), 1201U);
  EXPECT_EQ(start("bob", {}).command("join", oldest).value(), Value(url));
}

}  // namespace
}  // namespace syncline::test
