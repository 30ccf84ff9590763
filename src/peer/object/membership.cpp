#include "peer/object/membership.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {
namespace {

/// Returns an empty collection if the map lacks `key`.
template <typename Map>
const typename Map::mapped_type& items_at(const Map& map, const typename Map::key_type& key) {
  static const typename Map::mapped_type kNone;
  const auto found = map.find(key);
  return found == map.end() ? kNone : found->second;
}

bool names_removal(const Authority& authority, const Hash& removal) {
  return std::ranges::binary_search(authority.removals, fingerprint_of(removal));
}

bool attests_for_good(const Entry& entry) {
  return entry.as<Keys>() != nullptr || entry.as<Revoke>() != nullptr ||
         entry.as<Delete>() != nullptr;
}

}  // namespace

// ---- adding ----

void Membership::add(const Entry& entry) {
  ++version_;
  add_keys(entry);
  if (entry.founds_household() && !url_.empty()) household_ = entry.url;
  if (attests_for_good(entry) && !is_inherited(entry))
    attesters_.insert(entry.issuer() ? std::optional(entry.issuer()->grant) : std::nullopt);
  const auto* const grant = entry.as<Grant>();
  if (entry.as<Create>() != nullptr || (grant != nullptr && grant->member != founder_)) {
    Granted& granted = grants_[entry.hash];
    granted.origin = {entry.hash, entry.authority};
    granted.grant = grant != nullptr ? *grant : Grant{founder_, Role::kOwner};
    for (const SealedKey& key : entry.keys) {
      granted.keys.insert(key.id);
      if (key.id == kTicketMark) tickets_[key.member].insert(granted.grant.member);
    }
    grants_of_[granted.grant.member].push_back(entry.hash);
    has_co_owners_ = has_co_owners_ || (grant != nullptr && grant->role == Role::kOwner);
  } else if (const auto* revoke = entry.as<Revoke>(); revoke && revoke->member != founder_) {
    add_revocation(entry, *revoke);
  } else if (revoke != nullptr && entry.issuer() == nullptr) {
    revoked_creates_.insert(revoke->grants.begin(), revoke->grants.end());
  } else if (const auto* fork = entry.as<Fork>(); fork != nullptr && !is_forked_at(fork->at)) {
    forks_[fork->at.log] = fork->at.sequence;
  } else if (entry.as<Delete>() != nullptr) {
    deleted_ = true;
  }
}

void Membership::add_keys(const Entry& entry) {
  for (const SealedKey& key : entry.keys) {
    if (key.id == kTicketMark) continue;
    const PublicKey signer = *signer_of(entry);
    Sealed& sealed = keys_[key.id];
    sealed.holders.insert({signer, key.member});
    if (key.member == signer && sealed.origins.size() < 2)
      sealed.origins.push_back({entry.hash, entry.authority});
  }
}

void Membership::add_revocation(const Entry& entry, const Revoke& revoke) {
  Revoked& revoked = revocations_[revoke.member].emplace_back();
  revoked.origin = {entry.hash, entry.authority};
  revoked.grants.insert(revoke.grants.begin(), revoke.grants.end());
  if (!is_inherited(entry))
    for (const auto& [log, sequence] : revoke.cut) revoked.cut[log] = sequence;
  if (!entry.keys.empty()) {
    revoked.key = entry.keys.front().id;
    held_removals_.insert(fingerprint_of(entry.hash));
  }
  if (entry.issuer() == nullptr) upheld_.insert(revoke.upheld.begin(), revoke.upheld.end());
}

// ---- children ----

bool Membership::attests(const Entry& entry) const {
  if (const Data* const data = entry.as<Data>())
    return author_of(data->log) != nullptr && stands(data->log.grant);
  const Issuer* const issuer = entry.issuer();
  if (issuer == nullptr) return attests_for_good(entry);
  return std::ranges::count(grants_of(issuer->member, Role::kWriter), issuer->grant) > 0;
}

bool Membership::is_attested() const {
  return std::ranges::any_of(
      attesters_, [this](const std::optional<Hash>& grant) { return !grant || stands(*grant); });
}

// ---- roles ----

bool Membership::is_valid(const Entry& entry) const {
  const auto* const checkpoint = entry.as<Checkpoint>();
  return is_valid(entry.hash, entry.authority) &&
         (checkpoint == nullptr || !is_withdrawn_key(checkpoint->key));
}

bool Membership::is_valid(const Hash& hash, const std::optional<Authority>& authority) const {
  return !authority || !authority->issuer || upheld_.contains(hash) ||
         stands(authority->issuer->grant);
}

const Grant* Membership::find_grant(const Hash& hash) const {
  const auto found = grants_.find(hash);
  return found == grants_.end() ? nullptr : &found->second.grant;
}

