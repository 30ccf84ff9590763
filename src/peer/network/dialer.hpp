// Dialer: keeps the connections that this peer opens, to given addresses and on the local network.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ssb/lan.hpp"
#include "ssb/node.hpp"

namespace syncline::peer {

/// Thread: the node's executor.
class Dialer {
 public:
  explicit Dialer(ssb::Node& node);

  void add(const ssb::Address& address);
  /// Also marks the address as that of a Scuttlebutt pub.
  void add_pub(const ssb::Address& address);
  const std::set<ssb::PublicKey>& pubs() const { return pubs_; }
  /// Errors: those of ssb::Lan::start().
  Result<void> start_lan(std::unique_ptr<transport::Broadcast> broadcast,
                         const std::optional<ssb::Address>& listening);

  bool discovers() const { return lan_.has_value(); }
  /// The addresses that were added.
  std::vector<ssb::Address> addresses() const;
  /// Whether there is a connection, or a way to get one.
  bool has_sources() const { return !dials_.empty() || lan_ || !node_.connections().empty(); }
  /// Whether the first attempt to connect to `address` is still in progress, or the first one after
  /// retry_failed().
  bool is_first_attempt(const ssb::Address& address) const { return untried_.contains(address); }
  /// Dials all addresses that are not connected now, instead of after their back-off.
  void retry_now();
  /// The same, but it leaves first attempts alone.
  void retry_failed();
  /// Why the last attempt has failed; empty while the address is connected.
  std::string fault_of(const ssb::Address& address) const;

 private:
  Handle dial(const ssb::Address& address);

  ssb::Node& node_;
  std::set<ssb::Address> untried_;
  std::map<ssb::Address, Handle> dials_;
  std::map<ssb::Address, std::string> faults_;
  std::set<ssb::PublicKey> pubs_;
  std::optional<ssb::Lan> lan_;
  Handle watching_;
};

}  // namespace syncline::peer
