// The C++ player of the game-loop benchmark: `player writer|observer HUB URL`.
//
// It reads a frame number from each line of standard input. The writer plays up to that frame and
// waits for the hub's acknowledgement; the observer waits until it has seen it. Both then print
// their CPU time in microseconds. It uses only the API of version 0.1.0.
#include <cmath>
#include <condition_variable>
#include <ctime>
#include <iostream>
#include <mutex>
#include <string>
#include <syncline/syncline.hpp>
#include <vector>

namespace {

constexpr int kEntities = 200;

/// Calls `reach` for each requested frame.
template <typename Reach>
void serve(const Reach& reach) {
  for (int frame = 0; std::cin >> frame;) {
    reach(frame);
    std::cout << std::clock() * 1'000'000 / CLOCKS_PER_SEC << std::endl;
  }
}

void write(syncline::Syncer& syncer, const std::string& url) {
  syncline::Value initial = syncline::Value::object({{"frame", 0}});
  std::vector<std::string> names;
  for (int i = 0; i < kEntities; ++i) {
    names.push_back("e" + std::to_string(i));
    initial.set(names.back(), syncline::Value::object({{"x", 0}, {"y", 0}, {"a", 0}}));
  }
  const syncline::DataObject world = syncer.create(url, initial, {.access = "open"}).get();
  int frame = 0;
  serve([&](int last) {
    while (frame < last) {
      world.transact([&] {
        double phase = ++frame / 60.0;
        for (const std::string& name : names) {
          const syncline::Node entity = world[name];
          entity["x"] = 100 * std::cos(++phase);
          entity["y"] = 100 * std::sin(phase);
          entity["a"] = phase;
        }
        world["frame"] = frame;
      });
    }
    syncer.flush().get();
  });
}

void observe(syncline::Syncer& syncer, const std::string& url) {
  const syncline::DataObject world = syncer.subscribe(url).get();
  std::mutex mutex;
  std::condition_variable advanced;
  int seen = 0;
  const syncline::Handle observing = world.observe([&](const syncline::Changes&) {
    const std::lock_guard lock(mutex);
    seen = world["frame"].as<int>();
    advanced.notify_one();
  });
  serve([&](int frame) {
    std::unique_lock lock(mutex);
    advanced.wait(lock, [&] { return seen >= frame; });
  });
}

}  // namespace

int main(int count, char** arguments) try {
  if (count != 4) {
    std::cerr << "usage: player writer|observer HUB URL\n";
    return 2;
  }
  const std::string role = arguments[1];
  syncline::Syncer syncer{{.identity = "hyperty://bench/" + role, .hub = arguments[2]}};
  role == "writer" ? write(syncer, arguments[3]) : observe(syncer, arguments[3]);
} catch (const syncline::Error& error) {
  std::cerr << error.message() << '\n';
  return 1;
}
