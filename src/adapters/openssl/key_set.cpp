#include "adapters/openssl/key_set.hpp"

#include <algorithm>
#include <optional>

#include "adapters/openssl/pem.hpp"
#include "adapters/openssl/tuning.hpp"
#include "base/ascii.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"
#include "encoding/text_input.hpp"
#include "transport/tuning.hpp"

namespace syncline::adapters {
namespace {

Error refused(const std::string& why) { return {Code::kUnauthenticated, why}; }

/// A part of a token that is a JSON object.
Result<Value> read_part(std::string_view part) {
  SYNCLINE_TRY_ASSIGN(bytes, encoding::from_base64url(part));
  // A numeric subject may have more digits than a double holds.
  SYNCLINE_TRY_ASSIGN(value, encoding::parse_json(text_of(bytes), encoding::LargeNumbers::kBigInt));
  if (!value.is_object())
    return Error(Code::kMalformed, "expected a JWK or a JWK set (a JSON object)");
  return std::move(value);
}

std::string id_in(const Value& holder) {
  const Value* const id = holder.find("kid");
  return id != nullptr && id->is_string() ? id->string() : std::string();
}

Result<const Algorithm*> algorithm_in(const Value& header) {
  const Value* const name = header.find("alg");
  if (name == nullptr) return refused("the token has no algorithm (\"alg\")");
  if (const Algorithm* const known = name->is_string() ? find_algorithm(name->string()) : nullptr)
    return known;
  return refused("the token has the unsupported algorithm " + encoding::write_json_short(*name) +
                 ": expected " + std::string(kAlgorithmNames));
}

/// A provider signs these with the same keys, issuer and audience as its ID tokens (OpenID Connect
/// Back-Channel Logout 1.0, section 2.4).
bool is_logout_token(const Value& header, const Value& payload) {
  const Value* const type = header.find("typ");
  const Value* const events = payload.find("events");
  return (type != nullptr && type->is_string() &&
          to_lower(type->string()).ends_with("logout+jwt")) ||
         (events != nullptr &&
          events->find("http://schemas.openid.net/event/backchannel-logout") != nullptr);
}

bool is_certificate_map(const Value& value) {
  return value.is_object() && !value.members().empty() &&
         std::ranges::all_of(value.members(), [](const Value::Member& member) {
           return member.second.is_string() && member.second.string().starts_with("-----BEGIN ");
         });
}

Result<Key> read_named_pem(const std::string& id, std::string_view pem) {
  SYNCLINE_TRY_ASSIGN(blocks, read_pem(pem));
  return Key::parse_pem(blocks.front(), id);
}

Result<Key> read_jwk(const Value& jwk, KeySet::Secrets secrets) {
  SYNCLINE_TRY_ASSIGN(key, Key::parse(jwk));
  if (key.is_secret() && secrets == KeySet::Secrets::kSkipped)
    return Error(Code::kMalformed, "a shared secret must not be published");
  return std::move(key);
}

}  // namespace

Error no_matching_key() { return refused("the token's signature matches none of this hub's keys"); }

Result<KeySet> KeySet::parse(const Value& value, Secrets secrets) {
  KeySet out;
  const Value* const keys = value.find("keys");
  if (is_certificate_map(value) && value.members().size() <= tuning::kKeysMax) {
    for (const auto& [id, pem] : value.members())
      out.add_or_skip(read_named_pem(id, pem.string()), id);
  } else if (keys == nullptr) {
    SYNCLINE_TRY_ASSIGN(key, read_jwk(value, secrets));
    out.add(std::move(key));
  } else if (keys->is_array() && keys->items().size() <= tuning::kKeysMax) {
    for (const Value& jwk : keys->items()) out.add_or_skip(read_jwk(jwk, secrets), id_in(jwk));
  } else {
    return Error(Code::kMalformed, "\"keys\" must be a list of at most " +
                                       std::to_string(tuning::kKeysMax) + " keys");
  }
  return std::move(out).require_keys();
}

Result<KeySet> KeySet::parse_file(std::string_view content) {
  SYNCLINE_TRY_ASSIGN(text, encoding::decode_text(content));
  const std::size_t pem = text.find("-----BEGIN ");
  if (pem == text.npos || text.find('{') < pem) {
    SYNCLINE_TRY_ASSIGN(json, encoding::parse_json(text));
    return parse(json);
  }
  SYNCLINE_TRY_ASSIGN(blocks, read_pem(text));
  KeySet out;
  for (const PemBlock& block : blocks)
    if (block.label != "EC PARAMETERS") out.add_or_skip(Key::parse_pem(block, ""), "");
  return std::move(out).require_keys();
}

void KeySet::add_or_skip(Result<Key> key, const std::string& id) {
  if (key.ok()) return add(*std::move(key));
  const std::string label = id.empty() ? std::to_string(keys_.size() + skipped_.size() + 1)
                                       : encoding::write_json(id.substr(0, tuning::kKeyIdBytesMax));
  skipped_.push_back("skipped key " + label + ": " + key.error().message());
}

Result<KeySet> KeySet::require_keys() && {
  if (!empty()) return std::move(*this);
  std::string causes;
  for (const std::string& line : skipped_) causes += (causes.empty() ? "" : "; ") + line;
  return Error(Code::kMalformed,
               "no usable key: " + (causes.empty() ? "the set is empty" : causes));
}

bool KeySet::has_id(std::string_view id) const {
  return !id.empty() && std::ranges::find(keys_, id, &Key::id) != keys_.end();
}

bool KeySet::includes(const KeySet& other) const {
  return std::ranges::all_of(
      other.keys_, [this](const Key& key) { return std::ranges::find(keys_, key) != keys_.end(); });
}

Result<Value> KeySet::read(std::string_view token) const {
  if (token.empty()) return refused("this hub requires a token");
  if (token.size() > transport::tuning::kTokenBytesMax)
    return refused("the token is too long: it has " + std::to_string(token.size()) +
                   " bytes, and the limit is " + std::to_string(transport::tuning::kTokenBytesMax) +
                   "; give it fewer claims");
  Error malformed = refused("the token is not a JSON Web Token");
  const std::size_t first = token.find('.');
  const std::size_t second = token.find('.', first + 1);
  if (first == std::string_view::npos || second == std::string_view::npos) return malformed;
  const Result<Value> header = read_part(token.substr(0, first));
  const Result<Bytes> signature = encoding::from_base64url(token.substr(second + 1));
  if (!header.ok() || !signature.ok()) return malformed;
  // Extensions that have to be understood: none is.
  if (header->find("crit") != nullptr)
    return refused("the token has an unsupported \"crit\" header");

  SYNCLINE_TRY_ASSIGN(algorithm, algorithm_in(*header));
  const Value* const id = header->find("kid");
  const std::string_view signed_text = token.substr(0, second);
  const bool valid = std::ranges::any_of(keys_, [&](const Key& key) {
    return (id == nullptr || key.id().empty() || *id == Value(key.id())) &&
           key.verify(*algorithm, signed_text, *signature);
  });
  if (!valid) return no_matching_key();
  Result<Value> payload = read_part(token.substr(first + 1, second - first - 1));
  if (!payload.ok()) return malformed;
  if (is_logout_token(*header, *payload))
    return refused("the token is a logout token: send an access token or an ID token");
  return payload;
}

Result<std::string> KeySet::sign(const Value& payload) const {
  Error why(Code::kDenied, "no signing key");
  for (const Key& key : keys_) {
    Value header = Value::object({{"alg", key.algorithm()}, {"typ", "JWT"}});
    if (!key.id().empty()) header.set("kid", key.id());
    const std::string text = encoding::to_base64url(view_of(encoding::write_json(header))) + "." +
                             encoding::to_base64url(view_of(encoding::write_json(payload)));
    const Result<Bytes> signature = key.sign(text);
    if (signature.ok()) return text + "." + encoding::to_base64url(*signature);
    why = signature.error();
  }
  return why;
}

std::optional<std::string> public_key_id(std::string_view token) {
  if (token.empty() || token.size() > transport::tuning::kTokenBytesMax) return std::nullopt;
  const Result<Value> header = read_part(token.substr(0, token.find('.')));
  if (!header.ok()) return std::nullopt;
  const Result<const Algorithm*> algorithm = algorithm_in(*header);
  if (!algorithm.ok() || (*algorithm)->key_type == KeyType::kSecret) return std::nullopt;
  return id_in(*header);
}

}  // namespace syncline::adapters
