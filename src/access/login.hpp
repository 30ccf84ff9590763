// Login: turns the claims of an identity provider's token into an identity, roles and grants, as
// the section "auth" of a hub's configuration says (docs/guides/login.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.hpp"
#include "access/verifier.hpp"

namespace syncline::access {

/// Returns the canonical identity of a provider's subject in `domain`, which must be canonical.
/// Different subjects have different identities, and none is anonymous. kUnauthenticated if
/// `subject` is empty or too long.
Result<std::string> subject_identity(std::string_view domain, std::string_view subject);

/// Value type.
class Login {
 public:
  /// The fields that parse() reads.
  static constexpr std::string_view kFields =
      "issuer, audience, domain, roles_claim, groups_claim, grants";

  /// Reads the section "auth" without its fields for keys, which `other_fields` lists for error
  /// messages. kMalformed names the field.
  static Result<Login> parse(const Value& section, std::string_view other_fields = {});

  /// Reads the payload of a token whose signature was verified. `policy` has the members of the
  /// groups and roles that grants name. Error: kUnauthenticated.
  Result<Verified> read(const Value& payload, std::int64_t now_ms, const Policy& policy) const;

  bool has_grants() const { return !grants_.empty(); }
  /// Adds the configured grants of `identity`, whose groups and roles are those in `token`.
  void add_grants(const std::string& identity, Token& token, const Policy& policy) const;

  /// Describes valid settings that are probably mistakes.
  std::vector<std::string> warnings() const;

 private:
  struct ConfiguredGrant {
    std::vector<Who> who;
    Grant grant;
  };

  static Result<ConfiguredGrant> parse_grant(const Value& value, const std::string& where);
  Result<void> parse_grants(const Value& value);

  /// Empty: not checked.
  std::vector<std::string> issuers_;
  std::vector<std::string> audiences_;
  std::string domain_ = "local";
  std::vector<std::string> roles_claims_{"roles"};
  std::vector<std::string> groups_claims_{"groups"};
  std::vector<ConfiguredGrant> grants_;
};

}  // namespace syncline::access
