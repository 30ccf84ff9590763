// Validates the options `proxy` and `headers`, and converts them for a connector.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "transport/connector.hpp"

namespace syncline {

/// How to reach a hub. The members are those of SyncerOptions.
struct HubRoute {
  std::string proxy = {};
  std::vector<std::pair<std::string, std::string>> headers = {};
};

/// Returns the options, except `tls`, of a connector for `hub`. Throws kMalformed, whose message
/// shows no password and no header's value.
transport::ConnectorOptions connector_options(const std::string& hub, const HubRoute& route);

}  // namespace syncline
