#include "hub/rest_call.hpp"

#include "bus/edit_operations.hpp"
#include "host/authorizer.hpp"
#include "hub/responses.hpp"
#include "hub/rest_quota.hpp"
#include "hub/tuning.hpp"

namespace syncline::hub {

RestCall::RestCall(Ports ports, std::uint64_t id, access::Verified caller, RestRequest request,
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

void RestCall::prolong() {
  timeout_ = ports_.executor.after(tuning::kErrandTimeout, [this] {
    fail({Code::kTimeout, "request timed out after 60 s; a write may still have been applied"});
  });
}

std::unique_ptr<RoomClient> RestCall::open_transfer() const {
  bus::Bus& bus = ports_.host.bus();
  return std::make_unique<RoomClient>(ports_.executor, bus, bus.local_address("transfer", id_),
                                      caller_, to_);
}

void RestCall::start() {
  started_ = true;
  prolong();
  const Result<void> begun = handler_(*this, request_);
  request_.http.body = Bytes();
  if (!begun.ok()) fail(begun.error());
}

void RestCall::send(bus::Body message, std::shared_ptr<const bus::Precondition> precondition,
                    RoomClient::OnReply next) {
  if (!room_)
    room_.emplace(ports_.executor, ports_.host.bus(), ports_.host.bus().local_address("rest", id_),
                  caller_, to_);
  room_->send(
      std::move(message), std::move(precondition),
      [this, next = std::move(next)](Result<bus::Body> reply) {
        if (!answered()) next(std::move(reply));
      },
      std::exchange(unpaid_bytes_, 0));
}

bool RestCall::may_have_writer_role() const {
  const access::Role role = access::role_on(caller_.token.get(), to_);
  return role == access::Role::kNone ? ports_.host.authorizer().enabled()
                                     : role >= access::Role::kWriter;
}

void RestCall::send_as_subscriber(bus::Body message,
                                  std::shared_ptr<const bus::Precondition> precondition,
                                  RoomClient::OnReply next) {
  const auto subscribe_and_repeat = [this, message, precondition, next](const Error& first) {
    send(bus::Subscribe{.request = RoomClient::kRequest, .url = to_, .takes_partial = true},
         nullptr, [this, message, precondition, next, first](const Result<bus::Body>& joined) {
           if (joined.ok()) return send(message, precondition, next);
           next(joined.error().reason() == "denied" ? first : joined.error());
         });
  };
  send(message, precondition, [this, next, subscribe_and_repeat](Result<bus::Body> reply) {
    if (reply.ok() || reply.error().reason() != "denied") return next(std::move(reply));
    // A reader needs no admission, and its import may have been applied in part.
    send(bus::Describe{.request = RoomClient::kRequest, .url = to_}, nullptr,
         [next, subscribe_and_repeat, denial = reply.error()](const Result<bus::Body>& about) {
           about.ok() ? next(denial) : subscribe_and_repeat(denial);
         });
  });
}

void RestCall::answer(transport::Response response) {
  if (answered()) return;
  warnings_.report(response);
  std::exchange(respond_, nullptr)(std::move(response));
}

void RestCall::fail(const Error& error) {
  if (answered()) return;
  // Not 503, whose Retry-After would invite a repetition.
  if (reports_unknown_outcome_ && bus::may_hide_success(error))
    return answer(error_response(504, bus::unknown_outcome(error)));
  if (error.reason() != host::kTenantRateReason) return answer(error_response(error));
  const auto exceeded = ports_.host.quotas()->check_tenant(caller_.identity, to_, false,
                                                           ports_.host.rooms().ports().clock.now());
  answer(retry_response(error, exceeded ? exceeded->wait : Duration()));
}

}  // namespace syncline::hub
