// Stands in for the parts of the command that exist only on Linux: clusters, demos and benchmarks.
#include "cluster.hpp"
#include "commands.hpp"

namespace syncline::command {
namespace {

[[noreturn]] void reject(const std::string& what) {
  throw Usage{what + " is only available on Linux"};
}

}  // namespace

std::optional<adapters::NatsOptions> nats_options_of(const ClusterAccess& arguments) {
  const std::string files =
      arguments.credentials + arguments.ca + arguments.certificate + arguments.key;
  if (arguments.servers || arguments.name || !files.empty()) reject("--cluster");
  return std::nullopt;
}

std::optional<adapters::NatsOptions> cluster_to_maintain(const ClusterAccess& arguments) {
  if (arguments.data_named && !arguments.named) return std::nullopt;
  return nats_options_of(arguments);
}

std::optional<adapters::NatsOptions> cluster_to_join(const ClusterAccess& arguments) {
  return nats_options_of(arguments);
}

void warn_of_unused_data(const Hub&) { reject("--cluster"); }
void use_cluster(const adapters::NatsOptions&, server::HubProcessOptions&) { reject("--cluster"); }
std::string describe_cluster(const adapters::NatsOptions&) { reject("--cluster"); }
std::vector<adapters::DamagedObject> read_cluster(const adapters::NatsOptions&, const std::string&,
                                                  const adapters::KeySelection&) {
  reject("--cluster");
}
int back_up_cluster(const adapters::NatsOptions&, const std::string&,
                    const adapters::KeySelection&) {
  reject("--cluster");
}
int restore_cluster(const adapters::NatsOptions&, const std::string&) { reject("--cluster"); }

int run(const Demo&) { reject("syncline demo"); }
int run(const DemoPartner&) { reject("syncline demo"); }
int run(const BenchEngine&) { reject("syncline bench"); }
int run(const BenchHistory&) { reject("syncline bench"); }
int run(const BenchHub&) { reject("syncline bench"); }
int run(const BenchPeers&) { reject("syncline bench"); }

}  // namespace syncline::command
