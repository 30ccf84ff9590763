// TicketOffice: issues tickets and admits their holders. On a relay, it passes a holder's request
// on to the issuer.
//
// A call of `syncline.join` names the new member, and is signed with the ticket's key or comes over
// a connection with that key. The first member that is named gets the ticket's role.
#pragma once

#include <list>
#include <set>
#include <vector>

#include "peer/network/links.hpp"
#include "peer/network/ticket.hpp"
#include "peer/network/ticket_log.hpp"

namespace syncline::peer {

/// Callbacks may run before the call returns. Thread: the node's executor.
class TicketOffice {
 public:
  TicketOffice(Context& context, Objects& objects, Settings& settings, ssb::Node& node);

  /// REQUIRES: the settings are loaded.
  void load(Done<> done) { log_.load(std::move(done)); }

  bool has_issued(const PublicKey& key) const;
  /// Returns the text of `ticket` with a new seed, once that is durable. `expires_ms` is 0 for
  /// never. REQUIRES: this peer may grant the role. Errors: kTooLarge, and those of the storage.
  void issue(Ticket ticket, Role role, std::int64_t expires_ms, Done<std::string> done);
  /// The tickets for `url`, or for all objects if it is empty, as the command `tickets` returns
  /// them.
  Value list(const std::string& url) const;
  /// Takes a ticket's id or its text. Errors: kNotFound, and those of the storage.
  /// Answers with the identity that has used the ticket, or null.
  void cancel(const std::string& name, Done<Value> done);

 private:
  struct Request {
    PublicKey member{};
    PublicKey ticket{};
    PublicKey issuer{};
  };
  struct Forwarded {
    Handle call;
    Handle timeout;
  };

  void serve(const Value::Array& arguments, const ssb::Reply& reply);
  Result<Request> read_request(const Value::Array& arguments) const;
  void forward(const PublicKey& issuer, const Value::Array& arguments, const ssb::Reply& reply);
  void admit(const Request& request, const ssb::Reply& reply);
  /// A restored peer learns from the object's grants that a ticket was used.
  std::optional<PublicKey> user_of(const IssuedTicket& ticket) const;
  bool has_expired(const IssuedTicket& ticket) const;
  void look_for_reuse(const Object& object, const Change& change);

  Context& context_;
  Objects& objects_;
  ssb::Node& node_;
  TicketLog log_;
  /// The tickets that are used, and whose grant is not signed yet.
  std::multiset<PublicKey> admitting_;
  std::list<Forwarded> forwarded_;
  Handle serving_;
  Handle serving_guests_;
};

}  // namespace syncline::peer
