#include "peer/author.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "peer/tuning.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

/// The low bits of a key id are random, since an owner that was restored counts some keys twice.
constexpr int kRandomKeyBits = 32;

}  // namespace

Author::~Author() {
  for (auto& [id, key] : object_keys_) crypto_.wipe(key);
}

void Author::learn_keys(const Entry& entry, Ledger& ledger) {
  for (const SealedKey& sealed : entry.keys) {
    if (sealed.member != keys_.public_key) continue;
    if (!object_keys_.contains(sealed.id)) {
      std::optional<Bytes> key = crypto_.unseal(sealed.box, keys_);
      if (!key) continue;
      object_keys_[sealed.id] = ssb::to_array<sizeof(ssb::Key)>(*key);
      crypto_.wipe(*key);
    }
    ledger.add_key(sealed.id);
  }
}

std::optional<Bytes> Author::decrypt(const Entry& entry) const {
  constexpr std::size_t kNonceBytes = sizeof(ssb::Nonce);
  const ByteView payload = entry.payload();
  if (payload.size() < kNonceBytes + ssb::kMacBytes) return std::nullopt;
  const KeyId key = entry.is_control() ? entry.as<Checkpoint>()->key : entry.as<Data>()->key;
  return crypto_.decrypt(payload.subspan(kNonceBytes), view_of(url_),
                         ssb::to_array<kNonceBytes>(payload), object_keys_.at(key));
}

Bytes Author::encrypt(KeyId key, ByteView plain) {
  const auto nonce = crypto_.random<ssb::Nonce>();
  Bytes payload = crypto_.encrypt(plain, view_of(url_), nonce, object_keys_.at(key));
  payload.insert(payload.begin(), nonce.begin(), nonce.end());
  return payload;
}

KeyId Author::current_key(const Membership& membership) const {
  for (auto key = object_keys_.rbegin(); key != object_keys_.rend(); ++key)
    if (membership.is_safe(key->first)) return key->first;
  return object_keys_.rbegin()->first;
}

bool Author::can_write(const Ledger& ledger) const {
  const Membership& membership = ledger.membership();
  return membership.role_of(keys_.public_key) >= Role::kWriter && !membership.deleted() &&
         !object_keys_.empty();
}

Entry Author::write(const Ledger& ledger, ByteView update) {
  const Membership& membership = ledger.membership();
  Data data{.key = current_key(membership)};
  const bool continues = head_ && membership.limit(head_->at.log) == kUnlimited &&
                         ledger.length(head_->at.log) == head_->at.sequence;
  if (continues) {
    data.log = head_->at.log;
    data.sequence = head_->at.sequence + 1;
    data.parents.push_back(head_->hash);
  } else {
    data.log = {membership.grants_of(keys_.public_key, Role::kWriter).front(),
                crypto_.random<decltype(LogId::session)>()};
    data.sequence = 1;
  }
  const auto name = [&](const Hash& parent) {
    if (!(continues && parent == head_->hash) && data.parents.size() < tuning::kParentsMax)
      data.parents.push_back(parent);
  };
  std::ranges::for_each(ledger.retracted(), name);
  std::ranges::for_each(ledger.frontier(), name);
  const Position at{data.log, data.sequence};
  const Bytes payload = encrypt(data.key, update);
  Entry entry = sign_entry(crypto_, keys_, {std::move(data)}, payload);
  head_ = {at, entry.hash};
  return entry;
}

// ---- the owner's entries ----

std::optional<SealedKey> Author::seal(KeyId id, const ssb::Key& key, const PublicKey& member) {
  const std::optional<Bytes> box = crypto_.seal(key, member);
  if (!box) return std::nullopt;
  return SealedKey{member, id, ssb::to_array<sizeof(SealedKey::box)>(*box)};
}

std::vector<SealedKey> Author::seal_new_key(const std::map<PublicKey, Role>& members) {
  const KeyId newest = object_keys_.empty() ? 0 : object_keys_.rbegin()->first;
  const KeyId id = ((newest >> kRandomKeyBits) + 1) << kRandomKeyBits |
                   std::bit_cast<std::uint32_t>(crypto_.random<std::array<std::uint8_t, 4>>());
  auto key = crypto_.random<ssb::Key>();
  std::vector<SealedKey> keys;
  for (const auto& [member, role] : members)
    if (const auto sealed = seal(id, key, member)) keys.push_back(*sealed);
  crypto_.wipe(key);
  return keys;
}

Entry Author::sign_control(EntryBody body, std::vector<SealedKey> keys, ByteView payload) {
  return sign_entry(crypto_, keys_, {std::move(body), url_, std::move(keys)}, payload);
}

Entry Author::create() {
  return sign_control(Create{}, seal_new_key({{keys_.public_key, Role::kOwner}}));
}

Result<Entry> Author::grant(const PublicKey& member, Role role) {
  std::vector<SealedKey> keys;
  for (const auto& [id, key] : object_keys_) {
    const auto sealed = seal(id, key, member);
    if (!sealed)
      return Error(Code::kMalformed, identity_of(member) + " is not a valid key: check for typos");
    keys.push_back(*sealed);
  }
  return sign_control(Grant{member, role}, std::move(keys));
}

Entry Author::revoke(const Ledger& ledger, const PublicKey& member, Role role) {
  const Membership& membership = ledger.membership();
  std::vector<SealedKey> keys;
  if (role == Role::kReader) {
    std::map<PublicKey, Role> remaining = membership.members();
    remaining.erase(member);
    keys = seal_new_key(remaining);
  }
  return sign_control(ledger.cut(member, membership.grants_of(member, role)), std::move(keys));
}

std::optional<Entry> Author::complete_keys(const Membership& membership) {
  const std::map<PublicKey, Role> members = membership.members();
  std::vector<SealedKey> keys;
  if (!membership.is_safe(current_key(membership))) keys = seal_new_key(members);
  for (const auto& [id, holders] : membership.key_holders()) {
    const auto key = object_keys_.find(id);
    if (key == object_keys_.end()) continue;
    for (const auto& [member, role] : members) {
      if (holders.contains(member)) continue;
      if (const auto sealed = seal(id, key->second, member)) keys.push_back(*sealed);
    }
  }
  if (keys.empty()) return std::nullopt;
  return sign_control(Keys{}, std::move(keys));
}

Entry Author::checkpoint(const Ledger& ledger, ByteView state) {
  Checkpoint checkpoint = ledger.summarize();
  checkpoint.key = current_key(ledger.membership());
  const Bytes payload = encrypt(checkpoint.key, state);
  return sign_control(std::move(checkpoint), {}, payload);
}

Entry Author::remove() { return sign_control(Delete{}, {}); }

}  // namespace syncline::peer
