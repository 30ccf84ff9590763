// The routes that run several operations as one edit: POST OBJECT/edit, and PATCH OBJECT/data with
// a JSON Patch (RFC 6902) or a JSON Merge Patch (RFC 7396).
#pragma once

#include "hub/rest_call.hpp"

namespace syncline::hub {

Result<void> post_edit(RestCall& call, const RestRequest& request);
Result<void> patch_data(RestCall& call, const RestRequest& request);

}  // namespace syncline::hub
