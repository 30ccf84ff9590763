#include "room/services.hpp"

#include <utility>

namespace syncline::room {

Error other_view(const std::string& url, const char* reason) {
  return {Code::kConflict, reason,
          "this copy has another part of " + url +
              " than this session gets, and merging it would delete the rest: start with an empty "
              "document"};
}

Error outdated_copy(const std::string& url, Code code) {
  return {code, bus::kCompacted,
          "this copy is from before " + url + " was compacted, and would duplicate its content"};
}

Error RoomServices::ended() const {
  if (life == Life::kDeleted) return {Code::kGone, url() + " was deleted"};
  if (life == Life::kFailed)
    return {Code::kUnavailable, "storage", url() + " could not be stored; try again"};
  return shutting_down();
}

void RoomServices::log_head(const std::string& author) const {
  log.append_head(author);
  release_epoch();
}

void RoomServices::release_epoch() const {
  if (const std::uint64_t epoch = state.head.epoch; epoch != subscribers.released_epoch())
    when_durable([this, epoch] { subscribers.release_epoch(epoch); });
}

void RoomServices::send(const bus::Address& to, bus::Body body) const {
  log.outputs().push(bus::Message{.from = url(), .to = to, .body = std::move(body)});
}

void RoomServices::refuse(const bus::Message& request, const Error& error, std::string rule) const {
  ports.counters.rejected(error.reason());
  if (const bus::Update* update = std::get_if<bus::Update>(&request.body)) {
    send(request.from, bus::UpdateRefused{.sequence = update->sequence,
                                          .code = error.code(),
                                          .reason = std::string(error.reason()),
                                          .message = error.message(),
                                          .rule = std::move(rule),
                                          .epoch = state.head.epoch});
  } else {
    send(request.from, bus::Refused{.request = bus::request_of(request.body),
                                    .code = error.code(),
                                    .reason = std::string(error.reason()),
                                    .message = error.message(),
                                    .rule = std::move(rule)});
  }
}

}  // namespace syncline::room