bool Membership::stands(const Hash& grant) const {
  const auto found = grants_.find(grant);
  if (found == grants_.end() || is_withdrawn(grant)) return false;
  const Granted& granted = found->second;
  return is_valid(granted.origin) &&
         std::ranges::none_of(items_at(revocations_, granted.grant.member),
                              [&](const Revoked& revoked) { return ends(revoked, granted); });
}

bool Membership::is_withdrawn(const Hash& create) const {
  const auto is_revoked = [this](const Hash& one) { return revoked_creates_.contains(one); };
  return is_revoked(create) && !std::ranges::all_of(items_at(grants_of_, founder_), is_revoked);
}

bool Membership::is_shared(const Hash& create) const {
  return std::ranges::any_of(grants_.at(create).keys,
                             [this](KeyId key) { return items_at(keys_, key).holders.size() > 1; });
}

bool Membership::ends(const Revoked& revocation, const Granted& granted) const {
  const std::optional<Authority>& revoker = revocation.origin.authority;
  // Only the founder makes and ends the grants of owners, so this recursion is two levels deep.
  if (revoker && revoker->issuer &&
      (granted.grant.role == Role::kOwner || !is_valid(revocation.origin)))
    return false;
  if (revocation.grants.contains(granted.origin.hash)) return true;
  if (!revocation.key) return false;
  // A grant seals all keys that its signer has, so in version 1 they tell what it knew.
  const std::optional<Authority>& granter = granted.origin.authority;
  return granter ? !names_removal(*granter, revocation.origin.hash)
                 : !granted.keys.contains(*revocation.key);
}

Role Membership::role_of(const PublicKey& key) const {
  Role role = Role::kNone;
  for (const Hash& grant : items_at(grants_of_, key))
    if (const Role given = find_grant(grant)->role; given > role && stands(grant)) role = given;
  return role;
}

bool Membership::has_been_writer(const PublicKey& key) const {
  return std::ranges::any_of(items_at(grants_of_, key), [this](const Hash& grant) {
    return find_grant(grant)->role >= Role::kWriter;
  });
}

bool Membership::is_former(const PublicKey& key) const {
  const bool known = grants_of_.contains(key) ||
                     std::ranges::any_of(items_at(revocations_, key), [this](const Revoked& one) {
                       return is_valid(one.origin);
                     });
  return known && role_of(key) == Role::kNone;
}

bool Membership::was_removed_by_founder(const PublicKey& key) const {
  const auto is_founders = [](const Origin& one) {
    return !one.authority || !one.authority->issuer;
  };
  return std::ranges::any_of(items_at(revocations_, key), [&](const Revoked& revoked) {
    return revoked.key && is_founders(revoked.origin) &&
           std::ranges::none_of(items_at(grants_of_, key), [&](const Hash& grant) {
             return is_founders(grants_.at(grant).origin) && !ends(revoked, grants_.at(grant));
           });
  });
}

bool Membership::has_lost_inviter(const PublicKey& key) const {
  const auto is_void = [this](const Hash& grant) {
    const Granted& granted = grants_.at(grant);
    return !is_valid(granted.origin) &&
           std::ranges::none_of(items_at(revocations_, granted.grant.member),
                                [&](const Revoked& revoked) { return ends(revoked, granted); });
  };
  return is_former(key) && std::ranges::any_of(items_at(grants_of_, key), is_void);
}

/// A demoted member is also a former one, until its new grant arrives.
bool Membership::was_removed(const PublicKey& key) const {
  const auto removes = [this](const Revoked& one) { return one.key && is_valid(one.origin); };
  const auto is_void = [this](const Hash& grant) { return !is_valid(grants_.at(grant).origin); };
  return role_of(key) == Role::kNone &&
         (std::ranges::any_of(items_at(revocations_, key), removes) ||
          std::ranges::any_of(items_at(grants_of_, key), is_void));
}

std::map<PublicKey, Role> Membership::members() const {
  std::map<PublicKey, Role> current;
  for (const auto& [key, grants] : grants_of_)
    if (const Role role = role_of(key); role != Role::kNone) current.emplace(key, role);
  return current;
}

std::vector<Hash> Membership::grants_of(const PublicKey& key, Role role) const {
  std::vector<Hash> standing;
  for (const Hash& grant : items_at(grants_of_, key))
    if (find_grant(grant)->role >= role && stands(grant)) standing.push_back(grant);
  return standing;
}

std::vector<Hash> Membership::revocations_of(const PublicKey& key) const {
  std::set<PublicKey> members = {key};
  for (const Hash& grant : items_at(grants_of_, key))
    if (const Origin& origin = grants_.at(grant).origin; !is_valid(origin))
      members.insert(origin.authority->issuer->member);
  // A former owner's revocation is valid only together with the one that upholds it.
  for (const Revoked& revoked : items_at(revocations_, key))
    if (const auto& authority = revoked.origin.authority;
        authority && authority->issuer && upheld_.contains(revoked.origin.hash))
      members.insert(authority->issuer->member);
  std::vector<Hash> hashes;
  for (const PublicKey& member : members)
    for (const Revoked& revoked : items_at(revocations_, member))
      if (is_valid(revoked.origin)) hashes.push_back(revoked.origin.hash);
  return hashes;
}

