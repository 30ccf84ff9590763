// bench history: what history costs a writer, and how long reading a past version takes. Both jobs
// use a hub in this process, with a store on disk, and a client on a loopback socket.
#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <memory>

#include "bench/random.hpp"
#include "commands.hpp"
#include "server/hub_process.hpp"
#include "syncline/client.hpp"
#include "temporary_directory.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

constexpr const char* kRecordedObject = "comm://bench/recorded";
constexpr const char* kPlainObject = "comm://bench/plain";
constexpr const char* kHistoryWriter = "hyperty://bench/writer";
constexpr std::chrono::seconds kHistoryPatience{120};

/// Makes the same series of changes in every run, one update each.
class HistoryWorkload {
 public:
  HistoryWorkload(std::string name, DataObject object)
      : name_(std::move(name)), object_(std::move(object)) {}

  void change(std::size_t number) {
    if (name_ == "text") return type();
    if (name_ == "keys")
      object_["key " + std::to_string(random_.below(100))] = Value(number);
    else
      object_["row " + std::to_string(number)] =
          Value::object({{"title", random_.word(8, 24)}, {"done", false}});
  }

 private:
  /// Types words, deletes a letter now and then, and moves the cursor about once per sentence.
  void type() {
    const LiveText text = object_["text"].text();
    if (random_.below(60) == 0) cursor_ = random_.below(length_ + 1);
    if (cursor_ > 0 && random_.below(8) == 0) {
      --length_;
      return text.erase(--cursor_, 1);
    }
    ++length_;
    text.insert(cursor_++, random_.below(6) == 0 ? " " : random_.word(1, 1));
  }

  const std::string name_;
  const DataObject object_;
  bench::Random random_;
  std::uint32_t cursor_ = 0;
  std::uint32_t length_ = 0;
};

std::unique_ptr<server::HubProcess> start_history_hub(const TemporaryDirectory& folder) {
  server::HubProcessOptions options;
  options.hub.listen = "127.0.0.1:0";
  options.data = folder.path();
  options.settings.history =
      stored::HistorySettings::parse(Value::array({kRecordedObject})).take_or_throw();
  options.on_signal = folder.end_with_signal();
  return std::make_unique<server::HubProcess>(std::move(options));
}

Syncer history_client(const server::HubProcess& hub) {
  return Syncer({.identity = kHistoryWriter, .hub = "ws://" + hub.address()});
}

template <typename Work>
double milliseconds_of(const Work& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start)
      .count();
}

double median_of(std::vector<double> values) {
  std::ranges::sort(values);
  return values[values.size() / 2];
}

/// Creates the object and writes until all changes are durable. Keeps up to 256 in flight, and
/// calls `after` with the number of each change. Returns the changes per second.
double write_changes(Syncer& writer, const char* url, const BenchHistory& arguments,
                     const std::function<void(const DataObject&, std::size_t)>& after = {}) {
  constexpr std::size_t kBatch = 64;
  constexpr std::size_t kBatchesInFlight = 4;
  const DataObject object = writer.create(url).get();
  HistoryWorkload workload(arguments.workload, object);
  const double ms = milliseconds_of([&] {
    std::deque<Pending<Unit>> batches;
    for (std::size_t number = 1; number <= arguments.operations; ++number) {
      object.transact([&] { workload.change(number); });
      if (after) after(object, number);
      if (number % kBatch != 0) continue;
      batches.push_back(writer.flush());
      if (batches.size() < kBatchesInFlight) continue;
      batches.front().get(kHistoryPatience);
      batches.pop_front();
    }
    writer.flush().get(kHistoryPatience);
  });
  return static_cast<double>(arguments.operations) * 1000 / ms;
}

/// Fails if the client merged changes, which would make the run easier.
bool has_all_versions(Syncer& client, const BenchHistory& arguments) {
  return client.history(kRecordedObject, {.limit = 0}).get().last == arguments.operations + 1;
}

/// Runs with and without history take turns, each on a new hub and in a new directory.
Value measure_history_writes(const BenchHistory& arguments) {
  std::map<bool, std::vector<double>> rates;
  bool ok = true;
  for (std::size_t run = 0; run < 2 * arguments.rounds; ++run) {
    const bool recorded = (run + run / 2) % 2 == 1;
    const TemporaryDirectory folder;
    const auto hub = start_history_hub(folder);
    Syncer writer = history_client(*hub);
    rates[recorded].push_back(
        write_changes(writer, recorded ? kRecordedObject : kPlainObject, arguments));
    ok = ok && (!recorded || has_all_versions(writer, arguments));
  }
  const double with = median_of(rates[true]);
  const double without = median_of(rates[false]);
  return Value::object({{"per_second_without", without},
                        {"per_second_with", with},
                        {"cost_percent", 100 * (1 - with / without)},
                        {"ok", ok}});
}

/// Every read is the first request to a restarted hub, so the reads of past versions include the
/// load of the object. The yardstick is the same content in an object without history.
Value measure_history_reads(const BenchHistory& arguments) {
  constexpr std::size_t kSamples = 24;
  const TemporaryDirectory folder;
  bench::Random random;
  // The content after change N, which is version N + 1.
  std::map<std::size_t, Value> expected{{1, {}}, {arguments.operations, {}}};
  const std::size_t stride = std::max<std::size_t>(arguments.operations / kSamples, 1);
  for (std::size_t from = 1; from + stride <= arguments.operations; from += stride)
    expected[from + random.below(static_cast<std::uint32_t>(stride))];
  bool ok = true;
  {
    const auto hub = start_history_hub(folder);
    Syncer writer = history_client(*hub);
    write_changes(writer, kPlainObject, arguments);
    write_changes(writer, kRecordedObject, arguments, [&](const DataObject& object, auto number) {
      if (expected.contains(number)) expected[number] = object.get();
    });
    ok = has_all_versions(writer, arguments);
  }
  const auto cold_ms = [&](const Value& content, const std::function<Value(Client&)>& read) {
    std::vector<double> times;
    while (times.size() < arguments.rounds) {
      const auto hub = start_history_hub(folder);
      Client client({.identity = kHistoryWriter, .hub = "ws://" + hub->address()});
      client.list("comm://bench/none");
      Value got;
      times.push_back(milliseconds_of([&] { got = read(client); }));
      ok = ok && got == content;
    }
    return median_of(std::move(times));
  };
  const double load_ms =
      cold_ms(expected.rbegin()->second, [](Client& client) { return client.read(kPlainObject); });
  std::vector<double> read_ms;
  for (const auto& [number, content] : expected) {
    read_ms.push_back(cold_ms(content, [version = number + 1](Client& client) {
      return client.history(kRecordedObject, "read", Value::object({{"at", version}}));
    }));
  }
  const double slowest_ms = std::ranges::max(read_ms);
  return Value::object({{"versions_read", read_ms.size()},
                        {"load_ms", load_ms},
                        {"median_ms", median_of(read_ms)},
                        {"slowest_ms", slowest_ms},
                        {"slowest_in_loads", slowest_ms / load_ms},
                        {"ok", ok}});
}

}  // namespace

int run(const BenchHistory& arguments) {
  Value result = Value::object({{"job", arguments.job},
                                {"workload", arguments.workload},
                                {"operations", arguments.operations}});
  const Value measured = arguments.job == "write" ? measure_history_writes(arguments)
                                                  : measure_history_reads(arguments);
  for (const auto& [name, value] : measured.members()) result.set(name, value);
  print(json_text(result, arguments.json));
  if (measured["ok"].boolean()) return kDone;
  complain("verification failed: the versions differ from the changes that were made");
  return kFailed;
}

}  // namespace syncline::command
