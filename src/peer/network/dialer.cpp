#include "peer/network/dialer.hpp"

#include <utility>

namespace syncline::peer {

Dialer::Dialer(ssb::Node& node) : node_(node) {
  watching_ = node.watch({.on_connected = [this](ssb::Connection& connection) {
    std::erase_if(untried_, [&](const ssb::Address& one) { return one.key == connection.peer(); });
  }});
}

Handle Dialer::dial(const ssb::Address& address) {
  return node_.dial(address, [this, address](const Error& error) {
    untried_.erase(address);
    faults_[address] = error.message();
  });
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

std::string Dialer::fault_of(const ssb::Address& address) const {
  if (node_.find(address.key) != nullptr) return {};
  const auto found = faults_.find(address);
  return found != faults_.end() ? found->second
                                : "it has not answered, or has closed the connection";
}

void Dialer::retry_failed() {
  for (auto& [address, dialing] : dials_) {
    if (node_.find(address.key) != nullptr || untried_.contains(address)) continue;
    dialing.reset();
    dialing = dial(address);
    if (dialing) untried_.insert(address);
  }
}

void Dialer::retry_now() {
  for (auto& [address, dialing] : dials_) {
    if (node_.find(address.key) != nullptr) continue;
    dialing.reset();
    dialing = dial(address);
  }
}

}  // namespace syncline::peer
