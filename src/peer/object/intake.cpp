#include "peer/object/intake.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "peer/tuning.hpp"

namespace syncline::peer {
namespace {

bool changes_members(const Entry& entry) {
  const auto* const revoke = entry.as<Revoke>();
  return entry.as<Create>() != nullptr || entry.as<Grant>() != nullptr || !entry.keys.empty() ||
         (revoke != nullptr && !revoke->grants.empty());
}

/// One call of take_in().
struct Inspection {
  const ssb::Crypto& crypto;
  const std::string& url;
  Ledger& ledger;
  Allowance allowance;
  FunctionRef<void(Entry)> add;
  Intake result = {};

  const Membership& membership() const { return ledger.membership(); }

  void reject(Error error) {
    ++result.rejected;
    if (!result.error) result.error = std::move(error);
  }

  void reject_forgery(const PublicKey& signer) {
    reject({Code::kUnauthenticated, "forged entry: it is not signed by " + identity_of(signer)});
  }

  void keep(Entry entry) {
    const bool content = (!entry.is_control() && !entry.is_empty()) || !membership().created();
    if (entry.size > (content ? allowance.content : allowance.control)) {
      result.over_quota = true;
      return reject(quota_error(membership().founder()));
    }
    allowance.content -= std::min(allowance.content, entry.size);
    allowance.control -= std::min(allowance.control, entry.size);
    ++result.added;
    add(std::move(entry));
  }

  /// Returns false after it has dealt with an entry whose signer has no right to make it.
  bool check_issuer(Entry& entry, const Issuer& issuer) {
    const Grant* const grant = membership().find_grant(issuer.grant);
    const Role needed = entry.as<Keys>() != nullptr ? Role::kWriter : Role::kOwner;
    if (grant == nullptr) {
      result.postponed.push_back(std::move(entry));
    } else if (grant->member != issuer.member || grant->role < needed) {
      reject({Code::kDenied, identity_of(issuer.member) + " has no grant for such an entry"});
    } else if (!membership().is_valid(entry) && count_void() >= tuning::kVoidEntriesMax) {
      reject({Code::kTooLarge, "the object has too many entries of removed members"});
    } else {
      return true;
    }
    return false;
  }

  std::size_t count_void() const {
    return static_cast<std::size_t>(std::ranges::count_if(ledger.controls(), [&](const Hash& hash) {
      return !membership().is_valid(*ledger.find(hash));
    }));
  }

  /// What the data entries of this object must state.
  std::optional<ObjectId> child_id() const {
    return membership().is_child() ? std::optional(object_id(crypto, url)) : std::nullopt;
  }

  void reject_foreign() { reject({Code::kDenied, "the entry belongs to another object"}); }

  /// A void entry is kept too, since writers may have used its grant or its key.
  void take_control(Entry entry) {
    if (ledger.find(entry.hash) != nullptr) return void(++result.known);
    if (entry.url != url) return reject_foreign();
    if (membership().is_child() && changes_members(entry))
      return reject({Code::kDenied, "only the household's entries change its members and keys"});
    const Issuer* const issuer = entry.issuer();
    const PublicKey signer = *membership().signer_of(entry);
    if (!is_signed_by(crypto, entry, signer)) return reject_forgery(signer);
    if (issuer != nullptr && !check_issuer(entry, *issuer)) return;
    if (entry.as<Checkpoint>() == nullptr) return keep(std::move(entry));
    ledger.settle();
    if (membership().deleted()) return;
    if (ledger.would_count(entry)) return keep(std::move(entry));
    ledger.ignore(entry.hash);
    result.postponed.push_back(std::move(entry));
  }

  void take_proof(Entry proof) {
    if (proof.as<Fork>()->child != child_id()) return reject_foreign();
    const Position at = proof.as<Fork>()->at;
    const PublicKey* const author = membership().author_of(at.log);
    if (author == nullptr) return result.postponed.push_back(std::move(proof));
    if (membership().is_forked_at(at)) return void(++result.known);
    if (!is_signed_by(crypto, proof, *author)) return reject_forgery(*author);
    if (membership().forks().size() >= tuning::kForksMax)
      return reject({Code::kTooLarge, "the object has too many forked logs"});
    keep(std::move(proof));
    ledger.settle();
  }

