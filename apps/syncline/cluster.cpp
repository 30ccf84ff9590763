#include "cluster.hpp"

#include <fstream>

#include "adapters/nats/nats_broker.hpp"
#include "adapters/sqlite/maintenance.hpp"
#include "base/log.hpp"
#include "cluster/node.hpp"
#include "forms.hpp"
#include "terminal.hpp"

namespace syncline::command {

std::optional<adapters::NatsOptions> nats_options_of(const ClusterAccess& arguments) {
  const auto files = {arguments.credentials, arguments.ca, arguments.certificate, arguments.key};
  if (!arguments.servers) {
    if (arguments.name ||
        std::ranges::any_of(files, [](const auto& file) { return !file.empty(); }))
      throw Usage{"the --cluster-* options need --cluster nats://HOST:PORT"};
    return std::nullopt;
  }
  adapters::NatsOptions options;
  options.servers =
      must_mean([&] { return adapters::parse_nats_servers(*arguments.servers).take_or_throw(); });
  options.cluster_name = arguments.name.value_or("default");
  must_mean([&] { adapters::check_cluster_name(options.cluster_name).or_throw(); });
  if (arguments.certificate.empty() != arguments.key.empty())
    throw Usage{"--cluster-cert and --cluster-key must be given together"};
  for (const std::string& file : files)
    if (!file.empty() && !std::ifstream(file)) throw Usage{"cannot read " + file};
  options.credentials_file = arguments.credentials;
  options.ca_file = arguments.ca;
  options.certificate_file = arguments.certificate;
  options.key_file = arguments.key;
  return options;
}

std::optional<adapters::NatsOptions> cluster_to_maintain(const ClusterAccess& arguments) {
  if (arguments.data_named && arguments.named)
    note("warning: the data directory is ignored, because --cluster is given");
  if (!arguments.data_named || arguments.named) return nats_options_of(arguments);
  ClusterAccess without_environment = arguments;
  without_environment.servers.reset();
  return nats_options_of(without_environment);
}

std::optional<adapters::NatsOptions> cluster_to_join(const ClusterAccess& arguments) {
  if (arguments.servers && arguments.data_named && !arguments.named)
    throw Usage{
        "--data names a directory, but SYNCLINE_CLUSTER names a cluster: unset SYNCLINE_CLUSTER to "
        "serve the directory, or omit --data to join the cluster"};
  return nats_options_of(arguments);
}

void warn_of_unused_data(const Hub& arguments) {
  const Result<std::string> file = adapters::find_database(arguments.data);
  if (const std::size_t count = file.ok() ? adapters::count_objects(*file) : 0; count > 0)
    log::warning("hub", "the data directory " + arguments.data + " has " + std::to_string(count) +
                            (count == 1 ? " object" : " objects") +
                            " that a hub in a cluster does not serve: to move them, use `syncline "
                            "backup --data` and `syncline restore --cluster`");
}

void use_cluster(const adapters::NatsOptions& nats, server::HubProcessOptions& options) {
  adapters::SystemRandom random;
  options.data.reset();
  options.cluster = [nats, process = cluster::draw_process_name(random)](Runtime& runtime,
                                                                         std::size_t shard) {
    adapters::AsioExecutor& executor = runtime.executor();
    const cluster::Endpoint where{process, shard};
    return std::make_unique<cluster::Node>(
        executor, executor,
        std::make_unique<adapters::NatsBroker>(executor, executor, nats, where.inbox()), where);
  };
}

}  // namespace syncline::command
