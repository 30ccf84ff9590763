// The parts of `hub`, `check`, `backup`, `restore` and `demo` that work with `--cluster`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "adapters/nats/options.hpp"
#include "adapters/sqlite/findings.hpp"
#include "commands.hpp"
#include "server/hub_process.hpp"

namespace syncline::command {

/// Nullopt without `--cluster`. Throws Usage.
std::optional<adapters::NatsOptions> nats_options_of(const ClusterAccess& arguments);

/// The same for `check`, `backup` and `restore`, where a named directory wins over the environment.
std::optional<adapters::NatsOptions> cluster_to_maintain(const ClusterAccess& arguments);

/// The same for `hub`, which throws Usage if a named directory and the environment disagree.
std::optional<adapters::NatsOptions> cluster_to_join(const ClusterAccess& arguments);

/// Logs a warning if a hub that joins a cluster leaves out objects in `arguments.data`.
void warn_of_unused_data(const Hub& arguments);
/// Makes the hub a member of the cluster, in place of using its data directory.
void use_cluster(const adapters::NatsOptions& nats, server::HubProcessOptions& options);

/// Names the cluster and its servers, without credentials.
std::string describe_cluster(const adapters::NatsOptions& nats);
/// Copies the cluster to the new file `database`, and returns the damaged objects.
std::vector<adapters::DamagedObject> read_cluster(const adapters::NatsOptions& nats,
                                                  const std::string& database,
                                                  const adapters::KeySelection& select = {});
int back_up_cluster(const adapters::NatsOptions& nats, const std::string& file,
                    const adapters::KeySelection& select);
int restore_cluster(const adapters::NatsOptions& nats, const std::string& file);

int run_cluster_demo();

}  // namespace syncline::command
