// Running a peer, and the commands that only a peer answers.
#include <filesystem>
#include <iostream>
#include <memory>

#include "adapters/os/path.hpp"
#include "adapters/os/system.hpp"
#include "adapters/os/terminal.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "encoding/json.hpp"
#include "forms.hpp"
#include "hub/front_door.hpp"
#include "page_table.hpp"
#include "peer/network/ticket.hpp"
#include "server/hub_process.hpp"
#include "server/reload.hpp"
#include "ssb/keys.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

std::string field_text(const Value& object, std::string_view name) {
  const Value& value = *object.find(name);
  return value.is_string() ? value.string() : encoding::write_json(value);
}

std::string count_text(const Value& object, std::string_view name, const char* what) {
  if (object[name] == Value(0)) return "";
  return ", " + styled(Style::kYellow, field_text(object, name) + " " + what);
}

std::string files_text(const Value& object) {
  const double count = object["files"].number();
  if (count == 0) return "";
  return ", " + field_text(object, "files") + (count == 1 ? " file" : " files") + " of " +
         field_text(object, "file_bytes") + " bytes";
}

std::string section(const Value& status, const char* name, std::string (*line)(const Value&)) {
  const Value* const list = status.find(name);
  if (list == nullptr || list->items().empty()) return "";
  std::string out = styled(Style::kBold, name) + "\n";
  for (const Value& one : list->items()) out += "  " + line(one) + "\n";
  return out;
}

std::string status_text(const Value& status) {
  const auto title = [](const char* text) { return styled(Style::kBold, text); };
  const bool listens = status.find("address")->is_string();
  std::string out = title("identity") + "  " + field_text(status, "identity") + "\n" +
                    title("feed") + "      " + field_text(status, "feed") + "\n" +
                    title("address") + "   " +
                    (listens ? field_text(status, "address") : "none (see --gossip)") + "\n";
  out += title("connections") + "\n";
  for (const Value& one : status.find("connections")->items())
    out += "  " + field_text(one, "identity") + "  " + field_text(one, "kind") + " at " +
           field_text(one, "endpoint") + "\n";
  if (status.find("connections")->items().empty()) out += "  none\n";
  out += title("objects") + "\n";
  for (const Value& one : status.find("objects")->items()) {
    out += "  " + field_text(one, "url") + "  " + field_text(one, "role") + ", " +
           field_text(one, "bytes") + " bytes" + files_text(one) +
           count_text(one, "unsent", "unsent") +
           count_text(one, "rejected_edits", "rejected (see `syncline rejected URL`)") + "\n";
    // The household's line has the members of its objects.
    if (const Value* home = one.find("household"); home && *home != one["url"]) continue;
    for (const auto& [member, role] : one.find("members")->members())
      out += "    " + member + "  " + role.string() + "\n";
  }
  if (status.find("objects")->items().empty()) out += "  none\n";
  out += section(status, "downloads", [](const Value& one) {
    return field_text(one, "url") + "  " + field_text(one, "bytes") + " of " +
           field_text(one, "size") + " bytes" +
           (one.find("file") != nullptr ? " of file " + field_text(one, "file") : "");
  });
  out += section(status, "invitations", [](const Value& one) {
    return field_text(one, "url") + "  as " + field_text(one, "role") + ", by " +
           field_text(one, "by");
  });
  out += section(status, "forks", [](const Value& one) {
    return field_text(one, "url") + "  by " + field_text(one, "identity") + " at entry " +
           field_text(one, "sequence") + ": stop any copy of that machine";
  });
  out += section(status, "warnings", [](const Value& one) { return field_text(one, "message"); });
  return out;
}

std::string ticket_text(const Value& ticket) {
  std::string state = field_text(ticket, "state");
  if (state == "used") state += " by " + field_text(ticket, "used_by");
  if (state == "open" && ticket["expires"].is_string())
    state += " until " + field_text(ticket, "expires");
  return field_text(ticket, "id") + "  " + field_text(ticket, "url") + "  " +
         field_text(ticket, "role") + "  " + state + "\n";
}

std::string recovery_code_of(const std::string& argument) {
  if (argument != "-") return argument;
  const bool is_typed = adapters::os::is_terminal(0);
  if (is_typed) tell("Type the recovery code, and press Enter:");
  std::string code = is_typed ? "" : server::read_all(std::cin);
  if (is_typed) std::getline(std::cin, code);
  // This also leaves the code of a file in UTF-16, or with a byte order mark.
  return peer::clean_pasted(std::move(code));
}

}  // namespace

int run(const Peer& arguments) {
  // The peer goes on when its log is no longer read.
  adapters::os::survive_closed_pipes();
  const bool outlives_terminal = adapters::os::hangups_are_ignored();
  log_to_stderr();
  if (arguments.listen.find(':') != std::string::npos && !hub::is_loopback_host(arguments.listen))
    throw Error(Code::kDenied, "cannot listen on " + arguments.listen +
                                   ": local programs act as this peer, so --listen takes loopback "
                                   "addresses only; other peers connect to --gossip");
  server::HubProcessOptions options{.data = arguments.data, .catches_signals = true};
  options.hub.listen = arguments.listen;
  for (const std::string& origin : arguments.origins)
    options.hub.origins.push_back(
        must_mean([&] { return hub::read_origin(origin).take_or_throw(); }));
  options.hub.pages = page_table();
  options.peer = PeerOptions{.gossip = arguments.gossip,
                             .connect = arguments.connect,
                             .pub = arguments.pubs,
                             .lan = arguments.lan,
                             .relay = arguments.relay,
                             .allow = arguments.allow,
                             .quota_mib = arguments.quota_mib,
                             .network = arguments.network,
                             .announce = arguments.announce,
                             .offline = arguments.offline};
  const server::SettingsFiles files{.tls_cert = arguments.tls_cert, .tls_key = arguments.tls_key};
  const server::Settings settings = must_mean([&] { return server::load_settings(files); });
  options.settings = settings;
  server::log_certificate(settings);
  const auto peer =
      must_mean([&] { return std::make_unique<server::HubProcess>(std::move(options)); });
  log::info("peer", "data directory: " + adapters::os::to_text(std::filesystem::canonical(
                                             adapters::os::to_path(arguments.data))));
  while (peer->wait_for_signal() == adapters::os::kHangupSignal &&
         (settings.certificate || outlives_terminal)) {
    if (settings.certificate)
      server::reload(files, settings, *peer);
    else
      log::info("peer", "terminal closed: the peer keeps running");
  }
  log::info("peer", "stopping");
  peer->stop();
  log::info("peer", "stopped");
  return kDone;
}

