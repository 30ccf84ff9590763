// Copies a cluster's objects to a database, which has the same format as that of a single hub.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "adapters/nats/options.hpp"
#include "adapters/sqlite/findings.hpp"

namespace syncline::server {

/// Is told how many of all objects and parts of histories have been started.
using CopyProgress = std::function<void(std::size_t started, std::size_t total)>;

/// Copies the objects to the new file `database`, and returns the damaged ones, which it leaves
/// out. Throws Error, also if a restore of the cluster is not finished.
std::vector<adapters::DamagedObject> copy_from_cluster(const adapters::NatsOptions& nats,
                                                       const std::string& database,
                                                       const CopyProgress& progress,
                                                       const adapters::KeySelection& select = {});

}  // namespace syncline::server
