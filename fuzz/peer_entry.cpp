// Fuzzes packed entries. They are decoded, and then added to a ledger as if they were authentic,
// since a member can sign anything. The ledger must reach the same state in both directions.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "adapters/sodium/sodium_crypto.hpp"
#include "base/check.hpp"
#include "peer/object/intake.hpp"

namespace {

using namespace syncline;

/// An entry whose URL is a prefix of this one counts as inherited from a household.
std::string url_of(const peer::PublicKey& owner) {
  return peer::resolve_self("peer://self/a/b", owner);
}

std::vector<peer::Hash> apply_entries(const peer::PublicKey& owner,
                                      const std::vector<peer::Entry>& entries) {
  peer::Ledger ledger(owner, std::nullopt, url_of(owner));
  ledger.add_key(1);
  for (const peer::Entry& entry : entries) {
    ledger.settle();
    if (!ledger.knows(entry.hash)) ledger.add(entry);
  }
  ledger.settle();
  ledger.take_applied();
  ledger.take_log_changes();
  SYNCLINE_CHECK(std::ranges::is_sorted(ledger.summarize(0).covered), "an invalid checkpoint");
  std::vector<peer::Hash> applied;
  for (const peer::Entry* entry : ledger.applied()) applied.push_back(entry->hash);
  return applied;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto crypto = adapters::make_sodium_crypto();
  static const peer::PublicKey owner = crypto->key_pair({1}).public_key;
  Result<std::vector<peer::Entry>> entries = peer::unpack_entries(*crypto, {data, size});
  if (!entries.ok()) return 0;

  peer::Ledger verified(owner);
  const peer::Intake intake =
      take_in(*crypto, peer::resolve_self("peer://self/a", owner), verified, *entries, {},
              [&](peer::Entry entry) { verified.add(std::move(entry)); });
  SYNCLINE_CHECK(intake.rejected <= 2 * entries->size(), "more rejections than entries and proofs");

  const std::vector<peer::Hash> forward = apply_entries(owner, *entries);
  std::ranges::reverse(*entries);
  // An honest checkpoint covers all that the checkpoints behind it cover; a fuzzed one may not. One
  // that passes entries or loses its force drops them, and peers then fetch them again.
  std::size_t checkpoints = 0;
  for (const peer::Entry& entry : *entries)
    if (const auto* checkpoint = entry.as<peer::Checkpoint>())
      checkpoints += checkpoint->heads.empty() && entry.issuer() == nullptr ? 1U : 2U;
  const bool comparable = checkpoints <= 1;
  SYNCLINE_CHECK(apply_entries(owner, *entries) == forward || !comparable, "the order matters");
  return 0;
}
