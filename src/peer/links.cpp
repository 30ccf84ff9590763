#include "peer/links.hpp"

#include <utility>

namespace syncline::peer {
namespace {

constexpr const char* kControlMethod = "syncline.control";

}  // namespace

Links::Links(Context& context, Objects& objects, ssb::Node& node, std::set<PublicKey> trusted)
    : context_(context), objects_(objects), trusted_(std::move(trusted)) {
  serving_ = node.serve_stream(kControlMethod, ssb::StreamType::kDuplex,
                               [this](ssb::Connection& connection, const Value::Array&,
                                      std::unique_ptr<ssb::Channel> channel) {
                                 if (!links_.contains(connection.peer()))
                                   attach(connection.peer(), std::move(channel));
                               });
  // A stock Scuttlebutt peer rejects the method, which ends the link but not the connection.
  watching_ = node.watch({.on_connected = [this](ssb::Connection& connection) {
    if (connection.dialed())
      attach(connection.peer(), connection.open(kControlMethod, ssb::StreamType::kDuplex, {}));
  }});
}

void Links::attach(const PublicKey& neighbour, std::unique_ptr<ssb::Channel> channel) {
  channel->set_events(
      {.on_message = [this, neighbour](const ssb::Body& body) { receive(neighbour, body.bytes); },
       .on_drained =
           [this, neighbour] {
             for (const LinkEvents& watcher : watchers_)
               if (watcher.on_drained) watcher.on_drained(neighbour);
           },
       .on_end = [this, neighbour](const Result<void>&) { close(PublicKey(neighbour)); }});
  channel->send({.bytes = encode_message(Hello{context_.options.relay})});
  links_[neighbour] = {std::move(channel), std::nullopt};
}

void Links::close(const PublicKey& neighbour) {
  const auto link = links_.extract(neighbour);
  if (link.empty() || !link.mapped().hello) return;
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
  if (hello != nullptr) link.hello = *hello;
  for (const LinkEvents& watcher : watchers_) {
    if (hello != nullptr && watcher.on_open) watcher.on_open(neighbour);
    if (hello == nullptr && watcher.on_message) watcher.on_message(neighbour, *message);
  }
}

const Links::Link* Links::find(const PublicKey& neighbour) const {
  const auto found = links_.find(neighbour);
  return found == links_.end() || !found->second.hello ? nullptr : &found->second;
}

std::vector<PublicKey> Links::neighbours() const {
  std::vector<PublicKey> keys;
  for (const auto& [key, link] : links_)
    if (link.hello) keys.push_back(key);
  return keys;
}

bool Links::is_relay(const PublicKey& neighbour) const {
  const Link* const link = find(neighbour);
  return link != nullptr && link->hello->relay;
}

bool Links::congested(const PublicKey& neighbour) const {
  const Link* const link = find(neighbour);
  return link == nullptr || link->channel->congested();
}

void Links::send(const PublicKey& neighbour, const Message& message) {
  if (const Link* link = find(neighbour)) link->channel->send({.bytes = encode_message(message)});
}

bool Links::offers(const PublicKey& neighbour, const Object& object) const {
  if (!is_open(neighbour) || !objects_.replicates(object)) return false;
  const Membership& membership = object.membership();
  return membership.role_of(neighbour) != Role::kNone ||
         (is_relay(neighbour) && trusted_.contains(neighbour) && !membership.is_former(neighbour));
}

bool Links::may_hold(const PublicKey& neighbour, const Object& object) const {
  const Membership& membership = object.membership();
  return is_open(neighbour) && !membership.is_former(neighbour) &&
         (is_relay(neighbour) || membership.role_of(neighbour) != Role::kNone);
}

}  // namespace syncline::peer
