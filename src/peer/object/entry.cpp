#include "peer/object/entry.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "peer/tuning.hpp"
#include "peer/wire.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

using encoding::Reader;
using encoding::Writer;

constexpr std::uint8_t kEntryVersion = 1;
/// Of a control entry with an Authority.
constexpr std::uint8_t kAuthorityVersion = 2;
/// Of a data entry of a household's child.
constexpr std::uint8_t kChildVersion = 3;
/// Keeps a signature from being valid in the handshake or in a classic feed.
constexpr std::string_view kSignatureDomain = "syncline entry\n";
/// For lists that only the size of the entry limits.
constexpr std::size_t kAnyCount = tuning::kEntryBytesMax;

enum Kind : std::uint8_t {
  kData = 1,
  kCreate,
  kGrant,
  kRevoke,
  kKeys,
  kCheckpoint,
  kDelete,
  kFork
};
static_assert(std::variant_size_v<EntryBody> == kFork);

Kind kind_of(const EntryBody& body) { return static_cast<Kind>(body.index() + 1); }
bool carries_payload(Kind kind) { return kind == kData || kind == kCheckpoint; }

std::uint8_t version_of(const Header& header) {
  const auto* const data = std::get_if<Data>(&header.body);
  if (data != nullptr && data->child) return kChildVersion;
  return header.authority ? kAuthorityVersion : kEntryVersion;
}

Bytes signed_message(ByteView header) {
  Bytes message(kSignatureDomain.size() + header.size());
  std::ranges::copy(header, std::ranges::copy(view_of(kSignatureDomain), message.begin()).out);
  return message;
}

bool check_signature(const ssb::Crypto& crypto, ByteView header, const PublicKey& signer) {
  constexpr std::size_t kBytes = sizeof(ssb::Signature);
  return crypto.verify(ssb::to_array<kBytes>(header.last(kBytes)),
                       signed_message(header.first(header.size() - kBytes)), signer);
}

// ---- writing ----

void write_sealed_key(Writer& out, const SealedKey& key) {
  out.raw(key.member);
  out.var_uint(key.id);
  out.raw(key.box);
}

void write_authority(Writer& out, const Authority& authority) {
  out.u8(authority.issuer ? 1 : 0);
  if (authority.issuer) {
    out.raw(authority.issuer->member);
    out.raw(authority.issuer->grant);
  }
  write_arrays(out, authority.removals);
}

void write_body(Writer& out, const EntryBody& body) {
  if (const auto* data = std::get_if<Data>(&body)) {
    write_position(out, {data->log, data->sequence});
    write_arrays(out, data->parents);
    out.var_uint(data->key);
    if (data->child) out.raw(*data->child);
  } else if (const auto* grant = std::get_if<Grant>(&body)) {
    out.raw(grant->member);
    out.u8(static_cast<std::uint8_t>(grant->role));
  } else if (const auto* revoke = std::get_if<Revoke>(&body)) {
    out.raw(revoke->member);
    write_arrays(out, revoke->grants);
    write_list(out, revoke->cut, write_position);
    write_arrays(out, revoke->heads);
  } else if (const auto* checkpoint = std::get_if<Checkpoint>(&body)) {
    write_list(out, checkpoint->logs, write_position);
    // Listing the heads twice marks them in a way that peers of version 0.2 accept.
    std::vector<Fingerprint> listed;
    std::ranges::merge(checkpoint->covered, checkpoint->heads, std::back_inserter(listed));
    write_arrays(out, listed);
    out.var_uint(checkpoint->key);
  }
}

// ---- reading ----

SealedKey read_sealed_key(Reader& in) {
  return {read_array<PublicKey>(in), in.var_uint(), read_array<decltype(SealedKey::box)>(in)};
}

Data read_data(Reader& in) {
  const Position at = read_position(in);
  Data data{at.log, at.sequence, read_list(in, tuning::kParentsMax, read_array<Hash>),
            in.var_uint()};
  if (data.sequence > 1 && data.parents.empty()) in.fail("the predecessor is not named");
  return data;
}

Authority read_authority(Reader& in) {
  Authority authority;
  if (in.u8() != 0) authority.issuer = {read_array<PublicKey>(in), read_array<Hash>(in)};
  authority.removals = read_list(in, kAnyCount, read_array<Fingerprint>);
  if (!std::ranges::is_sorted(authority.removals)) in.fail("the removals are not sorted");
  return authority;
}

