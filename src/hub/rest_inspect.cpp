#include "hub/rest_inspect.hpp"

#include <utility>

#include "encoding/json.hpp"
#include "hub/responses.hpp"

namespace syncline::hub {
namespace {

Result<void> send_inspect(RestCall& call, const RestRequest& request, std::string op,
                          Value arguments) {
  call.send(bus::Inspect{.request = RoomClient::kRequest,
                         .url = request.url,
                         .op = std::move(op),
                         .arguments = std::move(arguments)},
            nullptr, call.on<bus::ValueReply>([&call](const bus::ValueReply& reply) {
              call.answer(transport::Response::json(200, encoding::write_json(reply.value)));
            }));
  return {};
}

}  // namespace

Result<void> get_subscribers(RestCall& call, const RestRequest& request) {
  return send_inspect(call, request, "subscribers", Value::object());
}

Result<void> get_rules(RestCall& call, const RestRequest& request) {
  const std::string scope = request.query("scope", "object");
  if (scope != "object" && scope != "hub")
    return Error(Code::kMalformed, "invalid ?scope= " + quote(scope) + ": expected object or hub");
  return send_inspect(call, request, scope == "hub" ? "hub_rules" : "rules", Value::object());
}

Result<void> post_check(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"identity", "action", "root", "path", "value",
                                              "grant", "groups", "roles"}));
  return send_inspect(call, request, "check", std::move(fields));
}

}  // namespace syncline::hub
