// devices JOB on|off HUB FILE: runs one job with or without its feature, and prints its cost.
#include <chrono>
#include <ctime>
#include <fstream>
#include <iostream>
#include <optional>
#include <string>
#include <syncline/syncline.hpp>
#include <vector>

namespace {

using syncline::DataObject;
using syncline::Syncer;
using syncline::SyncerOptions;

constexpr const char* kUrl = "comm://bench/device";

double cpu_ms(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) * 1e3 + static_cast<double>(time.tv_nsec) / 1e6;
}

/// The CPU time of all threads for 20,000 poses, saved in groups, and for opening the file again.
double write_poses(SyncerOptions options, bool encrypts, int group) {
  if (encrypts) options.data_key.assign(32, 7);
  const double start = cpu_ms(CLOCK_PROCESS_CPUTIME_ID);
  {
    Syncer robot(options);
    const DataObject state = robot.create(kUrl).get();
    for (int tick = 1; tick <= 20'000; ++tick) {
      state["pose"] = {{"x", tick * 0.11}, {"y", tick * 0.13}, {"yaw", tick * 0.001}};
      if (tick % group != 0) continue;
      robot.flush().get();
      robot.save().get();
    }
  }
  Syncer(options).subscribe(kUrl).get();
  return cpu_ms(CLOCK_PROCESS_CPUTIME_ID) - start;
}

/// The peak memory in MiB.
double create_objects(const SyncerOptions& options, bool at_once) {
  Syncer importer(options);
  std::vector<syncline::Pending<DataObject>> parts;
  for (int i = 0; i < 2000; ++i) {
    parts.push_back(importer.create(kUrl + std::to_string(i), {{"quantity", i}}));
    if (!at_once) parts.back().get();
  }
  for (auto& part : parts) part.get();
  std::ifstream status("/proc/self/status");
  for (std::string word; status >> word && word != "VmHWM:";) continue;
  double kibibytes = 0;
  status >> kibibytes;
  return kibibytes / 1024;
}

/// The writing thread's CPU time for one frame.
double drag_shapes(SyncerOptions options, bool records) {
  constexpr int kFrames = 60;
  options.data.clear();
  Syncer editor(options);
  const DataObject scene = editor.create(kUrl, {{"nodes", syncline::Value::object()}}).get();
  const syncline::Tree tree(scene["nodes"]);
  std::vector<std::string> ids(500);
  for (std::string& id : ids) id = tree.push_back(std::nullopt, {{"x", 0}, {"y", 0}});
  std::optional<syncline::UndoHistory> history;
  if (records)
    history.emplace(scene, syncline::UndoHistoryOptions{.capture_timeout = std::chrono::hours(1)});
  const double start = cpu_ms(CLOCK_THREAD_CPUTIME_ID);
  for (int frame = 1; frame <= kFrames; ++frame) {
    scene.transact([&] {
      for (const std::string& id : ids) {
        tree.at(id)["x"] = frame * 0.3;
        tree.at(id)["y"] = frame * 0.1;
      }
    });
    editor.flush().get();
  }
  return (cpu_ms(CLOCK_THREAD_CPUTIME_ID) - start) / kFrames;
}

}  // namespace

int main(int count, char** values) try {
  const std::vector<std::string> arguments(values, values + count);
  const std::string& job = arguments.at(1);
  const bool is_on = arguments.at(2) == "on";
  const SyncerOptions options{
      .identity = "hyperty://bench/ann", .hub = arguments.at(3), .data = arguments.at(4)};
  if (job == "encrypt") std::cout << write_poses(options, is_on, 10);
  if (job == "encrypt_bursts") std::cout << write_poses(options, is_on, 1000);
  if (job == "create") std::cout << create_objects(options, is_on);
  if (job == "drag") std::cout << drag_shapes(options, is_on);
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
