#include "peer/network/links.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {

Links::Links(Context& context, Objects& objects, const Settings& settings, ssb::Node& node,
             std::set<PublicKey> trusted)
    : context_(context),
      objects_(objects),
      settings_(settings),
      node_(node),
      trusted_(std::move(trusted)),
      instance_(context.crypto.random<Instance>()) {
  serving_ = node.serve_stream(kControlMethod, ssb::StreamType::kDuplex,
                               [this](ssb::Connection& connection, const Value::Array& arguments,
                                      std::unique_ptr<ssb::Channel> channel) {
                                 if (links_.contains(connection.peer())) return;
                                 const bool is_current = !arguments.empty() &&
                                                         arguments[0].is_number() &&
                                                         arguments[0].number() >= kControlVersion;
                                 if (is_current) greet(*channel);
                                 const PublicKey& key = connection.peer();
                                 attach(key, {std::move(channel)});
                                 if (!is_current) note_outdated(key, links_.at(key));
                               });
  // A stock Scuttlebutt peer rejects the method, which ends the link but not the connection.
  watching_ = node.watch({.on_connected = [this](ssb::Connection& connection) {
    if (!connection.dialed()) return;
    attach(connection.peer(),
           {.channel = connection.open(kControlMethod, ssb::StreamType::kDuplex,
                                       Value::Array(1, Value(int{kControlVersion}))),
            .dialed = true});
  }});
}

void Links::greet(ssb::Channel& channel) const {
  channel.send(
      {.bytes = encode_message(Hello{context_.options.relay, instance_, kControlVersion})});
}

void Links::note_outdated(const PublicKey& neighbour, Link& link) {
  link.outdated =
      context_.executor.after(tuning::kVisitWait, [this, name = identity_of(neighbour)] {
        context_.warnings.raise({"version", name},
                                name +
                                    " runs a release before 0.7, so nothing is exchanged with it, "
                                    "and its changes stay unsent; upgrade that peer");
      });
}

void Links::attach(const PublicKey& neighbour, Link link) {
  link.channel->set_events(
      {.on_message = [this, neighbour](const ssb::Body& body) { receive(neighbour, body.bytes); },
       .on_drained =
           [this, neighbour] {
             for (const LinkEvents& watcher : watchers_)
               if (watcher.on_drained) watcher.on_drained(neighbour);
           },
       .on_end = [this, neighbour](const Result<void>&) { close(PublicKey(neighbour)); }});
  links_[neighbour] = std::move(link);
}

void Links::close(const PublicKey& neighbour) {
  const auto link = links_.extract(neighbour);
  if (link.empty() || !link.mapped().is_open) return;
  for (const LinkEvents& watcher : watchers_)
    if (watcher.on_closed) watcher.on_closed(neighbour);
}

void Links::receive(const PublicKey& neighbour, ByteView bytes) {
  Link& link = links_.at(neighbour);
  Result<Message> message = decode_message(bytes);
  const Hello* const hello = message.ok() ? std::get_if<Hello>(&*message) : nullptr;
  if (message.ok() && (hello != nullptr) == link.hello.has_value())
    message = Error(Code::kMalformed, "hello must be the first message, and come only once");
  if (!message.ok()) return objects_.report(kControlMethod, neighbour, message.error());
  if (hello != nullptr) {
    link.hello = *hello;
    if (hello->version < kControlVersion) return note_outdated(neighbour, link);
    if (link.dialed) greet(*link.channel);
    context_.warnings.clear({"version", identity_of(neighbour)});
  }
  const bool begins_visit = link.dialed ? std::holds_alternative<List>(*message)
                                        : std::holds_alternative<Entries>(*message);
  if (!link.is_open && hello == nullptr && !begins_visit) return;
  link.outdated.reset();
  if (!std::exchange(link.is_open, true))
    for (const LinkEvents& watcher : watchers_)
      if (watcher.on_open) watcher.on_open(neighbour);
  for (const LinkEvents& watcher : watchers_)
    if (hello == nullptr && watcher.on_message) watcher.on_message(neighbour, *message);
}

bool Links::awaits_hello(const PublicKey& key) const {
  const auto found = links_.find(key);
  return found != links_.end() && !found->second.is_open && !found->second.outdated;
}

const Links::Link* Links::find(const PublicKey& neighbour) const {
  const auto found = links_.find(neighbour);
  return found == links_.end() || !found->second.is_open ? nullptr : &found->second;
}

std::vector<PublicKey> Links::neighbours() const {
  std::vector<PublicKey> keys;
  for (const auto& [key, link] : links_)
    if (link.is_open) keys.push_back(key);
  return keys;
}

bool Links::is_relay(const PublicKey& neighbour) const {
  const Link* const link = find(neighbour);
  return link != nullptr && link->hello->relay;
}

std::optional<Instance> Links::instance_of(const PublicKey& neighbour) const {
  const Link* const link = find(neighbour);
  return link != nullptr ? link->hello->instance : std::nullopt;
}

bool Links::is_visit(const PublicKey& neighbour) const {
  const Link* const link = find(neighbour);
  return link != nullptr && link->hello->version < kControlVersion;
}

std::uint64_t Links::bytes_received(const PublicKey& neighbour) const {
  const ssb::Connection* const connection = node_.find(neighbour);
  return connection != nullptr ? connection->traffic().bytes_received : 0;
}

bool Links::congested(const PublicKey& neighbour) const {
  const Link* const link = find(neighbour);
  return link == nullptr || link->channel->congested();
}

void Links::send(const PublicKey& neighbour, const Message& message) {
  if (const Link* link = find(neighbour)) link->channel->send({.bytes = encode_message(message)});
}

bool Links::trusts(const PublicKey& relay, const Object& object) const {
  if (trusted_.contains(relay)) return true;
  const auto joined = settings_.joined.find(object.members_url());
  return joined != settings_.joined.end() &&
         std::ranges::count(joined->second, relay, &ssb::Address::key) > 0;
}

bool Links::offers(const PublicKey& neighbour, const Object& object) const {
  if (!is_open(neighbour) || !objects_.replicates(object)) return false;
  const Membership& membership = object.membership();
  if (membership.is_child() && is_visit(neighbour)) return false;
  return membership.role_of(neighbour) != Role::kNone ||
         (is_relay(neighbour) && trusts(neighbour, object) && !membership.is_former(neighbour));
}

bool Links::may_hold(const PublicKey& neighbour, const Object& object) const {
  const Membership& membership = object.membership();
  return is_open(neighbour) && !membership.is_former(neighbour) &&
         (is_relay(neighbour) || membership.role_of(neighbour) != Role::kNone);
}

}  // namespace syncline::peer
