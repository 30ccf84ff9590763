// The limits of tokens and their keys, and of TLS.
#pragma once

#include <chrono>
#include <cstddef>

namespace syncline::adapters::tuning {

/// Keys in one file. Past it: the file is refused.
inline constexpr std::size_t kKeysMax = 100;
/// What RFC 7518 asks for: shorter ones can be guessed from any token. Less: the key is refused.
inline constexpr std::size_t kSecretBytesMin = 32;
inline constexpr int kRsaBitsMin = 2048;

/// A `kid` is a hash or a UUID. Past it: the provider is not asked for the key.
inline constexpr std::size_t kKeyIdBytesMax = 512;
/// Bounds of a JWKS response's max-age, and the value without one. The upper bound limits how long
/// a withdrawn key stays in use. Past them: the keys are fetched again.
inline constexpr std::chrono::seconds kKeysFreshMin{15};
inline constexpr std::chrono::hours kKeysFreshMax{1};
inline constexpr std::chrono::minutes kKeysFreshDefault{5};
/// The least time between a fetch and the next one for an unknown key; also the first retry.
inline constexpr std::chrono::seconds kFetchSpacing{1};
/// The pause after a failed fetch doubles up to this.
inline constexpr std::chrono::seconds kFetchRetryMax{60};
/// Fetches for unknown keys that find none of them: so many in a row, then one per kFetchRefill. A
/// key that was not found is not asked for again in that time either.
inline constexpr int kFetchBurst = 3;
inline constexpr std::chrono::seconds kFetchRefill{10};
/// How long a client waits for a fetch to start, and to end. Together they stay below the 10 s that
/// clients wait for a handshake. Past them: the token is verified with the keys at hand.
inline constexpr std::chrono::seconds kFetchWaitMax{3};
inline constexpr std::chrono::seconds kFetchTimeout{5};
/// Clients that wait for one fetch. Past it: the same.
inline constexpr std::size_t kKeyWaitersMax = 50'000;

/// Encrypted bytes that may wait for one socket, so that a large message is not copied for every
/// receiver at once. Past it: encryption pauses until they have left.
inline constexpr std::size_t kEncryptedBytesMax = std::size_t{256} << 10;
/// The size of an empty TLS buffer that a connection keeps. Past it: freed.
inline constexpr std::size_t kIdleBufferBytesMax = 2048;

}  // namespace syncline::adapters::tuning
