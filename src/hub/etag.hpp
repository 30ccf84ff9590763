// Entity tags and conditional requests (RFC 9110 8.8.3, 13). An ETag is an object's version.
#pragma once

#include <memory>
#include <string>

#include "bus/precondition.hpp"
#include "transport/http.hpp"

namespace syncline::hub {

/// Parses If-Match and If-None-Match. Returns null if the request has neither. kMalformed.
Result<std::shared_ptr<const bus::Precondition>> parse_precondition(
    const transport::Headers& headers);

/// Adds the ETag of `version` to a response, unless `version` is empty.
transport::Response with_etag(transport::Response response, const std::string& version);

/// The response to a GET that read `version`: `response` with its ETag, or 304 or 412 if
/// `precondition` (which may be null) is false.
transport::Response conditional_get(transport::Response response, const std::string& version,
                                    const bus::Precondition* precondition);

}  // namespace syncline::hub
