// ssb::Crypto, implemented with libsodium.
#pragma once

#include <memory>

#include "base/executor.hpp"
#include "ssb/crypto.hpp"

namespace syncline::adapters {

/// Draws its random bytes from the operating system.
std::unique_ptr<ssb::Crypto> make_sodium_crypto();

/// Draws its random bytes from `random`, which must outlive it, so a simulation can be repeated.
/// Keys made from a seeded source are not secret.
std::unique_ptr<ssb::Crypto> make_sodium_crypto(Random& random);

}  // namespace syncline::adapters
