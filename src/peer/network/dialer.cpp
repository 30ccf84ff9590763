#include "peer/network/dialer.hpp"

#include <utility>

namespace syncline::peer {

Dialer::Dialer(ssb::Node& node) : node_(node) {
  watching_ = node.watch({.on_connected = [this](ssb::Connection& connection) {
    std::erase_if(untried_, [&](const ssb::Address& one) { return one.key == connection.peer(); });
  }});
}

Handle Dialer::dial(const ssb::Address& address) {
  return node_.dial(address, [this, address](const Error&) { untried_.erase(address); });
}

void Dialer::add(const ssb::Address& address) {
  if (dials_.contains(address)) return;
  const Handle& dialing = dials_[address] = dial(address);
  if (dialing && node_.find(address.key) == nullptr) untried_.insert(address);
}

void Dialer::add_pub(const ssb::Address& address) {
  pubs_.insert(address.key);
  add(address);
}

Result<void> Dialer::start_lan(std::unique_ptr<transport::Broadcast> broadcast,
                               const std::optional<ssb::Address>& listening) {
  return lan_.emplace(node_, std::move(broadcast)).start(listening);
}

std::vector<ssb::Address> Dialer::addresses() const {
  std::vector<ssb::Address> all;
  all.reserve(dials_.size());
  for (const auto& [address, dial] : dials_) all.push_back(address);
  return all;
}

void Dialer::retry_now() {
  for (auto& [address, dialing] : dials_) {
    if (node_.find(address.key) != nullptr) continue;
    dialing.reset();
    dialing = dial(address);
  }
}

}  // namespace syncline::peer
