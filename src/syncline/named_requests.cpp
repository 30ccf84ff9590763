#include "syncline/named_requests.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "bus/edit_operations.hpp"
#include "syncline/notices.hpp"
#include "syncline/peer_commands.hpp"

namespace syncline::named {
namespace {

// ---- results -----------------------------------------------------------------------------------

constexpr const char* kRoleNames[] = {"none", "reader", "writer", "owner"};

Value result_of(const Value& value) { return value; }
Value result_of(PeerRole role) { return kRoleNames[static_cast<int>(role)]; }
Value result_of(std::chrono::system_clock::time_point time) {
  return std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
}
Value result_of(const CompactResult& sizes) {
  return {{"bytes_before", sizes.bytes_before}, {"bytes_after", sizes.bytes_after}};
}
Value result_of(const ListEntry& entry) {
  // An initializer list would copy each value once more.
  Value::Object members;
  members.reserve(5);
  members.emplace_back("url", entry.url);
  members.emplace_back("about", entry.about);
  members.emplace_back("value", entry.value);
  members.emplace_back("error", entry.error ? notices::to_value(*entry.error) : Value());
  members.emplace_back("excerpt", entry.excerpt);
  return members;
}
Value result_of(const ListResult& list) { return list_value(list); }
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
Value result_of(const std::map<std::string, PeerRole>& roles) {
  Value::Object members;
  for (const auto& [identity, role] : roles) members.emplace_back(identity, result_of(role));
  return members;
}
Value result_of(const FoundedObject& founded) {
  return {{"url", founded.url}, {"code", founded.code}, {"founder", founded.founder}};
}
Value result_of(const PeerStatus& status) {
  Value::Array connections;
  for (const PeerStatus::Connection& one : status.connections)
    connections.push_back(
        {{"identity", one.identity}, {"endpoint", one.endpoint}, {"kind", one.kind}});
  Value::Array objects;
  for (const PeerStatus::Object& one : status.objects) {
    objects.push_back({{"url", one.url},
                       {"role", result_of(one.role)},
                       {"members", result_of(one.members)},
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

template <typename T>
Running run(const Pending<T>& pending) {
  return {pending, [](const T& result) { return result_of(result); }};
}
Running run(const Pending<Unit>& pending) { return {pending, std::identity()}; }
Running run(const Pending<DataObject>& pending) { return {pending, std::identity()}; }

// ---- arguments ---------------------------------------------------------------------------------

using Fault = Arguments::Fault;

Value initial_of(const Arguments& given) {
  Value initial = given.value("initial");
  if (!initial.is_null() && !initial.is_object())
    given.reject(Fault::kType, "initial must be a dict or JSON object");
  return initial;
}

CreateOptions create_options(const Arguments& given) {
  return {.access = given.value("access"),
          .invite = given.texts("invite"),
          .durable = given.flag("durable"),
          .schema = given.value("schema"),
          .min_app_version = given.count("min_app_version"),
          .members = members_from(given.value("members"))};
}

VersionId version_of(const Arguments& given) {
  if (given.has("at_time")) return VersionId::Time(given.duration("at_time"));
  const Value at = given.value("at");
  if (!at.is_string() && !at.is_number())
    given.reject(Fault::kType, "a version must be a number, a name or a datetime");
  return at.is_string() ? VersionId(at.string()) : VersionId(at.as<std::int64_t>());
}

PeerRole role_of(const Arguments& given) {
  const std::string name = given.text("role");
  PeerRole found = PeerRole::kNone;
  for (const PeerRole role : {PeerRole::kReader, PeerRole::kWriter, PeerRole::kOwner})
    if (result_of(role) == name) found = role;
  if (found == PeerRole::kNone)
    given.reject(Fault::kValue, "invalid role \"" + name + "\": expected reader, writer or owner");
  return found;
}

SelectedPaths paths_of(const Arguments& given) {
  return given.has("only") ? SelectedPaths(given.texts("only")) : SelectedPaths();
}

RejectedEdit rejected_edit_of(const Arguments& given) {
  return {.url = given.url(), .id = given.count("id")};
}

// ---- requests ----------------------------------------------------------------------------------

Running unsubscribe(const Call& c) {
  if (!c.given.has("keep")) return run(c.syncer.unsubscribe(c.given.url()));
  return run(c.syncer.unsubscribe(c.given.url(), {c.given.flag("keep")}));
}

Running execute(const Call& c) {
  const Arguments& given = c.given;
  if (!given.has("deadline"))
    return run(c.syncer.execute(given.url(), given.text("method"), given.value("parameters")));
  return run(c.syncer.execute(given.url(), given.text("method"), given.value("parameters"),
                              given.duration("deadline")));
}

Running edit(const Call& c) {
  const Arguments& given = c.given;
  return run(c.syncer.edit(
      given.url(), bus::read_operations(given.value("ops")).take_or_throw(),
      {given.optional_text("root"), given.optional_text("as"), given.optional_text("editor")}));
}

Running set_schema(const Call& c) {
  const Arguments& given = c.given;
  SetSchemaOptions options{
      .operations = bus::read_operations(given.value("operations")).take_or_throw(),
      .if_epoch = given.count("if_epoch"),
      .dry_run = given.flag("dry_run")};
  if (given.has("min_app_version")) options.min_app_version = given.count("min_app_version");
  return run(c.syncer.set_schema(given.url(), given.value("schema"), std::move(options)));
}

Running history(const Call& c) {
  const Arguments& given = c.given;
  VersionQuery query{
      .after = given.count("after"), .limit = given.count("limit"), .named = given.flag("named")};
  if (given.has("before")) query.before = given.count("before");
  return run(c.syncer.history(given.url(), query));
}

Running set_member(const Call& c) {
  const Arguments& given = c.given;
  return run(
      c.syncer.set_member(given.url(), given.text("identity"),
                          given.has("role") ? std::optional(given.text("role")) : std::nullopt));
}

Running transfer(const Call& c) {
  const Arguments& given = c.given;
  return run(c.syncer.transfer(given.url(), given.optional_text("to"),
                               {.at_once = given.flag("at_once"),
                                .leave = given.flag("leave"),
                                .if_epoch = given.count("if_epoch")}));
}

Running ticket(const Call& c) {
  TicketOptions options{.role = role_of(c.given)};
  if (c.given.has("expires_in"))
    options.expires_in = std::chrono::ceil<std::chrono::seconds>(c.given.duration("expires_in"));
  return run(PeerCommands(c.syncer).ticket(c.given.url(), options));
}

using C = const Call&;

constexpr std::string_view kUrlOnly = R"({"url": null})";
constexpr std::string_view kCreation = R"({"url": null, "initial": null, "access": null,
    "invite": [], "durable": true, "schema": null, "min_app_version": 0, "members": null})";
constexpr std::string_view kList = R"({"glob": null, "only": [], "after": "", "limit": 1000,
    "where": null, "order": [], "search": "", "search_in": [], "count": false, "versions": false,
    "keep": false})";
constexpr std::string_view kAtVersion = R"({"url": null, "at": null, "at_time": null})";

// NOLINTNEXTLINE(modernize-avoid-c-arrays): it counts its rows
constexpr Request kRequests[] = {
    {"open", kCreation,
     [](C c) {
       return run(c.syncer.open(c.given.url(), initial_of(c.given), create_options(c.given)));
     }},
    {"create", kCreation,
     [](C c) {
       return run(c.syncer.create(c.given.url(), initial_of(c.given), create_options(c.given)));
     }},
    {"subscribe", R"({"url": null, "only": null})",
     [](C c) { return run(c.syncer.subscribe(c.given.url(), {paths_of(c.given)})); }},
    {"unsubscribe", R"({"url": null, "keep": null})", unsubscribe},
    {"forget", kUrlOnly, [](C c) { return run(c.syncer.forget(c.given.url())); }},
    {"remove", kUrlOnly, [](C c) { return run(c.syncer.remove(c.given.url())); }},
    {"objects", "{}", [](C c) { return run(c.syncer.objects()); }},
    {"read_list", kList,
     [](C c) { return run(c.syncer.read_list(c.given.text("glob"), list_options(c.given))); }},
    {"forget_list", kList,
     [](C c) { return run(c.syncer.forget_list(c.given.text("glob"), list_options(c.given))); }},
    {"edit", R"({"url": null, "ops": null, "root": null, "as": null, "editor": null})", edit},
    {"set_schema", R"({"url": null, "schema": null, "operations": [], "min_app_version": null,
         "if_epoch": 0, "dry_run": false})",
     set_schema, false, "schema"},
    {"flush", "{}", [](C c) { return run(c.syncer.flush()); }},
    {"reconnect", "{}", [](C c) { return run(c.syncer.reconnect()); }},
    {"catch_up", kUrlOnly, [](C c) { return run(c.syncer.catch_up(c.given.url())); }},
    {"save", "{}", [](C c) { return run(c.syncer.save()); }},
    {"resume", R"({"url": null, "id": null})",
     [](C c) { return run(c.syncer.resume(rejected_edit_of(c.given))); }},
    {"discard", R"({"url": null, "id": null})",
     [](C c) { return run(c.syncer.discard(rejected_edit_of(c.given))); }},
    {"rejected_file", R"({"url": null, "id": null})",
     [](C c) { return run(c.syncer.rejected_file(rejected_edit_of(c.given))); }},
    {"compact", kUrlOnly, [](C c) { return run(c.syncer.compact(c.given.url())); }},
    {"set_auto_compact", R"({"url": null, "enabled": null})",
     [](C c) { return run(c.syncer.set_auto_compact(c.given.url(), c.given.flag("enabled"))); }},

