#include "ssb/classic.hpp"

#include <map>

#include "ssb/blob_exchange.hpp"
#include "ssb/ebt.hpp"
#include "ssb/feed_comparison.hpp"
#include "ssb/feed_store.hpp"
#include "ssb/history_streams.hpp"
#include "ssb/invite_redemption.hpp"
#include "ssb/keys.hpp"

namespace syncline::ssb {

class Classic::Impl {
 public:
  Impl(Node& node, storage::Storage& storage)
      : feeds(node, storage,
              {.on_advanced = [this](const LogId& log, Sequence to) { ebt.advance(log, to); },
               .on_reset = [this](const LogId& log, Sequence to) { ebt.reset(log, to); },
               .on_wants_changed = [this] { replicate_soon(); }}),
        ebt(node, feeds, classic_ebt_format()),
        blobs(node, storage),
        node_(node),
        history_(node, feeds),
        watch_(
            node.watch({.on_connected = [this](Connection& it) { replicate(it); },
                        .on_disconnected = [this](Connection& it) { peers_.erase(it.peer()); }})) {}

  Handle accept_invite(const Invite& invite, std::function<void(Result<void>)> done) {
    const std::uint64_t id = ++last_invite_;
    Invitation& invitation = invitations_[id];
    invitation.done = std::move(done);
    invitation.redemption = std::make_unique<InviteRedemption>(
        node_, invite, [this, id, pub = invite.pub](const Result<Outcome>& outcome) {
          if (!outcome.ok()) return finish_invite(id, outcome.error());
          feeds.follow(pub.key);
          // This may be a restored backup, whose feed would fork if it published now.
          if (*outcome == Outcome::kFollowedBefore) return finish_invite(id, {});
          announce_pub(id, pub);
        });
    return Handle([this, id] { invitations_.extract(id); });
  }

  FeedStore feeds;
  Ebt ebt;
  BlobExchange blobs;

 private:
  using Outcome = InviteRedemption::Outcome;
  struct Peer {
    bool lacks_ebt = false;
    Handle start;
  };
  struct Invitation {
    std::unique_ptr<InviteRedemption> redemption;
    std::function<void(Result<void>)> done;
  };

  void replicate_soon() {
    wake_ = node_.environment().executor.after(Duration(0), [this] {
      ebt.refresh("");
      for (Connection* connection : node_.connections()) replicate(*connection);
    });
  }

  void replicate(Connection& connection) {
    if (feeds.empty()) return;
    Peer& peer = peers_[connection.peer()];
    if (peer.lacks_ebt) return history_.fetch(connection);
    if (peer.start) return;
    // Stock peers expect the dialer to start, but a dormant Syncline dialer does not.
    peer.start = node_.environment().executor.after(
        connection.dialed() ? Duration(0) : tuning::kClassicStartDelay, [this, &connection] {
          ebt.start(connection, [this, &connection](const Error& error) {
            if (error.code() == Code::kConflict || node_.find(connection.peer()) != &connection)
              return;
            peers_[connection.peer()].lacks_ebt = true;
            history_.fetch(connection);
          });
        });
  }

  void announce_pub(std::uint64_t id, const Address& pub) {
    feeds.publish(Value::object({{"type", "contact"},
                                 {"contact", feed_id(pub.key)},
                                 {"following", true},
                                 {"autofollow", true}}),
                  {});
    const Value address =
        Value::object({{"host", pub.host}, {"port", pub.port}, {"key", feed_id(pub.key)}});
    feeds.publish(Value::object({{"type", "pub"}, {"address", address}}),
                  [this, id](const Result<Message>& published) {
                    finish_invite(id, published.ok() ? Result<void>() : published.error());
                  });
  }

  void finish_invite(std::uint64_t id, const Result<void>& result) {
    if (const auto entry = invitations_.extract(id)) entry.mapped().done(result);
  }

  Node& node_;
  HistoryStreams history_;
  std::map<PublicKey, Peer> peers_;
  std::map<std::uint64_t, Invitation> invitations_;
  std::uint64_t last_invite_ = 0;
  Handle wake_;
  Handle watch_;
};

Classic::Classic(Node& node, storage::Storage& storage)
    : impl_(std::make_unique<Impl>(node, storage)) {}

Classic::~Classic() = default;

void Classic::load(std::function<void(Result<void>)> done) {
  impl_->feeds.load([this, done = std::move(done)](const Result<void>& loaded) {
    loaded.ok() ? impl_->blobs.load(done) : done(loaded);
  });
}

Feeds& Classic::feeds() { return impl_->feeds; }

Blobs& Classic::blobs() { return impl_->blobs; }

bool Classic::caught_up(const PublicKey& peer, const PublicKey& feed) const {
  const std::optional<Sequence> remote = impl_->ebt.remote_sequence(peer, feed_id(feed));
  return remote && *remote <= impl_->feeds.sequence(feed);
}

Handle Classic::compare(Connection& connection, const PublicKey& feed,
                        std::function<void(Result<RemoteFeed>)> done) {
  return Handle(
      [comparison = std::make_shared<FeedComparison>(
           connection, impl_->feeds, feed, std::move(done))]() mutable { comparison.reset(); });
}

Handle Classic::accept_invite(const Invite& invite, std::function<void(Result<void>)> done) {
  return impl_->accept_invite(invite, std::move(done));
}

}  // namespace syncline::ssb
