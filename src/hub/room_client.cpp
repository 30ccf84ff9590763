#include "hub/room_client.hpp"

#include <utility>

#include "bus/app_version.hpp"
#include "bus/files.hpp"
#include "bus/grants.hpp"

namespace syncline::hub {

RoomClient::RoomClient(Executor& executor, bus::Bus& bus, bus::Address address,
                       access::Verified caller, std::string url)
    : executor_(executor),
      bus_(bus),
      address_(std::move(address)),
      caller_(std::move(caller)),
      url_(std::move(url)),
      attached_(bus.attach(address_, gate_,
                           [this](bus::Message message) { receive(std::move(message.body)); })) {}

RoomClient::~RoomClient() {
  attached_.reset();
  // The request id makes it queue behind a subscription that still waits for the room to load.
  if (subscribed_) post(bus::Unsubscribe{.request = kRequest}, nullptr);
  if (has_uploaded_)
    post(bus::File{.request = kRequest, .url = url_, .op = bus::file_op::kAbort}, nullptr);
}

void RoomClient::send(bus::Body request, std::shared_ptr<const bus::Precondition> precondition,
                      OnReply on_reply, std::uint64_t unpaid_bytes) {
  const auto* const subscribe = std::get_if<bus::Subscribe>(&request);
  if ((subscribe != nullptr && subscribe->live) || std::holds_alternative<bus::Create>(request) ||
      std::holds_alternative<bus::WatchList>(request))
    subscribed_ = true;
  if (const auto* const file = std::get_if<bus::File>(&request))
    has_uploaded_ |= file->op == bus::file_op::kBegin;
  on_reply_ = std::move(on_reply);
  post(std::move(request), std::move(precondition), unpaid_bytes);
}

void RoomClient::post(bus::Body body, std::shared_ptr<const bus::Precondition> precondition,
                      std::uint64_t unpaid_bytes) {
  bus_.send({.from = address_,
             .to = url_,
             .identity = caller_.identity,
             .token = caller_.token,
             .body = std::move(body),
             .precondition = std::move(precondition),
             .app_version = bus::kHighestAppVersion,
             .unpaid_bytes = unpaid_bytes});
}

void RoomClient::receive(bus::Body body) {
  if (const auto* refused = std::get_if<bus::Refused>(&body)) {
    subscribed_ = false;
    return finish(Error(refused->code, refused->reason, refused->message));
  }
  if (auto* ended = std::get_if<bus::Unsubscribed>(&body)) {
    if (ended->reason == bus::kNoGrant) ended->reason = "denied";
    return finish(Error(ended->code, ended->reason,
                        "the request to " + url_ + " was interrupted: " + ended->reason));
  }
  if (std::holds_alternative<bus::Deleted>(body))
    return finish(Error(Code::kGone, url_ + " was deleted"));
  if (bus::request_of(body) != 0 && !std::holds_alternative<bus::Provisional>(body))
    finish(std::move(body));
}

void RoomClient::finish(Result<bus::Body> reply) {
  if (!on_reply_) return;
  // The room is still in its turn.
  executor_.post(scope_.bind([on_reply = std::exchange(on_reply_, nullptr),
                              reply = std::move(reply)]() mutable { on_reply(std::move(reply)); }));
}

}  // namespace syncline::hub
