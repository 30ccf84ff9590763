// The REST routes that export and import an object as a Yjs update.
#pragma once

#include <string>

#include "hub/rest_call.hpp"

namespace syncline::hub {

/// GET OBJECT/update
Result<void> export_update(RestCall& call, const RestRequest& request);
/// POST OBJECT/update: creates the object from the update, or merges the update into it.
Result<void> import_update(RestCall& call, const RestRequest& request);

/// The response to a request that has created the object `url`.
transport::Response created(const RestRequest& request, const std::string& url);

}  // namespace syncline::hub
