// Households: gives each household and its children, the objects under its URL, the same members.
//
// Every child stores copies of the household's signed entries, so it is complete by itself. An
// entry that one of these objects gets is added to all others in the same turn. A removal thus
// reaches children that its signer has never seen.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "peer/objects.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Households {
 public:
  Households(Context& context, Objects& objects);

  /// The household under whose URL `url` lies, or null. It may not be ready.
  Object* above(const std::string& url) const;
  /// The children of a household that are ready and not erased. Empty for other objects.
  std::vector<Object*> children_of(const Object& object) const;
  /// Those, and then the object itself.
  std::vector<Object*> with_children(Object& object) const;

  /// Whether this peer may create a child of `household`. Errors: kDenied, kGone, kUnavailable.
  Result<void> check_may_add(const Object& household) const;
  /// A child would bring the dropped copy of its household back. Error: kConflict "household".
  Result<void> check_has_no_children(const Object& object) const;
  /// Makes an object without entries a child. REQUIRES: both are ready.
  void add_child(const Object& household, Object& child) { exchange(household.url(), child); }

  /// As Object::set_role(). In a household, the member's edits so far stay in all children.
  Result<void> set_role(Object& object, const PublicKey& member, Role role);
  /// If `role` is less than `member` has, signs a cut of its logs in each child. REQUIRES: `signer`
  /// is an owner of `household`.
  void keep_edits(const Object& household, const PublicKey& member, Role role,
                  const ssb::KeyPair& signer);

 private:
  /// The household or one of its children.
  struct Sharer {
    Object* object = nullptr;
    /// How many of the shared entries it has been given.
    std::size_t given = 0;
    /// Its Membership::version() at the last exchange.
    std::size_t version = 0;
  };
  struct Shared {
    /// Only grows, so a failed write does not make this peer forget a removal.
    std::vector<Entry> entries;
    std::set<Hash> hashes;
    std::map<ObjectId, Sharer> sharers;
  };

  void share(Object& object);
  void exchange(const std::string& household, Object& object);
  void catch_up(const Shared& shared, Sharer& sharer);
  void on_reloaded(Object& object);
  /// Gives a household that has lost its entries those of its children.
  void restore(const std::string& household);

  Context& context_;
  Objects& objects_;
  std::map<std::string, Shared, std::less<>> households_;
  /// Runs while an object lags because the disk is full.
  Handle retry_;
};

}  // namespace syncline::peer
