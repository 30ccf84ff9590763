#include "peer/membership.hpp"

#include <algorithm>

namespace syncline::peer {

void Membership::add(const Entry& entry) {
  for (const SealedKey& key : entry.keys) key_holders_[key.id].insert(key.member);
  if (entry.as<Create>() != nullptr) {
    grants_[entry.hash] = {owner_, Role::kOwner};
    grants_of_[owner_].push_back(entry.hash);
  } else if (const auto* grant = entry.as<Grant>(); grant != nullptr && grant->member != owner_) {
    grants_[entry.hash] = *grant;
    grants_of_[grant->member].push_back(entry.hash);
  } else if (const auto* revoke = entry.as<Revoke>()) {
    revocations_of_[revoke->member].push_back(entry.hash);
    revoked_.insert(revoke->grants.begin(), revoke->grants.end());
    for (const auto& [log, sequence] : revoke->cut) cuts_[log] = std::max(cuts_[log], sequence);
  } else if (const auto* fork = entry.as<Fork>(); fork != nullptr && !is_forked_at(fork->at)) {
    forks_[fork->at.log] = fork->at.sequence;
  } else if (entry.as<Delete>() != nullptr) {
    deleted_ = true;
  }
}

Role Membership::role_of(const PublicKey& key) const {
  Role role = Role::kNone;
  for (const Hash& grant : grants_of(key, Role::kReader))
    role = std::max(role, grants_.at(grant).role);
  return role;
}

bool Membership::is_former(const PublicKey& key) const {
  return revocations_of_.contains(key) && role_of(key) == Role::kNone;
}

std::map<PublicKey, Role> Membership::members() const {
  std::map<PublicKey, Role> current;
  for (const auto& [key, grants] : grants_of_)
    if (const Role role = role_of(key); role != Role::kNone) current.emplace(key, role);
  return current;
}

std::vector<Hash> Membership::grants_of(const PublicKey& key, Role role) const {
  std::vector<Hash> valid;
  if (const auto found = grants_of_.find(key); found != grants_of_.end())
    for (const Hash& grant : found->second)
      if (!revoked_.contains(grant) && grants_.at(grant).role >= role) valid.push_back(grant);
  return valid;
}

std::vector<Hash> Membership::revocations_of(const PublicKey& key) const {
  const auto found = revocations_of_.find(key);
  return found == revocations_of_.end() ? std::vector<Hash>() : found->second;
}

const PublicKey* Membership::author_of(const LogId& log) const {
  const auto found = grants_.find(log.grant);
  if (found == grants_.end() || found->second.role < Role::kWriter) return nullptr;
  return &found->second.member;
}

Sequence Membership::limit(const LogId& log) const {
  if (deleted_ || author_of(log) == nullptr) return 0;
  Sequence last = kUnlimited;
  if (revoked_.contains(log.grant)) {
    const auto cut = cuts_.find(log);
    last = cut == cuts_.end() ? 0 : cut->second;
  }
  const auto fork = forks_.find(log);
  return fork == forks_.end() ? last : std::min(last, fork->second - 1);
}

bool Membership::is_forked_at(const Position& position) const {
  const auto fork = forks_.find(position.log);
  return fork != forks_.end() && fork->second <= position.sequence;
}

bool Membership::is_safe(KeyId key) const {
  const auto holders = key_holders_.find(key);
  return holders != key_holders_.end() &&
         std::ranges::none_of(holders->second,
                              [this](const PublicKey& holder) { return is_former(holder); });
}

}  // namespace syncline::peer
