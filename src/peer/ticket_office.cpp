#include "peer/ticket_office.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

constexpr const char* kJoinMethod = "syncline.join";
/// The time for one of several addresses, so that an unroutable one does not use up the attempt.
constexpr Duration kAddressTimeout = std::chrono::seconds(3);

}  // namespace

TicketOffice::TicketOffice(Context& context, Objects& objects, Settings& settings, ssb::Node& node)
    : context_(context), objects_(objects), settings_(settings), node_(node) {
  serving_ = node.serve_call(
      kJoinMethod, [this](ssb::Connection& connection, const Value::Array& arguments,
                          ssb::Reply reply) { admit(connection.peer(), arguments, reply); });
}

// ---- the owner ----

bool TicketOffice::has_issued(const PublicKey& key) const {
  return std::ranges::find(settings_.tickets, key, &IssuedTicket::key) != settings_.tickets.end();
}

void TicketOffice::issue(const Object& object, Role role, std::vector<ssb::Address> addresses,
                         Done<std::string> done) {
  addresses.resize(std::min(addresses.size(), tuning::kTicketAddressesMax));
  const Ticket ticket{object.url(), context_.crypto.random<ssb::Key>(), std::move(addresses)};
  if (settings_.tickets.size() >= tuning::kTicketsMax) settings_.tickets.pop_front();
  settings_.tickets.push_back({context_.crypto.key_pair(ticket.seed).public_key, ticket.url, role});
  settings_.save([text = encode_ticket(ticket), done = std::move(done)](const Result<void>& saved) {
    done(saved.ok() ? Result<std::string>(text) : saved.error());
  });
}

void TicketOffice::admit(const PublicKey& ticket_key, const Value::Array& arguments,
                         const ssb::Reply& reply) {
  const Result<PublicKey> named =
      parse_identity(!arguments.empty() && arguments[0].is_string() ? arguments[0].string() : "");
  if (!named.ok()) return reply(named.error());
  const PublicKey member = *named;
  const auto ticket = std::ranges::find(settings_.tickets, ticket_key, &IssuedTicket::key);
  Object* const object = ticket == settings_.tickets.end() ? nullptr : objects_.find(ticket->url);
  const auto deny = [&](const std::string& why) {
    objects_.report(kJoinMethod, member, {Code::kDenied, why});
    reply(Error(Code::kDenied, why + ": ask the owner for a new one"));
  };
  if (object == nullptr) return deny("the ticket is unknown");
  if (ticket->used_by && (ticket->used_by != member || object->membership().is_former(member)))
    return deny("the ticket has already been used");
  // A repeated join must not undo a later change of the role.
  const bool grants =
      object->membership().role_of(member) < (ticket->used_by ? Role::kReader : ticket->role);
  ticket->used_by = member;
  // The ticket is spent first, so that a crash cannot make it admit two keys.
  settings_.save([object, member, grants, role = ticket->role, reply](const Result<void>& saved) {
    const Result<void> granted = saved.ok() && grants ? object->set_role(member, role) : saved;
    if (!granted.ok()) return reply(granted.error());
    if (grants) log::info("peer", object->url() + ": " + identity_of(member) + " joined by ticket");
    object->when_stored([reply](const Result<void>& stored) {
      reply(stored.ok() ? Result<Value>(true) : stored.error());
    });
  });
}

// ---- the invitee ----

void TicketOffice::redeem(const Ticket& ticket, Done<ssb::Address> done) {
  const auto attempt = attempts_.emplace(attempts_.end());
  attempt->done = std::move(done);
  attempt->untried.assign(ticket.addresses.rbegin(), ticket.addresses.rend());
  attempt->node = std::make_unique<ssb::Node>(
      node_.environment(), ssb::NodeOptions{.keys = context_.crypto.key_pair(ticket.seed),
                                            .network_key = node_.options().network_key});
  attempt->watching = attempt->node->watch({.on_connected = [this,
                                                             attempt](ssb::Connection& owner) {
    attempt->dialing.reset();
    if (!attempt->done) return;
    attempt->timeout = context_.executor.after(tuning::kJoinTimeout, [this, attempt] {
      finish(attempt, Error(Code::kTimeout, "the owner did not answer; try again"));
    });
    attempt->call = owner.call(
        kJoinMethod, {identity_of(context_.self())}, [this, attempt](const Result<Value>& answer) {
          finish(attempt, answer.ok() ? Result<ssb::Address>(attempt->address) : answer.error());
        });
  }});
  dial_next(attempt);
}

void TicketOffice::dial_next(Attempts::iterator attempt) {
  attempt->address = std::move(attempt->untried.back());
  attempt->untried.pop_back();
  const auto on_failure = [this, attempt](const Error& error) {
    if (!attempt->untried.empty()) return dial_next(attempt);
    finish(attempt, Error(Code::kUnavailable,
                          "cannot join at " + attempt->address.endpoint() + ": " + error.message() +
                              "; the owner must be online and use the same --network"));
  };
  attempt->dialing = attempt->node->dial(attempt->address, on_failure);
  attempt->timeout =
      context_.executor.after(attempt->untried.empty() ? tuning::kJoinTimeout : kAddressTimeout,
                              [on_failure] { on_failure({Code::kTimeout, "timed out"}); });
}

void TicketOffice::finish(Attempts::iterator attempt, const Result<ssb::Address>& result) {
  const Done<ssb::Address> done = std::exchange(attempt->done, nullptr);
  if (!done) return;
  attempt->dialing.reset();
  // A node must not be destroyed inside its own callbacks.
  attempt->timeout = context_.executor.after({}, [this, attempt] { attempts_.erase(attempt); });
  done(result);
}

}  // namespace syncline::peer
