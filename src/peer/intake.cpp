#include "peer/intake.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "peer/tuning.hpp"

namespace syncline::peer {
namespace {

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
    const bool content = !entry.is_control() || !membership().created();
    if (entry.size > (content ? allowance.content : allowance.control))
      return reject(
          {Code::kTooLarge, "quota",
           "the quota of " + identity_of(membership().owner()) + " on this relay is full"});
    allowance.content -= std::min(allowance.content, entry.size);
    allowance.control -= std::min(allowance.control, entry.size);
    ++result.added;
    add(std::move(entry));
  }

  void take_control(Entry entry) {
    if (ledger.find(entry.hash) != nullptr) return void(++result.known);
    if (entry.url != url) return reject({Code::kDenied, "the entry belongs to another object"});
    if (!is_signed_by(crypto, entry, membership().owner()))
      return reject_forgery(membership().owner());
    if (membership().deleted() && entry.as<Checkpoint>() != nullptr) return;
    keep(std::move(entry));
  }

  void take_proof(Entry proof) {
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
      }
      std::ranges::reverse(entries);
    }
    std::ranges::move(entries, std::back_inserter(result.postponed));
  }
};

}  // namespace

Intake take_in(const ssb::Crypto& crypto, const std::string& url, Ledger& ledger,
               std::vector<Entry> entries, Allowance allowance, FunctionRef<void(Entry)> add) {
  Inspection inspection{crypto, url, ledger, allowance, add};
  inspection.result.known =
      std::erase_if(entries, [&](const Entry& entry) { return ledger.knows(entry.hash); });
  std::vector<Entry> controls;
  std::vector<Entry> proofs;
  std::vector<Entry> data;
  for (Entry& entry : entries) {
    const bool is_proof = entry.as<Fork>() != nullptr;
    (is_proof ? proofs : entry.is_control() ? controls : data).push_back(std::move(entry));
  }
  for (Entry& entry : controls) inspection.take_control(std::move(entry));
  ledger.settle();
  for (Entry& proof : proofs) inspection.take_proof(std::move(proof));
  if (!ledger.membership().deleted())
    inspection.take_data(inspection.authenticate(std::move(data)));
  return std::move(inspection.result);
}

}  // namespace syncline::peer