int run(const Peers& arguments) {
  if (!arguments.wait.empty())
    ask_peer(arguments.caller, "wait",
             Value::object({{"url", object_url(arguments.wait)},
                            {"timeout", seconds_of("--timeout", arguments.timeout)}}));
  const Value status = ask_peer(arguments.caller, "status", nullptr);
  print(arguments.json ? json_text(status, true) : status_text(status));
  return kDone;
}

int run(const Tickets& arguments) {
  if (!arguments.cancel.empty()) {
    const Value user =
        ask_peer(arguments.caller, "cancel", Value::object({{"ticket", arguments.cancel}}));
    if (user.is_string())
      note(user.string() + " has already used the ticket; only `syncline kick` removes a member");
    return kDone;
  }
  const std::string url = arguments.object.empty() ? "" : object_url(arguments.object);
  const Value tickets = ask_peer(arguments.caller, "tickets", Value::object({{"url", url}}));
  for (const Value& one : tickets.items())
    print(arguments.json ? json_text(one, true) : ticket_text(one));
  if (tickets.items().empty() && !arguments.json) note("no tickets");
  return kDone;
}

int run(const FeedReset& arguments) {
  ask_peer(arguments.caller, "reset_feed", nullptr);
  return kDone;
}

int run(const Join& arguments) {
  std::string ticket;
  for (const std::string& word : arguments.ticket) ticket += word;
  const Value joined = must_mean(
      [&] { return ask_peer(arguments.caller, "join", Value::object({{"ticket", ticket}})); });
  print(joined.as<std::string>() + "\n");
  return kDone;
}

int run(const Found& arguments) {
  if (arguments.code == "-" && arguments.content == "-")
    throw Usage{"--code and --data cannot both read standard input"};
  Value parameters = Value::object({{"path", arguments.path},
                                    {"data", json_of("--data", arguments.content)},
                                    {"owners", arguments.owners}});
  if (!arguments.code.empty()) parameters.set("code", recovery_code_of(arguments.code));
  if (arguments.household) parameters.set("household", true);
  const Value founded = must_mean([&] { return ask_peer(arguments.caller, "found", parameters); });
  if (arguments.json) {
    print(json_text(founded, true));
    return kDone;
  }
  print(styled(Style::kBold, "url") + "      " + field_text(founded, "url") + "\n" +
        styled(Style::kBold, "founder") + "  " + field_text(founded, "founder") + "\n" +
        styled(Style::kBold, "code") + "     " + field_text(founded, "code") + "\n");
  if (arguments.code.empty())
    note(
        "keep the URL and the code off this device; the code is not stored, and cannot be shown "
        "again");
  return kDone;
}

int run(const Recover& arguments) {
  const std::string url = object_url(arguments.object);
  const Value parameters = Value::object({{"url", url},
                                          {"code", recovery_code_of(arguments.code)},
                                          {"remove", arguments.remove},
                                          {"owners", arguments.owners},
                                          {"delete", arguments.deletes},
                                          {"force", arguments.force},
                                          {"strict", true}});  // For a peer of 0.7.
  const Value members =
      must_mean([&] { return ask_peer(arguments.caller, "recover", parameters); });
  if (arguments.deletes) return kDone;
  const std::string founder = peer::identity_of(peer::owner_of(url).take_or_throw());
  for (const auto& [member, role] : members.members())
    print(member + "  " + role.string() + (member == founder ? " (the recovery code)\n" : "\n"));
  note("this takes effect on other peers as it reaches them: see `syncline peers --wait URL`");
  return kDone;
}

int run(const Drop& arguments) {
  ask_peer(arguments.caller, "drop_copy",
           Value::object({{"url", object_url(arguments.object)}, {"force", arguments.force}}));
  return kDone;
}

int run(const FeedPublish& arguments) {
  const Value content = json_of("the message", arguments.content);
  const Value id = must_mean([&] { return ask_peer(arguments.caller, "publish", content); });
  print(id.as<std::string>() + "\n");
  return kDone;
}

int run(const FeedRead& arguments) {
  must_mean([&] { return ssb::parse_feed_id(arguments.feed).take_or_throw(); });
  ask_hub(arguments.caller, [&](Client& hub) {
    for (std::size_t printed = 0;;) {
      const Value page =
          ask_peer(hub, "read", Value::object({{"feed", arguments.feed}, {"after", printed}}));
      if (page.items().empty()) return;
      for (const Value& message : page.items()) print(json_text(message, true));
      printed += page.items().size();
    }
  });
  return kDone;
}

}  // namespace syncline::command