    {"upload_from", R"({"path": null, "type": ""})",
     [](C c) {
       return run(c.object->upload_from(c.given.path(), {c.given.text("type"), c.on_progress}));
     },
     true},
    {"attach_from", R"({"path": null, "type": "", "keep": false})",
     [](C c) {
       return run(
           c.object->attach_from(c.given.path(), {c.given.text("type"), c.given.flag("keep")}));
     },
     true},
    {"download", R"({"file": null, "keep": false})",
     [](C c) {
       return run(c.object->download(c.given.value("file"), {c.on_progress, c.given.flag("keep")}));
     },
     true},
    {"download_to", R"({"file": null, "path": null, "keep": false})",
     [](C c) {
       return run(c.object->download_to(c.given.value("file"), c.given.path(),
                                        {c.on_progress, c.given.flag("keep")}));
     },
     true},
    {"keep_file", R"({"file": null})",
     [](C c) {
       return Running(c.object->download(c.given.value("file"), {c.on_progress, true}),
                      [](const Value::Binary&) { return Unit(); });
     },
     true},
    {"forget_file", R"({"file": null})",
     [](C c) { return run(c.object->forget_file(c.given.value("file"))); }, true},
    {"file_url", R"({"file": null, "name": ""})",
     [](C c) { return run(c.object->file_url(c.given.value("file"), {c.given.text("name")})); },
     true},
    {"remove_file", R"({"file": null})",
     [](C c) { return run(c.object->remove_file(c.given.value("file"))); }, true},
    {"files", "{}", [](C c) { return run(c.object->files()); }, true},

