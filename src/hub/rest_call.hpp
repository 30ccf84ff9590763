// One REST request in progress: it waits in the queue, runs its route, and is answered once.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "bus/requests.hpp"
#include "host/host.hpp"
#include "hub/rest_request.hpp"
#include "hub/rest_warnings.hpp"
#include "hub/room_client.hpp"
#include "transport/server.hpp"

namespace syncline::hub {

/// Thread: the hub's executor.
class RestCall {
 public:
  /// Starts the work, which ends in answer() or fail(). A returned error becomes the response.
  using Handler = Result<void> (*)(RestCall& call, const RestRequest& request);

  /// All must outlive the call.
  struct Ports {
    Executor& executor;
    Random& random;
    host::Host& host;
  };

  /// `id` is unique in the hub.
  RestCall(Ports ports, std::uint64_t id, access::Verified caller, RestRequest request,
           Handler handler, transport::RequestHandler::Respond respond);
  /// Answers 503 unless the call was answered.
  ~RestCall();
  RestCall(const RestCall&) = delete;
  RestCall& operator=(const RestCall&) = delete;

  void start();
  bool started() const { return started_; }
  bool answered() const { return !respond_; }
  const access::Verified& caller() const { return caller_; }
  Random& random() const { return ports_.random; }
  const Ports& ports() const { return ports_; }
  /// Whether the request's body is streamed.
  bool streams() const { return request_.http.stream != nullptr; }
  /// Starts the call's timeout again.
  void prolong();
  /// Keeps `state` until the call is destroyed.
  void keep(std::shared_ptr<void> state) { state_ = std::move(state); }
  /// Returns a client of the room that may outlive the call. REQUIRES: called at most once.
  std::unique_ptr<RoomClient> open_transfer() const;

  /// Sends `message` to the room of the request's object, then calls `next` with the reply, unless
  /// the call was answered meanwhile. `precondition` may be null.
  void send(bus::Body message, std::shared_ptr<const bus::Precondition> precondition,
            RoomClient::OnReply next);
  /// The same for what only a subscriber may do. If the room denies it, this subscribes, which asks
  /// the owner to admit the caller, and sends it again.
  void send_as_subscriber(bus::Body message, std::shared_ptr<const bus::Precondition> precondition,
                          RoomClient::OnReply next);
  /// Charges `bytes` to the object's tenant with the next message that is sent.
  void charge_next(std::uint64_t bytes) { unpaid_bytes_ = bytes; }
  /// Makes send() address another object, or the directory. REQUIRES: nothing was sent yet.
  void redirect(bus::Address to) { to_ = std::move(to); }

  /// The hub's groups and roles; may be null.
  const access::Policy* policy() const { return ports_.host.rooms().policy(); }
  /// Whether the caller's token, or the backend that is yet to be asked, may let it write.
  bool may_have_writer_role() const;
  /// Sets the warnings that a successful answer will carry.
  void warn(RestWarnings warnings) { warnings_ = std::move(warnings); }
  RestWarnings& warnings() { return warnings_; }

  /// From now on, a failure that may hide a stored write is answered with 504 "unknown_outcome".
  void report_unknown_outcome() { reports_unknown_outcome_ = true; }
  /// Only the first answer or failure counts.
  void answer(transport::Response response);
  void fail(const Error& error);

  /// A callback that passes a reply of type `Reply` to `next`, and fails the call otherwise.
  template <typename Reply, typename Next>
  RoomClient::OnReply on(Next next) {
    return [this, next = std::move(next)](Result<bus::Body> body) {
      if (!body.ok()) return fail(body.error());
      Reply* const reply = std::get_if<Reply>(&*body);
      reply != nullptr ? next(std::move(*reply)) : fail(bus::unexpected(*body));
    };
  }

 private:
  const Ports ports_;
  const std::uint64_t id_;
  const access::Verified caller_;
  RestRequest request_;
  bus::Address to_ = request_.url;
  const Handler handler_;
  transport::RequestHandler::Respond respond_;
  std::uint64_t unpaid_bytes_ = 0;
  bool started_ = false;
  bool reports_unknown_outcome_ = false;
  RestWarnings warnings_;
  std::optional<RoomClient> room_;
  Handle timeout_;
  std::shared_ptr<void> state_;
};

}  // namespace syncline::hub
