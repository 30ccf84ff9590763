// Decides which entries from other peers join an object.
//
// An entry is authentic if its signature is valid, or if its successor in the log is authentic:
// the successor's hash of it includes its signature. So a run of entries costs one verification.
#pragma once

#include <cstddef>
#include <limits>
#include <string>
#include <vector>

#include "base/function_ref.hpp"
#include "peer/object/ledger.hpp"

namespace syncline::peer {

/// The bytes that may still be stored.
struct Allowance {
  /// For data entries and new objects.
  std::size_t content = std::numeric_limits<std::size_t>::max();
  /// For the other control entries and empty data entries, which may free space or lock a member
  /// out.
  std::size_t control = std::numeric_limits<std::size_t>::max();
};

struct Intake {
  std::size_t added = 0;
  std::size_t known = 0;
  /// Entries of an unknown grant, and those that do not count now.
  std::vector<Entry> postponed;
  std::size_t rejected = 0;
  /// Why the first of these was rejected: kUnauthenticated (forged), kDenied or kTooLarge.
  std::optional<Error> error;
  bool over_quota = false;
};

/// {kTooLarge, "quota"}
Error quota_error(const PublicKey& founder);

/// Verifies `entries` of the object at `url`, in any order. Calls `add` for each one that is to be
/// kept, and for the proof of each fork that they reveal; `add` must pass it to `ledger`.
Intake take_in(const ssb::Crypto& crypto, const std::string& url, Ledger& ledger,
               std::vector<Entry> entries, Allowance allowance, FunctionRef<void(Entry)> add);

}  // namespace syncline::peer
