// Usage: api HUB_URL ROUNDS [PART_OF_A_TITLE]. Prints a Markdown table of medians.
#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <syncline/syncline.hpp>

#include "jobs.hpp"

namespace {

using bench::cpu_ns;
using bench::Job;
using bench::use;
using syncline::DataObject;

constexpr int kAccesses = 2'000'000;
constexpr const char* kRobot = R"({"name": "rover", "battery": 0.8, "mode": "auto", "tasks": [],
    "arm": {"speed": 1, "grip": false, "pose": {"x": 0.5, "y": 1.5, "z": 2.5}}})";

template <typename Tree>
double read_ns(const Tree& robot) {
  return cpu_ns([&] {
           for (int i = 0; i < kAccesses; ++i) {
             if constexpr (std::same_as<Tree, DataObject>) {
               use(robot["arm"]["pose"]["y"].template as<double>());
             } else {
               use(robot["arm"]["pose"]["y"].template get<double>());
             }
           }
         }) /
         kAccesses;
}

template <typename Tree>
double write_ns(Tree& robot) {
  return cpu_ns([&] {
           for (int i = 0; i < kAccesses; ++i) {
             robot["arm"]["pose"]["y"] = i + 0.5;
             use(robot);
           }
         }) /
         kAccesses;
}

double median(std::vector<double> values) {
  std::ranges::sort(values);
  return values[values.size() / 2];
}

std::string time_text(double ns) {
  char text[32];
  const bool in_ms = ns >= 1e6;
  const bool in_us = !in_ms && ns >= 1e3;
  std::snprintf(text, sizeof text, "%.1f %s",
                ns / (in_ms   ? 1e6
                      : in_us ? 1e3
                              : 1),
                in_ms   ? "ms"
                : in_us ? "µs"
                        : "ns");
  return text;
}

void run(const Job& job, int rounds) {
  std::vector<double> measured;
  std::vector<double> reference;
  // The first round warms both up.
  for (int round = 0; round <= rounds; ++round) {
    const double ours = job.measured();
    const double theirs = job.reference();
    if (round == 0) continue;
    measured.push_back(ours);
    reference.push_back(theirs);
  }
  const double ratio = median(measured) / median(reference);
  std::printf("| %s | %s | %s | %.2f | %g | %s |\n", job.title.c_str(),
              time_text(median(measured)).c_str(), time_text(median(reference)).c_str(), ratio,
              job.target, ratio <= job.target ? "met" : "missed");
  std::fflush(stdout);
}

}  // namespace

int main(int count, char** arguments) {
  if (count < 3) return 2;
  // Its thread also makes reference counts atomic, as they are in any program that syncs.
  syncline::Syncer syncer({.identity = "hyperty://example.org/robot"});
  const syncline::Value initial = syncline::Value::parse(kRobot);
  const DataObject shared = syncer.create("comm://example.org/robot", initial).get();
  const DataObject local = DataObject::local(initial);
  nlohmann::json plain = nlohmann::json::parse(kRobot);

  std::vector<Job> jobs{{"read a nested field of a local object, against nlohmann::json", 3,
                         [&] { return read_ns(local); }, [&] { return read_ns(plain); }},
                        {"read a nested field of a shared object, against nlohmann::json", 3,
                         [&] { return read_ns(shared); }, [&] { return read_ns(plain); }},
                        {"write a nested field of a local object, against nlohmann::json", 6,
                         [&] { return write_ns(local); }, [&] { return write_ns(plain); }},
                        bench::loading_job(arguments[1])};
  std::ranges::move(bench::c_api_jobs(), std::back_inserter(jobs));
  std::ranges::move(bench::transaction_jobs(), std::back_inserter(jobs));
  std::ranges::move(bench::growth_jobs(), std::back_inserter(jobs));
  std::printf("| Job | Time | Reference | Ratio | Target | |\n|---|---:|---:|---:|---:|---|\n");
  for (const Job& job : jobs)
    if (count < 4 || job.title.find(arguments[3]) != std::string::npos)
      run(job, std::stoi(arguments[2]));
}
