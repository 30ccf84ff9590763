#include "syncline/encryption/data_cipher.hpp"

#include <algorithm>
#include <utility>

#include "adapters/sodium/sodium_crypto.hpp"
#include "encoding/base64.hpp"
#include "encoding/lib0.hpp"
#include "storage/contents.hpp"
#include "sync/replica_store.hpp"

namespace syncline {
namespace {

/// The format and an empty identity, so that earlier versions report a newer file.
constexpr std::array<std::uint8_t, 2> kOwnerPrefix = {sync::kEncryptedStoreFormat, 0};

Error failed_authentication() {
  return storage::damage_error(
      "an encrypted record is damaged or was changed: restore a backup of the data file");
}

/// Returns what `reader` has left of `plain`.
Result<Bytes> unread_part(const encoding::Reader& reader, Bytes& plain) {
  if (reader.failed()) return failed_authentication();
  plain.erase(plain.begin(), plain.begin() + static_cast<std::ptrdiff_t>(reader.position()));
  return std::move(plain);
}

}  // namespace

std::shared_ptr<DataCipher> DataCipher::for_key(ByteView key) {
  if (key.empty()) return nullptr;
  if (key.size() != sizeof(ssb::Key))
    throw Error(Code::kMalformed, "invalid data key of " + std::to_string(key.size()) +
                                      " bytes: expected 32 random bytes");
  return std::make_shared<DataCipher>(key.first<sizeof(ssb::Key)>());
}

DataCipher::DataCipher(std::span<const std::uint8_t, sizeof(ssb::Key)> key)
    : crypto_(adapters::make_sodium_crypto()) {
  ssb::Key master;
  std::ranges::copy(key, master.begin());
  name_key_ = crypto_->hmac(view_of("syncline data names"), master);
  content_key_ = crypto_->hmac(view_of("syncline data content"), master);
  crypto_->wipe(master);
}

DataCipher::~DataCipher() {
  crypto_->wipe(name_key_);
  crypto_->wipe(content_key_);
}

std::string DataCipher::name_of(const std::string& object) {
  if (object.find("://") == std::string::npos) return object;
  std::string& name = names_[object];
  if (name.empty()) name = encoding::to_base64url(crypto_->hmac(view_of(object), name_key_));
  return name;
}

void DataCipher::encrypt(storage::Record& record) {
  std::string name = name_of(record.object);
  const bool is_update = record.kind == storage::RecordKind::kUpdate;
  const bool is_owner = name == sync::kOwnerRecord;
  encoding::Writer plain;
  if (!is_owner) plain.var_bytes(view_of(is_update ? record.author : record.object));
  if (is_update)
    plain.var_uint(static_cast<std::uint64_t>(std::max<std::int64_t>(record.time_ms, 0)));
  plain.raw(record.bytes);
  record.bytes =
      seal(is_update ? Slot{name, Slot::Kind::kUpdate, record.seq} : Slot{name, Slot::Kind::kHead},
           plain.take());
  if (is_owner) record.bytes.insert(record.bytes.begin(), kOwnerPrefix.begin(), kOwnerPrefix.end());
  record.object = std::move(name);
  record.author.clear();
  record.time_ms = 0;
}

Bytes DataCipher::encrypt_snapshot(const std::string& name, std::uint64_t upto, ByteView snapshot) {
  return seal({name, Slot::Kind::kSnapshot, upto}, snapshot);
}

Result<std::string> DataCipher::decrypt(const std::string& name, storage::Stored& stored) const {
  if (name == sync::kOwnerRecord) {
    SYNCLINE_TRY(decrypt_owner(stored.head));
    return name;
  }
  SYNCLINE_TRY_ASSIGN(head, unseal({name, Slot::Kind::kHead}, stored.head));
  encoding::Reader head_reader(head);
  std::string url(text_of(head_reader.var_bytes()));
  SYNCLINE_TRY_ASSIGN(metadata, unread_part(head_reader, head));
  stored.head = std::move(metadata);
  if (stored.upto > 0 || !stored.snapshot.empty()) {
    SYNCLINE_TRY_ASSIGN(snapshot,
                        unseal({name, Slot::Kind::kSnapshot, stored.upto}, stored.snapshot));
    stored.snapshot = std::move(snapshot);
  }
  for (storage::Record& record : stored.tail) {
    SYNCLINE_TRY_ASSIGN(plain, unseal({name, Slot::Kind::kUpdate, record.seq}, record.bytes));
    encoding::Reader reader(plain);
    record.object = url;
    record.author = text_of(reader.var_bytes());
    record.time_ms = static_cast<std::int64_t>(reader.var_uint());
    SYNCLINE_TRY_ASSIGN(entry, unread_part(reader, plain));
    record.bytes = std::move(entry);
  }
  return url;
}

Result<void> DataCipher::decrypt_owner(Bytes& head) const {
  encoding::Reader reader(head);
  const std::uint64_t format = reader.var_uint();
  if (format > sync::kSubjectStoreFormat) return {};  // sync::read_owner() reports it.
  if (format != sync::kEncryptedStoreFormat)
    return Error(
        Code::kConflict, "not_encrypted",
        "the data file is not encrypted: open it without a key, or convert it with rekey_data");
  if (!text_of(head).starts_with(text_of(kOwnerPrefix))) return failed_authentication();
  Result<Bytes> plain =
      unseal({sync::kOwnerRecord, Slot::Kind::kHead}, ByteView(head).subspan(kOwnerPrefix.size()));
  if (!plain.ok())
    return Error(Code::kConflict, "wrong_key", "the data file is encrypted with another key");
  head = *std::move(plain);
  return {};
}

Bytes DataCipher::Slot::encode() const {
  encoding::Writer writer;
  writer.u8(static_cast<std::uint8_t>(kind));
  writer.var_uint(seq);
  writer.raw(view_of(name));
  return writer.take();
}

Bytes DataCipher::seal(const Slot& slot, ByteView plain) {
  if (unused_nonces_.empty()) {
    crypto_->randomize(nonces_);
    unused_nonces_ = nonces_;
  }
  ssb::Nonce nonce;
  std::ranges::copy(unused_nonces_.first(nonce.size()), nonce.begin());
  unused_nonces_ = unused_nonces_.subspan(nonce.size());
  Bytes box = crypto_->encrypt(plain, slot.encode(), nonce, content_key_);
  box.insert(box.end(), nonce.begin(), nonce.end());
  return box;
}

Result<Bytes> DataCipher::unseal(const Slot& slot, ByteView box) const {
  ssb::Nonce nonce;
  if (box.size() < nonce.size()) return failed_authentication();
  std::ranges::copy(box.last(nonce.size()), nonce.begin());
  std::optional<Bytes> plain =
      crypto_->decrypt(box.first(box.size() - nonce.size()), slot.encode(), nonce, content_key_);
  if (!plain) return failed_authentication();
  return *std::move(plain);
}

}  // namespace syncline
