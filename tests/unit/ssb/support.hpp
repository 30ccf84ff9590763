// Simulated Scuttlebutt nodes, and other parts that the tests of ssb share.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "adapters/sodium/sodium_crypto.hpp"
#include "base/log.hpp"
#include "simulation/stream_network.hpp"
#include "ssb/keys.hpp"
#include "ssb/node.hpp"
#include "support/source_path.hpp"

namespace syncline::ssb::test {

using namespace std::chrono_literals;

inline Crypto& sodium() {
  static const auto crypto = adapters::make_sodium_crypto();
  return *crypto;
}

inline KeyPair keys_of(std::string_view name) {
  return sodium().key_pair(sodium().sha256(view_of(name)));
}

inline Bytes bytes_of(std::string_view text) { return {text.begin(), text.end()}; }

inline Bytes from_hex(const std::string& hex) {
  Bytes bytes;
  for (std::size_t at = 0; at < hex.size(); at += 2)
    bytes.push_back(static_cast<std::uint8_t>(std::stoi(hex.substr(at, 2), nullptr, 16)));
  return bytes;
}

/// Reads `data.json` of an npm package that tools/setup.sh installs.
inline Value published_vectors(const std::string& package) {
  const std::ifstream file(
      syncline::test::source_path("tests/ssb/node_modules/" + package + "/data.json"));
  EXPECT_TRUE(file.good()) << package << " is missing: run tools/setup.sh test";
  std::stringstream text;
  text << file.rdbuf();
  return Value::parse(text.str());
}

/// Collects the log lines while it lives.
class LogCapture {
 public:
  LogCapture() {
    log::install([this](log::Level, std::string_view, std::string_view line) {
      text += std::string(line) + "\n";
    });
  }
  ~LogCapture() { log::install({}); }

  testing::AssertionResult contains(std::string_view part) const {
    if (text.find(part) != std::string::npos) return testing::AssertionSuccess();
    return testing::AssertionFailure() << "no \"" << part << "\" in the log:\n" << text;
  }

  std::string text;
};

struct Simulation {
  explicit Simulation(std::uint64_t seed = 1) : world(seed) {}
  bool run_until(const std::function<bool()>& done) { return world.run_until(done, 120s); }

  LogCapture logged;
  simulation::World world;
  simulation::Network& network = world.add<simulation::Network>(world);
};

/// A listening node on a machine. Its key depends only on the machine's name.
struct TestNode {
  TestNode(Simulation& sim, const std::string& name, NodeOptions options = {})
      : TestNode(sim, sim.world.add_node(name), std::move(options)) {}
  TestNode(Simulation& sim, simulation::Node& its_machine, NodeOptions options = {})
      : machine(its_machine),
        sockets(sim.network, machine),
        crypto(adapters::make_sodium_crypto(machine.random())),
        node({machine, machine, sockets, *crypto}, with_keys(std::move(options), machine.name())),
        address(node.listen(machine.name() + ":8008").take_or_throw()) {}

  static NodeOptions with_keys(NodeOptions options, const std::string& name) {
    options.keys = keys_of(name);
    return options;
  }

  void dial(const TestNode& other) { dials.push_back(node.dial(other.address)); }
  Connection* connection_to(const TestNode& other) const { return node.find(other.address.key); }

  simulation::Node& machine;
  simulation::StreamNetwork sockets;
  const std::unique_ptr<Crypto> crypto;
  Node node;
  const Address address;
  std::vector<Handle> dials;
};

/// Dials, and returns the dialer's end of the connection.
inline Connection& connect(Simulation& sim, TestNode& from, TestNode& to) {
  from.dial(to);
  SYNCLINE_CHECK(sim.run_until([&] { return from.connection_to(to) && to.connection_to(from); }),
                 "two test nodes did not connect");
  return *from.connection_to(to);
}

}  // namespace syncline::ssb::test
