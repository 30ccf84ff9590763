#include "peer/recovery/recovery_code.hpp"

#include <algorithm>

#include "base/ascii.hpp"
#include "peer/names.hpp"

namespace syncline::peer {
namespace {

constexpr std::size_t kCodeSecretBytes = 17;
constexpr std::size_t kCodeCheckBytes = 3;
constexpr std::size_t kCodeGroupLetters = 4;

Hash hash_of_code(const ssb::Crypto& crypto, std::string_view purpose, ByteView secret) {
  return crypto.blake2b(view_of(std::string(purpose).append(text_of(secret))));
}

Bytes with_checksum(const ssb::Crypto& crypto, ByteView secret) {
  const Hash check = hash_of_code(crypto, "syncline code check\n", secret);
  Bytes bytes(secret.begin(), secret.end());
  bytes.insert(bytes.end(), check.begin(), check.begin() + kCodeCheckBytes);
  return bytes;
}

}  // namespace

std::string draw_recovery_code(ssb::Crypto& crypto) {
  const auto secret = crypto.random<std::array<std::uint8_t, kCodeSecretBytes>>();
  const std::string letters = to_base32(with_checksum(crypto, secret));
  std::string code;
  for (std::size_t at = 0; at < letters.size(); at += kCodeGroupLetters)
    code.append(at > 0 ? "-" : "").append(letters, at, kCodeGroupLetters);
  return code;
}

Result<ssb::KeyPair> keys_of_recovery_code(const ssb::Crypto& crypto, std::string_view code) {
  std::string letters = to_lower(code);
  std::erase_if(letters, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); });
  // Base32 has no 0 and no 8, so they are misread letters.
  std::ranges::replace(letters, '0', 'o');
  std::ranges::replace(letters, '8', 'b');
  const Bytes bytes = from_base32(letters).value_or(Bytes());
  const ByteView secret = ByteView(bytes).first(std::min(bytes.size(), kCodeSecretBytes));
  if (secret.size() < kCodeSecretBytes || bytes != with_checksum(crypto, secret))
    return Error(Code::kMalformed, "recovery_code",
                 "invalid recovery code: expected the eight groups of four characters that `found` "
                 "has returned; check for typos");
  return crypto.key_pair(hash_of_code(crypto, "syncline founder\n", secret));
}

}  // namespace syncline::peer
