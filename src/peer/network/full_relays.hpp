// FullRelays: warns of the relays that do not store this peer's changes, and says why.
//
// If a founder's quota is full, they also make room. A relay cannot read an object, so it cannot
// know that content was deleted. Only a checkpoint frees that space, and owners make one otherwise
// only when the object grows.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class FullRelays {
 public:
  FullRelays(Context& context, Objects& objects, Links& links);

  /// The warning about a connected relay that does not store the object, if there is one.
  std::optional<std::string> fault_of(const Object& object) const;

 private:
  void receive(const PublicKey& relay, const Full& full);
  void forget(const PublicKey& relay, const PublicKey& founder);
  void shrink_later(Object& object);

  Context& context_;
  Objects& objects_;
  Links& links_;
  /// By relay and founder.
  std::map<std::pair<PublicKey, PublicKey>, Refusal> refusals_;
  std::map<ObjectId, Handle> shrinking_;
};

}  // namespace syncline::peer
