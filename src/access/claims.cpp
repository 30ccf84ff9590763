#include "access/claims.hpp"

#include <algorithm>
#include <cmath>

#include "access/tuning.hpp"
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
  if (date->kind() == Value::Kind::kBigInt)
    return static_cast<std::int64_t>(date->bigint().value < 0 ? -kSecondsMax : kSecondsMax) * 1000;
  if (!date->is_number()) return wrong(std::string("has a \"") + name + "\" that is not a number");
  return static_cast<std::int64_t>(
      std::floor(std::clamp(date->number(), -kSecondsMax, kSecondsMax) * 1000));
}

void add_words(std::string_view text, std::vector<std::string>& words) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(" ,"), text.size());
    if (end > 0) words.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

Result<void> add_groups_and_roles(const Value& holder, Token& token) {
  const Value* const groups = holder.find("groups");
  if (groups != nullptr && !add_names(*groups, Names::kGroups, token.groups))
    return wrong("has \"groups\" that are not strings");
  const Value* const roles = holder.find("roles");
  if (roles != nullptr && !add_names(*roles, Names::kRoles, token.roles))
    return wrong("has \"roles\" that are not strings");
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

}  // namespace

Value payload_of(std::string_view token) {
  const std::size_t begin = token.find('.') + 1;
  const std::size_t end = token.find('.', begin);
  if (begin == 0 || end == std::string_view::npos) return {};
  const Result<Bytes> bytes = encoding::from_base64url(token.substr(begin, end - begin));
  if (!bytes.ok()) return {};
  Result<Value> payload = encoding::parse_json(text_of(*bytes), encoding::LargeNumbers::kBigInt);
  return payload.ok() ? *std::move(payload) : Value();
}

bool add_names(const Value& claim, Names kind, std::vector<std::string>& names) {
  if (claim.is_string()) {
    kind == Names::kRoles ? add_words(claim.string(), names) : names.push_back(claim.string());
    return true;
  }
  if (claim.is_object()) {
    for (const auto& [key, value] : claim.members())
      if (value.is_object() || value == Value(true)) names.push_back(key);
    return true;
  }
  if (!claim.is_array()) return claim.is_null();
  bool complete = true;
  for (const Value& item : claim.items()) {
    const Value* text = item.is_object() ? item.find("value") : &item;
    if (text == nullptr) text = item.find("name");
    if (text != nullptr && text->is_string())
      names.push_back(text->string());
    else
      complete = false;
  }
  return complete;
}

Result<std::int64_t> read_lifetime(const Value& payload, std::int64_t now_ms) {
  if (!payload.is_object()) return wrong("has a payload that is not a JSON object");
  SYNCLINE_TRY_ASSIGN(begins, read_date(payload, "nbf", now_ms));
  if (now_ms + kClockSkewMs < begins) return wrong("is not valid yet");
  if (payload.find("exp") == nullptr) return wrong("has no expiry (\"exp\")");
  SYNCLINE_TRY_ASSIGN(ends, read_date(payload, "exp", 0));
  if (now_ms >= ends) return wrong("has expired");
  if (ends > kPlausibleExpiryMs)
    return wrong("has an expiry (\"exp\") in milliseconds, not in seconds");
  return ends;
}

Result<void> limit_lifetime(const Value& payload, std::int64_t now_ms, std::int64_t max_age_ms,
                            Verified& who) {
  const std::int64_t latest_start = now_ms + kClockSkewMs;
  SYNCLINE_TRY_ASSIGN(issued, read_date(payload, "iat", latest_start + 1));
  if (issued > latest_start) {
    if (who.until_ms <= latest_start + max_age_ms) return {};
    return wrong("lasts longer than auth.max_token_age, and has no valid \"iat\"");
  }
  who.until_ms = std::min(who.until_ms, issued + max_age_ms);
  if (now_ms >= who.until_ms) return wrong("has expired: it is older than auth.max_token_age");
  return {};
}

const Value* find_claim(const Value& parent, std::string_view path) {
  if (const Value* const whole = parent.find(path)) return whole;
  for (std::size_t dot = path.rfind('.'); dot != 0 && dot != path.npos;
       dot = path.rfind('.', dot - 1)) {
    const Value* const child = parent.find(path.substr(0, dot));
    const Value* const found = child ? find_claim(*child, path.substr(dot + 1)) : nullptr;
    if (found != nullptr) return found;
  }
  return nullptr;
}

std::optional<std::string> text_of_claim(const Value& claim) {
  if (claim.is_string()) return claim.string();
  // Beyond this, the digits of a double may not be those that the issuer wrote.
  constexpr double kExactMax = 9007199254740992.0;
  const bool whole = claim.is_number() && claim.number() == std::floor(claim.number()) &&
                     std::abs(claim.number()) <= kExactMax;
  if (whole || claim.kind() == Value::Kind::kBigInt) return encoding::write_json(claim);
  return std::nullopt;
}

Result<void> add_syncline_claim(const Value& payload, Token& token) {
  const Value* const own = payload.find("syncline");
  if (own == nullptr) return {};
  if (!own->is_object()) return wrong("has a \"syncline\" claim that is not an object");
  SYNCLINE_TRY(add_grants(*own, token.grants));
  return add_groups_and_roles(*own, token);
}

Result<Verified> read_claims(const Value& payload, std::int64_t now_ms) {
  SYNCLINE_TRY_ASSIGN(until_ms, read_lifetime(payload, now_ms));
  Verified out;
  out.until_ms = until_ms;

  const Value* const bearer = payload.find("sub");
  if (bearer == nullptr || !bearer->is_string()) return wrong("has no subject (\"sub\")");
  const Result<std::string> identity = bus::identity_url(bearer->string());
  if (!identity.ok()) return wrong("has an invalid subject: " + identity.error().message());
  out.identity = *identity;

  Token token;
  SYNCLINE_TRY(add_groups_and_roles(payload, token));
  SYNCLINE_TRY(add_syncline_claim(payload, token));
  out.token = std::make_shared<const Token>(std::move(token));
  return out;
}

Value write_grants(const std::vector<Grant>& grants) {
  Value::Array out;
  for (const Grant& grant : grants)
    out.push_back(Value::object({{"object", grant.object}, {"role", name(grant.role)}}));
  return Value(std::move(out));
}

std::vector<Grant> read_grants(const Value& holder) {
  std::vector<Grant> grants;
  if (!add_grants(holder, grants).ok()) return {};
  return grants;
}

Value write_claims(const Verified& who, std::int64_t now_ms) {
  Value grants = write_grants(who.token->grants);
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
  return own != nullptr ? read_grants(*own) : std::vector<Grant>();
}

bool has_issuer(std::string_view token) { return payload_of(token).find("iss") != nullptr; }

bool has_expired(std::string_view token, std::int64_t now_ms) {
  const Result<std::int64_t> ends = read_date(payload_of(token), "exp", Verified().until_ms);
  return ends.ok() && now_ms >= *ends;
}

bool has_foreign_subject(std::string_view token) {
  const Value payload = payload_of(token);
  const Value* const subject = payload.find("sub");
  // A provider's token may name its user in another claim.
  if (subject == nullptr) return payload.is_object();
  return !subject->is_string() || !bus::identity_url(subject->string()).ok();
}

}  // namespace syncline::access
