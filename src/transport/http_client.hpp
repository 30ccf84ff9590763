// The port for outgoing HTTP requests. adapters/curl implements it.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>

#include "base/executor.hpp"
#include "transport/http.hpp"

namespace syncline::transport {

struct OutgoingRequest {
  /// With the scheme http or https. Redirects are not followed.
  std::string url;
  Headers headers = {};
  /// Null makes it a GET; otherwise it is a POST.
  SharedBytes body = {};
  /// For the whole exchange, including name resolution.
  Duration timeout = std::chrono::seconds(15);
  /// A longer response body fails the request. With 0, the body is discarded instead.
  std::size_t response_bytes_max = std::size_t{1} << 20;
};

/// Thread: the executor that it was made for.
class HttpClient {
 public:
  virtual ~HttpClient() = default;

  /// Calls `done` in a later turn, unless the handle or the client ends first. Every status is a
  /// response, and its body is never null. A date in Retry-After becomes seconds from the
  /// response's Date, or else from now. Errors: kUnavailable, kTimeout, kTooLarge.
  virtual Handle send(OutgoingRequest request, std::function<void(Result<Response>)> done) = 0;
};

}  // namespace syncline::transport
