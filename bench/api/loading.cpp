// The longest read of a small object while its syncer loads a large one, against that load.
#include <algorithm>
#include <chrono>
#include <memory>
#include <syncline/syncline.hpp>

#include "jobs.hpp"

namespace bench {
namespace {

using namespace syncline;
using Stopwatch = std::chrono::steady_clock;

constexpr const char* kSmall = "comm://example.org/small";
constexpr const char* kLarge = "comm://example.org/large";

double ns_since(Stopwatch::time_point start) {
  return std::chrono::duration<double, std::nano>(Stopwatch::now() - start).count();
}

SyncerOptions options_for(const std::string& url) {
  return {.identity = "hyperty://example.org/ann", .hub = url};
}

void create_objects(const std::string& url) {
  Value::Array records;
  for (int i = 0; i < 100'000; ++i)
    records.push_back({{"id", i}, {"title", "record " + std::to_string(i)}, {"done", false}});
  Syncer syncer(options_for(url));
  syncer.create(kSmall, {{"speed", 1}}).get();
  syncer.create(kLarge, Value::object({{"records", std::move(records)}})).get();
}

}  // namespace

Job loading_job(const std::string& url) {
  const auto load_ns = std::make_shared<double>(0);
  const auto longest_read = [url, load_ns] {
    if (*load_ns == 0) create_objects(url);
    Syncer syncer(options_for(url));
    const DataObject small = syncer.subscribe(kSmall).get();
    const Stopwatch::time_point start = Stopwatch::now();
    const std::future<DataObject> large = syncer.subscribe(kLarge).future();
    double longest = 0;
    while (large.wait_for(std::chrono::microseconds(100)) != std::future_status::ready) {
      const Stopwatch::time_point before = Stopwatch::now();
      use(small["speed"].as<int>());
      longest = std::max(longest, ns_since(before));
    }
    *load_ns = ns_since(start);
    return longest;
  };
  return {"the longest read while 100,000 records load, against that load", 0.1, longest_read,
          [load_ns] { return *load_ns; }};
}

}  // namespace bench
