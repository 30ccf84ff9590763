// Logins: verifies the credentials that clients present, and keeps an operator informed of them.
#pragma once

#include <cstdint>

#include "access/verifier.hpp"
#include "base/log_throttle.hpp"

namespace syncline::host {

/// Thread: its executor.
class Logins {
 public:
  /// The references must outlive it.
  Logins(Executor& executor, const access::Verifier& verifier)
      : verifier_(verifier), log_(executor, "auth") {}

  /// As Verifier::verify(). Counts a rejection, and warns of a token that never expires.
  Result<access::Verified> verify(const access::Claim& claim);
  std::uint64_t rejected() const { return rejected_; }

 private:
  const access::Verifier& verifier_;
  log::Throttle log_;
  std::uint64_t rejected_ = 0;
};

}  // namespace syncline::host
