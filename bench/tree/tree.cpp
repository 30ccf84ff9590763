// Usage: tree HUB_URL NAME SCRIPT. Runs the script that run.ts has written, twice, and prints the
// CPU milliseconds of the second run as JSON.
#include <ctime>
#include <fstream>
#include <iostream>
#include <sstream>
#include <syncline/syncline.hpp>

namespace {

using syncline::Tree;
using syncline::Value;

double cpu_ms(const auto& body) {
  const std::clock_t start = std::clock();
  body();
  return 1000.0 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

Value run(const std::string& hub, const std::string& url, const Value& script) {
  // Polled syncers work only inside their own calls, so each figure has one side's work.
  syncline::Syncer writer({.identity = "hyperty://bench/writer", .hub = hub, .poll = true});
  syncline::Syncer reader({.identity = "hyperty://bench/reader", .hub = hub, .poll = true});
  const syncline::DataObject scene = writer.create(url, {{"nodes", Value::object()}}).get();
  const Tree tree(scene["nodes"]);
  const Tree copy(reader.subscribe(url).get()["nodes"]);
  std::vector<std::string> ids;
  const auto parent_of = [&ids](const Value& index) {
    return index.is_null() ? Tree::Parent() : ids[index.as<std::size_t>()];
  };
  const auto move_all = [&](const Value& moves, const auto& then) {
    for (const Value& move : moves.items()) {
      const Tree::Parent parent = parent_of(move[1]);
      tree.move(ids[move[0].as<std::size_t>()], parent, move[2].as<std::size_t>());
      then(parent);
    }
  };
  const double create = cpu_ms([&] {
    scene.transact([&] {
      for (const Value& node : script["inserts"].items())
        ids.push_back(
            tree.insert(parent_of(node[0]), node[1].as<std::size_t>(), {{"name", "node"}}));
    });
  });
  const double move =
      cpu_ms([&] { scene.transact([&] { move_all(script["moves"], [](auto) {}); }); });
  writer.flush().get();
  const double apply = cpu_ms([&] {
    reader.catch_up(url).get();
    if (copy.children().empty()) throw std::runtime_error("the reader has no nodes");
  });
  if (copy.size() != ids.size() || copy.children(ids[1]) != tree.children(ids[1]))
    throw std::runtime_error("the reader's tree differs");
  const double read = cpu_ms(
      [&] { move_all(script["further"], [&](Tree::Parent parent) { tree.children(parent); }); });
  writer.flush().get();
  return Value::object({{"create", create}, {"move", move}, {"apply", apply}, {"read", read}});
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 4) throw std::runtime_error("usage: tree HUB_URL NAME SCRIPT");
  std::stringstream text;
  text << std::ifstream(argv[3]).rdbuf();
  const Value script = Value::parse(text.str());
  const std::string url = std::string("comm://bench/") + argv[2];
  run(argv[1], url + "-warm", script);
  std::cout << run(argv[1], url, script) << '\n';
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