  /// Returns the authentic entries, each log in ascending order.
  std::vector<Entry> authenticate(std::vector<Entry> entries) {
    const auto place = [](const Entry& entry) {
      return std::tie(entry.as<Data>()->log, entry.as<Data>()->sequence);
    };
    if (!std::ranges::is_sorted(entries, {}, place)) std::ranges::sort(entries, {}, place);
    const std::optional<ObjectId> child = child_id();
    std::vector<Entry> authentic;
    for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
      const Data& data = *entry->as<Data>();
      const PublicKey* const author = membership().author_of(data.log);
      const Data* const next = authentic.empty() ? nullptr : authentic.back().as<Data>();
      const bool chained = next != nullptr && next->log == data.log &&
                           next->sequence == data.sequence + 1 &&
                           next->parents.front() == entry->hash;
      if (author == nullptr) {
        result.postponed.push_back(std::move(*entry));
      } else if (data.child != child) {
        reject_foreign();
      } else if (chained || ledger.has_successor(*entry) || is_signed_by(crypto, *entry, *author)) {
        authentic.push_back(std::move(*entry));
      } else {
        reject_forgery(*author);
      }
    }
    std::ranges::reverse(authentic);
    return authentic;
  }

  void look_for_fork(const Entry& entry) {
    const Position at{entry.as<Data>()->log, entry.as<Data>()->sequence};
    const Entry* const other = ledger.find(at);
    if (other != nullptr && !membership().is_forked_at(at))
      take_proof(prove_fork(crypto, entry, *other));
  }

  /// An entry may count only through one that comes later, so the passes alternate in direction.
  void take_data(std::vector<Entry> entries) {
    for (std::size_t before = 0; entries.size() != before;) {
      before = entries.size();
      for (Entry& entry : std::exchange(entries, {})) {
        if (ledger.knows(entry.hash)) {
          ++result.known;
          continue;
        }
        look_for_fork(entry);
        ledger.would_count(entry) ? keep(std::move(entry)) : entries.push_back(std::move(entry));
        ledger.settle();
      }
      std::ranges::reverse(entries);
    }
    std::ranges::move(entries, std::back_inserter(result.postponed));
  }
};

/// Puts each control entry behind those that can authorize it or make it void.
int rank_of(const Entry& entry) {
  if (entry.as<Checkpoint>() != nullptr) return 3;
  return entry.issuer() == nullptr ? 0 : entry.as<Keys>() == nullptr ? 1 : 2;
}

}  // namespace

Error quota_error(const PublicKey& founder) {
  return {Code::kTooLarge, "quota",
          "the quota of " + identity_of(founder) + " on this relay is full"};
}

Intake take_in(const ssb::Crypto& crypto, const std::string& url, Ledger& ledger,
               std::vector<Entry> entries, Allowance allowance, FunctionRef<void(Entry)> add) {
  Inspection inspection{crypto, url, ledger, allowance, add};
  inspection.result.known = std::erase_if(entries, [&](const Entry& entry) {
    return entry.is_control() ? !ledger.lacks(entry.hash) : ledger.knows(entry.hash);
  });
  std::vector<Entry> controls;
  std::vector<Entry> proofs;
  std::vector<Entry> data;
  for (Entry& entry : entries) {
    const bool is_proof = entry.as<Fork>() != nullptr;
    (is_proof ? proofs : entry.is_control() ? controls : data).push_back(std::move(entry));
  }
  std::ranges::stable_sort(controls, {}, rank_of);
  for (Entry& entry : controls) inspection.take_control(std::move(entry));
  ledger.settle();
  for (Entry& proof : proofs) inspection.take_proof(std::move(proof));
  if (!ledger.membership().deleted())
    inspection.take_data(inspection.authenticate(std::move(data)));
  return std::move(inspection.result);
}

}  // namespace syncline::peer
