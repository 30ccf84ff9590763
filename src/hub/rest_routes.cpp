#include "hub/rest_routes.hpp"

#include <array>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bus/address.hpp"
#include "bus/app_version.hpp"
#include "bus/creation_access.hpp"
#include "bus/edit_operations.hpp"
#include "bus/maintenance.hpp"
#include "encoding/json.hpp"
#include "hub/etag.hpp"
#include "hub/responses.hpp"
#include "hub/rest_content.hpp"
#include "hub/rest_edit.hpp"
#include "hub/rest_files.hpp"
#include "hub/rest_history.hpp"
#include "hub/rest_inspect.hpp"
#include "hub/rest_updates.hpp"
#include "hub/rest_upload.hpp"
#include "object/client_id.hpp"
#include "object/initial.hpp"

namespace syncline::hub {
namespace {

using transport::Response;

constexpr std::uint64_t kListPage = 1000;
constexpr bus::RequestId kRequest = RoomClient::kRequest;

template <typename T>
Result<T> field(const Value& fields, std::string_view name, T otherwise) {
  const Value* const value = fields.find(name);
  if (value == nullptr) return otherwise;
  try {
    return value->as<T>();
  } catch (const Error& error) {
    return Error(Code::kMalformed, "invalid field " + quote(name) + ": " + error.message());
  }
}

Result<std::string> name_in_path(const RestRequest& request) {
  if (request.suffix.size() > 1) return request.suffix.substr(1);
  return Error(Code::kMalformed,
               "missing name in the path: expected OBJECT/" + request.action + "/NAME");
}

Response json_response(const Value& value) {
  return Response::json(200, encoding::write_json(value));
}

/// Has the room check the request's precondition and apply `message`; answers 204.
Result<void> write(RestCall& call, const RestRequest& request, bus::Body message) {
  call.send(std::move(message), request.precondition,
            call.on<bus::Done>([&call](const bus::Done& done) {
              call.warnings().add_from_room(done.warnings);
              call.answer(with_etag(no_content(), done.version));
            }));
  return {};
}

Result<void> maintain(RestCall& call, const RestRequest& request, const char* op,
                      Value arguments = {}) {
  call.send(
      bus::Maintain{
          .request = kRequest, .url = request.url, .op = op, .arguments = std::move(arguments)},
      request.http.method == "POST" ? request.precondition : nullptr,
      call.on<bus::ValueReply>(
          [&call](const bus::ValueReply& reply) { call.answer(json_response(reply.value)); }));
  return {};
}

// ---- objects ------------------------------------------------------------------------------------

Result<void> list(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(glob, bus::named_glob(request.query("glob")));
  call.redirect(bus::Address(bus::kRooms));
  const std::string all = request.query("all", "false");
  if (all != "true" && all != "false")
    return Error(Code::kMalformed, "invalid ?all= " + quote(all) + ": expected true or false");
  if (all == "true")
    return maintain(call, request, bus::maintenance_op::kListAll,
                    Value::object({{"glob", glob}, {"after", request.query("after")}}));
  call.send(
      bus::List{
          .request = kRequest, .glob = glob, .after = request.query("after"), .limit = kListPage},
      nullptr, call.on<bus::Entries>([&call](const bus::Entries& page) {
        Value::Array objects;
        for (const bus::Entry& entry : page.entries) objects.push_back(bus::listed(entry));
        call.answer(json_response(Value::object({{"objects", std::move(objects)}})));
      }));
  return {};
}

Result<void> get_tenants(RestCall& call, const RestRequest& request) {
  call.redirect(bus::Address(bus::kRooms));
  const Value name = request.suffix.empty() ? Value() : Value(request.suffix.substr(1));
  return maintain(call, request, bus::maintenance_op::kTenants, Value::object({{"name", name}}));
}

Result<void> run_query(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"glob", "only", "after", "limit", "where", "order",
                                              "search", "search_in", "count", "versions"}));
  SYNCLINE_TRY_ASSIGN(glob, field<std::string>(fields, "glob", request.query("glob")));
  SYNCLINE_TRY_ASSIGN(only, field<std::vector<std::string>>(fields, "only", {}));
  SYNCLINE_TRY_ASSIGN(after, field<std::string>(fields, "after", request.query("after")));
  if (request.http.query_value("limit"))
    return Error(Code::kMalformed, "a query takes \"limit\" in its body, not as ?limit=");
  SYNCLINE_TRY_ASSIGN(limit, field<std::uint64_t>(fields, "limit", kListPage));
  bus::WatchList once{kRequest, 1, glob, after, limit, only, Value::object({{"once", true}})};
  for (const char* const name : {"where", "order", "search", "search_in", "count", "versions"})
    if (const Value* const option = fields.find(name)) once.options.set(name, *option);
  call.redirect(bus::Address(bus::kLists));
  call.send(std::move(once), nullptr,
            call.on<bus::ListChanged>([&call, &request](const bus::ListChanged& page) {
              Value::Array objects;
              for (const bus::Entry& entry : page.entries) objects.push_back(bus::listed(entry));
              Value result = Value::object(
                  {{"objects", Value()}, {"more", page.more}, {"total", page.summary["total"]}});
              result.set("objects", std::move(objects));
              call.answer(Response::json(200, request.json_text(std::move(result))));
            }));
  return {};
}

