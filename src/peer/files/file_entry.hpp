// The signed records and parts of files. docs/reference/entries.md specifies the bytes.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "bus/files.hpp"
#include "peer/object/entry.hpp"

namespace syncline::peer {

using FileId = std::array<std::uint8_t, 16>;
/// The 32 hexadecimal digits that clients see.
std::string to_text(const FileId& file);
std::optional<FileId> parse_file_id(std::string_view text);

struct FileName {
  ObjectId object{};
  FileId file{};

  friend auto operator<=>(const FileName&, const FileName&) = default;
};

/// What encrypting and signing add to a part.
inline constexpr std::size_t kPartOverheadBytes = ssb::kMacBytes + sizeof(ssb::Signature);

/// Adds a file to an object, or drops it. Value type.
struct FileEntry {
  FileName name;
  PublicKey signer{};
  bool is_drop = false;
  // These four are empty in a drop.
  std::uint64_t size = 0;
  std::int64_t created_ms = 0;
  KeyId key = 0;
  /// The file's own key and its media type, encrypted under the object's `key`.
  Bytes secret = {};
  ssb::Signature signature{};

  std::uint64_t parts() const { return (size + bus::kFilePartBytes - 1) / bus::kFilePartBytes; }
};

/// Sets the signer and the signature.
FileEntry sign_file_entry(const ssb::Crypto& crypto, const ssb::KeyPair& signer, FileEntry entry);
bool is_authentic(const ssb::Crypto& crypto, const FileEntry& entry);
Bytes encode_file_entry(const FileEntry& entry);
/// Checks no signature. Error: kMalformed.
Result<FileEntry> decode_file_entry(ByteView bytes);

struct PartName {
  FileName name;
  std::uint64_t number = 0;
};

/// Encrypts a part under the file's `key`, and signs it.
Bytes seal_part(const ssb::Crypto& crypto, const ssb::KeyPair& signer, const PartName& part,
                const ssb::Key& key, ByteView plain);
/// Verifies a part of the file that `entry` adds. It needs no key. REQUIRES: `number` is below
/// entry.parts(). Errors: kMalformed for a wrong size, kUnauthenticated.
Result<void> check_part(const ssb::Crypto& crypto, const FileEntry& entry, std::uint64_t number,
                        ByteView sealed);
/// Returns nothing if the part cannot be decrypted.
std::optional<Bytes> open_part(const ssb::Crypto& crypto, std::uint64_t number, const ssb::Key& key,
                               ByteView sealed);

}  // namespace syncline::peer
