// TicketRelays: lets a peer send further objects to a relay that it knows only from a ticket.
//
// Such a relay is offered only the ticket's object, so that it learns of no other. That reason ends
// once it shows that it has this peer's grant to another object.
#pragma once

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class TicketRelays {
 public:
  TicketRelays(Context& context, Objects& objects, Settings& settings, Links& links);

 private:
  void receive(const PublicKey& relay, const Message& message);
  /// The addresses of `relay` in the tickets that this peer has used.
  std::set<ssb::Address> addresses_of(const PublicKey& relay) const;

  Context& context_;
  Objects& objects_;
  Settings& settings_;
  Links& links_;
};

}  // namespace syncline::peer
