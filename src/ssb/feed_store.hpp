// Holds the followed classic feeds in memory, and writes them to a storage.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "base/callback_scope.hpp"
#include "ssb/feeds.hpp"
#include "ssb/node.hpp"
#include "ssb/registry.hpp"
#include "storage/storage.hpp"

namespace syncline::ssb {

/// A log id is a feed id, and an entry is a message as compact JSON. Thread: the node's executor.
class FeedStore final : public Feeds, public Logs {
 public:
  struct Events {
    /// A feed was loaded or followed, or has grown.
    std::function<void(const LogId&, Sequence)> on_advanced;
    /// A failed write or reset() has cut a feed back.
    std::function<void(const LogId&, Sequence)> on_reset;
    /// There is more to fetch: a new feed is followed, or the rest after a failed write is over.
    std::function<void()> on_wants_changed;
  };

  FeedStore(Node& node, storage::Storage& storage, Events events)
      : node_(node), storage_(storage), events_(std::move(events)) {}

  void load(std::function<void(Result<void>)> done);
  bool empty() const { return feeds_.empty(); }

  void publish(Value content, std::function<void(Result<Message>)> done) override;
  void follow(const PublicKey& feed) override;
  std::vector<PublicKey> followed() const override;
  void reset(const PublicKey& feed, const PublicKey& source,
             std::function<void(Result<void>)> done) override;
  Sequence sequence(const PublicKey& feed) const override;
  Message message(const PublicKey& feed, Sequence sequence) const override;
  Handle observe(std::function<void(const Message&)> observer) override;

  bool offers(const PublicKey&, const LogId& log) const override { return feeds_.contains(log); }
  bool wants(const PublicKey& peer, const LogId& log) const override;
  bool is_author(const PublicKey& peer, const LogId& log) const override;
  ByteView read(const PublicKey&, const LogId& log, Sequence sequence) override;
  Appended append(const PublicKey& peer, const LogId& log, Sequence first,
                  std::span<const ByteView> entries) override;

  /// Verifies and appends one message from `peer`, or ignores it if its position is filled. Errors:
  /// those of verify_message(), and kTooLarge if the store is full. REQUIRES: wants().
  Result<void> receive(const PublicKey& peer, const LogId& log, ByteView json);

 private:
  struct Feed {
    PublicKey key{};
    /// Includes the messages that are not durable yet, as `tip` does.
    std::vector<std::string> messages;
    FeedTip tip;
    Sequence durable = 0;
    bool head_durable = false;
    std::optional<PublicKey> only_source = {};
  };
  struct Publication {
    Message message;
    std::function<void(Result<Message>)> done;
  };

  void load_next(std::shared_ptr<std::vector<storage::ListEntry>> rest,
                 std::function<void(Result<void>)> done);
  Result<void> restore(const std::string& name, const storage::Stored& stored);
  void add(const LogId& log, const Message& message);
  void schedule_write();
  void write();
  void commit(const std::map<LogId, Sequence>& lengths);
  void roll_back(const Error& error);
  const Crypto& crypto() const { return node_.environment().crypto; }

  Node& node_;
  storage::Storage& storage_;
  const Events events_;
  std::map<LogId, Feed> feeds_;
  std::size_t bytes_ = 0;
  Registry<std::function<void(const Message&)>> observers_;

  // One write is under way at a time, so a failure never leaves a hole in a feed.
  bool writing_ = false;
  std::set<LogId> unwritten_;
  std::size_t unwritten_bytes_ = 0;
  std::deque<Publication> publications_;
  std::vector<Handle> pauses_;
  Handle resting_;
  CallbackScope scope_;
};

}  // namespace syncline::ssb
