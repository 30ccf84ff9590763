// URI reference resolution (RFC 3986, section 5.2), for $id and $ref.
#pragma once

#include <string>
#include <string_view>

namespace syncline::schema {

/// Resolves `reference` against `base`. Neither may have a fragment. `base` may be relative or
/// empty, and the result is then relative too.
std::string resolve_uri(std::string_view base, std::string_view reference);

}  // namespace syncline::schema
