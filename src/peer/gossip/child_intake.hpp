// ChildIntake: takes the children of households from other peers.
//
// The household verifies the entries that a child has inherited, and then shares them. A new child
// is stored only if one of its own entries attests it (Membership::attests).
#pragma once

#include <map>
#include <set>
#include <string>

#include "peer/fetcher.hpp"
#include "peer/households.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class ChildIntake {
 public:
  ChildIntake(Context& context, Objects& objects, const Settings& settings, Links& links,
              Households& households, Fetcher& fetcher);

  /// As Objects::accepts(), and also true under the URL of a household of this peer.
  bool accepts(const std::string& url) const;
  /// The first entries to request of an object that is not here.
  std::vector<Hash> entries_to_request(const Have& have) const;
  /// As Objects::receive(), for any object.
  std::optional<Intake> receive(const std::string& url, std::vector<Entry> entries,
                                const PublicKey& source);

 private:
  /// Moves the inherited ones of `entries` to the household.
  void pass_up(const std::string& url, std::vector<Entry>& entries, const PublicKey& source);
  /// Returns whether the object at `url` is now a child.
  bool admit(Object& household, const std::string& url, const std::vector<Entry>& entries,
             const PublicKey& source);
  void on_changed(Object& object, const Change& change);
  /// Makes the neighbours announce their children again, once the household can be stored.
  void discover(const Object& household, Duration delay = {});

  struct Discovery {
    /// This peer's role at the household's last change.
    Role role = Role::kNone;
    /// The children that were not attested, which an entry that is still on its way may change.
    std::set<ObjectId> refused;
    Handle timer;
  };

  Context& context_;
  Objects& objects_;
  const Settings& settings_;
  Links& links_;
  Households& households_;
  Fetcher& fetcher_;
  std::map<ObjectId, Discovery> discoveries_;
};

}  // namespace syncline::peer
