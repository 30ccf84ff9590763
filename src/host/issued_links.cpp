#include "host/issued_links.hpp"

#include <algorithm>

namespace syncline::host {

void IssuedLinks::add(const access::Verified& caller, const LinkedFile& target, const Value& link) {
  Sample& sample = by_signer_[ports_.verifier.signer_of(caller.proof)];
  if (sample.last_expiry_ms <= ports_.clock.wall_ms()) {
    const auto url = link["url"].as<std::string>();
    const std::size_t begin = url.find('=') + 1;
    sample.target = target;
    sample.link = url.substr(begin, url.find('&') - begin);
  }
  sample.last_expiry_ms = std::max(sample.last_expiry_ms, link["expires_ms"].as<std::int64_t>());
}

bool IssuedLinks::any_revoked() const {
  return std::ranges::any_of(by_signer_, [this](const auto& entry) {
    const Sample& sample = entry.second;
    if (sample.last_expiry_ms <= ports_.clock.wall_ms()) return false;
    const Result<access::Verified> caller = ports_.links.verify(sample.link, sample.target);
    // The sample itself may have expired, which is checked after its signature.
    return !caller.ok() && caller.error().reason() == "invalid_link";
  });
}

}  // namespace syncline::host
