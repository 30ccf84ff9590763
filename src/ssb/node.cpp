#include "ssb/node.hpp"

#include <list>
#include <map>

#include "base/log.hpp"
#include "base/log_throttle.hpp"
#include "ssb/dialer.hpp"
#include "ssb/guests.hpp"
#include "ssb/keys.hpp"
#include "ssb/registry.hpp"
#include "ssb/rpc_connection.hpp"

namespace syncline::ssb {
namespace {

/// Sets the member at a dotted path, and adds the objects on the way.
void set_nested(Value& object, std::string_view path, std::string_view text) {
  const std::size_t dot = path.find('.');
  if (dot == std::string_view::npos) return object.set(path, text);
  const Value* found = object.find(path.substr(0, dot));
  Value group = found != nullptr && found->is_object() ? *found : Value::object();
  set_nested(group, path.substr(dot + 1), text);
  object.set(path.substr(0, dot), std::move(group));
}

Handle add_method(Methods& methods, const std::string& name, Method method) {
  const bool added = methods.emplace(name, std::move(method)).second;
  SYNCLINE_CHECK(added, "a muxrpc method is served twice");
  return Handle([&methods, name] { methods.erase(name); });
}

}  // namespace

class Node::Impl {
 public:
  Impl(Environment its_environment, NodeOptions its_options)
      : environment(its_environment),
        options(std::move(its_options)),
        rejections_(environment.executor, "gossip") {
    serve("whoami", {.call =
                         [this](Connection&, const Value::Array&, const Reply& reply) {
                           reply(Value::object({{"id", feed_id(options.keys.public_key)}}));
                         },
                     .type = "async"})
        .release();
    serve("manifest", {.call = [this](Connection&, const Value::Array&,
                                      const Reply& reply) { reply(manifest()); },
                       .type = "async"})
        .release();
  }

  Result<Address> listen(const std::string& endpoint) {
    SYNCLINE_TRY_ASSIGN(listener, environment.network.listen(
                                      endpoint, [this](std::unique_ptr<transport::Stream> stream) {
                                        accept(std::move(stream));
                                      }));
    const std::string bound = listeners_.emplace_back(std::move(listener))->address();
    return parse_address("net:" + bound + "~shs:" + encoding::to_base64(options.keys.public_key));
  }

  Handle dial(const Address& address, std::function<void(const Error&)> on_failure) {
    if (address.key == options.keys.public_key) return {};
    Dialer::Events events{
        .connected = [this, key = address.key] { return connections.contains(key); },
        .on_secured = [this](SecuredStream secured) { adopt(std::move(secured)); },
        .on_failure = std::move(on_failure)};
    const auto entry = dialers_.emplace(
        address.key, std::make_unique<Dialer>(environment, options, address, std::move(events)));
    return Handle([this, entry] { dialers_.extract(entry); });
  }

  Handle serve(const std::string& name, Method method) {
    return add_method(methods_, name, std::move(method));
  }

  const Environment environment;
  const NodeOptions options;
  Registry<NodeEvents> watchers;
  std::map<PublicKey, std::shared_ptr<RpcConnection>> connections;
  Guests guests{environment, options.frame_bytes_max};

 private:
  /// A closed connection that is still sending its queue.
  struct Lingering {
    std::shared_ptr<RpcConnection> connection;
    Handle timer;
  };

  Value manifest() const {
    Value all = Value::object();
    for (const auto& [name, method] : methods_) set_nested(all, name, method.type);
    return all;
  }

  void accept(std::unique_ptr<transport::Stream> stream) {
    if (handshakes_.size() == tuning::kHandshakesMax) handshakes_.pop_front();
    const std::string endpoint = stream->peer();
    const auto entry = handshakes_.emplace(handshakes_.end());
    const auto is_guest = std::make_shared<bool>(false);
    const auto lets_in = [this, is_guest](const PublicKey& peer) {
      if (accepts(peer)) return true;
      *is_guest =
          peer != options.keys.public_key && options.accept_guest && options.accept_guest(peer);
      return *is_guest;
    };
    *entry = std::make_unique<PendingConnection>(
        environment.executor, environment.crypto,
        HandshakeOptions{.network_key = options.network_key,
                         .keys = options.keys,
                         .one_time_secret = environment.crypto.random<Key>(),
                         .accept = lets_in},
        std::move(stream), [this, entry, endpoint, is_guest](Result<SecuredStream> secured) {
          handshakes_.erase(entry);
          if (secured.ok() && *is_guest) return guests.add(std::move(*secured));
          if (secured.ok()) return adopt(std::move(*secured));
          const std::string& fault = secured.error().message();
          // A ticket holder dials all addresses at once, and hangs up when one has answered.
          if (secured.error().code() == Code::kUnavailable)
            return log::write(log::Level::kDebug, "gossip", endpoint + ": " + fault);
          rejections_.warning(endpoint.substr(0, endpoint.rfind(':')) + fault,
                              "rejected a connection from " + endpoint + ": " + fault);
        });
  }