Result<bus::Create> creation_options(const std::string& url, const Value& fields) {
  bus::Create options{.request = kRequest, .url = url, .access = {}};
  if (const Value* const access = fields.find("access")) options.access = *access;
  if (const Value* const schema = fields.find("schema")) options.schema = *schema;
  SYNCLINE_TRY_ASSIGN(durable, field<bool>(fields, "durable", true));
  options.durable = durable;
  SYNCLINE_TRY_ASSIGN(invite, field<Value>(fields, "invite", Value::array()));
  Error invalid(Code::kMalformed, "invalid field \"invite\": expected an array of identities");
  if (!invite.is_array()) return invalid;
  for (const Value& identity : invite.items()) {
    if (!identity.is_string()) return invalid;
    options.invite.push_back(identity.string());
  }
  return options;
}

Result<void> create(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"url", "data", "access", "invite", "schema",
                                              "durable", "min_app_version", "members"}));
  if (fields.find("url") == nullptr)
    return Error(Code::kMalformed,
                 R"(missing field "url": send a body such as {"url":"comm://example.org/board"})");
  SYNCLINE_TRY_ASSIGN(name, field<std::string>(fields, "url", ""));
  SYNCLINE_TRY_ASSIGN(url, bus::named_object(name));
  SYNCLINE_TRY_ASSIGN(options, creation_options(url, fields));
  RestWarnings warnings(url);
  SYNCLINE_TRY(
      warnings.check_rules(options.access, text_of(request.http.body), "access", call.policy()));
  warnings.check_schema(options.schema);
  call.warn(std::move(warnings));
  crdt::Doc doc({.client = object::draw_client_id(call.random()), .cleanup = false});
  SYNCLINE_TRY_ASSIGN(typed, has_typed_forms(request));
  const Value empty = Value::object();
  const Value* const data = fields.find("data");
  SYNCLINE_TRY(object::fill_initial(doc, data != nullptr ? *data : empty,
                                    static_cast<content::TypedForms>(typed)));
  options.state = doc.encode_state_as_update_v1();
  if (const Result<access::Rules> rules = access::Rules::parse(options.access); rules.ok())
    call.warnings().add_from_room(access::data_warnings_of(*rules, doc));
  SYNCLINE_TRY_ASSIGN(version, field<Value>(fields, "min_app_version", Value(0)));
  SYNCLINE_TRY_ASSIGN(minimum, bus::read_min_app_version(version));
  SYNCLINE_TRY_ASSIGN(members, field<Value>(fields, "members", Value()));
  access::complete_new_rules(options.access, call.caller().token != nullptr);
  options.access = bus::creation_access(std::move(options.access), minimum, std::move(members));
  const auto on_created = [&call, &request, url](const Result<bus::Body>& reply) {
    if (reply.ok()) return call.answer(created(request, url));
    const Error& error = reply.error();
    if (!request.precondition || error.reason() != "exists") return call.fail(error);
    call.fail({Code::kConflict, bus::kPreconditionFailed,
               "If-None-Match: * failed: " + url + " already exists"});
  };
  call.redirect(url);
  if (!request.precondition) {
    call.send(std::move(options), nullptr, on_created);
    return {};
  }
  // Creating replaces a damaged object, which the condition forbids.
  call.send(bus::Describe{.request = kRequest, .url = url}, nullptr,
            [&call, options = std::move(options), on_created](const Result<bus::Body>& about) {
              if (!about.ok() && about.error().reason() == "storage")
                return call.fail(about.error());
              call.send(options, nullptr, on_created);
            });
  return {};
}

