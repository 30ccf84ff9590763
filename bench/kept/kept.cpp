// kept HUB FILE COUNT download|work|create: runs those jobs of run.py, and prints their costs as
// JSON.
#include <ctime>
#include <fstream>
#include <future>
#include <iostream>
#include <optional>
#include <string>
#include <syncline/syncline.hpp>
#include <vector>

namespace {

using syncline::Syncer;
using syncline::SyncerOptions;
using syncline::Value;
using syncline::WatchListOptions;

constexpr const char* kGlob = "yjs://local/issues/*";
constexpr int kRepeats = 10;
constexpr int kChanged = 200;
constexpr int kKeystrokes = 300;

/// The CPU time of all threads for one call of `work`, in milliseconds.
double cpu_of(int times, const auto& work) {
  const std::clock_t start = std::clock();
  for (int at = 0; at < times; ++at) work(at);
  return 1e3 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC / times;
}

double peak_megabytes() {
  std::ifstream status("/proc/self/status");
  for (std::string word; status >> word && word != "VmHWM:";) continue;
  double kibibytes = 0;
  status >> kibibytes;
  return kibibytes * 1024 / 1e6;
}

Value download(const SyncerOptions& options, std::size_t count) {
  const double cpu = cpu_of(1, [&](int) {
    Syncer syncer(options);
    const auto list = syncer.watch_list(kGlob, {.only = {"/title", "/status"}, .keep = true}).get();
    std::promise<void> kept;
    const auto observing = list.observe([&](const auto&) {
      if (list.kept() < count) return;
      list.close();
      kept.set_value();
    });
    kept.get_future().wait();
    syncer.save().get();
  });
  return {{"download", cpu}, {"memory", peak_megabytes()}};
}

void query(Syncer& syncer, WatchListOptions options) {
  options.only = {"/title", "/status"};
  options.order = {"-/hall"};
  options.limit = 50;
  options.count = true;
  const auto page = syncer.watch_list(kGlob, options).get();
  if (!page.complete() || page.entries().empty()) throw std::logic_error("no complete answer");
}

double type_beside(Syncer& syncer, std::uint64_t limit) {
  const auto list = syncer.watch_list(kGlob, {.only = {"/title"}, .limit = limit}).get();
  const auto observing = list.observe_diff([](const auto&) {});
  const syncline::Hold typed = syncer.hold("yjs://local/issues/0").get();
  syncer.save().get();
  return cpu_of(kKeystrokes, [&](int at) {
    typed.object["title"] = "Title " + std::to_string(at);
    syncer.save().get();
  });
}

Value work(const SyncerOptions& options, std::size_t count) {
  std::optional<Syncer> syncer;
  std::vector<std::string> urls;
  while (urls.size() < kChanged)
    urls.push_back("yjs://local/issues/" + std::to_string(urls.size()));
  const auto filter = [&](int at) {
    const std::size_t from = static_cast<std::size_t>(at) * count / 20;
    query(*syncer, {.where = {{"/hall", {{"between", Value::array({from, from + count / 10})}}}}});
  };
  const auto search = [&](int at) {
    query(*syncer, {.search = "roof " + std::to_string(at + 10)});
  };
  const auto change = [&](int) {
    const auto close = [](const syncline::DataObject& issue) { issue["status"] = "done"; };
    for (const auto& failure : syncer->change_all(urls, close).get()) throw failure.error;
  };
  // A braced list is evaluated in order.
  return {{"start", cpu_of(1, [&](int) { query(syncer.emplace(options), {}); })},
          {"filter", cpu_of(kRepeats, filter)},
          {"first_search", cpu_of(1, search)},
          {"search", cpu_of(kRepeats, search)},
          {"change", cpu_of(1, change)},
          {"beside_few", type_beside(*syncer, 20)},
          {"beside_all", type_beside(*syncer, std::min<std::size_t>(count, 10'000))}};
}

Value create(const SyncerOptions& options, std::size_t count) {
  Syncer syncer(options);
  std::string text;
  for (int times = 0; times < 30; ++times) text += "Water drips. ";
  const double cpu = cpu_of(static_cast<int>(count), [&](int hall) {
    const std::string title = "The roof of hall " + std::to_string(hall) + " leaks";
    const Value issue{{"title", title}, {"status", "open"}, {"hall", hall}, {"text", text}};
    syncer.create("yjs://local/new/" + std::to_string(hall), issue).get();
  });
  return {{"create", cpu}};
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): run.py reports a program that ends
int main(int argc, char** argv) {
  const std::vector<std::string> words(argv, argv + argc);
  const SyncerOptions options{
      .identity = "hyperty://bench/ann", .hub = words.at(1), .data = words.at(2)};
  syncline::set_log_sink({});
  const auto job = words.at(4) == "download" ? download : words[4] == "work" ? work : create;
  std::cout << job(options, std::stoul(words[3])) << '\n';
}
