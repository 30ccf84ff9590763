#include "peer/recovery/introduction.hpp"

#include <utility>

#include "peer/network/links.hpp"

namespace syncline::peer {

Introduction::Introduction(const ssb::Node& own_node, const ssb::KeyPair& founder,
                           const std::vector<ssb::Address>& addresses, Entries grant,
                           std::function<void()> done)
    : node_(own_node.environment(),
            {.keys = founder, .network_key = own_node.options().network_key}),
      grant_(std::move(grant)),
      done_(std::move(done)) {
  watching_ = node_.watch({.on_connected = [this](ssb::Connection& one) { send(one); }});
  for (const ssb::Address& address : addresses)
    open_.emplace(address.key,
                  node_.dial(address, [this, key = address.key](const Error&) { finish(key); }));
  timer_ = node_.environment().executor.after(open_.empty() ? Duration{} : tuning::kJoinTimeout,
                                              [this] { std::exchange(done_, [] {})(); });
}

void Introduction::send(ssb::Connection& connection) {
  const PublicKey key = connection.peer();
  ssb::Channel& channel = *channels_.emplace_back(
      connection.open(kControlMethod, ssb::StreamType::kDuplex, Value::Array(1, Value(2))));
  channel.set_events({});
  const Hello hello{.instance = node_.environment().crypto.random<Instance>()};
  channel.send({.bytes = encode_message(hello)});
  channel.send({.bytes = encode_message(grant_)});
  open_.erase(key);
  open_.emplace(key,
                connection.call("whoami", {}, [this, key](const Result<Value>&) { finish(key); }));
}

void Introduction::finish(const PublicKey& key) {
  open_.erase(PublicKey(key));
  if (open_.empty())
    timer_ = node_.environment().executor.after({}, [this] { std::exchange(done_, [] {})(); });
}

}  // namespace syncline::peer
