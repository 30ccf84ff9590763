#include "peer/network/ticket_office.hpp"

#include <algorithm>
#include <utility>

#include "base/iso_time.hpp"
#include "base/log.hpp"
#include "peer/parameters.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {

TicketOffice::TicketOffice(Context& context, Objects& objects, Settings& settings, ssb::Node& node)
    : context_(context), objects_(objects), node_(node), log_(context.storage, settings) {
  const auto handler = [this](ssb::Connection&, const Value::Array& arguments,
                              const ssb::Reply& reply) { serve(arguments, reply); };
  serving_ = node.serve_call(kJoinMethod, handler);
  serving_guests_ = node.serve_guest_call(kJoinMethod, handler);
  objects.observe([this](Object& object, const Change& change) { look_for_reuse(object, change); });
}

// ---- the issuer's commands ----

bool TicketOffice::has_issued(const PublicKey& key) const { return log_.find(key) != nullptr; }

void TicketOffice::issue(Ticket ticket, Role role, std::int64_t expires_ms,
                         Done<std::string> done) {
  ticket.seed = context_.crypto.random<ssb::Key>();
  if (log_.all().size() >= tuning::kTicketsMax) {
    const auto spent = std::ranges::find_if(
        log_.all(), [this](const IssuedTicket& one) { return one.used_by || has_expired(one); });
    if (spent == log_.all().end())
      return done(Error(Code::kTooLarge, "this peer has " + std::to_string(tuning::kTicketsMax) +
                                             " open tickets, which is the limit: cancel some"));
    log_.remove(spent->key, [](const Result<void>&) {});
  }
  log_.put({.key = context_.crypto.key_pair(ticket.seed).public_key,
            .url = ticket.url,
            .role = role,
            .expires_ms = expires_ms},
           [text = encode_ticket(ticket), done = std::move(done)](const Result<void>& saved) {
             done(saved.ok() ? Result<std::string>(text) : saved.error());
           });
}

std::optional<PublicKey> TicketOffice::user_of(const IssuedTicket& ticket) const {
  const Object* const object = objects_.find(ticket.url);
  if (ticket.used_by || object == nullptr) return ticket.used_by;
  const std::set<PublicKey> users = object->membership().users_of(ticket.key);
  return users.empty() ? std::nullopt : std::optional(*users.begin());
}

bool TicketOffice::has_expired(const IssuedTicket& ticket) const {
  return ticket.expires_ms != 0 && context_.clock.wall_ms() >= ticket.expires_ms;
}

Value TicketOffice::list(const std::string& url) const {
  Value::Array listed;
  for (const IssuedTicket& ticket : log_.all()) {
    if (!url.empty() && ticket.url != url) continue;
    const std::optional<PublicKey> user = user_of(ticket);
    listed.push_back(Value::object(
        {{"id", ticket_id(ticket.key)},
         {"url", ticket.url},
         {"role", name(ticket.role)},
         {"state", user                  ? "used"
                   : has_expired(ticket) ? "expired"
                                         : "open"},
         {"expires", ticket.expires_ms != 0 ? Value(format_iso_time(ticket.expires_ms)) : Value()},
         {"used_by", user ? Value(identity_of(*user)) : Value()}}));
  }
  return Value(std::move(listed));
}

void TicketOffice::cancel(const std::string& name, Done<Value> done) {
  const Result<Ticket> whole = decode_ticket(name);
  const std::string id =
      whole.ok() ? ticket_id(context_.crypto.key_pair(whole->seed).public_key) : name;
  const auto is_named = [&](const IssuedTicket& ticket) { return ticket_id(ticket.key) == id; };
  const auto ticket = std::ranges::find_if(log_.all(), is_named);
  // The message does not quote the name, which may be most of a secret.
  if (ticket == log_.all().end())
    return done(Error(Code::kNotFound, "this peer has no such ticket: see `syncline tickets`"));
  context_.warnings.clear({"ticket", id});
  const std::optional<PublicKey> user = user_of(*ticket);
  log_.remove(ticket->key, [user, done = std::move(done)](const Result<void>& saved) {
    done(saved.ok() ? Result<Value>(user ? Value(identity_of(*user)) : Value()) : saved.error());
  });
}

// ---- requests to join ----

void TicketOffice::serve(const Value::Array& arguments, const ssb::Reply& reply) {
  const Result<Request> request = read_request(arguments);
  if (!request.ok()) return reply(request.error());
  request->issuer == context_.self() ? admit(*request, reply)
                                     : forward(request->issuer, arguments, reply);
}

