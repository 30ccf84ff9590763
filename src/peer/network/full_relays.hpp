// FullRelays: a relay tells the members when a founder's quota is full, and they make room.
//
// A relay cannot read an object, so it cannot know that content was deleted. Only a checkpoint
// frees that space, and owners make one otherwise only when the object grows.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class FullRelays {
 public:
  FullRelays(Context& context, Objects& objects, Links& links);

  /// The warning about a connected relay that has no room for the object, if there is one.
  std::optional<std::string> fault_of(const Object& object) const;

 private:
  /// A neighbour and a founder.
  using Quota = std::pair<PublicKey, PublicKey>;

  // On a relay.
  void tell_full(const PublicKey& neighbour, const ObjectId& id);
  void tell_room(const PublicKey& founder);

  // On a member.
  void receive(const PublicKey& relay, const Full& full);
  void forget(const Quota& quota);
  void shrink_later(Object& object);

  Context& context_;
  Objects& objects_;
  Links& links_;
  std::set<Quota> told_;
  std::set<Quota> full_;
  std::map<ObjectId, Handle> shrinking_;
};

}  // namespace syncline::peer
