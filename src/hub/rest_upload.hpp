// POST OBJECT/files: passes a request's body to the room part by part, while it arrives.
#pragma once

#include "hub/rest_call.hpp"

namespace syncline::hub {

/// Whether this is the head of an upload, whose body must be streamed.
bool is_upload(const transport::Request& head);

Result<void> upload_file(RestCall& call, const RestRequest& request);

}  // namespace syncline::hub