Grant read_grant(Reader& in) {
  const Grant grant{read_array<PublicKey>(in), static_cast<Role>(in.u8())};
  if (grant.role < Role::kReader || grant.role > Role::kOwner) in.fail("unknown role");
  return grant;
}

Checkpoint read_checkpoint(Reader& in) {
  Checkpoint checkpoint{.logs = read_list(in, kAnyCount, read_position)};
  const std::vector<Fingerprint> listed = read_list(in, kAnyCount, read_array<Fingerprint>);
  checkpoint.key = in.var_uint();
  if (!std::ranges::is_sorted(listed)) in.fail("the fingerprints are not sorted");
  for (const Fingerprint& fingerprint : listed) {
    const bool repeated = !checkpoint.covered.empty() && checkpoint.covered.back() == fingerprint;
    (repeated ? checkpoint.heads : checkpoint.covered).push_back(fingerprint);
  }
  if (checkpoint.heads.size() > checkpoint.logs.size()) in.fail("more heads than logs");
  return checkpoint;
}

EntryBody read_body(Reader& in, std::uint8_t kind) {
  switch (kind) {
    case kData:
      return read_data(in);
    case kCreate:
      return Create{};
    case kGrant:
      return read_grant(in);
    case kRevoke:
      return Revoke{read_array<PublicKey>(in), read_list(in, kAnyCount, read_array<Hash>),
                    read_list(in, kAnyCount, read_position),
                    read_list(in, kAnyCount, read_array<Hash>)};
    case kKeys:
      return Keys{};
    case kCheckpoint:
      return read_checkpoint(in);
    case kDelete:
      return Delete{};
    default:
      in.fail("unknown kind");
      return Keys{};
  }
}

struct SignedHeader {
  Header header;
  Hash payload_hash{};
  ByteView bytes;
};

SignedHeader read_signed_header(Reader& in) {
  const std::size_t begin = in.position();
  SignedHeader read;
  const std::uint8_t version = in.u8();
  const std::uint8_t kind = in.u8();
  const bool has_authority = version == kAuthorityVersion && kind >= kGrant && kind <= kCheckpoint;
  const bool has_child = version == kChildVersion && kind == kData;
  if (version != kEntryVersion && !has_authority && !has_child)
    in.fail("unknown version: upgrade this peer");
  if (kind != kData) {
    read.header.url = in.var_string();
    read.header.keys = read_list(in, kAnyCount, read_sealed_key);
  }
  if (has_authority) read.header.authority = read_authority(in);
  read.header.body = read_body(in, kind);
  if (has_child) std::get<Data>(read.header.body).child = read_array<ObjectId>(in);
  if (auto* revoke = std::get_if<Revoke>(&read.header.body); revoke != nullptr && has_authority)
    revoke->upheld = read_list(in, kAnyCount, read_array<Hash>);
  if (const auto* grant = std::get_if<Grant>(&read.header.body);
      grant != nullptr && grant->role == Role::kOwner && (!has_authority || read.header.issuer()))
    in.fail("only the founder names owners");
  if (carries_payload(kind_of(read.header.body))) read.payload_hash = read_array<Hash>(in);
  in.raw(sizeof(ssb::Signature));
  read.bytes = in.since(begin);
  return read;
}

/// A proof has no signature, so the order of its headers is fixed to give it one encoding.
Fork read_fork(Reader& in) {
  in.raw(2);
  const SignedHeader first = read_signed_header(in);
  const SignedHeader second = read_signed_header(in);
  const auto* one = std::get_if<Data>(&first.header.body);
  const auto* other = std::get_if<Data>(&second.header.body);
  if (one != nullptr && other != nullptr && one->log == other->log &&
      one->sequence == other->sequence && one->child == other->child &&
      std::ranges::lexicographical_compare(first.bytes, second.bytes))
    return {{one->log, one->sequence}, one->child};
  in.fail("the headers prove no fork");
  return {};
}

Entry assemble_entry(const ssb::Crypto& crypto, Header header, std::size_t header_bytes,
                     Bytes bytes) {
  const Hash hash = crypto.blake2b(ByteView(bytes).first(header_bytes));
  const std::size_t size = bytes.size();
  return {std::move(header), hash, header_bytes, size, share(std::move(bytes))};
}

}  // namespace

