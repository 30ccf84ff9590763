// Objects: all replicated objects of this peer, and the policy for taking in more.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "peer/object/object.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Objects {
 public:
  using Map = std::map<ObjectId, std::unique_ptr<Object>>;

  explicit Objects(Context& context) : context_(context) {}

  /// Reads all stored objects. A damaged one is logged and does not fail the call.
  void load(Done<> done) { load_after("", std::move(done)); }
  /// Reports the changes of all objects. `observer` must stay valid while tasks run.
  void observe(Object::Observer observer) { observers_.push_back(std::move(observer)); }

  /// Makes the observers look at all of a ready object again.
  void announce(Object& object) const {
    for (const Object::Observer& observer : observers_) observer(object, {.reloaded = true});
  }

  const Map& all() const { return objects_; }
  /// Both return null if the object is not here.
  Object* find(const ObjectId& id) const;
  Object* find(const std::string& url) const { return find(object_id(context_.crypto, url)); }
  /// Adds the object if it is not here. REQUIRES: `url` is valid for owner_of().
  Object& open(const std::string& url);

  /// Accepts the object at `url` from other peers while the handle lives.
  Handle want(const std::string& url);
  const std::map<ObjectId, std::string>& wanted() const { return wanted_; }
  /// Whether this peer has founded the object at `url`, is or was its member, or wants it.
  bool is_involved_in(const std::string& url) const;
  /// Whether this peer stores the objects of `owner` as a relay.
  bool relays(const PublicKey& owner) const;
  /// Whether control entries for `url` are accepted.
  bool accepts(const std::string& url) const;
  /// Whether this peer takes in and passes on the object's data, as a member or as a relay.
  bool replicates(const Object& object) const;
  /// Whether `key` was a member of an object, and is a member of none.
  bool knows_only_as_former(const PublicKey& key) const;
  /// Whether `key` is or was a member of any object.
  bool knows_member(const PublicKey& key) const;

  /// Whether a relay's quota has room for an entry of this size. If not, it logs that.
  bool has_room(const std::string& url, std::size_t bytes, const PublicKey& source);
  /// The same for the content of a file, which leaves a part of the quota for edits.
  bool has_room_for_file(const std::string& url, std::size_t bytes, const PublicKey& source);
  /// Sets what an object's files take of the quota. A deleted file frees space even if it was never
  /// stored, since it no longer waits for any.
  void set_file_bytes(const ObjectId& id, std::size_t bytes, bool has_deleted);
  /// The objects that lack content because of the quota.
  std::vector<ObjectId> starved() const;
  /// Reports an object each time that its content exceeds the quota.
  void on_starved(std::function<void(const ObjectId&)> observer) {
    starved_observers_.push_back(std::move(observer));
  }
  /// Reports each object whose entries exceeded the quota, once space has been freed.
  void on_room(std::function<void(const ObjectId&)> observer) {
    room_observers_.push_back(std::move(observer));
  }

  /// Notes that the disk has not taken a file of an object that is here.
  void report_full_disk(const ObjectId& id) const { on_full_disk_(*find(id)); }
  void on_full_disk(std::function<void(const Object&)> observer) {
    on_full_disk_ = std::move(observer);
  }

  /// Verifies and adds entries, and logs rejected ones as coming from `source`. Returns nothing if
  /// the object is not accepted, or cannot take entries now.
  std::optional<Intake> receive(const std::string& url, std::vector<Entry> entries,
                                const PublicKey& source);
  /// Logs an entry or message that was rejected, and counts it.
  void report(const std::string& subject, const PublicKey& source, const Error& error);
  /// The entries that were passed to receive(), including repeated ones.
  std::uint64_t received() const { return received_; }
  std::uint64_t rejected() const { return rejected_; }

 private:
  void load_after(const std::string& after, Done<> done);
  std::size_t bytes_of(const PublicKey& founder) const;
  Allowance allowance_for(const std::string& url) const;
  void note_starved(const std::string& url);
  bool report_if_full(bool fits, const std::string& url, const PublicKey& source);
  /// With `may_have_pruned`, it is enough that the quota is not used up.
  void notify_if_room(const PublicKey& founder, bool may_have_pruned);

  /// The objects of one founder that lack entries because of the quota.
  struct Starved {
    std::set<ObjectId> objects;
    /// The most that the founder's objects have used since.
    std::size_t bytes = 0;
  };

  Context& context_;
  Map objects_;
  std::multimap<PublicKey, const Object*> by_owner_;
  std::map<ObjectId, std::string> wanted_;
  std::vector<Object::Observer> observers_;
  std::map<PublicKey, Starved> starved_;
  std::map<ObjectId, std::size_t> file_bytes_;
  std::vector<std::function<void(const ObjectId&)>> room_observers_;
  std::vector<std::function<void(const ObjectId&)>> starved_observers_;
  std::function<void(const Object&)> on_full_disk_ = [](const Object&) {};
  std::uint64_t received_ = 0;
  std::uint64_t rejected_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::peer
