// The routes that list, download and delete an object's files.
#pragma once

#include "hub/rest_call.hpp"

namespace syncline::hub {

/// GET OBJECT/files and OBJECT/files/ID.
Result<void> get_files(RestCall& call, const RestRequest& request);
Result<void> delete_file(RestCall& call, const RestRequest& request);

}  // namespace syncline::hub