  bool accepts(const PublicKey& peer) {
    if (dialers_.contains(peer)) return true;
    if (peer == options.keys.public_key) return false;
    if (connections.size() >= tuning::kConnectionsMax && !connections.contains(peer)) {
      rejections_.warning("full", "the limit of " + std::to_string(tuning::kConnectionsMax) +
                                      " peer connections is reached");
      return false;
    }
    return !options.accept || options.accept(peer);
  }

  /// Both peers reach the same answer without talking about it.
  bool keeps_existing(const RpcConnection& existing, const RpcConnection& added) const {
    if (existing.closed() || existing.dialed() == added.dialed()) return false;
    const bool own_key_is_lower = options.keys.public_key < existing.peer();
    return existing.age() < tuning::kCrossedDialWindow && existing.dialed() == own_key_is_lower;
  }

  void adopt(SecuredStream secured) {
    const auto added = std::make_shared<RpcConnection>(environment, std::move(secured), methods_,
                                                       options.frame_bytes_max,
                                                       [this](RpcConnection& it) { remove(it); });
    if (const auto found = connections.find(added->peer()); found != connections.end()) {
      if (keeps_existing(*found->second, *added)) {
        added->close("already connected");
        added->end_requests();
        added->start();
        return linger(added);
      }
      found->second->close("replaced by a new connection");
      remove(*found->second);
    }
    connections.emplace(added->peer(), added);
    log::info("gossip", "connected to " + feed_id(added->peer()) + " at " + added->endpoint());
    watchers.for_each([&](const NodeEvents& events) {
      if (events.on_connected) events.on_connected(*added);
    });
    added->start();
  }

  void remove(RpcConnection& connection) {
    const PublicKey peer = connection.peer();
    linger(std::move(connections.extract(peer).mapped()));
    log::info("gossip", "disconnected from " + feed_id(peer) + ": " + connection.close_reason());
    connection.end_requests();
    watchers.for_each([&](const NodeEvents& events) {
      if (events.on_disconnected) events.on_disconnected(connection);
    });
    for (auto [entry, end] = dialers_.equal_range(peer); entry != end; ++entry)
      entry->second->redial(connection.age());
  }

  void linger(std::shared_ptr<RpcConnection> connection) {
    const auto entry = lingering_.insert(lingering_.end(), {std::move(connection), {}});
    entry->timer =
        environment.executor.after(tuning::kLinger, [this, entry] { lingering_.erase(entry); });
  }

  log::Throttle rejections_;
  Methods methods_;
  std::list<Lingering> lingering_;
  std::list<std::unique_ptr<PendingConnection>> handshakes_;
  std::multimap<PublicKey, std::unique_ptr<Dialer>> dialers_;
  std::vector<std::unique_ptr<transport::Listener>> listeners_;
};

Node::Node(Environment environment, NodeOptions options)
    : impl_(std::make_unique<Impl>(environment, std::move(options))) {}

Node::~Node() = default;

const Environment& Node::environment() const { return impl_->environment; }

const NodeOptions& Node::options() const { return impl_->options; }

Result<Address> Node::listen(const std::string& endpoint) { return impl_->listen(endpoint); }

Handle Node::dial(const Address& address, std::function<void(const Error&)> on_failure) {
  return impl_->dial(address, std::move(on_failure));
}

Handle Node::watch(NodeEvents events) { return impl_->watchers.add(std::move(events)); }

Handle Node::serve_call(const std::string& method, CallHandler handler) {
  return impl_->serve(method, {.call = std::move(handler), .type = "async"});
}

Handle Node::serve_stream(const std::string& method, StreamType type, StreamHandler handler) {
  return impl_->serve(method, {.stream = std::move(handler),
                               .type = type == StreamType::kSource ? "source" : "duplex"});
}

Handle Node::serve_guest_call(const std::string& method, CallHandler handler) {
  return add_method(impl_->guests.methods(), method, {.call = std::move(handler), .type = "async"});
}

Handle Node::serve_guest_stream(const std::string& method, StreamHandler handler) {
  return add_method(impl_->guests.methods(), method,
                    {.stream = std::move(handler), .type = "duplex"});
}

Connection* Node::find(const PublicKey& peer) const {
  const auto found = impl_->connections.find(peer);
  return found == impl_->connections.end() ? nullptr : found->second.get();
}

std::vector<Connection*> Node::connections() const {
  std::vector<Connection*> all;
  for (const auto& entry : impl_->connections) all.push_back(entry.second.get());
  return all;
}

}  // namespace syncline::ssb
