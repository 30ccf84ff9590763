// FeedComparison: asks one peer for the end of a feed, and appends the messages that are newer.
//
// It uses createHistoryStream, because a stock peer's EBT does not repeat a length that it has
// stated on an earlier connection, and says nothing about forks.
#pragma once

#include <functional>
#include <memory>

#include "ssb/feed_store.hpp"

namespace syncline::ssb {

/// Destroying it cancels it. Thread: the node's executor.
class FeedComparison {
 public:
  /// `done` runs once, in a later turn, and may destroy the comparison. Errors: those of the stream
  /// and of FeedStore::receive(). REQUIRES: the feed is followed.
  FeedComparison(Connection& connection, FeedStore& feeds, const PublicKey& feed,
                 std::function<void(Result<RemoteFeed>)> done);

 private:
  /// Requests the messages from `back` before our last one.
  void request(Sequence back);
  void receive(const Body& body);
  void finish(Result<RemoteFeed> result);

  Connection& connection_;
  FeedStore& feeds_;
  const PublicKey feed_;
  std::function<void(Result<RemoteFeed>)> done_;
  std::unique_ptr<Channel> channel_;
  Sequence length_ = 0;
};

}  // namespace syncline::ssb
