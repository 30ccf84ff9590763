// Fetcher: obtains an object that is not here yet, and tells when its state is worth showing.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "peer/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Fetcher {
 public:
  /// `ask` requests an object from all sources. It returns how long they may take to offer it, or
  /// nothing if there are none.
  using Ask = std::function<std::optional<Duration>(const std::string& url)>;

  Fetcher(Context& context, Objects& objects, Links& links, Ask ask);

  /// False if requests for the object have to wait for fetch(). REQUIRES: a valid URL.
  bool is_here(const std::string& url) const;
  bool is_fetching(const std::string& url) const {
    return fetches_.contains(object_id(context_.crypto, url));
  }
  /// Calls `done` in a later turn, in the order of these calls. Error: kNotFound.
  void fetch(const std::string& url, Done<> done);

 private:
  struct Fetch {
    std::string url;
    Handle wanted;
    std::vector<Done<>> waiters;
    /// The entries that the first neighbour to offer the object announced, and that are not here.
    std::optional<std::set<Hash>> expected;
    /// The time for a source to offer the object; 0 if there is no source.
    Duration patience{};
    Handle timer;
  };

  /// Whether this peer has the object as a member, or as a former one.
  bool is_usable(const Object* object) const;
  void on_have(const Have& have);
  /// Finishes the fetch if it is complete, or else restarts its timer.
  void check(const ObjectId& id);
  void finish(ObjectId id);

  Context& context_;
  Objects& objects_;
  const Ask ask_;
  std::map<ObjectId, Fetch> fetches_;
};

}  // namespace syncline::peer
