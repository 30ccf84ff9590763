// The cost of the C API: both sides resolve the same pointer, and parse the same JSON.
#include <syncline.h>

#include <stdexcept>
#include <syncline/syncer.hpp>

#include "jobs.hpp"

namespace bench {
namespace {

constexpr int kWrites = 50'000;
constexpr const char* kUrl = "comm://example.org/robot";
constexpr const char* kInitial = R"({"arm": {"pose": {"x": 0.5, "y": 1.5, "z": 2.5}}})";

struct Writes {
  const char* pointer;
  /// They alternate, so that each write changes the object.
  const char* values[2];
};

void require(int code) {
  if (code != SYNCLINE_OK) throw std::runtime_error("the C API returned " + std::to_string(code));
}

// In poll mode, no other thread competes for the syncer's lock.
double c_ns(const Writes& writes) {
  syncline_syncer* syncer = nullptr;
  syncline_object* robot = nullptr;
  char* out = nullptr;
  require(syncline_new(R"({"identity": "hyperty://example.org/robot", "poll": true})", nullptr,
                       &syncer, &out));
  require(syncline_open(syncer, kUrl, kInitial, nullptr, nullptr, &robot, &out));
  const double ns = cpu_ns([&] {
    for (int i = 0; i < kWrites; ++i)
      require(syncline_set(robot, writes.pointer, writes.values[i % 2], &out));
  });
  syncline_release(robot);
  syncline_release(syncer);
  return ns / kWrites;
}

double cpp_ns(const Writes& writes) {
  syncline::Syncer syncer({.identity = "hyperty://example.org/robot", .poll = true});
  const syncline::DataObject robot = syncer.open(kUrl, syncline::Value::parse(kInitial)).get();
  const double ns = cpu_ns([&] {
    for (int i = 0; i < kWrites; ++i)
      robot.at(writes.pointer) = syncline::Value::parse(writes.values[i % 2]);
  });
  return ns / kWrites;
}

Job job_of(const std::string& what, const Writes& writes) {
  return {"write " + what + " through the C API, against C++ with the same JSON", 1.2,
          [writes] { return c_ns(writes); }, [writes] { return cpp_ns(writes); }};
}

}  // namespace

std::vector<Job> c_api_jobs() {
  return {job_of("a number", {"/arm/pose/y", {"0.25", "0.75"}}),
          job_of("a pose", {"/arm/pose", {R"({"x":1,"y":2,"z":3})", R"({"x":4,"y":5,"z":6})"}})};
}

}  // namespace bench
