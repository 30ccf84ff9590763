// Inventory: finds the objects that differ between this peer and a new neighbour, and sends a
// complete Have for each.
//
// The peers compare trees of digests, so the cost grows with the objects that differ.
#pragma once

#include <map>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// The object's first tips, and with `complete` all its control entries too.
Have have_of(const Object& object, bool complete);

/// Thread: the context's executor.
class Inventory {
 public:
  Inventory(Context& context, Objects& objects, Links& links);

 private:
  void on_open(const PublicKey& neighbour);
  void on_message(const PublicKey& neighbour, const Message& message);

  List list_for(const PublicKey& neighbour) const;
  Digest digest_of(const Object& object) const;
  void compare(const PublicKey& neighbour, const List& theirs);
  /// Opens the comparison if `theirs` is null.
  void compare(const PublicKey& neighbour, const ssb::Summary* theirs);

  Context& context_;
  Objects& objects_;
  Links& links_;
  /// The Buckets that each neighbour has sent on its current link.
  std::map<PublicKey, unsigned> rounds_;
};

}  // namespace syncline::peer