Fingerprint fingerprint_of(const Hash& hash) { return ssb::to_array<sizeof(Fingerprint)>(hash); }

bool Header::founds_household() const {
  return std::holds_alternative<Create>(body) &&
         std::ranges::count(keys, kTicketMark, &SealedKey::id) > 0;
}

std::string_view name(Role role) {
  constexpr std::string_view kNames[] = {"none", "reader", "writer", "owner"};
  return kNames[static_cast<std::size_t>(role)];
}

Entry sign_entry(const ssb::Crypto& crypto, const ssb::KeyPair& signer, Header header,
                 ByteView payload) {
  const Kind kind = kind_of(header.body);
  Writer out;
  out.u8(version_of(header));
  out.u8(kind);
  if (kind != kData) {
    out.var_string(header.url);
    write_list(out, header.keys, write_sealed_key);
  }
  if (header.authority) write_authority(out, *header.authority);
  write_body(out, header.body);
  if (kind == kRevoke && header.authority) write_arrays(out, std::get<Revoke>(header.body).upheld);
  if (carries_payload(kind)) out.raw(crypto.blake2b(payload));
  out.raw(crypto.sign(signed_message(out.bytes()), signer));
  const std::size_t header_bytes = out.size();
  out.raw(payload);
  out.shrink_to_fit();
  return assemble_entry(crypto, std::move(header), header_bytes, out.take());
}

Entry prove_fork(const ssb::Crypto& crypto, const Entry& one, const Entry& other) {
  ByteView first = ByteView(*one.bytes).first(one.header_bytes);
  ByteView second = ByteView(*other.bytes).first(other.header_bytes);
  if (std::ranges::lexicographical_compare(second, first)) std::swap(first, second);
  Writer out;
  out.u8(kEntryVersion);
  out.u8(kFork);
  out.raw(first);
  out.raw(second);
  const Data& data = *one.as<Data>();
  const std::size_t size = out.size();
  return assemble_entry(crypto, {Fork{{data.log, data.sequence}, data.child}}, size, out.take());
}

Result<Entry> decode_entry(const ssb::Crypto& crypto, ByteView bytes) {
  if (bytes.size() > tuning::kEntryBytesMax)
    return Error(Code::kTooLarge, "the entry has " + std::to_string(bytes.size()) +
                                      " bytes, but the limit is " +
                                      std::to_string(tuning::kEntryBytesMax));
  Reader in(bytes);
  const bool is_fork = bytes.size() >= 2 && bytes[0] == kEntryVersion && bytes[1] == kFork;
  SignedHeader read = is_fork ? SignedHeader{.header = {read_fork(in)}} : read_signed_header(in);
  const bool has_payload = carries_payload(kind_of(read.header.body));
  if (!has_payload && !in.at_end()) in.fail("bytes after the header");
  if (in.failed()) return Error(Code::kMalformed, "malformed entry: " + in.error().message());
  if (has_payload && crypto.blake2b(bytes.subspan(in.position())) != read.payload_hash)
    return Error(Code::kMalformed, "forged entry: the payload does not match its hash");
  return assemble_entry(crypto, std::move(read.header), in.position(),
                        Bytes(bytes.begin(), bytes.end()));
}

bool is_signed_by(const ssb::Crypto& crypto, const Entry& entry, const PublicKey& signer) {
  const ByteView header = ByteView(*entry.bytes).first(entry.header_bytes);
  if (entry.as<Fork>() == nullptr) return check_signature(crypto, header, signer);
  Reader in(header.subspan(2));
  const ByteView first = read_signed_header(in).bytes;
  return check_signature(crypto, first, signer) &&
         check_signature(crypto, header.last(in.left()), signer);
}

Bytes pack_entries(std::span<const SharedBytes> entries) {
  Writer out;
  for (const SharedBytes& entry : entries) out.var_bytes(*entry);
  return out.take();
}

Result<std::vector<Entry>> unpack_entries(const ssb::Crypto& crypto, ByteView packed) {
  std::vector<Entry> entries;
  for (Reader in(packed); !in.at_end();) {
    SYNCLINE_TRY_ASSIGN(entry, decode_entry(crypto, in.var_bytes()));
    entries.push_back(std::move(entry));
  }
  return entries;
}

}  // namespace syncline::peer
