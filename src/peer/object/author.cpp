#include "peer/object/author.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "peer/tuning.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {

// ---- keys ----

Result<void> check_member_key(const ssb::Crypto& crypto, const PublicKey& member) {
  if (crypto.to_curve_public(member)) return {};
  return Error(Code::kMalformed, identity_of(member) + " is not a valid key: check for typos");
}

void Author::learn_keys(const Entry& entry, Ledger& ledger) {
  for (const KeyId id : open_keys(entry, ledger.membership())) ledger.add_key(id);
}

std::vector<KeyId> Author::open_keys(const Entry& entry, const Membership& membership) {
  std::vector<KeyId> ids;
  const std::optional<PublicKey> signer = membership.signer_of(entry);
  for (const SealedKey& sealed : entry.keys) {
    if (sealed.member != keys_.public_key || sealed.id == kTicketMark) continue;
    std::optional<Bytes> opened = crypto_.unseal(sealed.box, keys_);
    if (!opened) continue;
    const auto [first, end] = object_keys_.equal_range(sealed.id);
    auto known = std::find_if(
        first, end, [&](const auto& held) { return std::ranges::equal(held.second, *opened); });
    if (known == end)
      known = object_keys_.emplace(sealed.id, ssb::to_array<sizeof(ssb::Key)>(*opened));
    crypto_.wipe(*opened);
    const auto makes_key = [&](const SealedKey& other) {
      return other.id == sealed.id && other.member == signer;
    };
    if (std::ranges::any_of(entry.keys, makes_key))
      std::swap(known->second, object_keys_.lower_bound(sealed.id)->second);
    ids.push_back(sealed.id);
  }
  return ids;
}

void Author::forget() {
  for (auto& [id, key] : object_keys_) crypto_.wipe(key);
  object_keys_.clear();
  safe_key_ = {};
  abandon_log();
}

std::optional<KeyId> Author::safe_key(const Membership& membership) const {
  if (safe_key_.membership_version != membership.version()) {
    safe_key_ = {membership.version(), std::nullopt};
    for (auto key = object_keys_.rbegin(); key != object_keys_.rend() && !safe_key_.id; ++key)
      if (membership.is_safe(key->first)) safe_key_.id = key->first;
  }
  return safe_key_.id;
}

KeyId Author::current_key(const Membership& membership) const {
  return safe_key(membership).value_or(object_keys_.rbegin()->first);
}

Bytes Author::encrypt(KeyId key, ByteView plain, std::string_view purpose) const {
  const auto nonce = crypto_.random<ssb::Nonce>();
  Bytes cipher = crypto_.encrypt(plain, view_of(url_ + std::string(purpose)), nonce,
                                 object_keys_.lower_bound(key)->second);
  cipher.insert(cipher.begin(), nonce.begin(), nonce.end());
  return cipher;
}

std::optional<Bytes> Author::decrypt(KeyId key, ByteView cipher, std::string_view purpose) const {
  constexpr std::size_t kNonceBytes = sizeof(ssb::Nonce);
  if (cipher.size() < kNonceBytes + ssb::kMacBytes) return std::nullopt;
  std::optional<Bytes> plain;
  for (auto [held, end] = object_keys_.equal_range(key); held != end && !plain; ++held)
    plain = crypto_.decrypt(cipher.subspan(kNonceBytes), view_of(url_ + std::string(purpose)),
                            ssb::to_array<kNonceBytes>(cipher), held->second);
  return plain;
}

std::optional<Bytes> Author::decrypt(const Entry& entry) const {
  const KeyId key = entry.is_control() ? entry.as<Checkpoint>()->key : entry.as<Data>()->key;
  return decrypt(key, entry.payload());
}

// ---- data entries ----

bool Author::can_write(const Ledger& ledger) const {
  const Membership& membership = ledger.membership();
  return membership.role_of(keys_.public_key) >= Role::kWriter && !membership.deleted() &&
         !object_keys_.empty();
}

