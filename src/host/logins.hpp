// Logins: verifies the credentials that clients present, and counts the rejected ones.
#pragma once

#include <cstdint>

#include "access/verifier.hpp"

namespace syncline::host {

/// Thread: its host's executor.
class Logins {
 public:
  /// `verifier` must outlive it.
  explicit Logins(const access::Verifier& verifier) : verifier_(verifier) {}

  /// As Verifier::verify().
  Result<access::Verified> verify(const access::Claim& claim) {
    Result<access::Verified> who = verifier_.verify(claim);
    if (!who.ok()) ++rejected_;
    return who;
  }
  std::uint64_t rejected() const { return rejected_; }

 private:
  const access::Verifier& verifier_;
  std::uint64_t rejected_ = 0;
};

}  // namespace syncline::host
