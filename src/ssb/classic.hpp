// The classic side of a peer: feeds and blobs, replicated with stock Scuttlebutt peers.
#pragma once

#include <functional>
#include <memory>

#include "ssb/blobs.hpp"
#include "ssb/feeds.hpp"
#include "ssb/node.hpp"
#include "storage/storage.hpp"

namespace syncline::ssb {

/// Serves EBT, createHistoryStream and blobs on the node. It is dormant, and sends nothing unless
/// asked, until it holds or follows a feed, or adds or wants a blob.
///
/// It stores objects whose names start with `ssb:`, with heads of its own format, so do not give it
/// a storage that rooms list. REQUIRES: the node and the storage outlive it. Thread: the node's
/// executor.
class Classic {
 public:
  Classic(Node& node, storage::Storage& storage);
  ~Classic();
  Classic(const Classic&) = delete;
  Classic& operator=(const Classic&) = delete;

  /// Reads the stored feeds and the list of blobs. REQUIRES: it has succeeded before any other
  /// method is used, and before the node listens or dials.
  void load(std::function<void(Result<void>)> done);

  Feeds& feeds();
  Blobs& blobs();

  /// True once `peer` has stated the length of its copy of `feed` by EBT, and ours is at least as
  /// long.
  bool caught_up(const PublicKey& peer, const PublicKey& feed) const;
  /// Compares a followed feed with the peer's copy, and fetches the newer messages. A restored
  /// backup forks its own feed if it publishes before that. `done` runs once, in a later turn,
  /// unless the handle ends first. It fails if the peer does not serve createHistoryStream.
  Handle compare(Connection& connection, const PublicKey& feed,
                 std::function<void(Result<RemoteFeed>)> done);

  /// Redeems a pub's invite, follows the pub, and publishes the customary `contact` and `pub`
  /// messages. The caller then dials `invite.pub`. If the pub follows this feed already, nothing is
  /// published. `done` runs once, in a later turn, unless the handle ends first. Errors:
  /// kUnavailable, kTimeout, kDenied (the invite is used up).
  Handle accept_invite(const Invite& invite, std::function<void(Result<void>)> done);

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace syncline::ssb
