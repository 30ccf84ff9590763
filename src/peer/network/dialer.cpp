#include "peer/network/dialer.hpp"

#include <utility>

namespace syncline::peer {

void Dialer::add(const ssb::Address& address) {
  if (!dials_.contains(address)) dials_.emplace(address, node_.dial(address));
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
  for (auto& [address, dial] : dials_) {
    if (node_.find(address.key) != nullptr) continue;
    dial.reset();
    dial = node_.dial(address);
  }
}

}  // namespace syncline::peer
