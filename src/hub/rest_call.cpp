#include "hub/rest_call.hpp"

#include "hub/responses.hpp"
#include "hub/tuning.hpp"

namespace syncline::hub {

RestCall::RestCall(Ports ports, std::uint64_t id, Caller caller, RestRequest request,
                   Handler handler, transport::RequestHandler::Respond respond)
    : ports_(ports),
      id_(id),
      caller_(std::move(caller)),
      request_(std::move(request)),
      handler_(handler),
      respond_(std::move(respond)),
      timeout_(ports.executor.after(tuning::kErrandTimeout, [this] {
        fail({Code::kUnavailable, "busy",
              "the request waited 60 s behind others and was not started: retry later"});
      })) {}

RestCall::~RestCall() {
  fail({Code::kUnavailable, "shutdown", "the hub is shutting down: retry later"});
}

void RestCall::start() {
  started_ = true;
  timeout_ = ports_.executor.after(tuning::kErrandTimeout, [this] {
    fail({Code::kTimeout, "request timed out after 60 s; a write may still have been applied"});
  });
  const Result<void> begun = handler_(*this, request_);
  request_.http.body = Bytes();
  if (!begun.ok()) fail(begun.error());
}

sync::Syncer& RestCall::syncer() {
  if (syncer_) return *syncer_;
  const auto on_refused = [this](const std::string&, const Error& error) { rejected_ = error; };
  const auto on_warning = [this](const std::string& warning) {
    warnings_ = RestWarnings(request_.url);
    warnings_.add(warning);
  };
  return syncer_.emplace(
      ports_.executor, ports_.clock, ports_.random, ports_.connector,
      sync::Syncer::Options{
          .link = {.url = {}, .identity = caller().identity, .token = caller_.claim.token},
          .wait_for_host = false,
          .hooks = {.on_refused = on_refused, .on_warning = on_warning}});
}

void RestCall::send(bus::Body message, std::shared_ptr<const bus::Precondition> precondition,
                    RoomClient::OnReply next) {
  if (!room_)
    room_.emplace(ports_.executor, ports_.host.bus(), ports_.host.bus().local_address("rest", id_),
                  caller(), request_.url);
  room_->send(std::move(message), std::move(precondition), std::move(next));
}

void RestCall::answer(transport::Response response) {
  if (answered()) return;
  warnings_.report(response);
  std::exchange(respond_, nullptr)(std::move(response));
}

void RestCall::fail(const Error& error) {
  if (!answered()) answer(error_response(error));
}

sync::Done<void> RestCall::finish() {
  return [this](const Result<void>& result) {
    const std::optional<Error> error = failure(result);
    error ? fail(*error) : answer(no_content());
  };
}

}  // namespace syncline::hub
