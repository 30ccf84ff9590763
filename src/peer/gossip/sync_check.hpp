// SyncCheck: waits until this peer has all of an object's entries that its neighbours have. For a
// household, that includes the children.
//
// A removal undoes the member's edits that its signer lacks. A lost device cannot send them again,
// so the signer must first get them from the relays.
#pragma once

#include <list>
#include <map>
#include <set>
#include <string>

#include "peer/gossip/child_intake.hpp"
#include "peer/network/dialer.hpp"

namespace syncline::peer {

struct SyncOptions {
  /// The members that are not asked.
  std::set<PublicKey> excluded = {};
  /// Without a limit, the check goes on for as long as bytes arrive.
  std::optional<Duration> limit = {};
  /// Whether to give up on a relay as soon as dialing it has failed.
  bool is_hurried = false;
  /// Whether the check fails if there is nobody to ask.
  bool needs_source = false;
};

/// Thread: the context's executor.
class SyncCheck {
 public:
  struct Network {
    Links& links;
    ssb::Node& node;
    Dialer& dialer;
  };

  SyncCheck(Context& context, const Objects& objects, const ChildIntake& children, Network network);

  /// Calls `done` in a later turn. Error: kUnavailable "not_synced" if a relay is out of reach, or
  /// a neighbour does not send its entries in time.
  void start(const Object& object, SyncOptions options, Done<> done);
  /// Says why the neighbours may lack a child of `household`, without asking them.
  std::optional<std::string> missing_source(const Object& household) const;

 private:
  /// The entries that a neighbour has announced for one object, and that are not here.
  struct Expected {
    std::set<Hash> hashes;
    /// It has sent some. If the object is still not here, it is a child that was refused.
    bool is_answered = false;
  };
  struct Neighbour {
    /// A call that was sent behind the request; empty once it is answered.
    Handle barrier;
    std::map<std::string, Expected> expected;
  };
  struct Check {
    const Object& object;
    SyncOptions options;
    Done<> done;
    Duration started;
    /// When the awaited neighbours had last sent something, and their traffic then.
    Duration progressed_at = started;
    std::uint64_t bytes_received = 0;
    std::map<PublicKey, Neighbour> asked = {};
    bool has_asked_again = false;
    Handle timer = {};
  };
  using Checks = std::list<Check>;

  void receive(Check& check, const PublicKey& neighbour, const Message& message);
  void ask(Checks::iterator check, const PublicKey& key);
  void poll_after(Checks::iterator check, Duration delay);
  void poll(Checks::iterator check);
  /// Forgets the entries that have arrived. Names the peer whose answer or entry is outstanding.
  std::optional<std::string> awaited_peer(Check& check) const;
  /// The dialed addresses that may be relays of the object, and are not connected.
  std::vector<ssb::Address> absent_relays(const Object& object,
                                          const std::set<PublicKey>& excluded) const;

  Context& context_;
  const Objects& objects_;
  const ChildIntake& children_;
  const Network network_;
  Checks checks_;
};

}  // namespace syncline::peer
