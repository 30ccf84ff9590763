// Binds the calls of Syncer and PeerCommands that return a Pending, by their names.
#include <functional>
#include <map>
#include <string_view>

#include "arguments.hpp"
#include "bindings.hpp"
#include "bus/edit_operations.hpp"
#include "content/likeness.hpp"
#include "syncline/peer_commands.hpp"
#include "syncline/sign_out.hpp"

namespace syncline::python {
namespace {

// ---- results, as the values that the Python package reads --------------------------------------

constexpr const char* kRoleNames[] = {"none", "reader", "writer", "owner"};

Value result_of(Unit) { return {}; }
Value result_of(const Value& value) { return value; }
Value result_of(PeerRole role) { return kRoleNames[static_cast<int>(role)]; }
Value result_of(std::chrono::system_clock::time_point time) {
  return std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
}
Value result_of(const CompactResult& sizes) {
  return {{"bytes_before", sizes.bytes_before}, {"bytes_after", sizes.bytes_after}};
}
Value result_of(const EditResult& edit) {
  return {{"results", edit.results}, {"warnings", edit.warnings}};
}
Value result_of(const SetSchemaResult& set) {
  return {{"changed", set.changed}, {"epoch", set.epoch}, {"warnings", set.warnings}};
}
Value result_of(const ObjectMembers& all) {
  Value::Array members;
  for (const auto& [identity, role] : all.members)
    members.push_back({{"identity", identity}, {"role", role ? Value(*role) : Value()}});
  if (!all.kicked) return {{"members", members}, {"kicked", nullptr}};
  Value::Array kicked;
  for (const auto& [identity, reason] : *all.kicked)
    kicked.push_back({{"identity", identity}, {"reason", reason}});
  return {{"members", members}, {"kicked", kicked}};
}
Value result_of(const RevertResult& revert) {
  return {{"version", revert.version}, {"changed", revert.changed}};
}
Value result_of(const Version& version) {
  return {{"number", version.number},
          {"by", version.by},
          {"time_ms", result_of(version.time)},
          {"name", version.name}};
}
Value result_of(const VersionList& list) {
  Value::Array versions;
  for (const Version& version : list.versions) versions.push_back(result_of(version));
  return {{"first", list.first}, {"last", list.last}, {"versions", versions}};
}
Value result_of(const std::vector<TicketStatus>& tickets) {
  Value::Array all;
  for (const TicketStatus& ticket : tickets)
    all.push_back({{"id", ticket.id},
                   {"url", ticket.url},
                   {"role", result_of(ticket.role)},
                   {"expires_ms", ticket.expires ? result_of(*ticket.expires) : Value()},
                   {"open", ticket.open},
                   {"used_by", ticket.used_by}});
  return all;
}
Value result_of(const PeerStatus& status) {
  Value::Array connections;
  for (const PeerStatus::Connection& one : status.connections)
    connections.push_back(
        {{"identity", one.identity}, {"endpoint", one.endpoint}, {"kind", one.kind}});
  Value::Array objects;
  for (const PeerStatus::Object& one : status.objects) {
    Value::Object members;
    for (const auto& [identity, role] : one.members)
      members.emplace_back(identity, result_of(role));
    objects.push_back({{"url", one.url},
                       {"role", result_of(one.role)},
                       {"members", std::move(members)},
                       {"unsent", one.unsent},
                       {"rejected_edits", one.rejected_edits}});
  }
  Value::Array downloads;
  for (const PeerStatus::Download& one : status.downloads)
    downloads.push_back({{"url", one.url}, {"bytes", one.bytes}, {"size", one.size}});
  return {{"identity", status.identity}, {"address", status.address},
          {"connections", connections},  {"objects", objects},
          {"downloads", downloads},      {"warnings", status.warnings}};
}

/// A Pending of any type. Thread: needs the session's lock.
struct AnyPending {
  template <typename T>
  AnyPending(Pending<T> pending)  // NOLINT(google-explicit-constructor): it only erases the type
      : ready([pending] { return pending.ready(); }),
        cancel([pending] { return pending.cancel(); }),
        when_done([pending](const std::function<void()>& call) {
          pending.then(call, [call](const Error&) { call(); });
        }),
        result([pending](const std::shared_ptr<Session>& session) {
          if constexpr (std::same_as<T, DataObject>) {
            return view_of(session, pending.await_resume());
          } else if constexpr (std::same_as<T, LiveList>) {
            return nb::cast(Guarded<LiveList>(session, pending.await_resume()));
          } else {
            return to_python(result_of(pending.await_resume()));
          }
        }) {}