Result<void> describe(RestCall& call, const RestRequest& request) {
  // Never 304: the description also has fields that the version does not cover, like subscribers.
  const bus::Precondition if_match{.if_match = request.precondition ? request.precondition->if_match
                                                                    : std::nullopt};
  call.send(bus::Describe{.request = kRequest, .url = request.url}, nullptr,
            call.on<bus::ValueReply>([&call, if_match](const bus::ValueReply& reply) {
              call.answer(conditional_get(json_response(reply.value), reply.version, &if_match));
            }));
  return {};
}

Result<void> remove(RestCall& call, const RestRequest& request) {
  return write(call, request, bus::Delete{.request = kRequest, .url = request.url});
}

Result<void> compact(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"auto", "erase_history"}));
  SYNCLINE_TRY_ASSIGN(erases, field<bool>(fields, "erase_history", false));
  if (erases && fields.find("auto") != nullptr)
    return Error(Code::kMalformed, R"(give either "auto" or "erase_history")");
  if (erases) return maintain(call, request, bus::maintenance_op::kEraseHistory);
  SYNCLINE_TRY_ASSIGN(automatic, field<bool>(fields, "auto", false));
  bus::Compact message{.request = kRequest, .url = request.url};
  if (fields.find("auto") != nullptr) {
    message.mode = automatic ? bus::Compact::kAutoOn : bus::Compact::kAutoOff;
    return write(call, request, std::move(message));
  }
  call.send(std::move(message), request.precondition,
            call.on<bus::ValueReply>([&call](const bus::ValueReply& reply) {
              call.answer(json_response(reply.value));
            }));
  return {};
}

Result<void> usage(RestCall& call, const RestRequest& request) {
  return maintain(call, request, bus::maintenance_op::kUsage);
}

Result<void> erase_identity(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"identity", "dry_run", "lift_kicks"}));
  if (fields.find("identity") == nullptr)
    return Error(Code::kMalformed, R"(missing field "identity")");
  SYNCLINE_TRY(field<std::string>(fields, "identity", ""));
  for (const char* const flag : {"dry_run", "lift_kicks"})
    SYNCLINE_TRY(field<bool>(fields, flag, false));
  return maintain(call, request, bus::maintenance_op::kEraseIdentity, std::move(fields));
}

Result<void> set_schema(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(
      fields, request.fields({"schema", "operations", "min_app_version", "if_epoch", "dry_run"}));
  if (fields.find("schema") == nullptr)
    return Error(Code::kMalformed,
                 R"(missing field "schema": give a JSON Schema, or null for none)");
  SYNCLINE_TRY_ASSIGN(operations, field<Value>(fields, "operations", Value::array()));
  SYNCLINE_TRY_ASSIGN(ops, bus::read_operations(std::move(operations)));
  SYNCLINE_TRY_ASSIGN(typed, has_typed_forms(request));
  if (!typed) bus::disable_typed_forms(ops);
  SYNCLINE_TRY_ASSIGN(minimum, field<Value>(fields, "min_app_version", Value()));
  SYNCLINE_TRY_ASSIGN(if_epoch, field<std::uint64_t>(fields, "if_epoch", 0));
  SYNCLINE_TRY_ASSIGN(dry_run, field<bool>(fields, "dry_run", false));
  if (!dry_run) call.report_unknown_outcome();
  call.send(bus::SetSchema{.request = kRequest,
                           .url = request.url,
                           .schema = std::move(fields["schema"]),
                           .ops = std::move(ops),
                           .min_app_version = std::move(minimum),
                           .if_epoch = if_epoch,
                           .dry_run = dry_run},
            request.precondition, call.on<bus::ValueReply>([&call](const bus::ValueReply& reply) {
              call.answer(with_etag(json_response(reply.value), reply.version));
            }));
  return {};
}

