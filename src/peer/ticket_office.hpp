// TicketOffice: issues tickets and redeems them, as the owner and as the invitee.
//
// The invitee connects with the ticket's key, and names its own key in a call of `syncline.join`.
// The owner grants the ticket's role to the first key that is named.
#pragma once

#include <list>
#include <memory>
#include <vector>

#include "peer/objects.hpp"
#include "peer/settings.hpp"
#include "peer/ticket.hpp"
#include "ssb/node.hpp"

namespace syncline::peer {

/// Callbacks may run before the call returns. Thread: the node's executor.
class TicketOffice {
 public:
  TicketOffice(Context& context, Objects& objects, Settings& settings, ssb::Node& node);

  bool has_issued(const PublicKey& key) const;
  /// Returns the text of a ticket once it is durable. REQUIRES: this peer owns the object.
  void issue(const Object& object, Role role, std::vector<ssb::Address> addresses,
             Done<std::string> done);
  /// Makes this peer a member, and returns the address at which the owner was reached. Errors:
  /// kDenied, kUnavailable, kTimeout, and those of Object::set_role().
  void redeem(const Ticket& ticket, Done<ssb::Address> done);

 private:
  struct Attempt {
    std::unique_ptr<ssb::Node> node;
    Handle watching;
    Handle dialing;
    Handle call;
    Handle timeout;
    std::vector<ssb::Address> untried;
    ssb::Address address;
    Done<ssb::Address> done;
  };
  using Attempts = std::list<Attempt>;

  void admit(const PublicKey& ticket_key, const Value::Array& arguments, const ssb::Reply& reply);
  void dial_next(Attempts::iterator attempt);
  void finish(Attempts::iterator attempt, const Result<ssb::Address>& result);

  Context& context_;
  Objects& objects_;
  Settings& settings_;
  ssb::Node& node_;
  Attempts attempts_;
  Handle serving_;
};

}  // namespace syncline::peer
