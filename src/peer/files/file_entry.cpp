#include "peer/files/file_entry.hpp"

#include <algorithm>

#include "base/ascii.hpp"
#include "base/hex.hpp"
#include "peer/tuning.hpp"
#include "peer/wire.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

constexpr std::uint8_t kFileEntryVersion = 1;
constexpr std::uint8_t kAddKind = 1;
constexpr std::uint8_t kDropKind = 2;

void write_unsigned(encoding::Writer& out, const FileEntry& entry) {
  out.u8(kFileEntryVersion);
  out.u8(entry.is_drop ? kDropKind : kAddKind);
  out.raw(entry.name.object);
  out.raw(entry.name.file);
  out.raw(entry.signer);
  if (entry.is_drop) return;
  out.var_uint(entry.size);
  out.var_uint(static_cast<std::uint64_t>(std::max<std::int64_t>(entry.created_ms, 0)));
  out.var_uint(entry.key);
  out.var_bytes(entry.secret);
}

Bytes file_statement(const FileEntry& entry) {
  encoding::Writer out;
  out.raw(view_of("syncline file\n"));
  write_unsigned(out, entry);
  return out.take();
}

Bytes part_statement(const ssb::Crypto& crypto, const PartName& part, ByteView cipher) {
  encoding::Writer out;
  out.raw(view_of("syncline part\n"));
  out.raw(part.name.object);
  out.raw(part.name.file);
  out.var_uint(part.number);
  out.raw(crypto.blake2b(cipher));
  return out.take();
}

/// Each file has a key of its own, so the number of a part is a unique nonce.
ssb::Nonce nonce_of_part(std::uint64_t number) {
  ssb::Nonce nonce{};
  for (std::size_t i = 0; i < sizeof(number); ++i)
    nonce[i] = static_cast<std::uint8_t>(number >> (8 * i));
  return nonce;
}

}  // namespace

std::string to_text(const FileId& file) { return encode_hex(file); }

std::optional<FileId> parse_file_id(std::string_view text) {
  FileId file{};
  const std::optional<Bytes> bytes = decode_hex(text, file.size());
  if (!bytes || text != to_lower(text)) return std::nullopt;
  std::ranges::copy(*bytes, file.begin());
  return file;
}

FileEntry sign_file_entry(const ssb::Crypto& crypto, const ssb::KeyPair& signer, FileEntry entry) {
  entry.signer = signer.public_key;
  entry.signature = crypto.sign(file_statement(entry), signer);
  return entry;
}

bool is_authentic(const ssb::Crypto& crypto, const FileEntry& entry) {
  return crypto.verify(entry.signature, file_statement(entry), entry.signer);
}

Bytes encode_file_entry(const FileEntry& entry) {
  encoding::Writer out;
  write_unsigned(out, entry);
  out.raw(entry.signature);
  return out.take();
}

Result<FileEntry> decode_file_entry(ByteView bytes) {
  encoding::Reader in(bytes);
  if (in.u8() != kFileEntryVersion) in.fail("unknown version");
  const std::uint8_t kind = in.u8();
  if (kind != kAddKind && kind != kDropKind) in.fail("unknown kind");
  FileEntry entry{.name = {read_array<ObjectId>(in), read_array<FileId>(in)},
                  .signer = read_array<PublicKey>(in),
                  .is_drop = kind == kDropKind};
  if (!entry.is_drop) {
    entry.size = in.var_uint();
    entry.created_ms = static_cast<std::int64_t>(in.var_uint());
    entry.key = in.var_uint();
    const ByteView secret = in.var_bytes();
    if (entry.size > tuning::kFileBytesMax || secret.size() > tuning::kFileSecretBytesMax)
      in.fail("the file or its media type is too large");
    if (!in.failed()) entry.secret.assign(secret.begin(), secret.end());
  }
  entry.signature = read_array<ssb::Signature>(in);
  if (!in.at_end()) in.fail("bytes after the signature");
  if (in.failed()) return Error(Code::kMalformed, "malformed file entry: " + in.error().message());
  return entry;
}

Bytes seal_part(const ssb::Crypto& crypto, const ssb::KeyPair& signer, const PartName& part,
                const ssb::Key& key, ByteView plain) {
  Bytes sealed = crypto.encrypt(plain, {}, nonce_of_part(part.number), key);
  const ssb::Signature signature = crypto.sign(part_statement(crypto, part, sealed), signer);
  sealed.insert(sealed.end(), signature.begin(), signature.end());
  return sealed;
}

Result<void> check_part(const ssb::Crypto& crypto, const FileEntry& entry, std::uint64_t number,
                        ByteView sealed) {
  const std::string part =
      "part " + std::to_string(number) + " of file " + to_text(entry.name.file);
  const std::uint64_t expected =
      kPartOverheadBytes +
      std::min<std::uint64_t>(entry.size - (number * bus::kFilePartBytes), bus::kFilePartBytes);
  if (sealed.size() != expected)
    return Error(Code::kMalformed, part + " has " + std::to_string(sealed.size()) +
                                       " bytes instead of " + std::to_string(expected));
  constexpr std::size_t kSignatureBytes = sizeof(ssb::Signature);
  const ByteView cipher = sealed.first(sealed.size() - kSignatureBytes);
  if (crypto.verify(ssb::to_array<kSignatureBytes>(sealed.last(kSignatureBytes)),
                    part_statement(crypto, {entry.name, number}, cipher), entry.signer))
    return {};
  return Error(Code::kUnauthenticated, part + " is not signed by " + identity_of(entry.signer));
}

std::optional<Bytes> open_part(const ssb::Crypto& crypto, std::uint64_t number, const ssb::Key& key,
                               ByteView sealed) {
  if (sealed.size() < kPartOverheadBytes) return std::nullopt;
  return crypto.decrypt(sealed.first(sealed.size() - sizeof(ssb::Signature)), {},
                        nonce_of_part(number), key);
}

}  // namespace syncline::peer
