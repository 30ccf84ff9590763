// Entries: the signed records that an object consists of. docs/reference/entries.md specifies the
// bytes.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "base/result.hpp"
#include "peer/names.hpp"
#include "ssb/logs.hpp"

namespace syncline::peer {

using ssb::Sequence;
/// Names an object key. The bits above kRandomKeyBits are one more than the keys that its maker
/// had.
using KeyId = std::uint64_t;
inline constexpr int kRandomKeyBits = 32;
/// The start of an entry's hash.
using Fingerprint = std::array<std::uint8_t, 8>;
Fingerprint fingerprint_of(const Hash& hash);

/// Ordered: each role includes the earlier ones.
enum class Role : std::uint8_t { kNone = 0, kReader = 1, kWriter = 2, kOwner = 3 };
std::string_view name(Role role);

struct LogId {
  /// The grant that the author writes under; for the owner, the create entry.
  Hash grant{};
  /// Drawn at each start, so a restored backup never continues a log.
  std::array<std::uint8_t, 8> session{};

  friend auto operator<=>(const LogId&, const LogId&) = default;
};

struct Position {
  LogId log;
  Sequence sequence = 0;
};

/// An object key that only `member` can open.
struct SealedKey {
  PublicKey member{};
  KeyId id = 0;
  std::array<std::uint8_t, sizeof(ssb::Key) + ssb::kSealBytes> box{};
};

/// A sealed key with this id holds no key. In a grant, it names the ticket that was used up. In a
/// create entry, it marks a household.
inline constexpr KeyId kTicketMark = 0;

/// The payload is an encrypted Yjs update, or encrypted nothing.
struct Data {
  LogId log;
  Sequence sequence = 0;
  /// The entries to apply first. From sequence 2 on, the first is the predecessor in the log.
  std::vector<Hash> parents;
  KeyId key = 0;
  /// Set in a household's child, whose grants are also valid in its siblings. Only in version 3.
  std::optional<ObjectId> child = {};
};
struct Create {};
struct Grant {
  PublicKey member{};
  Role role = Role::kReader;
};
struct Revoke {
  PublicKey member{};
  std::vector<Hash> grants;
  /// How far the owner had applied the logs of those grants, and the last entries of these logs.
  std::vector<Position> cut;
  std::vector<Hash> heads;
  /// The control entries under those grants that stay valid. Only in version 2.
  std::vector<Hash> upheld;
};
/// Carries only sealed keys.
struct Keys {};
/// The payload is the encrypted state that results from the covered entries.
struct Checkpoint {
  std::vector<Position> logs;
  std::vector<Fingerprint> covered;  ///< ascending
  KeyId key = 0;
  /// The last entry of each of the first `logs`, ascending and also in `covered`. If there are any,
  /// `covered` may leave out older entries, and the checkpoint *passes* all that `logs` reach.
  std::vector<Fingerprint> heads;
};
struct Delete {};
/// Holds two signed headers for one position. It has no signature of its own.
struct Fork {
  Position at;
  /// That of both headers.
  std::optional<ObjectId> child = {};
};

/// The index of an alternative, plus one, is its kind in the format.
using EntryBody = std::variant<Data, Create, Grant, Revoke, Keys, Checkpoint, Delete, Fork>;

/// A member other than the founder that signs a control entry, and the grant that lets it.
struct Issuer {
  PublicKey member{};
  Hash grant{};
};

/// The fields that version 2 adds to a control entry.
struct Authority {
  /// Empty for the founder.
  std::optional<Issuer> issuer;
  /// The removals that the signer knew, ascending.
  std::vector<Fingerprint> removals;
};

/// The fields that an author chooses.
struct Header {
  EntryBody body;
  /// These three are empty for Data and Fork.
  std::string url = {};
  std::vector<SealedKey> keys = {};
  std::optional<Authority> authority = {};

  /// Null if the founder signs the entry, or it is no control entry.
  const Issuer* issuer() const {
    return authority && authority->issuer ? &*authority->issuer : nullptr;
  }
  /// Whether it is the create entry of a household.
  bool founds_household() const;
};

/// Value type; copies share their bytes.
struct Entry : Header {
  /// Covers the header and the signature, and through the header the payload.
  Hash hash{};
  /// The size of the header with its signature, and of the whole entry.
  std::size_t header_bytes = 0;
  std::size_t size = 0;
  /// The entry as it travels, or only its header while the payload is left to the store.
  SharedBytes bytes;

  template <typename Kind>
  const Kind* as() const {
    return std::get_if<Kind>(&body);
  }
  bool is_control() const { return as<Data>() == nullptr; }
  /// Whether it is a data entry that only names others.
  bool is_empty() const { return size - header_bytes == sizeof(ssb::Nonce) + ssb::kMacBytes; }
  bool has_payload() const { return bytes->size() == size; }
  /// REQUIRES: has_payload().
  ByteView payload() const { return ByteView(*bytes).subspan(header_bytes); }
};

/// REQUIRES: the body is not a Fork; only Data and Checkpoint have a payload.
Entry sign_entry(const ssb::Crypto& crypto, const ssb::KeyPair& signer, Header header,
                 ByteView payload = {});
/// REQUIRES: two different data entries for one position.
Entry prove_fork(const ssb::Crypto& crypto, const Entry& one, const Entry& other);

/// Checks the structure and the payload's hash, but no signature. Errors: kMalformed, kTooLarge.
Result<Entry> decode_entry(const ssb::Crypto& crypto, ByteView bytes);
/// For a Fork, checks both of its headers.
bool is_signed_by(const ssb::Crypto& crypto, const Entry& entry, const PublicKey& signer);

/// Joins entries for a store record or a feed message.
Bytes pack_entries(std::span<const SharedBytes> entries);
/// Errors: those of decode_entry().
Result<std::vector<Entry>> unpack_entries(const ssb::Crypto& crypto, ByteView packed);

}  // namespace syncline::peer
