// The client's side of an HTTP proxy's tunnel: the answer to CONNECT, and the pauses after a
// rejected login.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/executor.hpp"
#include "base/result.hpp"

namespace syncline::transport {

/// An HTTP proxy that opens tunnels with CONNECT.
struct Proxy {
  /// HOST:PORT.
  std::string address;
  /// The value of Proxy-Authorization; empty for none.
  std::string authorization = {};
};

/// Reads the head of the answer to CONNECT. Like curl, it accepts lines that end in a bare LF, a
/// missing phrase, and any headers. It reads no body: that of a refusal may repeat the password.
class TunnelResponse {
 public:
  /// Returns whether the head is complete. Error: kUnavailable if it is not HTTP, or too long.
  Result<bool> feed(std::string_view bytes);

  // Each of these REQUIRES: the head is complete.
  bool is_success() const { return status_ / 100 == 2; }
  /// Tinyproxy answers a wrong password with 401.
  bool asks_for_login() const { return status_ == 407 || status_ == 401; }
  /// Returns the cause of a refusal with its remedy. `target` is the hub's HOST:PORT.
  std::string explain(const Proxy& proxy, std::string_view target) const;

 private:
  /// Returns whether `line` ends the head.
  Result<bool> read_line(std::string_view line);

  std::string line_;
  std::size_t bytes_ = 0;
  int status_ = 0;
  /// The login schemes that the proxy offers.
  std::vector<std::string> schemes_;
};

/// Keeps a rejected login from being sent again soon, since a directory locks an account after a
/// few wrong ones. Thread: its executor.
class ProxyLoginPause {
 public:
  explicit ProxyLoginPause(Executor& executor) : executor_(executor) {}

  /// The error of the last rejection, until the login may be sent again.
  const std::optional<Error>& error() const { return error_; }
  void note_rejection(Error error);
  void note_success() { rejections_ = 0; }

 private:
  Executor& executor_;
  std::optional<Error> error_;
  std::size_t rejections_ = 0;
  Handle timer_;
};

}  // namespace syncline::transport
