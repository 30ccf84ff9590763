#include "peer/network/joiner.hpp"

#include <algorithm>
#include <utility>

#include "encoding/base64.hpp"

namespace syncline::peer {
namespace {

Error unreachable(const std::string& why) {
  return {Code::kUnavailable, why + "; the owner must be online and use the same --network"};
}

}  // namespace

void Joiner::redeem(const Ticket& ticket, bool discovers, Done<Route> done) {
  const auto attempt = attempts_.insert(attempts_.end(), {ticket, discovers, std::move(done)});
  const auto try_connection = [this, attempt](ssb::Connection& connection) {
    if (connection.peer() != attempt->ticket.issuer &&
        std::ranges::count(attempt->ticket.relays, connection.peer(), &ssb::Address::key) == 0)
      return;
    ++attempt->open_routes;
    call(attempt, connection, std::nullopt);
  };
  for (ssb::Connection* connection : node_.connections()) try_connection(*connection);
  attempt->handles.push_back(node_.watch({.on_connected = try_connection}));
  for (const auto* addresses : {&ticket.addresses, &ticket.relays})
    for (const ssb::Address& address : *addresses) dial(attempt, address);
  const bool has_routes = discovers || attempt->open_routes > 0;
  attempt->timer =
      context_.executor.after(has_routes ? tuning::kJoinTimeout : Duration{}, [this, attempt] {
        finish(attempt, attempt->error.value_or(unreachable("cannot reach the ticket's issuer")));
      });
}

bool Joiner::is_joining(const std::string& url) const {
  return std::ranges::any_of(attempts_, [&](const Attempt& one) { return one.ticket.url == url; });
}

void Joiner::dial(Attempts::iterator attempt, const ssb::Address& address) {
  ssb::Node& node = *attempt->nodes.emplace_back(std::make_unique<ssb::Node>(
      node_.environment(), ssb::NodeOptions{.keys = context_.crypto.key_pair(attempt->ticket.seed),
                                            .network_key = node_.options().network_key}));
  ++attempt->open_routes;
  Handle& dialing = attempt->handles.emplace_back();
  attempt->handles.push_back(
      node.watch({.on_connected = [this, attempt, address, &dialing](ssb::Connection& connection) {
        dialing.reset();
        call(attempt, connection,
             address.key == attempt->ticket.issuer ? Route(address) : std::nullopt);
      }}));
  dialing = node.dial(address, [this, attempt, address, &dialing](const Error& error) {
    dialing.reset();
    fail_route(attempt,
               unreachable("cannot join at " + address.endpoint() + ": " + error.message()));
  });
}

void Joiner::call(Attempts::iterator attempt, ssb::Connection& connection, const Route& route) {
  if (!attempt->done) return;
  const PublicKey& issuer = attempt->ticket.issuer;
  const ssb::KeyPair keys = context_.crypto.key_pair(attempt->ticket.seed);
  const ssb::Signature signature =
      context_.crypto.sign(join_statement(issuer, context_.self()), keys);
  const Value proof = Value::object({{"ticket", identity_of(keys.public_key)},
                                     {"issuer", identity_of(issuer)},
                                     {"signature", encoding::to_base64(signature)}});
  attempt->handles.push_back(
      connection.call(kJoinMethod, {identity_of(context_.self()), proof},
                      [this, attempt, route](const Result<Value>& answer) {
                        if (answer.ok()) return finish(attempt, route);
                        const Error& error = answer.error();
                        if (error.reason() == "ticket")
                          return finish(attempt, Error(Code::kDenied, error.message()));
                        fail_route(attempt, error);
                      }));
}

void Joiner::fail_route(Attempts::iterator attempt, const Error& error) {
  if (!attempt->error || attempt->error->code() == Code::kUnavailable) attempt->error = error;
  if (--attempt->open_routes == 0 && !attempt->discovers) finish(attempt, *attempt->error);
}

void Joiner::finish(Attempts::iterator attempt, const Result<Route>& result) {
  const Done<Route> done = std::exchange(attempt->done, nullptr);
  if (!done) return;
  // A node must not be destroyed inside its own callbacks.
  attempt->timer = context_.executor.after({}, [this, attempt] { attempts_.erase(attempt); });
  done(result);
}

}  // namespace syncline::peer
