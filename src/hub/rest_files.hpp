// The routes that list, download, link and delete an object's files.
#pragma once

#include "hub/rest_call.hpp"

namespace syncline::hub {

/// GET OBJECT/files and OBJECT/files/ID.
Result<void> get_files(RestCall& call, const RestRequest& request);
Result<void> delete_file(RestCall& call, const RestRequest& request);
/// GET OBJECT/link/ID.
Result<void> get_file_link(RestCall& call, const RestRequest& request);

bool has_link(const RestRequest& request);
/// Returns the caller of a request with `?link=`. Errors: kUnauthenticated, for anything but a
/// download of the link's file.
Result<access::Verified> verify_link(host::Host& host, const RestRequest& request);

}  // namespace syncline::hub
