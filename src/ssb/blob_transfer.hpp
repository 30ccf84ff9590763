// The two ends of `blobs.get`.
#pragma once

#include <list>
#include <memory>

#include "base/executor.hpp"
#include "ssb/blob_store.hpp"
#include "ssb/connection.hpp"

namespace syncline::ssb {

/// Fetches one blob and checks its hash. Thread: the node's executor.
class BlobDownload {
 public:
  /// `done` runs once, and must destroy this object. Errors: kUnauthenticated (wrong hash),
  /// kTooLarge, kTimeout, those of the peer.
  BlobDownload(Executor& executor, const Crypto& crypto, Connection& connection, const Hash& hash,
               std::function<void(Result<Bytes>)> done);

 private:
  void restart_timer();
  void receive(const Body& body);
  void finish(Result<Bytes> result) { std::exchange(done_, nullptr)(std::move(result)); }

  Executor& executor_;
  std::function<void(Result<Bytes>)> done_;
  const std::unique_ptr<Channel> channel_;
  Bytes bytes_;
  Handle timer_;
};

/// Answers the `blobs.get` and `blobs.getSlice` of one peer, with only a few blobs in memory at a
/// time. Thread: the node's executor.
class BlobUploads {
 public:
  explicit BlobUploads(BlobStore& store) : store_(store) {}

  void serve(const Value::Array& args, std::unique_ptr<Channel> channel);

 private:
  struct Upload {
    Hash hash{};
    /// The range that is still to be sent.
    std::size_t start = 0;
    std::size_t end = 0;
    std::unique_ptr<Channel> channel;
    std::optional<Bytes> bytes;
    bool started = false;
    bool abandoned = false;  ///< the peer ended the stream
  };
  using Uploads = std::list<Upload>;

  Result<Upload> parse(const Value::Array& args) const;
  /// Sends, retires and starts uploads as far as possible.
  void advance();
  void start(Upload& upload);

  BlobStore& store_;
  Uploads uploads_;
  CallbackScope scope_;
};

}  // namespace syncline::ssb