  /// Has `convert` make the result.
  AnyPending(const Pending<EditResult>& pending, std::function<Value(EditResult)> convert)
      : AnyPending(pending) {
    result = [pending, convert = std::move(convert)](const std::shared_ptr<Session>&) {
      return to_python(convert(pending.await_resume()));
    };
  }

  std::function<bool()> ready;
  std::function<bool()> cancel;
  std::function<void(const std::function<void()>&)> when_done;
  /// REQUIRES: ready().
  std::function<nb::object(const std::shared_ptr<Session>&)> result;
};
using Request = Guarded<AnyPending>;

// ---- arguments ---------------------------------------------------------------------------------

Value initial_of(const Arguments& given) {
  Value initial = given.value("initial");
  if (!initial.is_null() && !initial.is_object()) throw nb::type_error("initial must be a dict");
  return initial;
}

CreateOptions create_options(const Arguments& given) {
  return {.access = given.value("access"),
          .invite = given.texts("invite"),
          .durable = given.flag("durable"),
          .schema = given.value("schema"),
          .min_app_version = given.count("min_app_version")};
}

VersionId version_of(const Arguments& given) {
  if (given.has("at_time")) return VersionId::Time(given.duration("at_time"));
  const Value at = given.value("at");
  if (!at.is_string() && !at.is_number())
    throw nb::type_error("a version must be a number, a name or a datetime");
  return at.is_string() ? VersionId(at.string()) : VersionId(at.as<std::int64_t>());
}

PeerRole role_of(const Arguments& given) {
  const std::string name = given.text("role");
  for (const PeerRole role : {PeerRole::kReader, PeerRole::kWriter, PeerRole::kOwner})
    if (result_of(role) == name) return role;
  throw nb::value_error(
      ("invalid role \"" + name + "\": expected reader, writer or owner").c_str());
}

/// A syncer with the arguments of one call.
struct Call : Arguments {
  Session& session;
  Syncer& syncer = session.syncer();

