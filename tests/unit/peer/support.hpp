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

/// Content that is different in each part, and has a text to search for.
inline Bytes photo_of(std::size_t size) {
  std::string text;
  while (text.size() < size) text += "a secret photo " + std::to_string(text.size());
  return {text.begin(), text.begin() + static_cast<std::ptrdiff_t>(size)};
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
  static void restore(SimulatedPeer& peer, const storage::Contents& backup) {
    peer.crash();
    peer.disk.restore(backup);
    peer.start();
  }
  SimulatedPeer& use_relay(peer::StoreOptions store = {}) {
    store.relay = true;
    SimulatedPeer& relay = start("relay", {}, std::move(store));
    alice.connect = {relay.address()};
    restart(alice);
    world.run_for(1s);
    return relay;
  }
  /// Returns the parameters of `join`.
  Value ticket_of(SimulatedPeer& issuer, const char* role, const Value& expires_in = {}) {
    const Value parameters =
        Value::object({{"url", url}, {"role", role}, {"expires_in", expires_in}});
    return Value::object({{"ticket", issuer.command("ticket", parameters).take_or_throw()}});
  }
  /// The role of `member`, as `peer` sees it.
  std::string role_at(const SimulatedPeer& peer, const SimulatedPeer& member) const {
    return std::string(name(peer.object(url)->membership().role_of(member.keys.public_key)));
  }
  Result<Value> wait_until_sent(SimulatedPeer& peer) {
    return peer.command("wait", Value::object({{"url", url}, {"timeout", 40}}));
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
