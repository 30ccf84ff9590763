// createHistoryStream: one stream of messages per feed, for peers and clients without EBT.
#pragma once

#include <list>
#include <map>
#include <memory>

#include "base/log_throttle.hpp"
#include "ssb/feed_store.hpp"

namespace syncline::ssb {

/// Serves the method, and calls it on request. Thread: the node's executor.
class HistoryStreams {
 public:
  HistoryStreams(Node& node, FeedStore& feeds);

  /// Opens a live stream on `connection` for each wanted feed that has none.
  void fetch(Connection& connection);

 private:
  struct Reader {
    std::unique_ptr<Channel> channel;
    PublicKey feed{};
    Sequence next = 1;
    std::uint64_t remaining = 0;
    bool live = false;
    bool keys = true;
    bool values = true;
  };
  using Readers = std::list<Reader>;
  /// A peer and a feed.
  using FetchId = std::pair<PublicKey, PublicKey>;

  void serve(const Value::Array& args, std::unique_ptr<Channel> channel);
  /// Sends what the channel takes. Erases the reader once it is done.
  void send(Readers::iterator reader);
  void receive(FetchId id, const Body& body);

  FeedStore& feeds_;
  log::Throttle rejections_;
  Readers readers_;
  std::map<FetchId, std::unique_ptr<Channel>> fetches_;
  Handle observation_;
  Handle served_;
};

}  // namespace syncline::ssb