// ---- content as JSON ----------------------------------------------------------------------------

Result<void> read(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(place, place_of(request));
  if (request.http.query_value("at")) return read_version(call, request, place);
  call.send(bus::Read{.request = kRequest,
                      .url = request.url,
                      .root = place.root,
                      .kind = place.kind,
                      .pointer = place.pointer,
                      .as_json_text = !request.tags_bytes},
            nullptr, call.on<bus::ValueReply>([&call, &request](const bus::ValueReply& reply) {
              call.answer(conditional_get(content_response(request, reply.value), reply.version,
                                          request.precondition.get()));
            }));
  return {};
}

Result<void> edit(RestCall& call, const RestRequest& request, std::string op, Value value) {
  SYNCLINE_TRY_ASSIGN(place, place_of(request));
  bus::Edit message{
      .request = kRequest, .url = request.url, .root = place.root, .kind = place.kind};
  message.ops.push_back({.op = std::move(op), .pointer = place.pointer, .value = std::move(value)});
  return write(call, request, std::move(message));
}

Result<void> set(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(put, put_operation(request));
  return edit(call, request, std::move(put.op), std::move(put.value));
}

Result<void> unset(RestCall& call, const RestRequest& request) {
  return edit(call, request, "delete", nullptr);
}

// ---- access and ownership -----------------------------------------------------------------------

Result<void> set_access(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(rules, request.json());
  RestWarnings warnings(request.url);
  SYNCLINE_TRY(warnings.check_rules(rules, text_of(request.http.body), {}, call.policy()));
  call.warn(std::move(warnings));
  access::add_version(rules);
  return write(call, request,
               bus::SetAccess{.request = kRequest, .url = request.url, .access = std::move(rules)});
}

Result<void> invite(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"identity"}));
  SYNCLINE_TRY_ASSIGN(identity, field<std::string>(fields, "identity", ""));
  return write(call, request,
               bus::Invite{.request = kRequest, .url = request.url, .identity = identity});
}

Result<void> set_member(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(identity, name_in_path(request));
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"role"}));
  if (fields.find("role") == nullptr)
    return Error(Code::kMalformed,
                 R"(missing field "role": give a name such as "editor", or null)");
  return write(
      call, request,
      bus::SetMember{
          .request = kRequest, .url = request.url, .identity = identity, .role = fields["role"]});
}

Result<void> remove_member(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(identity, name_in_path(request));
  return write(call, request,
               bus::SetMember{
                   .request = kRequest, .url = request.url, .identity = identity, .remove = true});
}

Result<void> kick(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"identity", "reason"}));
  SYNCLINE_TRY_ASSIGN(identity, field<std::string>(fields, "identity", ""));
  SYNCLINE_TRY_ASSIGN(reason, field<std::string>(fields, "reason", ""));
  return write(
      call, request,
      bus::Kick{.request = kRequest, .url = request.url, .identity = identity, .reason = reason});
}

Result<void> transfer(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"to", "at_once", "leave"}));
  if (fields.find("to") == nullptr)
    return Error(Code::kMalformed,
                 R"(missing field "to": give the new owner's identity, or "" to cancel an offer)");
  SYNCLINE_TRY_ASSIGN(to, field<std::string>(fields, "to", ""));
  SYNCLINE_TRY_ASSIGN(at_once, field<bool>(fields, "at_once", false));
  SYNCLINE_TRY_ASSIGN(leave, field<bool>(fields, "leave", false));
  return write(
      call, request,
      bus::Transfer{
          .request = kRequest, .url = request.url, .to = to, .at_once = at_once, .leave = leave});
}