Result<TicketOffice::Request> TicketOffice::read_request(const Value::Array& arguments) const {
  SYNCLINE_TRY_ASSIGN(
      member,
      parse_identity(!arguments.empty() && arguments[0].is_string() ? arguments[0].string() : ""));
  if (arguments.size() < 2)
    return Error(Code::kDenied, "this peer is too old: upgrade it, and use the ticket again");
  SYNCLINE_TRY_ASSIGN(ticket, parse_identity(text_parameter(arguments[1], "ticket")));
  SYNCLINE_TRY_ASSIGN(issuer, parse_identity(text_parameter(arguments[1], "issuer")));
  const auto signature =
      ssb::parse_base64<sizeof(ssb::Signature)>(text_parameter(arguments[1], "signature"));
  if (!signature || !context_.crypto.verify(*signature, join_statement(issuer, member), ticket))
    return Error(Code::kUnauthenticated, "the request is not signed with its ticket");
  return Request{member, ticket, issuer};
}

void TicketOffice::forward(const PublicKey& issuer, const Value::Array& arguments,
                           const ssb::Reply& reply) {
  ssb::Connection* const connection = context_.options.relay ? node_.find(issuer) : nullptr;
  if (connection == nullptr)
    return reply(Error(Code::kUnavailable, "the ticket's issuer is not connected to this relay"));
  if (forwarded_.size() >= tuning::kForwardedJoinsMax)
    return reply(Error(Code::kUnavailable, "busy", "the relay is busy; try again"));
  const auto forwarded = forwarded_.emplace(forwarded_.end());
  const auto finish = [this, forwarded, reply](const Result<Value>& answer) {
    reply(answer);
    forwarded_.erase(forwarded);
  };
  forwarded->call = connection->call(kJoinMethod, arguments, finish);
  forwarded->timeout = context_.executor.after(tuning::kJoinTimeout, [finish] {
    finish(Error(Code::kTimeout, "the ticket's issuer did not answer"));
  });
}

void TicketOffice::admit(const Request& request, const ssb::Reply& reply) {
  const PublicKey& member = request.member;
  const IssuedTicket* const ticket = log_.find(request.ticket);
  Object* const object = ticket == nullptr ? nullptr : objects_.find(ticket->url);
  const auto deny = [&](const std::string& why) {
    objects_.report(kJoinMethod, member, {Code::kDenied, why});
    reply(Error(Code::kDenied, "ticket", why + ": ask the owner for a new one"));
  };
  if (object == nullptr) return deny("the ticket is unknown or was cancelled");
  const std::optional<PublicKey> user = user_of(*ticket);
  // A former member that joins again asks on several routes, and stays former until its grant.
  if (user && (user != member ||
               (object->membership().is_former(member) && !admitting_.contains(ticket->key))))
    return deny("the ticket has already been used");
  if (!user && has_expired(*ticket)) return deny("the ticket has expired");
  IssuedTicket used = *ticket;
  used.used_by = member;
  admitting_.insert(used.key);
  // The ticket is spent first, so that a crash cannot make it admit two keys.
  log_.put(used, [this, object, request, is_repeated = user.has_value(), role = used.role,
                  reply](const Result<void>& saved) {
    admitting_.erase(admitting_.find(request.ticket));
    // A ticket lowers no role, and a repeated join does not undo a later change of it.
    const Role held = object->membership().role_of(request.member);
    const bool grants = is_repeated ? held == Role::kNone : held != Role::kOwner;
    const Result<void> granted =
        saved.ok() && grants
            ? object->set_role(request.member, std::max(role, held), &request.ticket)
            : saved;
    if (!granted.ok()) return reply(granted.error());
    if (grants)
      log::info("peer", object->url() + ": " + identity_of(request.member) + " joined by ticket");
    object->when_stored([reply](const Result<void>& stored) {
      reply(stored.ok() ? Result<Value>(true) : stored.error());
    });
  });
}

/// A restored peer may admit a second holder before it hears of the first.
void TicketOffice::look_for_reuse(const Object& object, const Change& change) {
  if (!change.affects_members()) return;
  const Membership& membership = object.membership();
  for (const IssuedTicket& ticket : log_.all()) {
    if (!ticket.used_by || ticket.url != object.url()) continue;
    const Warnings::Key fault{"ticket", ticket_id(ticket.key)};
    if (membership.users_of(ticket.key).size() < 2 ||
        membership.role_of(*ticket.used_by) == Role::kNone) {
      context_.warnings.clear(fault);
      continue;
    }
    context_.warnings.raise(fault, identity_of(*ticket.used_by) + " joined " + ticket.url +
                                       " after a restore, with a ticket that had been used; kick "
                                       "it, or keep it with `syncline tickets --cancel " +
                                       fault.second + "`");
  }
}

}  // namespace syncline::peer
