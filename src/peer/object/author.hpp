// Author: the secrets of the local peer for one object. It decrypts payloads and makes entries.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "peer/object/ledger.hpp"

namespace syncline::peer {

/// Error: kMalformed if no key can be sealed to `member`.
Result<void> check_member_key(const ssb::Crypto& crypto, const PublicKey& member);

/// The caller adds each entry that it gets to the ledger, and passes control entries to
/// learn_keys(), before it asks for the next one.
class Author {
 public:
  /// `crypto` and `keys` must outlive it.
  Author(ssb::Crypto& crypto, const ssb::KeyPair& keys, std::string url)
      : crypto_(crypto), keys_(keys), url_(std::move(url)), id_(object_id(crypto, url_)) {}
  ~Author() { forget(); }
  Author(const Author&) = delete;
  Author& operator=(const Author&) = delete;

  const PublicKey& key() const { return keys_.public_key; }
  const std::string& url() const { return url_; }

  /// Opens the keys that `entry` seals to this author, and returns their ids.
  std::vector<KeyId> open_keys(const Entry& entry, const Membership& membership);
  /// The same, and declares them to `ledger`.
  void learn_keys(const Entry& entry, Ledger& ledger);
  /// Drops the keys and the own log, because the ledger is emptied.
  void forget();
  /// The newest key that no removed member has.
  std::optional<KeyId> safe_key(const Membership& membership) const;
  /// That one, or else the newest. REQUIRES: it has a key.
  KeyId current_key(const Membership& membership) const;

  /// `purpose` is empty for the payloads of entries. REQUIRES: this peer has the key.
  Bytes encrypt(KeyId key, ByteView plain, std::string_view purpose = {}) const;
  /// These return nothing if the key is unknown or the ciphertext is invalid.
  std::optional<Bytes> decrypt(KeyId key, ByteView cipher, std::string_view purpose = {}) const;
  std::optional<Bytes> decrypt(const Entry& entry) const;

  bool can_write(const Ledger& ledger) const;
  /// Appends to the own log, under the safe key if there is one. The entry names the ledger's
  /// frontier and its retracted entries. REQUIRES: can_write().
  Entry write(const Ledger& ledger, ByteView update);
  /// Makes the next entry start a new log.
  void abandon_log() { head_.reset(); }
  /// Whether `log` is the one that this process appends to.
  bool writes_to(const LogId& log) const { return head_ && head_->at.log == log; }
  /// Seals a new key to all members. REQUIRES: can_write().
  Entry renew_key(const Membership& membership);
  /// See Membership::attests(). REQUIRES: can_write(), and the object is a child.
  Entry attest(const Membership& membership) { return sign_control(membership, Keys{}, {}); }

  // These REQUIRE that this peer is the founder.
  Entry create(bool is_household = false);
  Entry remove();
  /// Revokes `grants` without a new key.
  Entry revoke_grants(const Ledger& ledger, const PublicKey& member, std::vector<Hash> grants);
  /// Moves the cuts of the revoked `grants` to the last applied entries. It ends no grant.
  Entry extend_cuts(const Ledger& ledger, const PublicKey& member, std::vector<Hash> grants);
  /// Revokes one of several create entries, with all that was written under it.
  Entry withdraw(const Membership& membership, const Hash& create);

  // These REQUIRE that this peer is an owner.
  /// `ticket` is the key of the ticket that the member has used, or null. Error: kMalformed if
  /// `member` is not a valid public key.
  Result<Entry> grant(const Membership& membership, const PublicKey& member, Role role,
                      const PublicKey* ticket = nullptr);
  /// Revokes the grants of `member` that give at least `role`. If that is all of them, the entry is
  /// a removal, and brings a new key for the other members.
  Entry revoke(const Ledger& ledger, const PublicKey& member, Role role);
  /// Keeps the entries of `member` in a child, before the household revokes its grants. Returns
  /// nothing if it has none.
  std::optional<Entry> keep_entries_of(const Ledger& ledger, const PublicKey& member);
  /// Seals to each member the keys that it lacks. Returns nothing if none does.
  std::optional<Entry> complete_keys(const Membership& membership);
  /// See Ledger::summarize() for `fingerprints_max`.
  Entry checkpoint(const Ledger& ledger, ByteView state, std::size_t fingerprints_max);

 private:
  struct LogHead {
    Position at;
    Hash hash{};
  };
  struct SafeKey {
    std::size_t membership_version = 0;
    std::optional<KeyId> id;
  };

  /// Returns false if `member` is not a valid public key.
  bool seal(KeyId id, const ssb::Key& key, const PublicKey& member, std::vector<SealedKey>& out);
  std::vector<SealedKey> seal_new_key(const std::map<PublicKey, Role>& members);
  /// Returns nothing if version 1 can express the entry.
  std::optional<Authority> authority_for(const Membership& membership, const EntryBody& body) const;
  Entry sign_control(const Membership& membership, EntryBody body, std::vector<SealedKey> keys,
                     ByteView payload = {});

  ssb::Crypto& crypto_;
  const ssb::KeyPair& keys_;
  const std::string url_;
  const ObjectId id_;
  /// An id has several keys only if a member has lied. The one from its maker comes first.
  std::multimap<KeyId, ssb::Key> object_keys_;
  mutable SafeKey safe_key_;
  std::optional<LogHead> head_;
};

}  // namespace syncline::peer