Result<void> accept(RestCall& call, const RestRequest& request) {
  call.send(bus::TakeOver{.request = kRequest, .url = request.url}, nullptr,
            [&call, &request](const Result<bus::Body>& taken) {
              if (taken.ok()) return call.answer(no_content());
              if (taken.error().code() != Code::kDenied) return call.fail(taken.error());
              // There is no offer of ownership. Subscribing accepts an invitation.
              call.send(
                  bus::Subscribe{.request = kRequest, .url = request.url, .takes_partial = true},
                  nullptr, call.on<bus::Subscribed>([&call](const bus::Subscribed&) {
                    call.answer(no_content());
                  }));
            });
  return {};
}

Result<void> decline(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(fields, request.fields({"reason"}));
  SYNCLINE_TRY_ASSIGN(reason, field<std::string>(fields, "reason", ""));
  const auto declining = [&request, reason](std::string_view what) {
    return bus::Decline{
        .request = kRequest, .url = request.url, .what = std::string(what), .reason = reason};
  };
  call.send(
      declining(bus::kOwnership), nullptr, call.on<bus::Done>([&call, declining](const bus::Done&) {
        call.send(declining(bus::kInvitation), nullptr,
                  call.on<bus::Done>([&call](const bus::Done&) { call.answer(no_content()); }));
      }));
  return {};
}

// ---- methods and events -------------------------------------------------------------------------

Result<Value> optional_json(const RestRequest& request) {
  return request.http.body.empty() ? Result<Value>(Value()) : request.json();
}

Result<void> execute(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(method, name_in_path(request));
  SYNCLINE_TRY_ASSIGN(parameters, optional_json(request));
  call.send(bus::Execute{.request = kRequest,
                         .url = request.url,
                         .method = method,
                         .parameters = std::move(parameters)},
            nullptr, call.on<bus::ValueReply>([&call, &request](const bus::ValueReply& reply) {
              call.answer(Response::json(200, request.json_text(reply.value)));
            }));
  return {};
}

Result<void> event(RestCall& call, const RestRequest& request) {
  SYNCLINE_TRY_ASSIGN(name, name_in_path(request));
  SYNCLINE_TRY_ASSIGN(value, optional_json(request));
  call.send_as_subscriber(
      bus::Event{.request = kRequest, .name = name, .value = std::move(value), .standalone = true},
      request.precondition,
      call.on<bus::Done>([&call](const bus::Done&) { call.answer(no_content()); }));
  return {};
}

// ---- the table ----------------------------------------------------------------------------------

/// The preconditions that a route evaluates.
enum class Conditions { kNone, kIfNoneMatchAny, kAll };

struct Route {
  std::string_view method;
  std::string_view action;
  /// Comes before the handler, so that a route without it does not compile.
  RouteCost cost;
  RestCall::Handler handler;
  Conditions conditions = Conditions::kNone;

  bool evaluates(const bus::Precondition& precondition) const {
    if (conditions != Conditions::kIfNoneMatchAny) return conditions == Conditions::kAll;
    return !precondition.if_match && precondition.if_none_match && precondition.if_none_match->any;
  }
};

