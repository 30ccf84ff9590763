#include "hub/rest_media.hpp"

#include "base/ascii.hpp"
#include "hub/responses.hpp"

namespace syncline::hub {

std::string media_type_of(const transport::Request& request) {
  const std::string_view header = request.headers.find("Content-Type").value_or("");
  return to_lower(header.substr(0, header.find_first_of("; \t")));
}

Media media_of(const transport::Request& request) {
  const std::string type = media_type_of(request);
  if (type == kJsonPatch || type == kMergePatch) return Media::kPatch;
  if (type.ends_with("/json") || type.ends_with("+json")) return Media::kJson;
  return type.starts_with("multipart/") ? Media::kMultipart : Media::kOther;
}

Error unsupported_media(const transport::Request& request, std::string_view remedy) {
  return {Code::kMalformed, kUnsupportedMediaType,
          "unsupported Content-Type " + quote(media_type_of(request)) + " for " + request.method +
              ": " + std::string(remedy)};
}

}  // namespace syncline::hub
