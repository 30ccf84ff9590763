#include "peer/commands.hpp"

#include <algorithm>
#include <utility>

#include "bus/address.hpp"
#include "encoding/json.hpp"
#include "room/gate.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

/// Returns "" if there is no such string.
std::string text_parameter(const Value& parameters, std::string_view name) {
  const Value* const value = parameters.find(name);
  return value != nullptr && value->is_string() ? value->string() : "";
}

/// Returns nothing if no role is given.
Result<std::optional<Role>> role_parameter(const Value& parameters) {
  const std::string text = text_parameter(parameters, "role");
  if (text.empty()) return {std::nullopt};
  for (const Role role : {Role::kReader, Role::kWriter})
    if (text == name(role)) return {role};
  return Error(Code::kMalformed,
               "invalid role " + encoding::write_json_short(text) + ": expected reader or writer");
}

Value describe_object(const Object& object, const Objects& objects, const PublicKey& self) {
  const Membership& membership = object.membership();
  std::string_view role = name(object.role());
  if (object.role() == Role::kNone && objects.replicates(object)) role = "relay";
  if (membership.is_former(self)) role = "revoked";
  if (object.damaged()) role = "damaged";
  Value::Object members;
  for (const auto& [member, its_role] : membership.members())
    members.emplace_back(identity_of(member), name(its_role));
  const Ledger& ledger = object.ledger();
  return Value::object({{"url", object.url()},
                        {"role", role},
                        {"members", std::move(members)},
                        {"keys", membership.key_holders().size()},
                        {"logs", ledger.logs().size()},
                        {"entries", ledger.data_entries()},
                        {"missing", ledger.missing().size()},
                        {"bytes", ledger.bytes()}});
}

}  // namespace

void Commands::execute(const std::string& method, const Value& parameters,
                       const Done<Value>& done) {
  Result<void> started;
  if (method == "status") {
    done(status());
  } else if (method == "invite") {
    started = invite(parameters, done);
  } else if (method == "ticket") {
    started = issue_ticket(parameters, done);
  } else if (method == "join") {
    started = join(parameters, done);
  } else if (method == "publish") {
    publish(parameters, peer_.context.clock.now() + 2 * tuning::kOwnFeedQuiet, done);
  } else if (method == "read") {
    started = read_feed(parameters, done);
  } else {
    started =
        Error(Code::kMalformed, "unknown peer command " + encoding::write_json_short(method) +
                                    ": expected status, invite, ticket, join, publish or read");
  }
  if (!started.ok()) done(started.error());
}

Value Commands::status() const {
  const PublicKey& self = peer_.context.self();
  Value::Array connections;
  for (const ssb::Connection* connection : peer_.node.connections()) {
    const PublicKey& key = connection->peer();
    const char* const kind = peer_.links.is_relay(key)  ? "relay"
                             : peer_.links.is_open(key) ? "peer"
                                                        : "scuttlebutt";
    connections.push_back(
        Value::object({{"identity", identity_of(key)},
                       {"feed", ssb::feed_id(key)},
                       {"endpoint", connection->endpoint()},
                       {"kind", kind},
                       {"dialed", connection->dialed()},
                       {"bytes_sent", connection->traffic().bytes_sent},
                       {"bytes_received", connection->traffic().bytes_received}}));
  }
  std::map<std::string, const Object*> by_url;
  for (const auto& [id, object] : peer_.objects.all()) by_url.emplace(object->url(), object.get());
  Value::Array objects;
  Value::Array forks;
  for (const auto& [url, object] : by_url) {
    const Membership& membership = object->membership();
    if (membership.deleted() || (object->ready() && !membership.created())) continue;
    objects.push_back(describe_object(*object, peer_.objects, self));
    for (const auto& [log, sequence] : membership.forks())
      forks.push_back(Value::object({{"url", url},
                                     {"identity", identity_of(*membership.author_of(log))},
                                     {"sequence", sequence}}));
  }
  return Value::object(
      {{"identity", identity_of(self)},
       {"feed", ssb::feed_id(self)},
       {"address", peer_.addresses.empty() ? Value() : peer_.addresses.front().to_string()},
       {"connections", std::move(connections)},
       {"objects", std::move(objects)},
       {"forks", std::move(forks)},
       {"entries_received", peer_.objects.received()},
       {"rejected", peer_.objects.rejected()}});
}

// ---- members ----

Result<Object*> Commands::owned_object(const Value& parameters) const {
  SYNCLINE_TRY_ASSIGN(canonical, bus::object_url(text_parameter(parameters, "url")));
  const std::string url = resolve_self(canonical, peer_.context.self());
  SYNCLINE_TRY_ASSIGN(owner, owner_of(url));
  if (owner != peer_.context.self())
    return Error(Code::kDenied, "only the owner of " + url + " can change its members");
  Object* const object = peer_.objects.find(url);
  if (object == nullptr || !object->membership().created()) return room::missing(url);
  if (object->membership().deleted()) return Error(Code::kGone, url + " was deleted");
  return object;
}