constexpr std::array kRoutes = {
    Route{"GET", RestRequest::kCollection, RouteCost::kFree, list},
    Route{"POST", RestRequest::kCollection, RouteCost::kCreate, create,
          Conditions::kIfNoneMatchAny},
    Route{"POST", RestRequest::kQuery, RouteCost::kFree, run_query},
    Route{"GET", RestRequest::kTenants, RouteCost::kFree, get_tenants},
    Route{"GET", RestRequest::kObject, RouteCost::kFree, describe, Conditions::kAll},
    Route{"DELETE", RestRequest::kObject, RouteCost::kFree, remove, Conditions::kAll},
    Route{"GET", "data", RouteCost::kFree, read, Conditions::kAll},
    Route{"PUT", "data", RouteCost::kUpdate, set, Conditions::kAll},
    Route{"DELETE", "data", RouteCost::kUpdate, unset, Conditions::kAll},
    Route{"PATCH", "data", RouteCost::kUpdate, patch_data, Conditions::kAll},
    Route{"POST", "edit", RouteCost::kUpdate, post_edit, Conditions::kAll},
    Route{"GET", "update", RouteCost::kFree, export_update, Conditions::kAll},
    Route{"POST", "update", RouteCost::kImport, import_update, Conditions::kAll},
    Route{"PUT", "access", RouteCost::kFree, set_access, Conditions::kAll},
    Route{"PUT", "schema", RouteCost::kUpdate, set_schema, Conditions::kAll},
    Route{"POST", "compact", RouteCost::kFree, compact, Conditions::kAll},
    Route{"GET", "usage", RouteCost::kFree, usage},
    Route{"POST", "erase-identity", RouteCost::kFree, erase_identity},
    Route{"POST", "files", RouteCost::kUpload, upload_file},
    Route{"GET", "files", RouteCost::kFree, get_files},
    Route{"GET", "link", RouteCost::kFree, get_file_link},
    Route{"DELETE", "files", RouteCost::kFree, delete_file},
    Route{"GET", "subscribers", RouteCost::kFree, get_subscribers},
    Route{"GET", "rules", RouteCost::kFree, get_rules},
    Route{"POST", "check", RouteCost::kFree, post_check},
    Route{"GET", "history", RouteCost::kFree, list_versions},
    Route{"PUT", "history", RouteCost::kFree, name_version},
    Route{"DELETE", "history", RouteCost::kFree, unname_version},
    Route{"POST", "revert", RouteCost::kUpdate, revert_object, Conditions::kAll},
    Route{"POST", "invite", RouteCost::kFree, invite},
    Route{"PUT", "members", RouteCost::kFree, set_member, Conditions::kAll},
    Route{"DELETE", "members", RouteCost::kFree, remove_member, Conditions::kAll},
    Route{"POST", "kick", RouteCost::kFree, kick},
    Route{"POST", "transfer", RouteCost::kFree, transfer},
    Route{"POST", "accept", RouteCost::kFree, accept},
    Route{"POST", "decline", RouteCost::kFree, decline},
    Route{"POST", "execute", RouteCost::kFree, execute},
    Route{"POST", "event", RouteCost::kFree, event},
};

std::string action_names() {
  std::set<std::string_view> actions;
  for (const Route& route : kRoutes) actions.insert(route.action);
  actions.erase(RestRequest::kCollection);
  actions.erase(RestRequest::kObject);
  actions.erase(RestRequest::kQuery);
  actions.erase(RestRequest::kTenants);
  return comma_separated(actions);
}

}  // namespace

std::variant<FoundRoute, Response> find_route(const RestRequest& request) {
  const std::string& sent = request.http.method;
  const std::string_view method = sent == "HEAD" ? std::string_view("GET") : sent;
  std::string methods;
  for (const Route& route : kRoutes) {
    if (route.action != request.action) continue;
    methods.append(methods.empty() ? "" : ", ").append(route.method);
    if (route.method != method) continue;
    if (method != "GET" && request.http.query_value("at"))
      return error_response({Code::kMalformed,
                             "?at= applies only to GET: a past version cannot be "
                             "changed, and a revert takes \"at\" in its body"});
    // A write must not ignore its condition.
    if (method == "GET" || !request.precondition || route.evaluates(*request.precondition))
      return FoundRoute{route.handler, route.cost};
    return error_response({Code::kMalformed, sent + " " + request.http.path +
                                                 " does not support this If-Match or "
                                                 "If-None-Match header: omit it"});
  }
  if (!methods.empty()) return wrong_method(request.http, methods);
  return error_response(
      {Code::kNotFound, "unknown action " + quote(request.action) + " in " + request.http.path +
                            ": write slashes in an object's name as %2F, and make sure that no "
                            "proxy decodes them; expected one of " +
                            action_names()});
}

}  // namespace syncline::hub
