#include "adapters/openssl/key_set.hpp"

#include <algorithm>
#include <optional>

#include "adapters/openssl/tuning.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::adapters {
namespace {

Error refused(const std::string& why) { return {Code::kUnauthenticated, why}; }

/// A part of a token that is a JSON object.
Result<Value> read_part(std::string_view part) {
  SYNCLINE_TRY_ASSIGN(bytes, encoding::from_base64url(part));
  SYNCLINE_TRY_ASSIGN(value, encoding::parse_json(text_of(bytes)));
  if (!value.is_object())
    return Error(Code::kMalformed, "expected a JWK or a JWK set (a JSON object)");
  return std::move(value);
}

}  // namespace

Result<KeySet> KeySet::parse(const Value& value) {
  const Value* const keys = value.find("keys");
  if (keys == nullptr) {
    SYNCLINE_TRY_ASSIGN(key, Key::parse(value));
    KeySet out;
    out.keys_.push_back(std::move(key));
    return out;
  }
  if (!keys->is_array() || keys->items().size() > tuning::kKeysMax)
    return Error(Code::kMalformed, "\"keys\" must be a list of at most " +
                                       std::to_string(tuning::kKeysMax) + " keys");
  KeySet out;
  std::string why = "the set is empty";
  for (const Value& one : keys->items()) {
    if (Result<Key> key = Key::parse(one); key.ok()) {
      out.keys_.push_back(std::move(*key));
    } else {
      why = key.error().message();
    }
  }
  if (out.keys_.empty()) return Error(Code::kMalformed, "no usable key: " + why);
  return out;
}

Result<Value> KeySet::read(std::string_view token) const {
  if (token.empty()) return refused("this hub requires a token");
  const Error malformed = refused("the token is not a JSON Web Token");
  if (token.size() > tuning::kTokenBytesMax) return malformed;
  const std::size_t first = token.find('.');
  const std::size_t second = token.find('.', first + 1);
  if (first == std::string_view::npos || second == std::string_view::npos) return malformed;
  const Result<Value> header = read_part(token.substr(0, first));
  const Result<Bytes> signature = encoding::from_base64url(token.substr(second + 1));
  if (!header.ok() || !signature.ok()) return malformed;
  // Extensions that have to be understood: none is.
  if (header->find("crit") != nullptr)
    return refused("the token has an unsupported \"crit\" header");

  const Value* const algorithm = header->find("alg");
  const Value* const id = header->find("kid");
  const std::string_view signed_text = token.substr(0, second);
  const bool valid = std::ranges::any_of(keys_, [&](const Key& key) {
    return algorithm != nullptr && *algorithm == Value(key.algorithm()) &&
           (id == nullptr || *id == Value(key.id())) && key.verify(signed_text, *signature);
  });
  if (!valid) return refused("the token's signature matches none of this hub's keys");
  Result<Value> payload = read_part(token.substr(first + 1, second - first - 1));
  return payload.ok() ? payload : Result<Value>(malformed);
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

}  // namespace syncline::adapters
