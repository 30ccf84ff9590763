#include "access/login.hpp"

#include <algorithm>
#include <utility>

#include "access/claims.hpp"
#include "base/ascii.hpp"
#include "base/glob.hpp"
#include "base/url_text.hpp"
#include "bus/address.hpp"
#include "encoding/base64.hpp"
#include "encoding/fields.hpp"
#include "encoding/json.hpp"

namespace syncline::access {
namespace {

/// Starts the name of a subject that cannot be written as a path.
constexpr std::string_view kEscapedSubject = "~~";

using encoding::invalid_field;

Result<std::string> parse_domain(const Value& value) {
  if (value.is_string() && value.string().find('/') == std::string::npos &&
      bus::identity_url("hyperty://" + value.string() + "/name").ok())
    return to_lower(value.string());
  return invalid_field("auth.domain", value, "a host name, such as \"example.org\"");
}

Result<Who> parse_grantee(const std::string& text, const std::string& where) {
  const Result<std::vector<Who>> parsed = parse_who(text, where);
  if (parsed.ok()) {
    const Who& who = parsed->front();
    const bool is_identity = who.text == "**" || who.text.starts_with("hyperty://");
    if (who.kind == Who::Kind::kAnyone || who.kind == Who::Kind::kGroup ||
        who.kind == Who::Kind::kRole || (who.kind == Who::Kind::kIdentity && is_identity))
      return who;
  }
  return invalid_field(where, text, "*, role:NAME, group:NAME or hyperty://DOMAIN/NAME");
}

bool is_grantee(const Who& who, const std::string& identity, const Token& token,
                const Policy& policy) {
  if (who.kind == Who::Kind::kAnyone) return true;
  if (who.kind == Who::Kind::kIdentity) return glob_match(who.text, identity);
  const auto& names = who.kind == Who::Kind::kGroup ? token.groups : token.roles;
  return std::ranges::find(names, who.text) != names.end() || policy.has(who, identity);
}

/// Adds the names in the claims at `paths`. The result is sorted, so that a renewed token with the
/// same names in another order has equal rights.
void collect_names(const Value& payload, const std::vector<std::string>& paths, Names kind,
                   std::vector<std::string>& names) {
  for (const std::string& path : paths)
    if (const Value* const claim = find_claim(payload, path)) add_names(*claim, kind, names);
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
}

/// Checks that the claim `name`, a string or a list, has one of the `accepted` values.
Result<void> require_claim(const Value& payload, const std::string& name,
                           const std::string& setting, const std::vector<std::string>& accepted) {
  if (accepted.empty()) return {};
  const auto is_accepted = [&](const Value& value) {
    return value.is_string() && std::ranges::find(accepted, value.string()) != accepted.end();
  };
  const Value* const claim = payload.find(name);
  if (claim != nullptr &&
      (claim->is_array() ? std::ranges::any_of(claim->items(), is_accepted) : is_accepted(*claim)))
    return {};
  const std::string found = claim == nullptr
                                ? "no " + setting + " (\"" + name + "\")"
                                : "the " + setting + " " + encoding::write_json_short(*claim);
  const Value expected = accepted.size() == 1 ? Value(accepted.front()) : Value(accepted);
  return Error(Code::kUnauthenticated, "the token has " + found + ", but auth." + setting + " is " +
                                           encoding::write_json(expected));
}

}  // namespace

Result<std::string> subject_identity(std::string_view domain, std::string_view subject) {
  if (subject.empty()) return Error(Code::kUnauthenticated, "the token has no subject (\"sub\")");
  const std::string prefix = "hyperty://" + std::string(domain) + "/";
  // Both encodings are reversible, and only the second can start with the marker.
  Result<std::string> identity = bus::identity_url(prefix + percent_encode(subject));
  if (!identity.ok() || is_anonymous(*identity) || subject.starts_with(kEscapedSubject))
    identity = bus::identity_url(prefix + std::string(kEscapedSubject) +
                                 encoding::to_base64url(view_of(subject)));
  if (identity.ok()) return identity;
  return Error(Code::kUnauthenticated, "the token's subject (\"sub\") is too long");
}

std::optional<std::string> subject_of(std::string_view domain, std::string_view identity) {
  const std::string prefix = "hyperty://" + std::string(domain) + "/";
  if (!identity.starts_with(prefix)) return std::nullopt;
  identity.remove_prefix(prefix.size());
  if (identity.starts_with(kEscapedSubject)) {
    const Result<Bytes> bytes = encoding::from_base64url(identity.substr(kEscapedSubject.size()));
    return bytes.ok() ? std::optional(std::string(text_of(*bytes))) : std::nullopt;
  }
  Result<std::string> subject = bus::percent_decode(identity);
  return subject.ok() ? std::optional(*std::move(subject)) : std::nullopt;
}

Result<Login::ConfiguredGrant> Login::parse_grant(const Value& value, const std::string& where) {
  const Value* const who = value.find("who");
  const Value* const object = value.find("object");
  const Value* const role = value.find("role");
  if (who == nullptr || object == nullptr || role == nullptr || value.members().size() != 3)
    return invalid_field(where, value, "an object with the fields who, object and role");
  ConfiguredGrant out;
  SYNCLINE_TRY_ASSIGN(texts, encoding::read_strings(*who, where + ".who"));
  for (const std::string& text : texts) {
    SYNCLINE_TRY_ASSIGN(grantee, parse_grantee(text, where + ".who"));
    out.who.push_back(std::move(grantee));
  }
  if (!object->is_string() || object->string().empty())
    return invalid_field(where + ".object", *object, "a glob of URLs or room names");
  Result<GrantPattern> glob = GrantPattern::parse(object->string());
  if (!glob.ok()) return Error(Code::kMalformed, where + ".object: " + glob.error().message());
  const auto known = role->is_string() ? role_from(role->string()) : std::nullopt;
  if (!known) return invalid_field(where + ".role", *role, "reader, writer, owner or admin");
  out.object = *std::move(glob);
  out.role = *known;
  return out;
}

Result<void> Login::parse_grants(const Value& value) {
  if (!value.is_array()) return invalid_field("auth.grants", value, "a list of grants");
  for (const Value& item : value.items()) {
    const std::string where = "auth.grants[" + std::to_string(grants_.size()) + "]";
    SYNCLINE_TRY_ASSIGN(grant, parse_grant(item, where));
    grants_.push_back(std::move(grant));
  }
  return {};
}

Result<void> Login::parse_required_claims(const Value& value) {
  if (!value.is_object())
    return invalid_field("auth.required_claims", value, R"(an object such as {"client_id": "ID"})");
  const auto is_scalar = [](const Value& one) {
    return one.is_string() || one.is_number() || one.kind() == Value::Kind::kBool;
  };
  for (const auto& [path, wanted] : value.members()) {
    Value::Array accepted = wanted.is_array() ? wanted.items() : Value::Array(1, wanted);
    if (accepted.empty() || !std::ranges::all_of(accepted, is_scalar))
      return invalid_field("auth.required_claims." + path, wanted,
                           "a string, a number, true or false, or a list of these");
    required_.push_back({path, std::move(accepted)});
  }
  return {};
}

Result<Login> Login::parse(const Value& section, std::string_view other_fields) {
  if (!section.is_object()) return Error(Code::kMalformed, "auth: expected a JSON object");
  Login out;
  for (const auto& [field, value] : section.members()) {
    std::vector<std::string>* const list = field == "issuer"         ? &out.issuers_
                                           : field == "audience"     ? &out.audiences_
                                           : field == "roles_claim"  ? &out.roles_claims_
                                           : field == "groups_claim" ? &out.groups_claims_
                                                                     : nullptr;
    if (list != nullptr) {
      SYNCLINE_TRY_ASSIGN(strings, encoding::read_strings(value, "auth." + field));
      *list = std::move(strings);
    } else if (field == "domain") {
      SYNCLINE_TRY_ASSIGN(domain, parse_domain(value));
      out.domain_ = std::move(domain);
    } else if (field == "subject_claim") {
      if (!value.is_string() || value.string().empty())
        return invalid_field("auth.subject_claim", value, "the name of a claim, such as \"oid\"");
      out.subject_claim_ = value.string();
    } else if (field == "required_claims") {
      SYNCLINE_TRY(out.parse_required_claims(value));
    } else if (field == "grants") {
      SYNCLINE_TRY(out.parse_grants(value));
    } else {
      return Error(Code::kMalformed, "auth: unknown field " + encoding::write_json_short(field) +
                                         ": expected one of " + std::string(other_fields) +
                                         std::string(kFields));
    }
  }
  return out;
}

Result<void> Login::check_required_claims(const Value& payload) const {
  for (const RequiredClaim& required : required_) {
    const auto is_accepted = [&required](const Value& value) {
      return std::ranges::find(required.accepted, value) != required.accepted.end();
    };
    const Value* const claim = find_claim(payload, required.path);
    if (claim == nullptr)
      return Error(Code::kUnauthenticated, "the token has no claim \"" + required.path +
                                               "\", which auth.required_claims demands");
    if (claim->is_array() ? std::ranges::none_of(claim->items(), is_accepted)
                          : !is_accepted(*claim))
      return Error(Code::kUnauthenticated, "the token's claim \"" + required.path + "\" is " +
                                               encoding::write_json_short(*claim) +
                                               ", which auth.required_claims does not accept");
  }
  return {};
}

Result<std::string> Login::read_identity(const Value& payload) const {
  const std::string name = "subject (\"" + subject_claim_ + "\")";
  const Value* const claim = find_claim(payload, subject_claim_);
  const std::optional<std::string> subject = claim != nullptr ? text_of_claim(*claim) : "";
  if (!subject)
    return Error(Code::kUnauthenticated,
                 "the token's " + name + " is not a string or a whole number");
  if (subject->empty()) return Error(Code::kUnauthenticated, "the token has no " + name);
  return subject_identity(domain_, *subject);
}

Result<Verified> Login::read(const Value& payload, std::int64_t now_ms,
                             const Policy& policy) const {
  SYNCLINE_TRY_ASSIGN(until_ms, read_lifetime(payload, now_ms));
  SYNCLINE_TRY(require_claim(payload, "iss", "issuer", issuers_));
  SYNCLINE_TRY(require_claim(payload, "aud", "audience", audiences_));
  // RFC 7519, section 4.1.3.
  if (const Value* const audience = payload.find("aud"); audience != nullptr && audiences_.empty())
    return Error(Code::kUnauthenticated, "the token has the audience " +
                                             encoding::write_json_short(*audience) +
                                             ", but auth.audience is not set");
  SYNCLINE_TRY(check_required_claims(payload));
  SYNCLINE_TRY_ASSIGN(identity, read_identity(payload));

  Token token;
  SYNCLINE_TRY(add_syncline_claim(payload, token));
  collect_names(payload, roles_claims_, Names::kRoles, token.roles);
  collect_names(payload, groups_claims_, Names::kGroups, token.groups);
  SYNCLINE_TRY(add_grants(identity, payload, token, policy));
  return Verified{.identity = std::move(identity),
                  .token = std::make_shared<const Token>(std::move(token)),
                  .until_ms = until_ms};
}

Result<void> Login::add_grants(const std::string& identity, const Value& claims, Token& token,
                               const Policy& policy) const {
  const auto names_bearer = [&](const Who& who) {
    return is_grantee(who, identity, token, policy);
  };
  const std::string subject = subject_of(domain_, identity).value_or("");
  for (const ConfiguredGrant& configured : grants_) {
    if (std::ranges::none_of(configured.who, names_bearer)) continue;
    SYNCLINE_TRY_ASSIGN(globs, configured.object.expand(subject, claims));
    // A renewed token may list the same values in another order.
    std::ranges::sort(globs);
    for (std::string& glob : globs) token.grants.push_back({std::move(glob), configured.role});
  }
  return {};
}

Value Login::claims_for(std::string_view url, const Value& claims) const {
  Value needed = Value::object();
  for (const ConfiguredGrant& configured : grants_)
    configured.object.copy_claims_for(url, claims, needed);
  return needed;
}

}  // namespace syncline::access