    {"set_access", R"({"url": null, "access": null, "if_epoch": 0})",
     [](C c) {
       return run(
           c.syncer.set_access(c.given.url(), c.given.value("access"), c.given.count("if_epoch")));
     }},
    {"invite", R"({"url": null, "identity": null})",
     [](C c) { return run(c.syncer.invite(c.given.url(), c.given.text("identity"))); }},
    {"set_member", R"({"url": null, "identity": null, "role": null})", set_member, false, "role"},
    {"remove_member", R"({"url": null, "identity": null})",
     [](C c) { return run(c.syncer.remove_member(c.given.url(), c.given.text("identity"))); }},
    {"members", kUrlOnly, [](C c) { return run(c.syncer.members(c.given.url())); }},
    {"can", R"({"url": null, "action": null, "path": ""})",
     [](C c) {
       return run(c.syncer.can(c.given.url(), c.given.text("action"), c.given.text("path")));
     }},
    {"kick", R"({"url": null, "identity": null, "reason": ""})",
     [](C c) {
       return run(c.syncer.kick(c.given.url(), c.given.text("identity"), c.given.text("reason")));
     }},
    {"transfer", R"({"url": null, "to": null, "at_once": false, "leave": false, "if_epoch": 0})",
     transfer, false, "to"},
    {"accept_offer", kUrlOnly,
     [](C c) { return run(c.syncer.accept(OfferNotice{c.given.url()})); }},
    {"decline_offer", R"({"url": null, "reason": ""})",
     [](C c) { return run(c.syncer.decline(OfferNotice{c.given.url()}, c.given.text("reason"))); }},
    {"decline_invitation", R"({"url": null, "reason": ""})",
     [](C c) {
       return run(c.syncer.decline(InvitationNotice{c.given.url()}, c.given.text("reason")));
     }},
    {"execute", R"({"url": null, "method": null, "parameters": null, "deadline": null})", execute},
    {"send_event", R"({"url": null, "name": null, "value": null})",
     [](C c) {
       return run(c.syncer.send_event(c.given.url(), c.given.text("name"), c.given.value("value")));
     }},

