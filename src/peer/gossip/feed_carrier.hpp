// FeedCarrier: carries entries inside classic Scuttlebutt feeds, so that a stock pub can relay
// them.
//
// A writer publishes its own entries, and those of other members that no writer's feed has carried
// for some time. A member follows the feeds of the owner and of all writers. Entries prove their
// own origin, so it does not matter which feed brings them. A feed is public, so it carries no
// object that has only ever had one member.
#pragma once

#include <deque>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "peer/gossip/own_feed.hpp"
#include "peer/gossip/receipts.hpp"

namespace syncline::peer {

/// The content of a feed message of the type "syncline". It has either `packed` or `blobs`.
struct Parcel {
  ObjectId object{};
  /// The packed entries.
  Bytes packed;
  /// The blobs that, joined, are the packed entries.
  std::vector<Hash> blobs;
};
Value encode_parcel(const Parcel& parcel);
/// Errors: kNotFound for a message of another type, kMalformed.
Result<Parcel> decode_parcel(const Value& content);

/// Thread: the context's executor.
class FeedCarrier {
 public:
  FeedCarrier(Context& context, Objects& objects, ssb::Classic& classic, OwnFeed& own_feed,
              Receipts& receipts);

  /// Starts carrying objects. Call it after each new pub. REQUIRES: feeds and objects are loaded.
  void start();
  /// Looks for a wanted object in its owner's feed.
  void fetch(const std::string& url);
  /// Whether blobs with entries of the object are being fetched.
  bool is_downloading(const ObjectId& id) const;
  /// Replaces a forked own feed by a pub's copy, and publishes what that lacks. Errors: those of
  /// OwnFeed::reset().
  void reset_feed(Done<> done);

 private:
  struct Location {
    PublicKey feed;
    Sequence sequence;
  };
  /// A parcel whose blobs are being fetched.
  struct Download {
    PublicKey feed;
    std::deque<Hash> blobs;
    Bytes packed;
    Handle request;
  };
  struct Cargo {
    /// The messages about the object, and how many of them have been read.
    std::vector<Location> messages;
    std::size_t read = 0;
    std::list<Download> downloads;
    /// The feeds that have carried each entry.
    std::multimap<Hash, PublicKey> carriers;
    std::deque<Entry> postponed;
    /// Since when each entry of another member has been without a carrier.
    std::map<Hash, Duration> uncarried;
    /// Own entries that are in the first `published_upto` messages of the own feed.
    Holding published;
    /// The same for the message that is being published.
    Holding sending;
    Sequence published_upto = 0;
    /// The messages up to here are known to be at a pub with their blobs.
    Sequence delivered_upto = 0;
    Handle delivery;
    bool publishing = false;
    Duration publish_at{};
    Handle timer;
  };

  void follow(const PublicKey& feed);
  void index(const ssb::Message& message);
  void on_changed(Object& object, const Change& change);

  void read_messages(const ObjectId& id);
  void download(const ObjectId& id, std::list<Download>::iterator parcel);
  void unpack(const ObjectId& id, const PublicKey& feed, ByteView packed);
  void offer(const std::string& url, Cargo& cargo, std::vector<Entry> entries,
             const PublicKey& feed);

  void schedule(const ObjectId& id, Duration delay);
  void publish(Object& object);
  /// Returns the entries for the next message. Notes those that have to wait in `uncarried`.
  std::vector<const Entry*> select(const Object& object, Cargo& cargo);
  void send(Parcel parcel, SharedBytes rest, std::size_t offset);
  /// The own entries without a receipt, unless some of them are left for a later message.
  Holding own_entries_carried(const Object& object, const Cargo& cargo) const;
  void await_receipt(const Object& object, Cargo& cargo);
  void on_held(ssb::Connection& pub, Sequence length);

  Context& context_;
  Objects& objects_;
  ssb::Classic& classic_;
  OwnFeed& own_feed_;
  Receipts& receipts_;
  bool started_ = false;
  std::set<PublicKey> indexed_;
  std::map<ObjectId, Cargo> cargo_;
  Handle observing_;
};

}  // namespace syncline::peer
