// Login: turns the claims of an identity provider's token into an identity, roles and grants, as
// the section "auth" of a hub's configuration says (docs/guides/login.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/grant_pattern.hpp"
#include "access/policy.hpp"
#include "access/verifier.hpp"

namespace syncline::access {

/// Returns the canonical identity of a provider's subject in `domain`, which must be canonical.
/// Different subjects have different identities, and none is anonymous. kUnauthenticated if
/// `subject` is empty or too long.
Result<std::string> subject_identity(std::string_view domain, std::string_view subject);
/// The inverse. Nullopt if `identity` is not one of `domain`.
std::optional<std::string> subject_of(std::string_view domain, std::string_view identity);

/// Value type.
class Login {
 public:
  /// The fields that parse() reads.
  static constexpr std::string_view kFields =
      "issuer, audience, required_claims, domain, subject_claim, roles_claim, groups_claim, grants";

  /// Reads the section "auth" without its fields for keys, which `other_fields` lists for error
  /// messages. kMalformed names the field.
  static Result<Login> parse(const Value& section, std::string_view other_fields = {});

  /// Reads the payload of a token whose signature was verified. `policy` has the members of the
  /// groups and roles that grants name. Error: kUnauthenticated.
  Result<Verified> read(const Value& payload, std::int64_t now_ms, const Policy& policy) const;

  const std::string& domain() const { return domain_; }
  bool has_issuer() const { return !issuers_.empty(); }
  bool has_grants() const { return !grants_.empty(); }
  /// Adds the configured grants of `identity`, whose groups and roles are those in `token`.
  /// `claims` fills the placeholders. Errors: those of GrantPattern::expand().
  Result<void> add_grants(const std::string& identity, const Value& claims, Token& token,
                          const Policy& policy) const;
  /// Returns the part of `claims` that add_grants() needs to find the role on `url`.
  Value claims_for(std::string_view url, const Value& claims) const;

 private:
  struct ConfiguredGrant {
    std::vector<Who> who;
    GrantPattern object;
    Role role = Role::kNone;
  };
  struct RequiredClaim {
    std::string path;
    Value::Array accepted;
  };

  static Result<ConfiguredGrant> parse_grant(const Value& value, const std::string& where);
  Result<void> parse_grants(const Value& value);
  Result<void> parse_required_claims(const Value& value);
  Result<void> check_required_claims(const Value& payload) const;
  Result<std::string> read_identity(const Value& payload) const;

  /// Empty: not checked.
  std::vector<std::string> issuers_;
  /// Empty: a token must have no audience.
  std::vector<std::string> audiences_;
  std::vector<RequiredClaim> required_;
  std::string domain_ = "local";
  std::string subject_claim_ = "sub";
  std::vector<std::string> roles_claims_{"roles"};
  std::vector<std::string> groups_claims_{"groups"};
  std::vector<ConfiguredGrant> grants_;
};

}  // namespace syncline::access
