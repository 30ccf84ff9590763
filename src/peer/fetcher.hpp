// Fetcher: obtains an object that is not here yet, and tells when its state is worth showing.
//
// It waits for as long as bytes arrive from a neighbour whose answer is outstanding.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Fetcher {
 public:
  struct Sources {
    /// Requests an object from all sources. Returns how long they may take to offer it, or nothing
    /// if there are none.
    std::function<std::optional<Duration>(const std::string& url)> ask;
    /// The pubs that are sending entries of the object.
    std::function<std::set<PublicKey>(const ObjectId&)> busy_pubs;
    /// The error for an object that no neighbour has offered, if that is not the usual one.
    /// `has_answers` is false if a neighbour has not read the request.
    std::function<std::optional<Error>(const std::string& url, bool has_answers)> explain_absence;
  };

  Fetcher(Context& context, Objects& objects, Settings& settings, Links& links, ssb::Node& node,
          Sources sources);

  /// False if requests for the object have to wait for fetch(). REQUIRES: a valid URL.
  bool is_here(const std::string& url) const;
  bool is_fetching(const std::string& url) const {
    return fetches_.contains(object_id(context_.crypto, url));
  }
  /// Calls `done` in a later turn, in the order of these calls. Errors: kNotFound; kUnavailable
  /// "incomplete" if the download has stalled; those of Sources::explain_absence.
  void fetch(const std::string& url, Done<> done);
  /// Makes is_here() false until the rest of an object has come, of which `neighbour` has sent the
  /// first entries.
  void expect(const std::string& url, const PublicKey& neighbour);
  /// Stops waiting for `neighbour`, whose copy of the object was not accepted.
  void give_up_on(const std::string& url, const PublicKey& neighbour);

 private:
  struct Fetch {
    std::string url;
    Handle wanted;
    std::vector<Done<>> waiters;
    /// The neighbour that has offered the object, and the entries of its Have that are not here.
    std::optional<PublicKey> source;
    std::set<Hash> expected;
    Duration asked_at{};
    std::set<PublicKey> given_up;
    /// For each neighbour that has not read the request yet, a call that was sent behind it.
    std::map<PublicKey, Handle> unanswered;
    /// The bytes that each awaited neighbour had sent when the timer started.
    std::map<PublicKey, std::uint64_t> received;
    /// The time for a source to offer the object; 0 if there is no source.
    Duration patience{};
    Handle timer;
    Handle record;
  };

  /// Whether this peer has the object as a member, or as a former one.
  bool is_usable(const Object* object) const;
  void await_answer(Fetch& fetch, const PublicKey& neighbour);
  /// Makes a restart remember the download, unless it ends soon.
  void record_later(Fetch& fetch);
  void on_have(const PublicKey& neighbour, const Have& have);
  /// Finishes the fetch if it is complete, or else restarts its timer.
  void check(const ObjectId& id);
  void expire(const ObjectId& id);
  Result<void> outcome(const Fetch& fetch) const;
  void finish(ObjectId id);

  Context& context_;
  Objects& objects_;
  Settings& settings_;
  Links& links_;
  ssb::Node& node_;
  const Sources sources_;
  std::map<ObjectId, Fetch> fetches_;
};

}  // namespace syncline::peer