    {"history", R"({"url": null, "after": 0, "before": null, "limit": 1000, "named": false})",
     history},
    {"read_at", R"({"url": null, "at": null, "at_time": null, "root": "data"})",
     [](C c) {
       return run(c.syncer.read_at(c.given.url(), version_of(c.given), c.given.text("root")));
     }},
    {"export_at", kAtVersion,
     [](C c) { return run(c.syncer.export_at(c.given.url(), version_of(c.given))); }},
    {"revert", R"({"url": null, "at": null, "at_time": null, "only": null})",
     [](C c) {
       return run(c.syncer.revert(c.given.url(), version_of(c.given), {paths_of(c.given)}));
     }},
    {"name_version", R"({"url": null, "at": null, "at_time": null, "name": null})",
     [](C c) {
       return run(c.syncer.name_version(c.given.url(), version_of(c.given), c.given.text("name")));
     }},
    {"remove_version_name", kAtVersion,
     [](C c) { return run(c.syncer.remove_version_name(c.given.url(), version_of(c.given))); }},

    {"peer_status", "{}", [](C c) { return run(PeerCommands(c.syncer).status()); }},
    {"set_role", R"({"url": null, "identity": null, "role": null})",
     [](C c) {
       return run(PeerCommands(c.syncer).set_role(c.given.url(), c.given.text("identity"),
                                                  role_of(c.given)));
     }},
    {"found", R"({"path": null, "initial": null, "owners": [], "code": null, "household": false})",
     [](C c) {
       return run(PeerCommands(c.syncer).found(c.given.text("path"), initial_of(c.given),
                                               {.owners = c.given.texts("owners"),
                                                .code = c.given.optional_text("code"),
                                                .household = c.given.flag("household")}));
     }},
    {"recover",
     R"({"url": null, "code": null, "remove": [], "owners": [], "delete": false, "force": false,
         "strict": null})",
     [](C c) {
       return run(PeerCommands(c.syncer).recover(c.given.url(), c.given.text("code"),
                                                 {.remove = c.given.texts("remove"),
                                                  .owners = c.given.texts("owners"),
                                                  .delete_object = c.given.flag("delete"),
                                                  .force = c.given.flag("force")}));
     }},
    {"shared_url", kUrlOnly,
     [](C c) { return run(PeerCommands(c.syncer).shared_url(c.given.url())); }},
    {"drop_copy", R"({"url": null, "force": false})",
     [](C c) {
       return run(PeerCommands(c.syncer).drop_copy(c.given.url(), {c.given.flag("force")}));
     }},
    {"ticket", R"({"url": null, "role": "reader", "expires_in": null})", ticket},
    {"tickets", kUrlOnly,
     [](C c) {
       return run(PeerCommands(c.syncer).tickets(c.given.has("url") ? c.given.url() : ""));
     }},
    {"cancel_ticket", R"({"ticket": null})",
     [](C c) { return run(PeerCommands(c.syncer).cancel_ticket(c.given.text("ticket"))); }},
    {"join", R"({"ticket": null})",
     [](C c) { return run(PeerCommands(c.syncer).join(c.given.text("ticket"))); }},
    {"wait_until_sent", R"({"url": null, "within": 25000})",
     [](C c) {
       return run(
           PeerCommands(c.syncer).wait_until_sent(c.given.url(), c.given.duration("within")));
     }},
    {"wait_until_received", R"({"url": null, "within": 25000})",
     [](C c) {
       return run(
           PeerCommands(c.syncer).wait_until_received(c.given.url(), c.given.duration("within")));
     }},
    {"rejected_edits", kUrlOnly,
     [](C c) { return run(PeerCommands(c.syncer).rejected_edits(c.given.url())); }},
    {"resume_rejected", kUrlOnly,
     [](C c) { return run(PeerCommands(c.syncer).resume_rejected(c.given.url())); }},
    {"discard_rejected", kUrlOnly,
     [](C c) { return run(PeerCommands(c.syncer).discard_rejected(c.given.url())); }},
    {"export_copy", kUrlOnly,
     [](C c) { return run(PeerCommands(c.syncer).export_copy(c.given.url())); }},
};

}  // namespace

