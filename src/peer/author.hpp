// Author: the secrets of the local peer for one object. It decrypts payloads and makes entries.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "peer/ledger.hpp"

namespace syncline::peer {

/// The caller adds each entry that it gets to the ledger, and passes control entries to
/// learn_keys(), before it asks for the next one.
class Author {
 public:
  /// `crypto` and `keys` must outlive it.
  Author(ssb::Crypto& crypto, const ssb::KeyPair& keys, std::string url)
      : crypto_(crypto), keys_(keys), url_(std::move(url)) {}
  ~Author();
  Author(const Author&) = delete;
  Author& operator=(const Author&) = delete;

  /// Opens the keys that `entry` seals to this peer, and declares them to `ledger`.
  void learn_keys(const Entry& entry, Ledger& ledger);
  /// Returns nothing if the payload is not a valid ciphertext. REQUIRES: the entry is applied.
  std::optional<Bytes> decrypt(const Entry& entry) const;

  bool can_write(const Ledger& ledger) const;
  /// Appends to the own log. The entry names the ledger's frontier and its retracted entries.
  /// REQUIRES: can_write().
  Entry write(const Ledger& ledger, ByteView update);
  /// Makes the next entry start a new log, because the last ones may be lost.
  void abandon_log() { head_.reset(); }

  // These REQUIRE that this peer is the owner.
  Entry create();
  /// Error: kMalformed if `member` is not a valid public key.
  Result<Entry> grant(const PublicKey& member, Role role);
  /// Revokes the grants of `member` that give at least `role`. If that is all of them, the entry
  /// also brings a new key for the other members.
  Entry revoke(const Ledger& ledger, const PublicKey& member, Role role);
  /// Makes a new key if none is safe, and seals to each member the keys that it lacks. Returns
  /// nothing if neither is needed.
  std::optional<Entry> complete_keys(const Membership& membership);
  Entry checkpoint(const Ledger& ledger, ByteView state);
  Entry remove();

 private:
  struct LogHead {
    Position at;
    Hash hash{};
  };

  /// The newest safe key, or else the newest.
  KeyId current_key(const Membership& membership) const;
  Bytes encrypt(KeyId key, ByteView plain);
  std::optional<SealedKey> seal(KeyId id, const ssb::Key& key, const PublicKey& member);
  std::vector<SealedKey> seal_new_key(const std::map<PublicKey, Role>& members);
  Entry sign_control(EntryBody body, std::vector<SealedKey> keys, ByteView payload = {});

  ssb::Crypto& crypto_;
  const ssb::KeyPair& keys_;
  const std::string url_;
  std::map<KeyId, ssb::Key> object_keys_;
  std::optional<LogHead> head_;
};

}  // namespace syncline::peer
