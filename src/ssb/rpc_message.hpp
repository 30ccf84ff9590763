// The JSON bodies of muxrpc requests and errors.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ssb/connection.hpp"

namespace syncline::ssb {

struct RpcRequest {
  std::string method;  ///< joined with dots
  Value::Array args;
};

/// `type` is empty for an async call.
std::string encode_request(RpcRequest request, std::optional<StreamType> type);
/// Error: kMalformed.
Result<RpcRequest> decode_request(const Body& body);

std::string encode_error(const Error& error);
/// Reads the body of a frame with the end flag: `true`, or an error. The message is shortened and
/// has no control characters, so it can be logged. Errors of stock peers become kUnavailable.
Result<void> decode_end(const Body& body);

inline constexpr std::string_view kUnknownMethod = "unknown_method";
/// The answer to a method that is not served, in the words that stock peers look for.
Error unknown_method(std::string method);

inline Body json_body(const std::string& text) { return {BodyType::kJson, view_of(text)}; }

}  // namespace syncline::ssb
