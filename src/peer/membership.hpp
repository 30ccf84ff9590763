// Membership: the roles, cuts and key holders that result from an object's control entries, in any
// order of arrival.
#pragma once

#include <limits>
#include <map>
#include <set>
#include <vector>

#include "peer/entry.hpp"

namespace syncline::peer {

inline constexpr Sequence kUnlimited = std::numeric_limits<Sequence>::max();

/// Value type.
class Membership {
 public:
  explicit Membership(const PublicKey& owner) : owner_(owner) {}

  /// REQUIRES: an authentic control entry of this object, added once.
  void add(const Entry& entry);

  const PublicKey& owner() const { return owner_; }
  bool created() const { return grants_of_.contains(owner_); }
  bool deleted() const { return deleted_; }

  /// The highest role among the grants of `key` that are not revoked.
  Role role_of(const PublicKey& key) const;
  /// True if `key` was revoked and has no grant left.
  bool is_former(const PublicKey& key) const;
  /// The current members, including the owner.
  std::map<PublicKey, Role> members() const;
  /// The grants of `key` that are not revoked and give at least `role`.
  std::vector<Hash> grants_of(const PublicKey& key, Role role) const;
  /// The revocations of `key`.
  std::vector<Hash> revocations_of(const PublicKey& key) const;

  /// The author of `log`; null unless it belongs to a known grant, revoked or not, to write.
  const PublicKey* author_of(const LogId& log) const;
  /// The last position of `log` at which an entry counts without being named.
  Sequence limit(const LogId& log) const;
  /// The first position of each log at which two entries are proven to exist.
  const std::map<LogId, Sequence>& forks() const { return forks_; }
  bool is_forked_at(const Position& position) const;

  /// The members, current or not, that each object key was sealed to.
  const std::map<KeyId, std::set<PublicKey>>& key_holders() const { return key_holders_; }
  /// True if no former member has the key.
  bool is_safe(KeyId key) const;

 private:
  PublicKey owner_;
  bool deleted_ = false;
  std::map<Hash, Grant> grants_;
  std::map<PublicKey, std::vector<Hash>> grants_of_;
  std::map<PublicKey, std::vector<Hash>> revocations_of_;
  std::set<Hash> revoked_;
  std::map<LogId, Sequence> cuts_;
  std::map<LogId, Sequence> forks_;
  std::map<KeyId, std::set<PublicKey>> key_holders_;
};

}  // namespace syncline::peer
