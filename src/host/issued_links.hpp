// IssuedLinks: tells whether a change of secret or keys has ended links that one session received.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "host/file_links.hpp"
#include "host/session.hpp"

namespace syncline::host {

/// Thread: the session's executor.
class IssuedLinks {
 public:
  /// `ports` must outlive it.
  explicit IssuedLinks(const SessionPorts& ports) : ports_(ports) {}

  /// `link` is what FileLinks::sign() returned for `caller` and `target`.
  void add(const access::Verified& caller, const LinkedFile& target, const Value& link);
  /// Whether a link has become invalid before its expiry.
  bool any_revoked() const;

 private:
  /// The links under one token key end together, so the first stands for all.
  struct Sample {
    LinkedFile target;
    /// The value of `?link=`.
    std::string link;
    std::int64_t last_expiry_ms = 0;
  };

  const SessionPorts& ports_;
  std::map<std::string, Sample> by_signer_;
};

}  // namespace syncline::host
