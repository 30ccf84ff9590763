// What the parameters `root`, `as`, `editor` and `typed` mean for a request to OBJECT/data.
#pragma once

#include "bus/requests.hpp"
#include "hub/rest_request.hpp"

namespace syncline::hub {

/// The root, kind and pointer to read or edit. Errors: kMalformed.
Result<bus::Place> place_of(const RestRequest& request);

/// The response to a read. `read` is the value if the request tags bytes, and else its JSON text.
transport::Response content_response(const RestRequest& request, const Value& read);

/// Whether typed forms in the body name kinds. Errors: kMalformed.
Result<bool> has_typed_forms(const RestRequest& request);

/// The operation that a PUT asks for, without its pointer. Errors: kMalformed, kTooLarge.
Result<bus::EditOp> put_operation(const RestRequest& request);

}  // namespace syncline::hub
