// One REST request in progress: it waits in the queue, runs its route, and is answered once.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "host/host.hpp"
#include "hub/rest_request.hpp"
#include "hub/rest_warnings.hpp"
#include "hub/room_client.hpp"
#include "sync/syncer.hpp"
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
    Clock& clock;
    Random& random;
    host::Host& host;
    transport::Connector& connector;
  };
  struct Caller {
    access::Claim claim;
    access::Verified verified;
  };

  /// `id` is unique in the hub.
  RestCall(Ports ports, std::uint64_t id, Caller caller, RestRequest request, Handler handler,
           transport::RequestHandler::Respond respond);
  /// Answers 503 unless the call was answered.
  ~RestCall();
  RestCall(const RestCall&) = delete;
  RestCall& operator=(const RestCall&) = delete;

  void start();
  bool started() const { return started_; }
  bool answered() const { return !respond_; }
  const access::Verified& caller() const { return caller_.verified; }

  /// A syncer with the caller's identity, created on first use. REQUIRES: not answered(); the
  /// syncer fails its pending callbacks while the call is being destroyed.
  sync::Syncer& syncer();

  /// Sends `message` to the room of the request's object, then calls `next` with the reply.
  /// `precondition` may be null.
  void send(bus::Body message, std::shared_ptr<const bus::Precondition> precondition,
            RoomClient::OnReply next);

  /// The hub's groups and roles; may be null.
  const access::Policy* policy() const { return ports_.host.rooms().policy(); }
  /// Sets the warnings that a successful answer will carry.
  void warn(RestWarnings warnings) { warnings_ = std::move(warnings); }

  /// Only the first answer or failure counts.
  void answer(transport::Response response);
  void fail(const Error& error);

  /// A callback that passes a step's value to `next`, or fails the call with the step's error.
  template <typename T, typename Next>
  sync::Done<T> then(Next next) {
    return [this, next = std::move(next)](Result<T> result) {
      result.ok() ? next(*std::move(result)) : fail(result.error());
    };
  }
  /// A callback for the syncer's last step: answers 204 or failure().
  sync::Done<void> finish();
  /// The error of the syncer's last step, or of a write that the room rejected before it.
  std::optional<Error> failure(const Result<void>& result) const {
    return result.ok() ? rejected_ : std::optional(result.error());
  }

 private:
  const Ports ports_;
  const std::uint64_t id_;
  const Caller caller_;
  RestRequest request_;
  const Handler handler_;
  transport::RequestHandler::Respond respond_;
  bool started_ = false;
  RestWarnings warnings_;
  std::optional<Error> rejected_;
  std::optional<sync::Syncer> syncer_;
  std::optional<RoomClient> room_;
  Handle timeout_;
};

}  // namespace syncline::hub
