// The command line of who may do what: who comes to an object, whose it is, what is asked of it,
// and what rules say.
#include "command_line.hpp"

namespace syncline::command {
namespace {

CLI::Option* add_identity(CLI::App& app, std::string& identity, const char* what) {
  return app.add_option("ID", identity, what)->type_name("");
}

void add_invite(CommandLine& line) {
  auto [sub, to] = line.add<Invite>("invite", "Invite an identity to an object, and notify it",
                                    "  syncline invite comm://local/diary hyperty://local/bob\n"
                                    "  syncline invite peer://self/board --ticket --role writer");
  add_object(sub, to.object);
  CLI::Option* const identity = add_identity(sub, to.identity, "Identity to invite");
  const CLI::IsMember roles({"reader", "writer", "owner"});
  const auto check_role = [roles](const std::string& role) {
    const std::string fault = roles(role);
    return fault.empty() ? fault : fault + "; on a hub, use: syncline member URL ID ROLE";
  };
  sub.add_option("--role", to.role, "Role on a peer:// object [reader]")
      ->type_name("ROLE")
      ->check(check_role, roles.get_description());
  CLI::Option* const ticket =
      sub.add_flag("--ticket", to.ticket, "Print a one-time ticket to a peer:// object instead")
          ->excludes(identity);
  sub.add_option("--expires", to.expires, "Time after which the ticket expires, such as 24h [7d]")
      ->type_name("TIME")
      ->needs(ticket);
  add_caller(sub, to.caller);
}

void add_member(CommandLine& line) {
  auto [sub, to] =
      line.add<SetMember>("member", "Give an identity or a group a role on an object, or remove it",
                          "  syncline member comm://local/board hyperty://local/bob editor\n"
                          "  syncline member comm://local/board group:design viewer\n"
                          "  syncline member comm://local/board hyperty://local/bob --remove");
  add_object(sub, to.object);
  add_identity(sub, to.identity, "The member: an identity, or group:NAME")->required();
  sub.add_option("ROLE", to.role, "editor, viewer, or a role that the rules name")->type_name("");
  sub.add_flag("--remove", to.remove,
               "Remove the member, without a ban; any member may remove itself");
  add_caller(sub, to.caller);
}

void add_kick(CommandLine& line) {
  auto [sub, to] =
      line.add<Kick>("kick", "Ban an identity from an object until it is invited again",
                     "  syncline kick comm://local/board hyperty://local/bob --reason spam");
  add_object(sub, to.object);
  add_identity(sub, to.identity, "Identity to ban")->required();
  sub.add_option("--reason", to.reason, "Reason to send to the identity")->type_name("TEXT");
  add_caller(sub, to.caller);
}

void add_access(CommandLine& line) {
  auto [sub, to] = line.add<Access>("access", "Replace an object's access rules",
                                    "  syncline access comm://local/board open");
  add_object(sub, to.object);
  sub.add_option("PRESET|FILE", to.access, "owner, open, private, members, or a rules file")
      ->type_name("")
      ->required();
  add_caller(sub, to.caller);
}

void add_transfer(CommandLine& line) {
  auto [sub, to] =
      line.add<Transfer>("transfer", "Offer an object to another owner",
                         "  syncline transfer comm://local/board hyperty://local/bob\n"
                         "  syncline accept comm://local/board --identity hyperty://local/bob");
  add_object(sub, to.object);
  add_identity(sub, to.to, "New owner, who has 24 hours to accept");
  sub.add_flag("--at-once", to.at_once, "Transfer without an offer (administrators only)");
  sub.add_flag("--leave", to.leave, "Do not keep the old owner as an invited reader");
  sub.add_flag("--take-back", to.take_back, "Withdraw the pending offer");
  add_caller(sub, to.caller);
}

void add_accept(CommandLine& line) {
  auto [sub, to] = line.add<Accept>("accept", "Accept an ownership offer or an invitation",
                                    "  syncline accept comm://local/board");
  add_object(sub, to.object);
  add_caller(sub, to.caller);
}

void add_decline(CommandLine& line) {
  auto [sub, to] = line.add<Decline>("decline", "Decline an ownership offer or an invitation",
                                     "  syncline decline comm://local/board --reason 'no time'");
  add_object(sub, to.object);
  sub.add_option("--reason", to.reason, "Reason to send to the identity that asked")
      ->type_name("TEXT");
  add_caller(sub, to.caller);
}

void add_execute(CommandLine& line) {
  auto [sub, to] =
      line.add<Execute>("execute", "Call a method in the owner's program and print the result",
                        "  syncline execute comm://local/lamp dim '{\"to\":0.3}'");
  add_object(sub, to.object);
  sub.add_option("METHOD", to.method, "Method name")->type_name("")->required();
  sub.add_option("JSON", to.parameters, "Method parameters; - reads standard input [null]")
      ->type_name("");
  add_caller(sub, to.caller);
}

void add_event(CommandLine& line) {
  auto [sub, to] =
      line.add<Event>("event", "Send an event to an object's subscribers",
                      "  syncline event comm://local/board rang '{\"at\":\"the door\"}'");
  add_object(sub, to.object);
  sub.add_option("NAME", to.name, "Event name")->type_name("")->required();
  sub.add_option("JSON", to.value, "Event payload; - reads standard input [null]")->type_name("");
  add_caller(sub, to.caller);
}

void add_policy(CommandLine& line) {
  CLI::App& policy = *line.app().add_subcommand("policy", "Test access rules");
  policy.require_subcommand(1);
  policy.footer(
      "Examples:\n"
      "  syncline policy check private --identity hyperty://local/bob --action read \\\n"
      "    --object comm://local/board");
  auto [sub, to] = line.add<PolicyCheck>(
      policy, "check", "Print allow or deny, and the deciding rule; needs no hub",
      "  syncline policy check rules.json --identity hyperty://local/bob --action change \\\n"
      "    --object comm://local/board --path /messages/m1 --exists\n"
      "  syncline policy check rules.json --identity hyperty://local/bob --action write \\\n"
      "    --object comm://local/board --config hub.json       use that hub's groups");
  sub.add_option("RULES", to.rules, "Rules file, or owner, open, private or members")
      ->type_name("")
      ->required();
  sub.add_option("--identity", to.identity, "Identity to test")->type_name("ID")->required();
  sub.add_option("--action", to.action, "Action to test: read, write, add, execute:METHOD, ...")
      ->type_name("ACTION")
      ->required();
  sub.add_option("--object", to.object, "Object to test")->type_name("URL")->required();
  sub.add_option("--path", to.path, "Path that is written [the root]")->type_name("/JSON/POINTER");
  sub.add_option("--root", to.root, "Root that holds the path [data]")->type_name("NAME");
  sub.add_option("--owner", to.owner, "Owner of the object")->type_name("ID");
  sub.add_flag("--invited", to.invited, "Treat the identity as invited to the object");
  sub.add_option("--member", to.member_role, "Treat the identity as a member with this role")
      ->type_name("ROLE");
  sub.add_option("--creator", to.creator, "Identity that created the value at the path")
      ->type_name("ID");
  sub.add_option("--group", to.groups, "Group of the identity; repeatable")
      ->type_name("NAME")
      ->allow_extra_args(false);
  sub.add_option("--role", to.roles, "Role of the identity; repeatable")
      ->type_name("NAME")
      ->allow_extra_args(false);
  sub.add_option("--grant", to.grants,
                 "Grant in the identity's token; repeatable [a hub without tokens]")
      ->type_name("GLOB=ROLE")
      ->allow_extra_args(false);
  add_config(sub, to.config);
  sub.add_option("--schema", to.schema, "$id of the object's schema [none]")->type_name("ID");
  sub.add_option("--at", to.at, "Time of the action in UTC, such as 2026-11-23T06:00Z [now]")
      ->type_name("TIME");
  sub.add_option("--data", to.data, "The object's data, which at: reads; - is standard input")
      ->type_name("JSON");
  sub.add_option("--value", to.value, "The value that is written at the path")->type_name("JSON");
  sub.add_flag("--exists", to.exists, "Treat the path as already having a value");
  add_json(sub, to.json);
}

}  // namespace

void add_people_commands(CommandLine& line) {
  add_invite(line);
  add_member(line);
  add_kick(line);
  add_access(line);
  add_transfer(line);
  add_accept(line);
  add_decline(line);
  add_execute(line);
  add_event(line);
  add_policy(line);
}

}  // namespace syncline::command
