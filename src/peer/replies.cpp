#include "peer/replies.hpp"

#include <utility>

#include "table/table.hpp"

namespace syncline::peer {
namespace {

void send_progress(const Context& context, const bus::Message& notice, Handle& timer) {
  bus::Bus& bus = context.rooms->ports().bus;
  timer = context.executor.after(tuning::kProgressPeriod, [&context, &bus, notice, &timer] {
    if (bus.attached(notice.to)) send_progress(context, bus::Message(notice), timer);
  });
  bus.send(notice);
}

}  // namespace

void answer(const Context& context, const bus::Message& request, const Result<void>& result,
            bus::Body reply) {
  bus::Bus& bus = context.rooms->ports().bus;
  if (!result.ok()) return bus.refuse(request, result.error());
  bus.send({.from = request.to, .to = request.from, .body = std::move(reply)});
}

Done<> reply_to(const Context& context, const bus::Message& request) {
  return [&context, request](const Result<void>& result) {
    answer(context, request, result, bus::Done{bus::request_of(request.body)});
  };
}

std::shared_ptr<Handle> prolong(const Context& context, const bus::Message& request) {
  auto timer = std::make_shared<Handle>();
  if (!request.plain)
    send_progress(context,
                  {.from = request.to,
                   .to = request.from,
                   .body = bus::Provisional{bus::request_of(request.body)}},
                  *timer);
  return timer;
}

}  // namespace syncline::peer
