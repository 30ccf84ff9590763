#include "hub/rest_quota.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "hub/responses.hpp"

namespace syncline::hub {
namespace {

constexpr host::Cost kOneCreate = {1, 0, 0};
static_assert(kOneCreate[host::kCreates] == 1);

transport::Response quota_response(host::Quotas& quotas, log::Throttle& log,
                                   const host::QuotaExceeded& exceeded) {
  quotas.count_exceeded(exceeded.quota);
  log.warning(exceeded.error.message(), exceeded.error.message());
  return retry_response(exceeded.error, exceeded.wait);
}

}  // namespace

transport::Response retry_response(const Error& error, Duration wait) {
  transport::Response response = error_response(error);
  response.headers.add("Retry-After",
                       std::to_string(std::chrono::ceil<std::chrono::seconds>(wait).count()));
  return response;
}

std::variant<Settle, transport::Response> charge_request(host::Quotas& quotas, log::Throttle& log,
                                                         const std::string& identity,
                                                         RouteCost route, RestRequest& request,
                                                         Duration now) {
  if (route == RouteCost::kFree || route == RouteCost::kUpload) return Settle();
  host::Cost cost = {};
  cost[route == RouteCost::kCreate ? host::kCreates : host::kUpdates] = 1;
  cost[host::kBytes] = request.http.body.size();
  if (const auto exceeded = quotas.spend(identity, cost, now))
    return quota_response(quotas, log, *exceeded);
  if (route != RouteCost::kImport || (request.precondition && request.precondition->if_match))
    return Settle();

  // Only the response of an import tells whether it has created the object.
  const auto exceeded = quotas.spend(identity, kOneCreate, now);
  if (!exceeded)
    return Settle([&quotas, identity](transport::Response response) {
      if (response.status != 201) quotas.refund(identity, kOneCreate);
      return response;
    });
  const auto reject = [&quotas, &log, identity, cost, exceeded] {
    quotas.refund(identity, cost);
    return quota_response(quotas, log, *exceeded);
  };
  if (request.precondition) return reject();
  // It may still merge into an object that exists.
  request.precondition = std::make_shared<const bus::Precondition>(
      bus::Precondition{.if_match = bus::VersionSet{.any = true}});
  return Settle([reject](transport::Response response) {
    return response.status == 412 ? reject() : std::move(response);
  });
}

}  // namespace syncline::hub
