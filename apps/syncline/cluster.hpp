// The parts of `hub`, `backup`, `restore` and `demo` that work with `--cluster`.
#pragma once

#include <optional>

#include "adapters/nats/options.hpp"
#include "commands.hpp"
#include "server/hub_process.hpp"

namespace syncline::command {

/// Nullopt without `--cluster`. Throws Usage.
std::optional<adapters::NatsOptions> nats_options_of(const ClusterAccess& arguments);

/// Makes the hub a member of the cluster, in place of using its data directory.
void use_cluster(const adapters::NatsOptions& nats, server::HubProcessOptions& options);

int back_up_cluster(const adapters::NatsOptions& nats, const std::string& file);
int restore_cluster(const adapters::NatsOptions& nats, const std::string& file);

int run_cluster_demo();

}  // namespace syncline::command
