// Membership: the roles, cuts and key holders that result from an object's control entries, in any
// order of arrival.
//
// The founder's entries are always valid. Another member's entry is valid while the grant that it
// names stands, or if the revocation of that grant upholds it. A *removal* is a revocation that
// brings a new key. It also ends the member's grants whose signer did not know of it.
//
// A founder that has lost its store may create the object a second time. It then *withdraws* that
// create entry by revoking it.
//
// A household's *child* has no create entry, grant, removal or key of its own. It *inherits* the
// household's entries, except for their cuts, which concern the household's logs.
#pragma once

#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "peer/object/entry.hpp"
#include "syncline/value.hpp"

namespace syncline::peer {

inline constexpr Sequence kUnlimited = std::numeric_limits<Sequence>::max();

/// Value type.
class Membership {
 public:
  /// Without its `url`, the object cannot be a child.
  explicit Membership(const PublicKey& founder, std::string url = {})
      : founder_(founder), url_(std::move(url)) {}

  /// REQUIRES: an authentic control entry of this object or its household, added once.
  void add(const Entry& entry);
  /// Grows with each entry.
  std::size_t version() const { return version_; }

  /// The owner whose key is in the URL.
  const PublicKey& founder() const { return founder_; }
  bool created() const { return grants_of_.contains(founder_); }
  bool deleted() const { return deleted_; }
  /// Whether the object is deleted, and this peer keeps none of its content.
  bool erased() const { return deleted_ && !kept_; }
  /// Makes this peer keep its copy after a deletion. The logs in `sent` then end where it says, so
  /// their later entries are rejected edits.
  void keep_after_deletion(std::map<LogId, Sequence> sent) { kept_ = std::move(sent); }
  /// True once the founder has named a co-owner, even if that was undone.
  bool has_co_owners() const { return has_co_owners_; }

  /// The URL of the household that this object is or belongs to; empty if there is none.
  const std::string& household() const { return household_; }
  bool is_household() const { return !household_.empty() && household_ == url_; }
  bool is_child() const { return !household_.empty() && household_ != url_; }
  bool is_inherited(const Entry& entry) const { return is_under(url_, entry.url); }
  /// Whether an entry of a child shows that it exists. That takes the signature of the founder or
  /// of a current writer, so a relay or a former member cannot make up children.
  bool attests(const Entry& entry) const;
  /// Whether this child has such an entry, of a kind that is never pruned.
  bool is_attested() const;

  /// Whether a control entry takes effect. It need not have been added.
  bool is_valid(const Entry& entry) const;
  /// The grant with this hash, standing or not; null if it is unknown.
  const Grant* find_grant(const Hash& hash) const;
  /// Whether a known grant is valid and not revoked.
  bool stands(const Hash& grant) const;
  /// Whether a create entry is withdrawn. That needs another one which is not.
  bool is_withdrawn(const Hash& create) const;
  /// Whether a member other than the founder holds the key of a known create entry.
  bool is_shared(const Hash& create) const;

  /// The highest role among the standing grants of `key`.
  Role role_of(const PublicKey& key) const;
  /// Whether any grant, standing or not, has let `key` write.
  bool has_been_writer(const PublicKey& key) const;
  /// True if `key` was granted a role or revoked, and has no role now.
  bool is_former(const PublicKey& key) const;
  /// True if the founder has removed `key`, and has not given it a role since.
  bool was_removed_by_founder(const PublicKey& key) const;
  /// True if `key` is a former member only because the grant to it is void.
  bool has_lost_inviter(const PublicKey& key) const;
  /// The current members, including the founder.
  std::map<PublicKey, Role> members() const;
  /// The standing grants of `key` that give at least `role`.
  std::vector<Hash> grants_of(const PublicKey& key, Role role) const;
  /// The revocations of `key`, and of the co-owners whose grants to it are void.
  std::vector<Hash> revocations_of(const PublicKey& key) const;
  /// The valid removals, ascending.
  std::vector<Fingerprint> removals() const;
  /// The grants that a removal has ended and no revocation lists, by member.
  std::map<PublicKey, std::vector<Hash>> unlisted_grants() const;
  /// The members that were granted a role for the ticket with this key.
  std::set<PublicKey> users_of(const PublicKey& ticket) const;

  /// The member that has signed an entry; empty for a fork proof, or if the grant is unknown.
  std::optional<PublicKey> signer_of(const Entry& entry) const;
  /// The author of `log`; null unless it belongs to a known grant, standing or not, to write.
  const PublicKey* author_of(const LogId& log) const;
  /// The last position of `log` at which an entry counts without being named.
  Sequence limit(const LogId& log) const;
  /// The first position of each log at which two entries are proven to exist.
  const std::map<LogId, Sequence>& forks() const { return forks_; }
  bool is_forked_at(const Position& position) const;

  std::size_t key_count() const { return keys_.size(); }
  bool holds(const PublicKey& member, KeyId key) const;
  /// True if the entry that made the key is here, and all removals that it names. Only such a key
  /// is passed on, so a peer that passes it on knows of those removals.
  bool is_traced(KeyId key) const;
  bool was_made_to_remove(KeyId key, const PublicKey& member) const;
  /// True if the key was made after all removals, and no removed member has it.
  bool is_safe(KeyId key) const;

 private:
  /// Who signed a control entry, and what it knew.
  struct Origin {
    Hash hash{};
    std::optional<Authority> authority;
  };
  struct Granted {
    Origin origin;
    Grant grant;
    std::set<KeyId> keys;
  };
  struct Revoked {
    Origin origin;
    std::set<Hash> grants;
    std::map<LogId, Sequence> cut;
    /// The new key of a removal.
    std::optional<KeyId> key;
  };
  struct Sealed {
    /// The members that it was sealed to or by.
    std::set<PublicKey> holders;
    /// The entries that seal it to their own signer. An honest signer makes each id once.
    std::vector<Origin> origins;
  };

  void add_keys(const Entry& entry);
  void add_revocation(const Entry& entry, const Revoke& revoke);
  bool is_valid(const Hash& hash, const std::optional<Authority>& authority) const;
  bool is_valid(const Origin& origin) const { return is_valid(origin.hash, origin.authority); }
  bool ends(const Revoked& revocation, const Granted& granted) const;
  bool was_removed(const PublicKey& key) const;
  bool is_withdrawn_key(KeyId key) const;

  PublicKey founder_;
  std::string url_;
  std::string household_;
  /// The issuers' grants of the entries that may attest a child; nothing for the founder.
  std::set<std::optional<Hash>> attesters_;
  std::size_t version_ = 0;
  bool deleted_ = false;
  std::optional<std::map<LogId, Sequence>> kept_;
  bool has_co_owners_ = false;
  std::map<Hash, Granted> grants_;
  std::map<PublicKey, std::vector<Hash>> grants_of_;
  std::map<PublicKey, std::vector<Revoked>> revocations_;
  /// Valid or not.
  std::set<Fingerprint> held_removals_;
  std::set<Hash> upheld_;
  std::set<Hash> revoked_creates_;
  std::map<PublicKey, std::set<PublicKey>> tickets_;
  std::map<LogId, Sequence> forks_;
  std::map<KeyId, Sealed> keys_;
};

/// The current members' roles by their identities, as commands return them.
Value describe_members(const Membership& membership);

}  // namespace syncline::peer
