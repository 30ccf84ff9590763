// The classic feeds that a peer holds: its own and those that it follows.
#pragma once

#include <functional>
#include <vector>

#include "ssb/message.hpp"
#include "syncline/handle.hpp"

namespace syncline::ssb {

/// Another peer's copy of a feed.
struct RemoteFeed {
  Sequence length = 0;
  /// Its message at `length` differs from ours. It may have more.
  bool forked = false;
};

/// Shows only durable messages. Callbacks run in a later turn. Thread: the node's executor.
class Feeds {
 public:
  virtual ~Feeds() = default;

  /// Appends to the own feed, and calls `done` when the message is durable. Errors: those of
  /// sign_message() and of the storage.
  virtual void publish(Value content, std::function<void(Result<Message>)> done) = 0;
  /// Replicates `feed` from now on, also after a restart. Publishes nothing. Following the own feed
  /// fetches it from other peers.
  virtual void follow(const PublicKey& feed) = 0;
  virtual std::vector<PublicKey> followed() const = 0;
  /// Drops the messages of a followed feed, which has forked. Until the next start, it is then
  /// fetched only from `source`. Errors: kUnavailable "busy", and those of the storage.
  virtual void reset(const PublicKey& feed, const PublicKey& source,
                     std::function<void(Result<void>)> done) = 0;

  /// The number of messages held of `feed`.
  virtual Sequence sequence(const PublicKey& feed) const = 0;
  /// REQUIRES: 1 <= sequence <= this->sequence(feed).
  virtual Message message(const PublicKey& feed, Sequence sequence) const = 0;
  /// Reports each new message of any feed, including the own, in the order of its feed.
  virtual Handle observe(std::function<void(const Message&)> observer) = 0;
};

}  // namespace syncline::ssb
