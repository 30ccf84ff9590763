// drawing HUB FILE ROUNDS FRAMES: the C++ side of run.ts. FILE has the shapes. Prints each round's
// CPU times in milliseconds for one comparison and one assignment.
#include <ctime>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>
#include <syncline/syncline.hpp>
#include <vector>

namespace {

using syncline::Value;

double milliseconds(const auto& work) {
  const std::clock_t start = std::clock();
  work();
  return 1000.0 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

}  // namespace

int main(int count, char** values) try {
  const std::vector<std::string> arguments(values + 1, values + count);
  std::stringstream text;
  text << std::ifstream(arguments.at(1)).rdbuf();
  Value shapes = Value::parse(text.str());
  const Value one = Value::parse(text.str());
  const Value other = Value::parse(text.str());
  const int frames = std::stoi(arguments.at(3));

  syncline::Syncer syncer({.identity = "hyperty://bench/cpp", .hub = arguments.at(0)});
  const std::string url = "comm://bench/cpp";
  const syncline::DataObject board = syncer.create(url, {{"shapes", shapes}}).get();
  Value& x = shapes.items()[shapes.items().size() / 2]["x"];
  Value::Array rounds;
  for (int round = 0; round < std::stoi(arguments.at(2)); ++round) {
    const double comparing = milliseconds([&] {
      for (int frame = 0; frame < frames; ++frame)
        if (one != other) throw std::logic_error("the copies differ");
    });
    const double assigning = milliseconds([&] {
      for (int frame = 0; frame < frames; ++frame) {
        x = x.number() + 1;
        board["shapes"] = shapes;
      }
      syncer.flush().get();
    });
    rounds.push_back(Value::array({comparing / frames, assigning / frames}));
  }
  if (board["shapes"].get() != shapes) throw std::logic_error("the drawing was not stored");
  syncer.remove(url).get();
  std::cout << Value(rounds).to_json() << '\n';
} catch (const std::exception& error) {
  std::cerr << "drawing: " << error.what() << '\n';
  return 1;
}
