// FileLinks: signs and verifies the links to single files.
//
// A link stands in for its caller's token, for reading one file until it expires. It grants
// nothing by itself: the room checks each request. See docs/internals/decisions/0112-file-links.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "access/policy.hpp"
#include "access/verifier.hpp"
#include "base/bytes.hpp"
#include "base/executor.hpp"
#include "syncline/value.hpp"

namespace syncline::host {

struct LinkedFile {
  /// The canonical URL of its object.
  std::string url;
  std::string file;
};

/// Checks the name under which a browser is to save a file. Errors: kMalformed.
Result<void> check_download_name(std::string_view name);

/// Thread: its host's executor.
class FileLinks {
 public:
  using Hmac = Bytes (*)(ByteView key, ByteView message);

  /// All must outlive it. `policy` may be null.
  FileLinks(const Clock& clock, const access::Verifier& verifier, const access::Policy* policy)
      : clock_(clock), verifier_(verifier), policy_(policy) {}

  /// Enables links, and ends those of another secret. `secret` is empty in a cluster without one.
  void configure(Bytes secret, Hmac hmac);

  /// Returns `{url, expires_ms, valid_ms}`, where `url` is a path with a query. `name` may be
  /// empty. Errors: kMalformed, also "unsupported" and "no_link_secret"; kTooLarge.
  Result<Value> sign(const access::Verified& caller, const LinkedFile& target,
                     std::string_view name) const;
  /// Returns the caller that the value of `?link=` stands for, with the grants that the policy
  /// now gives it. It is valid for reading `target` only.
  /// Errors: kUnauthenticated "invalid_link" and "link_expired".
  Result<access::Verified> verify(std::string_view link, const LinkedFile& target) const;

 private:
  /// `signer` stands for the key of the caller's token, so that removing the key ends its links.
  std::string signature(std::string_view claims, const LinkedFile& target,
                        const std::string& signer) const;

  const Clock& clock_;
  const access::Verifier& verifier_;
  const access::Policy* const policy_;
  Bytes secret_;
  Hmac hmac_ = nullptr;
};

}  // namespace syncline::host
