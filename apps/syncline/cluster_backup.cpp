// `backup --cluster` and `restore --cluster`.
#include <filesystem>
#include <memory>

#include "adapters/sqlite/maintenance.hpp"
#include "cluster.hpp"
#include "progress_bar.hpp"
#include "server/cluster_restore.hpp"
#include "temporary_directory.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

std::string objects_text(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " object" : " objects");
}

/// Shows the progress of one copy, until the function is destroyed.
server::CopyProgress progress_display() {
  const auto bar = std::make_shared<std::optional<ProgressBar>>();
  return [bar](std::size_t started, std::size_t total) {
    if (!*bar) bar->emplace(total, "objects");
    (*bar)->show(started);
  };
}

}  // namespace

std::string describe_cluster(const adapters::NatsOptions& nats) {
  std::string servers;
  for (const adapters::NatsServer& server : nats.servers)
    servers += (servers.empty() ? "" : ",") + server.address;
  return "the cluster \"" + nats.cluster_name + "\" at " + servers;
}

std::vector<adapters::DamagedObject> read_cluster(const adapters::NatsOptions& nats,
                                                  const std::string& database,
                                                  const adapters::KeySelection& select) {
  return server::copy_from_cluster(nats, database, progress_display(), select);
}

int back_up_cluster(const adapters::NatsOptions& nats, const std::string& file,
                    const adapters::KeySelection& select) {
  // Beside the backup, because a temporary directory may be in memory.
  const TemporaryDirectory scratch(std::filesystem::absolute(file).parent_path());
  const std::string database = scratch.path() + "/syncline.db";
  const std::vector<adapters::DamagedObject> damaged = read_cluster(nats, database, select);
  for (const adapters::DamagedObject& object : damaged)
    print("damaged: " + object.url + ": " + object.problem + "\n");
  if (!damaged.empty() && std::filesystem::exists(file))
    throw Error(Code::kConflict, "the cluster has damaged objects, so the earlier backup " + file +
                                     " was not replaced; choose another file name");
  const adapters::Findings findings = adapters::back_up_database(database, file).take_or_throw();
  print("backed up " + objects_text(findings.objects) + " to " + file + "\n");
  if (output_is_terminal()) note("source: " + describe_cluster(nats));
  if (damaged.empty()) return kDone;
  complain("the cluster has damaged objects, so the backup is incomplete; keep earlier backups");
  return kFailed;
}

int restore_cluster(const adapters::NatsOptions& nats, const std::string& file) {
  const std::string backup = adapters::find_database(file).take_or_throw();
  const auto [findings, resumed] = server::copy_to_cluster(nats, backup, progress_display());
  if (resumed > 0) note("resumed an earlier restore, which had stored " + objects_text(resumed));
  for (const adapters::DamagedObject& object : findings.damaged)
    note("skipped " + object.url + ", which was damaged when the backup was made");
  print("restored " + objects_text(findings.objects - findings.damaged.size()) +
        " to the cluster \"" + nats.cluster_name + "\"\n");
  if (output_is_terminal()) note("source: " + backup + "; target: " + describe_cluster(nats));
  return kDone;
}

}  // namespace syncline::command
