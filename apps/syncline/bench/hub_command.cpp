// bench hub: how fast a hub is for programs that use it: one of its own in this process, or any.
#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>

#include "bench/hub_load.hpp"
#include "commands.hpp"
#include "encoding/json.hpp"
#include "server/hub_process.hpp"
#include "temporary_directory.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

const bench::LoadJob& job_of(const BenchHub& arguments) {
  const bool yjs = arguments.framing != "sync-api";
  std::string all;
  for (const bench::LoadJob& job : yjs ? bench::yjs_load_jobs() : bench::load_jobs()) {
    if (job.name == arguments.job) return job;
    all += (all.empty() ? "" : ", ") + std::string(job.name);
  }
  throw Usage{"invalid --job \"" + arguments.job + "\" for " + arguments.framing +
              ": expected one of " + all};
}

std::string in_words(const bench::LoadJob& job, const bench::Load& load, double fsync_us) {
  char line[256];
  if (load.latency_us.empty()) {
    std::snprintf(line, sizeof line, "%s: %zu %s: %.0f per second", job.name.data(),
                  load.operations, job.meaning.data(), load.per_second());
  } else {
    std::snprintf(line, sizeof line, "%s: %s: %.0f us (p50), %.0f us (p99), of %zu",
                  job.name.data(), job.meaning.data(), load.percentile_us(0.5),
                  load.percentile_us(0.99), load.operations);
  }
  std::string words = line;
  if (fsync_us > 0) {
    std::snprintf(line, sizeof line, "; the disk's fsync: %.0f us (p50)", fsync_us);
    words += line;
  }
  return words;
}

}  // namespace

int run(const BenchHub& arguments) {
  const bench::LoadJob& job = job_of(arguments);
  bench::LoadOptions options{
      .hub = arguments.hub,
      .prefix = std::to_string(std::chrono::system_clock::now().time_since_epoch().count()),
      .operations = arguments.operations,
      .in_flight = arguments.in_flight,
      .hocuspocus = arguments.framing == "hocuspocus"};
  // The hub goes before its directory.
  std::optional<TemporaryDirectory> folder;
  std::unique_ptr<server::HubProcess> hub;
  double fsync_us = 0;
  if (options.hub.empty()) {
    folder.emplace();
    fsync_us = bench::fsync_us(folder->path());
    server::HubProcessOptions own;
    own.hub.listen = "127.0.0.1:0";
    own.data = folder->path();
    own.on_signal = folder->end_with_signal();
    hub = std::make_unique<server::HubProcess>(std::move(own));
    options.hub = "ws://" + hub->address();
  }
  const bench::Load load = job.body(options);
  if (arguments.json) {
    Value result = Value::object({{"job", arguments.job},
                                  {"framing", arguments.framing},
                                  {"operations", load.operations},
                                  {"in_flight", load.latency_us.empty() ? options.in_flight : 1},
                                  {"seconds", load.seconds},
                                  {"per_second", load.per_second()},
                                  {"ok", load.ok}});
    if (!load.latency_us.empty()) {
      result.set("p50_us", load.percentile_us(0.5));
      result.set("p99_us", load.percentile_us(0.99));
    }
    if (fsync_us > 0) result.set("fsync_p50_us", fsync_us);
    print(encoding::write_json(result) + "\n");
  } else {
    print(in_words(job, load, fsync_us) + "\n");
  }
  if (!load.ok) complain("verification failed: the received data differs from the sent data");
  return load.ok ? kDone : kFailed;
}

}  // namespace syncline::command
