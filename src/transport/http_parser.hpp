// Parses HTTP/1.1 messages with Boost.Beast's basic_parser, within limits and strictly: lines end
// in CRLF, and folded headers and ambiguous framing are rejected.
//
// Bytes in, messages out; no I/O. Only http_parser.cpp includes Beast.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "transport/http.hpp"
#include "transport/tuning.hpp"

namespace syncline::transport {

/// Parses one message.
template <bool kIsRequest>
class MessageReader;

/// Parses requests, one after another.
class RequestParser {
 public:
  enum class State { kMore, kRequest, kFailed };

  /// Tells by a request's head whether its body is streamed. Such a body has no limit.
  using Streams = std::function<bool(const Request& head)>;

  explicit RequestParser(std::size_t body_bytes_max = tuning::kBodyBytesMax, Streams streams = {});
  ~RequestParser();

  /// Consumes at most one request from the front of `input`. kFailed is final, and kRequest holds
  /// until take().
  State feed(ByteView& input);
  /// Returns the request and prepares for the next. REQUIRES: feed() returned kRequest.
  Request take();
  /// The response to send before closing. REQUIRES: feed() returned kFailed.
  const Response& failure() const { return *failure_; }
  /// True once, if the client waits for "100 Continue" before it sends the body.
  bool take_expects_continue() { return std::exchange(expects_continue_, false); }

  /// Whether a byte of a request has arrived.
  bool started() const;
  /// Whether the current request's head has been parsed completely.
  bool has_head() const { return has_head_; }
  /// Whether the current request has a streamed body.
  bool is_streaming() const { return is_streaming_; }
  /// Removes the part of the body that has arrived. REQUIRES: has_head().
  Bytes take_body();
  /// The current request without its body. Before has_head(), only what has been parsed so far.
  const Request& head() const { return request_; }
  /// The size of the body as announced so far: its Content-Length, or the sum of the chunk sizes.
  std::size_t announced_body_bytes() const;
  /// Parses the complete lines of an unfinished head into head(), for a final error response.
  void abandon();

 private:
  State begin_body();
  std::optional<Response> read_target(std::string_view target);
  std::optional<Response> check_framing() const;
  State fail(Response response);

  const std::size_t body_bytes_max_;
  const Streams streams_;
  /// Null between requests, so that idle connections stay small.
  std::unique_ptr<MessageReader<true>> reader_;
  Request request_;
  bool has_head_ = false;
  bool is_streaming_ = false;
  bool expects_continue_ = false;
  std::optional<Response> failure_;
};

/// Parses the head of one response, and the start of its body.
class ResponseParser {
 public:
  enum class State { kMore, kDone, kFailed };

  ResponseParser();
  ~ResponseParser();

  /// Consumes from the front of `input`. Returns kDone at the end of the head of a 101; otherwise
  /// at the end of the body, or after tuning::kRefusalBytesMax bytes of it.
  State feed(ByteView& input);
  /// Call this if the stream ends first.
  State feed_end();
  int status() const;
  const Headers& headers() const;
  std::string body() const;
  /// The cause of kFailed.
  const std::string& failure() const { return failure_; }

 private:
  State fail(std::string why);

  std::unique_ptr<MessageReader<false>> reader_;
  std::string failure_;
};

}  // namespace syncline::transport
