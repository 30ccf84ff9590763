#include "cluster/endpoint.hpp"

#include <charconv>

namespace syncline::cluster {

std::string Endpoint::inbox() const {
  return hub.substr(0, hub.find('-')) + '_' + std::to_string(shard);
}

bus::Address remote_address(const Endpoint& endpoint, const bus::Address& address) {
  return '@' + endpoint.hub + ':' + std::to_string(endpoint.shard) + '/' + address;
}

std::pair<Endpoint, bus::Address> split_remote(const bus::Address& address) {
  const std::size_t colon = address.find(':');
  const std::size_t slash = address.find('/');
  Endpoint endpoint{.hub = address.substr(1, colon - 1)};
  std::from_chars(address.data() + colon + 1, address.data() + slash, endpoint.shard);
  return {std::move(endpoint), address.substr(slash + 1)};
}

}  // namespace syncline::cluster
