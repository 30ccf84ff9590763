// Copies objects between a cluster and a backup, which has the same format as that of a single hub.
#pragma once

#include <string>
#include <vector>

#include "adapters/nats/options.hpp"
#include "adapters/sqlite/maintenance.hpp"

namespace syncline::server {

/// Copies all objects to the new file `database`. Returns the problems of the damaged ones. Throws
/// Error.
std::vector<std::string> copy_from_cluster(const adapters::NatsOptions& nats,
                                           const std::string& database);

/// Verifies `backup`, then copies it to a cluster without objects or running hubs. Throws Error.
adapters::Findings copy_to_cluster(const adapters::NatsOptions& nats, const std::string& backup);

}  // namespace syncline::server
