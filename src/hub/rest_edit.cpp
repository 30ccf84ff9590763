#include "hub/rest_edit.hpp"

#include <algorithm>
#include <utility>

#include "bus/edit_operations.hpp"
#include "hub/etag.hpp"
#include "hub/responses.hpp"
#include "hub/rest_content.hpp"
#include "hub/rest_media.hpp"
#include "hub/tuning.hpp"

namespace syncline::hub {
namespace {

using transport::Response;

enum class Style : bool { kEdit, kPatch };

bool has_wildcard(const bus::Precondition* condition) {
  return condition != nullptr && ((condition->if_match && condition->if_match->any) ||
                                  (condition->if_none_match && condition->if_none_match->any));
}

/// The answer has the results of the first `count` of the `sent` operations.
void answer(RestCall& call, const RestRequest& request, Result<bus::Body> reply, std::size_t count,
            std::size_t sent, Style style) {
  if (!reply.ok()) {
    const Error& error = reply.error();
    // RFC 5789 keeps 404 for the resource, and has 409 for a patch that does not fit its state.
    if (style == Style::kPatch && error.reason() == bus::kNoValue)
      return call.fail({Code::kConflict, bus::kNoValue, error.message()});
    return call.fail(error);
  }
  const auto* const done = std::get_if<bus::Done>(&*reply);
  const auto* const value = std::get_if<bus::ValueReply>(&*reply);
  const std::string version = done != nullptr    ? done->version
                              : value != nullptr ? value->version
                                                 : "";
  Result<bus::Edited> edited = bus::read_edit_reply(*std::move(reply), sent);
  if (!edited.ok()) return call.fail(edited.error());
  call.warnings().add_from_room(edited->result.warnings);
  edited->result.results.resize(count);
  const Value body = Value::object({{"results", std::move(edited->result.results)}});
  call.answer(with_etag(
      style == Style::kPatch ? no_content() : Response::json(200, request.json_text(body)),
      version));
}

void send_edit(RestCall& call, const RestRequest& request, const bus::Place& place,
               std::vector<bus::EditOp> ops, Style style) {
  const std::size_t count = ops.size();
  // The room takes the last pointer for the one that a "*" refers to.
  if (has_wildcard(request.precondition.get()) && !place.kind.starts_with("as:"))
    ops.push_back({.op = "get", .pointer = place.pointer});
  if (std::ranges::any_of(ops, bus::may_write)) call.report_unknown_outcome();
  const std::size_t sent = ops.size();
  call.send(bus::Edit{.request = RoomClient::kRequest,
                      .url = request.url,
                      .root = place.root,
                      .kind = place.kind,
                      .ops = std::move(ops)},
            request.precondition, [&call, &request, count, sent, style](Result<bus::Body> reply) {
              answer(call, request, std::move(reply), count, sent, style);
            });
}

/// Returns the JSON pointer in the member `name`.
Result<std::string> pointer_member(const Value& operation, const char* name) {
  const Value* const pointer = operation.find(name);
  if (pointer == nullptr || !pointer->is_string() ||
      !(pointer->string().empty() || pointer->string().starts_with('/')))
    return Error(Code::kMalformed, "expected a JSON pointer in " + quote(name));
  return pointer->string();
}

/// Translates one operation of a JSON Patch whose document is the value at `target`.
Result<bus::EditOp> patch_operation(const Value& json, const std::string& target) {
  const Value* const name = json.is_object() ? json.find("op") : nullptr;
  const std::string op = name != nullptr && name->is_string() ? name->string() : "";
  const bool has_source = op == "move" || op == "copy";
  if (!has_source && op != "add" && op != "remove" && op != "replace" && op != "test")
    return Error(Code::kMalformed,
                 "expected an object whose \"op\" is add, remove, replace, move, copy or test");
  SYNCLINE_TRY_ASSIGN(path, pointer_member(json, "path"));
  bus::EditOp out{.op = op, .pointer = target + path};
  // The path "" replaces the document, even if that is an element of a list.
  if (has_source) {
    SYNCLINE_TRY_ASSIGN(from, pointer_member(json, "from"));
    out.from = target + from;
    if (path.empty()) out.op = from.empty() ? "move" : "copy_over";
  } else if (op == "remove") {
    // As `delete`, but it makes the edit conditional, so that a missing value is "no_value".
    out.op = "delete_existing";
  } else {
    const Value* const value = json.find("value");
    if (value == nullptr) return Error(Code::kMalformed, "missing member \"value\"");
    out.value = *value;
    if (op == "replace") out.op = "set_existing";
    if (op == "add" && path.empty()) out.op = "set";
  }
  return out;
}

Result<std::vector<bus::EditOp>> patch_operations(const Value& patch, const std::string& target) {
  if (!patch.is_array()) return Error(Code::kMalformed, "a JSON Patch must be an array");
  // Each operation gets a copy of the target.
  if (patch.items().size() * target.size() > tuning::kPatchPointerBytes)
    return Error(Code::kTooLarge, "the patch has too many operations for so long a pointer");
  std::vector<bus::EditOp> ops;
  for (const Value& json : patch.items()) {
    Result<bus::EditOp> op = patch_operation(json, target);
    if (!op.ok()) return bus::in_operation(ops.size(), patch.items().size(), op.error());
    ops.push_back(*std::move(op));
  }
  return ops;
}

Response unsupported_patch(const RestRequest& request) {
  const std::string accepted = std::string(kJsonPatch) + ", " + std::string(kMergePatch);
  Response response =
      error_response(unsupported_media(request.http, "expected one of " + accepted));
  response.headers.add("Accept-Patch", accepted);
  return response;
}

}  // namespace

Result<void> post_edit(RestCall& call, const RestRequest& request) {
  if (!request.suffix.empty())
    return Error(Code::kMalformed, "OBJECT/edit takes no pointer: each operation has its own");
  SYNCLINE_TRY_ASSIGN(place, place_of(request));
  SYNCLINE_TRY_ASSIGN(typed, has_typed_forms(request));
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"ops"}));
  SYNCLINE_TRY_ASSIGN(ops, bus::read_operations(
                               fields.find("ops") != nullptr ? std::move(fields["ops"]) : Value()));
  if (!typed && !place.kind.starts_with("as:")) bus::disable_typed_forms(ops);
  send_edit(call, request, place, std::move(ops), Style::kEdit);
  return {};
}

Result<void> patch_data(RestCall& call, const RestRequest& request) {
  const std::string type = media_type_of(request.http);
  if (type != kJsonPatch && type != kMergePatch) {
    call.answer(unsupported_patch(request));
    return {};
  }
  if (request.http.query_value("as"))
    return Error(Code::kMalformed, "?as= does not apply to PATCH, which edits JSON");
  SYNCLINE_TRY_ASSIGN(place, place_of(request));
  SYNCLINE_TRY_ASSIGN(typed, has_typed_forms(request));
  SYNCLINE_TRY_ASSIGN(patch, request.json());
  Result<std::vector<bus::EditOp>> ops =
      type == kJsonPatch
          ? patch_operations(patch, place.pointer)
          : std::vector<bus::EditOp>{
                {.op = "merge", .pointer = place.pointer, .value = std::move(patch)}};
  if (!ops.ok()) return ops.error();
  // By the RFCs, a member "$type" is data.
  if (!typed || !request.http.query_value("typed")) bus::disable_typed_forms(*ops);
  send_edit(call, request, place, *std::move(ops), Style::kPatch);
  return {};
}

}  // namespace syncline::hub
