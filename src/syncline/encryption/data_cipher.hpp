// DataCipher: the format of an encrypted data file
// (docs/internals/formats.md#encrypted-data-files).
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>

#include "ssb/crypto.hpp"
#include "storage/storage.hpp"

namespace syncline {

/// Thread: one at a time.
class DataCipher {
 public:
  /// Returns null for an empty key. Throws kMalformed for any other size than 32 bytes.
  static std::shared_ptr<DataCipher> for_key(ByteView key);

  explicit DataCipher(std::span<const std::uint8_t, sizeof(ssb::Key)> key);
  ~DataCipher();
  DataCipher(const DataCipher&) = delete;
  DataCipher& operator=(const DataCipher&) = delete;

  /// Returns the stored name of a URL. Anything else, such as a stored name, stays as it is.
  std::string name_of(const std::string& object);
  void encrypt(storage::Record& record);
  Bytes encrypt_snapshot(const std::string& name, std::uint64_t upto, ByteView snapshot);

  /// Decrypts what is stored under `name` in place, and returns its URL. Errors: {kInternal,
  /// "damaged"}; for the owner record, {kConflict, "wrong_key" or "not_encrypted"}.
  Result<std::string> decrypt(const std::string& name, storage::Stored& stored) const;

 private:
  /// Where a ciphertext belongs. It is valid only there.
  struct Slot {
    enum class Kind : std::uint8_t { kUpdate = 1, kHead = 2, kSnapshot = 3 };
    const std::string& name;
    Kind kind;
    std::uint64_t seq = 0;

    Bytes encode() const;
  };
  Bytes seal(const Slot& slot, ByteView plain);
  Result<Bytes> unseal(const Slot& slot, ByteView box) const;
  Result<void> decrypt_owner(Bytes& head) const;

  const std::unique_ptr<ssb::Crypto> crypto_;
  ssb::Key name_key_{};
  ssb::Key content_key_{};
  std::unordered_map<std::string, std::string> names_;
  /// Drawn ahead, since a system call costs more than encrypting an edit.
  std::array<std::uint8_t, 32 * sizeof(ssb::Nonce)> nonces_{};
  ByteView unused_nonces_;
};

}  // namespace syncline
