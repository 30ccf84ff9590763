// Copies a backup into a cluster. A marker in the cluster keeps hubs out until all is there.
#pragma once

#include "server/cluster_backup.hpp"

namespace syncline::server {

struct ClusterRestore {
  adapters::Findings findings;
  /// Objects that an interrupted run had restored already.
  std::size_t resumed = 0;
};

/// Verifies `backup`, then copies it to a cluster without running hubs. The cluster must have no
/// objects, or an unfinished restore of the same backup. Throws Error.
ClusterRestore copy_to_cluster(const adapters::NatsOptions& nats, const std::string& backup,
                               const CopyProgress& progress);

}  // namespace syncline::server
