// SyncCheck: waits until this peer has all of an object's entries that its neighbours have.
//
// A removal undoes the member's edits that its signer lacks. A lost device cannot send them again,
// so a recovery must first get them from the relays.
#pragma once

#include <map>
#include <set>

#include "peer/network/dialer.hpp"
#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class SyncCheck {
 public:
  struct Network {
    Links& links;
    ssb::Node& node;
    Dialer& dialer;
  };

  /// Ignores the members in `excluded`. Calls `done` in a later turn. Error: kUnavailable
  /// "not_synced" if a relay is out of reach, or a neighbour stops sending.
  SyncCheck(Context& context, Network network, const Object& object, std::set<PublicKey> excluded,
            Done<> done);

  /// Takes each Have that arrives.
  void receive(const PublicKey& neighbour, const Have& have);

 private:
  struct Neighbour {
    /// A call that was sent behind the request; empty once it is answered.
    Handle barrier;
    std::set<Hash> expected;
  };

  void poll();
  void ask(const PublicKey& key);
  /// Returns a dialed address that may be a relay of the object, and is not connected.
  std::optional<ssb::Address> absent_relay() const;

  Context& context_;
  const Network network_;
  const Object& object_;
  const std::set<PublicKey> excluded_;
  const Done<> done_;
  std::map<PublicKey, Neighbour> asked_;
  const Duration started_;
  /// When the awaited neighbours had last sent something, and their traffic then.
  Duration progressed_at_;
  std::uint64_t bytes_received_ = 0;
  Handle timer_;
};

}  // namespace syncline::peer
