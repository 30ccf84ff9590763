// `backup --cluster` and `restore --cluster`.
#include <filesystem>

#include "cluster.hpp"
#include "server/cluster_copy.hpp"
#include "temporary_directory.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

std::string objects_text(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " object" : " objects");
}

}  // namespace

int back_up_cluster(const adapters::NatsOptions& nats, const std::string& file) {
  // Beside the backup, because a temporary directory may be in memory.
  const TemporaryDirectory scratch(std::filesystem::absolute(file).parent_path());
  const std::string database = scratch.path() + "/syncline.db";
  const std::vector<std::string> damaged = server::copy_from_cluster(nats, database);
  for (const std::string& problem : damaged) print("damaged: " + problem + "\n");
  if (!damaged.empty() && std::filesystem::exists(file))
    throw Error(Code::kConflict, "the cluster has damaged objects, so the earlier backup " + file +
                                     " was not replaced; choose another file name");
  const adapters::Findings findings = adapters::back_up_database(database, file).take_or_throw();
  print("backed up " + objects_text(findings.objects) + " to " + file + "\n");
  if (damaged.empty()) return kDone;
  complain("the cluster has damaged objects, so the backup is incomplete; keep earlier backups");
  return kFailed;
}

int restore_cluster(const adapters::NatsOptions& nats, const std::string& file) {
  const adapters::Findings findings =
      server::copy_to_cluster(nats, adapters::find_database(file).take_or_throw());
  for (const adapters::DamagedObject& object : findings.damaged)
    note("skipped " + object.url + ", which was damaged when the backup was made");
  print("restored " + objects_text(findings.objects - findings.damaged.size()) +
        " to the cluster \"" + nats.cluster_name + "\"\n");
  return kDone;
}

}  // namespace syncline::command