Entry Author::write(const Ledger& ledger, ByteView update) {
  const Membership& membership = ledger.membership();
  Data data{.key = current_key(membership)};
  if (membership.is_child()) data.child = id_;
  const bool continues = head_ && membership.limit(head_->at.log) == kUnlimited &&
                         ledger.length(head_->at.log) == head_->at.sequence &&
                         ledger.knows(head_->hash);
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

// ---- control entries ----

bool Author::seal(KeyId id, const ssb::Key& key, const PublicKey& member,
                  std::vector<SealedKey>& out) {
  const std::optional<Bytes> box = crypto_.seal(key, member);
  if (box) out.push_back({member, id, ssb::to_array<sizeof(SealedKey::box)>(*box)});
  return box.has_value();
}

std::vector<SealedKey> Author::seal_new_key(const std::map<PublicKey, Role>& members) {
  KeyId count = 1;
  for (auto held = object_keys_.begin(); held != object_keys_.end();
       held = object_keys_.upper_bound(held->first))
    ++count;
  const KeyId id = count << kRandomKeyBits |
                   std::bit_cast<std::uint32_t>(crypto_.random<std::array<std::uint8_t, 4>>());
  auto key = crypto_.random<ssb::Key>();
  std::vector<SealedKey> keys;
  for (const auto& [member, role] : members) seal(id, key, member, keys);
  crypto_.wipe(key);
  return keys;
}

std::optional<Authority> Author::authority_for(const Membership& membership,
                                               const EntryBody& body) const {
  const PublicKey& self = keys_.public_key;
  const bool prunes = std::holds_alternative<Checkpoint>(body);
  const auto* const grant = std::get_if<Grant>(&body);
  const bool co_owned = membership.has_co_owners() || (grant && grant->role == Role::kOwner);
  if (self == membership.founder() && (prunes || !co_owned)) return std::nullopt;
  Authority authority;
  if (!prunes) authority.removals = membership.removals();
  if (self != membership.founder())
    authority.issuer = {self, membership.grants_of(self, membership.role_of(self)).front()};
  return authority;
}

Entry Author::sign_control(const Membership& membership, EntryBody body,
                           std::vector<SealedKey> keys, ByteView payload) {
  std::optional<Authority> authority = authority_for(membership, body);
  // A child's keys are those of its household.
  const std::string& url = membership.is_child() && !keys.empty() ? membership.household() : url_;
  return sign_entry(crypto_, keys_, {std::move(body), url, std::move(keys), std::move(authority)},
                    payload);
}

Entry Author::create(bool is_household) {
  std::vector<SealedKey> keys = seal_new_key({{keys_.public_key, Role::kOwner}});
  if (is_household) keys.push_back({.id = kTicketMark});
  return sign_entry(crypto_, keys_, {Create{}, url_, std::move(keys)});
}

Entry Author::remove() { return sign_entry(crypto_, keys_, {Delete{}, url_}); }

Entry Author::renew_key(const Membership& membership) {
  return sign_control(membership, Keys{}, seal_new_key(membership.members()));
}

Result<Entry> Author::grant(const Membership& membership, const PublicKey& member, Role role,
                            const PublicKey* ticket) {
  SYNCLINE_TRY(check_member_key(crypto_, member));
  std::vector<SealedKey> keys;
  for (const auto& [id, key] : object_keys_)
    if (membership.is_traced(id) || membership.was_made_to_remove(id, member))
      seal(id, key, member, keys);
  if (ticket != nullptr) keys.push_back({*ticket, kTicketMark});
  return sign_control(membership, Grant{member, role}, std::move(keys));
}

Entry Author::revoke(const Ledger& ledger, const PublicKey& member, Role role) {
  const Membership& membership = ledger.membership();
  std::vector<SealedKey> keys;
  if (role == Role::kReader) {
    std::map<PublicKey, Role> remaining = membership.members();
    remaining.erase(member);
    keys = seal_new_key(remaining);
  }
  return sign_control(membership, ledger.cut(member, membership.grants_of(member, role)),
                      std::move(keys));
}

Entry Author::revoke_grants(const Ledger& ledger, const PublicKey& member,
                            std::vector<Hash> grants) {
  return sign_control(ledger.membership(), ledger.cut(member, std::move(grants)), {});
}

Entry Author::extend_cuts(const Ledger& ledger, const PublicKey& member, std::vector<Hash> grants) {
  Revoke revoke = ledger.cut(member, std::move(grants));
  revoke.grants = revoke.upheld = {};
  return sign_control(ledger.membership(), std::move(revoke), {});
}

std::optional<Entry> Author::keep_entries_of(const Ledger& ledger, const PublicKey& member) {
  const Membership& membership = ledger.membership();
  Revoke revoke = ledger.cut(member, membership.grants_of(member, Role::kWriter));
  revoke.grants = {};
  if (revoke.cut.empty() && revoke.upheld.empty()) return std::nullopt;
  return sign_control(membership, std::move(revoke), {});
}

Entry Author::withdraw(const Membership& membership, const Hash& create) {
  return sign_control(membership, Revoke{.member = keys_.public_key, .grants = {create}}, {});
}

std::optional<Entry> Author::complete_keys(const Membership& membership) {
  const std::map<PublicKey, Role> members = membership.members();
  std::vector<SealedKey> keys;
  for (const auto& [id, key] : object_keys_) {
    if (!membership.is_traced(id)) continue;
    for (const auto& [member, role] : members)
      if (!membership.holds(member, id)) seal(id, key, member, keys);
  }
  if (keys.empty()) return std::nullopt;
  return sign_control(membership, Keys{}, std::move(keys));
}

Entry Author::checkpoint(const Ledger& ledger, ByteView state, std::size_t fingerprints_max) {
  Checkpoint checkpoint = ledger.summarize(fingerprints_max);
  checkpoint.key = current_key(ledger.membership());
  const Bytes payload = encrypt(checkpoint.key, state);
  return sign_control(ledger.membership(), std::move(checkpoint), {}, payload);
}

}  // namespace syncline::peer