Result<void> Commands::invite(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(object, owned_object(parameters));
  SYNCLINE_TRY_ASSIGN(member, parse_identity(text_parameter(parameters, "identity")));
  SYNCLINE_TRY_ASSIGN(role, role_parameter(parameters));
  // An invitation without a role takes no right away.
  const Role least = std::max(Role::kReader, object->membership().role_of(member));
  SYNCLINE_TRY(object->set_role(member, role.value_or(least)));
  object->when_stored([done](const Result<void>& stored) {
    done(stored.ok() ? Result<Value>(Value()) : stored.error());
  });
  return {};
}

Result<void> Commands::issue_ticket(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(object, owned_object(parameters));
  SYNCLINE_TRY_ASSIGN(role, role_parameter(parameters));
  if (peer_.addresses.empty())
    return Error(Code::kConflict,
                 "a ticket needs an address to join at: start the peer with "
                 "--gossip ADDRESS:PORT");
  peer_.tickets.issue(*object, role.value_or(Role::kReader), peer_.addresses,
                      [done](const Result<std::string>& text) {
                        done(text.ok() ? Result<Value>(*text) : text.error());
                      });
  return {};
}

Result<void> Commands::join(const Value& parameters, const Done<Value>& done) {
  const std::string text = text_parameter(parameters, "ticket");
  if (!text.starts_with(kTicketPrefix)) return join_pub(text, done);
  SYNCLINE_TRY_ASSIGN(ticket, decode_ticket(text));
  if (ticket.addresses.front().key == peer_.context.self())
    return Error(Code::kConflict, "this peer issued the ticket: run `join` on the invitee's peer");
  const auto fetch = [this, url = ticket.url, done](const Result<void>& saved) {
    if (!saved.ok()) return done(saved.error());
    peer_.fetcher.fetch(url, [url, done](const Result<void>& fetched) {
      done(fetched.ok() ? Result<Value>(url) : fetched.error());
    });
  };
  peer_.tickets.redeem(ticket, [this, fetch](const Result<ssb::Address>& owner) {
    if (!owner.ok()) return fetch(owner.error());
    std::erase_if(peer_.settings.owners, [&](const auto& old) { return old.key == owner->key; });
    peer_.settings.owners.insert(*owner);
    peer_.dialer.add(*owner);
    peer_.settings.save(fetch);
  });
  return {};
}

// ---- classic feeds ----

Result<void> Commands::join_pub(const std::string& text, const Done<Value>& done) {
  const Result<ssb::Invite> invite = ssb::parse_invite(text);
  if (!invite.ok())
    return Error(Code::kMalformed,
                 "invalid ticket: expected syncline:... or a Scuttlebutt pub "
                 "invite, HOST:PORT:@KEY.ed25519~SEED");
  const auto handle = pending_.emplace(pending_.end());
  *handle = peer_.classic.accept_invite(
      *invite, [this, handle, pub = invite->pub, done](const Result<void>& accepted) {
        handle->release();
        pending_.erase(handle);
        if (!accepted.ok()) return done(accepted.error());
        peer_.settings.pubs.insert(pub);
        peer_.dialer.add_pub(pub);
        peer_.carrier.start();
        peer_.settings.save([pub, done](const Result<void>& saved) {
          done(saved.ok() ? Result<Value>(pub.to_string()) : saved.error());
        });
      });
  return {};
}

void Commands::publish(const Value& content, Duration deadline, const Done<Value>& done) {
  if (peer_.dialer.pubs().empty() || peer_.carrier.own_feed_is_current() ||
      peer_.context.clock.now() >= deadline)
    return peer_.classic.feeds().publish(content, [done](const Result<ssb::Message>& message) {
      done(message.ok() ? Result<Value>(message->id) : message.error());
    });
  const auto handle = pending_.emplace(pending_.end());
  *handle = peer_.context.executor.after(std::chrono::milliseconds(100),
                                         [this, handle, content, deadline, done] {
                                           handle->release();
                                           pending_.erase(handle);
                                           publish(content, deadline, done);
                                         });
}

Result<void> Commands::read_feed(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(feed, ssb::parse_feed_id(text_parameter(parameters, "feed")));
  ssb::Feeds& feeds = peer_.classic.feeds();
  feeds.follow(feed);
  const Sequence held = feeds.sequence(feed);
  Sequence last = 0;
  if (const Value* after = parameters.find("after"); after && after->is_number())
    last = after->number() > 0
               ? static_cast<Sequence>(std::min(after->number(), static_cast<double>(held)))
               : 0;
  Value::Array messages;
  while (last < held && messages.size() < tuning::kFeedPage)
    messages.push_back(feeds.message(feed, ++last).value);
  done(Value(std::move(messages)));
  return {};
}

}  // namespace syncline::peer
