#include "hub/rest_updates.hpp"

#include <utility>
#include <vector>

#include "access/rules.hpp"
#include "bus/creation_access.hpp"
#include "crdt/pending_structs.hpp"
#include "crdt/update.hpp"
#include "encoding/json.hpp"
#include "hub/etag.hpp"
#include "hub/responses.hpp"
#include "hub/rest_history.hpp"

namespace syncline::hub {
namespace {

Result<bool> wants_v2(const RestRequest& request) {
  const std::string format = request.query("format", "yjs-v1");
  if (format == "yjs-v1" || format == "yjs-v2") return format == "yjs-v2";
  return Error(Code::kMalformed,
               "invalid ?format= " + quote(format) + ": expected yjs-v1 or yjs-v2");
}

/// The whole object, as one update.
Result<SharedBytes> state_of(const bus::Subscribed& subscribed) {
  if (subscribed.missing.size() == 1) return subscribed.missing.front().update;
  std::vector<Bytes> parts;
  for (const bus::Part& part : subscribed.missing) parts.push_back(*part.update);
  SYNCLINE_TRY_ASSIGN(merged, crdt::merge_updates_v1(parts));
  return share(std::move(merged));
}

Result<SharedBytes> in_format_v2(const Bytes& update) {
  SYNCLINE_TRY_ASSIGN(converted, crdt::convert_update_v1_to_v2(update));
  return share(std::move(converted));
}

void warn_of_trimming(RestCall& call, const RestRequest& request) {
  RestWarnings warnings(request.url);
  warnings.add(crdt::kTrimmedWarning);
  call.warn(std::move(warnings));
}

Error merge_failure(const RestRequest& request, const Error& error) {
  const bool missing = error.code() == Code::kNotFound || error.code() == Code::kGone;
  if (missing && request.precondition && request.precondition->if_match)
    return {Code::kConflict, bus::kPreconditionFailed, "If-Match failed: " + error.message()};
  return error;
}

void merge_update(RestCall& call, const RestRequest& request, const SharedBytes& update) {
  call.send_as_subscriber(
      bus::Edit{.request = RoomClient::kRequest, .url = request.url, .ops = {}, .import = update},
      request.precondition, [&call, &request](const Result<bus::Body>& reply) {
        if (!reply.ok()) return call.fail(merge_failure(request, reply.error()));
        const auto* const trimmed = std::get_if<bus::ValueReply>(&*reply);
        if (trimmed != nullptr && trimmed->value == Value(true)) warn_of_trimming(call, request);
        call.answer(no_content());
      });
}

/// Returns `update` without its pending structs, or `rejection` if it has none.
Result<Bytes> trimmed_state(const Bytes& update, const Error& rejection) {
  Result<crdt::Update> decoded = crdt::decode_update_v1(update);
  const crdt::Doc empty({});
  if (!decoded.ok() || empty.unmet(*decoded).empty()) return rejection;
  SYNCLINE_TRY(crdt::trim_import(*decoded, empty));
  return crdt::encode_update_v1(*decoded);
}

/// Merges into an object that exists, unless that would publish what ?access= restricts.
void merge_unless_open(RestCall& call, const RestRequest& request, const SharedBytes& update) {
  if (request.query("access", "open") == "open") return merge_update(call, request, update);
  call.send(bus::Describe{.request = RoomClient::kRequest, .url = request.url}, nullptr,
            [&call, &request, update](const Result<bus::Body>& reply) {
              if (!reply.ok()) return call.fail(reply.error());
              const Value& about = std::get<bus::ValueReply>(*reply).value;
              if (bus::is_open_room(about["owner"].string(), about["access"]))
                return call.fail(bus::open_room_error(request.url));
              merge_update(call, request, update);
            });
}

void create_or_merge(RestCall& call, const RestRequest& request, const SharedBytes& update) {
  const std::optional<std::string> preset = request.http.query_value("access");
  Value rules = preset ? Value(*preset) : Value();
  access::complete_new_rules(rules, call.caller().token != nullptr);
  call.send(bus::Create{.request = RoomClient::kRequest,
                        .url = request.url,
                        .access = std::move(rules),
                        .state = *update},
            request.precondition, [&call, &request, update](const Result<bus::Body>& reply) {
              if (reply.ok()) return call.answer(created(request, request.url));
              const Error& error = reply.error();
              if (error.reason() == "exists") return merge_unless_open(call, request, update);
              if (request.precondition || error.code() != Code::kMalformed) return call.fail(error);
              Result<Bytes> state = trimmed_state(*update, error);
              if (!state.ok()) return call.fail(state.error());
              warn_of_trimming(call, request);
              create_or_merge(call, request, share(*std::move(state)));
            });
}

}  // namespace

transport::Response created(const RestRequest& request, const std::string& url) {
  auto response =
      transport::Response::json(201, encoding::write_json(Value::object({{"url", url}})));
  response.headers.add("Location", request.location_of(url));
  return response;
}

Result<void> export_update(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(v2, wants_v2(request));
  if (request.http.query_value("at"))
    return export_version(call, request, v2 ? crdt::UpdateFormat::kV2 : crdt::UpdateFormat::kV1);
  call.send(bus::Subscribe{.request = RoomClient::kRequest, .url = request.url, .live = false},
            nullptr,
            call.on<bus::Subscribed>([&call, &request, v2](const bus::Subscribed& subscribed) {
              Result<SharedBytes> state = state_of(subscribed);
              if (state.ok() && v2) state = in_format_v2(**state);
              if (!state.ok())
                return call.fail({Code::kInternal,
                                  "cannot export " + request.url + ": " + state.error().message()});
              call.answer(conditional_get(
                  transport::Response::of(200, "application/octet-stream", *std::move(state)),
                  bus::object_version(subscribed.position, subscribed.epoch),
                  request.precondition.get()));
            }));
  return {};
}

Result<void> import_update(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(v2, wants_v2(request));
  Bytes update = request.http.body;
  if (v2) {
    // A few bytes of format 2 can expand to millions of structs, so check the token first.
    if (!call.may_have_writer_role())
      return Error(Code::kDenied, "denied",
                   call.caller().identity + " may not write to " + request.url +
                       ": its token does not grant the writer role");
    SYNCLINE_TRY_ASSIGN(v1, crdt::convert_update_v2_to_v1(update));
    update = std::move(v1);
  }
  // To a room, an empty state means an empty object.
  if (update.empty()) return Error(Code::kMalformed, "empty body: expected a Yjs update");
  const bool must_exist = request.precondition && request.precondition->if_match;
  (must_exist ? merge_update : create_or_merge)(call, request, share(std::move(update)));
  return {};
}

}  // namespace syncline::hub
