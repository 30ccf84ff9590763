// Claims: what the payload of a token (a JSON Web Token, RFC 7519) means here. Who signed it is
// settled elsewhere (adapters/openssl).
//
//     {"sub": "hyperty://example.org/alice", "exp": 1766000000,
//      "syncline": {"grants": [{"object": "comm://example.org/**", "role": "writer"}]}}
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/verifier.hpp"
#include "syncline/value.hpp"

namespace syncline::access {

/// Reads the payload of a token whose signature was checked. `groups` and `roles` stand at the top,
/// as RFC 9068 has them, or beside the grants. kUnauthenticated: nobody, expired, not valid yet, or
/// a claim that cannot be read.
Result<Verified> read_claims(const Value& payload, std::int64_t now_ms);

/// Checks `nbf`, requires `exp`, and returns when the token expires. Error: kUnauthenticated.
Result<std::int64_t> read_lifetime(const Value& payload, std::int64_t now_ms);
/// Ends `who` at most `max_age_ms` after the token's `iat`. kUnauthenticated if that has passed,
/// or if the token has no `iat` and lasts longer than that.
Result<void> limit_lifetime(const Value& payload, std::int64_t now_ms, std::int64_t max_age_ms,
                            Verified& who);

/// Follows a path with dots between its steps. Names may contain dots too, as in
/// "https://example.org/roles", so longer names are tried first. Null if there is no such claim.
const Value* find_claim(const Value& parent, std::string_view path);
/// Returns a string as it is, and a whole number in decimal. Nullopt for other values.
std::optional<std::string> text_of_claim(const Value& claim);

/// Adds the grants, groups and roles in the claim "syncline". Error: kUnauthenticated.
Result<void> add_syncline_claim(const Value& payload, Token& token);

enum class Names { kGroups, kRoles };
/// Adds the names in a claim: a string, a list of strings or of objects with `value` or `name`, or
/// an object whose keys are the names. A string of roles is split at spaces and commas. Returns
/// false if it left out a value of another shape.
bool add_names(const Value& claim, Names kind, std::vector<std::string>& names);

/// Grants as a token lists them.
Value write_grants(const std::vector<Grant>& grants);
/// Reads the member "grants" of `holder`. Empty if it is missing or invalid.
std::vector<Grant> read_grants(const Value& holder);

/// The payload of a token that begins now.
Value write_claims(const Verified& who, std::int64_t now_ms);

/// Returns a token's claims, or null. Its signature is not checked.
Value payload_of(std::string_view token);
/// Whom a token says it is for; empty where it does not. Nothing is checked: for its bearer, who
/// would like to know their own name.
std::string bearer_of(std::string_view token);
/// The same of what it grants.
std::vector<Grant> grants_of(std::string_view token);
/// Whether the token's subject is not an identity, as in the tokens of identity providers.
bool has_foreign_subject(std::string_view token);
/// Whether the token has the claim `iss`. Its signature is not checked.
bool has_issuer(std::string_view token);
/// Whether the token's `exp` has passed. Its signature is not checked.
bool has_expired(std::string_view token, std::int64_t now_ms);

}  // namespace syncline::access
