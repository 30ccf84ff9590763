// SetGossip: replicates the entries that logs do not carry, by their hashes.
//
// Those are the control entries, and the entries of revoked or forked logs that count because they
// are named. Announcing an object's tips also reveals forks whose branches are equally long.
#pragma once

#include <map>
#include <set>

#include "peer/gossip/child_intake.hpp"
#include "peer/gossip/downloads.hpp"
#include "peer/gossip/inventory.hpp"
#include "peer/gossip/search.hpp"
#include "peer/gossip/want_server.hpp"
#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class SetGossip {
 public:
  SetGossip(Context& context, Objects& objects, Links& links, ChildIntake& children);

  /// Asks all neighbours for an object.
  void ask(const ObjectId& object);
  const Downloads& downloads() const { return downloads_; }

 private:
  void on_open(const PublicKey& neighbour);
  void on_message(const PublicKey& neighbour, const Message& message);
  void on_changed(Object& object, const Change& change);

  void receive(const PublicKey& neighbour, const Have& have);
  void receive(const PublicKey& neighbour, const std::string& url, std::vector<Entry> entries);

  /// A former member is sent nothing else, and learns from these that it is one.
  void send_revocations(const PublicKey& neighbour, const Object& object);
  void send_unless_empty(const PublicKey& neighbour, Entries entries);
  void announce_tips_when_quiet(const ObjectId& id);

  struct Quiet {
    Duration last_change{};
    Handle timer;
  };

  Context& context_;
  Objects& objects_;
  Links& links_;
  ChildIntake& children_;
  Inventory inventory_;
  Search search_;
  Downloads downloads_;
  WantServer server_;
  /// The objects that each neighbour has been offered on its current link.
  std::map<PublicKey, std::set<ObjectId>> offered_;
  std::map<ObjectId, Quiet> changed_;
};

}  // namespace syncline::peer
