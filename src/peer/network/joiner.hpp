// Joiner: redeems a ticket, over all routes to its issuer at once.
//
// The routes are the connections that exist or come about meanwhile, to the issuer or to one of its
// relays, and new connections to the ticket's addresses. Those use the ticket's key, since the
// other side does not know this peer yet.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <vector>

#include "peer/context.hpp"
#include "peer/network/ticket.hpp"
#include "ssb/node.hpp"

namespace syncline::peer {

/// Thread: the node's executor.
class Joiner {
 public:
  /// The issuer's address, if that is how it was reached.
  using Route = std::optional<ssb::Address>;

  Joiner(Context& context, ssb::Node& node) : context_(context), node_(node) {}

  /// Makes this peer a member. With `discovers`, it waits for the issuer to be found on the local
  /// network. `done` runs in a later turn. Errors: kDenied, kUnavailable, kTimeout, and those of
  /// Object::set_role().
  void redeem(const Ticket& ticket, bool discovers, Done<Route> done);
  bool is_joining(const std::string& url) const;

 private:
  struct Attempt {
    Ticket ticket;
    bool discovers = false;
    Done<Route> done;
    /// A node for each address, so that a connection tells which address has worked.
    std::vector<std::unique_ptr<ssb::Node>> nodes = {};
    std::list<Handle> handles = {};
    std::size_t open_routes = 0;
    std::optional<Error> error = {};
    Handle timer = {};
  };
  using Attempts = std::list<Attempt>;

  void dial(Attempts::iterator attempt, const ssb::Address& address);
  void call(Attempts::iterator attempt, ssb::Connection& connection, const Route& route);
  void fail_route(Attempts::iterator attempt, const Error& error);
  void finish(Attempts::iterator attempt, const Result<Route>& result);

  Context& context_;
  ssb::Node& node_;
  Attempts attempts_;
};

}  // namespace syncline::peer
