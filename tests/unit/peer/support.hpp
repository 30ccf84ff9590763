// The fixture of the tests that run whole peers.
#pragma once

#include <gtest/gtest.h>

#include "support/simulated_peers.hpp"

namespace syncline::test {

using namespace std::chrono_literals;

/// The reason of the error, or "ok".
template <typename T>
std::string outcome_of(const Result<T>& result) {
  return result.ok() ? "ok" : std::string(result.error().reason());
}

/// Alice runs and owns `url`.
class PeersFixture : public ::testing::Test, public PeerWorld {
 protected:
  PeersFixture() : PeerWorld(1) {
    alice.start();
    url = alice.create("board", Value::object({{"title", "Plan"}}));
  }
  ~PeersFixture() override {
    if (HasFailure()) std::cout << lines;
  }

  SimulatedPeer& start(const std::string& name, std::vector<ssb::Address> connect,
                       peer::StoreOptions store = {}) {
    SimulatedPeer& peer = add(name);
    peer.connect = std::move(connect);
    peer.store = std::move(store);
    peer.start();
    return peer;
  }
  /// Starts a peer that Alice has invited, and that has fetched the object from `source`.
  SimulatedPeer& member(const std::string& name, const char* role, const SimulatedPeer& source) {
    SimulatedPeer& peer = start(name, {source.address()});
    alice.invite(url, peer, role).take_or_throw();
    peer.get(url).take_or_throw();
    return peer;
  }
  static void restart(SimulatedPeer& peer) {
    peer.crash();
    peer.start();
  }
  void isolate(const SimulatedPeer& peer) {
    network.part({&peer.node}, simulation::Partition::kBreak);
    world.run_for(1s);
  }
  void settle() {
    network.heal();
    world.run_for(12s);
  }
  /// Returns null if the peer's copy lacks the member.
  Value member_at(SimulatedPeer& peer, const std::string& name) {
    const Value content = peer.get(url).take_or_throw();
    return content.find(name) != nullptr ? *content.find(name) : Value();
  }

  SimulatedPeer& alice = add("alice");
  std::string url;
};

}  // namespace syncline::test
