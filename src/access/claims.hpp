// Claims: what the payload of a token (a JSON Web Token, RFC 7519) means here. Who signed it is
// settled elsewhere (adapters/openssl).
//
//     {"sub": "hyperty://example.org/alice", "exp": 1766000000,
//      "syncline": {"grants": [{"object": "comm://example.org/**", "role": "writer"}]}}
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "access/verifier.hpp"
#include "syncline/value.hpp"

namespace syncline::access {

/// Reads the payload of a token whose signature was checked. `groups` and `roles` stand at the top,
/// as RFC 9068 has them, or beside the grants. kUnauthenticated: nobody, expired, not valid yet, or
/// a claim that cannot be read.
Result<Verified> read_claims(const Value& payload, std::int64_t now_ms);

/// The payload of a token that begins now.
Value write_claims(const Verified& who, std::int64_t now_ms);

/// Whom a token says it is for; empty where it does not. Nothing is checked: for its bearer, who
/// would like to know their own name.
std::string bearer_of(std::string_view token);
/// The same of what it grants.
std::vector<Grant> grants_of(std::string_view token);

}  // namespace syncline::access
