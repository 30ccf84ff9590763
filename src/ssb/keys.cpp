#include "ssb/keys.hpp"

#include "encoding/json.hpp"
#include "encoding/text_input.hpp"
#include "ssb/tuning.hpp"

namespace syncline::ssb {
namespace {

constexpr std::string_view kCurveSuffix = ".ed25519";

Error invalid_secret(const std::string& fault) {
  return {Code::kMalformed, "invalid secret file: " + fault};
}

/// No value in a secret file contains `#`, so one starts a comment wherever it stands.
std::string without_comments(std::string_view text) {
  std::string rest;
  bool in_comment = false;
  for (const char character : text) {
    if (character == '#') in_comment = true;
    if (character == '\n' || character == '\r') in_comment = false;
    if (!in_comment) rest.push_back(character);
  }
  return rest;
}

}  // namespace

std::string feed_id(const PublicKey& key) {
  return "@" + encoding::to_base64(key) + std::string(kCurveSuffix);
}

Result<PublicKey> parse_feed_id(std::string_view text) {
  if (const auto key = parse_base64<32>(text, "@", kCurveSuffix)) return *key;
  return Error(Code::kMalformed, "invalid feed id " + encoding::write_json_short(text) +
                                     ": expected @BASE64.ed25519");
}

std::string blob_id(const Hash& hash) { return "&" + encoding::to_base64(hash) + ".sha256"; }

Result<Hash> parse_blob_id(std::string_view text) {
  if (const auto hash = parse_base64<32>(text, "&", ".sha256")) return *hash;
  return Error(Code::kMalformed,
               "invalid blob id " + encoding::write_json_short(text) + ": expected &BASE64.sha256");
}

Result<Key> parse_network_key(std::string_view text) {
  if (text == "ssb") return kMainNetwork;
  if (const auto key = parse_base64<32>(text)) return *key;
  return Error(Code::kMalformed, "invalid network key: expected 32 bytes in base64, or \"ssb\"");
}

std::string write_secret(const KeyPair& keys) {
  std::array<std::uint8_t, 64> secret;
  std::ranges::copy(keys.public_key, std::ranges::copy(keys.seed, secret.begin()).out);
  const std::string id = feed_id(keys.public_key);
  const Value file =
      Value::object({{"curve", "ed25519"},
                     {"public", id.substr(1)},
                     {"private", encoding::to_base64(secret) + std::string(kCurveSuffix)},
                     {"id", id}});
  return "# The secret key of this peer. Anyone who reads it can act as this peer.\n"
         "# Back it up, and do not share it.\n\n" +
         encoding::write_json_pretty(file) + "\n\n# The public id is " + id + "\n";
}

Result<KeyPair> parse_secret(const Crypto& crypto, std::string_view text) {
  if (text.size() > tuning::kSecretBytesMax) return invalid_secret("it is too large to be a key");
  const Result<std::string> decoded = encoding::decode_text(text);
  if (!decoded.ok()) return invalid_secret("expected UTF-8 or UTF-16 text");
  // The parser's own message may quote the key.
  const Result<Value> file = encoding::parse_json(without_comments(*decoded));
  if (!file.ok() || !file->is_object())
    return invalid_secret("expected a JSON object and optional # comments");

  if (const Value* curve = file->find("curve"); curve != nullptr && *curve != Value("ed25519"))
    return invalid_secret("\"curve\" must be \"ed25519\"");
  const Value* secret = file->find("private");
  const auto bytes = secret != nullptr && secret->is_string()
                         ? parse_base64<64>(secret->string(), "", kCurveSuffix)
                         : std::nullopt;
  if (!bytes) return invalid_secret("\"private\" must be 64 bytes in base64, then \".ed25519\"");

  const KeyPair keys = crypto.key_pair(to_array<32>(*bytes));
  if (keys.public_key != to_array<32>(ByteView(*bytes).subspan(32)))
    return invalid_secret("\"private\" is damaged; restore the file from a backup");
  const std::string id = feed_id(keys.public_key);
  for (const auto& [name, expected] : {std::pair("public", id.substr(1)), std::pair("id", id)}) {
    if (const Value* given = file->find(name); given != nullptr && *given != Value(expected))
      return invalid_secret("\"" + std::string(name) + "\" does not belong to \"private\"");
  }
  return keys;
}

}  // namespace syncline::ssb
