// Responses that all parts of the hub share.
#pragma once

#include "base/log_throttle.hpp"
#include "syncline/error.hpp"
#include "transport/http.hpp"

namespace syncline::hub {

/// `{"error":{"code":"denied","reason":"denied","message":"…"}}`: `code` is from the one table of
/// errors, `reason` a stable word that may say more.
transport::Response error_response(int status, const Error& error);
/// The same, with the status that the error's code and reason call for.
transport::Response error_response(const Error& error);

/// 405, with the `methods` that the request's path allows.
transport::Response wrong_method(const transport::Request& request, const std::string& methods);

transport::Response no_content(int status = 204);

/// Logs why `request` was rejected: its method, path and peer, but not its query or headers, which
/// may hold a token.
void log_rejection(log::Throttle& log, const transport::Request& request, const Error& why);

/// A client's text as printable ASCII, for messages and the log; cut after `bytes_max`.
std::string printable(std::string_view text, std::size_t bytes_max);
/// The start of a client's text, printable and in double quotes.
std::string quote(std::string_view text);

/// "a, b, c", for an error message.
template <typename Names>
std::string comma_separated(const Names& names) {
  std::string out;
  for (const std::string_view name : names) out.append(out.empty() ? "" : ", ").append(name);
  return out;
}

/// `Sun, 06 Nov 1994 08:49:37 GMT`, of milliseconds since 1970.
std::string http_date(std::int64_t time_ms);

}  // namespace syncline::hub
