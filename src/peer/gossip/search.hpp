// Search: asks neighbours for the entries that they announced, or that held entries name.
//
// Control entries are requested at once. Data entries usually arrive through their logs, so they
// are requested only when the object has stopped making progress.
#pragma once

#include <map>
#include <set>

#include "base/backoff.hpp"
#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Search {
 public:
  Search(Context& context, Objects& objects, Links& links)
      : context_(context), objects_(objects), links_(links) {}

  void add(const PublicKey& neighbour, const Object& object, const Have& have);
  /// Entries of the object have become durable.
  void on_progress(const Object& object);
  /// Asks `neighbour` for the object's missing entries now.
  void follow_up(const PublicKey& neighbour, const Object& object);
  /// Ends the pause between requests for missing entries, because there is a new neighbour.
  void hurry(const Object& object);

 private:
  struct Lead {
    /// The neighbours that announced the entry and have not been asked.
    std::set<PublicKey> holders;
    Duration ask_at{};
  };
  struct State {
    std::map<Hash, Lead> leads;
    bool progressed = false;
    int busy_periods = 0;
    Duration missing_at{};
    Backoff pause{tuning::kSearchPeriod, tuning::kSearchPauseMax};
  };

  State& state_of(const Object& object);
  void tick();
  /// Returns false if nothing is left to look for.
  bool continue_search(const Object& object, State& state);
  void ask_holders(const Object& object, State& state);
  void ask_for_missing(const PublicKey& neighbour, const Object& object);

  Context& context_;
  Objects& objects_;
  Links& links_;
  std::map<ObjectId, State> states_;
  Handle timer_;
};

}  // namespace syncline::peer
