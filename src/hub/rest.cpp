// Admits REST requests, queues them fairly, and ends them.
#include "hub/rest.hpp"

#include <optional>
#include <string>
#include <utility>

#include "access/claims.hpp"
#include "hub/cors.hpp"
#include "hub/responses.hpp"
#include "hub/rest_files.hpp"
#include "hub/rest_quota.hpp"
#include "hub/rest_routes.hpp"
#include "hub/tuning.hpp"
#include "stored/memory/budget.hpp"

namespace syncline::hub {

using transport::Request;
using transport::Response;

namespace {

Response queue_full() {
  return error_response(
      {Code::kUnavailable, "busy", "too many requests of this identity are pending: retry later"});
}

}  // namespace

Rest::Rest(Executor& executor, Clock& clock, Random& random, host::Host& host,
           log::Throttle& rejections)
    : executor_(executor), clock_(clock), random_(random), host_(host), rejections_(rejections) {}

Rest::~Rest() {
  // An answer may let the next request in.
  scope_.close();
}

Result<access::Verified> Rest::authenticate(const Request& request, access::Claim claim) {
  // A hub without authentication also takes the identity from a token.
  if (claim.identity.empty()) claim.identity = access::bearer_of(claim.token);
  Result<access::Verified> caller = host_.verify(claim);
  if (!caller.ok()) log_rejection(rejections_, request, caller.error());
  return caller;
}

std::optional<Response> Rest::refuse_body(const Request& head, const access::Claim& claim,
                                          std::size_t bytes, Handle& coming) {
  const Result<access::Verified> caller = authenticate(head, claim);
  if (!caller.ok()) return error_response(caller.error());
  const std::string& identity = caller->identity;
  stored::MemoryBudget* const memory = host_.rooms().ports().memory;
  Result<Handle> buffer = memory != nullptr ? memory->claim_buffer(bytes) : Handle();
  if (!buffer.ok()) return error_response(buffer.error());
  if (!turns_.expect(identity, bytes)) return queue_full();
  coming = Handle([came = scope_.bind([this, identity, bytes] { turns_.came(identity, bytes); }),
                   claimed = std::make_shared<Handle>(*std::move(buffer))]() mutable {
    claimed->reset();
    came();
  });
  return std::nullopt;
}

void Rest::count_unread(const std::string& identity, SharedBytes& body) {
  struct Answer {
    SharedBytes bytes;
    Handle unread;
  };
  const std::size_t size = body->size();
  turns_.answer(identity, size);
  const auto answer = std::make_shared<Answer>();
  answer->bytes = std::move(body);
  answer->unread = Handle([this, identity, size, alive = scope_.watch()] {
    if (alive.expired()) return;
    // Whoever lets it go is in the middle of something.
    executor_.post([this, identity, size, alive] {
      if (alive.expired()) return;
      turns_.read(identity, size);
      start_next();
    });
  });
  body = SharedBytes(answer, answer->bytes.get());
}

std::shared_ptr<Handle> Rest::count_transfer(const std::string& identity) {
  if (transfers_[identity] >= tuning::kTransfersOfOneMax) return nullptr;
  ++transfers_[identity];
  return std::make_shared<Handle>(scope_.bind([this, identity] {
    if (--transfers_[identity] == 0) transfers_.erase(identity);
  }));
}

void Rest::count_download(const std::string& identity, Response& response) {
  const auto counted =
      std::make_shared<std::pair<decltype(response.stream), std::shared_ptr<Handle>>>(
          std::move(response.stream), count_transfer(identity));
  if (counted->second)
    response.stream = {counted, counted->first.get()};
  else
    response = queue_full();
}

void Rest::handle(Request request, access::Claim claim,
                  transport::RequestHandler::Respond respond) {
  const auto answer = [respond = std::move(respond)](Response response) {
    // Browsers cache a 410, but an object can be created again.
    if (!response.headers.find("Cache-Control")) response.headers.add("Cache-Control", "no-store");
    respond(std::move(response));
  };
  if (request.method == "OPTIONS") return answer(preflight_response(request.headers));
  Result<RestRequest> parsed = RestRequest::parse(std::move(request));
  if (!parsed.ok()) return answer(error_response(parsed.error()));
  parsed->memory = host_.rooms().ports().memory;
  auto route = find_route(*parsed);
  if (auto* const rejection = std::get_if<Response>(&route)) return answer(std::move(*rejection));
  const Result<access::Verified> who = has_link(*parsed)
                                           ? verify_link(host_, *parsed)
                                           : authenticate(parsed->http, std::move(claim));
  if (!who.ok()) return answer(error_response(who.error()));
  Settle settle;
  if (host::Quotas* const quotas = host_.quotas(); quotas != nullptr && quotas->enabled()) {
    auto charged = charge_request(*quotas, rejections_, who->identity,
                                  std::get<FoundRoute>(route).cost, *parsed, clock_.now());
    if (auto* const limited = std::get_if<Response>(&charged)) return answer(std::move(*limited));
    settle = std::get<Settle>(std::move(charged));
  }

  const std::uint64_t id = ++last_call_;
  const std::size_t bytes = tuning::kWaitingBytes + parsed->http.body.size();
  const RouteCost cost = std::get<FoundRoute>(route).cost;
  const std::size_t written = cost == RouteCost::kFree ? 0 : parsed->http.body.size();
  const bool streams = parsed->http.stream != nullptr;
  const std::shared_ptr<Handle> upload = streams ? count_transfer(who->identity) : nullptr;
  if (scope_.is_closed() || (streams ? !upload : !turns_.wait(who->identity, id, bytes)))
    return answer(queue_full());
  // A call cannot be destroyed from inside its own answer.
  const auto end = [this, id, identity = who->identity, alive = scope_.watch(), answer, settle,
                    upload](Response response) {
    if (settle) response = settle(std::move(response));
    if (!alive.expired() && response.stream) count_download(identity, response);
    if (!alive.expired() && response.body) count_unread(identity, response.body);
    answer(std::move(response));
    if (alive.expired()) return;
    executor_.post([this, id, alive] {
      if (alive.expired()) return;
      // One that waited too long is forgotten when its turn comes, which may have been before this.
      const auto found = calls_.find(id);
      if (found == calls_.end() || !found->second->started()) return;
      finish(id);
      start_next();
    });
  };
  calls_[id] =
      std::make_unique<RestCall>(RestCall::Ports{executor_, random_, host_}, id, *who,
                                 *std::move(parsed), std::get<FoundRoute>(route).handler, end);
  calls_.at(id)->charge_next(written);
  streams ? calls_.at(id)->start() : start_next();
}

void Rest::start_next() {
  while (const auto id = turns_.begin()) {
    RestCall& call = *calls_.at(*id);
    // A call that timed out in the queue has its answer.
    call.answered() ? finish(*id) : call.start();
  }
}

void Rest::finish(std::uint64_t id) {
  const auto found = calls_.find(id);
  if (!found->second->streams()) turns_.end(found->second->caller().identity);
  calls_.erase(found);
}

}  // namespace syncline::hub
