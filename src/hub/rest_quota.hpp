// Applies the caller's quotas to a REST request.
#pragma once

#include <functional>
#include <string>
#include <variant>

#include "base/log_throttle.hpp"
#include "host/quotas.hpp"
#include "hub/rest_request.hpp"

namespace syncline::hub {

/// What a route counts against its caller's quotas.
enum class RouteCost {
  kFree,
  kCreate,  ///< one creation, and the body's bytes
  kUpdate,  ///< one update, and the body's bytes
  kImport,  ///< as kUpdate, and one creation if the object is new
  kUpload,  ///< the body's bytes, which the handler pays as they arrive
};

/// Completes the accounting when the response is known, and returns the response to send.
using Settle = std::function<transport::Response(transport::Response)>;

/// Charges `identity` for a write, or returns its 429 response. May add a precondition to
/// `request`. The Settle may be null; `quotas` and `log` must outlive it.
std::variant<Settle, transport::Response> charge_request(host::Quotas& quotas, log::Throttle& log,
                                                         const std::string& identity,
                                                         RouteCost route, RestRequest& request,
                                                         Duration now);

/// The response for `error`, which asks to repeat the request after `wait`.
transport::Response retry_response(const Error& error, Duration wait);

}  // namespace syncline::hub
