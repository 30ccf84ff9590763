#include "hub/rest_history.hpp"

#include <utility>

#include "encoding/json.hpp"
#include "hub/etag.hpp"
#include "hub/responses.hpp"
#include "hub/rest_content.hpp"

namespace syncline::hub {
namespace {

using HistoryResponder = std::function<transport::Response(bus::ValueReply reply)>;

/// Sends a `history` request, and answers the call with the result of `respond`.
Result<void> send_history(RestCall& call, const RestRequest& request, std::string op,
                          Value arguments, HistoryResponder respond) {
  const bool is_revert = op == "revert";
  call.send(bus::History{.request = RoomClient::kRequest,
                         .url = request.url,
                         .op = std::move(op),
                         .arguments = std::move(arguments)},
            is_revert ? request.precondition : nullptr,
            call.on<bus::ValueReply>([&call, respond = std::move(respond)](bus::ValueReply reply) {
              call.answer(respond(std::move(reply)));
            }));
  return {};
}

transport::Response history_response(const bus::ValueReply& reply) {
  return with_etag(transport::Response::json(200, encoding::write_json(reply.value)),
                   reply.version);
}

Result<std::string> version_in_path(const RestRequest& request) {
  if (request.suffix.size() > 1) return request.suffix.substr(1);
  return Error(Code::kMalformed, "missing version in the path: expected OBJECT/history/VERSION");
}

}  // namespace

Result<void> list_versions(RestCall& call, const RestRequest& request) {
  if (request.suffix.size() > 1)
    return Error(Code::kNotFound, "no route for GET " + request.http.path +
                                      ": read a version with OBJECT/data?at=VERSION");
  Value arguments = Value::object();
  for (const char* name : {"after", "before", "limit"})
    if (const auto value = request.http.query_value(name)) arguments.set(name, *value);
  const std::string named = request.query("named", "false");
  if (named != "true" && named != "false")
    return Error(Code::kMalformed, "invalid ?named= " + quote(named) + ": expected true or false");
  arguments.set("named", named == "true");
  return send_history(call, request, "list", std::move(arguments), history_response);
}

Result<void> name_version(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(at, version_in_path(request));
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"name"}));
  if (const Value* const name = fields.find("name"); name == nullptr || name->is_null())
    return Error(Code::kMalformed, R"(missing field "name": send a body such as {"name":"draft"})");
  fields.set("at", at);
  return send_history(call, request, "name", std::move(fields), history_response);
}

Result<void> unname_version(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(at, version_in_path(request));
  return send_history(call, request, "name", Value::object({{"at", at}, {"name", nullptr}}),
                      [](const bus::ValueReply&) { return no_content(); });
}

Result<void> revert_object(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"at", "only"}));
  return send_history(call, request, "revert", std::move(fields), history_response);
}

Result<void> read_version(RestCall& call, const RestRequest& request, const bus::Place& place) {
  return send_history(
      call, request, "read",
      Value::object({{"at", request.query("at")},
                     {"root", place.root},
                     {"kind", place.kind},
                     {"pointer", place.pointer},
                     {"as_json_text", !request.tags_bytes}}),
      [&request](const bus::ValueReply& reply) { return content_response(request, reply.value); });
}

Result<void> export_version(RestCall& call, const RestRequest& request, crdt::UpdateFormat format) {
  return send_history(call, request, "export", Value::object({{"at", request.query("at")}}),
                      [format](bus::ValueReply reply) {
                        Result<Bytes> state = std::move(reply.value).binary();
                        if (format == crdt::UpdateFormat::kV2)
                          state = crdt::convert_update_v1_to_v2(*state);
                        if (!state.ok()) return error_response(state.error());
                        return transport::Response::of(200, "application/octet-stream",
                                                       share(*std::move(state)));
                      });
}

}  // namespace syncline::hub