  const DataObject& data_object() const {
    return nb::cast<Place&>(object("object")).document()->object();
  }
  std::string path() const { return std::string(bytes("path")); }
  /// Posts the progress of a transfer to the callback `progress`, if there is one.
  Callback<void(const TransferProgress&)> on_progress() const {
    if (!has("progress")) return nullptr;
    return [to = &session, receiver = count("progress")](const TransferProgress& progress) {
      to->post({receiver, Value::array({progress.bytes, progress.total})});
    };
  }
  PeerCommands peer() const { return PeerCommands(syncer); }
  Parked parked() const { return {.url = url(), .id = count("id")}; }
};

AnyPending subscribe(const Call& c) {
  SubscribeOptions options;
  if (c.has("only")) options.only = c.texts("only");
  return c.syncer.subscribe(c.url(), options);
}

AnyPending execute(const Call& c) {
  if (!c.has("deadline")) return c.syncer.execute(c.url(), c.text("method"), c.value("parameters"));
  return c.syncer.execute(c.url(), c.text("method"), c.value("parameters"), c.duration("deadline"));
}

AnyPending edit(const Call& c) {
  return c.syncer.edit(c.url(), bus::read_operations(c.value("ops")).take_or_throw(),
                       {c.optional_text("root"), c.optional_text("as"), c.optional_text("editor")});
}

AnyPending set_schema(const Call& c) {
  SetSchemaOptions options{
      .operations = bus::read_operations(c.value("operations")).take_or_throw(),
      .if_epoch = c.count("if_epoch"),
      .dry_run = c.flag("dry_run")};
  if (c.has("min_app_version")) options.min_app_version = c.count("min_app_version");
  return c.syncer.set_schema(c.url(), c.value("schema"), std::move(options));
}

/// Gives a value, and the operation that tests for it. Python's own form may differ from what is
/// stored, as None does from undefined.
AnyPending get(const Call& c) {
  const std::string pointer = c.text("pointer");
  return {c.syncer.edit(c.url(), {{.op = "get", .pointer = pointer}}), [pointer](EditResult read) {
            Value& value = read.results.front();
            Value test = Value::object({{"op", "test"}, {"pointer", pointer}});
            if (!value.is_undefined()) test.set("value", content::as_json(value));
            return Value::object({{"value", std::move(value)}, {"test", std::move(test)}});
          }};
}

AnyPending upload(const Call& c) {
  const std::string_view content = c.bytes("content");
  return c.data_object().upload({content.begin(), content.end()},
                                {c.text("type"), c.on_progress()});
}

AnyPending history(const Call& c) {
  VersionQuery query{
      .after = c.count("after"), .limit = c.count("limit"), .named = c.flag("named")};
  if (c.has("before")) query.before = c.count("before");
  return c.syncer.history(c.url(), query);
}

AnyPending revert(const Call& c) {
  RevertOptions options;
  if (c.has("only")) options.only = c.texts("only");
  return c.syncer.revert(c.url(), version_of(c), options);
}

AnyPending set_member(const Call& c) {
  return c.syncer.set_member(c.url(), c.text("identity"),
                             c.has("role") ? std::optional(c.text("role")) : std::nullopt);
}

AnyPending transfer(const Call& c) {
  return c.syncer.transfer(
      c.url(), c.optional_text("to"),
      {.at_once = c.flag("at_once"), .leave = c.flag("leave"), .if_epoch = c.count("if_epoch")});
}

AnyPending ticket(const Call& c) {
  TicketOptions options{.role = role_of(c)};
  if (c.has("expires_in"))
    options.expires_in = std::chrono::ceil<std::chrono::seconds>(c.duration("expires_in"));
  return c.peer().ticket(c.url(), options);
}

const std::map<std::string_view, std::function<AnyPending(const Call&)>>& requests() {
  using C = const Call&;
  static const auto* const table = new std::remove_cvref_t<decltype(requests())>{
      {"open", [](C c) { return c.syncer.open(c.url(), initial_of(c), create_options(c)); }},
      {"create", [](C c) { return c.syncer.create(c.url(), initial_of(c), create_options(c)); }},
      {"subscribe", subscribe},
      {"unsubscribe", [](C c) { return c.syncer.unsubscribe(c.url()); }},
      {"remove", [](C c) { return c.syncer.remove(c.url()); }},
      {"objects", [](C c) { return c.syncer.objects(); }},
      {"watch_list",
       [](C c) {
         return c.syncer.watch_list(c.text("glob"),
                                    {c.texts("only"), c.text("after"), c.count("limit")});
       }},
      {"edit", edit},
      {"set_schema", set_schema},
      {"get", get},
      {"flush", [](C c) { return c.syncer.flush(); }},
      {"reconnect", [](C c) { return c.syncer.reconnect(); }},
      {"prepare_sign_out", [](C c) { return prepare_sign_out(c.syncer, c.duration("timeout")); }},
      {"catch_up", [](C c) { return c.syncer.catch_up(c.url()); }},
      {"save", [](C c) { return c.syncer.save(); }},
      {"resume", [](C c) { return c.syncer.resume(c.parked()); }},
      {"drop", [](C c) { return c.syncer.drop(c.parked()); }},
      {"compact", [](C c) { return c.syncer.compact(c.url()); }},
      {"set_auto_compact",
       [](C c) { return c.syncer.set_auto_compact(c.url(), c.flag("enabled")); }},

      {"upload", upload},
      {"upload_from",
       [](C c) {
         return c.data_object().upload_from(c.path(), {c.text("type"), c.on_progress()});
       }},
      {"download",
       [](C c) { return c.data_object().download(c.value("file"), {c.on_progress()}); }},
      {"download_to",
       [](C c) {
         return c.data_object().download_to(c.value("file"), c.path(), {c.on_progress()});
       }},
      {"file_url", [](C c) { return c.data_object().file_url(c.value("file"), {c.text("name")}); }},
      {"remove_file", [](C c) { return c.data_object().remove_file(c.value("file")); }},
      {"files", [](C c) { return c.data_object().files(); }},

      {"set_access",
       [](C c) { return c.syncer.set_access(c.url(), c.value("access"), c.count("if_epoch")); }},
      {"invite", [](C c) { return c.syncer.invite(c.url(), c.text("identity")); }},
      {"set_member", set_member},
      {"remove_member", [](C c) { return c.syncer.remove_member(c.url(), c.text("identity")); }},
      {"members", [](C c) { return c.syncer.members(c.url()); }},
      {"can", [](C c) { return c.syncer.can(c.url(), c.text("action"), c.text("path")); }},
      {"kick", [](C c) { return c.syncer.kick(c.url(), c.text("identity"), c.text("reason")); }},
      {"transfer", transfer},
      {"accept_offer", [](C c) { return c.syncer.accept(OfferNotice{c.url()}); }},
      {"decline_offer",
       [](C c) { return c.syncer.decline(OfferNotice{c.url()}, c.text("reason")); }},
      {"decline_invitation",
       [](C c) { return c.syncer.decline(InvitationNotice{c.url()}, c.text("reason")); }},
      {"execute", execute},
      {"send_event",
       [](C c) { return c.syncer.send_event(c.url(), c.text("name"), c.value("value")); }},

      {"history", history},
      {"read_at", [](C c) { return c.syncer.read_at(c.url(), version_of(c), c.text("root")); }},
      {"export_at", [](C c) { return c.syncer.export_at(c.url(), version_of(c)); }},
      {"revert", revert},
      {"name_version",
       [](C c) { return c.syncer.name_version(c.url(), version_of(c), c.text("name")); }},
      {"remove_version_name",
       [](C c) { return c.syncer.remove_version_name(c.url(), version_of(c)); }},

      {"peer_status", [](C c) { return c.peer().status(); }},
      {"set_role", [](C c) { return c.peer().set_role(c.url(), c.text("identity"), role_of(c)); }},
      {"ticket", ticket},
      {"tickets", [](C c) { return c.peer().tickets(c.has("url") ? c.url() : ""); }},
      {"cancel_ticket", [](C c) { return c.peer().cancel_ticket(c.text("ticket")); }},
      {"join", [](C c) { return c.peer().join(c.text("ticket")); }},
      {"wait_until_sent",
       [](C c) { return c.peer().wait_until_sent(c.url(), c.duration("within")); }},
      {"rejected_edits", [](C c) { return c.peer().rejected_edits(c.url()); }},
      {"resume_rejected", [](C c) { return c.peer().resume_rejected(c.url()); }},
      {"drop_rejected", [](C c) { return c.peer().drop_rejected(c.url()); }},
      {"export_copy", [](C c) { return c.peer().export_copy(c.url()); }},
  };
  return *table;
}

Request start_request(const std::shared_ptr<Session>& session, const std::string& name,
                      const nb::dict& arguments) {
  session->require_outside();
  const Session::Entry entry(*session);
  return {session, requests().at(name)({Arguments(arguments), *session})};
}

}  // namespace

void bind_requests(nb::module_& module) {
  module.def("start_request", start_request);
  nb::class_<Request>(module, "Request")
      .def("wait",
           [](const Request& request, double timeout) {
             return request.session()->wait(request->ready, Seconds(timeout));
           })
      .def("notify",
           [](const Request& request, std::uint64_t receiver) {
             Session& session = *request.session();
             const Session::Entry entry(session);
             request->when_done([&session, receiver] { session.post({receiver}); });
           })
      .def("is_ready",
           [](const Request& request) {
             const Session::Entry entry(*request.session());
             return request->ready();
           })
      .def("cancel",
           [](const Request& request) {
             const Session::Entry entry(*request.session());
             return request->cancel();
           })
      .def("result", [](const Request& request) {
        const Session::Entry entry(*request.session());
        if (!request->ready()) throw std::logic_error("the request has no result yet");
        return request->result(request.session());
      });
}

}  // namespace syncline::python
