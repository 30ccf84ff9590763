// What the Content-Type of a request says about its body.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "transport/http.hpp"

namespace syncline::hub {

inline constexpr const char* kUnsupportedMediaType = "unsupported_media_type";
inline constexpr std::string_view kJsonPatch = "application/json-patch+json";
inline constexpr std::string_view kMergePatch = "application/merge-patch+json";

enum class Media {
  /// Any other type, or none. The request then says how to read the body.
  kOther,
  kJson,
  kPatch,
  kMultipart,
};

/// Returns the Content-Type in lower case, without its parameters.
std::string media_type_of(const transport::Request& request);
Media media_of(const transport::Request& request);

/// The error for a body whose type the request cannot take. Its status is 415.
Error unsupported_media(const transport::Request& request, std::string_view remedy);

}  // namespace syncline::hub
