// FeedCarrier: carries entries inside classic Scuttlebutt feeds, so that a stock pub can relay
// them.
//
// A writer publishes its own entries, and those of other members that no writer's feed has carried
// for some time. A member follows the feeds of the owner and of all writers. Entries prove their
// own origin, so it does not matter which feed brings them.
#pragma once

#include <deque>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "peer/dialer.hpp"
#include "peer/objects.hpp"
#include "ssb/classic.hpp"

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
  FeedCarrier(Context& context, Objects& objects, ssb::Node& node, ssb::Classic& classic,
              const Dialer& dialer);

  /// Starts carrying all objects, unless that has begun. REQUIRES: feeds and objects are loaded.
  void start();
  /// Looks for a wanted object in its owner's feed.
  void fetch(const std::string& url);
  /// False while a pub may hold newer messages of the own feed, as after a restore. Appending then
  /// would fork the feed.
  bool own_feed_is_current();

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

  Context& context_;
  Objects& objects_;
  ssb::Node& node_;
  ssb::Classic& classic_;
  const Dialer& dialer_;
  bool started_ = false;
  std::set<PublicKey> indexed_;
  std::map<ObjectId, Cargo> cargo_;
  bool own_feed_current_ = false;
  /// When a pub last connected, or the own feed last grew.
  Duration own_feed_changed_{};
  Handle observing_;
  Handle watching_;
};

}  // namespace syncline::peer
