// Finds the peers that have a wanted blob, as ssb-blobs does.
//
// Each side reads the other's `blobs.createWants` stream, which carries the blobs that the other
// wants (a negative number) and the sizes of those that it has and we asked for. Stock pubs fetch
// and keep a blob that a neighbour wants, so a peer advertises its own blobs by "wanting" them.
// This side does not fetch blobs on behalf of others.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "base/log_throttle.hpp"
#include "ssb/blob_transfer.hpp"
#include "ssb/blobs.hpp"
#include "ssb/node.hpp"

namespace syncline::ssb {

/// Thread: the node's executor.
class BlobExchange final : public Blobs {
 public:
  BlobExchange(Node& node, storage::Storage& storage);

  void load(BlobStore::Done done) { store_.load(std::move(done)); }

  void add(Bytes bytes, std::function<void(Result<Hash>)> done) override;
  bool has(const Hash& hash) const override { return store_.index().contains(hash); }
  Handle get(const Hash& hash, std::function<void(Result<Bytes>)> done) override;

 private:
  struct Neighbour {
    Neighbour(Connection& its_connection, BlobStore& store)
        : connection(its_connection), uploads(store) {}

    Connection& connection;
    std::unique_ptr<Channel> own_wants;
    std::unique_ptr<Channel> its_wants;
    /// Its wants that are not answered yet.
    std::set<Hash> wants;
    /// The blobs that we want and it has.
    std::set<Hash> haves;
    std::map<Hash, std::unique_ptr<BlobDownload>> downloads;
    BlobUploads uploads;
  };
  /// Blobs and their numbers in a wants stream.
  using Announcements = std::map<Hash, double>;
  using Waiters = std::map<std::uint64_t, std::function<void(Result<Bytes>)>>;

  Neighbour& neighbour(Connection& connection);
  /// Reads every peer's wants, unless there is no blob to give or to get.
  void listen_to_all();
  void serve_wants(Neighbour& peer, std::unique_ptr<Channel> channel);
  void receive_wants(Neighbour& peer, const Body& body);
  void announce(Neighbour& peer, const Announcements& blobs);
  void answer_wants(Neighbour& peer);
  void serve_has(const Value::Array& args, const Reply& reply) const;

  void start_downloads();
  void on_downloaded(Neighbour& peer, Hash hash, Result<Bytes> bytes);
  void on_stored(const Hash& hash);
  void read_for_waiters(const Hash& hash);
  void answer_waiters(const Hash& hash, const Result<Bytes>& bytes);

  Node& node_;
  BlobStore store_;
  log::Throttle rejections_;
  std::map<PublicKey, Neighbour> neighbours_;
  std::map<Hash, Waiters> waiters_;
  std::uint64_t last_waiter_ = 0;
  /// The blobs that are being downloaded or stored.
  std::set<Hash> arriving_;
  std::vector<Handle> registrations_;
  CallbackScope scope_;
};

}  // namespace syncline::ssb
