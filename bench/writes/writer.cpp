// The C++ writer of the benchmark of accepted writes: `writer HUB JOB`.
//
// It reads a number of turns from each line of standard input, plays them, and prints its CPU time
// in microseconds. A turn ends when the hub has acknowledged it. writer.ts has the same jobs.
#include <ctime>
#include <functional>
#include <iostream>
#include <map>
#include <string>
#include <syncline/syncline.hpp>

namespace {

using syncline::DataObject;
using syncline::Value;

constexpr int kFields = 100;

const std::map<std::string, std::function<void(const DataObject&, int)>> kJobs{
    {"field", [](const DataObject& object, int turn) { object["fields"]["f0"] = turn; }},
    {"frame",
     [](const DataObject& object, int turn) {
       for (int i = 0; i < kFields; ++i) object["fields"]["f" + std::to_string(i)] = turn;
     }},
    {"transaction",
     [](const DataObject& object, int turn) {
       object.transact([&] {
         object["fields"]["f0"] = turn;
         object["fields"]["f1"] = -turn;
       });
     }},
    {"record",
     [](const DataObject& object, int turn) {
       object["records"]["r" + std::to_string(turn)] =
           Value::object({{"id", turn}, {"title", "a card"}});
     }},
};

}  // namespace

int main(int count, char** arguments) try {
  if (count != 3 || !kJobs.contains(arguments[2])) {
    std::cerr << "usage: writer HUB field|frame|transaction|record\n";
    return 2;
  }
  const std::string job = arguments[2];
  Value fields = Value::object({});
  for (int i = 0; i < kFields; ++i) fields.set("f" + std::to_string(i), 0);
  const Value initial = Value::object({{"fields", fields}, {"records", Value::object({})}});
  syncline::Syncer syncer{{.identity = "hyperty://bench/writer", .hub = arguments[1]}};
  const DataObject object = syncer.create("comm://bench/" + job, initial, {.access = "open"}).get();
  const auto& write = kJobs.at(job);
  for (int turn = 0, turns = 0; std::cin >> turns;) {
    for (; turns > 0; --turns) {
      write(object, ++turn);
      syncer.flush().get();
    }
    std::cout << std::clock() * 1'000'000 / CLOCKS_PER_SEC << std::endl;
  }
} catch (const syncline::Error& error) {
  std::cerr << error.message() << '\n';
  return 1;
}