std::vector<Fingerprint> Membership::removals() const {
  std::vector<Fingerprint> valid;
  for (const auto& [member, revocations] : revocations_)
    for (const Revoked& revoked : revocations)
      if (revoked.key && is_valid(revoked.origin))
        valid.push_back(fingerprint_of(revoked.origin.hash));
  std::ranges::sort(valid);
  return valid;
}

std::map<PublicKey, std::vector<Hash>> Membership::unlisted_grants() const {
  std::map<PublicKey, std::vector<Hash>> unlisted;
  for (const auto& [member, revocations] : revocations_) {
    for (const Hash& grant : items_at(grants_of_, member)) {
      const auto lists = [&](const Revoked& revoked) { return revoked.grants.contains(grant); };
      if (std::ranges::none_of(revocations, lists) && !stands(grant))
        unlisted[member].push_back(grant);
    }
  }
  return unlisted;
}

std::set<PublicKey> Membership::users_of(const PublicKey& ticket) const {
  return items_at(tickets_, ticket);
}

// ---- logs ----

std::optional<PublicKey> Membership::signer_of(const Entry& entry) const {
  if (entry.as<Fork>() != nullptr) return std::nullopt;
  if (entry.is_control()) return entry.issuer() != nullptr ? entry.issuer()->member : founder_;
  const PublicKey* const author = author_of(entry.as<Data>()->log);
  return author != nullptr ? std::optional(*author) : std::nullopt;
}

const PublicKey* Membership::author_of(const LogId& log) const {
  const Grant* const grant = find_grant(log.grant);
  return grant == nullptr || grant->role < Role::kWriter ? nullptr : &grant->member;
}

Sequence Membership::limit(const LogId& log) const {
  const PublicKey* const author = author_of(log);
  if (erased() || author == nullptr) return 0;
  Sequence last = kUnlimited;
  if (!stands(log.grant)) {
    last = 0;
    for (const Revoked& revoked : items_at(revocations_, *author))
      if (const auto cut = revoked.cut.find(log);
          cut != revoked.cut.end() && is_valid(revoked.origin))
        last = std::max(last, cut->second);
  }
  if (kept_ && kept_->contains(log)) last = std::min(last, kept_->at(log));
  const auto fork = forks_.find(log);
  return fork == forks_.end() ? last : std::min(last, fork->second - 1);
}

bool Membership::is_forked_at(const Position& position) const {
  const auto fork = forks_.find(position.log);
  return fork != forks_.end() && fork->second <= position.sequence;
}

// ---- keys ----

bool Membership::holds(const PublicKey& member, KeyId key) const {
  return items_at(keys_, key).holders.contains(member);
}

bool Membership::is_withdrawn_key(KeyId key) const {
  return std::ranges::any_of(revoked_creates_, [&](const Hash& create) {
    return items_at(grants_, create).keys.contains(key) && is_withdrawn(create);
  });
}

bool Membership::is_traced(KeyId key) const {
  return std::ranges::any_of(items_at(keys_, key).origins, [&](const Origin& origin) {
    if (origin.authority) return std::ranges::includes(held_removals_, origin.authority->removals);
    // Version 1 names no removals, but each has brought a key, and the id counts those.
    const KeyId count = key >> kRandomKeyBits;
    return std::cmp_greater_equal(
        std::distance(keys_.begin(), keys_.lower_bound(count << kRandomKeyBits)) + 1, count);
  });
}

bool Membership::was_made_to_remove(KeyId key, const PublicKey& member) const {
  return std::ranges::count(items_at(revocations_, member), key, &Revoked::key) > 0;
}

bool Membership::is_safe(KeyId key) const {
  const Sealed& sealed = items_at(keys_, key);
  if (sealed.origins.size() != 1 || !is_traced(key) || is_withdrawn_key(key)) return false;
  const Origin& maker = sealed.origins.front();
  const auto is_news = [&](const Revoked& revoked) {
    if (!revoked.key || revoked.origin.hash == maker.hash || !is_valid(revoked.origin))
      return false;
    // Only the founder signs version 1, and only while there are no co-owners.
    return maker.authority ? !names_removal(*maker.authority, revoked.origin.hash)
                           : revoked.origin.authority.has_value();
  };
  for (const auto& [member, revocations] : revocations_)
    if (std::ranges::any_of(revocations, is_news)) return false;
  return std::ranges::none_of(sealed.holders,
                              [this](const PublicKey& holder) { return was_removed(holder); });
}

Value describe_members(const Membership& membership) {
  Value::Object members;
  for (const auto& [member, role] : membership.members())
    members.emplace_back(identity_of(member), name(role));
  return members;
}

}  // namespace syncline::peer
