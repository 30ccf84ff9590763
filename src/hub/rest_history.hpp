// The REST routes that list, read, name and restore an object's versions.
#pragma once

#include "crdt/update.hpp"
#include "hub/rest_call.hpp"

namespace syncline::hub {

/// GET OBJECT/history
Result<void> list_versions(RestCall& call, const RestRequest& request);
/// PUT and DELETE OBJECT/history/VERSION
Result<void> name_version(RestCall& call, const RestRequest& request);
Result<void> unname_version(RestCall& call, const RestRequest& request);
/// POST OBJECT/revert
Result<void> revert_object(RestCall& call, const RestRequest& request);
/// GET OBJECT/data?at=
Result<void> read_version(RestCall& call, const RestRequest& request, const bus::Place& place);
/// GET OBJECT/update?at=
Result<void> export_version(RestCall& call, const RestRequest& request, crdt::UpdateFormat format);

}  // namespace syncline::hub
