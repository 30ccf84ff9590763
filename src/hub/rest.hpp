// Rest: objects over plain HTTP, below /api/v1: the verbs of the command, a request each
// (docs/reference/rest.md).
//
// Each request reaches its room through a RoomClient, so it passes the same gate as any other
// client's, and the object is never copied.
#pragma once

#include <memory>
#include <string_view>
#include <unordered_map>

#include "base/callback_scope.hpp"
#include "base/executor.hpp"
#include "base/log_throttle.hpp"
#include "host/host.hpp"
#include "hub/turns.hpp"
#include "transport/server.hpp"

namespace syncline::hub {

/// Identity. Thread: its executor.
class Rest {
 public:
  /// All must outlive it.
  Rest(Executor& executor, Clock& clock, Random& random, host::Host& host,
       log::Throttle& rejections);
  /// Whoever still waits is answered 503.
  ~Rest();

  /// See transport::RequestHandler::refuse_body.
  std::optional<transport::Response> refuse_body(const transport::Request& head,
                                                 const access::Claim& claim, std::size_t bytes,
                                                 Handle& coming);
  /// Answers a request below kRestPath. `claim`: what it says of who sends it.
  void handle(transport::Request request, access::Claim claim,
              transport::RequestHandler::Respond respond);

 private:
  /// Verifies `claim`, and logs a failure.
  Result<access::Verified> authenticate(const transport::Request& request, access::Claim claim);
  /// Counts an answer until its last byte has gone.
  void count_unread(const std::string& identity, SharedBytes& body);
  /// Counts an upload or a download while the result is kept. Null if `identity` has too many.
  std::shared_ptr<Handle> count_transfer(const std::string& identity);
  /// Counts the streamed body of `response`, or replaces the response with 503.
  void count_download(const std::string& identity, transport::Response& response);
  void start_next();
  void finish(std::uint64_t id);

  Executor& executor_;
  Clock& clock_;
  Random& random_;
  host::Host& host_;
  log::Throttle& rejections_;
  Turns turns_;
  /// Requests on their way, those that wait among them.
  std::unordered_map<std::uint64_t, std::unique_ptr<class RestCall>> calls_;
  std::uint64_t last_call_ = 0;
  /// By identity.
  std::unordered_map<std::string, std::size_t> transfers_;
  /// Closed once this ends, so that posted tasks and late requests know.
  CallbackScope scope_;
};

}  // namespace syncline::hub
