// Classic Scuttlebutt messages: signing, validation and ids.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/result.hpp"
#include "ssb/crypto.hpp"
#include "ssb/logs.hpp"
#include "syncline/value.hpp"

namespace syncline::ssb {

/// The last message of a feed. The default stands for an empty feed.
struct FeedTip {
  Sequence sequence = 0;
  std::string id;
};

struct Message {
  PublicKey author{};
  Sequence sequence = 0;
  std::string id;  ///< `%BASE64.sha256`
  /// {previous, sequence, author, timestamp, hash, content, signature}
  Value value;

  const Value& content() const { return *value.find("content"); }
};

/// Signs the message that follows `tip`. `content` is an object whose `type` has 3 to 52
/// characters, without lone surrogates or `__proto__` keys. Errors: kMalformed; kTooLarge if the
/// message, as indented JSON, exceeds 8,192 UTF-16 code units. About 5,700 bytes fit into one
/// base64 string.
Result<Message> sign_message(const Crypto& crypto, const KeyPair& author, const FeedTip& tip,
                             std::int64_t timestamp_ms, Value content);

/// Checks that `value` is a correctly signed message that follows `tip`. Some private networks sign
/// an HMAC of the message under `hmac_key`. Errors: kMalformed, kTooLarge, kConflict (it does not
/// follow `tip`), kUnauthenticated (wrong signature).
Result<Message> verify_message(const Crypto& crypto, Value value, const FeedTip& tip,
                               const std::optional<Key>& hmac_key = std::nullopt);

/// Reads a message that was verified before it was stored. Checks only its form. Errors:
/// kMalformed, kTooLarge.
Result<Message> restore_message(const Crypto& crypto, std::string_view json);

}  // namespace syncline::ssb