std::vector<ObjectMembers::Member> members_from(const Value& roles) {
  std::vector<ObjectMembers::Member> members;
  if (roles.is_null()) return members;
  const auto is_role = [](const auto& one) {
    return one.second.is_null() || one.second.is_string();
  };
  if (!roles.is_object() || !std::ranges::all_of(roles.members(), is_role))
    throw Error(Code::kMalformed,
                R"(invalid members: expected roles, such as {"group:eng": "editor"})");
  for (const auto& [identity, role] : roles.members())
    members.push_back({identity, role.is_null() ? std::nullopt : std::optional(role.string())});
  return members;
}

WatchListOptions list_options(const Arguments& given) {
  return {.only = given.texts("only"),
          .after = given.text("after"),
          .limit = given.count("limit"),
          .where = given.value("where"),
          .order = given.texts("order"),
          .search = given.text("search"),
          .search_in = given.texts("search_in"),
          .count = given.flag("count"),
          .versions = given.flag("versions"),
          .keep = given.flag("keep")};
}

Value entries_value(const std::vector<ListEntry>& entries) {
  Value::Array all;
  all.reserve(entries.size());
  for (const ListEntry& entry : entries) all.push_back(result_of(entry));
  return all;
}

Value steps_value(const std::vector<EntryChange>& steps) {
  constexpr std::array kTypes{"added", "removed", "changed"};
  Value::Array all;
  all.reserve(steps.size());
  for (const auto& [type, entry, from, to] : steps) {
    Value::Object step{{"type", kTypes.at(static_cast<std::size_t>(type))},
                       {"from", from ? Value(*from) : Value()},
                       {"to", to ? Value(*to) : Value()}};
    step.emplace_back("entry", result_of(entry));
    all.emplace_back(std::move(step));
  }
  return all;
}

Value list_value(const ListResult& list) {
  return {{"entries", entries_value(list.entries)},
          {"more", list.more},
          {"total", list.total ? Value(*list.total) : Value()}};
}

const Request* find_request(std::string_view name) {
  const auto* const found = std::ranges::find(kRequests, name, &Request::name);
  return found != std::end(kRequests) ? found : nullptr;
}

}  // namespace syncline::named
