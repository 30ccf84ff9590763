// Recovery codes: the secret of a founder that is no device, in a form that people can copy.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "ssb/crypto.hpp"

namespace syncline::peer {

/// Returns eight groups of four letters and digits: 136 random bits and a checksum.
std::string draw_recovery_code(ssb::Crypto& crypto);
/// Returns the founder's keys. Only its letters and digits matter, in either case. Error:
/// kMalformed "recovery_code", which does not quote `code`.
Result<ssb::KeyPair> keys_of_recovery_code(const ssb::Crypto& crypto, std::string_view code);

}  // namespace syncline::peer
