// The classic feeds that a peer holds: its own and those that it follows.
#pragma once

#include <functional>
#include <vector>

#include "ssb/message.hpp"
#include "syncline/handle.hpp"

namespace syncline::ssb {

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

  /// The number of messages held of `feed`.
  virtual Sequence sequence(const PublicKey& feed) const = 0;
  /// REQUIRES: 1 <= sequence <= this->sequence(feed).
  virtual Message message(const PublicKey& feed, Sequence sequence) const = 0;
  /// Reports each new message of any feed, including the own, in the order of its feed.
  virtual Handle observe(std::function<void(const Message&)> observer) = 0;
};

}  // namespace syncline::ssb
