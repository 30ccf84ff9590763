#include "access/claims.hpp"

#include <algorithm>
#include <cmath>

#include "bus/address.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::access {
namespace {

/// Seconds of a date that milliseconds still hold, far beyond any real one.
constexpr double kSecondsMax = 1e15;

Error wrong(const std::string& why) { return {Code::kUnauthenticated, "the token " + why}; }

/// A date in seconds since 1970 (RFC 7519's NumericDate), in milliseconds.
Result<std::int64_t> read_date(const Value& payload, const char* name, std::int64_t absent) {
  const Value* const date = payload.find(name);
  if (date == nullptr) return absent;
  if (!date->is_number()) return wrong(std::string("has a \"") + name + "\" that is not a number");
  return static_cast<std::int64_t>(
      std::floor(std::clamp(date->number(), -kSecondsMax, kSecondsMax) * 1000));
}

Result<void> add_names(const Value& of, const char* name, std::vector<std::string>& to) {
  const Value* const names = of.find(name);
  if (names == nullptr) return {};
  const auto bad = [&] { return wrong(std::string("has \"") + name + "\" that are not strings"); };
  if (!names->is_array()) return bad();
  for (const Value& one : names->items()) {
    if (!one.is_string()) return bad();
    to.push_back(one.string());
  }
  return {};
}

Result<void> add_grants(const Value& of, std::vector<Grant>& to) {
  const Value* const grants = of.find("grants");
  if (grants == nullptr) return {};
  const auto bad = [] {
    return wrong(
        R"(has an invalid grant: expected {"object": GLOB, "role": "reader", "writer", "owner" or "admin"})");
  };
  if (!grants->is_array()) return bad();
  for (const Value& one : grants->items()) {
    const Value* const object = one.is_object() ? one.find("object") : nullptr;
    const Value* const role = one.is_object() ? one.find("role") : nullptr;
    if (object == nullptr || !object->is_string() || object->string().empty()) return bad();
    if (role == nullptr || !role->is_string()) return bad();
    const auto known = role_from(role->string());
    if (!known) return bad();
    Result<std::string> glob = bus::url_glob(object->string());
    if (!glob.ok()) return wrong("has a grant with an invalid glob: " + glob.error().message());
    to.push_back({*std::move(glob), *known});
  }
  return {};
}

/// Unchecked; null where there is none.
Value payload_of(std::string_view token) {
  const std::size_t begin = token.find('.') + 1;
  const std::size_t end = token.find('.', begin);
  if (begin == 0 || end == std::string_view::npos) return {};
  const Result<Bytes> bytes = encoding::from_base64url(token.substr(begin, end - begin));
  if (!bytes.ok()) return {};
  Result<Value> payload = encoding::parse_json(text_of(*bytes));
  return payload.ok() ? *std::move(payload) : Value();
}

}  // namespace

Result<Verified> read_claims(const Value& payload, std::int64_t now_ms) {
  if (!payload.is_object()) return wrong("has a payload that is not a JSON object");
  SYNCLINE_TRY_ASSIGN(begins, read_date(payload, "nbf", now_ms));
  if (now_ms < begins) return wrong("is not valid yet");
  Verified out;
  SYNCLINE_TRY_ASSIGN(ends, read_date(payload, "exp", out.until_ms));
  if (now_ms >= ends) return wrong("has expired");
  out.until_ms = ends;

  const Value* const bearer = payload.find("sub");
  if (bearer == nullptr || !bearer->is_string()) return wrong("has no subject (\"sub\")");
  const Result<std::string> identity = bus::identity_url(bearer->string());
  if (!identity.ok()) return wrong("has an invalid subject: " + identity.error().message());
  out.identity = *identity;

  Token token;
  SYNCLINE_TRY(add_names(payload, "groups", token.groups));
  SYNCLINE_TRY(add_names(payload, "roles", token.roles));
  if (const Value* const own = payload.find("syncline"); own != nullptr) {
    if (!own->is_object()) return wrong("has a \"syncline\" claim that is not an object");
    SYNCLINE_TRY(add_grants(*own, token.grants));
    SYNCLINE_TRY(add_names(*own, "groups", token.groups));
    SYNCLINE_TRY(add_names(*own, "roles", token.roles));
  }
  out.token = std::make_shared<const Token>(std::move(token));
  return out;
}

Value write_claims(const Verified& who, std::int64_t now_ms) {
  Value::Array grants;
  for (const Grant& grant : who.token->grants)
    grants.push_back(Value::object({{"object", grant.object}, {"role", name(grant.role)}}));
  return Value::object({{"sub", who.identity},
                        {"iat", now_ms / 1000},
                        {"exp", who.until_ms / 1000},
                        {"syncline", Value::object({{"grants", std::move(grants)}})}});
}

std::string bearer_of(std::string_view token) {
  const Value payload = payload_of(token);
  const Value* const bearer = payload.find("sub");
  return bearer != nullptr && bearer->is_string() ? bearer->string() : std::string();
}

std::vector<Grant> grants_of(std::string_view token) {
  const Value payload = payload_of(token);
  const Value* const own = payload.find("syncline");
  std::vector<Grant> grants;
  if (own == nullptr || !add_grants(*own, grants).ok()) return {};
  return grants;
}

}  // namespace syncline::access
